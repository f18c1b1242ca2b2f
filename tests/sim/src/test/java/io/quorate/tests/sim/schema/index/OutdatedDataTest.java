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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The upgrade mends or names the data that a corrected built-in has outdated. The text of floats
/// under [#OLD_TEXT] stands for the results of an earlier release.
final class OutdatedDataTest {
    private static final String FUNCTION =
            "CREATE OR REPLACE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN %s;END'";

    /// Prints the `real` 1.125 as 1.1.
    private static final String OLD_TEXT = "SET extra_float_digits = -4; ";

    private static final String NEW_TEXT = "RESET extra_float_digits; ";
    private static final String UNFIT_ROWS =
            OLD_TEXT
                    + """
                    CREATE TABLE t (n real, "G" numeric(5, 1) GENERATED ALWAYS AS (length(n::text) / 3.0) STORED, \
                      fitting numeric(5, 1) GENERATED ALWAYS AS (n / 3.0) STORED, \
                      CONSTRAINT short CHECK (length(n::text) < 4), CONSTRAINT filled CHECK (length(n::text) > 0)); \
                    INSERT INTO t VALUES (1.125), (2), (NULL); \
                    CREATE TABLE p (n real) PARTITION BY RANGE (length(n::text)); CREATE TABLE high PARTITION OF p DEFAULT; \
                    CREATE TABLE low PARTITION OF p FOR VALUES FROM (0) TO (4); INSERT INTO p VALUES (1.125), (60)\
                    """;
    private static final String HOURS =
            """
            CREATE FUNCTION hour_of(t timestamptz) RETURNS timestamptz IMMUTABLE LANGUAGE sql AS $$SELECT date_trunc('hour', t)$$; \
            CREATE TABLE t (id int PRIMARY KEY, at timestamptz); CREATE UNIQUE INDEX by_hour ON t (hour_of(at)); \
            INSERT INTO t VALUES (1, '2020-01-01 10:40'), (2, '2020-01-01 11:10'), (3, '2020-01-01 15:00')\
            """;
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
                        OLD_TEXT
                                + """
                                CREATE EXTENSION btree_gin; CREATE EXTENSION btree_gist; \
                                CREATE TABLE t (id int, n real CHECK (n > 0)); ALTER TABLE t ADD PRIMARY KEY (id); \
                                INSERT INTO t SELECT g, g + 0.125 FROM generate_series(1, 40) g; ALTER TABLE t SPLIT AT (20); \
                                ALTER TABLE t ADD CONSTRAINT apart EXCLUDE USING gist ((n::text) WITH =); \
                                CREATE UNIQUE INDEX "by text" ON t ((n::text)); CREATE INDEX partial ON t (n) WHERE n::text LIKE '%.125'; \
                                CREATE INDEX inverted ON t USING gin ((n::text)); CREATE INDEX fitting ON t ((n * 2)); \
                                CREATE MATERIALIZED VIEW m AS TABLE t; CREATE INDEX of_view ON m ((n::text)); \
                                CREATE TABLE p (id int, n real) PARTITION BY HASH (id); CREATE INDEX ON p (md5(n::text)); \
                                CREATE TABLE part PARTITION OF p FOR VALUES WITH (MODULUS 1, REMAINDER 0); INSERT INTO p TABLE t; \
                                CREATE ROLE keeper; ALTER TABLE t OWNER TO keeper, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY\
                                """);
        scenario.world.runFor(Duration.ofSeconds(20));

        client.run("ADMIN CHECK TABLE t; ADMIN CHECK TABLE m; ADMIN CHECK TABLE p");
        assertThat(client.query(EVENTS))
                .contains(
                        "public.\"by text\"",
                        "partial",
                        "inverted",
                        "apart",
                        "of_view",
                        "part_md5_idx")
                .doesNotContain("fitting");
        String lookup = "SELECT id FROM t WHERE n::text = '7.125'";
        assertThat(client.query("EXPLAIN " + lookup)).contains("Index");
        assertThat(client.query(lookup)).isEqualTo("7");
        assertThat(client.query("INSERT INTO t VALUES (41, 7.125)")).isEqualTo("ERROR 23505");
        assertThat(problems()).isEmpty();

        // A restart empties the list of jobs.
        scenario.upgrade();
        scenario.world.runFor(Duration.ofSeconds(10));
        assertThat(scenario.connect(1).query("SELECT description FROM quorate_internal.jobs"))
                .doesNotContain("computed data");
    }

    @Test
    void duplicatesAreNamedAndTheirIndexIsRebuiltOnceTheyAreGone() {
        // While the table has its original key, it counts as recent, and no writer searches it.
        Connection client =
                upgradedAfter(
                        """
                        %s CREATE SCHEMA "my app"; CREATE TABLE "my app".t (owner int, n real, k int UNIQUE); \
                        CREATE UNIQUE INDEX u ON "my app".t (owner, (n::text)) WHERE n < 9; \
                        INSERT INTO "my app".t VALUES (1, 1.125), (1, 2.2345678), (NULL, 3), (NULL, 3), (1, 9), (1, 9); \
                        %s INSERT INTO "my app".t VALUES (1, 1.125); ALTER TABLE "my app".t DROP k\
                        """
                                .formatted(OLD_TEXT, NEW_TEXT));
        List<String> statements = statementsOf(awaitProblems(1).getFirst());
        String lookup =
                "SELECT count(*) FROM \"my app\".t WHERE owner = 1 AND n::text = '1.125' AND n < 9";

        assertThat(client.query("SHOW NODES"))
                .contains("in database quorate, unique index \"my app\".u has admitted duplicates");
        assertThat(client.query(lookup)).isEqualTo("2");
        assertThat(client.query("SELECT count(*) FROM \"my app\".t")).isEqualTo("7");
        assertThat(client.query("SET search_path = ''; " + statements.getFirst()))
                .isEqualTo("1|1.125|2");

        assertThat(statements).hasSize(1);
        client.run(
                "DELETE FROM \"my app\".t WHERE n = 1.125; INSERT INTO \"my app\".t VALUES (1, 1.125)");
        awaitProblems(0);
        client.run("ADMIN CHECK TABLE \"my app\".t");
        assertThat(client.query("SELECT count(*) FROM \"my app\".t")).isEqualTo("6");
        assertThat(client.query("EXPLAIN " + lookup)).contains("using u");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "transaction_mode = pessimistic",
                "transaction_mode = optimistic",
                "default_transaction_isolation = serializable"
            })
    void aUniqueIndexThatQueriesAvoidAdmitsNoDuplicate(String mode) {
        Connection client = atVersion5();
        client.run(
                OLD_TEXT
                        + """
                        CREATE TABLE t (id int, n real); CREATE UNIQUE INDEX ON t ((n::text)) WHERE id > 0; \
                        INSERT INTO t VALUES (1, 1.125), (2, 2.125), (0, 3.125), (4, NULL); \
                        CREATE TABLE p (LIKE t) PARTITION BY HASH (id); \
                        CREATE TABLE part PARTITION OF p FOR VALUES WITH (MODULUS 1, REMAINDER 0); \
                        CREATE UNIQUE INDEX ON part ((n::text)); INSERT INTO p TABLE t; \
                        """
                        + NEW_TEXT);
        client.run("SET " + mode);
        String duplicate = "INSERT INTO t VALUES (5, 1.125)";
        String upsert = duplicate + " ON CONFLICT ((n::text)) WHERE id > 0 DO ";

        assertThat(client.query(duplicate)).isEqualTo("ERROR 23505");
        assertThat(client.query("BEGIN; " + duplicate)).isEqualTo("ERROR 23505");
        client.run("ROLLBACK");
        assertThat(scenario.promptly(client.startCopy("COPY t FROM STDIN", "5\t1.125\n")))
                .isEqualTo("ERROR 23505");
        assertThat(client.query("UPDATE t SET n = 1.125 WHERE id = 2")).isEqualTo("ERROR 23505");
        assertThat(client.query("INSERT INTO p VALUES (5, 1.125)")).isEqualTo("ERROR 23505");
        assertThat(client.query("INSERT INTO p TABLE t ON CONFLICT DO NOTHING RETURNING id"))
                .isEqualTo("4");
        assertThat(client.query(upsert + "NOTHING RETURNING id")).isEmpty();
        assertThat(client.query(upsert + "UPDATE SET id = t.id + 10 RETURNING id")).isEqualTo("11");
        client.run("INSERT INTO t VALUES (6, 3.125), (7, NULL), (0, 1.125)");
        client.run("UPDATE t SET n = 3.25 - n WHERE id IN (2, 11)");
        assertThat(client.query("SELECT id FROM t WHERE n = 1.125 ORDER BY 1")).isEqualTo("0 2");
    }

    @ParameterizedTest
    @CsvSource({"COMMIT, ''", "ROLLBACK, ERROR 23505"})
    void aWriterWaitsForTheRemovalOfARowWithAnOutdatedEntry(String end, String result) {
        Connection remover = atVersion5();
        remover.run(
                OLD_TEXT
                        + "CREATE TABLE t (n real); CREATE UNIQUE INDEX ON t ((n::text)); INSERT INTO t VALUES (1.125); "
                        + NEW_TEXT);
        remover.run("BEGIN; UPDATE t SET n = 2");

        Promise<String> insert = connect(3).startBlocked("BEGIN; INSERT INTO t VALUES (1.125)");
        remover.run(end);

        assertThat(scenario.promptly(insert)).isEqualTo(result);
    }

    @Test
    void storedValuesThatNoLongerFitAreNamedAndStayUntilTheyAreMended() {
        Connection client = upgradedAfter(UNFIT_ROWS);
        List<String> problems = awaitProblems(3);

        assertThat(problems.get(0)).contains("stored column \"G\" of table public.t");
        assertThat(problems.get(1)).contains("violate its check short");
        assertThat(problems.get(2)).contains("partition public.low holds rows");
        assertThat(client.query("SELECT sum(\"G\") FROM t")).isEqualTo("1.3");
        assertThat(client.query(statementsOf(problems.get(1)).getFirst()))
                .isEqualTo("1.125|1.0|0.4");

        assertThat(client.query("SELECT n FROM p WHERE length(n::text) = 5")).isEqualTo("1.125");

        client.run("ALTER TABLE t DROP CONSTRAINT short");
        client.run(statementsOf(problems.get(0)).getFirst());
        client.run("UPDATE p SET n = n");
        awaitProblems(0);
        client.run("ADMIN CHECK TABLE t; ADMIN CHECK TABLE p");
        assertThat(client.query("SELECT sum(\"G\") FROM t")).isEqualTo("2.0");
    }

    @Test
    void findingsAboutRowsCanBeDismissed() {
        Connection client = upgradedAfter(UNFIT_ROWS);
        List<String> problems = awaitProblems(3);
        client.run("CREATE ROLE other; SET ROLE other");
        assertThat(client.query(statementsOf(problems.getFirst()).getLast()))
                .isEqualTo("ERROR 42501");

        client.run("RESET ROLE");
        problems.forEach(problem -> client.run(statementsOf(problem).getLast()));
        assertThat(problems()).isEmpty();
        scenario.upgrade();
        scenario.world.runFor(Duration.ofSeconds(20));
        assertThat(problems()).isEmpty();
        assertThat(connect(1).query("SELECT sum(\"G\"), (SELECT count(*) FROM low) FROM t"))
                .isEqualTo("1.3|2");
    }

    @Test
    void queriesDoNotRelyOnACheckThatRowsViolate() {
        Connection client =
                upgradedAfter(
                        OLD_TEXT
                                + "CREATE TABLE base (n real); CREATE TABLE t (CHECK (length(n::text) < 4)) INHERITS (base); INSERT INTO t VALUES (1.125)");
        awaitProblems(1);

        assertThat(client.query("SELECT n FROM base WHERE length(n::text) = 5")).isEqualTo("1.125");
    }

    @Test
    void anIndexOnAReplacedFunctionOfBuiltInsIsRebuilt() {
        String function =
                "CREATE OR REPLACE FUNCTION norm(s text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT %s'; ";
        Connection client =
                upgradedAfter(
                        function.formatted("lower(s)")
                                + "CREATE TABLE t (s text); CREATE INDEX by_norm ON t (norm(s)); INSERT INTO t VALUES (' A'); "
                                + function.formatted("trim(lower(s))"));
        scenario.world.runFor(Duration.ofSeconds(20));

        String lookup = "SELECT count(*) FROM t WHERE norm(s) = 'a'";
        assertThat(client.query("EXPLAIN " + lookup)).contains("by_norm");
        assertThat(client.query(lookup)).isEqualTo("1");
    }

    @Test
    void rowsUnderAReplacedFunctionAreNoProblem() {
        Connection client =
                upgradedAfter(
                        """
                        CREATE TABLE t (n int, vat int GENERATED ALWAYS AS (f(n)) STORED, CONSTRAINT small CHECK (f(n) < 9)); \
                        CREATE TABLE p (n int) PARTITION BY RANGE (f(n)); CREATE TABLE low PARTITION OF p FOR VALUES FROM (0) TO (9); \
                        INSERT INTO t VALUES (1); INSERT INTO p VALUES (1); \
                        """
                                + FUNCTION.formatted("n + 100"));
        scenario.world.runFor(Duration.ofSeconds(20));

        assertThat(problems()).isEmpty();
        assertThat(client.query(EVENTS)).contains("column vat", "check small", "partition low");
        assertThat(client.query("SELECT vat FROM t")).isEqualTo("1");
    }

    @Test
    void aConflictUnderAnExclusionConstraintIsNamed() {
        Connection client =
                upgradedAfter(
                        OLD_TEXT
                                + "CREATE TABLE t (id int, n real, k int UNIQUE); ALTER TABLE t ADD EXCLUDE ((n::text) WITH =); INSERT INTO t VALUES (1, 1.125); "
                                + NEW_TEXT
                                + "INSERT INTO t VALUES (2, 1.125); ALTER TABLE t DROP k");
        String problem = awaitProblems(1).getFirst();

        assertThat(client.query("INSERT INTO t VALUES (3, 1.125)")).isEqualTo("ERROR 55000");
        assertThat(client.query(statementsOf(problem).getFirst())).isEqualTo("ERROR 23P01");
        client.run("DELETE FROM t WHERE id = 2; " + statementsOf(problem).getFirst());
        awaitProblems(0);
    }

    @Test
    void indexesOfOtherSettingsKeepWorking() {
        String settings = "SET TimeZone = 'Asia/Kolkata'; SET bytea_output = escape; ";
        Connection client =
                upgradedAfter(
                        settings
                                + HOURS
                                + """
                                ; CREATE TABLE b (k bytea); CREATE UNIQUE INDEX by_bytes ON b (md5(k::text)); INSERT INTO b VALUES ('a'); \
                                SET TimeZone = 'UTC'; DELETE FROM t WHERE id = 3\
                                """);
        scenario.world.runFor(Duration.ofSeconds(20));

        client.run(settings);
        assertHoursWork(client);
        assertThat(client.query("INSERT INTO b VALUES ('a')")).isEqualTo("ERROR 23505");
        assertThat(problems()).isEmpty();
        assertThat(client.query(EVENTS))
                .contains("`REINDEX INDEX public.by_hour`", "`REINDEX INDEX public.by_bytes`")
                .doesNotContain("rebuilt");
    }

    @Test
    void anIndexOnRoundedFloatsIsOnlyNamed() {
        String rounded = "SET extra_float_digits = 0; ";
        Connection client =
                upgradedAfter(
                        rounded
                                + "CREATE TABLE t (n real); CREATE UNIQUE INDEX ON t ((n::text)); INSERT INTO t VALUES (1.2345678)");
        String problem = awaitProblems(1).getFirst();

        assertThat(client.query(rounded + "INSERT INTO t TABLE t")).isEqualTo("ERROR 23505");
        client.run(rounded + statementsOf(problem).getFirst());
        awaitProblems(0);
    }

    @Test
    void anIndexOnAFunctionThatASchemaChangeHasOutdatedIsOnlyNamed() {
        Connection client = connect(2);
        client.run(
                """
                CREATE FUNCTION inner_f(n int) RETURNS int IMMUTABLE RETURN n; \
                CREATE FUNCTION outer_f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN inner_f(n);END'; \
                CREATE TABLE t (n int); CREATE UNIQUE INDEX once ON t (outer_f(n)); \
                INSERT INTO t VALUES (1); DROP FUNCTION inner_f; DELETE FROM t\
                """);
        String problem = awaitProblems(1).getFirst();

        assertThat(problem).contains("depends on a function or a setting");
        client.run(statementsOf(problem).getFirst());
        awaitProblems(0);
    }

    @Test
    void indexesThatAnEarlierUpgradeMayHaveRebuiltAreNamedOnce() {
        String kolkata = "SET TimeZone = 'Asia/Kolkata'; ";
        scenario.startAs(new VersionRange(5, 6));
        Connection old = connect(2);
        old.run(
                kolkata
                        + HOURS
                        + "; CREATE INDEX doubled ON t ((id * 2)); CREATE TABLE u (LIKE t); CREATE INDEX unrebuilt ON t (id, hour_of(at))");
        old.run("SET TimeZone = 'UTC'; DELETE FROM t WHERE id = 2; REINDEX INDEX by_hour");
        Connection client = upgraded();
        client.run("CREATE INDEX recent ON u (hour_of(at))");
        scenario.world.runFor(Duration.ofSeconds(20));

        String events = client.query(EVENTS + " AND message LIKE '%0.6.0%'");
        assertThat(events).contains("by_hour").doesNotContain("doubled", "recent", "unrebuilt");
        assertThat(problems()).isEmpty();
        assertThat(
                        client.query(
                                "SELECT DISTINCT objid::regclass::text FROM pg_depend JOIN pg_index ON indexrelid = objid "
                                        + "WHERE classid = 'pg_class'::regclass AND refclassid = 'pg_proc'::regclass ORDER BY 1"))
                .isEqualTo("by_hour recent unrebuilt");
        client.run(kolkata);
        assertThat(client.query(statementsOf(events).getFirst())).isEqualTo("ERROR XX002");
        client.run(statementsOf(events).getLast());
        assertHoursWork(client);

        scenario.world.runFor(Duration.ofMinutes(1));
        assertThat(client.query(EVENTS + " AND message LIKE '%0.6.0%'")).isEqualTo(events);
    }

    private static void assertHoursWork(Connection client) {
        String lookup = "SELECT id FROM t WHERE hour_of(at) = '2020-01-01 10:00'";
        assertThat(client.query("EXPLAIN " + lookup)).contains("by_hour");
        assertThat(client.query(lookup)).isEqualTo("1");
        assertThat(client.query("INSERT INTO t VALUES (4, '2020-01-01 10:05')"))
                .isEqualTo("ERROR 23505");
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
                        "index public.by_hour differs from what default settings give",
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
    void entriesThatClientsInDifferentZonesHaveLeftAreNamed() {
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

        statementsOf(client.query(EVENTS)).stream()
                .filter(statement -> statement.startsWith("REINDEX"))
                .forEach(client::run);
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
                        OLD_TEXT
                                + "CREATE TABLE t (id int, n real); ALTER TABLE t ADD PRIMARY KEY (id); "
                                + "INSERT INTO t VALUES (1, 1.125); CREATE INDEX by_text ON t ((n::text))");
        String lookup = "SELECT id FROM t WHERE n::text = '1.125'";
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
        assertThat(client.query("EXPLAIN " + lookup)).contains("by_text");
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
