package io.quorate.sql.ddl.vector;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.TableSelection;
import io.quorate.sql.index.vector.Rebalancer;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.row.VectorKeys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Gatherers;

/// Finds the vector indexes that need maintenance. One node polls all of them, and does the work.
public final class VectorIndexJobs implements JobSource {
    private static final int POLLED_TOGETHER = 64;
    private static final int PARALLELISM = 2;

    /// After this time an index gives way to others.
    private static final long TURN_NANOS = 10_000_000_000L;

    /// Lets a batch of changes gather. Every search reads the queue, so this is short.
    private static final long PAUSE_NANOS = 200_000_000L;

    private final SchemaManager schemas;
    private final BooleanSupplier isResponsible;
    private final TableSelection indexed =
            new TableSelection(table ->
                    !table.isPartitioned() && !VectorMaintenance.indexesOf(table).isEmpty());

    /// @param isResponsible true on one node at a time, as a rule
    public VectorIndexJobs(SchemaManager schemas, BooleanSupplier isResponsible) {
        this.schemas = schemas;
        this.isResponsible = isResponsible;
    }

    @Override
    public List<Due> due() {
        Catalog catalog = schemas.leases().current();
        if (catalog == null || !isResponsible.getAsBoolean()) {
            return List.of();
        }
        Map<VectorKeys, Due> work = new TreeMap<>(Comparator.comparing(VectorKeys::prefix));
        for (TableDescriptor table : indexed.in(catalog)) {
            for (IndexDescriptor index : VectorMaintenance.indexesOf(table)) {
                work.put(
                        new VectorKeys(table, index),
                        new Due(
                                "vector index " + index.oid(),
                                () -> maintain(new VectorMaintenance(schemas, table, index))));
            }
        }
        return work.keySet().stream()
                .gather(Gatherers.windowFixed(POLLED_TOGETHER))
                .flatMap(batch -> poll(batch).stream())
                .map(work::get)
                .toList();
    }

    @Override
    public int parallelism() {
        return PARALLELISM;
    }

    private List<VectorKeys> poll(List<VectorKeys> indexes) {
        Transaction reader = schemas.begin(true);
        try {
            return Rebalancer.due(reader.statement(), indexes);
        } finally {
            reader.rollback();
        }
    }

    /// Follows the queue until it stays empty for one pause, or the turn ends.
    private void maintain(VectorMaintenance maintenance) {
        Env env = schemas.env();
        long beganNanos = env.clock().nanos();
        Timestamp until = schemas.newTimestamp();
        boolean hasWorked = false;
        while (env.clock().nanos() - beganNanos < TURN_NANOS) {
            Cancellation.check();
            if (maintenance.stepIfCurrent(until)) {
                hasWorked = true;
            } else if (hasWorked) {
                Cancellation.sleep(env, PAUSE_NANOS);
                until = schemas.newTimestamp();
                hasWorked = false;
            } else {
                return;
            }
        }
    }
}
