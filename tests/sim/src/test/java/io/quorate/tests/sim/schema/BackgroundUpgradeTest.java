package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.sim.SimDisk;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Partitions in shared storage are converted without a command, beside a running application.
final class BackgroundUpgradeTest {
    private static final String TABLE = "two-partitions";

    /// The copy of each odd row takes as many seconds as the table `pace` says.
    private static final String SLOW_INDEX =
            """
            CREATE TABLE pace AS SELECT 0.0 AS seconds; \
            CREATE FUNCTION slow(id int) RETURNS int IMMUTABLE LANGUAGE sql \
            AS 'SELECT id FROM public.pace, pg_sleep(seconds * (id % 2))'; CREATE INDEX ON p (slow(id))\
            """;

    private static final String CONVERTERS =
            "SELECT pid FROM pg_locks WHERE relation = 'p'::regclass AND mode = 'AccessExclusiveLock'";
    private static final String WARNINGS =
            "SELECT message FROM quorate_internal.events WHERE kind = 'upgrade' AND severity = 'warning'";

    private final Scenario scenario = new Scenario();

    @BeforeEach
    void followHistoryRetention() {
        scenario.followHistoryRetention();
    }

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void writersLoseNothingAndSeeNoError() {
        Connection client = upgraded("dependents");
        List<Connection> writers = Stream.of(1, 2, 3, 1).map(scenario::connect).toList();
        scenario.world.runFor(Duration.ofSeconds(2));
        int rounds = 0;
        for (; !isConverted(client); rounds++) {
            assertThat(rounds).isLessThan(200);
            List<Promise<String>> writes =
                    List.of(
                            writers.get(0)
                                    .start(
                                            "BEGIN; UPDATE p SET n = n + 1 WHERE id = 1; SELECT pg_sleep(0.05); COMMIT"),
                            writers.get(1).start("UPDATE v SET n = n + 1 WHERE id = 2"),
                            writers.get(2)
                                    .startCopy("COPY p_1 FROM STDIN", (100 + rounds) + "\t1\t1\n"),
                            writers.get(3).start("INSERT INTO child VALUES (3, 1)"));
            writes.forEach(write -> assertThat(scenario.promptly(write)).isEmpty());
        }
        assertThat(rounds).isPositive();
        assertThat(client.query("SELECT sum(n) FROM p")).isEqualTo("" + 3 * rounds);
        assertThat(client.query("SELECT sum(n) FROM v")).isEqualTo("" + rounds);
        assertThat(client.query("ADMIN CHECK TABLE p")).isEmpty();
        assertThat(client.query("DELETE FROM p_1 WHERE id = 3")).isEqualTo("ERROR 23503");
        assertThat(client.query("SET ROLE clerk; SELECT count(*) FROM p_0")).isEqualTo("5");
        assertThat(client.query("TABLE p_1")).isEqualTo("ERROR 42501");
    }

    @Test
    void cancelJobStopsAConversionForAWhile() {
        Connection client = upgraded(TABLE);
        client.run(SLOW_INDEX + "; UPDATE pace SET seconds = 5");
        String conversions =
                " FROM quorate_internal.jobs WHERE kind = 'conversion' AND description LIKE 'partitions%'";
        await(() -> !client.query(CONVERTERS).isEmpty());
        client.run("CANCEL JOB " + client.query("SELECT id" + conversions));
        scenario.world.runFor(Duration.ofSeconds(30));
        assertThat(client.query("SELECT description, status" + conversions))
                .isEqualTo("partitions of public.p|canceled");
        assertThat(isConverted(client)).isFalse();
    }

    @Test
    void waitsForAnOldTransactionWithoutALockAndReportsThatOnce() {
        Connection client = upgraded(TABLE);
        Connection old = scenario.connect(1);
        old.run("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE p");
        scenario.world.runFor(Duration.ofSeconds(75));
        assertThat(client.query(CONVERTERS)).isEmpty();
        assertThat(client.query(WARNINGS)).containsOnlyOnce("is busy");
        old.run("UPDATE p SET n = 1; COMMIT");
        await(() -> isConverted(client));
        assertThat(client.query("SELECT sum(n) FROM p")).isEqualTo("10");
    }

    @Test
    void aWriterThatLocksInTheOppositeOrderIsNoDeadlockVictim() {
        Connection client = upgraded(TABLE);
        client.run(
                SLOW_INDEX
                        + "; UPDATE pace SET seconds = 0.1; CREATE TABLE guarded (id int); CREATE POLICY known ON guarded USING (id IN (SELECT id FROM p_0))");
        await(() -> !client.query(CONVERTERS).isEmpty());
        scenario.world.runFor(Duration.ofMillis(200));
        client.run("BEGIN; INSERT INTO guarded VALUES (2); INSERT INTO p VALUES (12, 0); COMMIT");
        assertThat(isConverted(client)).isFalse();
        await(() -> isConverted(client));
    }

    @Test
    void aLongCopyYieldsToAWriterAndSurvivesTheLossOfItsNode() {
        Connection first = upgraded(TABLE);
        first.run(SLOW_INDEX + "; UPDATE pace SET seconds = 2");
        await(() -> !first.query(CONVERTERS).isEmpty());
        assertThat(
                        scenario.within(
                                Duration.ofSeconds(3), first.start("INSERT INTO p VALUES (12, 0)")))
                .isEmpty();
        await(() -> !first.query(CONVERTERS).isEmpty());
        int node = Integer.parseInt(first.query(CONVERTERS)) >> 20;
        Connection survivor = scenario.connect(node % 3 + 1);
        scenario.world.runFor(Duration.ofSeconds(3));
        scenario.machine(node).losePower();
        survivor.run("UPDATE pace SET seconds = 0; INSERT INTO p VALUES (14, 0)");
        await(() -> isConverted(survivor));
        assertThat(survivor.query("ADMIN CHECK TABLE p; SELECT sum(id) FROM p")).isEqualTo("81");
    }

    @Test
    void aFailureIsReportedOnceAndTriedAgainWhenTheTableChanges() {
        Connection client = upgraded(TABLE);
        client.run(
                "CREATE TABLE factor AS SELECT 1 AS n; CREATE FUNCTION f(id int) RETURNS int IMMUTABLE RETURN id * (SELECT n FROM factor); CREATE UNIQUE INDEX broken ON p (k, f(id)); UPDATE factor SET n = 0");
        await(() -> client.query(WARNINGS).contains("23505"));
        // Another attempt would succeed now.
        client.run("UPDATE factor SET n = 1");
        scenario.world.runFor(Duration.ofSeconds(20));
        assertThat(isConverted(client)).isFalse();
        assertThat(client.query(WARNINGS)).contains("public.p").containsOnlyOnce("23505");
        client.run("DROP INDEX broken");
        await(() -> isConverted(client));
    }

    @Test
    void convertsTablesFromTemplatesAndFlashbacks() {
        Connection client = upgraded("template");
        client.run(
                "ALTER SYSTEM SET history_retention = '1h'; DROP TABLE p; CREATE DATABASE copied TEMPLATE model");
        Connection copied = scenario.connect(3, "copied");
        assertThat(isConverted(copied)).isFalse();
        await(() -> isConverted(copied));
        client.run("FLASHBACK TABLE p TO BEFORE DROP");
        assertThat(isConverted(client)).isFalse();
        for (Connection each : List.of(client, copied, scenario.connect(1, "model"))) {
            await(() -> isConverted(each));
            assertThat(each.query("SELECT sum(id) FROM p_1")).isEqualTo("25");
        }
    }

    @Test
    void anOlderSnapshotNeverFindsThePartitionsEmpty() {
        Connection client = upgraded(TABLE);
        client.run("CREATE TABLE other (id int)");
        List<Connection> old = Stream.of(1, 2, 3).map(scenario::connect).toList();
        old.forEach(each -> each.run("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE other"));
        client.run("ADMIN UPGRADE PARTITIONS");
        assertThat(old.get(0).query("SELECT count(*) FROM p_0")).isEqualTo("5");
        assertThat(old.get(1).query("UPDATE p SET n = 1 RETURNING n")).isEqualTo("ERROR 40001");
        assertThat(old.get(2).query("INSERT INTO other SELECT id FROM p_0 RETURNING id"))
                .isEqualTo("ERROR 40001");
    }

    @Test
    void aTableThatMightFillTheDiskIsReported() {
        Connection client = upgraded(TABLE);
        client.run(
                "ALTER TABLE p ADD t text; UPDATE p SET t = (SELECT string_agg(md5(g::text), '') FROM generate_series(1, 3000) g)");
        for (int node = 1; node <= 3; node++) {
            SimDisk disk = scenario.machine(node).disk();
            disk.limitBytes(1L << 40);
            disk.limitBytes(disk.totalBytes() - disk.freeBytes() + 3_000_000);
        }
        await(() -> client.query(WARNINGS).contains("53100"));
        client.run("INSERT INTO p VALUES (12, 0)");
        assertThat(isConverted(client)).isFalse();
    }

    /// The conversion numbers a partition's columns anew, and cannot see the temporary objects of other sessions.
    @Test
    void temporaryObjectsKeepTheirColumns() {
        Connection client = upgraded(TABLE);
        client.run(
                "CREATE TEMP VIEW v AS SELECT id, k FROM p_1; CREATE FUNCTION pg_temp.f() RETURNS bigint RETURN (SELECT sum(id) FROM p_1)");
        String sums = "SELECT sum(id), pg_temp.f() FROM v";
        assertThat(client.query("BEGIN; ALTER TABLE p DETACH PARTITION p_1; " + sums))
                .isEqualTo("25|25");
        client.run("ROLLBACK");
        assertThat(isConverted(client)).isFalse();
        await(() -> isConverted(client));
        assertThat(client.query(sums)).isEqualTo("25|25");
        assertThat(client.query("ALTER TABLE p RENAME id TO key; " + sums)).isEqualTo("25|25");
        client.run("ALTER VIEW v RENAME TO w; DELETE FROM w WHERE id = 1");
        assertThat(client.query("SELECT sum(key) FROM p_1")).isEqualTo("24");
    }

    @Test
    void thePastStaysReadable() {
        Connection client = upgraded(TABLE);
        client.run("ALTER SYSTEM SET history_retention = '1h'");
        String past = " AS OF SYSTEM TIME '" + client.query("SELECT now()::text") + "'";
        await(() -> isConverted(client));
        client.run("DELETE FROM p");
        assertThat(client.query("SELECT sum(id) FROM p_1" + past)).isEqualTo("25");
        client.run("FLASHBACK TABLE p" + past + " RENAME TO q");
        assertThat(client.query("SELECT sum(id) FROM q_1")).isEqualTo("25");
    }

    /// A table without partitions does not prevent CREATE PUBLICATION.
    @Test
    void aPublishedTableIsLeftToTheCommandWhichStreamsNoRowAgain() {
        Connection client = upgraded("published");
        client.run("SELECT pg_create_logical_replication_slot('s', 'pgoutput')");
        await(() -> client.query(WARNINGS).contains("55000"));
        client.run("ADMIN UPGRADE PARTITIONS; INSERT INTO p VALUES (2)");
        assertThat(client.query("SELECT tablename FROM pg_publication_tables")).isEqualTo("p");
        assertThat(
                        client.query(
                                "SELECT count(*) FROM pg_logical_slot_get_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', 'everything') WHERE chr(get_byte(data, 0)) = 'I'"))
                .isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"FULL", "USING INDEX by_k"})
    void publishedPartitionsKeepTheReplicaIdentityOfTheirTable(String identity) {
        Connection client = upgraded("published");
        client.run("ALTER TABLE p DROP CONSTRAINT p_pkey; CREATE UNIQUE INDEX by_k ON p (k)");
        client.run("ALTER TABLE p REPLICA IDENTITY " + identity);
        assertThat(client.query("UPDATE p SET k = 2 RETURNING k")).isEqualTo("2");
        assertThat(isConverted(client)).isFalse();
        client.run("CREATE INDEX ON p_1 (k)");
        assertThat(client.query("UPDATE p SET k = 3 RETURNING k")).isEqualTo("3");
    }

    private Connection upgraded(String oldData) {
        scenario.startWith(oldData);
        scenario.upgrade();
        return scenario.connect(2);
    }

    private static boolean isConverted(Connection client) {
        return client.query("EXPLAIN TABLE p").contains("p_1");
    }

    private void await(BooleanSupplier condition) {
        for (int looks = 0; !condition.getAsBoolean(); looks++) {
            assertThat(looks).as("looks at the condition").isLessThan(400);
            scenario.world.runFor(Duration.ofMillis(150));
        }
    }
}
