package io.quorate.server.migrate;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// The source as it was when `finish` found both sides equal. It is kept as a setting of the target database, so that a repeated
/// `finish` can check the source after the application has begun to write in the target.
///
/// @param identity see [#identityOf]
/// @param dataDigest of the rows, sequences and large objects
record SourceFingerprint(String identity, String dataDigest) {
    private static final String SETTING = "quorate_migrate.source";

    /// The server's system identifier, if the user may read it, and the database's oid.
    static String identityOf(SqlClient source) throws SQLException {
        String server =
                source.exists(
                                "SELECT 1 WHERE has_function_privilege(to_regprocedure('pg_control_system()'), 'EXECUTE')")
                        ? source.value("SELECT system_identifier FROM pg_control_system()")
                        : "";
        return server
                + "/"
                + source.value("SELECT oid FROM pg_database WHERE datname = current_database()");
    }

    /// Null if there is none, as after a migration by 0.4.0.
    ///
    /// @param target is connected to the migrated database
    static @Nullable SourceFingerprint read(SqlClient target) throws SQLException {
        String[] parts = target.value("SELECT current_setting(?, true)", SETTING).split(" ", -1);
        return parts.length == 2 ? new SourceFingerprint(parts[0], parts[1]) : null;
    }

    void write(SqlClient target, String database) throws SQLException {
        target.execute(
                "ALTER DATABASE %s SET %s = %s"
                        .formatted(
                                SqlClient.identifier(database),
                                SETTING,
                                SqlClient.literal(identity + " " + dataDigest)));
    }
}
