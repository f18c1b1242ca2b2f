package io.quorate.server.monitor;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.internal.Periodic;
import io.quorate.server.monitor.NodeLoad.Second;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// Samples this node's statements once a second, keeps five minutes of samples, and serves them to other nodes.
final class LoadHistory {
    static final int SECONDS_MAX = 300;

    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long CALL_NANOS = 1_000_000_000L;

    private final Env env;
    private final long startNanos;
    private final long startSecond;
    private final Periodic sampler;
    private Second sampledTotals; // owned by the sampler

    /// Newest first. Guarded by this object's monitor.
    private final Deque<Second> seconds = new ArrayDeque<>();

    private final AtomicLong sampled = new AtomicLong();

    LoadHistory(Env env) {
        this.env = env;
        // Samples fall on whole seconds, when the node wakes for its other loops.
        long wallMillis = env.clock().wallMillis();
        startNanos = env.clock().nanos() - wallMillis % 1000 * 1_000_000;
        startSecond = wallMillis / 1000;
        env.network().serve(NodeLoad.SERVICE, (_, count) -> own(count));
        sampledTotals = totals();
        sampler = new Periodic(env, "load-history").start(this::nanosToNextSample, this::sample);
    }

    /// When the newest sample ended, in seconds since 1970, counted from the wall clock at the start.
    long newestSecond() {
        return startSecond + sampled.get();
    }

    /// Asks the nodes at once. Those that do not answer within a second are left out.
    Map<NodeId, NodeLoad> of(List<NodeId> nodes, int count) {
        return new Broadcast<>(env, NodeLoad.SERVICE, CALL_NANOS).ask(nodes, count);
    }

    void close() {
        sampler.stop();
    }

    private NodeLoad own(int count) {
        return new NodeLoad(
                env.metrics().snapshot().getOrDefault("quorate_pgwire_connections_open", 0L),
                newest(count));
    }

    private synchronized List<Second> newest(int count) {
        return seconds.stream().limit(count).toList();
    }

    /// After a pause of the process, the missed samples follow at once and are empty.
    private long nanosToNextSample() {
        return startNanos + (sampled.get() + 1) * SECOND_NANOS - env.clock().nanos();
    }

    private void sample() {
        try {
            Second now = totals();
            add(now.minus(sampledTotals));
            sampledTotals = now;
        } finally {
            // A failed sample uses up its second too, or the next would be due at once.
            sampled.incrementAndGet();
        }
    }

    private synchronized void add(Second second) {
        seconds.addFirst(second);
        if (seconds.size() > SECONDS_MAX) {
            seconds.removeLast();
        }
    }

    private Second totals() {
        return new Second(
                env.metrics().latency("quorate_sql_statement_seconds").counts(),
                env.metrics().counter("quorate_sql_statement_errors_total").sum());
    }
}
