package io.quorate.sql.ddl.vector;

import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.index.vector.Rebalancer;
import io.quorate.sql.row.VectorKeys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the steps of a [Rebalancer] for one index, each in a transaction of its own. It locks no
/// table.
public final class VectorMaintenance {
    private static final TransactionOptions OPTIONS =
            new TransactionOptions(
                    Isolation.REPEATABLE_READ, LockMode.PESSIMISTIC, false, false, 0);

    private final SchemaManager schemas;
    private final Rebalancer rebalancer = new Rebalancer();
    private final TableDescriptor table;
    private final IndexDescriptor index;

    public VectorMaintenance(SchemaManager schemas, TableDescriptor table, IndexDescriptor index) {
        this.schemas = schemas;
        this.table = table;
        this.index = index;
    }

    /// The valid vector indexes of a table.
    public static List<IndexDescriptor> indexesOf(TableDescriptor table) {
        return table.secondary().stream()
                .filter(each -> each.isValid() && each.offers(Capability.NEAREST_SEARCH))
                .toList();
    }

    /// Partitions the entries that a build has committed. The build's locks keep the index from being dropped.
    public void finishBuild() {
        Timestamp now = schemas.newTimestamp();
        while (step(now, new SchemaPin())) {
            Cancellation.check();
        }
    }

    /// Returns once the partitions have all changes that were committed before the call, or a schema change is in the way.
    public void catchUp() {
        Timestamp now = schemas.newTimestamp();
        while (stepIfCurrent(now)) {
            Cancellation.check();
        }
    }

    /// Whether the queue has at least this many committed records, and no schema change keeps steps
    /// from draining them.
    boolean hasBacklog(int records) {
        if (writableTable() == null) {
            return false;
        }
        Transaction reader = schemas.begin(true);
        try {
            return Rebalancer.countQueued(reader.statement(), new VectorKeys(table, index), records)
                    == records;
        } finally {
            reader.rollback();
        }
    }

    /// Runs a step under the schema lease, as any writer of the table does. Returns whether another may follow.
    boolean stepIfCurrent(Timestamp until) {
        TableDescriptor current = writableTable();
        if (current == null) {
            return false;
        }
        SchemaPin pin = new SchemaPin();
        pin.add(current);
        return step(until, pin);
    }

    /// Returns the table's present definition, or null if a schema change is in the way of a step.
    private @Nullable TableDescriptor writableTable() {
        TableDescriptor current = schemas.catalog().table(table.oid());
        return current == null
                        || current.writesBlocked()
                        || !current.acceptsWritesOf(table.version())
                        || !current.secondary().contains(index)
                ? null
                : current;
    }

    /// A step that lost a conflict, or whose outcome is unknown, needs no repair: the next one starts from what is stored.
    private boolean step(Timestamp until, SchemaPin pin) {
        Transaction transaction = schemas.begin(OPTIONS);
        boolean mayStillCommit = false;
        try {
            if (!rebalancer.step(transaction.statement(), table, index, until)) {
                return false;
            }
            transaction.commit(() -> schemas.maxCommit(pin));
            return true;
        } catch (CorruptBytes cause) {
            throw new QuorateException(
                            ErrorCode.INDEX_CORRUPTED,
                            "index \"" + index.name() + "\" is corrupt: " + cause.getMessage())
                    .withHint("Rebuild the index with REINDEX.");
        } catch (QuorateException error) {
            mayStillCommit = error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN;
            if (mayStillCommit
                    || OwnTransactions.isConflict(error)
                    || error.code() == ErrorCode.DEADLOCK_DETECTED) {
                return true;
            }
            throw error;
        } finally {
            transaction.rollback();
            if (!mayStillCommit) {
                schemas.leases().endCommit(pin);
            }
        }
    }
}
