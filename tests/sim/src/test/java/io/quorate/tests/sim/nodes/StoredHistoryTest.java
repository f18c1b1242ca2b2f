package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Promise;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimDisk;
import io.quorate.testing.LongTier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the history functions tell after a problem has ended.
class StoredHistoryTest {
    private static final String ALWAYS = "_history('-infinity', 'infinity') ";
    private static final String METRICS = " FROM quorate_metric" + ALWAYS;
    private static final String STATEMENTS = " FROM quorate_statement" + ALWAYS;
    private static final String SLOW = " FROM quorate_slow_statement" + ALWAYS;
    private static final String TABLES = " FROM quorate_table" + ALWAYS;
    private static final String CONTENTION = " FROM quorate_contention" + ALWAYS;
    private static final String RANGES = " FROM quorate_key_range" + ALWAYS;

    private static final List<String> WITH_KEYS =
            List.of(
                    CONTENTION,
                    RANGES,
                    SLOW,
                    " FROM quorate_internal.lock_waits ",
                    " FROM quorate_internal.trace_spans ");

    private final Scenario cluster = new Scenario();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aLockWaitAndAHotRowDifferAfterARestart() {
        Scenario.Connection holder = start();
        waitForRow(holder, cluster.connect(2));
        List<Promise<String>> writers = new ArrayList<>();
        for (Scenario.Connection each : List.of(holder, cluster.connect(2), cluster.connect(3))) {
            writers.add(
                    each.start(times(15, "BEGIN; UPDATE t SET v = v + 1 WHERE id = 9; COMMIT")));
        }
        writers.forEach(cluster::promptly);
        pass(11);
        holder.run("DROP TABLE t");
        Cluster.NODES.forEach(node -> cluster.cluster().restartAs(node, VersionRange.SUPPORTED));
        Scenario.Connection reader = record();

        assertThat(
                        reader.query(
                                "SELECT key, waits > 10, longest_wait_ms > 2500"
                                        + CONTENTION
                                        + "ORDER BY 1"))
                .isEqualTo("t/7|false|true t/9|true|false");
        assertThat(
                        reader.query(
                                "SELECT node, runs, kind, key, holder_query"
                                        + SLOW
                                        + "WHERE lock_ms > 2500"))
                .isEqualTo("2|1|row|t/7|UPDATE t SET v = -v WHERE id = $1");
        assertThat(
                        reader.query(
                                "SELECT user_name, database, query, calls"
                                        + STATEMENTS
                                        + "WHERE lock_ms > 2500"))
                .isEqualTo("quorate|quorate|UPDATE t SET v = $1 WHERE id = $2|1");
        assertThat(reader.query("SELECT node" + METRICS + "WHERE lock_wait_ms > 2500"))
                .isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM t WHERE id = 7",
                "BEGIN; DELETE FROM t WHERE id = 7; COMMIT",
                "BEGIN; UPDATE t SET v = 0 WHERE id BETWEEN 5 AND 9; COMMIT"
            })
    void aLongWaitIsOneRequestAndOneSpanAndShowsWhileItLasts(String script) {
        Scenario.Connection holder = start();
        holder.run("BEGIN; UPDATE t SET v = -v WHERE id = 7");
        Scenario.Connection waiter = cluster.connect(2);
        Scenario.Connection reader = cluster.connect(3);
        waiter.run("SET tracing = on");
        Promise<String> waiting = waiter.start(script);
        pass(12);
        String contended =
                "SELECT key, waits, wait_ms::int / 1000, longest_wait_ms::int / 1000" + CONTENTION;
        String meanwhile = reader.query(contended);
        holder.run("COMMIT");
        cluster.promptly(waiting);
        pass(2);
        String spans = " FROM quorate_internal.trace_spans ";
        String requests = "SELECT sum(requests) < 12" + RANGES + "WHERE first_key = 't/7'";

        assertThat(
                        List.of(
                                meanwhile,
                                reader.query(contended + "WHERE waits > 0"),
                                reader.query(requests),
                                reader.query(
                                        "SELECT count(*), max(duration_ms) > 11000, min(detail) ~ '^row t/7, held by'"
                                                + spans
                                                + "WHERE name = 'lock wait'"),
                                reader.query("SELECT count(*) < 80" + spans)))
                .zipSatisfy(
                        List.of(
                                "t/7.1.1[12].1[12]",
                                "t/7.1.1[12].1[12]",
                                "true",
                                "1.true.true",
                                "true"),
                        (found, pattern) -> assertThat(found).matches(pattern));
    }

    @Test
    @LongTier
    void theSumsOfStatementsCoverEveryCall() throws IOException {
        Scenario.Connection client = start();
        String ormCalls = "SELECT count(*), sum(calls)::int" + STATEMENTS + "WHERE query ~ 'orm_'";
        for (int step = 0; step < 2; step++) {
            for (int statement = 0; statement < 40; statement++) {
                client.run(
                        "SELECT 1 AS orm_"
                                + statement
                                + ", v AS some_long_name".repeat(40)
                                + " FROM t WHERE id = 1");
            }
            pass(11);
        }
        assertThat(client.query(ormCalls)).isEqualTo("40|80");
        assertThat(stored(1)).containsOnlyOnce("AS orm_39,");

        client.run("CREATE ROLE ann");
        Scenario.Connection ann = cluster.connect(1);
        ann.run("SET SESSION AUTHORIZATION ann");
        // More than pg_stat_statements keeps.
        for (int statement = 0; statement < 1_100; statement++) {
            ann.run("SET application.setting_" + statement + " = 1");
        }
        client.run("SELECT pg_stat_statements_reset()");
        pass(11);
        String ofAnn = STATEMENTS + "WHERE user_name = 'ann' AND query !~ 'AUTHORIZATION' ";
        assertThat(client.query("SELECT sum(calls)::int" + ofAnn)).isEqualTo("1100");
        // So many steps leave little room for each.
        String crowded = " FROM quorate_statement_history(now() - interval '2 h', now(), '10 s') ";
        assertThat(ann.query("SELECT sum(calls)::int" + crowded + "WHERE query !~ 'history'"))
                .isEqualTo(
                        ann.query(
                                "SELECT sum(calls)::int"
                                        + STATEMENTS
                                        + "WHERE query !~ 'history'"));
        assertThat(ann.query("SELECT DISTINCT database, query" + crowded + "WHERE queryid IS NULL"))
                .isEqualTo("quorate|<other statements>");
    }

    @Test
    void aScanThatGoesOnAfterARowCountsAtThatRow() {
        Scenario.Connection client = start();
        client.run("INSERT INTO t SELECT i, i FROM generate_series(101, 3000) i");
        client.run("BEGIN; DECLARE c CURSOR FOR SELECT * FROM t; MOVE 2500 c; COMMIT");
        pass(2);
        assertThat(client.query("SELECT first_key, last_key" + RANGES))
                .containsPattern("t/[12]\\d{3}")
                .doesNotContain("\\x");
    }

    @Test
    void aConflictCountsAtItsKey() {
        Scenario.Connection loser = start();
        loser.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT * FROM t WHERE id = 3");
        cluster.connect(2).run("UPDATE t SET v = 0 WHERE id = 3");
        assertThat(loser.query("UPDATE t SET v = 1 WHERE id = 3")).contains("40001");
        loser.run("ROLLBACK");
        assertThat(loser.query("SELECT key" + CONTENTION + "WHERE conflicts > 0")).isEqualTo("t/3");
    }

    @Test
    void loadIsByTableIndexAndKeyAndByPeriod() {
        Scenario.Connection client = start();
        pass(20);
        String since = client.query("SELECT now()::text");
        client.run(times(3, "SELECT id FROM t WHERE v = 5"));
        cluster.connect(2).run(times(20, "SELECT v FROM t WHERE id = 42"));
        pass(11);
        client.run("SELECT pg_stat_statements_reset(); SELECT pg_stat_reset()");
        client.run(times(4, "SELECT id FROM t WHERE v = 5"));
        String period = "_history('" + since + "', 'infinity') ";

        assertThat(
                        client.query(
                                "SELECT table_name, index_name, seq_scans, seq_rows, index_scans, inserts FROM quorate_table"
                                        + period))
                .isEqualTo("t|null|7|700|20|0 t|t_pkey|0|0|20|0");
        assertThat(
                        client.query(
                                "SELECT calls, rows, keys_read FROM quorate_statement"
                                        + period
                                        + "WHERE query LIKE '%v = $1'"))
                .isEqualTo("7|7|700");
        assertThat(
                        client.query(
                                "SELECT first_key, last_key, requests FROM quorate_key_range"
                                        + period
                                        + "ORDER BY 3 DESC LIMIT 1"))
                .isEqualTo("t/42|t/42|20");
        assertThat(
                        client.query(
                                "SELECT seq_scans FROM quorate_table_history('"
                                        + since
                                        + "', 'infinity', '1 s') WHERE seq_scans > 0"))
                .isEqualTo("3 4");
        assertThat(
                        client.query(
                                "SELECT sum(inserts)::int, sum(index_scans)::int FROM quorate_table_history('-infinity', now() - interval '22 s', '1 day')"))
                .isEqualTo("100|0");
    }

    @Test
    void aSlowDiskShowsAtItsNodeAndASilentNodeIsNamed() {
        Scenario.Connection client = start();
        cluster.machine(3).diskSpeed(DiskSpeed.syncing(Duration.ofMillis(80)));
        pass(11);
        cluster.machine(3).diskSpeed(DiskSpeed.FAST);
        assertThat(client.query("SELECT node" + METRICS + "WHERE fsync_p99_ms > 50"))
                .isEqualTo("3");

        cluster.machine(3).kill();
        pass(10);
        assertThat(client.query("SELECT node" + METRICS + "ORDER BY 1")).isEqualTo("1 2");
        assertThat(client.takeNotices())
                .singleElement()
                .asString()
                .contains("the history of node 3 is missing");
    }

    @Test
    void aRoleSeesOnlyItsOwnAndNoPasswordIsStored() throws IOException {
        Scenario.Connection admin = start();
        admin.run(
                "CREATE ROLE ann PASSWORD 'secret'; GRANT ALL ON t TO ann; ALTER TABLE unused OWNER TO ann");
        for (String failing :
                List.of(
                        "CREATE ROLE ann PASSWORD 'secret'",
                        "CREATE ROLE ann PASSWORD 'secret'",
                        "SELECT 'secret'::int")) {
            admin.query(failing);
        }
        Scenario.Connection ann = cluster.connect(2);
        ann.run("SET SESSION AUTHORIZATION ann");
        ann.run("INSERT INTO unused VALUES (1)");
        waitForRow(admin, ann);
        pass(11);

        assertThat(
                        admin.query(
                                "SELECT sqlstate, runs"
                                        + SLOW
                                        + "WHERE sqlstate IS NOT NULL ORDER BY 1"))
                .isEqualTo("22P02|1 42710|2");
        assertThat(ann.query("SELECT DISTINCT user_name" + STATEMENTS)).isEqualTo("ann");
        assertThat(ann.query("SELECT key, holder_query" + SLOW))
                .isEqualTo("t/7|<insufficient privilege>");
        assertThat(ann.query("SELECT DISTINCT table_name" + TABLES)).isEqualTo("unused");
        assertThat(ann.query("SELECT DISTINCT table_name" + RANGES)).isEqualTo("unused");
        assertThat(ann.query("SELECT count(*)" + CONTENTION)).isEqualTo("0");
        admin.run("GRANT pg_read_all_stats TO ann");
        assertThat(ann.query("SELECT key" + CONTENTION)).isEqualTo("t/7");
        assertThat(stored(1)).contains("PASSWORD $1").doesNotContain("secret");
    }

    @Test
    void aMonitorSeesOnlyTheKeysThatItMayRead() {
        Scenario.Connection admin = recordLogins();
        admin.run("CREATE ROLE agent IN ROLE pg_monitor");
        Scenario.Connection agent = cluster.connect(3);
        agent.run("SET SESSION AUTHORIZATION agent");
        assertThat(showingToken(admin)).isEqualTo(WITH_KEYS);
        assertThat(showingToken(agent)).isEmpty();
        assertThat(agent.query("SELECT table_name, key, waits" + CONTENTION))
                .isEqualTo("login|null|1");
        assertThat(
                        agent.query(
                                "SELECT DISTINCT table_name, first_key"
                                        + RANGES
                                        + "WHERE key_range > 0 ORDER BY 1"))
                .isEqualTo("login|null t|null");

        admin.run("GRANT SELECT (n) ON login TO agent");
        assertThat(showingToken(agent)).isEmpty();
        admin.run("REVOKE SELECT (n) ON login FROM agent; GRANT SELECT (token) ON login TO agent");
        assertThat(showingToken(agent)).containsExactly(CONTENTION, RANGES);
        admin.run("GRANT SELECT ON login TO agent");
        assertThat(showingToken(agent)).isEqualTo(WITH_KEYS);
        admin.run("ALTER TABLE login ENABLE ROW LEVEL SECURITY");
        assertThat(showingToken(agent)).isEmpty();
        admin.run(
                "DROP TABLE login; CREATE TABLE login (token text PRIMARY KEY); ALTER TABLE login OWNER TO agent");
        assertThat(showingToken(agent)).isEmpty();
        assertThat(showingToken(admin)).isEqualTo(WITH_KEYS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TABLE login RENAME TO visit; SELECT quorate_erase_history('visit')",
                "TRUNCATE login; SELECT quorate_erase_history('login')",
                "DROP TABLE login; SELECT quorate_erase_history('quorate', 'public', 'login')"
            })
    void anErasedTableLeavesNoKeyInMemoryOrOnDisk(String erasure) throws IOException {
        Scenario.Connection admin = recordLogins();
        assertThat(stored(2)).contains("s3cret");
        admin.run("SELECT n FROM login WHERE token = 's3cret'");
        for (String statement : erasure.split(";", -1)) {
            admin.run(statement);
        }
        assertThat(showingToken(admin)).isEmpty();
        admin.run("INSERT INTO t VALUES (0)");
        pass(11);
        assertThat(stored(1) + stored(2) + stored(3)).doesNotContain("s3cret");
        assertThat(admin.query("SELECT table_name, inserts" + TABLES + "WHERE inserts > 0"))
                .isEqualTo("t|101");
        assertThat(admin.query("SELECT relation, key" + SLOW + "WHERE lock_ms > 2500"))
                .isEqualTo("login|null");
    }

    @Test
    void anErasureCoversTheKeysOfIndexRecords() {
        Scenario.Connection admin = start();
        admin.run("CREATE TABLE login (token text PRIMARY KEY, n int)");
        admin.run("CREATE INDEX ON login (abs(n))");
        admin.run("INSERT INTO login SELECT 's3cret' || g, g FROM generate_series(1, 20) g");
        admin.run("ALTER TABLE login SPLIT AT RANDOM 3; UPDATE login SET n = n + 1");
        pass(11);
        assertThat(showingToken(admin)).contains(RANGES);

        admin.run("ALTER TABLE login RENAME TO visit; SELECT quorate_erase_history('visit')");
        assertThat(showingToken(admin)).isEmpty();
    }

    @Test
    void anErasureNeedsTheOwnerAndEveryNode() {
        Scenario.Connection client = start();
        client.run(
                "CREATE ROLE ann IN ROLE pg_monitor; GRANT ALL ON t TO ann; ALTER TABLE unused OWNER TO ann");
        client.run("SET SESSION AUTHORIZATION ann");
        assertThat(client.query("SELECT quorate_erase_history('t')")).contains("42501");
        assertThat(client.query("SELECT quorate_erase_history('quorate', 'public', 'unused')"))
                .contains("42501");
        assertThat(client.query("SELECT quorate_erase_history('t_pkey')")).contains("42P01");
        client.run("SELECT quorate_erase_history('unused')");
        cluster.machine(3).kill();
        pass(10);
        Promise<String> partial = client.start("SELECT quorate_erase_history('unused')");
        pass(61);
        assertThat(cluster.promptly(partial)).contains("55000");
    }

    @Test
    void recordingNeedsNoMajorityAndSparesTheReserve() throws IOException {
        start();
        cluster.machine(2).kill();
        cluster.machine(3).kill();
        pass(11);
        int bytes = stored(1).length();
        pass(10);
        assertThat(stored(1).length() - bytes).as("an idle step").isBetween(1, 200);

        SimDisk disk = cluster.machine(1).disk();
        disk.limitBytes(disk.usedBytes() * 11 / 10);
        pass(1);
        assertThat(cluster.metric(1, "quorate_raftstore_disk_full")).isEqualTo(1);
        assertThat(cluster.machine(1).env().metrics().events().recent())
                .anyMatch(event -> event.message().startsWith("the disk of node 1 is full"));
        bytes = stored(1).length();
        pass(30);
        assertThat(stored(1)).hasSize(bytes);
        disk.limitBytes(Long.MAX_VALUE);
        pass(11);
        assertThat(stored(1).length() - bytes).as("the steps that waited").isGreaterThan(400);
    }

    @Test
    void anIdleClusterProposesNoMoreThanWithoutHistory() {
        cluster.connect(1);
        pass(10);
        long without = proposalsIn(30);
        record();
        assertThat(proposalsIn(30)).isLessThanOrEqualTo(without + 1);
    }

    @Test
    void oddArgumentsGiveAnErrorOrNoRows() {
        Scenario.Connection client = record();
        String call = "SELECT count(*) FROM quorate_metric_history(%s)";
        for (String step : List.of("0", "-1 h", "10 s", "100000000 years")) {
            assertThat(
                            client.query(
                                    call.formatted(
                                            "now() - interval '1 day', now(), '" + step + "'")))
                    .contains("22023");
        }
        for (String period :
                List.of(
                        "'infinity', '-infinity'",
                        "NULL, now()",
                        "'1000-01-01', '1001-01-01', '1 s'")) {
            assertThat(client.query(call.formatted(period))).isEqualTo("0");
        }
        assertThat(client.query(call.formatted("'-infinity', 'infinity', '1000 years'")))
                .isEqualTo("3");
    }

    @Test
    void committedSchemaChangesAreEvents() {
        Scenario.Connection client = start();
        client.run("BEGIN; DROP TABLE t; ROLLBACK; CREATE TEMP TABLE mine (a int)");
        client.run("CREATE INDEX CONCURRENTLY by_v ON t (v)");
        client.run("DROP INDEX by_v");
        client.run("ALTER TABLE unused ADD b int");
        client.run("CREATE ROLE ann PASSWORD 'secret'");
        assertThat(
                        client.query(
                                "SELECT message || ';' FROM quorate_internal.events WHERE kind = 'ddl' ORDER BY recorded_at"))
                .isEqualTo(
                        "created table public.t, created table public.unused; altered table public.t;"
                                + " created index by_v on table public.t;"
                                + " dropped index by_v on table public.t; altered table public.unused; created role ann;");
    }

    private Scenario.Connection start() {
        Scenario.Connection client = record();
        client.run(
                "BEGIN; CREATE TABLE t (id int PRIMARY KEY, v int); CREATE TABLE unused (id int PRIMARY KEY); COMMIT");
        client.run("INSERT INTO t SELECT i, i FROM generate_series(1, 100) i");
        client.run("ANALYZE t");
        return client;
    }

    /// Records a traced wait for the row of a secret token.
    private Scenario.Connection recordLogins() {
        Scenario.Connection holder = start();
        holder.run("CREATE TABLE login (token text PRIMARY KEY, n int)");
        holder.run("INSERT INTO login VALUES ('s3cret', 0)");
        String update = "UPDATE login SET n = n + 1 WHERE token = 's3cret'";
        holder.run("BEGIN; " + update);
        Scenario.Connection waiter = cluster.connect(2);
        waiter.run("SET tracing = on");
        Promise<String> waiting = waiter.start(update);
        pass(3);
        holder.run("COMMIT");
        cluster.promptly(waiting);
        pass(11);
        return holder;
    }

    /// Returns the functions and views that show the token in any column, as text or in hexadecimal.
    private static List<String> showingToken(Scenario.Connection reader) {
        List<String> sources = new ArrayList<>(WITH_KEYS);
        sources.addAll(
                List.of(
                        STATEMENTS,
                        " FROM quorate_internal.slow_statements ",
                        " FROM quorate_internal.events ",
                        " FROM pg_stat_statements "));
        sources.removeIf(source ->
                reader.query("SELECT count(*)" + source + "r WHERE r::text ~ 's3cret|733363726574'")
                        .equals("0"));
        return sources;
    }

    private Scenario.Connection record() {
        Scenario.Connection client = cluster.connect(1);
        for (Cluster.Node node : cluster.cluster().running()) {
            cluster.world.run(
                    node.env(),
                    () ->
                            cluster.engine(node.id().value())
                                    .startHistory(node.raft().diskReserve()::isLow));
        }
        return client;
    }

    private void waitForRow(Scenario.Connection holder, Scenario.Connection waiter) {
        holder.run("BEGIN; UPDATE t SET v = -v WHERE id = 7");
        Promise<String> waiting = waiter.start("UPDATE t SET v = 0 WHERE id = 7");
        pass(3);
        holder.run("COMMIT");
        cluster.promptly(waiting);
    }

    private long proposalsIn(int seconds) {
        long before = cluster.cluster().everCounted("quorate_raftstore_proposals_total");
        pass(seconds);
        return cluster.cluster().everCounted("quorate_raftstore_proposals_total") - before;
    }

    private static String times(int count, String script) {
        return String.join("; ", Collections.nCopies(count, script));
    }

    private void pass(int seconds) {
        cluster.world.runFor(Duration.ofSeconds(seconds));
    }

    /// A node's files, with a character for each byte.
    private String stored(int node) throws IOException {
        SimDisk disk = cluster.machine(node).disk();
        StringBuilder text = new StringBuilder();
        for (String name : disk.list("history")) {
            try (Disk.DiskFile file = disk.open("history/" + name)) {
                byte[] bytes = new byte[(int) file.size()];
                file.read(ByteBuffer.wrap(bytes), 0);
                text.append(new String(bytes, StandardCharsets.ISO_8859_1));
            }
        }
        return text.toString();
    }
}
