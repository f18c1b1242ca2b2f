package io.quorate.server.migrate;

import io.quorate.server.migrate.side.SourceTable;
import java.util.Set;

/// The findings and differences that the user has chosen to accept.
///
/// @param skipsRefused whether to go on without any object that Quorate refuses
/// @param acceptsWiderAccess whether to go on although a role may gain rights
/// @param objects the objects and roles that may be refused, missing or defined differently
/// @param rows the tables and columns whose values are not compared
public record Consent(
        boolean skipsRefused, boolean acceptsWiderAccess, Set<String> objects, Set<String> rows) {
    public Consent(boolean skipsRefused, boolean acceptsWiderAccess) {
        this(skipsRefused, acceptsWiderAccess, Set.of(), Set.of());
    }

    boolean leavesBehind(String object) {
        return skipsRefused || objects.contains(object);
    }

    boolean acceptsRowsOf(SourceTable table) {
        return rows.contains(table.name());
    }

    SourceTable withoutAcceptedColumns(SourceTable table) {
        return table.comparing(column -> !rows.contains(table.name() + "." + column));
    }
}
