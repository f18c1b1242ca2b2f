package io.quorate.tests.sqllogic.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.env.NodeId;
import io.quorate.sql.AutomaticAnalyze;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.StoredCatalogCheck;
import io.quorate.sql.api.Session;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.script.SessionScript;
import io.quorate.sql.script.SessionScript.Step;
import io.quorate.sql.script.Sisters;
import io.quorate.sql.script.Statements;
import io.quorate.tests.sqllogic.cluster.InProcessCluster;
import io.quorate.tso.internal.HoldFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs scripts one after another on the cluster of a topology, each in a new database.
///
/// The cluster starts with the first script. It is replaced if a script breaks off or leaves
/// something that [#clean] does not remove, after many splits, and for another cluster version.
final class ScriptCluster implements AutoCloseable {
    private static final Pattern EXPLAIN = Pattern.compile("(?i)\\bexplain\\b");
    private static final Pattern ORDER_BY = Pattern.compile("(?i)\\border\\s+by\\b");
    private static final Duration HANG_TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_NANOS = 1_000_000;

    /// The splits, counted on each replica, after which a cluster is replaced. The regions of dropped
    /// tables merge only after garbage collection, and slow the cluster down until then.
    private static final int SPLITS_MAX = 1_500;

    /// The nodes of the largest topology.
    private static final int NODES_MAX = 4;

    /// The gauges that must return to 0 after a script.
    private static final List<String> IDLE_GAUGES =
            List.of(
                    "quorate_sql_sessions_open",
                    "quorate_sql_temporary_files",
                    "quorate_sql_query_memory_bytes");

    /// Returns the statements that remove the databases and roles of a script.
    private static final String CLEANING =
            """
            SELECT format('DROP DATABASE %I', datname) FROM pg_database
            WHERE datname NOT IN ('postgres', 'template0', 'template1')
            UNION ALL
            SELECT 'DROP ROLE ' || string_agg(quote_ident(rolname), ', ') FROM pg_roles
            WHERE oid >= 16384 HAVING count(*) > 0
            """;

    /// Lists the state that all databases share.
    private static final String SHARED_STATE =
            """
            TABLE pg_database; TABLE pg_authid; TABLE pg_auth_members; TABLE pg_db_role_setting;
            TABLE pg_shdescription; TABLE pg_replication_slots; SELECT name, setting FROM pg_settings
            """;

    private final Topology topology;
    private final Path directory;
    private @Nullable Running running;
    private int statements;
    private int statementsOnPath;

    /// @param sharedState the answer to [#SHARED_STATE] before the first script
    private record Running(
            InProcessCluster cluster,
            int version,
            StoredCatalogCheck catalog,
            List<String> sharedState) {}

    ScriptCluster(Topology topology, Path directory) {
        this.topology = topology;
        this.directory = directory;
    }

    /// Runs a script, and asserts that its answers are the recorded ones.
    void check(SessionScript script) throws IOException {
        compare(script.steps(), run(script));
    }

    /// Runs a script, and writes its answers in place of those that are Quorate's own.
    void regenerate(SessionScript script) throws IOException {
        List<String> answers = run(script);
        List<Step> steps = new ArrayList<>();
        for (Step step : script.steps()) {
            steps.add(step.isOurs() ? new Step(step.sql(), answers.get(steps.size()), true) : step);
        }
        script.rewrite(steps);
        compare(steps, answers);
    }

    /// Asserts that enough of the statements so far have taken the path that the topology is for.
    void assertReach() {
        String reach =
                "%d of %d statements %s".formatted(statementsOnPath, statements, topology.path());
        System.out.println(topology + ": " + reach);
        assertThat(100 * statementsOnPath)
                .as(reach)
                .isGreaterThan(topology.percentMin() * statements);
    }

    static boolean printsPlan(Step step) {
        return EXPLAIN.matcher(step.sql()).find();
    }

    private void compare(List<Step> steps, List<String> answers) {
        assertAll(
                IntStream.range(0, steps.size())
                        .mapToObj(i -> () -> compare(steps.get(i), answers.get(i))));
    }

    private void compare(Step step, String answer) {
        assertThat(comparable(step, answer))
                .as("%s", step.sql())
                .isEqualTo(comparable(step, step.answer()));
    }

    private String comparable(Step step, String answer) {
        if (topology.isAsRecorded()) {
            return answer;
        }
        List<String> lines = List.of(answer.split("\n", -1));
        if (printsPlan(step)) {
            lines = lines.stream().filter(line -> line.startsWith("ERROR")).toList();
        } else if (scalesPagesOfLongValues(step)) {
            // Only these two tables of the script have texts in their rows.
            lines = lines.stream().filter(line -> !line.matches("(keyless|wide)\\|[tf]")).toList();
        } else if (!ORDER_BY.matcher(step.sql()).find()) {
            lines = lines.stream().sorted().toList();
        }
        return String.join("\n", lines);
    }

    /// Returns whether a step meets a known difference: `relpages` counts a long value before
    /// compression, and `pg_relation_size` as it is stored. Under `split`, all texts are long values.
    private boolean scalesPagesOfLongValues(Step step) {
        return topology == Topology.SPLIT
                && step.sql().contains("reltuples / relpages * (pg_relation_size");
    }

    /// Returns a script's answers, after it has checked what the script leaves behind.
    private List<String> run(SessionScript script) throws IOException {
        if (running != null && running.version() != script.clusterVersion()) {
            close();
        }
        Running current = running == null ? start(script.clusterVersion()) : running;
        running = current;
        InProcessCluster cluster = current.cluster();
        boolean isReusable = false;
        try {
            try (PostgresConnection admin = cluster.connect("postgres")) {
                execute(admin, script.createDatabase());
            }
            List<String> answers = answers(script, current);
            IDLE_GAUGES.forEach(gauge -> awaitZero(cluster, gauge));
            if (topology == Topology.of(script)) {
                // This check is costly, and does not depend on the topology.
                current.catalog().verify();
            }
            assertThat(cluster.inconsistencies()).as("ADMIN CHECK TABLE").isEmpty();
            isReusable =
                    clean(cluster).equals(current.sharedState())
                            && cluster.onAllNodes("quorate_region_splits_total") < SPLITS_MAX;
            return answers;
        } finally {
            if (!isReusable) {
                close();
            }
        }
    }

    private Running start(int version) throws IOException {
        Path data = Files.createTempDirectory(directory, topology.toString());
        if (version < VersionRange.SUPPORTED.newest()) {
            for (int node = 1; node <= NODES_MAX; node++) {
                HoldFile.write(new MachineDisk(data.resolve(new NodeId(node).toString())), version);
            }
        }
        InProcessCluster cluster = topology.start(data);
        cluster.nodes().forEach(node -> AutomaticAnalyze.stop(node.monitor().sql()));
        List<String> sharedState = clean(cluster);
        assertThat(Objects.requireNonNull(cluster.metrics().get(cluster.gateway().id())).snapshot())
                .as("the metrics whose absence would pass for 0")
                .containsKeys(Topology.PLANS)
                .containsKeys(IDLE_GAUGES.toArray(String[]::new));
        return new Running(
                cluster,
                version,
                new StoredCatalogCheck(cluster.gateway().monitor().sql()),
                sharedState);
    }

    private List<String> answers(SessionScript script, Running current) throws IOException {
        InProcessCluster cluster = current.cluster();
        if (topology == Topology.CACHED) {
            // No message of the protocol plans a simple query without running it.
            QuorateSql engine = cluster.gateway().monitor().sql();
            try (Session session =
                    engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
                return answers(script, current, sql -> answerFromCache(cluster, session, sql));
            }
        }
        try (PostgresConnection connection = cluster.connect()) {
            return answers(script, current, sql -> answer(cluster, connection, sql));
        }
    }

    private List<String> answers(
            SessionScript script, Running current, Function<String, List<String>> client) {
        List<String> answers = new ArrayList<>();
        for (Step step : script.steps()) {
            answers.add(String.join("\n", client.apply(step.sql())));
            current.catalog().follow();
            statements++;
        }
        return answers;
    }

    private List<String> answer(
            InProcessCluster cluster, PostgresConnection connection, String sql) {
        long before = topology.counter(cluster);
        List<String> answer = connection.transcribe(sql);
        if (topology.counter(cluster) > before) {
            statementsOnPath++;
        }
        return answer;
    }

    private List<String> answerFromCache(InProcessCluster cluster, Session session, String sql) {
        Sisters.plan(session, sql);
        long before = topology.counter(cluster);
        List<String> answer = Statements.answer(session, sql);
        if (topology.counter(cluster) == before
                && Sisters.isPlanned(sql)
                && answer.stream().noneMatch(line -> line.startsWith("ERROR"))) {
            statementsOnPath++;
        }
        return answer;
    }

    /// Drops the databases and roles of a script, and returns the shared state that is left.
    private static List<String> clean(InProcessCluster cluster) throws IOException {
        try (PostgresConnection admin = cluster.connect("postgres")) {
            execute(admin, CLEANING).forEach(sql -> execute(admin, sql));
            List<String> state = admin.transcribe(SHARED_STATE);
            assertThat(state).noneMatch(line -> line.startsWith("ERROR"));
            return state;
        }
    }

    private static List<String> execute(PostgresConnection connection, String sql) {
        Answer answer = connection.ask(sql);
        assertThat(answer).as("%s", sql).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows();
    }

    /// Waits for a gauge, since a session ends after its client has gone.
    private static void awaitZero(InProcessCluster cluster, String gauge) {
        long startNanos = System.nanoTime();
        while (cluster.onAllNodes(gauge) != 0) {
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                    .as("the wait for %s to reach 0", gauge)
                    .isLessThan(HANG_TIMEOUT);
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    @Override
    public void close() {
        Running last = running;
        running = null;
        if (last != null) {
            last.cluster().close();
        }
    }
}
