package io.quorate.sql.ddl;

import io.quorate.sql.catalog.Derived;
import io.quorate.sql.catalog.RelationColumn;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.stored.Dependencies;
import io.quorate.sql.type.SqlType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Finds the views and materialized views that depend on an object.
final class ViewDependencies {
    private ViewDependencies() {}

    /// @param column the number of a column or attribute; 0 for the object itself
    static List<Derived> readersOf(long oid, int column, Schema schema) {
        Dependencies.Target target = new Dependencies.Target(oid, column);
        return schema.derived().stream()
                .filter(view -> targetsOf(view, schema).contains(target))
                .toList();
    }

    private static Set<Dependencies.Target> targetsOf(Derived view, Schema schema) {
        Set<Dependencies.Target> targets = new HashSet<>(Dependencies.of(view.query(), schema));
        for (RelationColumn column : view.relation().columns()) {
            SqlType element = column.type().element();
            targets.add(
                    new Dependencies.Target((element == null ? column.type() : element).oid(), 0));
        }
        return targets;
    }
}
