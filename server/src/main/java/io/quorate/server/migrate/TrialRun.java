package io.quorate.server.migrate;

import io.quorate.server.migrate.Findings.Kind;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Moves the roles, the schema and a sample of the rows into a scratch node in this process, and records its errors and
/// notices. So no list of missing features has to be kept.
final class TrialRun {
    private static final int SAMPLE_ROWS = 100;
    private static final int DELETE_PASSES_MAX = 10;
    private static final String HOST = "127.0.0.1";
    private static final String DATABASE = "migrated";

    /// The source's server-wide defaults for sessions. The driver overrides some of them in `pg_settings`.
    private static final String DEFAULTS =
            """
            SELECT s.name, f.setting FROM pg_file_settings f JOIN pg_settings s ON lower(s.name) = lower(f.name)
            WHERE applied AND category ~ '^(Client Connection Defaults|Version and Platform)' AND s.name <> 'lc_messages'
                AND f.setting NOT IN ('C.UTF-8', 'Etc/UTC', 'GMT')
            """;

    private final Source source;
    private final Findings findings;

    TrialRun(Source source, Findings findings) {
        this.source = source;
        this.findings = findings;
    }

    void run(Dump roles, Dump schema, Consumer<String> out) throws SQLException, IOException {
        Path directory = Files.createTempDirectory("quorate-migrate");
        Thread onSignal = new Thread(() -> delete(directory, out));
        Runtime.getRuntime().addShutdownHook(onSignal);
        try (LocalCluster cluster =
                LocalCluster.start(
                        1,
                        directory,
                        1,
                        NodeFaults.NONE,
                        (_, reason, cause) ->
                                out.accept("The scratch node stopped: " + reason + ": " + cause))) {
            String password = UUID.randomUUID().toString();
            cluster.nodes().getFirst().setInitialPassword(password, false);
            int port = cluster.listen(HOST, 0, false).getFirst();
            cluster.nodes().getFirst().prepareLogins();
            Target scratch =
                    new Target(
                            List.of(
                                    "jdbc:postgresql://%s:%d/quorate?user=quorate&password=%s"
                                            .formatted(HOST, port, password)),
                            DATABASE);
            SchemaCopy copy = new SchemaCopy(scratch, findings, out);
            // The node's files outlast a SIGKILL.
            copy.roles(roles.withoutScramKeys(), () -> true);
            copy.database(schema, DATABASE);
            try (SqlClient from = source.connect();
                    SqlClient to = scratch.connect(DATABASE)) {
                compareDefaults(from, to);
                checkBodies(schema, to);
                for (SourceTable table : SourceTable.all(from)) {
                    if (to.hasRelation(table.name())) {
                        copySample(table, scratch);
                    }
                }
                for (String statement : schema.afterRows()) {
                    findings.attempt(to, statement, statement);
                }
            }
        } finally {
            delete(directory, out);
            Runtime.getRuntime().removeShutdownHook(onSignal);
        }
    }

    /// After a signal the node still creates and deletes files, so one pass may not suffice.
    private static void delete(Path directory, Consumer<String> out) {
        for (int pass = 1; Files.exists(directory); pass++) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            } catch (IOException | UncheckedIOException failure) {
                if (pass == DELETE_PASSES_MAX) {
                    out.accept("WARNING: " + directory + " was not deleted: " + failure);
                    return;
                }
            }
        }
    }

    private void compareDefaults(SqlClient from, SqlClient to) throws SQLException {
        if (!from.exists(
                "SELECT 1 WHERE has_function_privilege('pg_show_all_file_settings()', 'EXECUTE')")) {
            findings.add(
                    Kind.NOTE,
                    "the source's user cannot read server-wide settings such as TimeZone, which are not moved",
                    "pg_file_settings");
            return;
        }
        for (List<String> setting : from.rows(DEFAULTS)) {
            if (!to.exists(
                    "SELECT 1 FROM pg_settings WHERE name = ? AND lower(boot_val) = lower(?)",
                    setting.get(0),
                    setting.get(1))) {
                findings.add(
                        Kind.NOTE,
                        "a server-wide setting is not moved; set it with ALTER DATABASE if you need it",
                        String.join(" = ", setting));
            }
        }
    }

    /// A dump creates routines without checking their bodies.
    private void checkBodies(Dump schema, SqlClient to) throws SQLException {
        to.execute("RESET search_path; SET check_function_bodies = on");
        for (String statement : schema.statements()) {
            if (statement.startsWith("CREATE FUNCTION ")
                    || statement.startsWith("CREATE PROCEDURE ")) {
                try {
                    to.execute(statement.replaceFirst("CREATE", "CREATE OR REPLACE"));
                } catch (SQLException failure) {
                    findings.add(Kind.REFUSED, failure, Dump.summary(statement));
                }
            }
        }
    }

    private void copySample(SourceTable table, Target scratch) throws SQLException {
        try (SqlClient from = source.connect();
                SqlClient to = scratch.connect(DATABASE)) {
            to.execute("SET session_replication_role = replica");
            if (!table.copy(from, to, Integer.toString(SAMPLE_ROWS))
                    .equals(table.checksum(to, table.writtenColumns()))) {
                findings.add(Kind.BLOCKER, "sampled rows read back differently", table.name());
            }
        } catch (SQLException failure) {
            findings.add(Kind.BLOCKER, failure, table.name());
        }
    }
}
