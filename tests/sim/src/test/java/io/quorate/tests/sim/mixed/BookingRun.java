package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.List;

/// Clients of all nodes book overlapping ranges at every isolation level and in both lock modes, while leaders move,
/// the index splits and nodes fail. No snapshot may show two rows that conflict.
///
/// All aim at one window of values, which moves on with the time, so that they keep racing for free ones.
final class BookingRun {
    private static final Duration LENGTH = Duration.ofSeconds(15);
    private static final long WINDOW_NANOS = 700_000_000L;
    private static final int WINDOW_VALUES = 200;

    private static final String CONFLICTS =
            "SELECT a.id, a.during::text, b.id, b.during::text FROM booking a JOIN booking b"
                    + " ON a.room = b.room AND a.id < b.id AND a.during && b.during";

    private final SimWorld world;
    private final boolean isDeferred;
    private long lastId;
    private int refused;

    private BookingRun(SimWorld world) {
        this.world = world;
        isDeferred = world.seed() % 3 == 2;
    }

    static void run(Clients clients) {
        BookingRun run = new BookingRun(clients.world);
        clients.alone(sql ->
                sql.run(
                        "BEGIN; CREATE EXTENSION btree_gist"
                                + "; CREATE TABLE booking (id int PRIMARY KEY, room int, during int4range,"
                                + " EXCLUDE USING gist (room WITH =, during WITH &&)"
                                + (run.isDeferred ? " INITIALLY DEFERRED" : "")
                                + "); COMMIT"));
        clients.startFaults(LENGTH);
        clients.start(1, BookingRun::moveLeaders);
        clients.start(1, BookingRun::observe);
        clients.start(6, run::book);
        clients.runFor(LENGTH);
        clients.alone(sql -> {
            observe(sql);
            sql.run("ADMIN CHECK TABLE booking");
            assertThat(sql.number("SELECT count(*) FROM booking")).isPositive();
        });
        assertThat(run.refused).as("bookings that were refused").isPositive();
    }

    private static void moveLeaders(Connection sql) {
        sql.pause(4_000);
        sql.run(
                sql.random.chance(0.4)
                        ? "ALTER TABLE booking SPLIT AT RANDOM 1; ALTER TABLE booking SCATTER"
                        : "ALTER TABLE booking TRANSFER LEADER TO " + sql.oneOf("1", "2", "3"));
    }

    private static void observe(Connection sql) {
        sql.pause(1_000);
        assertThat(sql.run(CONFLICTS)).as("rows that conflict").isEmpty();
    }

    private void book(Connection sql) {
        sql.run("SET transaction_mode = " + sql.oneOf("pessimistic", "pessimistic", "optimistic"));
        sql.run(
                "SET default_transaction_isolation = "
                        + sql.oneOf(
                                "'read committed'",
                                "'read committed'",
                                "'repeatable read'",
                                "serializable"));
        for (int i = 0; i < 3; i++) {
            try {
                switch (sql.random.nextInt(6)) {
                    case 0 -> sql.run(change(sql));
                    case 1 -> sql.pipeline(List.of(change(sql), change(sql)));
                    case 2 -> sql.copy("booking", List.of(++lastId + "\t0\t" + range(sql)));
                    default -> bookInBlock(sql);
                }
            } catch (QuorateException error) {
                countRefusal(error);
                sql.run("ROLLBACK");
            }
        }
    }

    private void bookInBlock(Connection sql) {
        sql.run("BEGIN");
        if (sql.random.chance(0.3)) {
            sql.pipeline(List.of(change(sql), change(sql)));
        }
        sql.run("SAVEPOINT s");
        try {
            sql.run(change(sql));
        } catch (QuorateException error) {
            countRefusal(error);
            sql.run("ROLLBACK TO s");
            sql.run(change(sql));
        }
        if (isDeferred && sql.random.chance(0.5)) {
            sql.run("SET CONSTRAINTS ALL IMMEDIATE");
        }
        // Long enough, now and then, for a new leader to take over without the locks.
        sql.pause(sql.random.chance(0.1) ? 3_000 : 100);
        sql.run(sql.random.chance(0.9) ? "COMMIT" : "ROLLBACK");
    }

    private void countRefusal(QuorateException error) {
        if (error.code() != ErrorCode.EXCLUSION_VIOLATION) {
            throw error;
        }
        refused++;
    }

    private String change(Connection sql) {
        long recent = lastId - sql.random.nextInt(20);
        return switch (sql.random.nextInt(8)) {
            case 0 -> "DELETE FROM booking WHERE id = " + recent;
            case 1 ->
                    "UPDATE booking SET during = '%s' WHERE id = %d".formatted(range(sql), recent);
            case 2 -> "INSERT INTO booking VALUES " + row(sql) + ", " + row(sql);
            case 3, 4 ->
                    "INSERT INTO booking VALUES "
                            + row(sql)
                            + (isDeferred ? "" : " ON CONFLICT DO NOTHING");
            default -> "INSERT INTO booking VALUES " + row(sql);
        };
    }

    private String row(Connection sql) {
        return "(%d, %d, '%s')".formatted(++lastId, sql.random.chance(0.8) ? 0 : 1, range(sql));
    }

    /// Of lengths that are locked at different levels.
    private String range(Connection sql) {
        long from =
                world.nowNanos() / WINDOW_NANOS * WINDOW_VALUES + sql.random.nextInt(WINDOW_VALUES);
        int length = 1 + sql.random.nextInt(sql.random.chance(0.5) ? 20 : WINDOW_VALUES);
        return "[%d,%d)".formatted(from, from + length);
    }
}
