package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The upgrade mends or names the data that a corrected built-in has outdated. The function `f`
/// stands for that built-in: it is replaced before the upgrade.
final class OutdatedDataTest {
    private static final String FUNCTION =
            "CREATE OR REPLACE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN %s;END'";
    private static final String CORRECTION = FUNCTION.formatted("n + 100");
    private static final String EVENTS =
            "SELECT message FROM quorate_internal.events WHERE kind = 'upgrade'";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void onlyIndexesThatDifferAreRebuiltAndNoTableIsReadTwice() {
        Connection client =
                upgradedAfter(
                        """
                        CREATE EXTENSION btree_gin; CREATE EXTENSION btree_gist; \
                        CREATE TABLE t (id int PRIMARY KEY, n int CHECK (n > 0), EXCLUDE USING gist (f(id) WITH =)); \
                        INSERT INTO t SELECT g, g FROM generate_series(1, 40) g; ALTER TABLE t SPLIT AT (20); \
                        CREATE UNIQUE INDEX "by f" ON t (f(n)); CREATE INDEX partial ON t (n) WHERE f(n) > 30; \
                        CREATE INDEX inverted ON t USING gin (f(n)); CREATE INDEX fitting ON t ((n * 2)); \
                        CREATE MATERIALIZED VIEW m AS TABLE t; CREATE INDEX of_view ON m (f(n)); \
                        CREATE TABLE p (id int, n int) PARTITION BY HASH (id); CREATE INDEX ON p (f(n)); \
                        CREATE TABLE part PARTITION OF p FOR VALUES WITH (MODULUS 1, REMAINDER 0); INSERT INTO p TABLE t; \
                        CREATE ROLE keeper; ALTER TABLE t OWNER TO keeper, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; \
                        """
                                + CORRECTION);
        scenario.world.runFor(Duration.ofSeconds(20));

        client.run("ADMIN CHECK TABLE t; ADMIN CHECK TABLE m; ADMIN CHECK TABLE p");
        assertThat(client.query(EVENTS))
                .contains(
                        "public.\"by f\"",
                        "partial",
                        "inverted",
                        "t_f_excl",
                        "of_view",
                        "part_f_idx")
                .doesNotContain("fitting");
        assertThat(client.query("EXPLAIN SELECT id FROM t WHERE f(n) = 107")).contains("by f");
        assertThat(client.query("SELECT id FROM t WHERE f(n) = 107")).isEqualTo("7");
        assertThat(client.query("INSERT INTO t VALUES (41, 7)")).isEqualTo("ERROR 23505");
        assertThat(problems()).isEmpty();

        // A restart empties the list of jobs.
        scenario.upgrade();
        scenario.world.runFor(Duration.ofSeconds(10));
        assertThat(scenario.connect(1).query("SELECT description FROM quorate_internal.jobs"))
                .doesNotContain("computed data");
    }

    @Test
    void duplicatesAreNamedAndTheirIndexIsRebuiltOnceTheyAreGone() {
        Connection client =
                upgradedAfter(
                        """
                        CREATE SCHEMA "my app"; CREATE TABLE "my app".t (owner int, n int); \
                        CREATE UNIQUE INDEX u ON "my app".t (owner, f(n)) WHERE n < 9; \
                        INSERT INTO "my app".t VALUES (1, 1), (1, 2), (NULL, 3), (NULL, 3), (1, 9), (1, 9); \
                        %s; INSERT INTO "my app".t VALUES (1, 1)\
                        """
                                .formatted(CORRECTION));
        List<String> statements = statementsOf(awaitProblems(1).getFirst());
        String lookup =
                "SELECT count(*) FROM \"my app\".t WHERE owner = 1 AND f(n) = 101 AND n < 9";

        assertThat(client.query("SHOW NODES"))
                .contains("in database quorate, unique index \"my app\".u has admitted duplicates");
        assertThat(client.query(lookup)).isEqualTo("2");
        assertThat(client.query("SELECT count(*) FROM \"my app\".t")).isEqualTo("7");
        assertThat(client.query("SET search_path = ''; " + statements.getFirst()))
                .isEqualTo("1|101|2");

        client.run(statements.getLast() + "; RESET search_path");
        awaitProblems(0);
        client.run("ADMIN CHECK TABLE \"my app\".t");
        assertThat(client.query("SELECT count(*) FROM \"my app\".t")).isEqualTo("6");
        assertThat(client.query("EXPLAIN " + lookup)).contains("using u");
    }

    @Test
    void storedValuesThatNoLongerFitAreNamedAndStayUntilTheyAreMended() {
        Connection client =
                upgradedAfter(
                        """
                        CREATE TABLE t (n int, "G" numeric(5, 1) GENERATED ALWAYS AS (f(n) / 3.0) STORED, \
                          fitting numeric(5, 1) GENERATED ALWAYS AS (n / 3.0) STORED, \
                          CONSTRAINT small CHECK (f(n) < 102), CONSTRAINT positive CHECK (f(n) > 0)); \
                        INSERT INTO t VALUES (1), (2), (NULL); \
                        CREATE TABLE p (n int) PARTITION BY RANGE (f(n)); CREATE TABLE high PARTITION OF p DEFAULT; \
                        CREATE TABLE low PARTITION OF p FOR VALUES FROM (0) TO (50); INSERT INTO p VALUES (1), (60); \
                        """
                                + CORRECTION);
        List<String> problems = awaitProblems(3);

        assertThat(problems.get(0)).contains("stored column \"G\" of table public.t");
        assertThat(problems.get(1)).contains("violate its check small");
        assertThat(problems.get(2)).contains("partition public.low holds rows");
        assertThat(client.query("SELECT sum(\"G\") FROM t")).isEqualTo("1.0");
        assertThat(client.query(statementsOf(problems.get(1)).getFirst())).isEqualTo("2|0.7|0.7");

        client.run(statementsOf(problems.get(1)).getLast());
        statementsOf(problems.get(0)).forEach(client::run);
        client.run("DELETE FROM low; INSERT INTO p VALUES (1)");
        awaitProblems(0);
        client.run("ADMIN CHECK TABLE t; ADMIN CHECK TABLE p");
        assertThat(client.query("SELECT sum(\"G\") FROM t")).isEqualTo("67.7");
    }

    @Test
    void duplicatesBehindAStoredColumnAreRemovedBeforeItIsRecomputed() {
        Connection client =
                upgradedAfter(
                        """
                        CREATE TYPE size AS ENUM ('any'); \
                        CREATE TABLE t (n int, h numeric(5) GENERATED ALWAYS AS (f(n) / 2.0) STORED, \
                          s size GENERATED ALWAYS AS ('any') STORED, UNIQUE (h, s), UNIQUE (h, n)); \
                        INSERT INTO t VALUES (1), (3), (5); %s; INSERT INTO t VALUES (2), (4)\
                        """
                                .formatted(CORRECTION));
        List<String> problems = awaitProblems(2);

        assertThat(problems.getFirst()).contains("unique index public.t_h_s_key");
        problems.forEach(problem -> statementsOf(problem).forEach(client::run));
        awaitProblems(0);
        assertThat(client.query("SELECT h FROM t ORDER BY h")).isEqualTo("51 52 53");
    }

    @Test
    void aConflictUnderAnExclusionConstraintIsNamed() {
        Connection client =
                upgradedAfter(
                        "CREATE TABLE t (n int, EXCLUDE (f(n) WITH =)); INSERT INTO t VALUES (1), (2); "
                                + FUNCTION.formatted("1"));
        String problem = awaitProblems(1).getFirst();

        assertThat(client.query(statementsOf(problem).getFirst())).isEqualTo("ERROR 23P01");
        client.run("DELETE FROM t WHERE n = 2; " + statementsOf(problem).getFirst());
        awaitProblems(0);
    }

    @Test
    void whatDependsOnTheApplicationsSessionIsLeftAsItIs() {
        String berlin = "SET TimeZone = 'Europe/Berlin'; ";
        Connection client =
                upgradedAfter(
                        berlin
                                + """
                                CREATE FUNCTION hour(t timestamptz) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT extract(hour FROM t)::int'; \
                                CREATE TABLE t (at timestamptz CHECK (hour(at) = 9), h int GENERATED ALWAYS AS (hour(at)) STORED, \
                                  ends timestamptz CHECK (ends > now() + interval '1 second')); \
                                CREATE INDEX by_hour ON t (hour(at)); CREATE INDEX failing ON t (f(h)); \
                                INSERT INTO t (at, ends) VALUES ('2020-01-01 09:00', now() + interval '2 seconds'); \
                                """
                                + FUNCTION.formatted("n / 0"));
        scenario.world.runFor(Duration.ofSeconds(20));

        assertThat(problems()).isEmpty();
        assertThat(client.query(berlin + "EXPLAIN SELECT h FROM t WHERE hour(at) = 9"))
                .contains("by_hour");
        assertThat(client.query("SELECT h FROM t WHERE hour(at) = 9")).isEqualTo("9");
        assertThat(client.query(EVENTS))
                .contains(
                        "index by_hour of table public.t was not checked, because its function depends",
                        "column h of",
                        "check t_at_check of",
                        "index failing of table public.t was not checked, because its expression fails with SQLSTATE 22012")
                .doesNotContain("rebuilt");
    }

    @Test
    void aFunctionThatReadsTheSessionOrTheClockProvesNothing() {
        String settings =
                "SET app.key = 'k'; SET default_text_search_config = simple; SET search_path = app; ";
        Connection client =
                upgradedAfter(
                        """
                        CREATE SCHEMA app; %s\
                        CREATE FUNCTION keyed(t text) RETURNS text IMMUTABLE RETURN current_setting('app.key', true) || t; \
                        CREATE FUNCTION words(t text) RETURNS tsvector IMMUTABLE LANGUAGE sql AS 'SELECT to_tsvector(t)'; \
                        CREATE FUNCTION stamp(t text) RETURNS timestamptz IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN now();END'; \
                        CREATE FUNCTION f(n int) RETURNS int IMMUTABLE RETURN -n; \
                        CREATE FUNCTION outer_f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN f(n);END'; \
                        CREATE TABLE t (n int, s text, at timestamptz GENERATED ALWAYS AS (stamp(s)) STORED); \
                        CREATE UNIQUE INDEX ON t (keyed(s)); CREATE INDEX ON t USING gin (words(s)); \
                        CREATE INDEX ON t (outer_f(n)); INSERT INTO t VALUES (1, 'the cats')\
                        """
                                .formatted(settings));
        scenario.world.runFor(Duration.ofSeconds(20));

        client.run(settings);
        assertThat(client.query("SELECT n FROM t WHERE keyed(s) = 'kthe cats'")).isEqualTo("1");
        assertThat(client.query("SELECT n FROM t WHERE words(s) @@ 'cats'")).isEqualTo("1");
        assertThat(client.query("SELECT n FROM t WHERE outer_f(n) = -1")).isEqualTo("1");
        assertThat(problems()).isEmpty();
        assertThat(client.query(EVENTS)).contains("column at of table app.t was not checked");
    }

    @Test
    void entriesThatClientsInDifferentZonesHaveLeftAreRemoved() {
        Connection client =
                upgradedAfter(
                        """
                        CREATE FUNCTION day(t timestamptz) RETURNS date IMMUTABLE LANGUAGE sql AS 'SELECT t::date'; \
                        CREATE TABLE t (id int PRIMARY KEY, person int, at timestamptz); CREATE TABLE p (LIKE t INCLUDING ALL); \
                        CREATE INDEX ON t (person, day(at)); CREATE INDEX ON p (person, day(at)) WHERE id > 0; \
                        SET TimeZone = 'Asia/Tokyo'; INSERT INTO t SELECT g, g, '2020-01-01 02:00' FROM generate_series(1, 3) g; \
                        INSERT INTO p TABLE t; SET TimeZone = 'UTC'; UPDATE t SET person = 900 WHERE id = 2; DELETE FROM p WHERE id = 2\
                        """);
        scenario.world.runFor(Duration.ofSeconds(20));

        assertThat(client.query("SELECT count(*) FROM t WHERE person > 0")).isEqualTo("3");
        assertThat(client.query("SELECT count(*) FROM p WHERE person > 0 AND id > 0"))
                .isEqualTo("2");
        client.run("ADMIN CHECK TABLE t; ADMIN CHECK TABLE p");
    }

    @Test
    void queriesAvoidAnIndexOnTheTextOfFloatsUntilItIsChecked() {
        String plan = "EXPLAIN SELECT v FROM %s WHERE v::text = '1'";
        Connection old = atVersion5();
        old.run(
                "CREATE TABLE t (v real); CREATE INDEX by_text ON t ((v::text)); CREATE INDEX doubled ON t ((v * 2)); "
                        + "CREATE TABLE recent (v real PRIMARY KEY); CREATE INDEX by_recent_text ON recent ((v::text))");
        assertThat(old.query(plan.formatted("t"))).doesNotContain("by_text");
        assertThat(old.query(plan.formatted("recent"))).contains("by_recent_text");
        assertThat(old.query("EXPLAIN SELECT v FROM t WHERE v * 2 = 1")).contains("doubled");

        Connection client = upgraded();
        scenario.world.runFor(Duration.ofSeconds(10));
        assertThat(client.query(plan.formatted("t"))).contains("by_text");
    }

    @Test
    void aRebuildWaitsForAnOpenWriterAndSurvivesTheLossOfItsNode() {
        Connection writer =
                upgradedAfter(
                        "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1); CREATE INDEX ON t (f(n)); "
                                + CORRECTION);
        String lookup = "SELECT id FROM t WHERE f(n) = 101";
        writer.run("BEGIN; INSERT INTO t VALUES (2, 2)");
        scenario.world.runFor(Duration.ofSeconds(20));

        Connection other = connect(3);
        assertThat(other.query("SELECT count(*) FROM pg_index WHERE NOT indisvalid"))
                .isEqualTo("1");
        assertThat(other.query(lookup)).isEqualTo("1");
        Promise<String> insert = other.start("INSERT INTO t VALUES (3, 3)");
        assertThat(scenario.promptly(insert)).isEmpty();

        for (int node = 1; node <= 3; node++) {
            scenario.cluster().losePowerAndRestart(new NodeId(node));
        }
        scenario.world.runFor(Duration.ofMinutes(1));
        Connection client = connect(1);
        client.run("ADMIN CHECK TABLE t");
        assertThat(client.query("EXPLAIN " + lookup)).contains("t_f_idx");
        assertThat(client.query("SELECT count(*) FROM pg_index WHERE indrelid = 't'::regclass"))
                .isEqualTo("2");
        assertThat(problems()).isEmpty();
    }

    private Connection atVersion5() {
        scenario.startAs(new VersionRange(5, 5));
        Connection client = connect(2);
        client.run(FUNCTION.formatted("n"));
        return client;
    }

    private Connection upgradedAfter(String script) {
        atVersion5().run(script);
        return upgraded();
    }

    private Connection upgraded() {
        scenario.upgrade();
        return connect(2);
    }

    private Connection connect(int node) {
        Connection client = scenario.connect(node);
        client.run("SET enable_seqscan = off");
        return client;
    }

    private List<String> problems() {
        return scenario.engine(2).upgradeProblems();
    }

    private List<String> awaitProblems(int count) {
        scenario.world.runUntil(() -> problems().size() == count, LIMIT);
        assertThat(problems()).hasSize(count);
        return problems();
    }

    private static List<String> statementsOf(String problem) {
        return Pattern.compile("`(.*?)`")
                .matcher(problem)
                .results()
                .map(each -> each.group(1))
                .toList();
    }
}
