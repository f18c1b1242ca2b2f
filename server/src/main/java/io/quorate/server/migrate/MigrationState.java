package io.quorate.server.migrate;

import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.SqlClient;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The record of a migration, kept as a setting of the target database.
///
/// @param name of the subscription, its slot and its main publication; random, so that two migrations share nothing
/// @param schemaDigest of the dump that was loaded, or with which the tables were last found equal
/// @param isVerified whether all tables were equal. Once the subscription has stopped too, the application may write here,
///     and no step changes data
record MigrationState(String name, String schemaDigest, boolean isVerified) {
    private static final Pattern STORED =
            Pattern.compile("(quorate_[0-9a-f]+) ([0-9a-f]+) (started|verified)");

    static MigrationState of(Dump schema) {
        return new MigrationState(
                "quorate_%016x".formatted(new SecureRandom().nextLong()), schema.digest(), false);
    }

    /// Null unless a migration created the database.
    static @Nullable MigrationState read(SqlClient target, String database) throws SQLException {
        Matcher parts =
                STORED.matcher(
                        Objects.requireNonNullElse(
                                DatabaseSetting.STATE.read(target, database), ""));
        return parts.matches()
                ? new MigrationState(
                        parts.group(1), parts.group(2), parts.group(3).equals("verified"))
                : null;
    }

    /// Whether the database is this migration's standby. A [Fence] uses the same setting.
    boolean isStandby(SqlClient target, String database) throws SQLException {
        String recorded = DatabaseSetting.STANDBY.read(target, database);
        return recorded != null && recorded.startsWith(name + " ");
    }

    MigrationState verified(Dump schema) {
        return new MigrationState(name, schema.digest(), true);
    }

    void write(SqlClient target, String database) throws SQLException {
        DatabaseSetting.STATE.write(
                target,
                database,
                String.join(" ", name, schemaDigest, isVerified ? "verified" : "started"));
    }
}
