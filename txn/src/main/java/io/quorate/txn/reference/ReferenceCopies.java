package io.quorate.txn.reference;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.common.memory.MemoryPool;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.internal.ReferenceLocks;
import io.quorate.txn.internal.ReferenceLocks.ReadLease;
import io.quorate.txn.internal.ReferenceTable;
import io.quorate.txn.internal.ReferenceTables;
import io.quorate.txn.internal.ReferenceTables.Location;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.read.IndexCopy;
import io.quorate.txn.read.SnapshotReader;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's copies of reference tables. A read that finds none starts a load in the background, and goes to the regions. For any
/// thread; never blocks.
public final class ReferenceCopies implements IndexCopy.Source {
    private static final Logger log = LoggerFactory.getLogger(ReferenceCopies.class);

    private static final long RETRY_NANOS = 100_000_000L;

    /// The pause after a load that found no memory, or too many rows.
    private static final long FULL_NANOS = 30_000_000_000L;

    /// The pause after a load is this many times its duration, which bounds the cost of a table that is written often.
    private static final int PAUSE_FACTOR = 4;

    private static final long PAUSE_NANOS_MAX = 10_000_000_000L;

    private final Env env;
    private final RegionCalls calls;
    private final LockResolver resolver;
    private final TimestampOracle oracle;
    private final MemoryPool memory;
    private final LongAdder localReads;
    private final LongAdder remoteReads;
    private final LongAdder loads;
    private final Cancellation stopping = new Cancellation();
    private final Map<Long, Slot> slots = new ConcurrentHashMap<>();

    private volatile @Nullable Cluster cluster;

    private record Cluster(ReferenceTables.Source catalog, ReferenceLocks locks) {}

    /// What the node keeps of one table from lease to lease.
    private static final class Slot {
        final AtomicBoolean isLoading = new AtomicBoolean();
        volatile @Nullable TableCopy copy;

        /// Whether the table has been reported as too large since its last complete load.
        volatile boolean isReported;

        // The earliest times for a new lease, and for another load under the present one.
        volatile long nextLeaseNanos;
        volatile long nextLoadNanos;

        Slot(long nowNanos) {
            nextLeaseNanos = nowNanos;
            nextLoadNanos = nowNanos;
        }
    }

    public ReferenceCopies(
            RegionCalls calls, LockResolver resolver, TimestampOracle oracle, MemoryPool memory) {
        this.calls = calls;
        this.resolver = resolver;
        this.oracle = oracle;
        this.memory = memory;
        env = calls.env();
        localReads = env.metrics().counter("quorate_txn_reference_local_reads_total");
        remoteReads = env.metrics().counter("quorate_txn_reference_remote_reads_total");
        loads = env.metrics().counter("quorate_txn_reference_loads_total");
        env.metrics()
                .gauge(
                        "quorate_txn_reference_memory_bytes",
                        () -> copies().mapToLong(TableCopy::heldBytes).sum());
    }

    /// Before this call no table is a reference table.
    public void start(ReferenceTables.Source catalog, ReferenceLocks locks) {
        cluster = new Cluster(catalog, locks);
    }

    /// Ends the loads and frees the copies.
    public void stop() {
        stopping.cancel("the node is stopping");
        copies().forEach(TableCopy::close);
    }

    public ReferenceTables tables() {
        Cluster known = cluster;
        return known == null ? ReferenceTables.NONE : known.catalog().current();
    }

    @Override
    public @Nullable IndexCopy find(ByteSlice key, Timestamp snapshot) {
        Location location = tables().locate(key);
        if (location == null) {
            return null;
        }
        TableCopy copy = copyOf(location);
        IndexCopy index =
                copy == null || copy.leaseAt(snapshot) == null
                        ? null
                        : copy.index(location.index().range());
        (index == null ? remoteReads : localReads).increment();
        return index;
    }

    /// Whether a read lease proves that no commit between two timestamps changes a span.
    public boolean isUnchanged(KeyRange span, Timestamp from, Timestamp to) {
        Location location = tables().locate(span.start());
        ReadLease lease =
                location == null || !location.index().range().intersect(span).equals(span)
                        ? null
                        : leaseAt(location, from);
        return lease != null && lease.covers(to);
    }

    /// The read lease, if the index is now as it was at the snapshot.
    @Nullable ReadLease leaseAt(Location location, Timestamp snapshot) {
        TableCopy copy = copyOf(location);
        return copy == null ? null : copy.leaseAt(snapshot);
    }

    ReferenceLocks locks() {
        return cluster().locks();
    }

    /// The table's open copy, if it has one. Starts a load unless that has the index.
    private @Nullable TableCopy copyOf(Location location) {
        if (!location.index().isValid()) {
            return null;
        }
        ReferenceTable table = location.table();
        Slot slot = slotOf(table);
        TableCopy last = slot.copy;
        TableCopy open = last != null && last.isOpenFor(table) ? last : null;
        if ((open == null || (open.index(location.index().range()) == null && !open.isTooLarge()))
                && env.clock().nanos() - (open == null ? slot.nextLeaseNanos : slot.nextLoadNanos)
                        >= 0
                && slot.isLoading.compareAndSet(false, true)) {
            env.tasks().start("copy-reference-table", () -> refresh(slot, table));
        }
        return open;
    }

    private Slot slotOf(ReferenceTable table) {
        Slot slot = slots.get(table.id());
        return slot != null
                ? slot
                : slots.computeIfAbsent(table.id(), _ -> new Slot(env.clock().nanos()));
    }

    private void refresh(Slot slot, ReferenceTable table) {
        slot.nextLeaseNanos = env.clock().nanos() + RETRY_NANOS;
        slot.nextLoadNanos = slot.nextLeaseNanos;
        try {
            stopping.run(
                    env,
                    () -> {
                        TableCopy copy = open(slot, table);
                        if (copy != null) {
                            load(slot, table, copy);
                        }
                    });
        } catch (QuorateException notNow) {
            log.debug(
                    "reference table not copied table={} reason=\"{}\"",
                    table.id(),
                    notNow.message());
        } finally {
            slot.isLoading.set(false);
        }
    }

    private @Nullable TableCopy open(Slot slot, ReferenceTable table) {
        TableCopy last = slot.copy;
        if (last != null) {
            if (last.isOpenFor(table)) {
                return last;
            }
            last.close();
        }
        // The leases of these tables were revoked when they were dropped or lost the option.
        slots.keySet().removeIf(id -> !tables().has(id));
        TableCopy copy = new TableCopy(table, memory);
        slot.copy = copy;
        Cancellation.check();
        if (!copy.open(locks(), cluster().catalog(), oracle)) {
            copy.close();
            return null;
        }
        return copy;
    }

    private void load(Slot slot, ReferenceTable table, TableCopy copy) {
        Timestamp snapshot = oracle.next();
        if (copy.leaseAt(snapshot) == null) {
            return;
        }
        loads.increment();
        SnapshotReader reader =
                new SnapshotReader(
                        calls,
                        resolver,
                        () -> snapshot,
                        new LongAdder(),
                        () -> false,
                        (_, _) -> null,
                        null);
        long beganNanos = env.clock().nanos();
        boolean isComplete = Priority.BULK.call(() -> copy.load(reader));
        long nowNanos = env.clock().nanos();
        slot.nextLeaseNanos =
                nowNanos
                        + Math.clamp(
                                PAUSE_FACTOR * (nowNanos - beganNanos),
                                RETRY_NANOS,
                                PAUSE_NANOS_MAX);
        if (isComplete) {
            slot.isReported = false;
        } else if (copy.isTooLarge()) {
            slot.nextLeaseNanos = nowNanos + FULL_NANOS;
            reportTooLarge(slot, table);
        } else if (copy.isOpenFor(table)) {
            log.warn("no memory for the copy of a reference table table={}", table.id());
            slot.nextLoadNanos = nowNanos + FULL_NANOS;
        }
    }

    private void reportTooLarge(Slot slot, ReferenceTable table) {
        if (!slot.isReported) {
            slot.isReported = true;
            log.warn("a reference table is too large to copy table={}", table.id());
            Events.warning(
                    env,
                    "reference",
                    "reference table \"%s\" exceeds %d MiB and is not copied: delete rows, or reset the option"
                            .formatted(table.name(), ReferenceTable.BYTES_MAX >> 20));
        }
    }

    private Stream<TableCopy> copies() {
        return slots.values().stream().flatMap(slot -> Stream.ofNullable(slot.copy));
    }

    private Cluster cluster() {
        return Check.present(cluster, "only a started node knows reference tables");
    }
}
