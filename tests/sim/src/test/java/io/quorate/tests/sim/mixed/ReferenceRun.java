package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.time.Duration;
import java.util.List;

/// A reference table is counted up, loses and regains rows that others refer to, and is altered, while all nodes read it. No read
/// may show less than was seen before it began, a snapshot may not change, and no child may lack its parent.
final class ReferenceRun {
    private static final Duration LENGTH = Duration.ofSeconds(30);

    /// The highest count that any client has been told.
    private long seen;

    private ReferenceRun() {}

    static void run(Clients clients) {
        clients.alone(sql ->
                sql.run(
                        "CREATE TABLE kind (id int PRIMARY KEY, code int UNIQUE, n int) WITH (reference)"
                                + "; CREATE TABLE thing (kind int REFERENCES kind ON DELETE CASCADE, code int UNIQUE)"
                                + "; INSERT INTO kind SELECT i, i, 0 FROM generate_series(0, 2) i"
                                + "; ALTER TABLE kind SPLIT AT (1), (3); ALTER TABLE kind SCATTER"));
        ReferenceRun run = new ReferenceRun();
        clients.start(3, run::read);
        clients.start(3, ReferenceRun::refer);
        clients.start(3, run::write);
        clients.startFaults(LENGTH);
        clients.runFor(LENGTH);
        clients.alone(sql -> sql.run("ADMIN CHECK TABLE kind, thing"));
        assertThat(clients.cluster.everCounted("quorate_txn_reference_local_reads_total"))
                .as("reads of copies")
                .isPositive();
    }

    private void read(Connection sql) {
        readCount(sql);
        sql.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
        long count = readCount(sql);
        sql.pause(200);
        assertThat(sql.number("SELECT max(n) FROM kind")).as("%s", sql).isEqualTo(count);
        assertThat(sql.run("SELECT kind FROM thing EXCEPT SELECT id FROM kind"))
                .as("orphans: %s", sql)
                .isEmpty();
    }

    private long readCount(Connection sql) {
        long least = seen;
        long count =
                sql.number(
                        sql.oneOf(
                                "SELECT n FROM kind WHERE id = 0",
                                "SELECT n FROM kind WHERE code = 0",
                                "SELECT max(n) FROM kind"));
        assertThat(count).as("%s", sql).isGreaterThanOrEqualTo(least);
        seen = Math.max(seen, count);
        return count;
    }

    private static void refer(Connection sql) {
        try {
            inAnyTransaction(sql, "INSERT INTO thing VALUES (" + sql.oneOf("1", "2") + ")");
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.FOREIGN_KEY_VIOLATION) {
                throw error;
            }
        }
    }

    private void write(Connection sql) {
        sql.pause(6_000);
        switch (sql.random.nextInt(7)) {
            case 0, 1, 2 -> countUp(sql);
            case 3, 4, 5 -> {
                inAnyTransaction(
                        sql, "DELETE FROM kind WHERE " + sql.oneOf("id = 1", "code = 2", "id > 0"));
                sql.pause(800);
                sql.run("INSERT INTO kind VALUES (1, 1, 0), (2, 2, 0) ON CONFLICT DO NOTHING");
            }
            default -> {
                sql.run(
                        sql.oneOf(
                                "ALTER TABLE kind RESET (reference)",
                                "ALTER TABLE kind ALTER n TYPE int USING n + 0",
                                "REINDEX TABLE kind"));
                countUp(sql);
                sql.run("ALTER TABLE kind SET (reference)");
            }
        }
    }

    private void countUp(Connection sql) {
        long count =
                Long.parseLong(
                        inAnyTransaction(sql, "UPDATE kind SET n = n + 1 WHERE id = 0 RETURNING n")
                                .getFirst());
        seen = Math.max(seen, count);
    }

    private static List<String> inAnyTransaction(Connection sql, String statement) {
        sql.run("SET transaction_mode = " + sql.oneOf("pessimistic", "pessimistic", "optimistic"));
        if (sql.random.chance(0.3)) {
            return sql.run(statement);
        }
        sql.run(
                "BEGIN ISOLATION LEVEL "
                        + sql.oneOf("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")
                        + "; SELECT count(*) FROM kind");
        sql.pause(200);
        List<String> rows = sql.run(statement);
        sql.pause(300);
        sql.run("COMMIT");
        return rows;
    }
}
