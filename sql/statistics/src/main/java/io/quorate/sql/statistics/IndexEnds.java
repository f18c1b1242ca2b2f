package io.quorate.sql.statistics;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.LruMap;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.optimize.statistics.HighestValues;
import io.quorate.sql.row.Buckets;
import io.quorate.sql.row.KeyParts;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.TypeKind;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the highest value of a column from the end of its index, and caches it for some seconds.
///
/// The read has a thread and a transaction of its own, and the planner waits only briefly for it.
/// So an index that is unavailable, or ends in many deleted entries, delays no statement for long.
public final class IndexEnds implements HighestValues {
    private static final Logger log = LoggerFactory.getLogger(IndexEnds.class);

    private static final long AGE_NANOS_MAX = Duration.ofSeconds(5).toNanos();
    private static final long WAIT_NANOS_MAX = Duration.ofMillis(50).toNanos();
    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int INDEXES_MAX = 4_096;

    private final Env env;
    private final SchemaManager schemas;

    // The current second by the node's clock, and how long planners have waited in it.
    private final AtomicLong waitSecond = new AtomicLong();
    private final AtomicLong waitedNanos = new AtomicLong();

    /// Guarded by its own monitor.
    private final LruMap<IndexId, End> ends = new LruMap<>(INDEXES_MAX);

    /// Identifies the keys of an index, and the type that they were decoded as.
    private record IndexId(long table, long storage, int keyId, TypeKind kind) {}

    /// @param value null if the index is empty or has not been read yet
    /// @param expiryNanos when to read again, which is never while a read is running
    private record End(@Nullable Object value, long expiryNanos) {}

    public IndexEnds(SchemaManager schemas) {
        this.env = schemas.env();
        this.schemas = schemas;
    }

    @Override
    public @Nullable Object of(TableDescriptor table, int columnId) {
        IndexDescriptor index = indexOn(table, columnId);
        if (index == null) {
            return null;
        }
        TypeKind kind = table.columns().get(table.positionOf(columnId)).type().kind();
        IndexId id = new IndexId(table.oid(), index.storage(), index.keyId(), kind);
        Object before;
        synchronized (ends) {
            End end = ends.get(id);
            before = end == null ? null : end.value();
            if (end != null && env.clock().nanos() < end.expiryNanos()) {
                return before;
            }
            ends.put(id, new End(before, Long.MAX_VALUE));
        }
        Promise<End> refreshed = new Promise<>();
        env.tasks().start("index-end", () -> refresh(id, table, index, refreshed));
        End end = await(refreshed);
        return end == null ? before : end.value();
    }

    /// Waits within the node's budget for this second, so that many partitions do not add up.
    private @Nullable End await(Promise<End> refreshed) {
        long beganNanos = env.clock().nanos();
        long second = beganNanos / SECOND_NANOS;
        if (waitSecond.getAndSet(second) != second) {
            waitedNanos.set(0);
        }
        End end = refreshed.await(env, WAIT_NANOS_MAX - waitedNanos.get());
        waitedNanos.addAndGet(env.clock().nanos() - beganNanos);
        return end;
    }

    private static @Nullable IndexDescriptor indexOn(TableDescriptor table, int columnId) {
        for (IndexDescriptor index : table.validIndexes()) {
            if (index.columnIds().indexOf(columnId) == 0
                    && index.method() == AccessMethod.BTREE
                    && !index.isPartial()) {
                return index;
            }
        }
        return null;
    }

    private void refresh(
            IndexId id, TableDescriptor table, IndexDescriptor index, Promise<End> refreshed) {
        Object value = null;
        try {
            value = read(table, index);
        } catch (QuorateException e) {
            log.info("the end of an index is unknown index={} why={}", index.name(), e.message());
        } finally {
            End end = new End(value, env.clock().nanos() + AGE_NANOS_MAX);
            synchronized (ends) {
                ends.put(id, end);
            }
            refreshed.complete(end);
        }
    }

    /// Of a hash-sharded index it reads one bucket, which is a sample of the whole.
    private @Nullable Object read(TableDescriptor table, IndexDescriptor index) {
        ByteSlice prefix = Buckets.prefixesOf(table, index).getFirst();
        KeyRange values = KeyRange.prefix(prefix.concat(KeyParts.NOT_NULL.start()));
        boolean isAscending = !index.orders().getFirst().descending();
        Transaction transaction = schemas.begin(true);
        try {
            transaction.setReadsCopies(false);
            try (RowCursor entries = transaction.beginStatement().scan(values, isAscending, 1)) {
                KeyValue last = entries.next();
                return last == null ? null : new TableRows(table).firstColumnOf(index, last.key());
            }
        } finally {
            transaction.rollback();
        }
    }
}
