package io.quorate.tests.sim.bank;

import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.bank.BankBook.Told;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Moves money and counts it in SQL, in one session of one node.
final class SqlBankClient {
    private static final long AMOUNT_MAX = 10;
    private static final double CANCEL_PROBABILITY = 0.3;
    private static final List<String> BEGINNINGS =
            List.of("BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ");
    private static final List<String> MODES = List.of("pessimistic", "optimistic");

    private final Env env;
    private final SqlConversation sql;
    private final String name;
    private final SimRandom random;
    private final BankBook book;
    private int transfers;

    SqlBankClient(Env env, SqlConversation sql, String name, SimRandom random, BankBook book) {
        this.env = env;
        this.sql = sql;
        this.name = name;
        this.random = random;
        this.book = book;
    }

    /// Makes the tables and fills them.
    ///
    /// @param isGroup whether they form a co-location group, or else are split by hand
    void open(boolean isGroup) {
        sql.execute("CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT NOT NULL)");
        sql.execute(
                "CREATE TABLE ledger (id TEXT, debit INT NOT NULL,"
                        + " credit INT NOT NULL, amount BIGINT NOT NULL, "
                        + (isGroup
                                ? "PRIMARY KEY (debit, id), FOREIGN KEY (debit) REFERENCES account)"
                                : "PRIMARY KEY (id))"));
        sql.execute(
                isGroup
                        ? "CREATE INDEX ON ledger (debit, amount)"
                        : "ALTER TABLE account SPLIT AT (3), (6)");
        for (int account = 0; account < BankKeys.ACCOUNTS; account++) {
            sql.execute(
                    "INSERT INTO account VALUES ("
                            + account
                            + ", "
                            + BankKeys.OPENING_BALANCE
                            + ")");
        }
    }

    void makeAccountsAReferenceTable() {
        sql.execute("ALTER TABLE account SET (reference)");
    }

    void makeAndDropATable() {
        sql.execute("CREATE TABLE gone (id INT PRIMARY KEY)");
        sql.execute("INSERT INTO gone VALUES (1), (2)");
        sql.execute("DROP TABLE gone");
    }

    /// One transfer with its entry in the ledger; true if it committed.
    boolean transfer() {
        int from = random.nextInt(BankKeys.ACCOUNTS);
        int to = (from + 1 + random.nextInt(BankKeys.ACCOUNTS - 1)) % BankKeys.ACCOUNTS;
        Transfer transfer =
                new Transfer(name + "." + transfers++, from, to, random.between(1, AMOUNT_MAX));
        book.begins(transfer);
        Told told = carryOut(transfer);
        book.ends(transfer, told);
        return told instanceof Told.Committed;
    }

    /// Adds all accounts up in one statement, or in two of one snapshot; true if it came to a total.
    boolean audit() {
        try {
            sql.execute("SET read_consistency = " + (random.chance(0.5) ? "leader" : "follower"));
            if (random.chance(0.5)) {
                book.audited(sum("SELECT sum(balance)::bigint FROM account"), "in one statement");
            } else {
                sql.execute("BEGIN ISOLATION LEVEL REPEATABLE READ");
                long low = sum("SELECT sum(balance)::bigint FROM account WHERE id < 4");
                long high = sum("SELECT sum(balance)::bigint FROM account WHERE id >= 4");
                book.audited(low + high, "in two statements");
                sql.execute("COMMIT");
            }
            return true;
        } catch (QuorateException error) {
            Statements.checkAborted(error);
            sql.rollback();
            return false;
        }
    }

    SortedMap<String, Transfer> ledger() {
        SortedMap<String, Transfer> ledger = new TreeMap<>();
        for (@Nullable Object[] row : sql.execute("SELECT id, debit, credit, amount FROM ledger")) {
            String id = String.valueOf(row[0]);
            ledger.put(
                    id,
                    new Transfer(
                            id,
                            Math.toIntExact(number(row[1])),
                            Math.toIntExact(number(row[2])),
                            number(row[3])));
        }
        return ledger;
    }

    Map<Integer, Long> balances() {
        SortedMap<Integer, Long> balances = new TreeMap<>();
        for (@Nullable Object[] row : sql.execute("SELECT id, balance FROM account")) {
            balances.put(Math.toIntExact(number(row[0])), number(row[1]));
        }
        return balances;
    }

    private Told carryOut(Transfer transfer) {
        try {
            sql.execute("SET transaction_mode = " + MODES.get(random.nextInt(MODES.size())));
            sql.execute(BEGINNINGS.get(random.nextInt(BEGINNINGS.size())));
            if (random.chance(0.5)) {
                moveAtOnce(transfer);
            } else {
                add(transfer.from(), -transfer.amount());
                add(transfer.to(), transfer.amount());
            }
            change(
                    "INSERT INTO ledger VALUES ('%s', %d, %d, %d)"
                            .formatted(
                                    transfer.id(),
                                    transfer.from(),
                                    transfer.to(),
                                    transfer.amount()));
            execute("COMMIT");
            return new Told.Committed();
        } catch (QuorateException error) {
            sql.rollback();
            if (Statements.isUnknown(error)) {
                return new Told.Unknown(null);
            }
            Statements.checkAborted(error);
            return new Told.Aborted();
        }
    }

    private void moveAtOnce(Transfer transfer) {
        change(
                "UPDATE account SET balance = balance + CASE id WHEN %d THEN %d ELSE %d END WHERE id IN (%1$d, %4$d)"
                        .formatted(
                                transfer.from(),
                                -transfer.amount(),
                                transfer.amount(),
                                transfer.to()));
    }

    private void add(int account, long amount) {
        change(
                "UPDATE account SET balance = balance + (%d) WHERE id = %d"
                        .formatted(amount, account));
    }

    /// Sometimes behind a savepoint, to go on from there if it is cancelled.
    private void change(String statement) {
        if (random.chance(0.5)) {
            execute(statement);
            return;
        }
        sql.execute("SAVEPOINT s");
        try {
            execute(statement);
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.QUERY_CANCELED) {
                throw error;
            }
            sql.execute("ROLLBACK TO s");
            sql.execute(statement);
        }
    }

    /// Sometimes with a cancel, at any moment from some microseconds to a second later.
    private void execute(String statement) {
        Promise<Boolean> ended = new Promise<>();
        if (random.chance(CANCEL_PROBABILITY)) {
            long nanos = random.between(1, 1L << random.between(17, 30));
            env.tasks()
                    .start(
                            "cancel",
                            () -> {
                                if (ended.await(env, nanos) == null) {
                                    sql.cancel();
                                }
                            });
        }
        try {
            sql.execute(statement);
        } finally {
            ended.complete(true);
        }
    }

    private long sum(String query) {
        return number(sql.execute(query).getFirst()[0]);
    }

    private static long number(@Nullable Object value) {
        return ((Number) Objects.requireNonNull(value)).longValue();
    }
}
