package io.quorate.server.migrate.side;

import io.quorate.sql.internal.replication.MigrationNames;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// The records that a migration keeps as settings of the target database.
public enum DatabaseSetting {
    STATE("quorate_migrate.state"),
    SOURCE("quorate_migrate.source"),
    SCHEMAS("quorate_migrate.schemas"),
    ROLES("quorate_migrate.roles"),
    STANDBY(MigrationNames.STANDBY_SETTING),
    READ_ONLY("default_transaction_read_only");

    private final String key;

    DatabaseSetting(String key) {
        this.key = key;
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
        cluster.execute(
                "ALTER DATABASE %s SET %s = %s"
                        .formatted(SqlClient.identifier(database), key, SqlClient.literal(value)));
    }

    public void reset(SqlClient cluster, String database) throws SQLException {
        cluster.execute(
                "ALTER DATABASE %s RESET %s".formatted(SqlClient.identifier(database), key));
    }
}
