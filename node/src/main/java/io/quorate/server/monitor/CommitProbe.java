package io.quorate.server.monitor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.health.HealthJudgement;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Finds out whether this node can commit, by committing the deletion of a key that never has a value. One probe runs
/// at a time, and its verdict serves for a second, however many callers ask.
///
/// A load balancer must keep the nodes of a cluster that is slow but up. So the timeout is long while the
/// [HealthJudgement] finds no failure that could stop a commit, and slow disks and links extend it. Callers
/// then get the previous verdict instead of waiting.
final class CommitProbe {
    private static final long TIMEOUT_NANOS = 2_000_000_000L;

    /// The timeout while every group has its majority, so that only load can delay a commit.
    private static final long BUSY_TIMEOUT_NANOS = 30_000_000_000L;

    private static final long VALID_NANOS = 1_000_000_000L;

    /// The longest wait of a caller while commits may be slow.
    private static final long SHORT_WAIT_NANOS = 500_000_000L;

    /// For so long a failed probe counts as a known problem, unless another follows.
    private static final long KNOWN_NANOS = 15_000_000_000L;

    private final Env env;
    private final TransactionManager transactions;
    private final ByteSlice key;
    private final Cancellation closing = new Cancellation();

    /// Guarded by this object's monitor.
    private @Nullable Attempt last;

    /// The last result of [#problem].
    private volatile @Nullable Verdict reported;

    private record Attempt(
            long beganNanos, @Nullable String previousProblem, Promise<Verdict> verdict) {}

    private record Verdict(long nanos, @Nullable String problem) {}

    CommitProbe(Env env, TransactionManager transactions) {
        this.env = env;
        this.transactions = transactions;
        key = ByteSlice.utf8("h" + env.node().value());
    }

    /// Why the node cannot commit; null if it can. Waits at most two seconds.
    @Nullable String problem(HealthJudgement cluster) {
        String problem = awaitProblem(cluster);
        reported = new Verdict(env.clock().nanos(), problem);
        return problem;
    }

    /// As [#problem], but only from the heartbeats and a recent probe. It starts none, and does not wait.
    @Nullable String knownProblem(HealthJudgement cluster) {
        if (cluster.lacksMajority()) {
            return "the node reaches no majority";
        }
        Verdict verdict = reported;
        return verdict != null && env.clock().nanos() - verdict.nanos() < KNOWN_NANOS
                ? verdict.problem()
                : null;
    }

    private @Nullable String awaitProblem(HealthJudgement cluster) {
        Attempt attempt = current();
        long timeoutNanos = timeoutNanos(cluster);
        boolean isSlow = timeoutNanos > TIMEOUT_NANOS;
        long waitNanos = isSlow ? SHORT_WAIT_NANOS : TIMEOUT_NANOS;
        Verdict verdict =
                attempt.verdict()
                        .await(env, attempt.beganNanos() + waitNanos - env.clock().nanos());
        if (verdict != null) {
            return verdict.problem();
        }

        if (isSlow && env.clock().nanos() - attempt.beganNanos() < timeoutNanos) {
            return attempt.previousProblem();
        }
        return "a test commit did not finish within "
                + TimeUnit.NANOSECONDS.toSeconds(timeoutNanos)
                + " s";
    }

    private long timeoutNanos(HealthJudgement cluster) {
        if (cluster.lacksMajority()) {
            return TIMEOUT_NANOS;
        }
        long stretchedNanos = Slack.stretch(env, TIMEOUT_NANOS);
        return cluster.keepsMajorities()
                ? Math.max(stretchedNanos, BUSY_TIMEOUT_NANOS)
                : stretchedNanos;
    }

    void close() {
        closing.cancel("the node is stopping");
    }

    private synchronized Attempt current() {
        long nowNanos = env.clock().nanos();
        Attempt attempt = last;
        Verdict verdict = attempt == null ? null : attempt.verdict().peek();
        if (attempt == null || (verdict != null && nowNanos - verdict.nanos() > VALID_NANOS)) {
            Promise<Verdict> next = new Promise<>();
            attempt = new Attempt(nowNanos, verdict == null ? null : verdict.problem(), next);
            last = attempt;
            env.tasks().start("commit-probe", () -> closing.run(env, () -> probe(next)));
        }
        return attempt;
    }

    private void probe(Promise<Verdict> verdict) {
        String problem = "a test commit failed; see the node's log";
        try {
            commit();
            problem = null;
        } catch (QuorateException failure) {
            // Clients have taken the memory for writes: the node is busy, not down.
            problem =
                    failure.code() == ErrorCode.OUT_OF_MEMORY
                            ? null
                            : "a test commit failed: " + failure.message();
        } finally {
            verdict.complete(new Verdict(env.clock().nanos(), problem));
        }
    }

    private void commit() {
        Transaction transaction =
                transactions.begin(
                        new TransactionOptions(
                                Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, false, true, 0));
        try {
            transaction.statement().delete(key);
            transaction.commit(Timestamp.MAX);
        } catch (RuntimeException failure) {
            transaction.rollback();
            throw failure;
        }
    }
}
