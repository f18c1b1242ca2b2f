package io.quorate.server.migrate.side;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Chooses the version of PostgreSQL that a migrated database presents itself as, and that whose values it computes.
public final class PresentedVersion {
    public static final int DEFAULT = 15;

    private static final int NEWER = 18;
    private static final Pattern PROGRAM_VERSION = Pattern.compile("\\(PostgreSQL\\) (\\d+)");

    private PresentedVersion() {}

    /// 18 for a source that is newer than 15, unless `pg_dump` could not read such a target. The comparisons need its dump.
    public static int choose(Source source, Consumer<String> notes)
            throws SQLException, IOException {
        try (SqlClient client = source.connect()) {
            if (of(client) == DEFAULT) {
                return DEFAULT;
            }
        }
        if (ofDumpProgram(source.programs()) >= NEWER) {
            return NEWER;
        }
        notes.accept(
                "the target reports PostgreSQL 15, because pg_dump is older than 18; run ALTER DATABASE with POSTGRES_VERSION 18 after the move");
        return DEFAULT;
    }

    /// Returns the version of PostgreSQL whose values a server computes in the client's database.
    /// Its rows may hold such values, for example the stems in a `tsvector`.
    public static int valuesOf(SqlClient client) throws SQLException {
        // Releases up to 0.5.0 lack the setting.
        return client.isQuorate()
                ? Integer.parseInt(
                        client.value(
                                "SELECT coalesce(current_setting('postgres_values', true), '15')"))
                : Math.clamp(of(client), DEFAULT, NEWER);
    }

    /// Whether the NOT NULL constraints of a server have names.
    public static boolean namesNotNulls(SqlClient client) throws SQLException {
        return of(client) >= NEWER;
    }

    /// That of the target database, which exists.
    public static int of(Target target) throws SQLException {
        try (SqlClient client = target.connect(target.database())) {
            return of(client);
        }
    }

    private static int of(SqlClient client) throws SQLException {
        return Integer.parseInt(client.value("SHOW server_version_num")) / 10_000;
    }

    /// 0 if the program does not say.
    private static int ofDumpProgram(DumpPrograms programs) throws IOException {
        Path directory = programs.directory();
        Process process =
                new ProcessBuilder(
                                directory == null
                                        ? "pg_dump"
                                        : directory.resolve("pg_dump").toString(),
                                "--version")
                        .redirectErrorStream(true)
                        .start();
        try (InputStream output = process.getInputStream()) {
            Matcher version =
                    PROGRAM_VERSION.matcher(
                            new String(output.readAllBytes(), StandardCharsets.UTF_8));
            return version.find() ? Integer.parseInt(version.group(1)) : 0;
        }
    }
}
