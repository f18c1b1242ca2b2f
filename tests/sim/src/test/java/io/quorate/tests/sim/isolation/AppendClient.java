package io.quorate.tests.sim.isolation;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.Anomaly;
import io.quorate.sim.check.ListAppendChecker;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.Transaction.Append;
import io.quorate.sim.check.Transaction.Outcome;
import io.quorate.sim.check.Transaction.Read;
import io.quorate.sim.check.Transaction.Step;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads some lists and appends to others, so that write skew is possible unless the isolation level prevents it. Reads
/// are by key, by scan in either direction, or under a lock that may be released again.
record AppendClient(
        SimWorld world, Cluster.Node node, int number, SimRandom random, History history) {
    static final int LISTS = 6;

    /// The transactions of one isolation level, on lists of their own. It outlives the clients.
    static final class History {
        private final Isolation isolation;
        private final List<io.quorate.sim.check.Transaction> transactions = new ArrayList<>();
        private long lastValue;

        History(Isolation isolation) {
            this.isolation = isolation;
        }

        ByteSlice key(long list) {
            return ByteSlice.utf8(isolation + "/" + list);
        }

        List<Anomaly> anomalies() {
            return ListAppendChecker.checkStrictSerializable(transactions);
        }

        long committed() {
            return transactions.stream()
                    .filter(each -> each.outcome() == Outcome.COMMITTED)
                    .count();
        }
    }

    /// One transaction; true if it committed.
    boolean operate() {
        long calledAt = world.nowNanos();
        List<Step> steps = new ArrayList<>();
        int place = history.transactions.size();
        history.transactions.add(entry(Outcome.ABORTED, steps, calledAt));
        LockMode mode = random.chance(0.5) ? LockMode.PESSIMISTIC : LockMode.OPTIMISTIC;
        Transaction transaction =
                node.transactions()
                        .begin(
                                new TransactionOptions(
                                        history.isolation, mode, false, random.chance(0.2), 0));
        transaction.setFollowerReads(random.chance(0.3));
        Outcome outcome = Outcome.COMMITTED;
        try {
            for (int left = 1 + random.nextInt(4); left > 0; left--) {
                transaction.beginStatement();
                step(transaction, random.nextInt(LISTS), steps);
                transaction.statement().checkWrites();
                node.env().tasks().sleepNanos(random.between(1, 20_000_000));
            }
            history.transactions.set(place, entry(Outcome.UNKNOWN, steps, calledAt));
            transaction.commit(Timestamp.MAX);
        } catch (QuorateException error) {
            transaction.rollback();
            outcome = Statements.isUnknown(error) ? Outcome.UNKNOWN : Outcome.ABORTED;
            if (outcome == Outcome.ABORTED) {
                Statements.checkAborted(error);
            }
        }
        history.transactions.set(place, entry(outcome, steps, calledAt));
        return outcome == Outcome.COMMITTED;
    }

    private void step(Transaction transaction, int list, List<Step> steps) {
        ByteSlice key = history.key(list);
        switch (random.nextInt(8)) {
            case 0, 1 -> steps.add(read(list, transaction.statement().get(key)));
            case 2 -> scan(transaction, list, Math.min(LISTS, list + 1 + random.nextInt(3)), steps);
            case 3 -> {
                int savepoint = transaction.savepoint();
                steps.add(
                        read(
                                list,
                                transaction
                                        .statement()
                                        .lock(List.of(key), RowLock.SHARE, WaitPolicy.WAIT)
                                        .getFirst()
                                        .value()));
                if (random.chance(0.5)) {
                    transaction.rollbackTo(savepoint);
                }
            }
            default -> {
                ByteSlice stored =
                        transaction.isOptimistic()
                                ? transaction.statement().get(key)
                                : transaction
                                        .statement()
                                        .lock(List.of(key), RowLock.NO_KEY_UPDATE, WaitPolicy.WAIT)
                                        .getFirst()
                                        .value();
                long value = ++history.lastValue;
                steps.add(read(list, stored));
                steps.add(new Append(list, value));
                transaction
                        .statement()
                        .put(
                                key,
                                ByteSlice.utf8(
                                        (stored == null ? "" : stored.toUtf8()) + value + "\n"));
            }
        }
    }

    private void scan(Transaction transaction, int from, int to, List<Step> steps) {
        Map<ByteSlice, ByteSlice> found = new TreeMap<>();
        try (Transaction.RowCursor rows =
                transaction
                        .statement()
                        .scan(
                                new KeyRange(history.key(from), history.key(to)),
                                random.chance(0.5),
                                1 + random.nextInt(3))) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                found.put(row.key(), row.value());
            }
        }
        IntStream.range(from, to)
                .forEach(list -> steps.add(read(list, found.get(history.key(list)))));
    }

    private static Read read(int list, @Nullable ByteSlice stored) {
        return new Read(
                list,
                stored == null ? List.of() : stored.toUtf8().lines().map(Long::valueOf).toList());
    }

    private io.quorate.sim.check.Transaction entry(
            Outcome outcome, List<Step> steps, long calledAt) {
        long returnedAt = outcome == Outcome.UNKNOWN ? Operation.NEVER : world.nowNanos();
        return new io.quorate.sim.check.Transaction(number, outcome, steps, calledAt, returnedAt);
    }
}
