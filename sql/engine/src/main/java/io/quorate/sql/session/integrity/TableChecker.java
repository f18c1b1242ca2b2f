package io.quorate.sql.session.integrity;

import io.quorate.common.check.Check;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.integrity.TableCheck;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.stored.StoredCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs a [TableCheck] as a statement of the session, at one snapshot and without table locks.
public record TableChecker(
        SessionScope session, StatementRunner runner, Binder binder, Planner planner) {
    /// What is checked of each table.
    public interface Task {
        /// @param revalidation as in [TableCheck#run]
        void run(
                TableCheck check,
                TableDescriptor table,
                UnaryOperator<@Nullable Object[]> revalidation);
    }

    /// @param tables finds the tables in a schema. It is called again if that schema is outdated
    public void run(
            StatementContext parent, Function<Schema, List<TableDescriptor>> tables, Task task) {
        StatementContext context =
                runner.inner()
                        .admitReader(
                                parent, schema -> withReferenced(tables.apply(schema), schema));
        Schema schema = context.schema();
        ExecutionContext execution = context.execution(new Object[0]);
        BindContext names = new BindContext(schema, session.searchPath(), session.format());
        TableCheck check =
                new TableCheck(
                        context.transaction().statement(),
                        schema,
                        session.format(),
                        table -> binder.partitionsOf(table, names));
        StoredCode storedCode = new StoredCode(session, binder, planner);
        context.transaction().setReadsCopies(false);
        try {
            for (TableDescriptor table : tables.apply(schema)) {
                UnaryOperator<@Nullable Object[]> revalidation =
                        storedCode.revalidation(table, schema, execution);
                storedCode.asOwnerOf(
                        table.oid(),
                        schema,
                        () -> {
                            task.run(check, table, revalidation);
                            return table;
                        });
            }
        } finally {
            context.transaction().setReadsCopies(true);
        }
    }

    private static List<TableDescriptor> withReferenced(
            List<TableDescriptor> tables, Schema schema) {
        List<TableDescriptor> all = new ArrayList<>(tables);
        for (TableDescriptor table : tables) {
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                all.addAll(referenced(key, schema));
            }
        }
        return all;
    }

    /// Returns the table that a foreign key refers to, with its partitions.
    public static List<TableDescriptor> referenced(ForeignKeyDescriptor key, Schema schema) {
        return Hierarchy.withPartitions(
                Check.present(schema.table(key.referencedTable()), "a referenced table exists"),
                schema);
    }
}
