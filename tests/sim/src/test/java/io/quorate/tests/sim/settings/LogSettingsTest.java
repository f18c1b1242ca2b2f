package io.quorate.tests.sim.settings;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.internal.LogText;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// The cluster settings for logging, and the audit log of DDL.
@Scaled
final class LogSettingsTest {
    private final Scenario scenario = new Scenario();
    private final Logger audit = (Logger) LoggerFactory.getLogger("io.quorate.audit");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Connection client;

    @BeforeEach
    void start() {
        log.start();
        audit.setLevel(Level.INFO);
        audit.setAdditive(false);
        audit.addAppender(log);
        client = scenario.connect(2);
        scenario.connect(1)
                .run(
                        "CREATE ROLE ann; CREATE TABLE t (id int); INSERT INTO t VALUES (1), (1); ALTER SYSTEM SET log_statement = ddl");
        assertThat(log.list).isEmpty();
    }

    @AfterEach
    void close() {
        scenario.close();
        audit.detachAppender(log);
        audit.setAdditive(true);
        audit.setLevel(null);
    }

    @Test
    void onlyASuperuserChangesThemAndForAllNodes() {
        List<String> levels = new ArrayList<>();
        scenario.engine(3).onLogLevel(level -> levels.add(String.valueOf(level)));
        scenario.engine(2).logStatementsSlowerThan(5);
        Connection operator = scenario.connect(1);
        operator.run(
                "ALTER SYSTEM SET log_min_messages = debug2; ALTER SYSTEM SET log_min_duration_statement = 2000");
        assertThat(operator.query("SELECT pg_reload_conf()")).isEqualTo("true");
        assertThat(client.query("SHOW log_min_duration_statement")).isEqualTo("2s");
        operator.run(
                "ALTER SYSTEM RESET log_min_messages; ALTER SYSTEM RESET log_min_duration_statement");
        assertThat(client.query("SHOW log_min_duration_statement")).isEqualTo("5ms");
        assertThat(levels).containsExactly("DEBUG", "null");
        assertThat(operator.query("ALTER SYSTEM SET log_min_messages = loud"))
                .isEqualTo("ERROR 22023");
        assertThat(operator.query("ALTER SYSTEM SET log_statement = 'some'"))
                .isEqualTo("ERROR 22023");

        Cluster.NODES.forEach(scenario.cluster()::losePowerAndRestart);
        log.list.clear();
        Connection ann = scenario.connect(3);
        ann.run("SET SESSION AUTHORIZATION ann; RESET ALL");
        assertThat(ann.query("SET log_statement = none")).isEqualTo("ERROR 55P02");
        assertThat(ann.query("SELECT set_config('log_connections', 'off', true)"))
                .isEqualTo("ERROR 55P02");
        assertThat(ann.query("SELECT pg_reload_conf()")).isEqualTo("ERROR 42501");
        ann.query("ALTER ROLE ann SET log_statement = none");
        ann.query("ALTER SYSTEM RESET ALL");
        assertThat(log.list.getFirst().getFormattedMessage())
                .contains("user=\"quorate\" role=\"ann\"");
        scenario.connect(1).run("ALTER SYSTEM SET log_statement = 'none'; DROP TABLE t");
        assertThat(take())
                .containsExactly(
                        "ALTER ROLE ann SET log_statement = none: failed 42501",
                        "ALTER SYSTEM RESET ALL: failed 42501",
                        "ALTER SYSTEM SET log_statement = 'none': committed");
    }

    @Test
    void statementsInRoutinesAreLoggedWithoutSecrets() {
        client.run(
                "DO $$BEGIN EXECUTE format('ALTER ROLE ann PASSWORD %L', 'secret');BEGIN GRANT ALL ON t TO ann;DROP TABLE missing;EXCEPTION WHEN OTHERS THEN NULL;END;END$$");
        client.run(
                "CREATE FUNCTION f() RETURNS void SET app.key = secret LANGUAGE sql AS $$CREATE ROLE bob /* secret */ PASSWORD E'secret'$$; SELECT f()");
        client.run(
                "ALTER ROLE ann SET \"app.set\" TO secret, -12; ALTER ROLE ann SET app.set = \"secret\"; ALTER ROLE ann SET set.key = secret");
        assertThat(client.query("SELECT query FROM pg_stat_statements"))
                .contains("SET app.key = $1 LANGUAGE sql")
                .doesNotContain("secret");
        String padded = "GRANT SELECT ON " + "t, ".repeat(3_000) + "t TO bob";
        client.run("/*" + " ".repeat(70_000) + "*/" + padded);
        assertThat(take())
                .containsExactly(
                        "ALTER ROLE ann PASSWORD ?: committed",
                        "GRANT ALL ON t TO ann: rolled_back",
                        "DROP TABLE missing: failed 42P01",
                        "CREATE FUNCTION f() RETURNS void SET app.key = ? LANGUAGE sql AS ?: committed",
                        "CREATE ROLE bob PASSWORD ?: committed",
                        "ALTER ROLE ann SET \"app.set\" TO ?, ??: committed",
                        "ALTER ROLE ann SET app.set = ?: committed",
                        "ALTER ROLE ann SET set.key = ?: committed",
                        padded + ": committed");

        client.run("CREATE INDEX CONCURRENTLY ON t (id)");
        client.query("CREATE UNIQUE INDEX CONCURRENTLY ON t (id)");
        client.query("DO $$BEGIN CREATE ROLE kept;COMMIT;CREATE ROLE lost;PERFORM 1/0;END$$");
        assertThat(take())
                .containsExactly(
                        "CREATE INDEX CONCURRENTLY ON t (id): committed",
                        "CREATE UNIQUE INDEX CONCURRENTLY ON t (id): incomplete 23505",
                        "CREATE ROLE kept: committed",
                        "CREATE ROLE lost: rolled_back");
    }

    @Test
    void aStatementThatRunsAgainCommitsItsDdlOnce() {
        client.run(
                "CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'CREATE TEMP TABLE own ();SELECT 5'");
        take();
        Connection other = scenario.connect(3);
        other.run("BEGIN; UPDATE t SET id = 2");
        Promise<String> waiting =
                client.startBlocked("UPDATE t SET id = id + 1 WHERE id < (SELECT f())");
        other.run("COMMIT");
        assertThat(scenario.promptly(waiting)).isEmpty();
        assertThat(take())
                .containsExactly(
                        "CREATE TEMP TABLE own (): rolled_back",
                        "CREATE TEMP TABLE own (): committed");
    }

    @Test
    void exactlyTheStatementsThatTookEffectAreLoggedAsCommitted() {
        List<String> steps =
                List.of(
                        "BEGIN; SAVEPOINT s",
                        "BEGIN; SAVEPOINT s",
                        "COMMIT",
                        "COMMIT",
                        "ROLLBACK",
                        "ROLLBACK TO s",
                        "ROLLBACK TO s",
                        "RELEASE s",
                        "SELECT 1/0",
                        "CREATE ROLE r#",
                        "CREATE ROLE r#",
                        "DO 'BEGIN CREATE ROLE r#;END'",
                        "DO 'BEGIN CREATE ROLE r#;PERFORM 1/0;EXCEPTION WHEN OTHERS THEN CREATE ROLE r#x;END'");
        Random random = new Random(Seeds.single(1));
        for (int step = 0; step < 150; step++) {
            client.query(steps.get(random.nextInt(steps.size())).replace("#", "" + step));
        }
        client.run("COMMIT");
        List<String> logged = take();
        assertThat(logged).allMatch(line -> line.matches("[^:]+: (committed|rolled_back)"));
        assertThat(
                        logged.stream()
                                .filter(line -> line.endsWith("committed"))
                                .map(line -> line.replaceAll("CREATE ROLE |:.*", "")))
                .containsExactlyInAnyOrder(
                        client.query("SELECT rolname FROM pg_roles WHERE rolname LIKE 'r%'")
                                .split(" ", -1));
    }

    /// Cuts the gateway off ever later in a commit, until that leaves the outcome open. The steps are shorter than the
    /// time between the commit's request and its answer. A gateway that has the answer waits for all nodes to learn the schema.
    @Test
    @LongTier
    void aCommitOfUnknownOutcomeIsNotLoggedAsRolledBack() {
        String answer = "";
        for (int step = 0; !answer.equals("ERROR 08007"); step++) {
            assertThat(step).isLessThan(160);
            take();
            client.run("BEGIN; CREATE ROLE r" + step);
            Promise<String> commit = client.start("COMMIT");
            scenario.world.runFor(Duration.ofNanos(250_000L * step));
            scenario.world
                    .network()
                    .partition(List.of(new NodeId(2)), List.of(new NodeId(1), new NodeId(3)));
            answer = scenario.within(Duration.ofMinutes(5), commit);
            scenario.world.network().heal();
            scenario.world.runFor(Duration.ofSeconds(10));
        }
        assertThat(take()).singleElement().asString().endsWith(": unknown");
    }

    /// Each statement since the last call, with its outcome.
    private List<String> take() {
        Map<List<Object>, String> statements = new LinkedHashMap<>();
        for (ILoggingEvent event : log.list) {
            List<Object> values = List.of(event.getArgumentArray());
            statements.merge(
                    values.subList(0, 2),
                    values.getLast() instanceof LogText(String text)
                            ? text
                            : event.getFormattedMessage()
                                    .replaceAll(".*outcome=", ": ")
                                    .replace("sqlstate=", ""),
                    String::concat);
        }
        log.list.clear();
        return List.copyOf(statements.values());
    }
}
