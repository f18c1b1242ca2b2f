package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.ListAppendChecker;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.Transaction;
import io.quorate.sim.check.Transaction.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// SERIALIZABLE transactions read some lists and append to others, while the lists' tables are reindexed, rewritten,
/// replaced and reloaded. The history must be strictly serializable. Each element is a row, so only the validation of
/// the ranges that were read prevents write skew.
final class SerializableDdlRun {
    private static final Duration LENGTH = Duration.ofSeconds(20);
    private static final int TABLES = 3;
    private static final int LISTS = 2 * TABLES;

    private final SimWorld world;
    private final List<Transaction> history = new ArrayList<>();
    private long lastValue;

    private SerializableDdlRun(SimWorld world) {
        this.world = world;
    }

    static void run(Clients clients) {
        SerializableDdlRun run = new SerializableDdlRun(clients.world);
        for (int table = 0; table < TABLES; table++) {
            Migrations migrations = tableOf(table);
            clients.alone(sql -> sql.run("BEGIN; " + migrations.create() + "; COMMIT"));
            clients.maybeSetReference(migrations.table());
        }
        clients.maybeSpread("entry1", 10);
        boolean hasFaults = clients.maybeStartFaults(LENGTH);
        for (int table = 0; table < TABLES; table++) {
            clients.start(1, tableOf(table)::runOne);
        }
        clients.start(3, sql -> run.transact(sql, 2_000));
        clients.start(1, sql -> run.transact(sql, 300));
        clients.runFor(LENGTH);
        clients.alone(run::readAll);
        assertThat(ListAppendChecker.checkStrictSerializable(run.history)).isEmpty();
        assertThat(run.history.stream().filter(each -> each.outcome() == Outcome.COMMITTED))
                .hasSizeGreaterThan(hasFaults ? 0 : 5);
    }

    private static Migrations tableOf(int list) {
        return new Migrations("entry" + list % TABLES, "list", "place");
    }

    private void transact(Connection sql, long pauseMillisMax) {
        List<Transaction.Step> steps = new ArrayList<>();
        long calledAt = world.nowNanos();
        int process = history.size();
        history.add(new Transaction(process, Outcome.ABORTED, steps, calledAt, calledAt));
        Outcome outcome = Outcome.ABORTED;
        try {
            sql.run("SET transaction_mode = " + sql.oneOf("pessimistic", "optimistic"));
            sql.run("BEGIN ISOLATION LEVEL SERIALIZABLE");
            if (sql.random.chance(0.2)) {
                sql.run("SELECT 1");
            }
            for (int left = 1 + sql.random.nextInt(2); left > 0; left--) {
                read(sql, sql.random.nextInt(LISTS), steps);
            }
            sql.pause(pauseMillisMax);
            append(sql, sql.random.nextInt(LISTS), steps);
            history.set(
                    process,
                    new Transaction(process, Outcome.UNKNOWN, steps, calledAt, Operation.NEVER));
            sql.run("COMMIT");
            outcome = Outcome.COMMITTED;
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                history.set(
                        process,
                        new Transaction(process, outcome, steps, calledAt, world.nowNanos()));
            }
            throw error;
        }
        history.set(process, new Transaction(process, outcome, steps, calledAt, world.nowNanos()));
    }

    private void append(Connection sql, int list, List<Transaction.Step> steps) {
        int place = read(sql, list, steps);
        long value = ++lastValue;
        steps.add(new Transaction.Append(list, value));
        String table = tableOf(list).table();
        if (sql.random.chance(0.2)) {
            sql.copy(table, List.of(value + "\t" + list + "\t" + place));
        } else {
            sql.run("INSERT INTO %s VALUES (%d, %d, %d)".formatted(table, value, list, place));
        }
    }

    /// By the index or by a scan. Returns the list's length.
    private static int read(Connection sql, int list, List<Transaction.Step> steps) {
        String query =
                "SELECT id FROM %s WHERE %s = %d ORDER BY place, id"
                        .formatted(
                                tableOf(list).table(),
                                sql.oneOf("list", "list", "abs(list)"),
                                list);
        List<Long> values = sql.run(query).stream().map(Long::valueOf).toList();
        steps.add(new Transaction.Read(list, values));
        return values.size();
    }

    private void readAll(Connection sql) {
        List<Transaction.Step> steps = new ArrayList<>();
        long calledAt = world.nowNanos();
        sql.run("BEGIN ISOLATION LEVEL SERIALIZABLE");
        for (int list = 0; list < LISTS; list++) {
            read(sql, list, steps);
        }
        sql.run("COMMIT");
        history.add(
                new Transaction(
                        history.size(), Outcome.COMMITTED, steps, calledAt, world.nowNanos()));
        for (int table = 0; table < TABLES; table++) {
            assertThat(sql.run("ADMIN CHECK TABLE " + tableOf(table).table())).isEmpty();
        }
    }
}
