package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Consent, exclusions, the trials of connections and the way back, from a [ManagedServer] into one node. Each test moves a
/// database of its own.
@LongTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ManagedSourceTest {
    private static final String LEFTOVERS =
            """
            SELECT 1 FROM pg_replication_slots WHERE database = current_database() UNION ALL SELECT 2 FROM pg_publication
            UNION ALL SELECT 3 FROM pg_subscription, pg_database d WHERE d.oid = subdbid AND datname = current_database()
            UNION ALL SELECT 4 FROM pg_namespace WHERE nspname ~ '^quorate_' AND nspname NOT IN ('quorate_internal', 'quorate_fence')
            """;

    private static final String REFUSED_INDEX =
            "CREATE TABLE customer (id int PRIMARY KEY, name text); CREATE INDEX ON customer USING spgist (name)";

    private static final String SALES =
            """
            CREATE TABLE sale (id serial PRIMARY KEY, n int); CREATE TABLE item (id int PRIMARY KEY); INSERT INTO sale (n) VALUES (10);
            GRANT CREATE ON SCHEMA public TO app; ALTER TABLE sale OWNER TO app
            """;

    private static final String FOLLOWS = "The source follows the target";

    private Path home;
    private ManagedServer source;
    private LocalNode node;
    private String database;
    private String from;
    private String to;
    private String cluster;

    @BeforeAll
    void start(@TempDir Path postgres, @TempDir Path data) throws Exception {
        home = postgres;
        source = new ManagedServer(postgres);
        node = new LocalNode(data);
        Sql.execute(node.url("quorate"), "CREATE USER mover SUPERUSER PASSWORD 'other'");
    }

    @AfterAll
    void stop() throws IOException {
        try (ManagedServer _ = source) {
            if (node != null) {
                node.close();
            }
        }
    }

    /// Frees the source's slots and workers.
    @AfterEach
    void detach() throws SQLException {
        if (targetExists()) {
            migrate(0, "detach");
            assertThat(Sql.longs(from, LEFTOVERS)).isEmpty();
            assertThat(Sql.longs(to, LEFTOVERS)).isEmpty();
        }
    }

    @Test
    void consentCoversNoLaterDifference() throws SQLException {
        create("consent", REFUSED_INDEX + "; CREATE TABLE note (id int PRIMARY KEY)");
        String[] given = {"--accept=public.customer", "--accept=public.note"};
        migrate(0, "start", given);
        Sql.execute(to, "CREATE INDEX ON customer (name); GRANT SELECT ON note TO app");
        assertThat(migrate(0, "verify", given))
                .as("a substitute for the index, and the first change under the other name")
                .contains("Accepted public.customer", "Accepted public.note");

        String key = "ALTER TABLE customer ADD UNIQUE (name);";
        write(
                key
                        + "ALTER TABLE customer ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON customer USING (name = 'a')");
        migrate(1, "verify", given);
        assertThat(migrate(1, "finish", given))
                .containsPattern("DIFFERS public.customer: .*UNIQUE")
                .containsPattern("DIFFERS public.customer: .*ROW LEVEL SECURITY")
                .containsPattern("DIFFERS public.customer: .*POLICY")
                .doesNotContain("DIFFERS public.note");

        Sql.execute(to, key + "ALTER TABLE customer ENABLE ROW LEVEL SECURITY");
        String[] exact = {given[0], given[1], suggestion(migrate(1, "verify", given))};
        migrate(0, "verify", exact);
        write("ALTER POLICY own ON customer USING (name = 'b')");
        assertThat(migrate(1, "finish", exact)).containsPattern("DIFFERS .*POLICY");
    }

    @Test
    void consentToRefusalsAndRolesCoversNoLaterOne() throws SQLException {
        create("skipping", REFUSED_INDEX + "; CREATE TABLE shape (p point); CREATE ROLE clerk");
        String[] given = {"--skip-refused", "--accept=clerk"};
        migrate(0, "start", given);
        write("ALTER ROLE clerk CONNECTION LIMIT 5; CREATE INDEX ON shape USING gist (p)");
        String[] exact = {given[0], given[1], suggestion(migrate(1, "verify", given))};
        migrate(0, "verify", exact);
        write(
                "GRANT app TO clerk; CREATE POLICY near ON customer AS RESTRICTIVE USING (point(id, id) IS NULL)");
        assertThat(migrate(1, "verify", exact))
                .contains("DIFFERS clerk", "DIFFERS public.customer: Quorate refuses")
                .doesNotContain("DIFFERS public.shape");
        // The roles belong to all tests.
        write("DROP ROLE clerk");
        Sql.execute(to, "DROP ROLE clerk");
    }

    @Test
    void consentCoversTheOperatorsSubstituteButNoLaterDefinition() throws SQLException {
        String function =
                "CREATE OR REPLACE FUNCTION f() RETURNS text RETURN '%s' || point(1, 1)::text;";
        create(
                "substitute",
                function.formatted("old")
                        + "CREATE TABLE a (id int UNIQUE); CREATE TABLE b (id int PRIMARY KEY)");
        String[] given = {"--accept=public.f", "--accept=public.a", "--accept=public.b"};
        migrate(0, "start", given);
        Sql.execute(
                to,
                "CREATE FUNCTION f() RETURNS text RETURN 'old(1,1)'; ALTER TABLE a DROP CONSTRAINT a_id_key");
        migrate(0, "verify", given);

        write(function.formatted("new"));
        assertThat(migrate(1, "verify", given)).contains("DIFFERS public.f: Quorate refuses");
        write(function.formatted("old"));
        migrate(0, "finish", given[0], given[1], given[2], "--reverse");
        Sql.execute(to, "ALTER TABLE b ENABLE ROW LEVEL SECURITY");
        assertThat(migrate(1, "revert", given))
                .as("PostgreSQL would lack the row security")
                .contains("DIFFERS public.b")
                .doesNotContain("DIFFERS public.a", "DIFFERS public.f");
    }

    @Test
    void checkNamesThePartitionsThatAMovedTableLoses() throws SQLException {
        create(
                "archived",
                """
                CREATE SCHEMA archive; CREATE TABLE sale (id int PRIMARY KEY) PARTITION BY RANGE (id);
                CREATE TABLE archive.old PARTITION OF sale DEFAULT; CREATE TABLE refund (sale int PRIMARY KEY REFERENCES sale);
                INSERT INTO sale VALUES (1); INSERT INTO refund VALUES (1)
                """);
        assertThat(migrate(1, "check", "--exclude-schema=archive"))
                .containsPattern("NOTE: .*\n +archive.old of public.sale")
                .containsPattern("REFUSED: .*foreign key.*\n +public.refund");
        migrate(0, "check", "--exclude-schema=archive", "--exclude-table=public.refund");
    }

    @Test
    void aStandbyIgnoresChangesOfWhatIsLeftOut() throws SQLException {
        create("watched", SALES + "; CREATE SCHEMA \"a.b\"; CREATE TABLE \"a.b\".gone (n int)");
        run(0, "standby", "create", "--exclude-schema=\"a.b\"", "--exclude-table=public.item");
        write(
                """
                DROP TABLE "a.b".gone; CREATE TABLE "a.b".added (n int); ALTER TABLE item ADD n int; CREATE INDEX ON sale (n)
                """);
        // A new worker checks the primary at once.
        String alter =
                "DO $$ BEGIN EXECUTE (SELECT format('ALTER SUBSCRIPTION %%I %s', subname) FROM pg_subscription); END $$";
        String maintained =
                to
                        + "&options=-cquorate_migrate.maintenance%3Don%20-cdefault_transaction_read_only%3Doff";
        Sql.execute(maintained, alter.formatted("DISABLE"));
        Sql.execute(maintained, alter.formatted("ENABLE"));
        String reported = "SELECT 1 FROM quorate_internal.subscriptions WHERE unfollowed ";
        Await.until("the index is reported", () -> !Sql.longs(to, reported + "~ 'sale'").isEmpty());
        assertThat(Sql.longs(to, reported + "= 'public.sale has changed'")).hasSize(1);
    }

    @Test
    void theMovesOfEarlierReleasesFinish() throws SQLException {
        create("earlier", REFUSED_INDEX);
        String given = "--accept=public.customer";
        migrate(0, "start", given);
        String forget = "ALTER DATABASE earlier RESET quorate_migrate.";
        // Release 0.4.0 recorded no roles.
        Sql.execute(to, forget + "roles; " + forget + "copied_roles");
        assertThat(migrate(0, "verify", given, "--accept=mover"))
                .doesNotContain("quorate: only the target has this role");

        // Release 0.5.0 recorded no consent.
        Sql.execute(to, forget + "consent");
        String key = "ALTER TABLE customer ADD UNIQUE (name)";
        write(key);
        assertThat(migrate(1, "verify", given, "--accept=mover"))
                .contains("DIFFERS public.customer");
        Sql.execute(to, key);
        migrate(0, "finish", given, "--accept=mover");
    }

    @Test
    void aSchemaOrTableIsLeftOut() throws SQLException {
        create("partial", SALES);
        String schema = "\"Pro'vi\"\"der*; ?\"";
        Sql.execute(
                source.providerUrl(database),
                """
                CREATE SCHEMA %1$s; CREATE TABLE %1$s.secret (id serial PRIMARY KEY); CREATE FUNCTION %1$s.f(point) RETURNS int RETURN 1;
                CREATE TABLE "sal*" (id serial, day int) PARTITION BY LIST (day); CREATE TABLE beat PARTITION OF "sal*" DEFAULT;
                GRANT SELECT ON beat TO admin
                """
                        .formatted(schema));
        String[] given = {"--exclude-schema=" + schema, "--exclude-table=public.\"sal*\""};
        migrate(1, "check", "--exclude-table=sale");
        assertThat(migrate(0, "start", given)).contains("public.beat");
        Sql.execute(to, "CREATE SCHEMA %1$s; CREATE TABLE %1$s.own AS SELECT 1".formatted(schema));
        assertThat(migrate(0, "finish", given[0], given[1], "--reverse"))
                .contains("2 of 2: public.sale is equal")
                .doesNotContain("WARNING: public");
        assertThat(Sql.longs(to, "SELECT 1 FROM pg_class WHERE relname ~ '^(secret|beat|sal\\*)'"))
                .isEmpty();
        migrate(0, "revert", given);
    }

    @Test
    void whatStartHasMovedCannotBeLeftOutLater() throws SQLException, IOException {
        create(
                "whole",
                SALES
                        + "; CREATE SCHEMA audit; CREATE TABLE audit.log (id serial PRIMARY KEY); INSERT INTO audit.log DEFAULT VALUES");
        write("CREATE SEQUENCE ticket; CREATE SEQUENCE own");
        String own = "--exclude-table=public.own";
        migrate(0, "start", own);
        // A substitute for a sequence that was never moved.
        Sql.execute(to, "CREATE SEQUENCE own");
        assertThat(refusalOf("finish", own, "--exclude-table=public.ticket"))
                .contains("the move already includes public.ticket;");
        assertThat(refusalOf("finish", own, "--exclude-table=audit.log_id_seq"))
                .contains("the move already includes audit.log_id_seq;");
        assertThat(refusalOf("finish", "--exclude-table=audit.log"))
                .contains("the move already includes audit.log");
        assertThat(refusalOf("verify", "--exclude-schema=audit"))
                .contains("the move already includes audit.log");
        migrate(0, "finish", own);
        assertThat(Sql.longs(to, "INSERT INTO audit.log DEFAULT VALUES RETURNING id"))
                .containsExactly(2L);
    }

    /// Runs a step that must fail, as a process, since the reason goes to standard error.
    private String refusalOf(String step, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("migrate", step, "--url=" + cluster));
        arguments.addAll(source.options(database));
        arguments.addAll(List.of(options));
        return Subprocess.run(
                1,
                new ProcessBuilder(
                        NodeProcesses.commandLine(QuorateCommand.class.getName(), arguments)));
    }

    @Test
    void checkLetsANodeConnect() throws SQLException, IOException {
        create("relative", SALES);
        List<String> arguments = new ArrayList<>(List.of("migrate", "check", "--url=" + cluster));
        arguments.addAll(source.options(database, Path.of(ManagedServer.AUTHORITY)));
        ProcessBuilder check =
                new ProcessBuilder(
                        NodeProcesses.commandLine(QuorateCommand.class.getName(), arguments));
        assertThat(Subprocess.run(1, check.directory(home.toFile())))
                .contains("BLOCKER: a node cannot connect to the source", "Blockers: 1,");
    }

    @Test
    void checkAndVerifyTryTheReverseStream() throws SQLException {
        create("tried", SALES);
        String withPassword = cluster;
        cluster = node.url("quorate");
        assertThat(migrate(1, "check", "--reverse"))
                .contains("password is required", "Blockers: 1,")
                .containsPattern("NOTE: .*\n.*ON PARAMETER session_replication_role")
                .doesNotContain("syntax error");
        assertThat(targetExists()).isFalse();
        migrate(0, "start");
        migrate(1, "verify", "--reverse");
        assertThat(migrate(1, "finish", "--reverse")).doesNotContain("is locked");

        cluster = withPassword;
        assertThat(migrate(0, "verify", "--reverse")).contains("A change has arrived");
        write("REVOKE DELETE ON item FROM admin");
        assertThat(migrate(1, "verify", "--reverse", "--accept=public.item"))
                .doesNotContain("DIFFERS");
        Sql.execute(to, "REVOKE DELETE ON item FROM admin");
        migrate(0, "verify", "--reverse");
    }

    @Test
    void theReverseStreamPassesForcedRowSecurity() throws SQLException {
        create(
                "forced",
                SALES + "; ALTER TABLE sale ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
        migrate(0, "start");
        assertThat(migrate(0, "finish", "--reverse")).contains(FOLLOWS);
        Sql.execute(to, "INSERT INTO sale (n) VALUES (20)");
        Await.until("the row or an error arrives", () -> sales(from).size() == 2 || hasFailed());
        assertThat(sales(from)).containsExactly(10L, 20L);

        writePastFence("INSERT INTO item VALUES (1)");
        assertThat(migrate(1, "revert"))
                .as("the stream is healthy, so another client has written the row")
                .contains("public.item DIFFERS");
        migrate(0, "revert", "--recopy=public.item");
        assertThat(Sql.longs(from, "TABLE item")).isEmpty();
    }

    @Test
    void finishReportsNoStreamThatAppliesNothing() throws SQLException {
        create("stuck", SALES + "; ALTER DEFAULT PRIVILEGES REVOKE INSERT ON TABLES FROM admin");
        migrate(0, "start");
        assertThat(migrate(1, "finish", "--reverse")).doesNotContain(FOLLOWS, "Finished");
        Sql.execute(to, "INSERT INTO sale (n) VALUES (20)");
        writePastFence("ALTER DEFAULT PRIVILEGES GRANT INSERT ON TABLES TO admin");
        assertThat(migrate(0, "finish", "--reverse")).contains(FOLLOWS);
        assertThat(sales(from)).containsExactly(10L, 20L);
    }

    @Test
    void revertCopiesWhatAStoppedStreamHasMissed() throws SQLException {
        create("conflict", SALES);
        migrate(0, "start");
        migrate(0, "finish", "--reverse");
        writePastFence("INSERT INTO sale (n) VALUES (-1)");
        Sql.execute(to, "INSERT INTO sale (n) VALUES (20); INSERT INTO item VALUES (1)");
        Await.until("the stream stops", this::hasFailed);
        assertThat(migrate(1, "revert")).contains("(id)=(2) differs in n", "public.item DIFFERS");
        assertThat(migrate(1, "revert", "--recopy=public.sale", "--accept-rows=public.item"))
                .as("a table that is not compared may lack rows too")
                .contains("public.item is accepted, and NOT compared");
        assertThat(sales(from)).containsExactly(10L, -1L);
        assertThat(hasFailed()).as("the subscription is kept").isTrue();
        migrate(0, "revert", "--recopy=public.sale", "--recopy=public.item");
        write("INSERT INTO sale (n) SELECT 30 FROM item");
        assertThat(sales(from)).containsExactly(10L, 20L, 30L);
        migrate(1, "revert");
    }

    @Test
    void revertNeedsNoSlotButItsOwnSource() throws SQLException {
        create("twin", SALES);
        create("lost", SALES);
        migrate(0, "start");
        migrate(0, "finish", "--reverse");
        writePastFence(
                "DO $$ BEGIN EXECUTE (SELECT format('ALTER SUBSCRIPTION %I DISABLE', subname) FROM pg_subscription); END $$");
        Await.until(
                "the slot is dropped",
                () -> {
                    Sql.execute(
                            to,
                            "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
                    return true;
                });
        Sql.execute(to, "UPDATE sale SET n = 11");
        database = "twin";
        migrate(1, "revert", "--as=lost", "--recopy=public.sale");
        assertThat(sales(source.url("twin"))).containsExactly(10L);
        database = "lost";
        migrate(0, "revert", "--recopy=public.sale");
        assertThat(sales(from)).containsExactly(11L);
    }

    private void create(String name, String objects) throws SQLException {
        database = name;
        from = source.url(name);
        to = node.url(name);
        cluster = node.url("quorate").replace("user=quorate", "user=mover&password=other");
        Sql.execute(source.url("postgres"), "CREATE DATABASE " + name);
        write(objects);
    }

    /// Writes without statistics, which could arrive late and look like a running application.
    private void write(String sql) throws SQLException {
        Sql.execute(from, "SET track_counts = off; BEGIN; " + sql + "; COMMIT");
    }

    private void writePastFence(String sql) throws SQLException {
        write("SET TRANSACTION READ WRITE; SET LOCAL session_replication_role = replica; " + sql);
    }

    private boolean targetExists() throws SQLException {
        return !Sql.longs(cluster, "SELECT 1 FROM pg_database WHERE datname = '" + database + "'")
                .isEmpty();
    }

    private boolean hasFailed() throws SQLException {
        return !Sql.longs(
                        from,
                        "SELECT 1 FROM pg_stat_subscription_stats WHERE apply_error_count > 0")
                .isEmpty();
    }

    private static List<Long> sales(String url) throws SQLException {
        return Sql.longs(url, "SELECT n FROM sale ORDER BY id");
    }

    /// Returns the only option that a report suggests for a single difference.
    private static String suggestion(String report) {
        List<MatchResult> found =
                Pattern.compile("--accept (\\S+:\\p{XDigit}+)").matcher(report).results().toList();
        assertThat(found).as(report).hasSize(1);
        return "--accept=" + found.getFirst().group(1);
    }

    private String migrate(int status, String step, String... options) {
        return run(status, "migrate", step, options);
    }

    private String run(int status, String command, String step, String... options) {
        List<String> arguments = new ArrayList<>(List.of(command, step, "--url=" + cluster));
        arguments.addAll(source.options(database));
        arguments.addAll(List.of(options));
        StringWriter printed = new StringWriter();
        int actual =
                QuorateCommand.run(
                        new PrintWriter(printed, true), arguments.toArray(String[]::new));
        assertThat(actual).as("%s printed:%n%s", step, printed).isEqualTo(status);
        return printed.toString();
    }
}
