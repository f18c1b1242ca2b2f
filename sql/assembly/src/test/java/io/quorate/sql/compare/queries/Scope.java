package io.quorate.sql.compare.queries;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The columns an expression may name.
///
/// @param outer those of the query around, for a query that may look at it
record Scope(List<Item> items, @Nullable Scope outer) {
    /// @param sql a column, or after GROUP BY whatever stands for one value of the group
    /// @param plain whether queries inside may name it too
    record Item(String sql, Kind kind, boolean plain) {}

    List<Item> of(Kind kind) {
        return items.stream().filter(item -> item.kind() == kind).toList();
    }
}
