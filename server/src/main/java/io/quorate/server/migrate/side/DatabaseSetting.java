package io.quorate.server.migrate.side;

import io.quorate.sql.internal.replication.MigrationNames;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// The records that a migration keeps as settings of the target database.
public record DatabaseSetting(String key) {
    public static final DatabaseSetting STATE = new DatabaseSetting("quorate_migrate.state");
    public static final DatabaseSetting SOURCE = new DatabaseSetting("quorate_migrate.source");
    public static final DatabaseSetting SCHEMAS = new DatabaseSetting("quorate_migrate.schemas");
    public static final DatabaseSetting ROLES = new DatabaseSetting("quorate_migrate.roles");
    public static final DatabaseSetting COPIED_ROLES =
            new DatabaseSetting("quorate_migrate.copied_roles");
    public static final DatabaseSetting COPIED_SCHEMA =
            new DatabaseSetting("quorate_migrate.copied_schema");
    public static final DatabaseSetting CONSENT = new DatabaseSetting("quorate_migrate.consent");
    public static final DatabaseSetting STRICT = new DatabaseSetting("quorate_migrate.strict");
    public static final DatabaseSetting STANDBY =
            new DatabaseSetting(MigrationNames.STANDBY_SETTING);
    public static final DatabaseSetting READ_ONLY =
            new DatabaseSetting("default_transaction_read_only");

    /// Stands in for [#COPIED_ROLES], on the database of the target's URL, until the new database exists.
    public static DatabaseSetting pendingRoles(String staging) {
        return new DatabaseSetting("quorate_migrate." + staging);
    }

    public @Nullable String read(SqlClient cluster, String database) throws SQLException {
        return cluster
                .column(
                        "SELECT unnest(setconfig) FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase WHERE setrole = 0 AND datname = ?",
                        database)
                .stream()
                .filter(each -> each.startsWith(key + "="))
                .map(each -> each.substring(key.length() + 1))
                .findAny()
                .orElse(null);
    }

    public void write(SqlClient cluster, String database, String value) throws SQLException {
        cluster.execute(assignment(database, value));
    }

    /// Returns the statement that [#write] runs.
    public String assignment(String database, String value) {
        return "ALTER DATABASE %s SET %s = %s"
                .formatted(SqlClient.identifier(database), key, SqlClient.literal(value));
    }

    public void reset(SqlClient cluster, String database) throws SQLException {
        cluster.execute(
                "ALTER DATABASE %s RESET %s".formatted(SqlClient.identifier(database), key));
    }
}
