package io.quorate.sql.access;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.List;

/// Keeps the values in a constraint violation from a role that may write a table but not read it.
public final class ErrorDetails {
    private ErrorDetails() {}

    /// The error, without its detail if that could show what the role may not read.
    ///
    /// @param changed the tables that the statement writes, for errors that name none
    public static QuorateException visibleTo(
            Principal principal,
            QuorateException error,
            Schema schema,
            List<TableDescriptor> changed) {
        String state = error.code().sqlState();
        if (principal.isSuperuser()
                || error.detail() == null
                || !(state.startsWith("23") || state.startsWith("44"))) {
            return error;
        }
        String name = error.object().table();
        Relation table =
                name == null ? null : schema.find(error.object().schema(), name, List.of());
        boolean isVisible =
                table == null
                        ? !changed.isEmpty() && changed.stream().allMatch(principal::mayRead)
                        : principal.mayRead(table)
                                || (table instanceof TableDescriptor stored
                                        && Hierarchy.lineage(stored, schema).stream()
                                                .anyMatch(principal::mayRead));
        return isVisible ? error : error.redacted();
    }
}
