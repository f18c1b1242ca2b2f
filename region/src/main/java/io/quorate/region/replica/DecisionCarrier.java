package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.internal.Deadline;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.cache.CachedRows;
import io.quorate.region.command.DecidedWrites;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.LoggedWrites;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.replica.concurrency.Latches;
import io.quorate.region.replica.concurrency.ReadGuard;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Adds the commit records of decided locks to a log entry that writes other keys, or none.
///
/// The keys are latched only while their writes are computed. Until the entry is applied, [DecidedTable#carrierOf] keeps other
/// writes of them out of the log. A row lock needs no write, and so is granted meanwhile.
record DecisionCarrier(
        ReplicaContext context,
        RaftGroup group,
        RegionMachine machine,
        ReadGuard guard,
        Latches latches,
        DeletionScans deletions) {
    /// Twice the keys of the largest async commit, so that a backlog shrinks with each entry.
    private static final int KEYS_PER_ENTRY = 512;

    /// How long a hot key is left to its next writer.
    private static final long HOT_NANOS = 100_000_000L;

    /// A key that a command has latched is left out, and tried again.
    private static final int TRIES_MAX = 3;

    /// Proposes a command's entry, with the decided locks of idle keys. Bulk work carries nothing, since it may wait for the CPU
    /// under latches.
    Promise<ProposeResult> proposeWith(
            Leadership.Term term,
            RegionEntry.Write entry,
            Function<RegionEntry, Promise<ProposeResult>> propose) {
        Promise<ProposeResult> result = null;
        if (!term.decided().isEmpty() && !Priority.current().isBulk()) {
            result = carry(term, term.decided().keysIn(KeyRange.ALL, idle(term)), entry, propose);
        }
        return result == null ? propose.apply(entry) : result;
    }

    /// If any locks were decided by `dueNanos`, adds entries with them and those of idle keys to a batch. Waits for nothing.
    void stageDue(Leadership.Term term, long dueNanos, ProposalBatch batch) {
        BiPredicate<ByteSlice, DecidedTable.Decided> due =
                (_, lock) -> lock.sinceNanos() - dueNanos <= 0;
        KeyRange range = machine.descriptor().range();
        if (!term.decided().keysIn(range, due).isEmpty()) {
            stage(term, term.decided().keysIn(range, due.or(idle(term))), batch);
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

    /// A key that is hot or locked again is left to its next prewrite, which would otherwise wait for the carrying entry.
    private BiPredicate<ByteSlice, DecidedTable.Decided> idle(Leadership.Term term) {
        long nowNanos = context.env().clock().nanos();
        return (key, lock) ->
                (!lock.isHot() || nowNanos - lock.sinceNanos() >= HOT_NANOS)
                        && term.held().get(key).isEmpty();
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
            carry(
                    term,
                    page,
                    empty,
                    entry -> batch.add(group, term.number(), WritePipeline.encode(entry)));
        }
    }

    private void awaitWritesOf(Leadership.Term term, List<ByteSlice> key, Deadline deadline) {
        Promise<ProposeResult> carrier = term.decided().carrierOf(key);
        if (carrier != null) {
            carrier.await(context.env(), deadline.leftNanos());
        } else if (!term.decided().of(key).isEmpty()) {
            Latches.Holding latch =
                    latches.await(context.env(), latches.enqueue(key), deadline.leftNanos());
            if (latch != null) {
                latch.release();
            }
        }
    }

    /// Proposes the entry with those wanted keys that nobody is writing. Returns null, and proposes nothing, if none has a lock.
    private @Nullable Promise<ProposeResult> carry(
            Leadership.Term term,
            List<ByteSlice> wanted,
            RegionEntry.Write entry,
            Function<RegionEntry, Promise<ProposeResult>> propose) {
        DecidedTable table = term.decided();
        // If these borders are newer than the entry's epoch, the entry is void.
        KeyRange range = machine.descriptor().range();
        Latches.Holding latch =
                latches.acquireFree(
                        wanted,
                        key -> range.contains(key) && table.carrierOf(List.of(key)) == null,
                        KEYS_PER_ENTRY);
        try {
            DecidedLocks carried = table.of(latch.keys());
            if (carried.isEmpty()) {
                return null;
            }
            LoggedWrites logged;
            CachedRows.Reader cached = machine.cache().rows().reader();
            try (EngineSnapshot snapshot = context.engine().snapshot();
                    MvccReader reader =
                            new MvccReader(snapshot, range, machine.retention(), term.held())) {
                reader.expect(latch.keys(), cached, machine.recordTimes());
                DecidedWrites decided = DecidedWrites.assume(carried, reader);
                guard.read(decided.read());
                logged = new LoggedWrites(decided.followedBy(new EngineBatch()), reader);
            }
            EngineBatch commits = logged.writes();
            if (commits.isEmpty()) {
                table.remove(carried);
                return null;
            }
            Promise<ProposeResult> result = propose.apply(prepend(logged, entry));
            table.setCarrier(latch.keys(), result);
            result.whenDone(fate -> {
                if (fate instanceof ProposeResult.Applied(_, _, ApplyResult.Written _)) {
                    table.remove(carried);
                    deletions.applied(commits);
                }
            });
            return result;
        } finally {
            latch.release();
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
