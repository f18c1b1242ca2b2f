package io.quorate.sql.feed.output;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TableDraft;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.changelog.Layout;
import io.quorate.sql.exec.ComputedColumns;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Compiles the row filters of publications. A filter uses only built-in objects, so it binds against any schema.
public record RowFilters(
        Binder binder, Planner planner, Supplier<Schema> schema, ExecutionContext context) {
    /// A test of logged rows. The filter is computed as a hidden column of a table with the logged columns.
    Predicate<List<@Nullable ByteSlice>> compile(String filter, Layout.Table logged) {
        Set<String> used = Trees.columnNames(Parser.parseExpression(filter));
        List<Layout.Column> inputs =
                logged.columns().stream().filter(column -> used.contains(column.name())).toList();
        List<ColumnDescriptor> columns = new ArrayList<>();
        inputs.forEach(
                input -> columns.add(column(columns.size() + 1, input.name(), typeOf(input))));
        columns.add(
                column(columns.size() + 1, "", SqlType.BOOL)
                        .generated(ColumnDescriptor.Generation.HIDDEN, filter));
        TableDescriptor table =
                new TableDraft(0, logged.schema(), logged.name())
                        .columns(columns)
                        .primary(new IndexDescriptor(0, 1, "", true, true, List.of(), null))
                        .build();
        BindContext names = new BindContext(schema.get(), List.of(), SessionFormat.DEFAULT);
        ComputedColumns computed =
                new ComputedColumns(planner.computed(table, binder.generatedOf(table, names)));
        return values -> {
            @Nullable Object[] row = new Object[columns.size()];
            for (int i = 0; i < inputs.size(); i++) {
                ByteSlice value = values.get(inputs.get(i).source());
                row[i] = value == null ? null : ValueEncoding.decode(typeOf(inputs.get(i)), value);
            }
            computed.fill(row, context);
            return Boolean.TRUE.equals(row[inputs.size()]);
        };
    }

    private static SqlType typeOf(Layout.Column column) {
        return Check.present(column.storedAs(), "a filter reads columns of built-in types");
    }

    private static ColumnDescriptor column(int id, String name, SqlType type) {
        return new ColumnDescriptor(
                id, name, type, false, null, ColumnDescriptor.Identity.NONE, null);
    }
}
