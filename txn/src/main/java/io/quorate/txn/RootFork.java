package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.buffer.LockLog;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.leaf.Delta;
import io.quorate.txn.leaf.Seed;
import io.quorate.txn.lock.LockTable;
import io.quorate.txn.read.ReadSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Makes a seed from a root transaction, and merges the deltas of its leaves.
///
/// A seed usually has only the root's latest writes and locks, so its size does not grow with the transaction. A leaf's result is
/// valid if none of the keys that it looked for has a write that the seed left out or a sibling added. A lock that it took
/// again keeps the root's older timestamp, so the commit still notices if the first one was lost.
final class RootFork implements LeafTransactions.Fork {
    /// @param bytes of the writes in a seed, and again of the locks
    /// @param entries how many of each log are looked at
    record SeedLimit(long bytes, int entries) {
        static final SeedLimit LATEST = new SeedLimit(16 << 10, 512);
        static final SeedLimit NONE = new SeedLimit(Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    private final Services services;
    private final TransactionParts root;
    private final MutationBuffer buffer;
    private final LockTable table;
    private final List<KeyRange> ranges;
    private final long forkedNanos;
    private final ByteSlice seed;

    // The log positions that the seed covers.
    private final int writesEnd;
    private final int locksEnd;
    private int writesBegin;
    private int locksBegin;

    /// The start that a leaf drew, which its locks carry even if it is discarded.
    private @Nullable Timestamp drawnStart;

    RootFork(
            Services services,
            PercolatorTransaction transaction,
            List<KeyRange> ranges,
            boolean hasSiblings,
            SeedLimit limit) {
        this.services = services;
        root = transaction.parts();
        this.ranges = ranges;
        buffer = root.buffer();
        table = root.locks().table();
        TransactionLifetime lifetime = root.lifetime();
        lifetime.checkRunning();
        // The leaf may wait, or choose another primary.
        root.locks().releaseLeftovers();
        Timestamp shared = hasSiblings ? transaction.statement().readTimestamp() : null;
        forkedNanos = services.env().clock().nanos();
        writesEnd = buffer.mark();
        locksEnd = table.mark();
        List<Write> writes = latestWrites(limit);
        seed =
                new Seed(
                                root.options(),
                                lifetime.startedAt(),
                                lifetime.hasStarted() ? lifetime.age().elapsedMillis() : 0,
                                shared,
                                hasSiblings || writesBegin > 0,
                                latestLocks(limit),
                                writes,
                                root.locks().dependencies().all())
                        .encode();
        root.locks().setHasLeaves(true);
    }

    private List<Write> latestWrites(SeedLimit limit) {
        List<Write> writes = new ArrayList<>();
        long bytes = 0;
        int least = Math.max(0, writesEnd - limit.entries());
        for (writesBegin = writesEnd; writesBegin > least; writesBegin--) {
            int position = writesBegin - 1;
            ByteSlice key = buffer.keyAt(position);
            if (isInRanges(key) && !buffer.isWrittenSince(key, writesBegin)) {
                bytes += buffer.bytesAt(position);
                if (bytes > limit.bytes()) {
                    break;
                }
                writes.add(buffer.writeAt(position));
            }
        }
        return writes;
    }

    private List<LockLog.Entry> latestLocks(SeedLimit limit) {
        List<LockLog.Entry> locks = new ArrayList<>();
        ByteSlice primary = table.primary();
        if (primary != null) {
            locks.add(
                    new LockLog.Entry(
                            primary, Check.present(table.get(primary), "the primary is locked")));
        }
        long bytes = 0;
        int least = Math.max(0, locksEnd - limit.entries());
        for (locksBegin = locksEnd; locksBegin > least; locksBegin--) {
            LockLog.Entry entry = table.entryAt(locksBegin - 1);
            if (isInRanges(entry.key())) {
                bytes += entry.key().length();
                if (bytes > limit.bytes()) {
                    break;
                }
                // From the newest back: a leaf ignores a weaker lock on the same key.
                locks.add(entry);
            }
        }
        return locks;
    }

    private boolean isInRanges(ByteSlice key) {
        for (KeyRange range : ranges) {
            if (range.contains(key)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public ByteSlice seed() {
        return seed;
    }

    @Override
    public boolean adopt(ByteSlice bytes, Function<ByteSlice, DuplicateError> duplicates) {
        Delta delta = Delta.decode(bytes, duplicates);
        root.locks().dependencies().addAll(delta.dependencies());
        noteStrays(delta, delta.strays());
        boolean isAdopted = false;
        try {
            if (isValid(delta) && takeShares(delta)) {
                merge(delta);
                isAdopted = true;
            }
            return isAdopted;
        } finally {
            if (!isAdopted) {
                noteStrays(delta, keysOf(delta.held()));
            }
        }
    }

    private boolean isValid(Delta delta) {
        ByteSlice primary = table.primary();
        if (primary != null && !delta.held().isEmpty() && !primary.equals(delta.primary())) {
            return false;
        }
        for (LockLog.Entry entry : delta.held()) {
            // An upgrade has to verify the weaker lock, which takes knowing of it.
            HeldLock before = table.get(entry.key());
            if (before != null
                    && !before.mode().covers(entry.lock().mode())
                    && !isSeeded(entry.key())) {
                return false;
            }
        }
        for (KeyRange range : delta.lookups()) {
            if (!buffer.isWrittenOnlyBetween(range, writesBegin, writesEnd)) {
                return false;
            }
        }
        return true;
    }

    /// Takes the KEY SHARE locks on reference tables that a pessimistic leaf has left to its root. False if this node cannot grant one.
    private boolean takeShares(Delta delta) {
        TransactionLocks locks = root.locks();
        TransactionLocks.Mark before = locks.mark();
        if (!root.isPessimistic()
                || delta.noted().stream()
                        .allMatch(entry -> locks.tryShare(entry.key(), entry.lock().since()))) {
            return true;
        }
        locks.releaseSince(before);
        return false;
    }

    private boolean isSeeded(ByteSlice lockedKey) {
        int position = table.positionOf(lockedKey);
        return position < locksEnd && (position >= locksBegin || lockedKey.equals(table.primary()));
    }

    private void merge(Delta delta) {
        Timestamp start = delta.start();
        if (start != null && !root.lifetime().hasStarted()) {
            root.lifetime().startAt(start, forkedNanos);
        }
        ByteSlice primary = delta.primary();
        if (primary != null && !delta.held().isEmpty()) {
            root.locks().adopt(delta.held(), primary, forkedNanos);
        }
        for (LockLog.Entry entry : delta.noted()) {
            root.locks().note(entry.key(), entry.lock().mode(), entry.lock().since());
        }
        for (Write write : delta.writes()) {
            DuplicateError duplicate = write.duplicate();
            if (Seed.INHERITED.equals(duplicate)) {
                duplicate =
                        Check.present(buffer.get(write.key()), "the seed had the key").duplicate();
            }
            buffer.put(write.key(), write.value(), duplicate, write.floor(), write.isNew());
        }
        ReadSet readSet = root.readSet();
        if (readSet != null) {
            delta.reads().forEach(readSet::add);
        }
    }

    @Override
    public void discard(ByteSlice bytes) {
        Delta delta = Delta.decode(bytes, _ -> Seed.INHERITED);
        root.locks().dependencies().addAll(delta.dependencies());
        noteStrays(delta, delta.strays());
        noteStrays(delta, keysOf(delta.held()));
    }

    private void noteStrays(Delta delta, List<ByteSlice> keys) {
        if (!keys.isEmpty()) {
            drawnStart = delta.start();
            table.addPerhaps(keys);
        }
    }

    private static List<ByteSlice> keysOf(List<LockLog.Entry> locks) {
        return locks.stream().map(LockLog.Entry::key).toList();
    }

    @Override
    public void close() {
        root.locks().setHasLeaves(false);
        Timestamp start = drawnStart;
        if (start != null) {
            services.locker().giveBackUnheld(table, start);
        }
    }
}
