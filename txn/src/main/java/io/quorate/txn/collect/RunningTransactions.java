package io.quorate.txn.collect;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.internal.AgeLimit;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// The holds on garbage collection of a node's transactions, and, by asking, of the other nodes.
///
/// Each node limits its own holds by its monotonic clock, so neither a jump of the oracle nor a new collector changes their age.

public final class RunningTransactions {
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long CALL_NANOS = SECOND_NANOS;
    private static final Service<Question, Timestamp> SERVICE =
            new Service<>(
                    "oldest-transaction",
                    Codecs.versioned(1, Question.class),
                    Codecs.versioned(1, Timestamp.class));

    /// What a node is asked: nothing.
    record Question() {}

    private final Env env;
    private final TimestampOracle oracle;
    private final Set<Hold> holds = ConcurrentHashMap.newKeySet();
    private volatile LongSupplier limitSeconds = () -> AgeLimit.DEFAULT_SECONDS;

    public RunningTransactions(Env env, TimestampOracle oracle) {
        this.env = env;
        this.oracle = oracle;
        env.network().serve(SERVICE, (_, _) -> oldest());
        env.metrics().gauge("quorate_txn_running", holds::size);
        env.metrics().gauge("quorate_txn_oldest_hold_seconds", this::oldestHoldSeconds);
    }

    /// See [io.quorate.txn.internal.TransactionManager#setAgeLimit].
    public void setAgeLimit(LongSupplier seconds) {
        limitSeconds = seconds;
    }

    /// A hold that keeps nothing yet.
    public Hold newHold() {
        return new Hold();
    }

    /// The oldest held timestamp on each node that answers; [Timestamp#MAX] where there is none.
    Map<NodeId, Timestamp> oldestOn(Collection<NodeId> nodes) {
        return Priority.SYSTEM.call(() ->
                new Broadcast<>(env, SERVICE, CALL_NANOS, _ -> oldest())
                        .ask(nodes, new Question()));
    }

    /// A spare timestamp counts too, since it may become a start.
    private Timestamp oldest() {
        Timestamp spare = Objects.requireNonNullElse(oracle.oldestSpare(), Timestamp.MAX);
        return unexpired().map(hold -> hold.oldest).reduce(spare, Timestamp::min);
    }

    private long oldestHoldSeconds() {
        return unexpired().mapToLong(hold -> secondsSince(hold.beganNanos)).max().orElse(0);
    }

    private Stream<Hold> unexpired() {
        return holds.stream().filter(hold -> !hold.isExpired());
    }

    private long secondsSince(long nanos) {
        return (env.clock().nanos() - nanos) / SECOND_NANOS;
    }

    /// Keeps the versions that one transaction may read, until it is released or exceeds the [AgeLimit].
    public final class Hold {
        private volatile Timestamp oldest = Timestamp.MAX;
        private volatile long beganNanos;

        // Guarded by this.
        private long countedFromNanos;
        private int suspensions;
        private boolean isExpired;

        private Hold() {}

        /// Keeps the safe point at or below a timestamp. The age counts from the first call.
        public synchronized void keep(Timestamp timestamp) {
            boolean isFirst = oldest.equals(Timestamp.MAX);
            oldest = Timestamp.min(oldest, timestamp);
            if (isFirst) {
                countedFromNanos = env.clock().nanos();
                beganNanos = countedFromNanos;
                holds.add(this);
            }
        }

        public void release() {
            if (!oldest.equals(Timestamp.MAX)) {
                holds.remove(this);
            }
        }

        /// Once true it stays true, even if the limit is raised: versions and locks may be gone. Only after [#keep].
        public synchronized boolean isExpired() {
            if (!isExpired && suspensions == 0) {
                long seconds = secondsSince(countedFromNanos);
                isExpired = seconds >= AgeLimit.SECONDS_MIN && seconds >= limitSeconds.getAsLong();
            }
            return isExpired;
        }

        /// See [io.quorate.txn.internal.Transaction#suspendAgeLimit].
        public synchronized Runnable suspendLimit() {
            suspensions++;
            return this::resumeLimit;
        }

        private synchronized void resumeLimit() {
            suspensions--;
            countedFromNanos = env.clock().nanos();
        }
    }
}
