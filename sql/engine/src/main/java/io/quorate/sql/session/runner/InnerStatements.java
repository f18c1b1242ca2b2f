package io.quorate.sql.session.runner;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.session.transaction.SchemaGuard;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.session.transaction.VisibleSchema;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Admits the statements that another statement executes itself, such as the INSERT of a COPY.
public final class InnerStatements {
    private final SessionTransaction transactions;
    private final Admission.TransactionSource inSession;
    private final StatementContexts contexts;
    private final TransactionBlock block;
    private final VisibleSchema visibleSchema;
    private final TransactionStarter starter;
    private final SchemaGuard guard;

    InnerStatements(
            SessionTransaction transactions,
            Admission.TransactionSource inSession,
            StatementContexts contexts) {
        this.transactions = transactions;
        this.inSession = inSession;
        this.contexts = contexts;
        block = transactions.block();
        visibleSchema = transactions.visibleSchema();
        starter = transactions.starter();
        guard = transactions.guard();
    }

    /// Admits a statement that its parent executes itself, as COPY does row by row.
    ///
    /// @param loadsAlone whether it is an INSERT that is the whole transaction
    public StatementContext admitChild(
            StatementContext parent, RowStatement statement, boolean loadsAlone) {
        statement.forbidRestart();
        transactions.clock().beginStatement();
        Admission.TransactionSource ownTransaction =
                new Admission.TransactionSource() {
                    @Override
                    public Transaction open(Schema schema, CompiledPlan plan) {
                        return plan.mayRunVolatileRoutine()
                                ? starter.forStatement(schema)
                                : starter.beginLoad(schema, plan.physical().changedTables());
                    }

                    @Override
                    public void refused() {
                        transactions.completion().rollback();
                    }
                };
        return contexts.contextOf(
                contexts.admit(statement, loadsAlone ? ownTransaction : inSession, true), parent);
    }

    /// Admits such a statement again, to go on with its next row under a new plan.
    public StatementContext readmitChild(StatementContext parent, RowStatement statement) {
        return contexts.contextOf(contexts.admit(statement, inSession, false), parent);
    }

    /// Runs a query that precedes the client's statement. If no transaction has begun, it gets one of its own, so that the
    /// statement can still stand alone or choose its snapshot. If it turns out to write, it runs again in the session's.
    public void runBeforeStatement(RowStatement query, Consumer<StatementContext> work) {
        StatementContext parent = contexts.beginUtility();
        if (block.isFresh()) {
            guard.readLocks().beginClientStatement(true);
            Admission.TransactionSource ownTransaction =
                    new Admission.TransactionSource() {
                        @Override
                        public Transaction open(Schema schema, CompiledPlan plan) {
                            return starter.beginAlone(transactions.active().lockMode());
                        }

                        @Override
                        public void refused() {
                            transactions.completion().abandonAlone();
                        }
                    };
            transactions.clock().beginStatement();
            try {
                work.accept(
                        contexts.contextOf(contexts.admit(query, ownTransaction, true), parent));
                return;
            } catch (QuorateException error) {
                if (Restart.of(error) != Restart.NEEDS_SESSION_TRANSACTION) {
                    throw error;
                }
            } finally {
                transactions.completion().abandonAlone();
            }
        }
        work.accept(admitChild(parent, query, false));
    }

    /// Admits work that reads tables without a plan. It takes no table locks.
    public StatementContext admitReader(
            StatementContext parent, Function<Schema, List<TableDescriptor>> tables) {
        transactions.clock().beginStatement();
        while (true) {
            Schema schema = visibleSchema.schema();
            List<TableDescriptor> read = tables.apply(schema);
            StatementContext context = contexts.child(parent, schema);
            if (guard.admit(schema, read, context.transaction())) {
                return context;
            }
            Cancellation.check();
        }
    }

    /// Before a routine writes. If the client's statement was to commit by itself, it begins again in the session's
    /// transaction, which takes locks at once and commits schema changes and deferred checks too.
    public void requireSessionTransaction() {
        if (block.isAlone()) {
            throw Restart.NEEDS_SESSION_TRANSACTION.error();
        }
    }
}
