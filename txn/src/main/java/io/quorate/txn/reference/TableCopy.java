package io.quorate.txn.reference;

import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.MemoryPool;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.internal.ReferenceLocks;
import io.quorate.txn.internal.ReferenceLocks.ReadLease;
import io.quorate.txn.internal.ReferenceTable;
import io.quorate.txn.internal.ReferenceTables;
import io.quorate.txn.read.IndexCopy;
import io.quorate.txn.read.SnapshotReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A node's copy of one table, for as long as one read lease lasts. One thread loads it, and any may read it.
final class TableCopy {
    private static final int BLOCK_ROWS = 4_096;

    private final ReferenceTable table;
    private final MemoryPool memory;
    private final Map<KeyRange, IndexCopy> indexes = new ConcurrentHashMap<>();

    private volatile @Nullable ReadLease lease;

    /// The table has not changed since this timestamp.
    private volatile Timestamp since = Timestamp.MAX;

    private volatile boolean isTooLarge;

    private long heldBytes; // guarded by this
    private boolean isFreed; // guarded by this

    TableCopy(ReferenceTable table, MemoryPool memory) {
        this.table = table;
        this.memory = memory;
    }

    /// Takes the read lease. False if the table has a writer, or another definition by now.
    boolean open(ReferenceLocks locks, ReferenceTables.Source catalog, TimestampOracle oracle) {
        lease = locks.lease(table.id(), this::free);
        if (lease == null) {
            return false;
        }
        Timestamp now = oracle.next();
        // Writers revoke no leases once the table has lost its option.
        if (!table.equals(catalog.at(now, table.id()))) {
            return false;
        }
        since = now;
        return true;
    }

    /// Whether it was opened for this definition, and its lease has not been revoked.
    boolean isOpenFor(ReferenceTable current) {
        ReadLease held = lease;
        return held != null
                && !held.isRevoked()
                && !since.equals(Timestamp.MAX)
                && table.equals(current);
    }

    /// The lease, if the table is now as it was at the snapshot.
    @Nullable ReadLease leaseAt(Timestamp snapshot) {
        ReadLease held = lease;
        return held != null && !snapshot.isBefore(since) && held.covers(snapshot) ? held : null;
    }

    @Nullable IndexCopy index(KeyRange range) {
        return indexes.get(range);
    }

    /// Whether a load has found the table above its size limit. That cannot change under this lease.
    boolean isTooLarge() {
        return isTooLarge;
    }

    /// Loads the indexes that it lacks. False if the table is too large, an index does not fit into memory, or the lease is revoked meanwhile.
    ///
    /// @param reader of a snapshot that the lease covers
    boolean load(SnapshotReader reader) {
        for (ReferenceTable.Index index : table.indexes()) {
            if (index.isValid()
                    && !indexes.containsKey(index.range())
                    && !load(index.range(), reader)) {
                return false;
            }
        }
        return true;
    }

    private boolean load(KeyRange range, SnapshotReader reader) {
        List<IndexCopy.Block> blocks = new ArrayList<>();
        SizeLimit size = new SizeLimit();
        long bytes = 0;
        try {
            for (KeyRange rest = range; rest != null; ) {
                Cancellation.check();
                SnapshotReader.Page page = reader.page(rest, false, BLOCK_ROWS);
                if (range.equals(table.rows()) && !page.rows().stream().allMatch(size::add)) {
                    isTooLarge = true;
                    return false;
                }
                if (!page.rows().isEmpty()) {
                    IndexCopy.Block block = new IndexCopy.Block(page.rows());
                    if (!isOpenFor(table)
                            || !memory.tryTake(block.heapBytes(), bytes + block.heapBytes())) {
                        return false;
                    }
                    bytes += block.heapBytes();
                    blocks.add(block);
                }
                rest = page.rest();
            }
            boolean isKept = keep(range, new IndexCopy(range, blocks), bytes);
            if (isKept) {
                bytes = 0;
            }
            return isKept;
        } finally {
            memory.release(bytes);
        }
    }

    private synchronized boolean keep(KeyRange range, IndexCopy copy, long bytes) {
        if (!isFreed) {
            indexes.put(range, copy);
            heldBytes += bytes;
        }
        return !isFreed;
    }

    synchronized long heldBytes() {
        return heldBytes;
    }

    void close() {
        ReadLease held = lease;
        if (held != null) {
            held.release();
        }
        free();
    }

    private synchronized void free() {
        isFreed = true;
        indexes.clear();
        memory.release(heldBytes);
        heldBytes = 0;
    }
}
