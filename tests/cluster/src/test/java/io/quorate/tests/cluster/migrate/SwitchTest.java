package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.Turns;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.migrate.Consent;
import io.quorate.server.migrate.Migration;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.Target;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// After a switch exactly one side accepts writes. Each test moves a database of its own.
@LongTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SwitchTest {
    private static final String SHOP =
            """
            CREATE TABLE t (id serial PRIMARY KEY); INSERT INTO t DEFAULT VALUES;
            CREATE TABLE sale (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE sale_all PARTITION OF sale DEFAULT
            """;

    private static final String IDS = "SELECT id FROM t ORDER BY id";

    /// The lines that a switch prints before it ends the old side's sessions, and after all steps
    /// of the fence.
    private static final String FENCING = "Making the source read-only";

    private static final String FENCED = "The source refuses writes";

    private SourceServer postgres;
    private LocalNode node;
    private String database;
    private String from;
    private String to;

    /// Ends a command as a kill does, without its handlers for failures.
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    @BeforeAll
    void start(@TempDir Path home, @TempDir Path data) throws IOException, SQLException {
        postgres = new SourceServer(home, 15);
        node = new LocalNode(data);
        Sql.execute(
                postgres.url("postgres"),
                """
                CREATE USER app PASSWORD 'a'; ALTER ROLE app SET default_transaction_read_only = off;
                CREATE USER admin REPLICATION PASSWORD 'a'
                """);
    }

    @AfterAll
    void stop() throws IOException {
        try (SourceServer _ = postgres) {
            if (node != null) {
                node.close();
            }
        }
    }

    @Test
    void finishAndRevertEachLeaveOneWritableSide() throws Exception {
        create("returned", SHOP + "; GRANT ALL ON t, t_id_seq TO app");
        try (Connection forgotten = DriverManager.getConnection(as("app"))) {
            run(0, "migrate", "finish", "--reverse");
            assertThat(forgotten.isValid(0)).isFalse();
        }
        assertRefusesWrites(from);
        assertRefused(as("app"), "INSERT INTO t DEFAULT VALUES");
        write(to, "INSERT INTO t DEFAULT VALUES");
        Await.until("the source follows", () -> Sql.longs(from, IDS).size() == 2);

        // A kill leaves both sides fenced. The next run fails, and opens the side that was in use.
        assertKilled(() -> at(FENCED, SwitchTest::kill).revert(Set.of()));
        assertRefusesWrites(to);
        assertRefusesWrites(from);
        assertThatThrownBy(() -> migration().revert(Set.of("public.absent")))
                .hasMessageContaining("names no table");
        write(to, "INSERT INTO t DEFAULT VALUES");

        assertKilled(
                () -> at("Lifting the fence in PostgreSQL", SwitchTest::kill).revert(Set.of()));
        assertRefusesWrites(from);
        try (Connection readOnly = DriverManager.getConnection(from)) {
            run(0, "migrate", "revert");
            assertThat(readOnly.isValid(0)).isFalse();
        }
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("was reverted");
        run(0, "migrate", "detach");
        assertRefusesWrites(to);
        write(from, "INSERT INTO t DEFAULT VALUES");
        assertThat(Sql.longs(from, IDS)).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void anUnloggedTableMovesWithFinishAndReturnsWithRevert() throws Exception {
        create(
                "cached",
                SHOP
                        + "; CREATE UNLOGGED TABLE cache (n int PRIMARY KEY); INSERT INTO cache VALUES (1)");
        assertThat(run(0, "migrate", "finish", "--reverse"))
                .contains("WARNING: public.cache is unlogged");
        write(to, "INSERT INTO cache VALUES (2)");
        run(0, "migrate", "revert");
        assertThat(Sql.longs(from, "SELECT n FROM cache ORDER BY n")).containsExactly(1L, 2L);
    }

    @Test
    void aFailedOrAbandonedFinishLeavesTheSourceWritable() throws Exception {
        create("failed", SHOP);
        assertThatThrownBy(() ->
                        at(
                                        FENCED,
                                        () -> {
                                            throw new IllegalStateException("the target fails");
                                        })
                                .finish(false, Set.of(), null))
                .hasMessage("the target fails");
        write(from, "INSERT INTO t DEFAULT VALUES");

        assertThatThrownBy(() ->
                        at(FENCING, () -> write(from, "SELECT nextval('t_id_seq')"))
                                .finish(false, Set.of(), null))
                .hasMessageContaining("still written: public.t_id_seq");
        write(from, "INSERT INTO t DEFAULT VALUES");

        assertKilled(() -> at(FENCED, SwitchTest::kill).finish(false, Set.of(), null));
        assertRefusesWrites(from);
        run(0, "migrate", "detach");
        write(from, "INSERT INTO t DEFAULT VALUES");
    }

    @Test
    void aWriterBehindTheLocksDoesNotCommit() throws Exception {
        create("waiting", SHOP);
        assertKilled(() -> at(FENCED, SwitchTest::kill).finish(false, Set.of(), null));
        finishWithWaitingWriter(from);
    }

    @Test
    void aTrialLeavesTheSourceAlone() throws Exception {
        create("trial", SHOP);
        run(1, "migrate", "finish", "--trial", "--reverse");
        try (Connection application = DriverManager.getConnection(from);
                Statement statement = application.createStatement()) {
            assertThat(run(0, "migrate", "finish", "--trial"))
                    .doesNotContain("Connect the application");
            statement.execute("DELETE FROM t WHERE false");
        }
        run(0, "migrate", "finish");
        assertRefusesWrites(from);

        // Another move takes neither the fence nor its setting along, and does not lift it.
        database = "again";
        to = node.url(database);
        run(0, "migrate", "start");
        run(0, "migrate", "finish", "--trial");
        write(to, "INSERT INTO t DEFAULT VALUES");
        assertRefusesWrites(from);

        Sql.execute(
                from,
                "BEGIN READ WRITE; DROP SCHEMA quorate_fence CASCADE; ALTER DATABASE trial RESET default_transaction_read_only; COMMIT");
        write(from, "INSERT INTO t DEFAULT VALUES");
    }

    @Test
    void theRightsAreCheckedBeforeAnythingChanges() throws Exception {
        database = "plain";
        String superuser = postgres.url(database);
        Sql.execute(postgres.url("postgres"), "CREATE DATABASE plain");
        write(
                superuser,
                "GRANT CREATE ON DATABASE plain TO admin; GRANT CREATE ON SCHEMA public TO admin; SET ROLE admin;"
                        + SHOP);
        from = superuser;
        String app = as("app");
        from = as("admin");
        to = node.url(database);
        Migration migration = migration();
        migration.start();
        try (Connection application = DriverManager.getConnection(app);
                Connection provider = DriverManager.getConnection(superuser)) {
            assertThatThrownBy(
                            () -> at("is locked", Assertions::fail).finish(false, Set.of(), null))
                    .hasMessageContainingAll(
                            "must be owner of database plain", "app", "pg_signal_backend");
            assertThat(application.isValid(0)).isTrue();
            write(superuser, "ALTER DATABASE plain OWNER TO admin");
            Sql.execute(node.url("quorate"), "ALTER DATABASE plain OWNER TO admin");
            write(superuser, "GRANT pg_signal_backend TO admin");
            Sql.execute(node.url("quorate"), "GRANT pg_signal_backend TO admin");
            migration.finish(false, Set.of(), null);
            assertThat(application.isValid(0)).isFalse();
            try (Statement statement = provider.createStatement()) {
                assertThatThrownBy(() -> statement.execute("DELETE FROM t"))
                        .hasMessageContaining("read-only");
            }
        } finally {
            Sql.execute(postgres.url("postgres"), "REVOKE pg_signal_backend FROM admin");
            Sql.execute(node.url("quorate"), "REVOKE pg_signal_backend FROM admin");
        }
        assertRefusesWrites(superuser);
    }

    /// A trigger runs its function with the writer's privileges.
    @Test
    void noTableGetsAFunctionOfTheDatabasesOwner() throws Exception {
        create("owned", SHOP + "; ALTER DATABASE owned OWNER TO app");
        Sql.execute(
                as("app"),
                """
                CREATE SCHEMA quorate_fence; COMMENT ON SCHEMA quorate_fence IS 'quorate_fence other -';
                CREATE FUNCTION quorate_fence.refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'
                """);
        assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                .hasMessageContaining("drop the schema quorate_fence");
        assertThat(Sql.longs(from, "SELECT count(*) FROM pg_trigger")).containsExactly(0L);

        write(from, "DROP SCHEMA quorate_fence CASCADE");
        migration().finish(false, Set.of(), null);
        assertRefusesWrites(from);
    }

    @Test
    void aPromotionGuardsTheOldPrimary(@TempDir Path data) throws Exception {
        try (LocalNode primary = new LocalNode(data, 3)) {
            database = "promoted";
            from = primary.url(database);
            to = node.url(database);
            Sql.execute(primary.url("quorate"), "CREATE DATABASE promoted");
            write(from, SHOP);
            run(0, "standby", "create");

            String direct = from;
            from += "&target_session_attrs=read-write";
            assertThatThrownBy(() -> migration().finish(false, Set.of(), null))
                    .hasMessageContaining("target_session_attrs");
            from = direct;

            assertKilled(() -> at(FENCED, SwitchTest::kill).finish(false, Set.of(), null));
            assertRefusesWrites(from);
            assertRefusesWrites(to);
            finishWithWaitingWriter(primary.url(database, 2));
            run(0, "standby", "promote");

            Sql.execute(
                    primary.url("quorate"),
                    "ALTER DATABASE promoted RESET default_transaction_read_only");
            write(from, "INSERT INTO t DEFAULT VALUES");
        }
    }

    /// Lets a writer queue behind the locks after the last comparison.
    private void finishWithWaitingWriter(String url) throws Exception {
        FutureTask<Boolean> writer =
                new FutureTask<>(() -> {
                    write(url, "INSERT INTO t VALUES (99)");
                    return true;
                });
        at(
                        FENCING,
                        () -> {
                            Thread.startVirtualThread(writer);
                            Await.until(
                                    "the writer waits",
                                    () ->
                                            !Sql.longs(
                                                            from,
                                                            "SELECT 1 FROM pg_locks WHERE NOT granted")
                                                    .isEmpty());
                        })
                .finish(false, Set.of(), null);
        assertThatThrownBy(writer::get).hasCauseInstanceOf(SQLException.class);
        assertThat(Sql.longs(from, IDS)).containsExactly(1L);
        assertRefusesWrites(url);
        write(to, "INSERT INTO t DEFAULT VALUES");
    }

    private static void assertRefusesWrites(String url) throws SQLException {
        assertRefused(url, "SELECT nextval('t_id_seq')");
        for (String write :
                List.of(
                        "INSERT INTO t DEFAULT VALUES",
                        "INSERT INTO sale VALUES (1)",
                        "UPDATE t SET id = -id",
                        "DELETE FROM t",
                        "TRUNCATE t")) {
            assertRefused(url, write);
            assertRefused(url, "BEGIN READ WRITE; " + write + "; COMMIT");
            assertRefused(url + "&options=-cdefault_transaction_read_only%3Doff", write);
        }
        assertThatThrownBy(() -> Sql.execute(url + "&targetServerType=primary", "SELECT 1"))
                .hasMessageContaining("targetServerType");
        assertThat(Sql.longs(url, IDS)).isNotEmpty();
    }

    private static void assertRefused(String url, String write) {
        assertThatThrownBy(() -> Sql.execute(url, write), write)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        refusal -> assertThat(refusal.getSQLState()).as(write).isEqualTo("25006"));
    }

    private static void kill() {
        throw new Killed();
    }

    private static void assertKilled(Executable step) {
        Assertions.assertThrows(Killed.class, step);
    }

    private void create(String name, String objects) throws SQLException {
        database = name;
        from = postgres.url(name);
        to = node.url(name);
        Sql.execute(postgres.url("postgres"), "CREATE DATABASE " + name);
        write(from, objects);
        run(0, "migrate", "start");
    }

    private String as(String user) {
        return from.replaceFirst("user=.*", "user=" + user + "&password=a");
    }

    /// Writes without statistics, which could arrive late and look like a running application.
    private void write(String url, String sql) throws SQLException {
        boolean isPostgres = url.contains(":" + postgres.port() + "/");
        Sql.execute(url, (isPostgres ? "SET track_counts = off; " : "") + sql);
    }

    private Source source() {
        return Source.parse(from, null, Prerequisite.postgres(15).require());
    }

    private Target target() {
        return new Target(List.of(node.url("quorate")), database);
    }

    private Migration migration() {
        return at("", () -> {});
    }

    private interface Action {
        void run() throws SQLException;
    }

    /// Runs an action whenever the step prints a text.
    private Migration at(String text, Action action) {
        return new Migration(
                new MachineTasks(Turns.ofThisProcess(), Assertions::fail),
                source(),
                target(),
                new Consent(true, true, Set.of(), Set.of()),
                line -> {
                    try {
                        if (line.contains(text)) {
                            action.run();
                        }
                    } catch (SQLException failure) {
                        throw new AssertionError(failure);
                    }
                });
    }

    private String run(int status, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(
                List.of(
                        "--source=" + from,
                        "--url=" + node.url("quorate"),
                        "--as=" + database,
                        "--accept-wider-access",
                        "--pg-bin=" + Prerequisite.postgres(15).require()));
        StringWriter output = new StringWriter();
        assertThat(
                        QuorateCommand.run(
                                new PrintWriter(output, true), arguments.toArray(String[]::new)))
                .as("%s", output)
                .isEqualTo(status);
        return output.toString();
    }
}
