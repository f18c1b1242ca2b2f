package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.buffer.LockLog;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.leaf.Delta;
import io.quorate.txn.leaf.Seed;
import io.quorate.txn.lock.LockTable;
import io.quorate.txn.read.ReadSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A transaction that starts from a [Seed] and ends in a [Delta].
final class LeafTransaction implements LeafTransactions.Leaf {
    /// A longer wait for one holder is left to the root, whose session shows it in `pg_locks`. A
    /// wait in a queue that advances stays here, since the root would hold the row across a hop.
    static final long STALL_MILLIS_MAX = 50;

    /// Siblings lock out of order, so they must not wait. 0 would mean no limit.
    private static final long SIBLING_WAIT_MILLIS_MAX = 1;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final PercolatorTransaction transaction;
    private final TransactionParts parts;
    private final @Nullable ReadSet lookups;
    private final Mark seeded;

    /// Whether the root had a start, so that a region cannot tell the root's locks from the leaf's.
    private final boolean sharesStart;

    private Mark checkpoint;

    private record Mark(int writes, TransactionLocks.Mark locks) {}

    LeafTransaction(Services services, Seed seed, long lockTimeoutMillis) {
        transaction = PercolatorTransaction.leaf(services, seed.options());
        parts = transaction.parts();
        Timestamp shared = seed.sharedSnapshot();
        parts.locks().borrow(seed.locks());
        parts.locks().dependencies().addAll(seed.dependencies());
        if (shared == null) {
            parts.locks().limitStalls(STALL_MILLIS_MAX, lockTimeoutMillis);
        } else {
            parts.locks().fixTimeout(SIBLING_WAIT_MILLIS_MAX);
        }
        MutationBuffer buffer = parts.buffer();
        try {
            seed.writes()
                    .forEach(write ->
                            buffer.put(
                                    write.key(), write.value(), write.duplicate(), write.floor()));
        } catch (RuntimeException refused) {
            transaction.rollback();
            throw refused;
        }
        PercolatorStatement first = transaction.statements().replace();
        Timestamp start = seed.start();
        sharesStart = start != null;
        if (start != null) {
            parts.lifetime()
                    .startAt(
                            start,
                            services.env().clock().nanos() - seed.ageMillis() * NANOS_PER_MILLI);
        }
        if (shared != null) {
            first.snapshotView().choose(shared);
            parts.snapshots().share();
        }
        lookups = seed.isPartial() ? ReadSet.uncounted() : null;
        if (lookups != null) {
            buffer.reportLookupsTo(lookups::add);
        }
        seeded = mark();
        checkpoint = seeded;
    }

    /// See [LeafTransactions#beginCompleteLeaf].
    void markComplete(long lockTimeoutMillis) {
        parts.locks().table().markComplete();
        parts.locks().fixTimeout(lockTimeoutMillis);
    }

    private Mark mark() {
        return new Mark(parts.buffer().mark(), parts.locks().mark());
    }

    @Override
    public Transaction transaction() {
        return transaction;
    }

    @Override
    public long bytes() {
        return parts.buffer().requestBytes() + parts.buffer().lockBytes();
    }

    @Override
    public void setWaitCheck(Runnable check) {
        parts.locks().table().setWaitCheck(check);
    }

    @Override
    public void checkpoint() {
        checkpoint = mark();
    }

    @Override
    public ByteSlice delta(Function<DuplicateError, ByteSlice> duplicates) {
        LockTable table = parts.locks().table();
        List<ByteSlice> strays = new ArrayList<>(table.perhaps());
        for (int i = checkpoint.locks().held(); i < table.mark(); i++) {
            strays.add(table.entryAt(i).key());
        }
        List<LockLog.Entry> held = new ArrayList<>();
        for (int i = seeded.locks().held(); i < checkpoint.locks().held(); i++) {
            held.add(table.entryAt(i));
        }
        List<Write> writes = new ArrayList<>();
        for (int i = seeded.writes(); i < checkpoint.writes(); i++) {
            writes.add(parts.buffer().writeAt(i));
        }
        ReadSet reads = parts.readSet();
        return new Delta(
                        parts.lifetime().startedAt(),
                        table.primary(),
                        held,
                        parts.locks().notedBefore(checkpoint.locks()),
                        strays,
                        writes,
                        reads == null ? List.of() : reads.without(_ -> false),
                        lookups == null ? List.of() : lookups.without(_ -> false),
                        parts.locks().dependencies().all())
                .encode(duplicates);
    }

    @Override
    public void abandon() {
        checkpoint = seeded;
        if (!sharesStart) {
            parts.locks().rollbackTo(seeded.locks(), parts.lifetime().startedAt(), _ -> {});
        }
    }
}
