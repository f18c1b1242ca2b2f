package io.quorate.sql.feed.output;

import io.quorate.sql.bind.Binder;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.changelog.ChangeLog;
import io.quorate.sql.changelog.LogReader;
import io.quorate.sql.changelog.Lsn;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.feed.slot.Slot;
import io.quorate.sql.feed.slot.SlotStore;
import io.quorate.sql.optimize.Planner;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.TransactionManager;
import java.util.function.Function;
import java.util.function.Supplier;

/// The change log and the replication slots, and the inputs that a [Decoder] takes from them.
public record ChangeFeed(
        ChangeLog log,
        SlotStore slots,
        TransactionManager transactions,
        SchemaManager schemas,
        Binder binder,
        Planner planner,
        NodeMemory memory,
        TemporaryFiles files) {
    /// Row filters hold no rows.
    private static final long FILTER_BYTES_MAX = 1 << 20;

    /// Opens the memory of row filters.
    public Workspace openWorkspace() {
        return new Workspace(memory, files, FILTER_BYTES_MAX);
    }

    /// Reads the changes of a slot's database from a position, for as long as the slot is valid.
    public LogReader reader(Slot slot, long start) {
        return log.reader(
                slot.database(), start, () -> slots.update(slot, Slot::requireValid).restart());
    }

    public RowFilters filters(long start, Supplier<Schema> schema, Workspace workspace) {
        return new RowFilters(
                binder,
                planner,
                schema,
                ExecutionContext.ofPart(
                        transactions.readAt(Lsn.snapshotOf(start)).statement(), workspace));
    }

    /// Looks up a database's publications at past times. A slot keeps the catalog of its
    /// unconfirmed changes from garbage collection.
    public Function<Timestamp, Replication> pastReplication(long database) {
        return new Function<>() {
            private Catalog last = schemas.catalog();

            @Override
            public Replication apply(Timestamp time) {
                last = schemas.catalogAt(transactions.readAt(time), last);
                return last.schema(database).replication();
            }
        };
    }
}
