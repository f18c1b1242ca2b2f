package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.testing.Seeds;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Random rows, DDL, roles and kills hit each step of a move into three processes. Whenever `finish` exits with 0, both dumps are equal.
///
/// The test plays a careless operator, who repeats the source's DDL in the target only now and then. After a failure it does what the
/// report asks for, so the move must end. The seed decides the changes and the kills, but not their timing.
@LongTier
final class RandomMigrationTest {
    private static final int CARELESS_FINISHES = 2;
    private static final int FINISHES_MAX = 6;
    private static final Pattern DIFFERENT = Pattern.compile("these tables differ: (.*)");

    private static final String SCHEMA =
            """
            CREATE ROLE r_staff; CREATE ROLE r_old LOGIN; CREATE ROLE r_clerk IN ROLE r_staff;
            CREATE TABLE account (id serial PRIMARY KEY, n int, obsolete int); INSERT INTO account (n) SELECT generate_series(1, 500);
            CREATE TABLE history (n int); CREATE TABLE tag (id int PRIMARY KEY); CREATE TABLE tagged (tag int UNIQUE REFERENCES tag);
            CREATE TABLE log (id serial, day int, PRIMARY KEY (day, id)) PARTITION BY LIST (day); CREATE TABLE log_old PARTITION OF log FOR VALUES IN (-1);
            CREATE TABLE log_0 PARTITION OF log FOR VALUES IN (0); INSERT INTO log (day) VALUES (-1); SELECT lo_create(1);
            CREATE TABLE page (id int PRIMARY KEY, views int, body text); INSERT INTO page VALUES (-1, 0, repeat('long', 100000));
            CREATE INDEX by_n ON account (n); GRANT SELECT ON tag TO r_staff
            """;

    private static final String LOAD =
            """
            \\set id random(1, 500)
            BEGIN;
            UPDATE account SET n = n + 1 WHERE id = :id;
            INSERT INTO history VALUES (:id);
            COMMIT;
            """;

    /// In these, `#` stands for a new number.
    private static final List<String> WRITES =
            List.of(
                    "INSERT INTO account (n) VALUES (#)",
                    "UPDATE account SET id = -id WHERE id = #",
                    "DELETE FROM account WHERE id = #",
                    "DELETE FROM history WHERE n % 3 = # % 3",
                    "INSERT INTO tag VALUES (#); INSERT INTO tagged VALUES (#)",
                    "TRUNCATE tag CASCADE",
                    "INSERT INTO page VALUES (#, 0, repeat(md5('#'), 10000)); UPDATE page SET views = views + 1",
                    "UPDATE page SET id = -abs(id) - 1000000, body = CASE WHEN id % 2 = 0 THEN body || '#' ELSE body END",
                    "INSERT INTO log (day) SELECT max(substr(relname, 5)::int) FROM pg_class WHERE relname ~ '^log_[0-9]+$'",
                    "SELECT lo_put(1, #, 'x'), lo_from_bytea(1000 + #, 'y')",
                    "SET synchronous_commit = off; UPDATE account SET n = 0 WHERE id = #",
                    "ALTER TABLE account ALTER n TYPE int USING n + #");

    private static final String DROP_COLUMN = "ALTER TABLE account DROP IF EXISTS obsolete";

    /// These and the changes of roles can be repeated in a target whose copy already has them.
    private static final List<String> DEFINITIONS =
            List.of(
                    "CREATE TABLE IF NOT EXISTS log_# PARTITION OF log FOR VALUES IN (#)",
                    "DROP TABLE IF EXISTS log_old",
                    "ALTER TABLE account ADD IF NOT EXISTS c# int DEFAULT #",
                    DROP_COLUMN,
                    "ALTER TABLE account ALTER n SET DEFAULT #",
                    "CREATE OR REPLACE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT #'",
                    "CREATE INDEX IF NOT EXISTS i# ON account (n)",
                    "DROP INDEX IF EXISTS by_n");

    private static final List<String> ROLES =
            List.of(
                    "DO $$ BEGIN CREATE ROLE r_#; EXCEPTION WHEN duplicate_object THEN NULL; END $$; GRANT r_staff TO r_#; GRANT SELECT ON account TO r_#",
                    "DROP ROLE IF EXISTS r_old",
                    "REVOKE r_staff FROM r_clerk",
                    "REVOKE ALL ON tag FROM r_staff",
                    "ALTER ROLE r_staff CONNECTION LIMIT #");

    private final Deque<String> unrepeated = new ArrayDeque<>();
    private final List<String> history = new ArrayList<>();
    private SplittableRandom random;
    private SourceServer source;
    private NodeProcesses nodes;
    private int number;

    @Test
    void aSuccessfulFinishMeansEqualDumps(@TempDir Path directory) throws IOException {
        // PostgreSQL may run as another user.
        assertThat(directory.toFile().setExecutable(true, false)).isTrue();
        Path load = Files.writeString(directory.resolve("load.sql"), LOAD);
        Seeds seeds = Seeds.of(1, 10);
        for (int seed : seeds) {
            random = new SplittableRandom(seed);
            unrepeated.clear();
            history.clear();
            number = 0;
            try (SourceServer postgres =
                            new SourceServer(
                                    Files.createDirectory(directory.resolve("source" + seed)), 15);
                    NodeProcesses cluster =
                            new NodeProcesses(
                                    QuorateCommand.class.getName(),
                                    3,
                                    Files.createDirectory(directory.resolve("target" + seed)),
                                    null)) {
                source = postgres;
                nodes = cluster;
                move(load, seed % 3 != 2);
            } catch (SQLException | AssertionError failure) {
                seeds.blame(seed);
                throw new AssertionError(
                        "seed %d: %s\n%s".formatted(seed, failure, String.join("\n", history)),
                        failure);
            }
        }
    }

    private void move(Path script, boolean verifies) throws IOException, SQLException {
        Sql.execute(source.url("postgres"), "CREATE DATABASE shop");
        Sql.execute(source.url("shop"), SCHEMA);
        ProcessBuilder load =
                source.client(
                        "pgbench", "-n", "-R", "10", "-T", "3600", "-f", script.toString(), "shop");
        try (Subprocess _ = new Subprocess(load)) {
            disturb("check", List.of("Checking the source", "Loading its roles"));
        }
        try (Subprocess _ = new Subprocess(load)) {
            Report started =
                    disturb(
                            "start",
                            List.of(
                                    "Loading its roles",
                                    "Copying the roles",
                                    "Blockers:",
                                    "Creating the subscription",
                                    "Subscription:"));
            // A role that has changed since an interrupted copy is an ACCESS finding, and a new
            // column stops the stream.
            if (!started.succeeded && !run("start", "--accept-wider-access").succeeded) {
                repeatDefinitions();
                assertThat(run("start").succeeded).isTrue();
            }
        }
        if (verifies) {
            verify(load);
        }
        change();
        if (random.nextInt(4) > 0) {
            repeatDefinitions();
        }
        Report last =
                disturb("finish", List.of("Comparing", "is locked", "Table 2", "Large objects:"));
        for (int attempt = 0; !last.succeeded; attempt++) {
            assertThat(attempt).as("attempts to finish").isLessThan(FINISHES_MAX);
            if (attempt >= CARELESS_FINISHES || random.nextBoolean()) {
                repeatDefinitions();
            }
            last = run("finish", last.remedies());
        }
        assertThat(dump(target())).containsExactlyInAnyOrderElementsOf(dump(source.url("shop")));
        assertThat(Sql.longs(source.url("shop"), "SELECT 1 FROM pg_replication_slots")).isEmpty();
        assertThat(nodes.halts()).isEmpty();
    }

    private void verify(ProcessBuilder load) throws IOException, SQLException {
        if (random.nextInt(4) > 0) {
            repeatDefinitions();
        }
        try (Subprocess _ = new Subprocess(load)) {
            disturb("verify", List.of("Comparing", "Sequences are set", "Table 1"));
        }
        try (Subprocess _ = new Subprocess(load)) {
            repeatDefinitions();
            Report first = run("verify");
            assertThat(first.succeeded || run("verify", first.remedies()).succeeded).isTrue();
        }
    }

    private record Report(boolean succeeded, String output) {
        String[] remedies() {
            Matcher tables = DIFFERENT.matcher(output);
            return tables.find()
                    ? Stream.of(tables.group(1).split(", "))
                            .map(table -> "--recopy=" + table)
                            .toArray(String[]::new)
                    : new String[0];
        }
    }

    private Report run(String step, String... options) throws IOException {
        try (Subprocess command = launch(step, options)) {
            return await(command);
        }
    }

    /// When the step has printed one of some lines, changes the source, and kills the command, a node or the source.
    private Report disturb(String step, List<String> lines) throws IOException, SQLException {
        String line = pick(lines);
        try (Subprocess command = launch(step)) {
            Await.until(line, () -> command.output().contains(line) || !command.isAlive());
            if (step.equals("finish")) {
                changeUnlessFinished(command);
            } else {
                change();
            }
            int victim = random.nextInt(6);
            history.add("kill " + victim + " at " + line);
            if (victim < 3) {
                nodes.kill(victim);
                nodes.restart(victim);
                nodes.awaitReady(victim);
            } else if (victim == 3) {
                source.crashAndRestart();
            } else {
                return new Report(false, command.output());
            }
            return await(command);
        }
    }

    /// A change after the last check of `finish` is not moved. So this freezes the command, and changes the source only if that has not
    /// begun. A writer then waits until the lease of the locks ends.
    private void changeUnlessFinished(Subprocess command) throws IOException, SQLException {
        if (command.signal("STOP")) {
            if (!command.output().contains("Large objects:")) {
                change();
            }
            assertThat(command.signal("CONT")).isTrue();
        }
    }

    private void change() throws SQLException {
        for (int left = 1 + random.nextInt(8); left > 0; left--) {
            int kind = random.nextInt(4);
            boolean isDefinition = kind < 2;
            String statement =
                    pick(List.of(DEFINITIONS, ROLES, WRITES, WRITES).get(kind))
                            .replace("#", Integer.toString(++number));
            history.add(statement);
            Sql.execute(source.url("shop"), "SET track_counts = off; " + statement);
            if (isDefinition) {
                unrepeated.add(statement);
            }
        }
    }

    private void repeatDefinitions() throws SQLException {
        history.add("the target repeats " + unrepeated);
        boolean dropsColumn = unrepeated.removeIf(DROP_COLUMN::equals);
        while (!unrepeated.isEmpty()) {
            Sql.execute(target(), "SET ROLE postgres; " + unrepeated.remove());
        }
        if (dropsColumn) {
            // The stream needs the column for its older changes.
            long end =
                    Sql.longs(source.url("shop"), "SELECT pg_current_wal_flush_lsn() - '0/0'")
                            .getFirst();
            Await.until(
                    "the stream catches up",
                    () ->
                            Sql.longs(
                                            target(),
                                            "SELECT 1 FROM quorate_internal.subscriptions WHERE applied_lsn - '0/0'::pg_lsn < "
                                                    + end)
                                    .isEmpty());
            Sql.execute(target(), DROP_COLUMN);
        }
    }

    private Subprocess launch(String step, String... options) throws IOException {
        history.add(step + " " + String.join(" ", options));
        return new Subprocess(
                source.migrate(
                        "postgres",
                        "shop",
                        nodes,
                        Stream.concat(Stream.of(step), Stream.of(options)).toArray(String[]::new)));
    }

    private Report await(Subprocess command) {
        boolean succeeded = command.awaitStatus() == 0;
        history.add(command.output());
        return new Report(succeeded, command.output());
    }

    /// The lines of a side's dump, each with the start of its paragraph, and those on the application's roles.
    private List<String> dump(String url) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String paragraph :
                program("pg_dump", url)
                        .replaceAll("(?m)^(--|\\\\(un)?restrict).*", "")
                        .split("\n\n+", -1)) {
            if (paragraph.contains("quorate_fence")) {
                continue;
            }
            List<String> own = paragraph.lines().toList();
            own.forEach(line -> lines.add(own.getFirst() + " " + line));
        }
        program("pg_dumpall", url, "--roles-only")
                .lines()
                .filter(line -> line.contains(" r_"))
                .forEach(line -> lines.add(line.replaceFirst(" GRANTED BY .*", ";")));
        return lines;
    }

    private static String program(String name, String url, String... options) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        Prerequisite.postgres(15).require().resolve(name).toString(),
                        "--dbname=" + url.replaceAll("^jdbc:|&(?!password=)[^&]*", ""));
        builder.command().addAll(List.of(options));
        return Subprocess.run(0, builder);
    }

    private String target() {
        return nodes.urls().getFirst().replace("/quorate?", "/shop?");
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
