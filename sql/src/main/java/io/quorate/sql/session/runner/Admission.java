package io.quorate.sql.session.runner;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.transaction.SchemaGuard;
import io.quorate.sql.session.transaction.TransactionState;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.internal.InternalTransaction;

/// Brings a statement to the point where it may run: planned, with its table locks, in a transaction, and with a plan that
/// is valid at its snapshot. Each step may show that the schema has changed; then all begins again.
final class Admission {
    private final TransactionState transactions;
    private final SchemaGuard guard;

    /// Gives a statement its transaction.
    interface TransactionSource {
        /// Begins a statement there, with a snapshot that is not older than the schema.
        Transaction open(Schema schema, CompiledPlan plan);

        /// The plan was not valid at that snapshot, and [#open] follows again.
        void refused();
    }

    record Admitted(Schema schema, CompiledPlan plan, Transaction transaction) {}

    Admission(TransactionState transactions) {
        this.transactions = transactions;
        guard = transactions.guard();
    }

    /// The session's transaction.
    TransactionSource inSession() {
        return new TransactionSource() {
            @Override
            public Transaction open(Schema schema, CompiledPlan plan) {
                return transactions.forStatement(schema);
            }

            @Override
            public void refused() {
                // The next statement in the transaction takes a new snapshot, or finds the schema
                // of the old one.
            }
        };
    }

    /// @param isFirstRun whether the statement may have been bound before it began, against a schema that is outdated
    Admitted admit(RowStatement statement, TransactionSource source, boolean isFirstRun) {
        for (boolean isFirstTry = isFirstRun; ; isFirstTry = false) {
            Schema schema = lockTables(statement);
            CompiledPlan plan = statement.planFor(schema);
            Transaction transaction = source.open(schema, plan);
            if (guard.admit(schema, plan.physical(), transaction, isFirstTry)) {
                if (transaction instanceof InternalTransaction checked) {
                    checked.setPlanCheck(
                            () -> guard.admit(schema, plan.physical(), transaction, false));
                }
                return new Admitted(schema, plan, transaction);
            }
            source.refused();
            Cancellation.check();
        }
    }

    /// Returns the schema of the plan whose locks are held. If a table was being changed, it is the one after the change.
    Schema lockTables(RowStatement statement) {
        while (true) {
            Schema schema = transactions.schema();
            PhysicalPlan physical = statement.planFor(schema).physical();
            if (transactions.lockTables(physical) && guard.awaitWritable(physical)) {
                return schema;
            }
            Cancellation.check();
        }
    }
}
