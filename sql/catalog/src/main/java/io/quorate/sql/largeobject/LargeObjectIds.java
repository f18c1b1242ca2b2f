package io.quorate.sql.largeobject;

import io.quorate.common.env.Cancellation;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;
import java.util.function.LongPredicate;

/// Chooses the oids of a node's new large objects. Each id of the cluster stands for a block of oids, so nodes do not choose the
/// same one. Consecutive blocks lie far apart, so that no region takes all new objects.
public final class LargeObjectIds {
    /// The oids lie above those of the catalog, and fit an `integer`.
    private static final long FIRST_OID = 1L << 30;

    private static final int BLOCK_OIDS = 256;
    private static final long BLOCKS = FIRST_OID / BLOCK_OIDS;

    /// Odd, so that it permutes the blocks.
    private static final long STRIDE = 2_592_223;

    private static final int SKIPPED_BLOCKS_MAX = 1_024;

    private final IntToLongFunction allocate;

    /// The last oid that was taken from the current block.
    private final AtomicLong last = new AtomicLong(BLOCK_OIDS - 1);

    /// @param allocate gives the first of so many unused ids
    public LargeObjectIds(IntToLongFunction allocate) {
        this.allocate = allocate;
    }

    /// @param isTaken tells the oids that a client has chosen, or that came from another cluster
    public long next(LongPredicate isTaken) {
        long before = last.getAndUpdate(oid -> endsBlock(oid) ? oid : oid + 1);
        long oid = endsBlock(before) ? beginBlock(1) : before + 1;
        for (int blocks = 1; isTaken.test(oid); blocks = Math.min(2 * blocks, SKIPPED_BLOCKS_MAX)) {
            Cancellation.check();
            oid = beginBlock(blocks);
        }
        return oid;
    }

    private static boolean endsBlock(long oid) {
        return (oid + 1) % BLOCK_OIDS == 0;
    }

    /// Allocates some blocks, and takes the first oid of the last one.
    private long beginBlock(int blocks) {
        long id = allocate.applyAsLong(blocks) + blocks - 1;
        long first = FIRST_OID + id * STRIDE % BLOCKS * BLOCK_OIDS;
        last.set(first);
        return first;
    }
}
