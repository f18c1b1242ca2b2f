package io.quorate.sql.session;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.lease.SchemaWaiter;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.setting.Settings;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the statements of a session's transaction consistent with concurrent schema changes. A
/// statement is planned, calls [#awaitWritable], takes its snapshot and calls [#admit]; if either
/// answers false it starts over. Neither asks another node while the schema is leased and the
/// statement's tables are not being changed.
///
/// A transaction that changes the schema only checks its earlier writes: it excludes all other changes.
final class SchemaGuard {
    private final TransactionState transactions;
    private final SchemaManager schemas;
    private final Settings settings;
    private @Nullable SchemaPin pin;

    /// The schema of a REPEATABLE READ transaction; provisional until it is confirmed.
    private @Nullable Catalog fixed;

    private boolean isConfirmed;

    SchemaGuard(TransactionState transactions, SchemaManager schemas, Settings settings) {
        this.transactions = transactions;
        this.schemas = schemas;
        this.settings = settings;
    }

    /// The committed schema to bind statements against.
    Catalog catalog() {
        return fixed != null ? fixed : schemas.catalog();
    }

    /// A transaction that keeps its snapshot begins with this schema.
    void fix(Catalog schema) {
        fixed = schema;
    }

    /// As [#fix], with a schema that is known to be the snapshot's.
    void fixConfirmed(Catalog schema) {
        fixed = schema;
        isConfirmed = true;
    }

    /// Null if the transaction has written no shared table.
    @Nullable SchemaPin pin() {
        return pin;
    }

    /// True if the plan may write its tables now; otherwise waits for the change that blocks one.
    boolean awaitWritable(PhysicalPlan plan) {
        if (transactions.changesSchema()) {
            return true;
        }
        for (TableDescriptor planned : plan.changedTables()) {
            TableDescriptor table = schemas.catalog().table(planned.oid());
            // A change that is waiting for our pin cannot have started.
            if (table != null
                    && table.writesBlocked()
                    && (pin == null || !pin.allowsWrites(table))) {
                // The change may go on to wait for our pin.
                release();
                schemas.unblockWrites(
                        Set.of(table.oid()),
                        new SchemaWaiter(
                                transactions.current(),
                                settings.forStatements().lockTimeoutMillis()));
                return false;
            }
        }
        return true;
    }

    /// Whether the plan is valid at the statement's snapshot. If so, the tables it writes are pinned.
    boolean admit(Schema bound, PhysicalPlan plan, Transaction transaction) {
        List<TableDescriptor> changed = plan.changedTables();
        changed.forEach(transactions.temporary()::wrote);
        return admit(bound, plan.access().scanned(), changed, transaction);
    }

    boolean admit(
            Schema bound,
            List<TableDescriptor> scanned,
            List<TableDescriptor> changed,
            Transaction transaction) {
        if (transactions.changesSchema()) {
            transactions.changes().requireWritesValid();
            return true;
        }
        List<TableDescriptor> read = shared(bound, scanned);
        List<TableDescriptor> written = shared(bound, changed);
        if (read.isEmpty() && written.isEmpty()) {
            return true;
        }
        Catalog valid =
                fixed != null
                        ? confirm(fixed, transaction)
                        : atSnapshot(read, written, transaction);
        if (pin != null) {
            pin.requireUnchangedIn(valid);
        }
        return areIn(valid, read)
                && areIn(valid, written)
                && (written.isEmpty() || pinAll(written));
    }

    private Catalog confirm(Catalog provisional, Transaction transaction) {
        if (isConfirmed) {
            return provisional;
        }
        transaction.readTimestamp();
        Catalog valid =
                schemas.leases().isLeased(provisional) && !schemas.mayHaveBlockedTables(provisional)
                        ? provisional
                        : schemas.catalogAt(transaction, provisional);
        fixed = valid;
        isConfirmed = true;
        return valid;
    }

    /// A leased schema is at most one version behind, and that version changes only blocked tables.
    private Catalog atSnapshot(
            List<TableDescriptor> read, List<TableDescriptor> written, Transaction transaction) {
        // A write by primary key may need no timestamp, and its pin is checked at the commit.
        if (!written.containsAll(read)) {
            transaction.readTimestamp();
        }
        Catalog now = schemas.catalog();
        boolean isCertain = schemas.leases().isLeased(now);
        if (isCertain && schemas.mayHaveBlockedTables(now)) {
            isCertain =
                    read.stream()
                            .map(table -> now.table(table.oid()))
                            .noneMatch(table -> table != null && table.writesBlocked());
        }
        return isCertain ? now : schemas.catalogAt(transaction, now);
    }

    private boolean pinAll(List<TableDescriptor> written) {
        if (fixed != null && !areIn(schemas.catalog(), written)) {
            throw SchemaPin.schemaChanged();
        }
        SchemaPin held = pin != null ? pin : new SchemaPin(schemas.catalog());
        pin = held;
        return schemas.leases().pin(held, written);
    }

    /// The stored tables behind a plan's descriptors, which may be derived, without temporary ones.
    private List<TableDescriptor> shared(Schema bound, List<TableDescriptor> tables) {
        List<TableDescriptor> shared = new ArrayList<>(tables.size());
        for (TableDescriptor planned : tables) {
            TableDescriptor table =
                    Check.present(bound.table(planned.oid()), "a plan's table is in its schema");
            if (!transactions.temporary().has(table)) {
                shared.add(table);
            }
        }
        return shared;
    }

    private static boolean areIn(Catalog schema, List<TableDescriptor> tables) {
        for (TableDescriptor table : tables) {
            TableDescriptor found = schema.table(table.oid());
            if (found == null || found.version() != table.version()) {
                return false;
            }
        }
        return true;
    }

    /// Commits within the lease of a schema that allows the transaction's writes, and not after `limit`.
    void commit(Transaction transaction, Supplier<Timestamp> limit) {
        SchemaPin held = pin;
        if (held == null || transactions.changesSchema()) {
            // A schema change has validated its earlier writes under the schema lock.
            transaction.commit(limit);
            return;
        }
        try {
            transaction.commit(() -> Timestamp.min(limit.get(), schemas.maxCommit(held)));
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                schemas.leases().unpinAtExpiry(held);
                pin = null;
            }
            throw error;
        }
    }

    /// The transaction is over.
    void end() {
        release();
        pin = null;
        fixed = null;
        isConfirmed = false;
    }

    private void release() {
        if (pin != null) {
            schemas.leases().unpin(pin);
        }
    }
}
