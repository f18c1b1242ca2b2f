package io.quorate.sql.bind.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.nested.RowStore;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.nested.TriggerScope;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds the name of a transition table as a function that returns the rows of the running trigger.
public final class TransitionTables {
    private static final int ROWS_OID = -996_000;

    private TransitionTables() {}

    /// Null if the name is none of a transition table.
    public static @Nullable BoundRel find(QualifiedName name, Binding binding) {
        if (!name.qualifier().isEmpty()
                || binding.readsStoredQuery()
                || !(binding.parameters().variables() instanceof TriggerScope scope)) {
            return null;
        }
        TriggerDescriptor trigger = scope.call().trigger();
        boolean isNew = name.last().equals(trigger.newTable());
        // The lookup makes the plan depend on the table's columns.
        TableDescriptor table =
                isNew || name.last().equals(trigger.oldTable())
                        ? binding.context().schema().table(scope.call().table().oid())
                        : null;
        if (table == null) {
            return null;
        }
        SqlType type = table.rowType().type();
        Expr call =
                new Expr.Call(
                        new Callee(
                                ROWS_OID - (isNew ? 1 : 0),
                                isNew ? "new_table" : "old_table",
                                null,
                                List.of(),
                                type,
                                false,
                                true,
                                Volatility.STABLE,
                                (context, _) ->
                                        rows(
                                                context instanceof TriggerHost host
                                                        ? host.firing()
                                                        : null,
                                                table,
                                                isNew)),
                        List.of());
        List<Expr> values = new ArrayList<>();
        List<OutputColumn> columns = new ArrayList<>();
        for (ColumnDescriptor column : table.visibleColumns()) {
            values.add(FieldAccess.of(new Expr.ColumnRef(0, type), column.name(), name.position()));
            columns.add(
                    OutputColumn.computed(column.name(), column.type())
                            .withDeclared(DeclaredType.of(column)));
        }
        return new BoundRel(
                new Rel.Project(new Rel.TableFunction(name.last(), List.of(call), false), values),
                columns);
    }

    private static Iterator<Object> rows(
            @Nullable TriggerCall call, TableDescriptor table, boolean isNew) {
        List<ColumnDescriptor> columns = table.visibleColumns();
        RowStore store =
                call == null
                                || call.table().oid() != table.oid()
                                || !call.table().visibleColumns().equals(columns)
                        ? null
                        : isNew ? call.newTable() : call.oldTable();
        if (store == null) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "a transition table of \""
                            + table.name()
                            + "\" cannot be read outside its trigger");
        }
        Iterator<@Nullable Object[]> rows = store.read();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return rows.hasNext();
            }

            @Override
            public Object next() {
                @Nullable Object[] row = rows.next();
                List<TypedDatum> record = new ArrayList<>(row.length);
                for (ColumnDescriptor column : columns) {
                    record.add(new TypedDatum(column.name(), column.type(), row[record.size()]));
                }
                return record;
            }
        };
    }
}
