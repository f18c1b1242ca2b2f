package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.collect.RunningTransactions;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.internal.LeafTransactions.Receipt;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager.Outcome;
import io.quorate.txn.leaf.ReceiptSlots;
import io.quorate.txn.leaf.Seed;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The [LeafTransactions] of a node.
final class Leaves implements LeafTransactions {
    /// How long an outcome is asked for: enough for an election.
    private static final long RESOLVE_NANOS = 15_000_000_000L;

    private static final long BACKOFF_FIRST_NANOS = 2_000_000;
    private static final long BACKOFF_MAX_NANOS = 200_000_000;

    private final Services services;
    private final ReceiptSlots slots;

    /// Keeps the outcomes of the open receipts.
    private final Map<Receipt, RunningTransactions.Hold> holds = new ConcurrentHashMap<>();

    Leaves(Services services) {
        this.services = services;
        slots = new ReceiptSlots(services.env(), services.oracle());
    }

    ReceiptSlots slots() {
        return slots;
    }

    @Override
    public Fork fork(Transaction root, List<KeyRange> ranges, boolean hasSiblings) {
        return new RootFork(
                services,
                (PercolatorTransaction) root,
                ranges,
                hasSiblings,
                RootFork.SeedLimit.LATEST);
    }

    @Override
    public Fork forkComplete(Transaction root) {
        return new RootFork(
                services,
                (PercolatorTransaction) root,
                List.of(KeyRange.ALL),
                false,
                RootFork.SeedLimit.NONE);
    }

    @Override
    public long completeSeedBytes(Transaction root) {
        return root.requestBytes() + ((PercolatorTransaction) root).parts().buffer().lockBytes();
    }

    @Override
    public boolean hasPrimary(Transaction root) {
        return root.isOptimistic()
                || ((PercolatorTransaction) root).parts().locks().primary() != null;
    }

    @Override
    public boolean leadsOracle(NodeId node) {
        return node.equals(services.oracleLeader().node());
    }

    @Override
    public boolean expectSpareStart() {
        return services.oracle().expectSpare();
    }

    @Override
    public Leaf beginLeaf(ByteSlice seed, long lockTimeoutMillis) {
        return new LeafTransaction(services, Seed.decode(seed), lockTimeoutMillis);
    }

    @Override
    public Leaf beginCompleteLeaf(ByteSlice seed, long lockTimeoutMillis) {
        LeafTransaction leaf = new LeafTransaction(services, Seed.decode(seed), lockTimeoutMillis);
        leaf.markComplete(lockTimeoutMillis);
        return leaf;
    }

    @Override
    public @Nullable Receipt openReceipt(ByteSlice prefix) {
        if (!services.oracle().answeredLately()) {
            return null;
        }
        Receipt receipt = slots.take(prefix);
        RunningTransactions.Hold hold = services.running().newHold();
        hold.keep(receipt.start());
        holds.put(receipt, hold);
        return receipt;
    }

    @Override
    public Whole beginWhole(TransactionOptions options, Receipt receipt) {
        Timestamp now = services.oracle().next();
        PercolatorTransaction transaction =
                PercolatorTransaction.whole(services, options, receipt, now);
        if (!transaction.isOptimistic()) {
            try {
                // The first lock is the primary.
                transaction
                        .statement()
                        .lock(List.of(receipt.key()), RowLock.NO_KEY_UPDATE, WaitPolicy.WAIT);
            } catch (RuntimeException refused) {
                transaction.rollback();
                throw refused;
            }
        }
        return new WholeTransaction(transaction, receipt, now);
    }

    private record WholeTransaction(
            PercolatorTransaction transaction, Receipt receipt, Timestamp unusedTimestamp)
            implements Whole {
        @Override
        public void setLockTimeout(long millis) {
            transaction.parts().locks().fixTimeout(millis);
        }

        @Override
        public void putReceipt(ByteSlice result) {
            transaction.putReceipt(receipt.key(), result, unusedTimestamp);
        }
    }

    @Override
    public void closeReceipt(Receipt receipt, @Nullable Timestamp unused) {
        releaseHold(receipt);
        slots.giveBack(receipt, unused);
        if (unused != null) {
            // The statement's rows carry this timestamp as their start.
            services.oracle().discardSparesUpTo(unused);
        }
    }

    private void releaseHold(Receipt receipt) {
        RunningTransactions.Hold hold = holds.remove(receipt);
        if (hold != null) {
            hold.release();
        }
    }

    @Override
    public @Nullable ByteSlice resolve(Receipt receipt) {
        @Nullable ByteSlice[] result = new ByteSlice[1];
        try {
            Cancellation.ignore(() -> result[0] = awaitOutcome(receipt));
        } finally {
            releaseHold(receipt);
        }
        slots.giveBack(receipt, null);
        return result[0];
    }

    /// Rolls the transaction back unless it has committed, without waiting for its locks to expire. A missing primary is rolled back, which stops
    /// a late prewrite.
    private @Nullable ByteSlice awaitOutcome(Receipt receipt) {
        Backoff backoff =
                new Backoff(services.env(), BACKOFF_FIRST_NANOS, BACKOFF_MAX_NANOS, RESOLVE_NANOS);
        String why;
        do {
            try {
                Outcome outcome = services.resolver().forceOutcome(receipt.key(), receipt.start());
                if (outcome == Outcome.ABORTED) {
                    return null;
                }
                ByteSlice result = outcome == Outcome.COMMITTED ? read(receipt) : null;
                if (result != null) {
                    return result;
                }

                why = "the node that runs it does not answer";
            } catch (QuorateException unreachable) {
                why = unreachable.message();
            }
            backoff.pause();
        } while (!backoff.hasTimedOut());
        throw new OutcomeToken(receipt.start(), receipt.key()).unknown(why);
    }

    /// Null if its region does not answer.
    private @Nullable ByteSlice read(Receipt receipt) {
        SendResult sent =
                services.calls()
                        .call(
                                receipt.key(),
                                RegionCalls.TIMEOUT_NANOS,
                                header ->
                                        RegionCall.receipt(
                                                new RegionRequest.Get(
                                                        header,
                                                        List.of(receipt.key()),
                                                        Integer.MAX_VALUE,
                                                        receipt.start(),
                                                        List.of(),
                                                        List.of())));
        return sent instanceof SendResult.Answered(RegionReply.Answer answer)
                ? RegionCalls.as(RegionReply.Values.class, answer).values().getFirst()
                : null;
    }
}
