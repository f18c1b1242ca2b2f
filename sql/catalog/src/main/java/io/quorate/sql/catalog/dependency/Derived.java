package io.quorate.sql.catalog.dependency;

import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.StoredQuery;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A relation that is what a query says: a view, or a materialised one.
///
/// @param relation a [ViewDescriptor] or a [TableDescriptor]
public record Derived(Relation relation, StoredQuery query) {
    /// All views and materialised views, in order of oid.
    public static List<Derived> all(Schema schema) {
        return of(Stream.concat(schema.tables().stream(), schema.views().stream()));
    }

    /// The view or materialised view with that oid; null if there is none.
    public static @Nullable Derived find(Schema schema, long oid) {
        Relation relation = schema.relation(oid);
        return relation == null ? null : of(relation);
    }

    /// Those of the relations that are views or materialised views, in order of oid.
    public static List<Derived> of(Stream<Relation> relations) {
        return relations
                .map(Derived::of)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingLong(Derived::oid))
                .toList();
    }

    /// Null for what is no query's answer.
    private static @Nullable Derived of(Relation relation) {
        return switch (relation) {
            case ViewDescriptor view -> new Derived(view, view.query());
            case TableDescriptor table -> {
                MaterializedQuery query = table.query();
                yield query == null ? null : new Derived(table, query.definition());
            }
            case SystemView _ -> null;
        };
    }

    public long oid() {
        return relation.oid();
    }
}
