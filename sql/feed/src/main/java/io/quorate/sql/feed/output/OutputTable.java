package io.quorate.sql.feed.output;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Publication.Action;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.changelog.Layout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What one consumer gets of a table, by the publications that it asked for. It is sent as the topmost table that any of
/// them names. A row passes if the filter of any of those that name this table lets it.
final class OutputTable {
    private final Layout.Table table;
    private final boolean isAncestor;
    private final List<Layout.Route> routes;
    private final List<Layout.Column> columns;
    private final List<Filter> filters = new ArrayList<>();
    private final List<ByteSlice> description = new ArrayList<>();

    private record Filter(int actions, Predicate<List<@Nullable ByteSlice>> passes) {}

    /// @param routes not empty
    OutputTable(Layout layout, List<Layout.Route> routes, RowFilters compiler, Messages messages) {
        this.routes = routes;
        Layout.Route top = Collections.max(routes, Comparator.comparingInt(Layout.Route::level));
        table = layout.tables().get(top.target());
        isAncestor = top.level() > 0;
        columns = columnsOf(top);
        for (Layout.Route route : routes) {
            if (route.level() < top.level()) {
                continue;
            }
            if (!columnsOf(route).equals(columns)) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "cannot use different column lists for table \"%s.%s\" in different publications"
                                .formatted(table.schema(), table.name()));
            }
            String filter = route.filter();
            filters.add(
                    new Filter(
                            route.actions(),
                            filter == null ? _ -> true : compiler.compile(filter, table)));
        }
        for (Layout.Column column : columns) {
            Layout.TypeName name = column.typeName();
            if (name != null) {
                description.add(messages.type(column.typeOid(), name));
            }
        }
        description.add(messages.relation(table, columns));
    }

    private List<Layout.Column> columnsOf(Layout.Route route) {
        return route.columns().isEmpty()
                ? table.columns().stream().filter(column -> !column.isGenerated()).toList()
                : route.columns().stream().map(table.columns()::get).toList();
    }

    long oid() {
        return table.oid();
    }

    boolean isAncestor() {
        return isAncestor;
    }

    boolean hasFullIdentity() {
        return table.identity() == Replication.Identity.FULL;
    }

    List<Layout.Column> columns() {
        return columns;
    }

    /// The Type and Relation messages.
    List<ByteSlice> description() {
        return description;
    }

    boolean publishes(Action action) {
        for (Layout.Route route : routes) {
            if ((route.actions() & action.bit()) != 0) {
                return true;
            }
        }
        return false;
    }

    boolean passes(Action action, List<@Nullable ByteSlice> row) {
        boolean isFiltered = false;
        for (Filter filter : filters) {
            if ((filter.actions() & action.bit()) != 0) {
                if (filter.passes().test(row)) {
                    return true;
                }
                isFiltered = true;
            }
        }
        return !isFiltered;
    }
}
