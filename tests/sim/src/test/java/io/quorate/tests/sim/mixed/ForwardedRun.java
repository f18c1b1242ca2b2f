package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Clients of all nodes book transfers, alone and in pipelines, while leaders move, tables split and change, and nodes
/// fail. A transfer that was confirmed is booked once, with the number that its client was told; one that failed is not.
final class ForwardedRun {
    private static final Duration LENGTH = Duration.ofSeconds(15);
    private static final Migrations ACCOUNT = new Migrations("account", "branch", "balance");
    private static final int ACCOUNTS = 24;

    /// Has enough statements to move to the leader at its first call.
    private static final String BOOK =
            "CREATE PROCEDURE book(t int, a int, b int, OUT n int) LANGUAGE plpgsql AS 'BEGIN FOR i IN -4..4 LOOP"
                    + " UPDATE account SET balance = balance + i WHERE id = a;END LOOP;"
                    + "UPDATE account SET balance = balance + CASE id WHEN a THEN -1 ELSE 1 END WHERE id IN (a, b);"
                    + "INSERT INTO journal (transfer, payer, payee) VALUES (t, a, b) RETURNING number INTO n;END'";

    /// The journal's number of each transfer.
    private final Map<Long, String> confirmed = new TreeMap<>();

    private final Set<Long> failed = new TreeSet<>();
    private long lastTransfer;

    private ForwardedRun() {}

    static void run(Clients clients) {
        clients.alone(sql ->
                sql.run(
                        "BEGIN; "
                                + ACCOUNT.create()
                                + "; INSERT INTO account SELECT n, n, 0 FROM generate_series(1, %d) n"
                                        .formatted(ACCOUNTS)
                                + "; CREATE TABLE journal (number serial PRIMARY KEY, transfer int, payer int, payee int); COMMIT"));
        clients.alone(sql -> sql.run(BOOK));
        clients.maybeSetReference("account");
        ForwardedRun run = new ForwardedRun();
        clients.startFaults(LENGTH);
        if (clients.world.seed() % 2 == 0) {
            clients.start(
                    1,
                    sql -> {
                        ACCOUNT.runOne(sql);
                        sql.pause(4_000);
                    });
        }
        clients.start(1, ForwardedRun::moveLeaders);
        clients.start(5, run::transfer);
        clients.runFor(LENGTH);
        clients.alone(run::check);
    }

    private static void moveLeaders(Connection sql) {
        sql.pause(5_000);
        if (sql.random.chance(0.3)) {
            sql.run(
                    "ALTER TABLE account SPLIT AT (%d); ALTER TABLE account SCATTER"
                            .formatted(sql.random.nextInt(ACCOUNTS)));
        } else {
            sql.run(
                    "ALTER TABLE account TRANSFER LEADER TO $node; ALTER TABLE journal TRANSFER LEADER TO $node"
                            .replace("$node", sql.oneOf("1", "2", "3")));
        }
    }

    private void transfer(Connection sql) {
        sql.run("SET transaction_mode = " + sql.oneOf("pessimistic", "pessimistic", "optimistic"));
        sql.run(
                "SET default_transaction_isolation = "
                        + sql.oneOf(
                                "'read committed'",
                                "'read committed'",
                                "'repeatable read'",
                                "serializable"));
        for (int left = 8; left > 0; left--) {
            long transfer = ++lastTransfer;
            try {
                confirmed.put(transfer, book(sql, transfer));
            } catch (QuorateException error) {
                if (error.code() != ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                    failed.add(transfer);
                }
                throw error;
            }
            sql.pause(300);
        }
    }

    private static String book(Connection sql, long transfer) {
        int payer = 1 + sql.random.nextInt(ACCOUNTS);
        int payee = 1 + (payer + sql.random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
        String entry =
                "INSERT INTO journal (transfer, payer, payee) VALUES (%d, %d, %d) RETURNING number"
                        .formatted(transfer, payer, payee);
        if (sql.random.chance(0.2)) {
            return bookInSteps(
                    sql, "CALL book(%d, %d, %d, NULL)".formatted(transfer, payer, payee));
        }
        if (sql.random.chance(0.5)) {
            return sql.run(
                            "WITH moved AS (UPDATE account SET balance = balance + CASE id WHEN %d THEN -1 ELSE 1 END WHERE id IN (%d, %d)) %s"
                                    .formatted(payer, payer, payee, entry))
                    .getFirst();
        }
        List<String> statements =
                new ArrayList<>(
                        List.of(
                                "UPDATE account SET balance = balance - 3 WHERE id = " + payer,
                                "UPDATE account SET balance = balance + 1 WHERE branch = " + payee,
                                "UPDATE account SET balance = balance + 2 WHERE id = " + payer,
                                entry,
                                "SELECT sum(balance) FROM account"));
        boolean isExplicit = sql.random.chance(0.7);
        if (isExplicit) {
            sql.run("BEGIN");
        }
        List<List<String>> results =
                isExplicit && sql.random.chance(0.4)
                        ? statements.stream().map(sql::run).toList()
                        : sql.pipeline(statements);
        if (isExplicit) {
            sql.run("COMMIT");
        }
        // An optimistic transaction may see another sum, but cannot commit then.
        assertThat(results.getLast()).as("%s", sql).containsExactly("0");
        return results.get(3).getFirst();
    }

    private static String bookInSteps(Connection sql, String call) {
        if (sql.random.chance(0.5)) {
            return sql.run(call).getFirst();
        }
        sql.run("BEGIN");
        String number = sql.run(call).getFirst();
        sql.run("COMMIT");
        return number;
    }

    private void check(Connection sql) {
        Map<Long, String> booked = new TreeMap<>();
        for (String row : sql.run("SELECT transfer, number FROM journal")) {
            String[] fields = row.split("\t", -1);
            assertThat(booked.put(Long.parseLong(fields[0]), fields[1]))
                    .as("transfer %s again", fields[0])
                    .isNull();
        }
        assertThat(confirmed).isNotEmpty();
        assertThat(booked).containsAllEntriesOf(confirmed);
        assertThat(failed).noneMatch(booked::containsKey);
        assertThat(
                        sql.run(
                                "SELECT id FROM account WHERE balance <> (SELECT count(*) FILTER (WHERE payee = id) - count(*) FILTER (WHERE payer = id) FROM journal)"))
                .isEmpty();
        assertThat(sql.run("ADMIN CHECK TABLE account")).isEmpty();
    }
}
