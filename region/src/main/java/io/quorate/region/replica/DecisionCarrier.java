package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Priority;
import io.quorate.common.internal.Deadline;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.cache.CachedRows;
import io.quorate.region.command.DecidedWrites;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.LoggedWrites;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.PendingWrites;
import io.quorate.region.replica.concurrency.Latches;
import io.quorate.region.replica.concurrency.ReadGuard;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds the commit records of decided locks to a log entry that writes other keys, or none.
///
/// Its keys are latched until the entry is released, and their records join the [tail][RegionTail]
/// like any others. A key that is latched or in the tail is left out, since its next writer logs it.
record DecisionCarrier(
        ReplicaContext context,
        RaftGroup group,
        RegionMachine machine,
        ReadGuard guard,
        Latches latches,
        DeletionScans deletions) {
    /// Twice the keys of the largest async commit, so that a backlog shrinks with each entry.
    private static final int KEYS_PER_ENTRY = 512;

    /// A key that a command has latched is left out, and tried again.
    private static final int TRIES_MAX = 3;

    /// Proposes a command's entry, with the decided locks of idle keys. A key that is locked again is
    /// left to its next prewrite. Bulk work carries nothing, since it may wait for the CPU under latches.
    RegionTail.Appending proposeWith(
            Leadership.Term term,
            RegionEntry.Write entry,
            RegionTail.Writer command,
            ProposalBatch batch) {
        RegionTail.Appending appending = null;
        if (!term.decided().isEmpty() && !Priority.current().isBulk()) {
            List<ByteSlice> idle =
                    term.decided().keysIn(KeyRange.ALL, (key, _) -> term.held().get(key).isEmpty());
            appending = carry(term, idle, entry, List.of(command), batch);
        }
        return appending == null
                ? term.tail().propose(group, entry, List.of(command), batch)
                : appending;
    }

    /// If any locks were decided by `dueNanos`, adds entries with all decided locks to a batch. Waits for nothing.
    void stageDue(Leadership.Term term, long dueNanos, ProposalBatch batch) {
        KeyRange range = machine.descriptor().range();
        if (!term.decided()
                .keysIn(range, (_, lock) -> lock.sinceNanos() - dueNanos <= 0)
                .isEmpty()) {
            stage(term, term.decided().keysIn(range, (_, _) -> true), batch);
        }
    }

    /// Logs the locks of a range that are decided by now, of transactions that started up to a timestamp, and waits until that
    /// is applied. After a failure they remain, and can be resolved like any other lock.
    void log(Leadership.Term term, KeyRange range, Timestamp startMax, Deadline deadline) {
        long beganNanos = context.env().clock().nanos();
        for (int tries = 0; tries < TRIES_MAX && deadline.leftNanos() > 0; tries++) {
            List<ByteSlice> keys =
                    term.decided()
                            .keysIn(
                                    range,
                                    (_, lock) ->
                                            lock.sinceNanos() - beganNanos <= 0
                                                    && !lock.txn().start().isAfter(startMax));
            if (keys.isEmpty()) {
                return;
            }
            ProposalBatch batch = new ProposalBatch(context.groups());
            try {
                // Commands may wait for these keys.
                Priority.FOREGROUND.run(() -> stage(term, keys, batch));
            } finally {
                batch.submit();
            }
            keys.forEach(key -> awaitWritesOf(term, List.of(key), deadline));
        }
    }

    private void stage(Leadership.Term term, List<ByteSlice> keys, ProposalBatch batch) {
        if (machine.mergeState().isFrozen()) {
            return;
        }
        RegionEntry.Write empty =
                new RegionEntry.Write(
                        machine.descriptor().epoch(), null, new EngineBatch(), List.of());
        for (int from = 0; from < keys.size(); from += KEYS_PER_ENTRY) {
            List<ByteSlice> page = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_ENTRY));
            carry(term, page, empty, List.of(), batch);
        }
    }

    /// Waits until the entries that write a decided key now are applied.
    private void awaitWritesOf(Leadership.Term term, List<ByteSlice> key, Deadline deadline) {
        if (!term.decided().of(key).isEmpty()) {
            Latches.Holding latch =
                    latches.await(context.env(), latches.enqueue(key), deadline.leftNanos());
            if (latch != null) {
                PendingWrites pending = term.tail().of(key);
                latch.release();
                pending.await(context.env(), deadline.leftNanos());
            }
        }
    }

    /// Proposes the entry with those wanted keys that nobody is writing. Returns null, and proposes nothing, if none has a lock.
    private RegionTail.@Nullable Appending carry(
            Leadership.Term term,
            List<ByteSlice> wanted,
            RegionEntry.Write entry,
            List<RegionTail.Writer> others,
            ProposalBatch batch) {
        DecidedTable table = term.decided();
        // If these borders are newer than the entry's epoch, the entry is void.
        KeyRange range = machine.descriptor().range();
        Latches.Holding latch =
                latches.acquireFree(
                        wanted,
                        key -> range.contains(key) && !term.tail().has(key),
                        KEYS_PER_ENTRY);
        RegionTail.Appending appending = null;
        try {
            DecidedLocks carried = table.of(latch.keys());
            if (carried.isEmpty()) {
                return null;
            }
            LoggedWrites logged;
            CachedRows.Reader cached = machine.cache().rows().reader();
            try (EngineSnapshot snapshot = context.engine().snapshot();
                    MvccReader reader =
                            new MvccReader(
                                    snapshot,
                                    range,
                                    machine.retention(),
                                    term.held(),
                                    context.faults())) {
                reader.expect(latch.keys(), cached, machine.recordTimes());
                DecidedWrites decided = DecidedWrites.assume(carried, reader);
                guard.read(decided.read());
                logged = new LoggedWrites(decided.followedBy(new EngineBatch()), reader);
            }
            if (logged.writes().isEmpty()) {
                table.remove(carried);
                return null;
            }
            List<RegionTail.Writer> writers = new ArrayList<>(others);
            writers.add(new Carried(latch, table, carried, logged.writes(), deletions));
            appending = term.tail().propose(group, prepend(logged, entry), writers, batch);
            return appending;
        } finally {
            if (appending == null) {
                latch.release();
            }
        }
    }

    /// The commit records that an entry carries.
    private record Carried(
            Latches.Holding latch,
            DecidedTable table,
            DecidedLocks locks,
            EngineBatch commits,
            DeletionScans deletions)
            implements RegionTail.Writer {
        @Override
        public List<ByteSlice> keys() {
            return latch.keys();
        }

        @Override
        public void release(boolean takesEffect) {
            latch.release();
        }

        @Override
        public void end(boolean isWritten) {
            if (isWritten) {
                table.remove(locks);
                deletions.applied(commits);
            }
        }
    }

    private static RegionEntry prepend(LoggedWrites commits, RegionEntry.Write entry) {
        EngineBatch writes = new EngineBatch();
        writes.writes().addAll(commits.writes().writes());
        writes.writes().addAll(entry.writes().writes());
        List<@Nullable ByteSlice> allReplaced = new ArrayList<>(commits.replaced());
        allReplaced.addAll(entry.replaced());
        return new RegionEntry.Write(entry.epoch(), entry.opensFor(), writes, allReplaced);
    }
}
