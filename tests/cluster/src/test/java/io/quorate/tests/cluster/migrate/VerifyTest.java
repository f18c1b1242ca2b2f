package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.Turns;
import io.quorate.server.migrate.Consent;
import io.quorate.server.migrate.Migration;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.Target;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;

/// The comparison, the source's locks and the way back, from PostgreSQL 15 into one node. Each test moves a database of its own.
@LongTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class VerifyTest {
    private static final String LEFTOVERS =
            "SELECT 1 FROM pg_replication_slots WHERE database = current_database() UNION ALL SELECT 2 FROM pg_publication";

    private final StringBuilder printed = new StringBuilder();

    @RegisterExtension
    final TestExecutionExceptionHandler withOutput =
            (_, failure) -> {
                throw new AssertionError(failure + "\nThe last step printed:\n" + printed, failure);
            };

    private SourceServer source;
    private LocalNode node;
    private String database;
    private String from;
    private String to;
    private Map<String, String> options;
    private Consent consent;

    @FunctionalInterface
    private interface Action {
        void run() throws SQLException;
    }

    @BeforeAll
    void start(@TempDir Path postgres, @TempDir Path data) throws IOException {
        source = new SourceServer(postgres, 15);
        node = new LocalNode(data);
    }

    @AfterAll
    void stop() throws IOException {
        try (SourceServer _ = source) {
            if (node != null) {
                node.close();
            }
        }
    }

    @Test
    void namesDefinitionsAndRolesOfEitherSide() throws Exception {
        create(
                "definitions",
                """
                CREATE ROLE gone LOGIN; CREATE ROLE staff; CREATE USER ann PASSWORD 'a' IN ROLE staff;
                CREATE TABLE log (day int PRIMARY KEY) PARTITION BY LIST (day); CREATE TABLE log_1 PARTITION OF log FOR VALUES IN (1);
                CREATE TABLE t (id int PRIMARY KEY, v varchar(9) CHECK (v IN ('a', 'b'))); GRANT SELECT ON t TO ann; INSERT INTO log VALUES (1)
                """);
        migration().start();
        String added =
                "CREATE TABLE log_2 PARTITION OF log FOR VALUES IN (2); CREATE VIEW v AS SELECT * FROM t WHERE v BETWEEN 'a' AND 'b' AND v IN ('a', 'c') AND id::int8 IN (1, 2);";
        String others =
                "DROP TABLE log_1; DROP ROLE gone; REVOKE staff FROM ann; REVOKE ALL ON t FROM ann; ALTER TABLE t ADD n int;";
        write(added + others + "ALTER ROLE ann PASSWORD 'b'; INSERT INTO log VALUES (2)");
        Sql.execute(to, "SET ROLE postgres;" + added + "ALTER TABLE t SET (reference)");

        assertThatThrownBy(() -> migration().finish(true, Set.of(), null))
                .hasMessageContaining("differ: ann, gone, public.log, public.log_1, public.t\n");
        assertThat(printed)
                .contains(
                        "only the target has CREATE TABLE public.log_1",
                        "only the target has GRANT SELECT",
                        "... n integer",
                        "gone: only the target has this role",
                        "its password",
                        "its membership in staff")
                .doesNotContain("is locked");

        Sql.execute(to, others);
        consent = new Consent(false, true, Set.of("ann"), Set.of());
        assertThat(verify()).contains("Accepted ann", "public.log_2 is equal, 1 rows");
        migration().finish(false, Set.of(), null);
        assertThat(printed).doesNotContain("staging");
        assertThat(Sql.longs(to, "TABLE log")).containsExactly(2L);
    }

    @Test
    void finishReadsWhatHasChangedAndMissesNothing() throws Exception {
        create(
                "changes",
                """
                CREATE TABLE t (id int, tag text DEFAULT E'a\\t''\\\\', v int, w int, PRIMARY KEY (id, tag)); INSERT INTO t (id, v) SELECT n, n FROM generate_series(1, 2000) n;
                CREATE TABLE child (id int PRIMARY KEY, tag text, FOREIGN KEY (id, tag) REFERENCES t);
                CREATE TABLE a (id int PRIMARY KEY, v int); INSERT INTO a VALUES (1, 1); CREATE TABLE b (LIKE a INCLUDING ALL); INSERT INTO b TABLE a;
                CREATE TABLE keyless AS SELECT 1 AS n; SELECT lo_from_bytea(n, 'old') FROM generate_series(1, 3) n
                """);
        migration().start();
        assertThat(printed).contains("3 compared, 3 copied");
        Sql.execute(
                to,
                "UPDATE t SET w = 0 WHERE id = 5; DELETE FROM t WHERE id = 6; INSERT INTO t VALUES (0, 'x')");
        assertThatThrownBy(this::verify).hasMessageContaining("these tables differ: public.t\n");
        assertThat(printed)
                .containsPattern("=\\(5, .*differs in w")
                .containsPattern("=\\(6, .*only in the source")
                .contains(
                        "(id, tag)=(0, x) is only in the target",
                        "keyless is not streamed completely");
        migration().verify(Set.of("public.t"), false, null);

        // These writes fall between the snapshots of the two sides.
        migration(
                        "Subscription:",
                        () -> {
                            write("UPDATE t SET v = v + 1 WHERE id = 7");
                            awaitEqual("SELECT v FROM t WHERE id = 7");
                        })
                .verify(Set.of(), true, null);
        assertThat(printed).contains("public.t is equal, 1,999 rows");

        write(
                "UPDATE t SET id = -id WHERE id = 8; ALTER TABLE a ALTER v TYPE int USING 2; UPDATE keyless SET n = 2; SELECT lo_put(1, 0, 'new'), lo_unlink(2)");
        Sql.execute(to, "UPDATE t SET w = 0 WHERE id = 9");
        Sql.execute(to, "ALTER TABLE b ALTER v TYPE int USING 2");
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("differ: public.a, public.b, public.t\n");
        Sql.execute(to, "UPDATE t SET w = NULL WHERE id = 9");
        migration().finish(false, Set.of("public.a", "public.b"), null);
        assertThat(printed)
                .contains(
                        "public.t is equal, 3 changed rows",
                        "public.child is equal, 0 changed rows",
                        "2 compared, 2 copied or removed");
        assertThat(
                        Sql.longs(
                                to,
                                "SELECT unnest(ARRAY[a.v, b.v, n, (lo_get(1) = 'new')::int]) FROM a, b, keyless"))
                .containsExactly(2L, 1L, 2L, 1L);
        assertThat(Sql.longs(to, LEFTOVERS)).isEmpty();
        assertThat(Sql.longs(from, LEFTOVERS)).isEmpty();
    }

    @Test
    void withoutVerifyTheOperatorsOwnChangesCauseWarnings() throws Exception {
        create(
                "own",
                """
                CREATE USER app; CREATE USER bob PASSWORD 'a'; CREATE FUNCTION f(point) RETURNS int RETURN 1; CREATE FUNCTION g() RETURNS int RETURN 1;
                CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY LIST (id)
                """);
        consent = new Consent(true, true, Set.of(), Set.of());
        migration().start();
        consent = new Consent(false, false, Set.of(), Set.of());
        write("ALTER ROLE app NOLOGIN; ALTER ROLE bob PASSWORD 'b'");
        Sql.execute(
                to,
                """
                CREATE INDEX ON t (n); CREATE ROLE monitor; GRANT SELECT ON t TO monitor; ALTER ROLE bob PASSWORD 'b'; CREATE TABLE notes AS SELECT 1;
                CREATE TABLE t_1 PARTITION OF t FOR VALUES IN (1); INSERT INTO t VALUES (1)
                """);
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("these tables differ: public.t_1\n");

        write(
                "CREATE OR REPLACE FUNCTION g() RETURNS int RETURN 2; ALTER TABLE t DROP n, ADD m int");
        Sql.execute(to, "DELETE FROM t; ALTER TABLE t ADD m int");
        assertThatThrownBy(() -> migration().finish(true, Set.of(), null))
                .hasMessageContaining("differ: public.g, public.t\n");

        Sql.execute(
                to,
                "CREATE OR REPLACE FUNCTION g() RETURNS int RETURN 1 + 1; ALTER TABLE t DROP n");
        migration().finish(true, Set.of(), null);
        assertThat(printed)
                .contains(
                        "WARNING: app",
                        "WARNING: bob",
                        "WARNING: monitor",
                        "WARNING: public.notes",
                        "WARNING: public.g");

        writePastFence("DROP ROLE bob");
        assertThatThrownBy(() -> migration().finish(true, Set.of(), null))
                .hasMessageContaining("differ: bob\n");
    }

    @Test
    void aRevokeThatShutsTheApplicationOutCausesWarnings() throws Exception {
        create(
                "shut_out",
                """
                CREATE ROLE writers; CREATE USER "web TO app" IN ROLE writers; CREATE TABLE a (id serial PRIMARY KEY);
                CREATE TABLE b (id int PRIMARY KEY, n int); CREATE TABLE owned (id int PRIMARY KEY); ALTER TABLE owned OWNER TO writers;
                GRANT ALL ON a, a_id_seq TO "web TO app", writers; GRANT SELECT, INSERT, UPDATE (n) ON b TO "web TO app";
                CREATE FUNCTION f(int) RETURNS int RETURN 1; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO writers
                """);
        migration().start();
        write(
                """
                REVOKE INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public FROM "web TO app", writers; REVOKE writers FROM "web TO app";
                REVOKE ALL ON a, a_id_seq FROM writers; REVOKE ALL ON SCHEMA public FROM PUBLIC; REVOKE ALL ON FUNCTION f FROM PUBLIC;
                REVOKE CONNECT ON DATABASE shut_out FROM PUBLIC; ALTER DEFAULT PRIVILEGES REVOKE INSERT ON TABLES FROM writers;
                GRANT TRUNCATE ON b TO "web TO app"
                """);
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("public.a,");
        assertThatThrownBy(() -> migration().finish(true, Set.of(), null))
                .as("the target lacks a new privilege")
                .hasMessageContaining("differ: public.b\n");
        write("REVOKE TRUNCATE ON b FROM \"web TO app\"");
        consent = new Consent(false, false, Set.of("public.owned"), Set.of());
        migration().finish(true, Set.of(), null);
        assertThat(printed)
                .contains("WARNING: public.a", "WARNING: web TO app", "Accepted public.owned");
        Sql.execute(
                to,
                "SET ROLE \"web TO app\"; INSERT INTO a DEFAULT VALUES; INSERT INTO owned VALUES (f(1))");
    }

    @Test
    void afterVerifyEachDifferenceNeedsConsentEachTime() throws Exception {
        create("strict", "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1)");
        migration().start();
        Sql.execute(to, "CREATE INDEX ON t (n)");
        write("ALTER DATABASE strict SET app.mode = 1");
        Consent given = new Consent(false, true, Set.of("public.t", "strict"), Set.of());
        consent = given;
        verify();
        consent = new Consent(false, true, Set.of(), Set.of());
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("differ: public.t, strict\n");
        consent = given;
        migration().finish(false, Set.of(), null);
        assertThat(printed).contains("0 changed rows").doesNotContain("staging");

        Sql.execute(to, "UPDATE t SET n = 1");
        migration().finish(false, Set.of(), null);
        writePastFence("UPDATE t SET n = 1");
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("written since");
    }

    @Test
    void aRoleThatIsDroppedAfterAnInterruptedStartDiffers() throws Exception {
        create("interrupted", "CREATE USER leaver");
        assertThatThrownBy(migration("Blockers:", Assertions::fail)::start)
                .isInstanceOf(AssertionError.class);
        write("DROP ROLE leaver");
        migration().start();
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("differ: leaver\n");
        migration().detach();
    }

    @Test
    void anUpdateThatFindsNoRowVoidsTheResult() throws Exception {
        create("missed", "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)");
        migration().start();
        verify();
        Sql.execute(to, "DELETE FROM t");
        write("UPDATE t SET id = 2");
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("differ: public.t\n");
        migration().detach();
    }

    @Test
    void anAlterationThatWasUndoneVoidsTheResult() throws Exception {
        create(
                "undone",
                "CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (LIKE a INCLUDING ALL); CREATE TABLE c (LIKE a INCLUDING ALL)");
        migration().start();
        verify();
        String swap =
                "ALTER TABLE a RENAME TO x; ALTER TABLE b RENAME TO a; ALTER TABLE x RENAME TO b;";
        write(swap + "INSERT INTO b VALUES (1);" + swap);
        assertThatThrownBy(() -> migration().finish(false, Set.of("public.b", "public.c"), null))
                .hasMessageContaining("differ: public.a\n");
        assertThat(printed)
                .as("a table to copy again is read in full")
                .contains("public.c is equal, 0 rows");

        String publish =
                "DO $$ BEGIN EXECUTE (SELECT 'ALTER PUBLICATION ' || min(pubname) || ' SET (publish = ''%s'')' FROM pg_publication); END $$";
        write(publish.formatted("update"));
        write("INSERT INTO c VALUES (1)");
        write(publish.formatted("insert, update, delete, truncate"));
        assertThatThrownBy(this::verify).hasMessageContaining("differ: public.a, public.c\n");
        migration().detach();
    }

    @Test
    void aStalledCopyGivesWayToDdl() throws Exception {
        create("stalled", "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)");
        assertThatThrownBy(migration("Creating the subscription", Assertions::fail)::start)
                .isInstanceOf(AssertionError.class);
        try (Connection holder = DriverManager.getConnection(to);
                Statement statement = holder.createStatement()) {
            statement.execute("BEGIN; LOCK t IN SHARE MODE");
            migration(
                            "0 of 1 tables copied",
                            () -> {
                                if (printed.indexOf("Giving way") < 0) {
                                    Await.until(
                                            "the copy has its lock",
                                            () ->
                                                    !Sql.longs(
                                                                    from,
                                                                    "SELECT 1 FROM pg_locks WHERE relation = 't'::regclass")
                                                            .isEmpty());
                                    write(
                                            "SET lock_timeout = '30s'; ALTER TABLE t ALTER id TYPE int USING 2");
                                    statement.execute("COMMIT");
                                }
                            })
                    .start();
        }
        assertThat(Sql.longs(to, "TABLE t")).containsExactly(2L);
        migration().detach();
    }

    @Test
    void aSkippedTransactionVoidsTheResult() throws Exception {
        create("skipped", "CREATE TABLE t (id int PRIMARY KEY)");
        migration().start();
        verify();
        Sql.execute(to, "INSERT INTO t VALUES (1)");
        write("INSERT INTO t VALUES (1), (2)");
        Await.until(
                "the conflict shows",
                () ->
                        !Sql.longs(
                                        to,
                                        "SELECT 1 FROM quorate_internal.subscriptions WHERE error_lsn IS NOT NULL")
                                .isEmpty());
        Sql.execute(
                to,
                "DO $$ BEGIN EXECUTE (SELECT format('ALTER SUBSCRIPTION %s SKIP (lsn = %L)', name, error_lsn) FROM quorate_internal.subscriptions); END $$");
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("differ: public.t\n");
        assertThat(printed).contains("(id)=(2) is only in the source");

        migration().detach();
        assertThat(Sql.longs(to, LEFTOVERS)).isEmpty();
        assertThat(Sql.longs(from, LEFTOVERS)).isEmpty();
    }

    @Test
    void renewsThePasswordAndLetsAWriterPass() throws Exception {
        create(
                "locks",
                "CREATE USER mover SUPERUSER PASSWORD 'old'; CREATE TABLE t (id int PRIMARY KEY)");
        options =
                Map.of(
                        "user",
                        "mover",
                        "password",
                        "old",
                        "hostaddr",
                        "127.0.0.1",
                        "keepalives_idle",
                        "30",
                        "channel_binding",
                        "prefer");
        migration().start();
        write("ALTER ROLE mover PASSWORD 'new'");
        write(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'mover'; INSERT INTO t VALUES (1)");
        options = Map.of("user", "mover", "password", "new");

        // The command itself waits for this write, so only its watcher can release the locks.
        assertThatThrownBy(() ->
                        migration(
                                        "is locked",
                                        () ->
                                                write(
                                                        "SET lock_timeout = '20s'; INSERT INTO t VALUES (2)"))
                                .finish(false, Set.of(), null))
                .hasMessageContaining("still written: public.t");
        migration().finish(false, Set.of(), null);
        assertThat(Sql.longs(to, "TABLE t ORDER BY 1")).containsExactly(1L, 2L);
        assertThat(printed).contains("WARNING: mover: the role differs in its password");
    }

    @Test
    void whatCheckAllowsIsMoved() throws Exception {
        create(
                "allowed",
                """
                ALTER DATABASE allowed SET TimeZone = 'Europe/Berlin'; SET TimeZone = 'Europe/Berlin';
                CREATE TABLE shift (begins timestamptz PRIMARY KEY, day date, CHECK (begins::date = day), mark "char" DEFAULT '\\303');
                INSERT INTO shift VALUES ('2030-01-01 00:30', '2030-01-01');
                CREATE TABLE person (id int PRIMARY KEY, name text, folded text GENERATED ALWAYS AS (lower(name)) STORED);
                INSERT INTO person SELECT n, CASE n WHEN 700 THEN 'Émile' END FROM generate_series(1, 1000) n;
                CREATE TABLE tag (id int PRIMARY KEY); CREATE TABLE post_tag (post int, tag int REFERENCES tag, UNIQUE (post, tag));
                INSERT INTO tag VALUES (1); INSERT INTO post_tag VALUES (1, 1);
                CREATE MATERIALIZED VIEW ratio AS SELECT 1 / count(*) AS n FROM post_tag;
                CREATE ROLE keeper; CREATE SCHEMA vault; CREATE FUNCTION sane(int) RETURNS boolean IMMUTABLE RETURN $1 > 0; REVOKE ALL ON FUNCTION sane FROM PUBLIC;
                CREATE TABLE vault.log (id int PRIMARY KEY CHECK (sane(id))); ALTER TABLE vault.log OWNER TO keeper; REVOKE INSERT ON vault.log FROM keeper;
                CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO vault.log VALUES (new.id); RETURN new; END';
                CREATE TRIGGER audit AFTER INSERT ON tag FOR EACH ROW EXECUTE FUNCTION audit(); ALTER TABLE tag ENABLE ALWAYS TRIGGER audit; INSERT INTO tag VALUES (2);
                SET check_function_bodies = off; CREATE FUNCTION entries() RETURNS int8 LANGUAGE sql AS 'SELECT count(*) FROM log';
                CREATE TABLE shape (p point)
                """);
        assertThat(migration().check(null)).isFalse();
        assertThat(printed)
                .contains(
                        "public.person: (id)=(700) differs in folded",
                        "permission denied for function sane",
                        "audit on public.tag",
                        "for --accept: public.shape\n",
                        "Blockers: 2,");

        write("GRANT EXECUTE ON FUNCTION sane TO keeper");
        consent = new Consent(false, true, Set.of("public.shape"), Set.of("public.person.folded"));
        migration().start();
        write(
                "SET TimeZone = 'Europe/Berlin'; INSERT INTO shift VALUES ('2030-01-02 00:30', '2030-01-02'); TRUNCATE tag CASCADE; INSERT INTO tag VALUES (3)");
        migration().finish(false, Set.of(), null);
        assertThat(printed)
                .contains(
                        "WARNING: public.ratio is stale or unreadable",
                        "public.shift is equal, 2 rows");
        Sql.execute(to, "SET session_replication_role = replica; INSERT INTO tag VALUES (4)");
        assertThat(Sql.longs(to, "TABLE vault.log ORDER BY 1")).containsExactly(2L, 3L, 4L);
    }

    @Test
    void consentToARefusedRuleCoversTheTriggerThatReplacesIt() throws Exception {
        String trigger =
                "CREATE TRIGGER %s BEFORE DELETE ON t FOR EACH ROW EXECUTE FUNCTION keep();";
        create(
                "ruled",
                """
                CREATE TABLE t (id int PRIMARY KEY); CREATE RULE keep AS ON DELETE TO t DO INSTEAD NOTHING;
                CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
                """
                        + trigger.formatted("copied"));
        consent = new Consent(false, true, Set.of("public.t"), Set.of());
        migration().start();
        Sql.execute(to, trigger.formatted("substitute"));
        assertThat(verify()).containsPattern("Accepted public.t: .*TRIGGER substitute");

        write("DROP TRIGGER copied ON t;" + trigger.formatted("later"));
        Sql.execute(to, "GRANT SELECT ON t TO PUBLIC");
        assertThatThrownBy(this::verify).hasMessageContaining("differ: public.t\n");
        assertThat(printed)
                .containsPattern("DIFFERS .*TRIGGER copied")
                .containsPattern("DIFFERS .*TRIGGER later")
                .containsPattern("DIFFERS .*GRANT SELECT")
                .doesNotContainPattern("DIFFERS .*TRIGGER substitute");
    }

    @Test
    void theSourceFollowsUntilTheApplicationReturns() throws Exception {
        create(
                "back",
                "CREATE TABLE t (id serial PRIMARY KEY); CREATE TABLE keyless AS VALUES (1), (2); CREATE TABLE document AS SELECT '1'::json AS j");
        migration().start();
        write("ALTER DATABASE back SET default_transaction_read_only = on");
        String wrong = target().address("absent").withPasswords();
        assertThatThrownBy(() -> migration().finish(false, Set.of(), wrong))
                .hasMessageContaining("the source cannot subscribe");
        assertThat(Sql.longs(to, LEFTOVERS)).isEmpty();
        migration().finish(false, Set.of(), target().address(database).withPasswords());
        assertThat(printed).contains("WARNING: public.document has no usable replica identity");

        Sql.execute(
                to,
                "SET ROLE postgres; INSERT INTO t DEFAULT VALUES; DELETE FROM keyless WHERE column1 = 1; UPDATE document SET j = '2'; SELECT lo_from_bytea(9, 'new')");
        awaitEqual("TABLE t UNION ALL TABLE keyless");
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("the source follows");
        migration().revert(Set.of());
        Sql.execute(source.url("postgres"), "ALTER DATABASE back RESET ALL");
        assertThat(
                        Sql.longs(
                                from,
                                "SELECT unnest(ARRAY[nextval('t_id_seq'), j::text::int, length(lo_get(9)), (SELECT count(*) FROM pg_subscription)]) FROM document"))
                .containsExactly(2L, 2L, 3L, 0L);
        assertThat(Sql.longs(to, LEFTOVERS)).isEmpty();
    }

    @Test
    void revertReplacesAllNamedTablesOrNoneAndKeepsWritersOut() throws Exception {
        create(
                "atomic",
                """
                CREATE TABLE a (id serial PRIMARY KEY, at timestamptz DEFAULT now()); CREATE TABLE b (id int PRIMARY KEY REFERENCES a);
                CREATE TABLE c (id int PRIMARY KEY); INSERT INTO a DEFAULT VALUES; INSERT INTO b VALUES (1);
                CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.c VALUES (new.id); RETURN new; END';
                CREATE TRIGGER log AFTER INSERT ON b FOR EACH ROW EXECUTE FUNCTION log()
                """);
        migration().start();
        migration().finish(false, Set.of(), target().address(database).withPasswords());
        writePastFence(
                "DO $$ BEGIN EXECUTE (SELECT format('ALTER SUBSCRIPTION %I DISABLE', subname) FROM pg_subscription); END $$");
        Sql.execute(
                to,
                "DELETE FROM b; DELETE FROM a; INSERT INTO a DEFAULT VALUES; INSERT INTO b VALUES (2)");
        Set<String> named = Set.of("public.a", "public.b", "public.c");
        String rows = "SELECT id FROM a UNION ALL TABLE b UNION ALL TABLE c";

        assertThatThrownBy(() -> migration("Copying public.b", Assertions::fail).revert(named))
                .isInstanceOf(AssertionError.class);
        assertThat(Sql.longs(from, rows)).containsExactly(1L, 1L);

        migration(
                        "Table 1 of 3",
                        () ->
                                assertThatThrownBy(() ->
                                                writePastFence(
                                                        "SET lock_timeout = 1; INSERT INTO c VALUES (9)"))
                                        .hasMessageContaining("lock timeout"))
                .revert(named);
        assertThat(printed).contains("Table 1 of 3");
        assertThat(Sql.longs(from, rows)).containsExactly(2L, 2L, 2L);
        assertThat(Sql.longs(from, "SELECT nextval('a_id_seq')")).containsExactly(3L);
        assertThat(Sql.longs(to, LEFTOVERS)).isEmpty();
    }

    @Test
    void revertCopiesIntoASourceThatIsQuorate() throws Exception {
        database = "second";
        from = node.url("first");
        to = node.url(database);
        Sql.execute(node.url("quorate"), "CREATE DATABASE first");
        Sql.execute(
                from, "CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int PRIMARY KEY)");
        Migration migration =
                new Migration(
                        new MachineTasks(Turns.ofThisProcess(), Assertions::fail),
                        Source.parse(from, null, Prerequisite.postgres(15).require()),
                        target(),
                        new Consent(false, true, Set.of(), Set.of()),
                        line -> printed.append(line).append('\n'));
        migration.start();
        migration.finish(false, Set.of(), target().address(database).withPasswords());
        Sql.execute(
                from,
                "BEGIN READ WRITE; SET LOCAL quorate_migrate.maintenance = on; INSERT INTO a VALUES (1), (9); COMMIT");
        Sql.execute(to, "INSERT INTO a VALUES (1); INSERT INTO b VALUES (2)");
        String rows = "TABLE a UNION ALL TABLE b ORDER BY 1";
        assertThatThrownBy(() -> migration.revert(Set.of("public.a")))
                .hasMessageEndingWith("add --recopy public.b");
        assertThat(Sql.longs(from, rows)).containsExactly(1L, 9L);
        migration.revert(Set.of("public.a", "public.b"));
        assertThat(Sql.longs(from, rows)).containsExactly(1L, 2L);
    }

    @Test
    void aSubscriptionLocksOneTableAtATimeAndUsesEachSidesZone() throws Exception {
        String tables =
                "ALTER DATABASE plain SET TimeZone = 'Europe/Berlin'; CREATE TABLE slow (id int PRIMARY KEY); CREATE TABLE t (a %s, b %s);";
        create(
                "plain",
                tables.formatted("timestamp", "timestamptz")
                        + "INSERT INTO slow VALUES (1); INSERT INTO t VALUES ('1970-01-01 01:00', 'epoch'); CREATE PUBLICATION p FOR ALL TABLES");
        Sql.execute(node.url("quorate"), "CREATE DATABASE plain");
        Sql.execute(to, tables.formatted("timestamptz", "timestamp"));
        try (Connection holder = DriverManager.getConnection(to);
                Statement statement = holder.createStatement()) {
            statement.execute("BEGIN; LOCK slow IN SHARE MODE");
            Sql.execute(
                    to,
                    "CREATE SUBSCRIPTION s CONNECTION $$%s$$ PUBLICATION p"
                            .formatted(source.database(database).address().withPasswords()));
            awaitEqual("SELECT count(*) FROM t");
            assertThat(
                            Sql.longs(
                                    to,
                                    "SELECT unnest(ARRAY[extract(epoch FROM a), extract(hour FROM b)])::int FROM t"))
                    .containsExactly(0L, 1L);
            write("LOCK t NOWAIT; TRUNCATE t; CREATE TABLE late (id int)");
        }
        awaitEqual("SELECT count(*) FROM t");
        Await.until(
                "the new table shows",
                () ->
                        !Sql.longs(
                                        to,
                                        "SELECT 1 FROM quorate_internal.subscriptions WHERE state = 'incomplete' AND unfollowed = 'public.late is not subscribed'")
                                .isEmpty());
        Sql.execute(to, "DROP SUBSCRIPTION s");
    }

    private void create(String name, String objects) throws SQLException {
        database = name;
        from = source.url(name);
        to = node.url(name);
        options = Map.of();
        // Other tests leave roles that differ.
        consent = new Consent(false, true, Set.of(), Set.of());
        Sql.execute(
                source.url("postgres"),
                "CREATE DATABASE " + name + " TEMPLATE template0 LOCALE 'C'");
        write(objects);
    }

    /// Writes without statistics, which could arrive late and look like a running application.
    private void write(String sql) throws SQLException {
        Sql.execute(from, "SET track_counts = off; BEGIN; " + sql + "; COMMIT");
    }

    private void writePastFence(String sql) throws SQLException {
        write("SET TRANSACTION READ WRITE; SET LOCAL session_replication_role = replica; " + sql);
    }

    private void awaitEqual(String query) {
        Await.until(query, () -> Sql.longs(to, query).equals(Sql.longs(from, query)));
    }

    private String verify() throws SQLException, IOException, InterruptedException {
        migration().verify(Set.of(), false, null);
        return printed.toString();
    }

    private Target target() {
        return new Target(List.of(node.url("quorate")), database);
    }

    private Migration migration() {
        return migration("", () -> {});
    }

    /// Runs an action whenever the step prints a text.
    private Migration migration(String text, Action action) {
        printed.setLength(0);
        return new Migration(
                new MachineTasks(Turns.ofThisProcess(), Assertions::fail),
                source.database(database, options),
                target(),
                consent,
                line -> {
                    printed.append(line).append('\n');
                    if (line.contains(text)) {
                        Assertions.assertDoesNotThrow(action::run);
                    }
                });
    }
}
