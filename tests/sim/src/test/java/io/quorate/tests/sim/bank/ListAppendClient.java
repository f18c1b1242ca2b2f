package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.ListAppendChecker;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.Transaction.Append;
import io.quorate.sim.check.Transaction.Outcome;
import io.quorate.sim.check.Transaction.Read;
import io.quorate.sim.check.Transaction.Step;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;

/// Reads and appends to lists in snapshot transactions. A transaction either only reads or writes every list that it
/// reads, which rules out write skew: the history must then be strictly serializable.
final class ListAppendClient {
    static final int LISTS = 6;

    private final SimWorld world;
    private final Cluster.Node node;
    private final int number;
    private final SimRandom random;
    private final History history;

    /// Kept outside of the simulated world, so that it outlives the clients.
    static final class History {
        private final List<io.quorate.sim.check.Transaction> transactions = new ArrayList<>();
        private long lastValue;

        /// Returns how many transactions committed.
        long judge() {
            assertThat(ListAppendChecker.checkStrictSerializable(transactions)).isEmpty();
            return transactions.stream()
                    .filter(each -> each.outcome() == Outcome.COMMITTED)
                    .count();
        }
    }

    ListAppendClient(
            SimWorld world, Cluster.Node node, int number, SimRandom random, History history) {
        this.world = world;
        this.node = node;
        this.number = number;
        this.random = random;
        this.history = history;
    }

    static ByteSlice key(long list) {
        return ByteSlice.utf8("list/" + list);
    }

    /// One transaction; true if it committed.
    boolean operate() {
        boolean appends = random.chance(0.6);
        long calledAt = world.nowNanos();
        List<Step> steps = new ArrayList<>();
        int place = history.transactions.size();
        history.transactions.add(entry(Outcome.ABORTED, steps, calledAt));
        Transaction transaction = node.transactions().begin(Statements.SNAPSHOT);
        Outcome outcome = Outcome.COMMITTED;
        try {
            int first = random.nextInt(LISTS);
            for (int i = appends ? 1 + random.nextInt(2) : LISTS; i > 0; i--) {
                visit(transaction, (first + i) % LISTS, appends, steps);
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

    private void visit(Transaction transaction, long list, boolean appends, List<Step> steps) {
        transaction.beginStatement();
        ByteSlice stored = transaction.statement().get(key(list));
        String text = stored == null ? "" : stored.toUtf8();
        steps.add(new Read(list, text.lines().map(Long::valueOf).toList()));
        if (appends) {
            long value = ++history.lastValue;
            steps.add(new Append(list, value));
            transaction.statement().put(key(list), ByteSlice.utf8(text + value + "\n"));
        }
        transaction.statement().checkWrites();
    }

    private io.quorate.sim.check.Transaction entry(
            Outcome outcome, List<Step> steps, long calledAt) {
        long returnedAt = outcome == Outcome.UNKNOWN ? Operation.NEVER : world.nowNanos();
        return new io.quorate.sim.check.Transaction(number, outcome, steps, calledAt, returnedAt);
    }
}
