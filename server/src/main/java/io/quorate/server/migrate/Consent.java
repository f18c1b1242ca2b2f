package io.quorate.server.migrate;

import io.quorate.server.migrate.consent.ConsentLedger;
import io.quorate.server.migrate.consent.Difference;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.Set;

/// The findings and differences that the user has chosen to accept.
///
/// @param skipsRefused whether to go on without any object that Quorate refuses
/// @param acceptsWiderAccess whether to go on although a role may gain rights
/// @param objects the objects and roles that may be refused, missing or defined differently, or single differences of them
/// @param rows the tables and columns whose values are not compared
public record Consent(
        boolean skipsRefused, boolean acceptsWiderAccess, Set<String> objects, Set<String> rows) {
    /// Whether the user has accepted some difference of an object. The [ConsentLedger] must have approved its differences first.
    boolean names(String object) {
        return objects.stream().anyMatch(argument -> Difference.isAbout(argument, object));
    }

    boolean leavesBehind(String object) {
        return skipsRefused || names(object);
    }

    ConsentLedger ledger(SqlClient cluster, String database) throws SQLException {
        return ConsentLedger.read(objects, skipsRefused, cluster, database);
    }

    boolean acceptsRowsOf(SourceTable table) {
        return rows.contains(table.name());
    }

    SourceTable withoutAcceptedColumns(SourceTable table) {
        return table.comparing(column -> !rows.contains(table.name() + "." + column));
    }
}
