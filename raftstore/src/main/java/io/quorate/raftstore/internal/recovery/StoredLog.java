package io.quorate.raftstore.internal.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.api.StateMachine;
import io.quorate.raftstore.log.EntryCache;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.log.LogConfig;
import io.quorate.raftstore.log.RaftLog;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.snapshot.SnapshotFiles;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The log of a node that is not running. Holds the directory's lock, and changes no entry.
public final class StoredLog implements Closeable {
    private static final long PAGE_BYTES = 4 << 20;

    private final RaftLog log;
    private final SnapshotFiles snapshots;
    private final List<GroupId> unfinished;
    private final boolean hasLostTail;

    /// Stands for the result of every change of members. A recovery keeps none of them, but state machines count them.
    private final Membership anyMembers;

    private final Map<GroupId, GroupLog> groups = new HashMap<>();
    private final EntryCache cache = new EntryCache(0);

    public StoredLog(Env env, long clusterId) {
        log = RaftLog.open(env, LogConfig.standard(clusterId));
        snapshots = new SnapshotFiles(env.disk());
        unfinished = log.unfinished();
        hasLostTail = log.hasLostTail(snapshots::hasFileOf);
        anyMembers = Membership.ofVoters(List.of(env.node()));
    }

    /// The groups that were installing a snapshot when the node stopped.
    public List<GroupId> unfinished() {
        return unfinished;
    }

    /// Installs the snapshot of an [#unfinished] group, unless its state is past that.
    public void finishInstall(GroupId group, StateMachine machine) {
        GroupLog entries = of(group);
        if (machine.appliedIndex() <= entries.installingIndex()) {
            try (SnapshotSource snapshot =
                    snapshots.whole(
                            new Key(group, entries.installingIndex(), entries.compactedTerm()))) {
                machine.install(snapshot);
            }
        }
    }

    /// Whether the log and a state that ends with this entry together hold all that the replica had made durable.
    public boolean isComplete(GroupId group, long index, long term) {
        return !hasLostTail && continues(group, index, term);
    }

    /// Whether the log's entries follow a state that ends with this entry.
    private boolean continues(GroupId group, long index, long term) {
        GroupLog entries = of(group);
        return !log.isDamaged(group)
                && (index > entries.lastIndex()
                        || (index >= entries.firstIndex() - 1 && entries.term(index) == term));
    }

    /// The next few entries after that one; empty at the end, and where the log does not continue it.
    ///
    /// @param withTail whether to include entries that the log does not know to be committed
    public List<CommittedEntry> after(GroupId group, long index, long term, boolean withTail) {
        GroupLog entries = of(group);
        long last =
                Math.min(
                        entries.lastIndex(),
                        withTail ? Long.MAX_VALUE : entries.hardState().commit());
        if (index >= last || !continues(group, index, term)) {
            return List.of();
        }
        return entries.entries(index + 1, last + 1, PAGE_BYTES).stream()
                .map(this::committed)
                .toList();
    }

    @Override
    public void close() throws IOException {
        log.close();
    }

    private CommittedEntry committed(Entry entry) {
        return entry.kind() == EntryKind.NORMAL
                ? new CommittedEntry(entry.index(), entry.term(), entry.data())
                : new CommittedEntry(entry.index(), entry.term(), ByteSlice.EMPTY, anyMembers);
    }

    private GroupLog of(GroupId group) {
        return groups.computeIfAbsent(group, _ -> log.openGroup(group, cache));
    }
}
