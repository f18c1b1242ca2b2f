package io.quorate.server.migrate;

import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/// Ends the clients' sessions in a database. Those of the command and of replication go on.
///
/// @param sides the database is their source
/// @param migration begins the `application_name` of the migration's subscriptions
record OtherSessions(Direction sides, String migration) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    /// Begins a query with `other`. PostgreSQL hides the `backend_type` of other roles' sessions from
    /// a plain user, but not the processes of replication.
    private static final String OTHERS =
            """
            WITH other AS (
                SELECT pid, usename, r.rolsuper, me.rolsuper OR (NOT r.rolsuper
                    AND (pg_has_role(r.oid, 'USAGE') OR pg_has_role('pg_signal_backend', 'USAGE'))) AS may_end
                FROM pg_stat_activity a JOIN pg_roles r ON r.oid = usesysid JOIN pg_roles me ON me.rolname = current_user
                WHERE datname = current_database() AND coalesce(backend_type, 'client backend') = 'client backend'
                    AND NOT (usename = session_user AND (application_name = ? OR starts_with(application_name, ?)))
                    AND NOT EXISTS (SELECT FROM pg_stat_replication s WHERE s.pid = a.pid)
                    AND NOT EXISTS (SELECT FROM pg_stat_subscription s WHERE s.pid = a.pid))
            """;

    /// Returns the rights that [#end] lacks now. No right lets a plain user end a superuser's
    /// session, and managed services always have some, so those are no obstacle.
    static List<String> obstacles(SqlClient side) throws SQLException {
        return side
                .column(
                        OTHERS
                                + "SELECT DISTINCT usename FROM other WHERE NOT may_end AND NOT rolsuper ORDER BY 1",
                        SqlClient.APPLICATION,
                        SqlClient.APPLICATION)
                .stream()
                .map(role ->
                        "the source's user cannot end the sessions of %s; grant it that role or pg_signal_backend"
                                .formatted(role))
                .toList();
    }

    /// Returns once the sessions have ended, and reports those that the user may not end.
    void end() throws SQLException {
        SqlClient side = sides.source();
        List<String> ended = select("SELECT pid FROM other WHERE may_end");
        String processes = "{" + String.join(",", ended) + "}";
        side.rows("SELECT pg_terminate_backend(pid) FROM unnest(?::int[]) pid", processes);
        for (String role : select("SELECT DISTINCT usename FROM other WHERE NOT may_end")) {
            sides.out().accept("NOTE: the user may not end the sessions of " + role);
        }
        for (long poll = 0; poll < WAIT_MAX.dividedBy(POLL_INTERVAL); poll++) {
            if (!side.exists(
                    "SELECT 1 FROM pg_stat_activity WHERE pid = ANY (?::int[])", processes)) {
                return;
            }
            sides.tasks().sleepNanos(POLL_INTERVAL.toNanos());
        }
        throw new IllegalStateException(
                "one of the sessions %s does not end, as pg_stat_activity shows\nEnd its client, and repeat this command."
                        .formatted(String.join(", ", ended)));
    }

    private List<String> select(String query) throws SQLException {
        return sides.source().column(OTHERS + query, SqlClient.APPLICATION, migration);
    }
}
