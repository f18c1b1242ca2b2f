package io.quorate.raftstore.driver;

import io.quorate.common.env.Env;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.raft.PeerStatus;
import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.raft.message.Message;
import java.util.List;

/// One replica's part in its store's [CatchUp]. The oracle's few entries never wait. Owned by the loop.
final class ReplicaCatchUp {
    /// What a group has in flight to one member, at most.
    private static final long TURN_BYTES_MAX = 4 << 20;

    /// A turn ends after this time, so that a large group or a stuck member does not hold up the others.
    private static final long TURN_NANOS = 2_000_000_000L;

    /// A gap that is closed within this time came from a lost message, and is no replay.
    private static final long GAP_NANOS = 1_000_000_000L;

    /// About what the objects around an entry's data take.
    private static final int ENTRY_OVERHEAD_BYTES = 96;

    private final Replica replica;
    private final Raft raft;
    private final GroupLog log;
    private final Env env;
    private final CatchUp store;

    private enum Turn {
        NONE,
        REQUESTED,
        HELD
    }

    private Turn turn = Turn.NONE;
    private long turnEndNanos;

    /// The first entry of the last read that was asked for on behalf of a member.
    private long readIndex;

    /// The members that lacked old entries when the turn began.
    private List<PeerStatus> lagging = List.of();

    private boolean hasHeardLeader;

    /// The last committed entry that this replica was found to lack, until it is applied; else 0.
    private long missedIndex;

    /// From when on applying the missed entries counts as a replay.
    private long replayNanos;

    ReplicaCatchUp(Replica replica, Raft raft, GroupLog log, Env env, CatchUp store) {
        this.replica = replica;
        this.raft = raft;
        this.log = log;
        this.env = env;
        this.store = store;
    }

    /// Whether entries may be read from disk now, beginning at an index. If not, [#beginTurn] follows.
    boolean mayRead(long index) {
        if (index > replica.givenIndex() || replica.isOracle()) {
            return true;
        }
        readIndex = index;
        if (turn == Turn.NONE) {
            turn = Turn.REQUESTED;
            store.requestTurn(replica, Math.min(log.bytes(), TURN_BYTES_MAX));
        }
        return turn == Turn.HELD;
    }

    void beginTurn() {
        if (turn == Turn.REQUESTED) {
            turn = Turn.HELD;
            turnEndNanos = env.clock().nanos() + TURN_NANOS;
            lagging = raft.peers().stream().filter(peer -> peer.match() < readIndex).toList();
            raft.entriesFetched();
        }
    }

    /// Ends the turn once the members that answer have what was read for them, or its time is up.
    void endTurnIfDone() {
        if (turn == Turn.HELD
                && (env.clock().nanos() - turnEndNanos >= 0
                        || raft.peers().stream()
                                .noneMatch(peer -> peer.active() && peer.match() < readIndex))) {
            raft.peers().stream()
                    .filter(this::hasAdvanced)
                    .forEach(peer -> store.advanced(peer.peer()));
            endTurn();
        }
    }

    private boolean hasAdvanced(PeerStatus now) {
        return lagging.stream()
                .anyMatch(then -> then.peer() == now.peer() && then.match() < now.match());
    }

    void endTurn() {
        if (turn != Turn.NONE) {
            turn = Turn.NONE;
            store.endTurn(replica);
        }
    }

    /// Whether the replica needs ticks to end its turn.
    boolean hasTurn() {
        return turn == Turn.HELD;
    }

    /// Whether the follower can take these entries now. It always takes those for which a commit may wait.
    boolean admits(Message.Append append) {
        return append.entries().isEmpty()
                || lastIndexOf(append) > append.commit()
                || !store.hasBacklog();
    }

    /// Notes the committed entries that the replica lacks. Called before the core gets the append.
    void received(Message.Append append) {
        if (missedIndex > 0) {
            if (append.commit() > lastIndexOf(append)) {
                missedIndex = Math.max(missedIndex, append.commit());
            }
        } else if (append.commit() > raft.lastIndex()
                && (!hasHeardLeader || append.index() > raft.lastIndex())) {
            missedIndex = append.commit();
            replayNanos = env.clock().nanos() + (hasHeardLeader ? GAP_NANOS : 0);
        }
        hasHeardLeader = true;
    }

    void applied(long index) {
        if (missedIndex > 0 && index > raft.appliedIndex()) {
            if (env.clock().nanos() - replayNanos >= 0) {
                store.replayAdvanced();
            }
            missedIndex = index >= missedIndex ? 0 : missedIndex;
        }
    }

    /// A snapshot has taken the place of the missed entries.
    void installed() {
        missedIndex = 0;
        hasHeardLeader = true;
    }

    /// Adds entries to the appliers' backlog.
    void given(List<CommittedEntry> entries) {
        store.addBacklog(bytesOf(entries));
    }

    /// Takes entries off the appliers' backlog. For the applier.
    void taken(List<CommittedEntry> entries) {
        store.addBacklog(-bytesOf(entries));
    }

    private static long bytesOf(List<CommittedEntry> entries) {
        long bytes = 0;
        for (CommittedEntry entry : entries) {
            bytes += (long) ENTRY_OVERHEAD_BYTES + entry.data().length();
        }
        return bytes;
    }

    private static long lastIndexOf(Message.Append append) {
        return append.index() + append.entries().size();
    }
}
