package io.quorate.raftstore.driver;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.log.EntriesItem;
import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.ready.HardState;
import io.quorate.raftstore.raft.ready.LogMark;
import io.quorate.raftstore.raft.ready.Ready;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Adds one replica's records to the tasks of the log writer, and remembers those that are still to be written. Owned by the loop.
final class ReplicaWrites {
    private final Replica replica;
    private final GroupId id;
    private final LogMoving moving;

    /// The newest hard state that the log writer has not been given. If only its commit index is new, it waits for the next
    /// write, because no other node relies on that. [#mustRecordCommit] has the exceptions.
    private @Nullable HardState hardState;

    private boolean isHardStateDue;

    /// The last position of the log whose durability will be reported to the core.
    private @Nullable LogMark markAwaited;

    /// The commit index that an earlier replica of the group left in the log; 0 once its tombstone is written, or if there is none.
    private long predecessorIndex;

    /// An installed snapshot whose end is not recorded yet.
    private @Nullable Key installed;

    ReplicaWrites(Replica replica, LogMoving moving, Opening opening) {
        this.replica = replica;
        this.id = replica.id();
        this.moving = moving;
        this.installed = opening.reinstalled();
        this.predecessorIndex = opening.destroyFirst();
        if (opening.logRestarted()) {
            hardState = opening.raft().hardState();
            isHardStateDue = true;
        }
    }

    /// Deletes what an earlier replica of the group left in the log. That must precede all other writes.
    void destroyPredecessor(Raft raft, WriteTask task) {
        if (predecessorIndex > 0) {
            task.batch().destroy(id, predecessorIndex);
            task.batch().hardState(id, raft.hardState());
            predecessorIndex = 0;
        }
    }

    /// Writes what a Ready wants to be durable. [Replica#written] is called when it is.
    ///
    /// @param begun the snapshot whose installation begins with this Ready
    /// @param gated the messages that return to the replica after the write
    void add(Ready ready, @Nullable Key begun, List<Message> gated, WriteTask task) {
        if (ready.hardState() != null) {
            hardState = ready.hardState();
        }
        if (mustRecordCommit(ready.committed())) {
            isHardStateDue = true;
            task.makeBarrier();
        }
        if (begun != null) {
            task.batch().beginSnapshot(id, begun.index(), begun.term());
        }
        EntriesItem entries =
                ready.entries().isEmpty() ? null : task.batch().append(id, ready.entries());
        if (hardState != null && (ready.mustSync() || isHardStateDue)) {
            addHardState(task);
            isHardStateDue = false;
        }
        if (begun != null || entries != null) {
            moving.writes();
        }
        LogMark mark = Objects.equals(ready.logMark(), markAwaited) ? null : ready.logMark();
        if (begun != null || entries != null || !gated.isEmpty() || mark != null) {
            task.releases()
                    .add(new WriteTask.Release(replica, begun, entries, gated, mark, null, false));
            markAwaited = ready.logMark();
        }
    }

    /// Whether the commit of these entries must survive a crash. That holds for two kinds:
    ///
    /// - A change of members. Replicas that forgot that they have become voters would never elect a leader.
    /// - An entry that makes groups, such as a split. The new groups soon acknowledge entries of their own. After a crash
    ///   they can be opened only if this entry is applied again, and for that it must be known to be committed.
    private boolean mustRecordCommit(List<Entry> committed) {
        for (Entry entry : committed) {
            if (entry.kind() != EntryKind.NORMAL
                    || replica.stateMachine().makesGroups(entry.data())) {
                return true;
            }
        }
        return false;
    }

    boolean hasHardState() {
        return hardState != null;
    }

    /// Writes the hard state that is waiting, if there is one.
    void addHardState(WriteTask task) {
        if (hardState != null) {
            task.batch().hardState(id, hardState);
            hardState = null;
        }
    }

    void installed(Key snapshot) {
        installed = snapshot;
    }

    /// Records the end of an installation, if one has ended since the last call.
    void addSnapshotEnd(WriteTask task) {
        if (installed != null) {
            task.batch().endSnapshot(id, installed.index());
            task.releases().add(WriteTask.Release.ofEnd(replica, installed));
            installed = null;
        }
    }
}
