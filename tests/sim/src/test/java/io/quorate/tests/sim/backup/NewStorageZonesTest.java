package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.PartialRestore.Selection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// No store outside the `replica_zones` of a table ever holds its rows, however they reach new
/// storage. The first three nodes, which have all regions at first, are outside the zones.
final class NewStorageZonesTest {
    private static final String EU = " WITH (replica_zones = eu) ";

    /// The value is computed, so that no statement's text in the catalog has it.
    private static final String ROWS =
            " SELECT id, upper('%s') || id AS name FROM generate_series(1, 40) id"
                    .formatted(ZoneWatch.MARKER_IN_SQL);

    private static final String KEEP_HISTORY = "ALTER SYSTEM SET history_retention = 600";

    @TempDir private Path directory = Path.of("");

    @Test
    void everyStatementWritesNewStorageInsideTheZones() {
        try (ZoneWatch zones = new ZoneWatch(1)) {
            zones.run(KEEP_HISTORY);
            Stream.of(
                            "CREATE TABLE a (id int PRIMARY KEY, name text)" + EU,
                            "INSERT INTO a" + ROWS,
                            "BEGIN; TRUNCATE a; INSERT INTO a" + ROWS + "; COMMIT",
                            "ALTER TABLE a ALTER id TYPE bigint",
                            "CREATE INDEX by_name ON a (name)",
                            "REINDEX TABLE a",
                            "CREATE INDEX CONCURRENTLY ON a ((name || id))",
                            "REINDEX INDEX CONCURRENTLY by_name",
                            "BEGIN ISOLATION LEVEL REPEATABLE READ; CREATE INDEX ON a (name, id); COMMIT",
                            "CREATE TABLE b" + EU + "AS" + ROWS,
                            "ALTER TABLE b ADD UNIQUE (name) DEFERRABLE, ADD PRIMARY KEY (id)",
                            "CREATE MATERIALIZED VIEW m" + EU + "AS TABLE a",
                            "REFRESH MATERIALIZED VIEW m",
                            "CREATE TABLE p (id int, name text) PARTITION BY HASH (id)" + EU,
                            "BEGIN; CREATE TABLE p0 PARTITION OF p FOR VALUES WITH (MODULUS 1, REMAINDER 0); INSERT INTO p TABLE a; COMMIT",
                            "BEGIN; CREATE TABLE late (id int, name text); ALTER TABLE late SET (replica_zones = eu); INSERT INTO late TABLE a; COMMIT",
                            "CREATE FUNCTION refill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO late TABLE a;RETURN NULL;END'",
                            "CREATE TRIGGER refill AFTER TRUNCATE ON late EXECUTE FUNCTION refill(); TRUNCATE late",
                            "BEGIN; CREATE TABLE undone" + EU + "AS TABLE a; ROLLBACK",
                            "TRUNCATE p; FLASHBACK TABLE p TO BEFORE TRUNCATE",
                            "TRUNCATE b; FLASHBACK TABLE b TO BEFORE TRUNCATE RENAME TO c")
                    .forEach(zones::runApart);

            for (String table : List.of("a", "c", "m", "p", "late")) {
                assertThat(zones.run("SELECT count(*) FROM " + table)).containsExactly("40");
            }
            zones.assertRowsAreInside();
        }
    }

    @Test
    void aLoadThatIsSplitAndScatteredStaysInside() {
        try (ZoneWatch zones = new ZoneWatch(6)) {
            zones.run("CREATE TABLE big (id int PRIMARY KEY, name text, filler text)" + EU);
            zones.run(
                    "INSERT INTO big SELECT row_number() OVER (), name, repeat('x', 4000) FROM generate_series(1, 20), ("
                            + ROWS
                            + ") AS marked");

            zones.runApart("ALTER TABLE big ALTER id TYPE bigint");

            assertThat(zones.run("SHOW REGIONS FROM TABLE big")).hasSizeGreaterThan(1);
            zones.assertRowsAreInside();
        }
    }

    @Test
    void theRowsOfASmallDroppedTableStayInside() {
        try (ZoneWatch zones = new ZoneWatch(7)) {
            zones.run(KEEP_HISTORY);
            zones.run("CREATE TABLE dropped (id int, name text)" + EU);
            zones.run("INSERT INTO dropped" + ROWS);
            zones.runApart("CREATE TABLE kept" + EU + "AS SELECT 1");

            zones.run("DROP TABLE dropped");

            zones.pass(Duration.ofSeconds(65));
            zones.assertRowsAreInside();
        }
    }

    @Test
    void copiesOfADatabaseKeepItsRuleFromTheirFirstByte() {
        try (ZoneWatch zones = new ZoneWatch(2)) {
            zones.run(KEEP_HISTORY);
            zones.run("CREATE DATABASE shop; ALTER DATABASE shop SET replica_zones = eu");
            zones.run("shop", "CREATE TABLE a AS" + ROWS + "; CREATE INDEX ON a (name)");
            zones.run("shop", "SELECT lo_from_bytea(0, name::bytea) FROM a LIMIT 1");

            zones.runApart("CREATE DATABASE copy TEMPLATE shop");
            String now = zones.run("SELECT txid_current()").getFirst();
            zones.runApart("FLASHBACK DATABASE shop AS OF SYSTEM TIME " + now + " RENAME TO past");
            BackupCluster cluster = zones.cluster();
            cluster.client(() -> cluster.backup(directory, false, Duration.ZERO));
            zones.moveAway();
            cluster.client(() -> {
                cluster.restorePart(directory, null, new Selection("shop", null, "restored", null));
                return true;
            });

            for (String database : List.of("copy", "past", "restored")) {
                assertThat(zones.run(database, "SHOW replica_zones; SELECT count(*) FROM a"))
                        .containsExactly("eu", "40");
            }
            zones.assertRowsAreInside();
        }
        try (ZoneWatch zones = new ZoneWatch(3)) {
            zones.cluster().client(() -> zones.cluster().restore(directory, null));

            assertThat(zones.run("shop", "SELECT count(*) FROM a")).containsExactly("40");
            zones.assertRowsAreInside();
        }
    }

    @Test
    void aRestoreLiftsOnlyUnmetRulesAndOnlyIfItIsToldTo() {
        String rules =
                "SELECT database, table_name, replicas, replica_zones FROM quorate_internal.placement ORDER BY 1, 2";
        List<String> original;
        try (ZoneWatch zones = new ZoneWatch(13)) {
            zones.run("CREATE DATABASE shop; ALTER DATABASE shop SET replica_zones = eu");
            zones.run("shop", "CREATE TABLE inherits AS" + ROWS);
            zones.run("CREATE TABLE own" + EU + "AS" + ROWS);
            zones.run(
                    "CREATE TABLE wide WITH (replicas = 5, replica_zones = 'eu,us,zone0') AS SELECT 1");
            zones.run("ALTER DATABASE template1 SET replica_zones = eu");
            zones.run("template1", "SELECT lo_from_bytea(0, name::bytea) FROM (" + ROWS + ") r");
            zones.run("ALTER SYSTEM SET replica_zones = 'ap, eu, us'");
            original = zones.run(rules);
            BackupCluster cluster = zones.cluster();
            cluster.client(() -> cluster.backup(directory, false, Duration.ZERO));

            // A table does not lose the zones of its database by returning to another.
            cluster.client(() -> {
                cluster.restorePart(
                        directory, null, new Selection("shop", "inherits", null, "postgres"));
                return true;
            });
            assertThat(zones.run(rules)).contains("postgres inherits 3 eu");
            zones.assertRowsAreInside();
        }
        try (ZoneWatch zones = new ZoneWatch(14)) {
            zones.cluster().liftsRules = true;
            zones.cluster().client(() -> zones.cluster().restore(directory, null));
            assertThat(zones.run(rules)).isEqualTo(original);
            zones.assertRowsAreInside();
        }
        // These three nodes are in zone0.
        try (BackupCluster other = new BackupCluster(1, 1)) {
            Selection shop = new Selection("shop", null, "copy", null);
            other.client(() -> {
                assertUnmet(() -> other.restore(directory, null));
                assertUnmet(() -> other.restorePart(directory, null, shop));
                assertUnmet(() ->
                        other.restorePart(
                                directory, null, new Selection("quorate", "own", null, null)));
                assertThat(other.sql(rules)).hasSize(1);

                other.liftsRules = true;
                other.restore(directory, null);
                other.restorePart(directory, null, shop);
                assertThat(other.sql(rules))
                        .containsExactly(
                                "copy inherits 3 null",
                                "quorate own 3 null",
                                "quorate wide 3 eu,us,zone0",
                                "shop inherits 3 null",
                                "null null 3 null");
                assertThat(other.sql(0, "copy", "SELECT count(*) FROM inherits"))
                        .containsExactly("40");
                return true;
            });
            assertThat(other.output)
                    .contains(
                            "if it is restored, table \"own\" loses replica_zones = 'eu'",
                            "if it is restored, table \"wide\" gets 3 replicas instead of 5");
        }
    }

    private static void assertUnmet(ThrowingCallable restore) {
        assertThatThrownBy(restore)
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        error ->
                                assertThat(error.code())
                                        .isEqualTo(ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE))
                .hasMessageContaining("cannot be met");
    }

    @Test
    void droppedRowsStayInsideAfterTheLastRuleIsGone() {
        try (ZoneWatch zones = new ZoneWatch(10)) {
            zones.run(KEEP_HISTORY);
            zones.run("CREATE TABLE dropped" + EU + "AS" + ROWS);

            zones.run("DROP TABLE dropped");

            zones.pass(Duration.ofSeconds(75));
            zones.run("FLASHBACK TABLE dropped TO BEFORE DROP");
            assertThat(zones.claims()).noneMatch(claim -> claim.contains("EXACT"));
            zones.assertRowsAreInside();
        }
    }

    @Test
    void temporaryTablesHaveTheRuleOfTheirDatabase() {
        try (ZoneWatch zones = new ZoneWatch(11)) {
            zones.run("CREATE DATABASE shop; ALTER DATABASE shop SET replica_zones = eu");
            String create = "CREATE TEMP TABLE a (id int, name text)";
            String insert = "; INSERT INTO a" + ROWS;
            for (String script :
                    List.of(
                            "CREATE TEMP TABLE a AS"
                                    + ROWS
                                    + "; ALTER TABLE a ALTER id TYPE bigint",
                            create + " ON COMMIT DELETE ROWS" + insert + insert,
                            create
                                    + " PARTITION BY HASH (id); CREATE TEMP TABLE a0 PARTITION OF a FOR VALUES WITH (MODULUS 1, REMAINDER 0)"
                                    + insert,
                            // The empty table outlasts the safe point.
                            create + "; SELECT pg_sleep(15)" + insert,
                            create + insert + "; CREATE INDEX ON a (name); TRUNCATE a" + insert)) {
                zones.moveAway();
                zones.run("shop", script);
            }
            zones.run("shop", "CREATE TABLE kept AS" + ROWS);
            zones.assertRowsAreInside();

            zones.pass(Duration.ofSeconds(65));
            assertThat(zones.claims()).isEmpty();
        }
    }

    @Test
    void statisticsHoldNoValuesOfConfinedRows() {
        try (ZoneWatch zones = new ZoneWatch(12)) {
            String sampled =
                    "SELECT DISTINCT tablename FROM pg_stats WHERE histogram_bounds IS NOT NULL";
            zones.run("CREATE TABLE a" + EU + "AS" + ROWS + "; ANALYZE a");
            zones.run("BEGIN; CREATE TABLE b" + EU + "AS" + ROWS + "; ANALYZE b; COMMIT");
            zones.run("CREATE TABLE free AS SELECT generate_series(1, 40); ANALYZE free");
            assertThat(zones.run(sampled)).containsExactly("free");

            zones.run("ALTER TABLE free SET (replica_zones = eu)");

            assertThat(zones.run(sampled)).isEmpty();
            assertThat(zones.run("SELECT reltuples::int FROM pg_class WHERE relname = 'a'"))
                    .containsExactly("40");
            zones.assertRowsAreInside();
        }
    }

    @Test
    void aRuleThatWasRolledBackToASavepointPlacesNoRows() {
        try (ZoneWatch zones = new ZoneWatch(8)) {
            String undone =
                    "; SAVEPOINT s; ALTER TABLE %s SET (replica_zones = 'us,ap'); ROLLBACK TO s; ";
            zones.run(
                    "BEGIN; CREATE TABLE a (id int PRIMARY KEY, name text)"
                            + EU
                            + undone.formatted("a")
                            + ("INSERT INTO a" + ROWS + "; COMMIT"));
            zones.run(
                    "BEGIN; CREATE TABLE b (id int, name text)"
                            + EU
                            + ("; INSERT INTO b" + ROWS)
                            + undone.formatted("b")
                            + "COMMIT");
            zones.assertRowsAreInside();
        }
    }

    @Test
    void newStorageStaysInsideWhileANodeOfTheZonesIsDown() {
        try (ZoneWatch zones = new ZoneWatch(9)) {
            zones.run("CREATE TABLE a" + EU + "AS" + ROWS);
            zones.kill(6);

            zones.runApart("BEGIN; TRUNCATE a; INSERT INTO a" + ROWS + "; COMMIT");
            zones.runApart("CREATE INDEX ON a (name)");
            zones.assertRowsAreInside();

            // The node gets its replicas when it returns, and then makes up for another.
            zones.restart(6);
            zones.pass(Duration.ofSeconds(20));
            zones.kill(5);
            assertThat(zones.run("SELECT count(*) FROM a")).containsExactly("40");
            zones.assertRowsAreInside();
        }
    }

    @Test
    void onlyAMissingMajorityInTheZonesStopsAStatement() {
        try (ZoneWatch zones = new ZoneWatch(4)) {
            zones.kill(3);
            zones.run("CREATE TABLE a" + EU + "AS" + ROWS);
            zones.moveAway();
            zones.restart(3);
            zones.kill(5);
            zones.kill(6);

            String create = "CREATE TABLE b" + EU + "AS" + ROWS;
            assertFails(zones, "SET statement_timeout = '2s'; " + create, ErrorCode.QUERY_CANCELED);
            assertFails(zones, create, ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE);
            zones.restart(5);
            assertThat(zones.run("SELECT count(*) FROM a")).containsExactly("40");
            zones.assertRowsAreInside();
        }
    }

    @Test
    void onlyTheFirstOfManyTablesWaitsAndNoClaimRemains() {
        try (ZoneWatch zones = new ZoneWatch(5)) {
            assertThat(zones.timeOf("CREATE TABLE free AS SELECT 1"))
                    .isLessThan(Duration.ofMillis(500));
            assertThat(zones.claims()).isEmpty();

            assertThat(zones.timeOf("CREATE TABLE first" + EU + "AS" + ROWS))
                    .isLessThan(Duration.ofMillis(6_500));
            for (int i = 0; i < 10; i++) {
                assertThat(zones.timeOf("CREATE TABLE next" + i + EU + "AS" + ROWS))
                        .isLessThan(Duration.ofMillis(500));
            }
            zones.run("BEGIN; CREATE TABLE undone" + EU + "AS" + ROWS + "; ROLLBACK");
            zones.run("DROP TABLE next9; ALTER SYSTEM RESET ALL");
            assertThat(zones.claims()).hasSize(3);
            assertThat(zones.run("SELECT count(*) FROM pg_file_settings")).containsExactly("0");

            zones.pass(Duration.ofSeconds(65));
            assertThat(zones.claims()).isEmpty();
            zones.run("CREATE TABLE later AS SELECT 1");
            zones.assertRowsAreInside();
        }
    }

    private static void assertFails(ZoneWatch zones, String script, ErrorCode code) {
        assertThatThrownBy(() -> zones.run(QuorateSql.DATABASE, script))
                .isInstanceOfSatisfying(
                        QuorateException.class, error -> assertThat(error.code()).isEqualTo(code));
    }
}
