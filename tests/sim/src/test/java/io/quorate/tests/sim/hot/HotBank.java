package io.quorate.tests.sim.hot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimRandom;
import io.quorate.sql.feed.PgOutputReader.Message;
import io.quorate.tests.sim.hot.Attempt.Form;
import io.quorate.tests.sim.hot.Attempt.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Transfers between two hot accounts and a few others, each with a ledger row that refers to both
/// accounts. Balances are small, so that many a transfer depends on the one before it. Beside the
/// transfers, children are added to one parent row, which is sometimes deleted.
final class HotBank implements HotWorkload {
    private static final int ACCOUNTS = 9;
    private static final int OPENING_BALANCE = 30;
    private static final String CHECK_VIOLATION = "23514";
    private static final String UNIQUE_VIOLATION = "23505";
    private static final String FOREIGN_KEY_VIOLATION = "23503";

    /// Returns three zeros if the books balance.
    private static final String AUDIT =
            """
            SELECT (SELECT sum(balance) - %1$d * count(*) FROM hot),
                (SELECT count(*) FROM hot LEFT JOIN (
                    SELECT account, sum(delta) AS change, count(*) AS entries FROM ledger,
                        LATERAL (VALUES (payer, -ledger.amount), (payee, ledger.amount)) e (account, delta)
                    GROUP BY account) moved ON account = id
                WHERE balance <> %1$d + coalesce(change, 0) OR version <> coalesce(entries, 0)),
                (SELECT count(*) FROM child WHERE NOT EXISTS (SELECT FROM parent))\
            """
                    .formatted(OPENING_BALANCE);

    private final SimRandom random;
    private final List<Attempt> transfers = new ArrayList<>();

    /// The transfers whose effects each transaction's client has seen.
    private final Map<Attempt, Set<Integer>> seen = new LinkedHashMap<>();

    private final Map<String, List<String>> finalAccounts = new TreeMap<>();
    private int lastSent;

    HotBank(SimRandom random) {
        this.random = random;
    }

    @Override
    public List<String> schema() {
        List<String> schema = new ArrayList<>();
        schema.add(
                "CREATE TABLE hot (id int PRIMARY KEY, code int UNIQUE, balance int CHECK (balance >= 0),"
                        + " version int DEFAULT 0, transfer int DEFAULT 0)");
        String reference = random.chance(0.7) ? "int REFERENCES hot" : "int";
        schema.add(
                "CREATE TABLE ledger (id int PRIMARY KEY, payer %s, payee %s, amount int)"
                        .formatted(reference, reference));
        schema.add("CREATE TABLE parent (id int PRIMARY KEY, stock int DEFAULT 0)");
        schema.add(
                "CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE)");
        if (random.chance(0.3)) {
            schema.add("CREATE INDEX ON hot (balance)");
        }
        schema.add(
                "INSERT INTO hot SELECT 10 * n, -10 * n, %d FROM generate_series(1, %d) n"
                        .formatted(OPENING_BALANCE, ACCOUNTS));
        schema.add("INSERT INTO parent VALUES (1)");
        schema.add(
                """
                CREATE FUNCTION pay(t int, low int, high int, delta int) RETURNS int AS $$
                DECLARE
                    previous int;
                BEGIN
                    SELECT transfer INTO previous FROM hot WHERE id = low FOR NO KEY UPDATE;
                    UPDATE hot SET balance = balance - delta, version = version + 1, transfer = t
                        WHERE id = low;
                    UPDATE hot SET balance = balance + delta, version = version + 1, transfer = t
                        WHERE id = high;
                    INSERT INTO ledger VALUES (t, low, high, delta);
                    RETURN previous;
                END $$ LANGUAGE plpgsql\
                """);
        return schema;
    }

    @Override
    public List<String> tables() {
        return List.of("hot", "ledger", "parent", "child");
    }

    @Override
    public boolean locksInOrder() {
        return false;
    }

    @Override
    public void plan(Attempt attempt) {
        if (attempt.role == Attempt.Role.FIRST_WRITER
                || attempt.role == Attempt.Role.LATER_WRITER) {
            attempt.form = Form.IMPLICIT;
            transfer(attempt);
            return;
        }
        attempt.level = Level.draw(random);
        int first = attempt.level == Level.READ_COMMITTED ? 0 : 1;
        attempt.form = Form.values()[first + random.nextInt(Form.values().length - first)];
        switch (random.nextInt(12)) {
            case 0 -> audit(attempt);
            case 1 -> probeLedger(attempt);
            case 2, 3 -> changeFamily(attempt);
            default -> transfer(attempt);
        }
    }

    private void transfer(Attempt attempt) {
        transfers.add(attempt);
        int id = attempt.id;
        int low = random.chance(0.75) ? FIRST : 20 + 10 * random.nextInt(3);
        int high = random.chance(0.75) ? LAST : MIDDLE + 10 * random.nextInt(4);
        int delta = (int) random.between(-9, 9);
        String entry = "INSERT INTO ledger VALUES (%d, %d, %d, %d)".formatted(id, low, high, delta);
        List<Step> steps = attempt.steps;
        switch (random.nextInt(6)) {
            case 0, 1 ->
                    steps.add(
                            change(
                                    attempt,
                                    "SELECT pay(%d, %d, %d, %d)".formatted(id, low, high, delta)));
            case 2 ->
                    steps.add(
                            change(
                                    attempt,
                                    """
                                    WITH moved AS (UPDATE hot SET version = version + 1, transfer = %d,
                                        balance = balance + CASE id WHEN %d THEN %d ELSE %d END
                                        WHERE id IN (%d, %d)) %s\
                                    """
                                            .formatted(id, low, -delta, delta, low, high, entry)));
            default -> {
                steps.add(change(attempt, add(attempt, low, -delta)));
                steps.add(change(attempt, add(attempt, high, delta)));
                steps.add(random.nextInt(3), change(attempt, entry));
            }
        }
    }

    /// Returns one of the statements that add to a balance.
    private String add(Attempt attempt, int account, int amount) {
        String set =
                "SET balance = hot.balance + %d, version = hot.version + 1, transfer = %d"
                        .formatted(amount, attempt.id);
        String byKey = "UPDATE hot " + set + " WHERE id = " + account;
        return switch (random.nextInt(10)) {
            case 0 -> "UPDATE hot " + set + " WHERE code = " + -account;
            case 1 -> "INSERT INTO hot VALUES (" + account + ") ON CONFLICT (id) DO UPDATE " + set;
            case 2 -> byKey + " RETURNING transfer";
            case 3 ->
                    attempt.form == Form.INTERACTIVE ? byKey + " AND balance >= " + -amount : byKey;
            default -> byKey;
        };
    }

    private Step change(Attempt attempt, String sql) {
        return Step.of(
                        () -> {
                            lastSent = attempt.id;
                            return sql;
                        },
                        reply -> {
                            attempt.givesUp |= reply.counted(0);
                            reply.rows()
                                    .forEach(row -> see(attempt, Integer.parseInt(row.getFirst())));
                        })
                .expecting(CHECK_VIOLATION);
    }

    /// Finds out whether the last transfer that was sent has its ledger row, by a tag or an error.
    private void probeLedger(Attempt attempt) {
        int transfer = lastSent;
        attempt.form = Form.INTERACTIVE;
        String sql =
                random.chance(0.5)
                        ? "UPDATE ledger SET amount = amount WHERE id = " + transfer
                        : "INSERT INTO ledger VALUES (" + transfer + ")";
        attempt.steps.add(Step.of("UPDATE hot SET version = version WHERE id = " + FIRST));
        attempt.steps.add(
                Step.of(
                                () -> sql,
                                reply -> {
                                    attempt.givesUp = true;
                                    if (reply.tag().equals("UPDATE 1")
                                            || reply.failedWith(UNIQUE_VIOLATION)) {
                                        see(attempt, transfer);
                                    }
                                })
                        .expecting(UNIQUE_VIOLATION));
    }

    private void changeFamily(Attempt attempt) {
        int kind = random.nextInt(10);
        if (kind == 0) {
            attempt.steps.add(Step.of("DELETE FROM parent WHERE id = 1"));
            return;
        }
        if (kind < 4) {
            attempt.steps.add(Step.of("INSERT INTO parent VALUES (1) ON CONFLICT DO NOTHING"));
        }
        attempt.steps.add(
                Step.of("INSERT INTO child VALUES (" + attempt.id + ", 1)")
                        .expecting(FOREIGN_KEY_VIOLATION));
        if (kind > 6) {
            attempt.steps.add(Step.of("UPDATE parent SET stock = stock - 1 WHERE id = 1"));
        }
    }

    private void audit(Attempt attempt) {
        attempt.readsFollowers = random.chance(0.15);
        attempt.steps.add(
                Step.of(
                        () -> AUDIT,
                        reply -> {
                            if (reply.error() == null && !isBalanced(reply.rows())) {
                                throw attempt.failure("the books of a snapshot do not balance");
                            }
                        }));
        attempt.steps.add(
                Step.of(
                        () -> "SELECT transfer FROM hot WHERE id = " + LAST,
                        reply ->
                                reply.rows()
                                        .forEach(row ->
                                                see(attempt, Integer.parseInt(row.getFirst())))));
    }

    private static boolean isBalanced(List<List<String>> audit) {
        return audit.equals(List.of(List.of("0", "0", "0")));
    }

    private void see(Attempt attempt, int transfer) {
        if (transfer != 0 && transfer != attempt.id) {
            seen.computeIfAbsent(attempt, _ -> new TreeSet<>()).add(transfer);
        }
    }

    @Override
    public void judge(Function<String, List<List<String>>> query) {
        Set<Integer> ledger = new TreeSet<>();
        query.apply("SELECT id FROM ledger")
                .forEach(row -> ledger.add(Integer.valueOf(row.getFirst())));
        transfers.forEach(transfer -> transfer.checkOutcome(ledger.contains(transfer.id)));
        query.apply("SELECT id, balance, version FROM hot")
                .forEach(row -> finalAccounts.put(row.getFirst(), row.subList(1, 3)));
        List<List<String>> audit = query.apply(AUDIT);
        if (!isBalanced(audit)) {
            throw new AssertionError("the books do not balance: " + audit + " " + finalAccounts);
        }
        seen.forEach((attempt, ids) -> {
            if (!ledger.containsAll(ids)) {
                throw attempt.failure("an aborted read of one of " + ids);
            }
        });
    }

    @Override
    public void judgeFeed(List<List<Message>> transactions) {
        Map<String, List<String>> copy = new TreeMap<>();
        finalAccounts.keySet().forEach(id -> copy.put(id, List.of("" + OPENING_BALANCE, "0")));
        for (List<Message> changes : transactions) {
            for (Message change : changes) {
                Map<String, String> row = change.row();
                List<String> now = List.of(row.get("balance"), row.get("version"));
                List<String> before = copy.put(row.get("id"), now);
                assertThat(Integer.parseInt(now.getLast()))
                        .as("the feed's next version after %s", before)
                        .isEqualTo(Integer.parseInt(before.getLast()) + 1);
            }
            assertThat(
                            copy.values().stream()
                                    .mapToInt(row -> Integer.parseInt(row.getFirst()))
                                    .sum())
                    .as("the feed's total after %s", changes)
                    .isEqualTo(ACCOUNTS * OPENING_BALANCE);
        }
        assertThat(copy).as("the accounts of the feed").isEqualTo(finalAccounts);
    }
}
