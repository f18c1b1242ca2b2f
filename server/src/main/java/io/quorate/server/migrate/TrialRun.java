package io.quorate.server.migrate;

import io.quorate.common.env.Tasks;
import io.quorate.common.error.ErrorCode;
import io.quorate.server.migrate.Findings.Kind;
import io.quorate.server.migrate.rows.TableComparison;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.Target;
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

    /// The target computes generated columns itself, and may differ in few of their values.
    private static final int GENERATED_SAMPLE_ROWS = 10_000;

    private static final int DELETE_PASSES_MAX = 10;
    private static final String HOST = "127.0.0.1";
    private static final String DATABASE = "migrated";

    private final Tasks tasks;
    private final Source source;
    private final Consent consent;
    private final Findings findings;

    TrialRun(Tasks tasks, Source source, Consent consent, Findings findings) {
        this.tasks = tasks;
        this.consent = consent;
        this.source = source;
        this.findings = findings;
    }

    void run(Dump roles, Dump schema, Consumer<String> out)
            throws SQLException, IOException, InterruptedException {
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
            copy.database(schema, DATABASE, source);
            try (SqlClient from = source.connect();
                    SqlClient to = scratch.connect(DATABASE)) {
                new ServerSettings(source, from).store(to, DATABASE, findings);
                checkBodies(schema, scratch);
                for (SourceTable table : SourceTable.shared(from, to)) {
                    copySample(table, scratch);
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

    /// A dump creates routines without checking their bodies. A body may rely on its caller's `search_path` and temporary tables.
    /// The path that this needs has users' schemas, so its connection serves nothing else.
    private void checkBodies(Dump schema, Target scratch) throws SQLException {
        try (SqlClient to = scratch.connect(DATABASE)) {
            String schemas =
                    to.value(
                            "SELECT string_agg(quote_ident(nspname), ', ') FROM pg_namespace WHERE nspname !~ '^pg_'");
            to.allowViews();
            to.execute("RESET search_path; SET check_function_bodies = on");
            String path = to.value("SHOW search_path");
            to.rows(
                    "SELECT pg_catalog.set_config('search_path', ?, false)",
                    path.isEmpty() ? schemas : path + ", " + schemas);
            replaceRoutines(schema, to);
        }
    }

    private void replaceRoutines(Dump schema, SqlClient to) throws SQLException {
        for (String statement : schema.statements()) {
            if (statement.startsWith("CREATE FUNCTION ")
                    || statement.startsWith("CREATE PROCEDURE ")) {
                try {
                    to.execute(statement.replaceFirst("CREATE", "CREATE OR REPLACE"));
                } catch (SQLException failure) {
                    boolean lacksOwnTable =
                            ErrorCode.UNDEFINED_TABLE.sqlState().equals(failure.getSQLState())
                                    && !SqlClient.messageOf(failure)
                                            .matches(".*\"(pg_|information_schema).*");
                    findings.addStatement(
                            lacksOwnTable ? Kind.NOTE : Kind.REFUSED, failure, statement);
                }
            }
        }
    }

    private void copySample(SourceTable table, Target scratch)
            throws SQLException, InterruptedException {
        String sample =
                "LIMIT "
                        + (table.columns().equals(table.writtenColumns())
                                ? SAMPLE_ROWS
                                : GENERATED_SAMPLE_ROWS);
        try (SqlClient from = source.connect();
                SqlClient to = scratch.connect(DATABASE)) {
            // Each reading must find the same sample.
            from.execute(
                    "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT set_config(name, '0', true) FROM pg_settings WHERE name = 'max_parallel_workers_per_gather'");
            from.execute("SET LOCAL enable_indexonlyscan = off");
            to.beginAsSubscriber();
            table.copy(from, to, sample);
            to.execute("COMMIT");
            if (!consent.acceptsRowsOf(table)) {
                new TableComparison(tasks, from, to, consent.withoutAcceptedColumns(table))
                        .of(sample)
                        .examples()
                        .forEach(example ->
                                findings.add(
                                        Kind.BLOCKER,
                                        "sampled rows read back differently; --accept-rows TABLE[.COLUMN] accepts that",
                                        table.name() + ": " + example));
            }
        } catch (SQLException failure) {
            findings.add(Kind.BLOCKER, failure, table.name());
        }
    }
}
