package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.Turns;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.migrate.Consent;
import io.quorate.server.migrate.Migration;
import io.quorate.server.migrate.side.Target;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;

/// What the steps report, copy and refuse, with one node as the target.
@LongTier
final class MigrateCommandTest {
    private static final String DATABASE = "it's \"a\"; shop=?";
    private static final String QUOTED = '"' + DATABASE.replace("\"", "\"\"") + '"';
    private static final String LEFT_IN_SOURCE =
            "SELECT 1 FROM pg_replication_slots UNION ALL SELECT 2 FROM pg_publication";

    private static final String SHOP =
            """
            CREATE ROLE quorate NOLOGIN PASSWORD 'hush-hush';
            CREATE ROLE "o'""wner";
            CREATE ROLE clerk LOGIN PASSWORD 'hush-hush' CONNECTION LIMIT 9 IN ROLE "o'""wner";
            ALTER DATABASE %1$s SET TimeZone = 'Europe/Paris';
            ALTER ROLE clerk IN DATABASE %1$s SET app.limit_of = 7;
            ALTER ROLE quorate IN DATABASE %1$s SET default_transaction_read_only = on;
            CREATE EXTENSION ltree;
            CREATE TABLE item (id serial PRIMARY KEY, name text, price numeric DEFAULT 1.50, weight float8 DEFAULT 0.1,
                added timestamptz DEFAULT now(), lasts interval DEFAULT '-1 day 2:00', facts jsonb DEFAULT '{"b": 1, "aa": [2]}',
                picture bytea DEFAULT '\\x000a', path ltree DEFAULT 'a-b.c', twice int GENERATED ALWAYS AS (2 * id) STORED);
            CREATE INDEX ON item USING gist (path);
            ALTER TABLE item OWNER TO "o'""wner";
            INSERT INTO item (name) VALUES ('Bob'), ('ada'), (E'É\\n\\t'), (NULL);
            CREATE TABLE "l'o""g; ?{x}" ("a ""?" int GENERATED ALWAYS AS IDENTITY, n int);
            CREATE TABLE code (n int UNIQUE);
            CREATE TABLE coded (n int PRIMARY KEY REFERENCES code (n) ON DELETE CASCADE);
            CREATE TABLE derived (n int, m int GENERATED ALWAYS AS (n + 1) STORED);
            ALTER TABLE derived REPLICA IDENTITY FULL;
            CREATE UNLOGGED TABLE cache AS SELECT 1 AS n;
            CREATE TABLE bare ();
            CREATE TABLE heir (n int PRIMARY KEY) INHERITS (bare);
            CREATE TABLE sale (n int PRIMARY KEY) PARTITION BY LIST (n);
            CREATE TABLE sale_1 PARTITION OF sale FOR VALUES IN (1);
            CREATE TABLE sale_other PARTITION OF sale DEFAULT;
            INSERT INTO "l'o""g; ?{x}" (n) VALUES (1); INSERT INTO code VALUES (1), (2); INSERT INTO coded VALUES (1);
            INSERT INTO derived VALUES (1); INSERT INTO bare DEFAULT VALUES; INSERT INTO heir VALUES (1); INSERT INTO sale VALUES (1);
            CREATE MATERIALIZED VIEW z AS SELECT count(*) AS n, extract(hour FROM to_timestamp(0)) AS h FROM item;
            CREATE MATERIALIZED VIEW a AS TABLE z;
            SELECT lo_from_bytea(4000000000, repeat('abc', 2000000)::bytea), lo_create(77);
            ALTER LARGE OBJECT 77 OWNER TO "o'""wner";
            COMMENT ON LARGE OBJECT 77 IS 'it''s';
            GRANT SELECT ON LARGE OBJECT 4000000000 TO clerk;
            CREATE TABLE shape (p point);
            CREATE FUNCTION items() RETURNS int8 BEGIN ATOMIC SELECT 1; SELECT count(*) FROM item; END
            """
                    .formatted(QUOTED);

    private final StringJoiner printed = new StringJoiner("\n");

    @RegisterExtension
    final TestExecutionExceptionHandler withOutput =
            (_, failure) -> {
                throw new AssertionError(failure + "\nThe steps printed:\n" + printed, failure);
            };

    private SourceServer source;
    private NodeProcesses nodes;
    private String from;

    @AfterEach
    void stop() throws IOException {
        if (nodes != null) {
            nodes.close();
        }
        if (source != null) {
            source.close();
        }
    }

    @BeforeEach
    void start(@TempDir Path postgres, @TempDir Path data) throws IOException {
        source = new SourceServer(postgres);
        nodes = new NodeProcesses(QuorateCommand.class.getName(), 1, data, null);
        from = source.url(DATABASE);
    }

    @Test
    void movesAllObjectsAndFinishesOnlyWhenEqual() throws IOException, SQLException {
        Sql.execute(
                source.url("postgres"),
                "CREATE DATABASE "
                        + QUOTED
                        + " TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en-US'");
        Sql.execute(from, SHOP);
        String to =
                nodes.urls()
                        .getFirst()
                        .replace("/quorate?", "/" + SourceServer.encoded(DATABASE) + "?");
        assertThat(migrate(1, "finish")).contains("run `quorate migrate start` first");
        assertThat(migrate(0, "start", "--skip-refused", "--accept-wider-access"))
                .contains("REFUSED", "public.shape", "refused: 2,", "quorate differs in SUPERUSER");
        Sql.execute(
                from,
                """
                UPDATE "l'o""g; ?{x}" SET n = 2; UPDATE derived SET n = 2; UPDATE sale SET n = 2;
                DELETE FROM code WHERE n = 2; INSERT INTO code VALUES (2); INSERT INTO item (name) VALUES ('zoe')
                """);
        migrate(0, "start");
        assertThat(migrate(1, "finish")).contains("public.shape is missing in the target");

        Sql.execute(from, "DROP TABLE shape; CREATE TABLE late AS SELECT 1 AS n");
        assertThat(migrate(1, "finish")).contains("only the source has CREATE TABLE public.late");
        Sql.execute(to, "CREATE TABLE late (n int); UPDATE item SET price = 1.5 WHERE id = 1");
        assertThat(migrate(1, "finish", "--accept-schema-change"))
                .contains("these tables differ: public.item\n");
        Sql.execute(to, "UPDATE item SET price = 1.50");
        try (Connection writer = DriverManager.getConnection(from);
                Statement statement = writer.createStatement()) {
            statement.execute("BEGIN; DELETE FROM cache");
            assertThat(migrate(1, "finish", "--accept-schema-change"))
                    .contains("still written: public.cache");
        }
        Sql.execute(from, "ALTER DATABASE " + QUOTED + " SET default_transaction_read_only = on");
        assertThat(migrate(0, "finish", "--accept-schema-change"))
                .contains(
                        "Finished",
                        "WARNING: public.late: only the target has ALTER TABLE public.late OWNER TO quorate")
                .doesNotContainPattern("WARNING: (?!public.late)");
        assertThat(Sql.longs(from, LEFT_IN_SOURCE)).isEmpty();

        String clerk = to.replace("user=quorate", "user=clerk&password=hush-hush");
        assertThat(Sql.longs(clerk, "SELECT id FROM item ORDER BY name"))
                .containsExactly(2L, 1L, 3L, 5L, 4L);
        assertThat(
                        Sql.longs(
                                clerk,
                                """
                                VALUES (current_setting('app.limit_of')::int), (items()), (length(lo_get(77))),
                                    (length(obj_description(77, 'pg_largeobject'))), ((lo_get(4000000000) = repeat('abc', 2000000)::bytea)::int)
                                """))
                .containsExactly(7L, 5L, 0L, 4L, 1L);
        assertThatThrownBy(() -> Sql.execute(clerk, "SELECT lo_put(4000000000, 0, 'x')"))
                .hasMessageContaining("permission denied");
        assertThatThrownBy(() -> Sql.execute(clerk.replace("hush-hush", "wrong"), "SELECT"))
                .hasMessageContaining("password");
        assertThat(Sql.longs(to, "SELECT unnest(ARRAY[n, h]) FROM a")).containsExactly(5L, 1L);

        // Repeated steps leave the application's new data alone.
        assertThat(Sql.longs(clerk, "INSERT INTO item DEFAULT VALUES RETURNING id"))
                .containsExactly(6L);
        assertThat(migrate(1, "start")).contains("the database exists in the target");
        migrate(0, "finish");
        assertThat(Sql.longs(clerk, "INSERT INTO item DEFAULT VALUES RETURNING id"))
                .containsExactly(7L);
    }

    @Test
    void widensNoAccessUnasked() throws IOException, SQLException, InterruptedException {
        String cluster = nodes.urls().getFirst();
        Sql.execute(source.url("postgres"), "CREATE DATABASE " + QUOTED);
        Sql.execute(
                from,
                """
                CREATE ROLE staff; CREATE ROLE clerk LOGIN PASSWORD 'hush-hush' VALID UNTIL '2999-01-01' IN ROLE staff, pg_read_server_files;
                CREATE ROLE guest; GRANT staff TO guest WITH ADMIN true, INHERIT false;
                CREATE TABLE t (n int); CREATE POLICY near ON t USING (point(n, n) IS NULL);
                CREATE TABLE shape (p point, n int GENERATED ALWAYS AS IDENTITY); REVOKE ALL ON shape, shape_n_seq FROM postgres;
                ALTER TABLE shape ENABLE ROW LEVEL SECURITY; CREATE POLICY r ON shape AS RESTRICTIVE USING (false);
                CREATE FUNCTION f(point) RETURNS int RETURN 1; REVOKE ALL ON FUNCTION f FROM PUBLIC
                """);
        // Neither those refused objects nor the roles that this run copies are findings below.
        migration("moved", _ -> {}).start();
        Sql.execute(
                cluster,
                "CREATE ROLE boss SUPERUSER; CREATE USER app PASSWORD 'other'; CREATE ROLE team ROLE app");
        Sql.execute(
                from,
                """
                CREATE ROLE boss; CREATE USER app PASSWORD 'hush-hush'; CREATE ROLE team; CREATE ROLE hr CREATEROLE IN ROLE team;
                ALTER ROLE clerk SET role = staff; REVOKE ALL ON FUNCTION pg_sleep FROM PUBLIC;
                REVOKE SET OPTION FOR staff FROM guest;
                CREATE EXTENSION pg_stat_statements; REVOKE ALL ON pg_stat_statements FROM PUBLIC;
                CREATE POLICY "a ON b" ON t AS RESTRICTIVE USING (point(n, n) IS NULL);
                CREATE RULE frozen AS ON DELETE TO t DO INSTEAD NOTHING;
                CREATE TRIGGER "c ON d" BEFORE UPDATE OF n ON t FOR EACH ROW WHEN (point(new.n, 0) IS NULL)
                    EXECUTE FUNCTION suppress_redundant_updates_trigger()
                """);

        StringBuilder output = new StringBuilder();
        assertThatThrownBy(migration("second", output::append)::start)
                .hasMessageContaining("pass --accept-wider-access");
        assertThat(output).contains("access: 14,").containsOnlyOnce("RULE frozen");
        assertThat(output.substring(0, output.indexOf("REFUSED")))
                .contains(
                        "boss differs in SUPERUSER",
                        "app differs in its password",
                        "team differs in the membership of app",
                        "team differs in the membership of hr",
                        "CREATEROLE",
                        "ALTER ROLE clerk SET",
                        "pg_sleep",
                        "guest differs in the membership of guest in staff",
                        "pg_stat_statements",
                        "a ON b",
                        "c ON d",
                        "RULE frozen");
        assertThat(Sql.longs(cluster, "SELECT 1 FROM pg_roles WHERE rolname = 'hr'")).isEmpty();
    }

    @Test
    void losesNoLateWrite() throws IOException, SQLException, InterruptedException {
        Sql.execute(source.url("postgres"), "CREATE DATABASE " + QUOTED);
        Sql.execute(
                from,
                "CREATE UNLOGGED TABLE a (n int); CREATE TABLE z (n int PRIMARY KEY); SELECT lo_from_bytea(77, 'old')");
        migration("moved", _ -> {}).start();
        String to = nodes.urls().getFirst().replace("/quorate?", "/moved?");
        // A session may report its counters ten seconds late. This one never does.
        String uncounted = "SET track_counts = off; ";
        assertThat(finishDuring(uncounted + "INSERT INTO a VALUES (1)"))
                .contains("still written: public.a");
        assertThat(finishDuring(uncounted + "SELECT lo_put(77, 0, 'newer')"))
                .contains("still written: pg_largeobject");
        Sql.execute(to, "SELECT lo_put(77, 0, 'overwritten')");

        // The state after a command was killed just before it dropped the subscription.
        Sql.execute(
                to,
                "DO $$ BEGIN EXECUTE format('ALTER DATABASE moved SET quorate_migrate.state = %L', replace(current_setting('quorate_migrate.state'), 'started', 'verified')); END $$");
        Sql.execute(from, "INSERT INTO a VALUES (2)");
        migration("moved", _ -> {}).finish(false, Set.of(), null);
        assertThat(Sql.longs(to, "TABLE a UNION ALL SELECT length(lo_get(77)) ORDER BY 1"))
                .containsExactly(1L, 2L, 5L);
    }

    /// Runs a write after `finish` has compared the table `a`, and returns the error of `finish`.
    private String finishDuring(String write) throws SQLException {
        FutureTask<Boolean> writing =
                new FutureTask<>(() -> {
                    Sql.execute(from, write);
                    return true;
                });
        Migration migration =
                migration(
                        "moved",
                        line -> {
                            if (line.contains("public.a is equal")) {
                                Thread.startVirtualThread(writing);
                                Await.until(
                                        "the write ends or waits",
                                        () ->
                                                writing.isDone()
                                                        || !Sql.longs(
                                                                        from,
                                                                        "SELECT 1 FROM pg_locks WHERE NOT granted")
                                                                .isEmpty());
                            }
                        });
        String error =
                assertThrows(
                                IllegalStateException.class,
                                () -> migration.finish(false, Set.of(), null))
                        .getMessage();
        Await.until("the write ends", writing::isDone);
        assertThat(writing.resultNow()).isTrue();
        return error;
    }

    private Migration migration(String name, Consumer<String> out) throws SQLException {
        return new Migration(
                new MachineTasks(Turns.ofThisProcess(), Assertions::fail),
                source.database(DATABASE),
                new Target(nodes.urls(), name),
                new Consent(true, false, Set.of(), Set.of()),
                out.andThen(printed::add));
    }

    @Test
    void anInterruptedCheckLeavesNoFiles(@TempDir Path temporary) throws IOException, SQLException {
        Sql.execute(source.url("postgres"), "CREATE DATABASE " + QUOTED);
        ProcessBuilder check = source.migrate("postgres", DATABASE, nodes, "check");
        check.command().add(1, "-Djava.io.tmpdir=" + temporary);
        try (Subprocess command = new Subprocess(check)) {
            Await.until(
                    "the scratch node has a directory",
                    () ->
                            temporary
                                            .toFile()
                                            .listFiles(each ->
                                                    each.toPath().resolve("n1").toFile().exists())
                                            .length
                                    > 0);
            command.terminate();
        }
        assertThat(temporary).isDirectoryNotContaining("glob:**/quorate-migrate*");
    }

    @Test
    void reportsAllObstaclesAndChangesNothing() throws IOException, SQLException {
        Sql.execute(
                source.url("postgres"),
                "CREATE DATABASE " + QUOTED + " TEMPLATE template0 ENCODING LATIN1 LOCALE 'C'");
        Sql.execute(
                from,
                """
                SET password_encryption = md5; CREATE ROLE old LOGIN PASSWORD 'hush-hush'; RESET password_encryption;
                CREATE ROLE reader LOGIN PASSWORD $$%s$$;
                ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader;
                CREATE TABLE wide AS SELECT repeat('x', CASE n WHEN 500 THEN 270000000 END) FROM generate_series(1, 500) n;
                CREATE TABLE forever AS SELECT 'infinity'::interval;
                CREATE UNLOGGED TABLE cache (n int);
                CREATE TABLE ranked (n int UNIQUE DEFERRABLE);
                UPDATE pg_class SET reltuples = 9e6 WHERE relname = 'ranked';
                CREATE TABLE unindexed (n int); ALTER TABLE unindexed REPLICA IDENTITY FULL;
                CREATE RULE r AS ON INSERT TO wide DO NOTHING;
                ALTER TABLE wide ENABLE ROW LEVEL SECURITY;
                CREATE FUNCTION area() RETURNS float8 LANGUAGE sql AS 'SELECT area(circle(point(0, 0), 1))';
                CREATE FOREIGN DATA WRAPPER w; CREATE SERVER s FOREIGN DATA WRAPPER w;
                CREATE USER MAPPING FOR old SERVER s OPTIONS (password 'hush-hush')
                """
                        .formatted(SourceServer.PASSWORD));
        Sql.execute(from, "ALTER SYSTEM SET wal_level = replica");
        Sql.execute(from, "ALTER SYSTEM SET max_replication_slots = 1");
        source.crashAndRestart();

        assertThat(migrate(1, "start", "--skip-refused"))
                .contains(
                        "wal_level = replica",
                        "max_replication_slots = 1",
                        "larger than 256 MiB",
                        "\"infinity\"",
                        "CREATE RULE r",
                        "public.area()",
                        "USER MAPPING",
                        "LATIN1",
                        "unlogged",
                        "only inserts",
                        "one transaction",
                        "scans the table",
                        "timezone = Asia/Tokyo",
                        "ALTER ROLE old PASSWORD");
        assertThat(
                        Subprocess.run(
                                1,
                                source.migrate(
                                        "reader", DATABASE, nodes, "check", "--as=postgres")))
                .contains(
                        "needs REPLICATION",
                        "member of the owner",
                        "BYPASSRLS",
                        "cannot read passwords",
                        "exists in the target",
                        "CREATE RULE r");
        assertThat(Sql.longs(from, LEFT_IN_SOURCE)).isEmpty();
        assertThat(
                        Sql.longs(
                                nodes.urls().getFirst(),
                                "VALUES ((SELECT count(*) FROM pg_database)), ((SELECT count(*) FROM pg_roles WHERE rolname !~ '^pg_'))"))
                .containsExactly(4L, 1L);
    }

    @Test
    void movesTheDatabaseOfTheDumpTests() throws IOException, SQLException {
        Sql.execute(source.url("postgres"), "CREATE DATABASE " + QUOTED);
        Sql.execute(
                from,
                "CREATE ROLE dump_owner; CREATE ROLE dump_reader; CREATE ROLE dump_auditor BYPASSRLS");
        Subprocess.run(
                0,
                source.client(
                        "psql",
                        "-v",
                        "ON_ERROR_STOP=1",
                        "-f",
                        "../clients/src/test/resources/dump/objects.sql",
                        "postgresql:///" + SourceServer.encoded(DATABASE)));
        Sql.execute(
                from,
                """
                CREATE DOMAIN tight AS int; CREATE TABLE lax AS SELECT 0::tight AS n, NULL::int AS m;
                ALTER DOMAIN tight ADD CONSTRAINT "a b" CHECK (VALUE > 0) NOT VALID; ALTER TABLE lax ADD NOT NULL m NOT VALID;
                COMMENT ON CONSTRAINT recent ON sales.purchase IS 'late'
                """);
        migrate(0, "start", "--as=renamed");
        assertThat(migrate(0, "finish", "--as=renamed")).contains("public.venue is equal");
        String unvalidated =
                "SELECT length(concat(conname, obj_description(oid, 'pg_constraint'))) FROM pg_constraint WHERE NOT convalidated ORDER BY 1";
        assertThat(
                        Sql.longs(
                                nodes.urls().getFirst().replace("/quorate?", "/renamed?"),
                                unvalidated))
                .isEqualTo(Sql.longs(from, unvalidated));
    }

    @Test
    void aDatabaseOf15KeepsItsVersionInAClusterOf18(@TempDir Path older)
            throws IOException, SQLException {
        source.close();
        source = new SourceServer(older, 15);
        String target = nodes.urls().getFirst();
        Sql.execute(target, "ALTER DATABASE template0 POSTGRES_VERSION 18");
        Sql.execute(source.url("postgres"), "CREATE DATABASE " + QUOTED);
        migrate(0, "start", "--as=older");
        String versions =
                "SELECT current_setting(name)::int FROM unnest('{server_version_num,postgres_values}'::text[]) name";
        assertThat(Sql.longs(target.replace("/quorate?", "/older?"), versions))
                .containsExactly(150_000L, 15L);
    }

    private String migrate(int status, String... arguments) throws IOException {
        String output =
                Subprocess.run(status, source.migrate("postgres", DATABASE, nodes, arguments));
        printed.add(output);
        assertThat(output)
                .doesNotContain("hush-hush", "SCRAM-SHA-256$")
                .doesNotContainPattern("md5\\p{XDigit}{32}");
        return output;
    }
}
