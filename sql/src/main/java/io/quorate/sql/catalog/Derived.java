package io.quorate.sql.catalog;

import org.jspecify.annotations.Nullable;

/// A relation that is what a query says: a view, or a materialised one.
///
/// @param relation a [ViewDescriptor] or a [TableDescriptor]
public record Derived(Relation relation, StoredQuery query) {
    /// Null for what is no query's answer.
    static @Nullable Derived of(Relation relation) {
        return switch (relation) {
            case ViewDescriptor view -> new Derived(view, view.query());
            case TableDescriptor table -> {
                MaterializedQuery query = table.query();
                yield query == null ? null : new Derived(table, query.definition());
            }
            case TablePart _, SystemView _ -> null;
        };
    }

    public long oid() {
        return relation.oid();
    }
}
