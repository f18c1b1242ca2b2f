package io.quorate.tests.sim.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.common.env.Promise;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Client;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// The audit log of statements, with `log_statement` at `mod` and `all`.
final class StatementLogTest {
    private static final String FORWARDED = "quorate_sql_forwarded_total";

    private final Scenario scenario = new Scenario();
    private final Logger audit = (Logger) LoggerFactory.getLogger("io.quorate.audit");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Connection admin;
    private Connection ann;

    @BeforeEach
    void start() {
        log.start();
        audit.setLevel(Level.INFO);
        audit.setAdditive(false);
        audit.addAppender(log);
        admin = scenario.connect(1);
        admin.run(
                "CREATE ROLE ann LOGIN; CREATE TABLE t (id int PRIMARY KEY, v text); CREATE TABLE hidden (); GRANT ALL ON t TO ann");
        ann = scenario.logIn(2, "ann", Map.of(), Client.LOCAL);
    }

    @AfterEach
    void close() {
        scenario.close();
        audit.detachAppender(log);
        audit.setAdditive(true);
        audit.setLevel(null);
    }

    @Test
    void aRoleCannotUndoItsAudit() {
        admin.run("ALTER DATABASE quorate OWNER TO ann; ALTER ROLE ann CREATEROLE");
        for (String level :
                List.of("ROLE ann", "ROLE ann IN DATABASE quorate", "DATABASE quorate")) {
            admin.run("ALTER " + level + " SET log_statement = 'all'");
            assertThat(ann.query("ALTER " + level + " SET log_statement = none"))
                    .isEqualTo("ERROR 42501");
            assertThat(ann.query("ALTER " + level + " RESET log_statement"))
                    .isEqualTo("ERROR 42501");
            assertThat(ann.query("SET log_statement = none")).isEqualTo("ERROR 55P02");
            ann.run("ALTER " + level + " RESET ALL; DISCARD ALL");
            assertThat(ann.query("RESET log_statement")).isEqualTo("ERROR 55P02");
            take();
            assertThat(ann.query("SHOW log_statement")).isEqualTo("all");
            assertThat(take()).containsExactly("statement SHOW log_statement");
            admin.run("ALTER " + level + " RESET log_statement");
            assertThat(ann.query("SHOW log_statement")).isEqualTo("none");
        }

        admin.run(
                "ALTER ROLE ALL SET log_statement = 'all'; ALTER ROLE quorate SET log_statement = none");
        assertThat(take()).contains("ddl ALTER ROLE quorate SET log_statement = none");
        admin.run("SELECT 1; ALTER ROLE quorate RESET ALL");
        scenario.connect(3, QuorateSql.DATABASE, InternalClient.BACKGROUND).run("SELECT 1");
        assertThat(take()).isEmpty();
        assertThat(ann.query("SELECT source FROM pg_settings WHERE name = 'log_statement'"))
                .isEqualTo("global");
    }

    @Test
    void failedStatementsAreSampledByTheirOwnLogger() {
        Logger samples = (Logger) LoggerFactory.getLogger("io.quorate.statements");
        samples.setLevel(Level.INFO);
        samples.addAppender(log);
        try {
            ann.query("TABLE hidden");
            ann.query("TABLE missing");
        } finally {
            samples.detachAppender(log);
            samples.setLevel(null);
        }
        assertThat(log.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage, STRING)
                .startsWith("failed statement")
                .contains("42501");
    }

    @Test
    void eachStatementIsLoggedOnceAndWithoutValues() {
        admin.run("ALTER ROLE ann SET log_statement = 'all'");
        scenario.moveLeaderTo(1);
        ann.run(
                "INSERT INTO t VALUES (1, 'secret') /* secret */; SET LOCAL app.key = secret; SET SESSION app.key = secret");
        assertThat(log.list.getFirst().getFormattedMessage())
                .contains("number=1 remote=local user=\"ann\" role=\"ann\" database=\"quorate\"");
        ann.run(
                "ALTER ROLE ann PASSWORD 'secret'; PREPARE p AS DELETE FROM t WHERE id = $1; EXECUTE p(4711) -- secret");
        ann.query("INSERT INTO t VALUES (1, 'secret')");
        ann.query("TABLE hidden");
        ann.query("SELECT 4711 FROM missing");
        ann.query("ALTER ROLE ann PASSWORD secret");
        assertThat(scenario.promptly(ann.startCopy("COPY t FROM STDIN", "secret\tx\n")))
                .isEqualTo("ERROR 22P02");
        assertThat(take())
                .containsExactly(
                        "statement INSERT INTO t VALUES (?, ?)",
                        "statement SET LOCAL app.key = ?",
                        "statement SET SESSION app.key = ?",
                        "ddl ALTER ROLE ann PASSWORD ?",
                        "ddl committed",
                        "statement PREPARE p AS DELETE FROM t WHERE id = $1",
                        "statement EXECUTE p(?) -> PREPARE p AS DELETE FROM t WHERE id = $1",
                        "statement INSERT INTO t VALUES (?, ?)",
                        "statement failed 23505",
                        "statement TABLE hidden",
                        "statement failed 42501",
                        "statement SELECT ? FROM missing",
                        "statement failed 42P01",
                        "statement COPY t FROM STDIN",
                        "statement failed 22P02");

        String update = "UPDATE t SET v = 'secret' WHERE id = 1";
        String logged = "statement UPDATE t SET v = ? WHERE id = ?";
        long forwarded = scenario.metric(2, FORWARDED);
        ann.run(update + "; " + update);
        ann.pipeline(List.of(update, update, update));
        assertThat(scenario.metric(2, FORWARDED) - forwarded).isGreaterThanOrEqualTo(4);
        assertThat(take()).containsOnly(logged).hasSize(5);

        admin.run("BEGIN; " + update);
        Promise<String> restarted = ann.startBlocked(update);
        admin.run("COMMIT");
        assertThat(scenario.promptly(restarted)).isEmpty();
        assertThat(take()).containsExactly(logged);
    }

    @Test
    void anExecuteIsFollowedToTheStatementThatRuns() {
        admin.run("ALTER ROLE ann SET log_statement = 'all'");
        ann.prepare("a", "TABLE t");
        ann.prepare("b", "EXECUTE a");
        ann.prepare("c", "EXECUTE b");
        ann.run("EXECUTE c");
        assertThat(take())
                .containsExactly("statement EXECUTE c -> EXECUTE b -> EXECUTE a -> TABLE t");
        ann.run("CREATE TEMP TABLE kept AS EXECUTE a");
        assertThat(take())
                .containsExactly(
                        "ddl CREATE TEMP TABLE kept AS EXECUTE a -> TABLE t", "ddl committed");
    }

    @Test
    void aPasswordInARefusedHostRuleIsNotLogged() {
        admin.run("ALTER SYSTEM SET log_statement = ddl");
        admin.query("ALTER SYSTEM SET hba_rules = 'host all all all ldap ldapbindpasswd=secret'");
        assertThat(take())
                .containsExactly("ddl ALTER SYSTEM SET hba_rules = ?", "ddl failed 22023");
    }

    @Test
    void modLogsWhatChangesRows() {
        admin.run("ALTER SYSTEM SET log_statement = mod");
        ann.run(
                "BEGIN; TABLE t; SELECT * FROM t FOR UPDATE; EXPLAIN DELETE FROM t; PREPARE r AS TABLE t; EXECUTE r; COMMIT");
        ann.query("TABLE missing");
        assertThat(take()).isEmpty();
        for (String statement :
                List.of(
                        "DELETE FROM t",
                        "WITH gone AS (DELETE FROM t RETURNING id) TABLE gone",
                        "WITH gone AS (DELETE FROM t RETURNING id) TABLE gone",
                        "(WITH gone AS (DELETE FROM t RETURNING id) TABLE gone)",
                        "MERGE INTO t USING t s ON t.id = s.id WHEN MATCHED THEN DELETE",
                        "EXPLAIN ANALYZE DELETE FROM t",
                        "PREPARE w AS DELETE FROM t")) {
            ann.run(statement);
            assertThat(take()).containsExactly("statement " + statement);
        }
        ann.run("EXECUTE w; DO 'BEGIN DELETE FROM t;END'; TRUNCATE t");
        ann.query("DELETE FROM missing");
        assertThat(take())
                .containsExactly(
                        "statement EXECUTE w -> PREPARE w AS DELETE FROM t",
                        "statement DO ?",
                        "ddl TRUNCATE t",
                        "ddl committed",
                        "statement DELETE FROM missing",
                        "statement failed 42P01");
    }

    /// The lines since the last call, each as its kind with its text or outcome.
    private List<String> take() {
        List<String> lines =
                log.list.stream()
                        .map(event ->
                                event.getFormattedMessage()
                                        .replaceAll(
                                                "pid=.*? (statement|outcome)=|sqlstate=|\"", ""))
                        .toList();
        log.list.clear();
        return lines;
    }
}
