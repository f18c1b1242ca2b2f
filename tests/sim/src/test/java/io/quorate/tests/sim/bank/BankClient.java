package io.quorate.tests.sim.bank;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.bank.BankBook.Told;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.internal.TransactionManager;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Moves money and counts it, on one node during one of its lives.
final class BankClient {
    private static final long AMOUNT_MAX = 10;

    private final Cluster.Node node;
    private final String name;
    private final SimRandom random;
    private final BankBook book;
    private final long openSinceNanos;
    private int transfers;

    BankClient(Cluster.Node node, String name, SimRandom random, BankBook book) {
        this.node = node;
        this.name = name;
        this.random = random;
        this.book = book;
        openSinceNanos = node.env().clock().nanos();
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

    /// Reads all accounts in one snapshot; true if it came to a total.
    boolean audit() {
        Transaction transaction = beginAudit();
        try {
            transaction.beginStatement();
            switch (random.nextInt(3)) {
                case 0 -> book.audited(totalByKey(transaction), "key by key");
                case 1 -> book.audited(totalAtOnce(transaction), "all keys at once");
                default -> book.audited(totalByScan(transaction), "by a scan");
            }
            return true;
        } catch (QuorateException error) {
            Statements.checkAborted(error);
            return false;
        } finally {
            transaction.rollback();
        }
    }

    /// On leaders, on followers, or on a stale snapshot from after the bank opened.
    private Transaction beginAudit() {
        long lagNanosMax = (node.env().clock().nanos() - openSinceNanos) * 9 / 10;
        TransactionManager.Stale stale =
                random.chance(0.3) ? node.transactions().beginStale(lagNanosMax) : null;
        if (stale != null) {
            return stale.transaction();
        }
        Transaction fresh = node.transactions().begin(Statements.SNAPSHOT);
        fresh.setFollowerReads(random.chance(0.5));
        return fresh;
    }

    private Told carryOut(Transfer transfer) {
        TransactionOptions options = Statements.KINDS.get(random.nextInt(Statements.KINDS.size()));
        Transaction transaction = node.transactions().begin(options);
        try {
            if (options.autocommit() || random.chance(0.5)) {
                Statements.run(transaction, () -> moveAtOnce(transaction, transfer));
            } else {
                Statements.run(
                        transaction, () -> add(transaction, transfer.from(), -transfer.amount()));
                Statements.run(
                        transaction, () -> add(transaction, transfer.to(), transfer.amount()));
                Statements.run(transaction, () -> note(transaction, transfer));
            }
            transaction.commit(Timestamp.MAX);
            return new Told.Committed();
        } catch (QuorateException error) {
            transaction.rollback();
            if (Statements.isUnknown(error)) {
                return new Told.Unknown(error.detail());
            }
            Statements.checkAborted(error);
            return new Told.Aborted();
        }
    }

    private void moveAtOnce(Transaction transaction, Transfer transfer) {
        ByteSlice from = BankKeys.account(transfer.from());
        ByteSlice to = BankKeys.account(transfer.to());
        Map<ByteSlice, ByteSlice> rows = toBeWritten(transaction, List.of(from, to));
        put(transaction, from, rows.get(from), -transfer.amount());
        put(transaction, to, rows.get(to), transfer.amount());
        note(transaction, transfer);
    }

    private void add(Transaction transaction, int account, long amount) {
        ByteSlice key = BankKeys.account(account);
        put(transaction, key, toBeWritten(transaction, List.of(key)).get(key), amount);
    }

    /// Where the commit looks for conflicts, rows need no lock; one does no harm.
    private Map<ByteSlice, ByteSlice> toBeWritten(Transaction transaction, List<ByteSlice> keys) {
        if (transaction.isOptimistic() && random.chance(0.5)) {
            return transaction.statement().get(keys);
        }
        List<LockedRow> locked =
                transaction.statement().lock(keys, RowLock.UPDATE, WaitPolicy.WAIT);
        Map<ByteSlice, ByteSlice> rows = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            ByteSlice value = locked.get(i).value();
            if (value != null) {
                rows.put(keys.get(i), value);
            }
        }
        return rows;
    }

    private static void put(
            Transaction transaction, ByteSlice key, @Nullable ByteSlice before, long amount) {
        transaction.statement().put(key, BankKeys.number(BankKeys.numberOf(before) + amount));
    }

    private static void note(Transaction transaction, Transfer transfer) {
        transaction.statement().put(BankKeys.ledger(transfer.id()), transfer.entry());
    }

    private long totalByKey(Transaction transaction) {
        long total = 0;
        for (ByteSlice key : BankKeys.accounts()) {
            total += BankKeys.numberOf(transaction.statement().get(key));
            node.env().tasks().sleepNanos(random.between(1, 5_000_000));
        }
        return total;
    }

    private static long totalAtOnce(Transaction transaction) {
        return transaction.statement().get(BankKeys.accounts()).values().stream()
                .mapToLong(BankKeys::numberOf)
                .sum();
    }

    private static long totalByScan(Transaction transaction) {
        long total = 0;
        try (Transaction.RowCursor rows =
                transaction.statement().scan(BankKeys.accountRange(), false, 2)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                total += BankKeys.numberOf(row.value());
            }
        }
        return total;
    }
}
