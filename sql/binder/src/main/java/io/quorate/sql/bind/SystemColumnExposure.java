package io.quorate.sql.bind;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.parse.ast.Statement;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// Binds a statement with only the [VersionColumn]s that it needs. That keeps their cost from other statements, and keeps
/// them from hiding a variable or outer column of the same name. They are added in the order of their releases, so a
/// statement keeps the meaning that it had before a column existed.
final class SystemColumnExposure {
    private SystemColumnExposure() {}

    /// @param bindings makes a new binding for each attempt; the result is always that of the last one
    static <T> T bind(
            Statement statement, Supplier<Binding> bindings, Function<Binding, T> binder) {
        Set<VersionColumn> exposed = EnumSet.noneOf(VersionColumn.class);
        Set<VersionColumn> sufficient = null;
        while (true) {
            Binding binding = bindings.get();
            binding.expose(exposed);
            try {
                T bound = binder.apply(binding);
                sufficient = Set.copyOf(exposed);
                if (!binding.mayLackSystemColumn() || !addNext(statement, exposed)) {
                    return bound;
                }
            } catch (QuorateException error) {
                // Class 42 has the errors of names and types.
                if (!error.code().sqlState().startsWith("42")) {
                    throw error;
                }
                if (!addNext(statement, exposed)) {
                    if (sufficient == null) {
                        throw error;
                    }
                    Binding fallback = bindings.get();
                    fallback.expose(sufficient);
                    return binder.apply(fallback);
                }
            }
        }
    }

    /// Returns false if the statement names no further column.
    private static boolean addNext(Statement statement, Set<VersionColumn> exposed) {
        for (VersionColumn column : SystemColumns.namedBy(statement)) {
            if (exposed.add(column)) {
                return true;
            }
        }
        return false;
    }
}
