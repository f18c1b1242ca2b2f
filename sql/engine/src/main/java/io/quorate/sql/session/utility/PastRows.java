package io.quorate.sql.session.utility;

import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.PastQuery;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.session.transaction.VisibleSchema;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs a query of the past while the session's transaction writes. For each of its steps a reader stands in for that
/// transaction, so the functions that it calls read the past too, and cannot write.
final class PastRows implements PastQuery {
    private final VisibleSchema visibleSchema;
    private final TransactionStarter starter;
    private final TemporaryObjects temporary;
    private final StatementRunner runner;
    private final StatementContext parent;
    private final Transaction reader;
    private final Catalog catalog;
    private final RowStatement statement;
    private final @Nullable Object[] values;

    private @Nullable CompiledPlan plan;
    private @Nullable Execution execution;

    /// @param reader is rolled back by [#close]
    /// @param catalog that of the reader's snapshot
    PastRows(
            SessionTransaction transactions,
            StatementRunner runner,
            StatementContext parent,
            Transaction reader,
            Catalog catalog,
            RowStatement statement,
            @Nullable Object[] values) {
        visibleSchema = transactions.visibleSchema();
        starter = transactions.starter();
        temporary = transactions.temporary();
        this.runner = runner;
        this.parent = parent;
        this.reader = reader;
        this.catalog = catalog;
        this.statement = statement;
        this.values = values;
    }

    @Override
    public Schema schema() {
        return temporary.over(catalog);
    }

    @Override
    public List<OutputColumn> columns() {
        try (TransactionStarter.Suspension _ = starter.readPast(reader, catalog)) {
            return plan().physical().columns();
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        try (TransactionStarter.Suspension _ = starter.readPast(reader, catalog)) {
            Execution running = execution;
            if (running == null) {
                CompiledPlan planned = plan();
                StatementContext context = runner.contexts().child(parent, visibleSchema.schema());
                running = planned.start(context.execution(values));
                execution = running;
            }
            return running.next();
        }
    }

    private CompiledPlan plan() {
        CompiledPlan known = plan;
        if (known == null) {
            known = statement.planFor(visibleSchema.schema());
            visibleSchema.requireWritable(known.physical(), "a query that locks or changes rows");
            plan = known;
        }
        return known;
    }

    @Override
    public void close() {
        try (TransactionStarter.Suspension _ = starter.readPast(reader, catalog)) {
            if (execution != null) {
                execution.close();
            }
        } finally {
            reader.rollback();
        }
    }
}
