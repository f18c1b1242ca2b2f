package io.quorate.tests.cluster.patterns;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tests.cluster.migrate.SourceServer;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// pgbench and an application that does not retry meet no error beside a series of migrations.
@LongTier
final class DeploymentTest {
    private static final int CLIENTS = 4;

    private static final String SCHEMA =
            """
            CREATE TABLE history (version int PRIMARY KEY);
            CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL, name varchar(10), due date);
            CREATE TABLE entry (id serial PRIMARY KEY, account int, amount int, memo text);
            INSERT INTO account SELECT i, 0 FROM generate_series(0, 3) i
            """;

    /// Each line is one file. The files take the tables in the order in which the clients do.
    private static final String MIGRATIONS =
            """
            ALTER TABLE account ADD email text
            ALTER TABLE account ADD level int; UPDATE account SET level = 1; ALTER TABLE account ALTER level SET NOT NULL
            ALTER TABLE pgbench_accounts ADD note text DEFAULT 'none'; ALTER TABLE pgbench_history ADD note text
            ALTER TABLE account ALTER due TYPE timestamp
            CREATE INDEX entry_account ON entry (account)
            ALTER TABLE account ALTER level SET DEFAULT 1; UPDATE account SET balance = balance + 1000; INSERT INTO entry (account, amount) SELECT id, 1000 FROM account
            ALTER TABLE pgbench_tellers ALTER tbalance TYPE bigint; ALTER TABLE pgbench_branches ALTER bbalance TYPE bigint
            ALTER TABLE account ALTER name TYPE varchar(40); UPDATE account SET name = 'account number ' || id
            ALTER TABLE account ADD changed timestamptz; CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.changed = now();RETURN NEW;END'; CREATE TRIGGER touch BEFORE UPDATE ON account FOR EACH ROW EXECUTE FUNCTION touch()
            ALTER TABLE account ADD opening int; UPDATE account SET opening = balance
            ALTER TABLE account ADD CHECK (balance >= 0); ALTER TABLE entry ADD FOREIGN KEY (account) REFERENCES account
            ALTER TABLE pgbench_history ALTER mtime TYPE timestamptz; CREATE INDEX ON pgbench_history (aid)
            ALTER TABLE entry ALTER id TYPE bigint; ALTER SEQUENCE entry_id_seq AS bigint
            ALTER TABLE account RENAME email TO address; CREATE UNIQUE INDEX ON account (address)
            ALTER TABLE pgbench_accounts DROP note; UPDATE pgbench_accounts SET filler = 'first' WHERE aid <= 100
            CREATE TABLE region (id int PRIMARY KEY); INSERT INTO region VALUES (1); ALTER TABLE account ADD region int REFERENCES region; UPDATE account SET region = 1
            ALTER TABLE account ADD token uuid DEFAULT gen_random_uuid(); CREATE VIEW rich AS SELECT id, token FROM account WHERE balance > 100
            ALTER TABLE pgbench_tellers ALTER tid TYPE bigint; ALTER TABLE pgbench_history ALTER tid TYPE bigint
            ALTER TABLE account DROP opening; ALTER TABLE entry ALTER memo TYPE varchar(100), ALTER amount SET NOT NULL
            ALTER TABLE account ALTER level DROP DEFAULT; ALTER TABLE account ALTER level TYPE numeric; DROP INDEX entry_account
            """;

    private static final String IMBALANCES =
            """
            SELECT count(*) FROM account a WHERE balance <> (SELECT sum(amount) FROM entry WHERE account = a.id)
            UNION ALL SELECT (SELECT sum(abalance) FROM pgbench_accounts) - (SELECT sum(delta) FROM pgbench_history)
            """;

    private final AtomicBoolean isOver = new AtomicBoolean();

    @Test
    void noClientFailsOnANodeThatForwards(@TempDir Path data) throws Exception {
        try (NodeProcesses nodes =
                new NodeProcesses(QuorateCommand.class.getName(), 3, data, null)) {
            String url = nodes.urls().getFirst();
            // New tables begin in the last region, whose placement outlasts this table.
            Sql.execute(url, "CREATE TABLE last_region ()");
            Sql.execute(url, "ALTER TABLE last_region TRANSFER LEADER TO 2");
            Sql.execute(url, "DROP TABLE last_region");
            deploy(url, nodes.urls().getLast(), "quorate");
            String forwarded =
                    "SELECT value::bigint FROM quorate_internal.metrics WHERE name = 'quorate_sql_forwarded_total'";
            assertThat(Sql.longs(url, forwarded)).anyMatch(count -> count > 100);
            assertThat(nodes.halts()).isEmpty();
        }
    }

    @Test
    void noClientFailsOnPostgres(@TempDir Path data) throws Exception {
        try (SourceServer server = new SourceServer(data, 15)) {
            deploy(server.url("postgres"), server.url("postgres"), "postgres");
        }
    }

    /// @param user also names the database
    private void deploy(String url, String migrationUrl, String user) throws Exception {
        Subprocess.run(0, pgbench(url, user, "-i"));
        Sql.execute(url, SCHEMA);
        List<FutureTask<Boolean>> clients = new ArrayList<>();
        try (Subprocess simple = load(url, user, "simple");
                Subprocess extended = load(url, user, "extended");
                Subprocess prepared = load(url, user, "prepared")) {
            List<Subprocess> loads = List.of(simple, extended, prepared);
            for (int id = 0; id < CLIENTS; id++) {
                int account = id;
                clients.add(new FutureTask<>(() -> serve(url, account)));
                Thread.ofVirtual().start(clients.getLast());
            }
            List<String> files = MIGRATIONS.lines().toList();
            for (int version = 0; version < files.size(); version++) {
                awaitProgress(url, clients);
                migrate(migrationUrl, version, files.get(version));
            }
            awaitProgress(url, clients);
            for (Subprocess load : loads) {
                // pgbench takes this signal for the end of its time.
                assertThat(load.signal("ALRM")).as(load::output).isTrue();
                assertThat(load.awaitExit(0)).contains("number of failed transactions: 0 ");
            }
        } finally {
            isOver.set(true);
        }
        for (FutureTask<Boolean> client : clients) {
            client.get();
        }
        assertThat(Sql.longs(url, IMBALANCES)).containsExactly(0L, 0L);
    }

    private static Subprocess load(String url, String user, String protocol) throws IOException {
        return new Subprocess(pgbench(url, user, "-n", "-c", "2", "-T", "3600", "-M", protocol));
    }

    private static ProcessBuilder pgbench(String url, String user, String... arguments) {
        URI server = URI.create(url.substring("jdbc:".length()));
        ProcessBuilder builder =
                new ProcessBuilder(
                        Prerequisite.postgres(15).require().resolve("pgbench").toString(),
                        "-h",
                        server.getHost(),
                        "-p",
                        Integer.toString(server.getPort()),
                        "-U",
                        user);
        builder.command().addAll(List.of(arguments));
        builder.environment().put("PGDATABASE", user);
        builder.environment().put("PGPASSWORD", SourceServer.PASSWORD);
        return builder;
    }

    /// Waits until pgbench and the application have each committed further transactions.
    private static void awaitProgress(String url, List<FutureTask<Boolean>> clients)
            throws Exception {
        for (String table : List.of("pgbench_history", "entry")) {
            String count = "SELECT count(*) FROM " + table;
            long before = Sql.longs(url, count).getFirst();
            Await.until(
                    table + " grows",
                    () ->
                            clients.stream().anyMatch(FutureTask::isDone)
                                    || Sql.longs(url, count).getFirst() > before + 20);
        }
        for (FutureTask<Boolean> client : clients) {
            if (client.isDone()) {
                client.get();
            }
        }
    }

    /// Runs a file in one transaction. As migration tools do, it first writes its history table.
    private static void migrate(String url, int version, String file) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("INSERT INTO history VALUES (" + version + ")");
            for (String sql : file.split("; ", -1)) {
                statement.execute(sql);
            }
            connection.commit();
        }
    }

    /// Books entries on one account. Half of the clients keep their statements prepared. The others
    /// declare no types of strings, and use all columns, which PostgreSQL allows only a new statement.
    private boolean serve(String url, int account) throws SQLException {
        boolean keepsStatements = account % 2 == 0;
        Properties options = new Properties();
        options.setProperty("prepareThreshold", keepsStatements ? "1" : "0");
        options.setProperty("preparedStatementCacheQueries", keepsStatements ? "256" : "0");
        options.setProperty("stringtype", keepsStatements ? "varchar" : "unspecified");
        String query =
                "SELECT %s FROM account WHERE id = ?".formatted(keepsStatements ? "balance" : "*");
        try (Connection connection = DriverManager.getConnection(url, options)) {
            while (!isOver.get()) {
                connection.setAutoCommit(false);
                book(connection, account, readBalance(connection, query, account) + 1);
                connection.commit();
                connection.setAutoCommit(true);
                readBalance(connection, query, account);
                if (!keepsStatements) {
                    setDue(connection, account);
                }
            }
        }
        return true;
    }

    private static int readBalance(Connection connection, String sql, int account)
            throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            query.setInt(1, account);
            if (!connection.getAutoCommit()) {
                // The driver begins no transaction for its exchange of Parse and Describe.
                try (Statement first = connection.createStatement()) {
                    first.execute("SET LOCAL statement_timeout = '60s'");
                }
                assertThat(query.getMetaData().getColumnCount()).isPositive();
            }
            try (ResultSet row = query.executeQuery()) {
                assertThat(row.next()).isTrue();
                return row.getInt("balance");
            }
        }
    }

    private static void book(Connection connection, int account, int balance) throws SQLException {
        try (PreparedStatement update =
                        connection.prepareStatement("UPDATE account SET balance = ? WHERE id = ?");
                PreparedStatement insert =
                        connection.prepareStatement(
                                "INSERT INTO entry (account, amount, memo) VALUES (?, 1, ?)")) {
            update.setInt(1, balance);
            update.setInt(2, account);
            assertThat(update.executeUpdate()).isOne();
            insert.setInt(1, account);
            insert.setString(2, "deposit");
            insert.executeUpdate();
        }
    }

    private static void setDue(Connection connection, int account) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement(
                        "UPDATE account SET due = ? WHERE id = ? RETURNING *")) {
            update.setString(1, "2020-01-01 12:00");
            update.setInt(2, account);
            try (ResultSet row = update.executeQuery()) {
                assertThat(row.next()).isTrue();
                assertThat(row.getString("due")).isIn("2020-01-01", "2020-01-01 12:00:00");
            }
        }
    }
}
