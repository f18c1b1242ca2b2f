package io.quorate.server.monitor;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.internal.health.HealthJudgement;
import io.quorate.raftstore.internal.health.HealthReport;
import io.quorate.tso.api.ClusterNodes;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The judgement of the cluster's health as gauges, for alerts.
///
/// A survey visits every group on every node. So only the live node with the lowest id has these
/// gauges, and only while it is scraped. A scrape never waits: it starts the next survey, and gets
/// the result of the last.
final class HealthGauges {
    private static final long REFRESH_NANOS = 5_000_000_000L;

    /// Prometheus also drops a sample after five minutes.
    private static final long VALID_NANOS = 300_000_000_000L;

    private final Env env;
    private final ClusterNodes nodes;
    private final Supplier<HealthJudgement> survey;
    private final Cancellation closing = new Cancellation();
    private final AtomicBoolean isSurveying = new AtomicBoolean();
    private volatile @Nullable Sample last;

    private record Sample(long nanos, Map<String, Long> gauges) {}

    HealthGauges(Env env, ClusterNodes nodes, Supplier<HealthJudgement> survey) {
        this.env = env;
        this.nodes = nodes;
        this.survey = survey;
    }

    /// Returns the gauges by name; none if another node has them, or before the first survey ends.
    Map<String, Long> scrape() {
        if (nodes.status().stream()
                .filter(status -> status.liveness() == Liveness.LIVE)
                .anyMatch(status -> status.node().id().compareTo(env.node()) < 0)) {
            last = null;
            return Map.of();
        }
        Sample sample = last;
        long ageNanos = sample == null ? Long.MAX_VALUE : env.clock().nanos() - sample.nanos();
        if (ageNanos > REFRESH_NANOS && isSurveying.compareAndSet(false, true)) {
            env.tasks().start("health-gauges", () -> closing.run(env, this::refresh));
        }
        return sample == null || ageNanos > VALID_NANOS ? Map.of() : sample.gauges();
    }

    void close() {
        closing.cancel("the node is stopping");
    }

    private void refresh() {
        try {
            HealthJudgement judgement = survey.get();
            HealthReport report = judgement.report();
            long level =
                    switch (report.level()) {
                        case HEALTHY -> 0;
                        case DEGRADED -> 1;
                        case UNAVAILABLE -> 2;
                    };
            last =
                    new Sample(
                            env.clock().nanos(),
                            Map.of(
                                    "quorate_server_cluster_health",
                                    level,
                                    "quorate_server_cluster_spare_nodes_count",
                                    (long) report.spareNodes(),
                                    "quorate_server_cluster_critical_zones_count",
                                    judgement.criticalZones()));
        } finally {
            isSurveying.set(false);
        }
    }
}
