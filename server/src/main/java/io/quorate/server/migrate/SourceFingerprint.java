package io.quorate.server.migrate;

import io.quorate.server.migrate.side.Checksum;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The source as it was when `finish` found both sides equal. It is kept as a setting of the target database, so that a repeated
/// `finish` can check the source after the application has begun to write in the target.
///
/// @param identity see [#identityOf]
/// @param digest of the sequences and large objects
/// @param targetTime a value for AS OF SYSTEM TIME, at which the target had the source's rows
/// @param rows see [RowComparison#sourceDigest]
record SourceFingerprint(
        String identity, String digest, String targetTime, String rows, String roles) {
    static SourceFingerprint take(Direction sides, String largeObjects, String rows)
            throws SQLException {
        return new SourceFingerprint(
                identityOf(sides.source()),
                digestOf(sides.source(), largeObjects),
                sides.target().value("SELECT txid_current()"),
                rows,
                rolesOf(sides.source()));
    }

    static String rolesOf(SqlClient source) throws SQLException {
        return Checksum.of(
                RoleComparison.baselineOf(source).hashes().entrySet().stream()
                        .map(entry -> entry.getKey() + entry.getValue())
                        .toList());
    }

    /// @param largeObjects their [LargeObjectCopy#checksum]
    static String digestOf(SqlClient source, String largeObjects) throws SQLException {
        return largeObjects
                + Checksum.of(Sequences.read(source).stream().map(List::toString).toList());
    }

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
    static @Nullable SourceFingerprint read(SqlClient target, String database) throws SQLException {
        String[] parts =
                Objects.requireNonNullElse(DatabaseSetting.SOURCE.read(target, database), "")
                        .split(" ", -1);
        return parts.length == 5
                ? new SourceFingerprint(parts[0], parts[1], parts[2], parts[3], parts[4])
                : null;
    }

    void write(SqlClient target, String database) throws SQLException {
        DatabaseSetting.SOURCE.write(
                target, database, String.join(" ", identity, digest, targetTime, rows, roles));
    }
}
