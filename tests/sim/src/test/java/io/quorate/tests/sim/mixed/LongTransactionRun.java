package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// One client changes, reloads and rewrites a table in transactions that outlast leases, lock lives and the garbage
/// collection window. They open in every way that may skip a timestamp. The table must always equal a model.
///
/// There is only one such client, because any other open transaction would hold the safe point back for it.
final class LongTransactionRun {
    private static final Duration LENGTH = Duration.ofSeconds(40);
    private static final String TABLE = "item (id int PRIMARY KEY, n int)";

    private final boolean hasFaults;

    /// What the table may hold: more than one state after a commit with an unknown outcome.
    private final List<SortedMap<Integer, Integer>> possible =
            new ArrayList<>(List.of(new TreeMap<>()));

    private int lastId;
    private long ticksBegun;
    private int ended;
    private String lastBlock = "";

    private LongTransactionRun(boolean hasFaults) {
        this.hasFaults = hasFaults;
    }

    static void run(Clients clients) {
        clients.alone(sql ->
                sql.run(
                        "BEGIN; CREATE TABLE "
                                + TABLE
                                + "; CREATE TABLE counter (id int PRIMARY KEY, n bigint)"
                                + "; INSERT INTO counter VALUES (1, 0), (2, 0); COMMIT"));
        clients.maybeSetReference("item", "counter");
        clients.maybeSpread("item", 2);
        LongTransactionRun run = new LongTransactionRun(clients.maybeStartFaults(LENGTH));
        clients.start(1, run::transact);
        clients.start(1, run::tick);
        clients.runFor(LENGTH);
        clients.alone(run::check);
        assertThat(run.hasFaults || run.ended > 0).as("a transaction ends").isTrue();
    }

    /// Makes garbage, and commits that an older snapshot must not see.
    private void tick(Connection sql) {
        sql.run("UPDATE counter SET n = %d WHERE id = 1".formatted(++ticksBegun));
        sql.pause(500);
    }

    private void transact(Connection sql) {
        try {
            check(sql);
            new Block(sql, new TreeMap<>(possible.getFirst())).run();
            ended++;
        } catch (QuorateException error) {
            if (!hasFaults) {
                throw new AssertionError(
                        "without a conflict or a fault, " + error.code() + " after " + sql, error);
            }
            throw error;
        }
    }

    /// The lock waits for a commit with an unknown outcome.
    private void check(Connection sql) {
        List<String> found =
                sql.run("BEGIN; LOCK item IN SHARE MODE; SELECT id, n FROM item ORDER BY id");
        sql.run("COMMIT");
        assertThat(possible.stream().map(LongTransactionRun::lines))
                .withFailMessage(
                        "the table has %d rows, not those committed by %s", found.size(), lastBlock)
                .contains(found);
        possible.removeIf(state -> !lines(state).equals(found));
        assertThat(sql.run("ADMIN CHECK TABLE item")).as("indexes after %s", lastBlock).isEmpty();
    }

    private static List<String> lines(SortedMap<Integer, Integer> rows) {
        return rows.entrySet().stream().map(row -> row.getKey() + "\t" + row.getValue()).toList();
    }

    private final class Block {
        private final Connection sql;
        private final SortedMap<Integer, Integer> rows;

        Block(Connection sql, SortedMap<Integer, Integer> rows) {
            this.sql = sql;
            this.rows = rows;
        }

        void run() {
            String level =
                    sql.oneOf(
                            "READ COMMITTED",
                            "READ COMMITTED",
                            "READ COMMITTED",
                            "REPEATABLE READ",
                            "SERIALIZABLE");
            sql.run("BEGIN ISOLATION LEVEL " + level);
            boolean opensWithQuery = sql.random.chance(0.8);
            if (opensWithQuery) {
                sql.run(
                        sql.oneOf(
                                "SELECT n FROM counter WHERE id = 2",
                                "SELECT n FROM counter WHERE id = 2",
                                "SELECT n FROM item WHERE id = " + anyId(),
                                "SELECT 1",
                                "SELECT pg_advisory_xact_lock(1)",
                                "UPDATE counter SET n = n + 1 WHERE id = 2"));
            }
            long ticksVisible = ticksBegun;
            for (int left = 1 + sql.random.nextInt(3); left > 0; left--) {
                sql.pause(sql.random.chance(0.2) ? 3_000 : 20);
                step();
            }
            sql.pause(sql.random.chance(0.1) ? 25_000 : 7_000);
            if (sql.random.chance(0.3)) {
                assertThat(sql.run("SELECT id, n FROM item ORDER BY id"))
                        .withFailMessage("the transaction does not see its rows: %s", sql)
                        .isEqualTo(lines(rows));
            }
            // A SERIALIZABLE writer that read the counter would rightly fail.
            if (opensWithQuery && level.equals("REPEATABLE READ")) {
                assertThat(sql.number("SELECT n FROM counter WHERE id = 1"))
                        .as("the first query fixes the snapshot: %s", sql)
                        .isLessThanOrEqualTo(ticksVisible);
            }
            end();
        }

        private void end() {
            lastBlock = sql.toString();
            if (sql.random.chance(0.1)) {
                sql.run("ROLLBACK");
                return;
            }
            possible.add(rows);
            sql.run("COMMIT");
            possible.clear();
            possible.add(rows);
        }

        private void step() {
            int id = anyId();
            switch (sql.random.nextInt(10)) {
                case 0, 1, 2 -> {
                    sql.run(
                            sql.oneOf(
                                    "TRUNCATE item",
                                    "TRUNCATE item",
                                    "DROP TABLE item; CREATE TABLE " + TABLE));
                    rows.clear();
                    load();
                }
                case 3 -> load();
                case 4 ->
                        sql.run(
                                sql.oneOf(
                                        "DROP INDEX IF EXISTS item_n; CREATE INDEX item_n ON item (n)",
                                        "REINDEX TABLE item",
                                        "ALTER TABLE item ALTER n TYPE bigint USING n + 0",
                                        "CREATE TABLE twin AS SELECT * FROM item; DROP TABLE item"
                                                + "; ALTER TABLE twin RENAME TO item; ALTER TABLE item ADD PRIMARY KEY (id)"));
                case 5 -> {
                    sql.run("UPDATE item SET n = n + 1 WHERE id = " + id);
                    rows.computeIfPresent(id, (_, n) -> n + 1);
                }
                case 6 -> {
                    sql.run("UPDATE item SET n = n + 1 WHERE id >= " + id);
                    rows.tailMap(id).replaceAll((_, n) -> n + 1);
                }
                case 7 -> {
                    sql.run("DELETE FROM item WHERE id = " + id);
                    rows.remove(id);
                }
                case 8 -> {
                    sql.run("INSERT INTO item VALUES (%d, 0)".formatted(++lastId));
                    rows.put(lastId, 0);
                }
                default ->
                        sql.run(
                                "SAVEPOINT s; TRUNCATE item; INSERT INTO item VALUES (0, 0); ROLLBACK TO s");
            }
        }

        private void load() {
            SortedMap<Integer, Integer> added = new TreeMap<>();
            for (int left = 1 + sql.random.nextInt(sql.random.chance(0.3) ? 30 : 1_200);
                    left > 0;
                    left--) {
                added.put(++lastId, left);
            }
            sql.copy("item", lines(added));
            rows.putAll(added);
        }

        private int anyId() {
            return Math.max(1, lastId - sql.random.nextInt(20));
        }
    }
}
