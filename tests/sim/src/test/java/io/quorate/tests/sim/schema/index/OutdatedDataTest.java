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

/// The upgrade mends or names the data that a corrected built-in has outdated. The scripts are in
/// `old-data/outdated`. Their `extra_float_digits = -4` prints the `real` 1.125 as 1.1, which stands
/// for the result of an earlier release.
final class OutdatedDataTest {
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
        Connection client = upgradedAfter("differing-indexes");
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
        Connection client = upgradedAfter("duplicates");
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
        Connection client = beforeTheCheck("avoided-unique-index");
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
        Connection remover = beforeTheCheck("outdated-entry");
        remover.run("BEGIN; UPDATE t SET n = 2");

        Promise<String> insert = connect(3).startBlocked("BEGIN; INSERT INTO t VALUES (1.125)");
        remover.run(end);

        assertThat(scenario.promptly(insert)).isEqualTo(result);
    }

    @Test
    void storedValuesThatNoLongerFitAreNamedAndStayUntilTheyAreMended() {
        Connection client = upgradedAfter("unfit-rows");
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
        Connection client = upgradedAfter("unfit-rows");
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
        Connection client = upgradedAfter("violated-check");
        awaitProblems(1);

        assertThat(client.query("SELECT n FROM base WHERE length(n::text) = 5")).isEqualTo("1.125");
    }

    @Test
    void anIndexOnAReplacedFunctionOfBuiltInsIsRebuilt() {
        Connection client = upgradedAfter("replaced-function");
        scenario.world.runFor(Duration.ofSeconds(20));

        String lookup = "SELECT count(*) FROM t WHERE norm(s) = 'a'";
        assertThat(client.query("EXPLAIN " + lookup)).contains("by_norm");
        assertThat(client.query(lookup)).isEqualTo("1");
    }

    @Test
    void rowsUnderAReplacedFunctionAreNoProblem() {
        Connection client = upgradedAfter("rows-of-replaced-function");
        scenario.world.runFor(Duration.ofSeconds(20));

        assertThat(problems()).isEmpty();
        assertThat(client.query(EVENTS)).contains("column vat", "check small", "partition low");
        assertThat(client.query("SELECT vat FROM t")).isEqualTo("1");
    }

    @Test
    void aConflictUnderAnExclusionConstraintIsNamed() {
        Connection client = upgradedAfter("exclusion-conflict");
        String problem = awaitProblems(1).getFirst();

        assertThat(client.query("INSERT INTO t VALUES (3, 1.125)")).isEqualTo("ERROR 55000");
        assertThat(client.query(statementsOf(problem).getFirst())).isEqualTo("ERROR 23P01");
        client.run("DELETE FROM t WHERE id = 2; " + statementsOf(problem).getFirst());
        awaitProblems(0);
    }

    @Test
    void indexesOfOtherSettingsKeepWorking() {
        String settings = "SET TimeZone = 'Asia/Kolkata'; SET bytea_output = escape; ";
        Connection client = upgradedAfter("other-settings");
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
        Connection client = upgradedAfter("rounded-floats");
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
        Connection client = upgradedAfter("earlier-rebuild");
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
        Connection client = upgradedAfter("session-dependent");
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
        Connection client = upgradedAfter("session-functions");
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
        Connection client = upgradedAfter("zones");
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
        Connection old = beforeTheCheck("float-text");
        assertThat(old.query(plan.formatted("t"))).doesNotContain("by_text");
        assertThat(old.query(plan.formatted("recent"))).contains("by_recent_text");
        assertThat(old.query("EXPLAIN SELECT v FROM t WHERE v * 2 = 1")).contains("doubled");

        Connection client = upgraded();
        scenario.world.runFor(Duration.ofSeconds(10));
        assertThat(client.query(plan.formatted("t"))).contains("by_text");
    }

    @Test
    void aRebuildWaitsForAnOpenWriterAndSurvivesTheLossOfItsNode() {
        Connection writer = upgradedAfter("text-index");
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

    /// Opens old data at the last cluster version that does not check it.
    private Connection beforeTheCheck(String oldData) {
        scenario.startWith("outdated/" + oldData);
        scenario.upgradeTo(new VersionRange(7, 7));
        return connect(2);
    }

    private Connection upgradedAfter(String oldData) {
        scenario.startWith("outdated/" + oldData);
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
