package io.quorate.raftstore.driver;

import io.quorate.raftstore.compaction.LogRoom;
import io.quorate.raftstore.log.EntriesItem;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.raft.message.Entry;
import java.util.List;

/// Moves the entries of one replica to the end of the store's log, so that old segments which few groups
/// need can go. Owned by the loop.
final class LogMoving {
    /// More than that is not written again.
    private static final long BYTES_MAX = 64 << 10;

    private static final long ENTRIES_MAX = 1024;

    private final Replica replica;
    private final GroupLog log;
    private final LogRoom room;

    /// With entries, or the beginning of a snapshot, and not durable yet.
    private int writesUnderWay;

    private boolean wanted;

    LogMoving(Replica replica, GroupLog log, LogRoom room) {
        this.room = room;
        this.replica = replica;
        this.log = log;
    }

    /// The log is held up by this group. Answers false if too much would have to move.
    boolean want() {
        wanted = isSmall();
        return wanted;
    }

    /// Something that changes the log's entries goes to the writer.
    void writes() {
        writesUnderWay++;
    }

    void written() {
        writesUnderWay--;
    }

    /// Writes all entries again if that is wanted, and nothing is under way that they would undo: what is
    /// written takes the place of everything from its first entry on.
    void write(WriteTask task) {
        if (!wanted || writesUnderWay > 0 || !room.isMostlyGarbage()) {
            return;
        }
        wanted = isSmall() && log.lastIndex() >= log.firstIndex();
        if (!wanted || !log.prefetch(log.firstIndex())) {
            return;
        }
        List<Entry> all = log.entries(log.firstIndex(), log.lastIndex() + 1, Long.MAX_VALUE);
        // The cache may have lost further entries during the fetch.
        if (all.getLast().index() == log.lastIndex()) {
            wanted = false;
            EntriesItem moved = task.batch().move(replica.id(), all);
            writes();
            task.releases().add(WriteTask.Release.ofMove(replica, moved));
        }
    }

    boolean isSmall() {
        return log.bytes() <= BYTES_MAX && log.lastIndex() - log.firstIndex() < ENTRIES_MAX;
    }
}
