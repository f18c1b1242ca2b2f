package io.quorate.server.migrate.side;

import io.quorate.common.env.Tasks;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;

/// Sends a row through the reverse stream, in a table of its own that both sides have for that time. No dump or comparison shows
/// the table's schema, so it does no harm if a command leaves it behind.
///
/// @param name of the subscription, its publication, and the table's schema
public record StreamProbe(Tasks tasks, SqlClient publisher, SqlClient subscriber, String name) {
    /// Matches [#name] and the schema of a [SchemaGuard], both as a regular expression and as a
    /// pattern of `pg_dump`.
    static final String SCHEMA_PATTERN = "quorate_[0-9a-f]{16}_(back|guard)";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// PostgreSQL may wait five seconds before it starts a worker.
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    /// Whether [#send] has begun, and its row has not been seen. A table in another role's schema of
    /// the same name does not count, since an insert would run that role's code.
    public boolean isPending() throws SQLException {
        return publisher.hasRelation(table())
                && !publisher.exists(
                        "SELECT 1 FROM pg_namespace WHERE nspname = ? AND "
                                + OwnersCode.isWeaker("nspowner"),
                        name);
    }

    /// Enables the subscription, and tells whether a row arrives through it. After a failure the tables stay, since the stream
    /// still needs them.
    public boolean send() throws SQLException {
        // An unlogged table joins no publication of all tables.
        subscriber.execute(
                "DROP SCHEMA IF EXISTS %1$s CASCADE; CREATE SCHEMA %1$s; CREATE UNLOGGED TABLE %2$s (token text)"
                        .formatted(name, table()));
        if (!isPending()) {
            publisher.execute(
                    "CREATE SCHEMA %1$s; CREATE TABLE %2$s (token text PRIMARY KEY); ALTER PUBLICATION %1$s ADD TABLE %2$s"
                            .formatted(name, table()));
        }
        subscriber.execute("ALTER SUBSCRIPTION " + name + " ENABLE");
        subscriber.execute(
                "ALTER SUBSCRIPTION " + name + " REFRESH PUBLICATION WITH (copy_data = false)");
        String errors = errorCount();
        String token = UUID.randomUUID().toString();
        publisher.execute(
                "INSERT INTO %s VALUES (%s)".formatted(table(), SqlClient.literal(token)));
        for (long poll = 0; poll < WAIT_MAX.dividedBy(POLL_INTERVAL); poll++) {
            if (subscriber.exists("SELECT 1 FROM " + table() + " WHERE token = ?", token)) {
                drop();
                return true;
            }
            if (!errorCount().equals(errors)) {
                break;
            }
            tasks.sleepNanos(POLL_INTERVAL.toNanos());
        }
        return false;
    }

    public void drop() throws SQLException {
        subscriber.execute("DROP SCHEMA IF EXISTS " + name + " CASCADE");
        publisher.execute("DROP SCHEMA IF EXISTS " + name + " CASCADE");
    }

    /// How often PostgreSQL's worker has failed.
    private String errorCount() throws SQLException {
        return subscriber.isQuorate()
                ? ""
                : subscriber.value(
                        "SELECT sum(apply_error_count) FROM pg_stat_subscription_stats WHERE subname = ?",
                        name);
    }

    private String table() {
        return name + ".probe";
    }
}
