package io.quorate.server.migrate.side;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// The connection string by which a server, and not this command, connects to the other side.
public record SubscriberConnection(String text) {
    /// Lets a server connect as a subscription would, and returns its error. It changes neither side.
    public @Nullable SQLException tryFrom(SqlClient subscriber) throws SQLException {
        subscriber.execute("BEGIN");
        try {
            subscriber.execute(
                    "CREATE SUBSCRIPTION quorate_migrate_trial CONNECTION %s PUBLICATION quorate_migrate_trial WITH (create_slot = false, slot_name = NONE, enabled = false, copy_data = false)"
                            .formatted(SqlClient.literal(text)));
            return null;
        } catch (SQLException failure) {
            String sqlState = String.valueOf(failure.getSQLState());
            if (SqlClient.isTransient(sqlState) && !sqlState.startsWith("08")) {
                throw failure;
            }
            return failure;
        } finally {
            // This fails if the connection that was lost is the command's own.
            subscriber.execute("ROLLBACK");
        }
    }

    /// Returns the string for another database. In libpq, the last value of an option counts.
    public SubscriberConnection toDatabase(String name) {
        if (text.matches("(?s)postgres(ql)?://.*")) {
            String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
            return new SubscriberConnection(
                    text + (text.contains("?") ? "&" : "?") + "dbname=" + encoded);
        }
        return new SubscriberConnection(
                text + " dbname='" + name.replaceAll("['\\\\]", "\\\\$0") + "'");
    }

    @Override
    public String toString() {
        return "a connection string";
    }
}
