package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.region.codec.ReadIndexRequest;
import io.quorate.region.replica.Deadline;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.route.RegionServices;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a timestamp at which all replicas of a store can be read without another node.
///
/// Each round draws a timestamp and gets read indexes for it, in one call per leading store; nothing is written to a
/// log. The timestamp is offered a round later, when the transactions that held locks then have usually ended.
final class TimestampCloser {
    static final long ROUND_NANOS = 1_000_000_000L;

    private static final Logger log = LoggerFactory.getLogger(TimestampCloser.class);
    private static final long CALL_NANOS = 1_000_000_000L;
    private static final int SPANS_MAX = 4_096;

    private final Env env;
    private final TimestampOracle oracle;
    private final Map<RegionId, RegionReplica> replicas;

    /// Owned by the thread that calls [#round].
    private @Nullable Drawn previous;

    private volatile @Nullable Drawn offered;

    /// @param askedNanos before it was drawn, by the clock that goes on while the machine is suspended
    private record Drawn(Timestamp timestamp, long askedNanos) {}

    TimestampCloser(Env env, TimestampOracle oracle, Map<RegionId, RegionReplica> replicas) {
        this.env = env;
        this.oracle = oracle;
        this.replicas = replicas;
        env.metrics()
                .gauge(
                        "quorate_region_stale_lag_millis",
                        () -> {
                            StaleSnapshot snapshot = snapshot();
                            return snapshot == null ? -1 : snapshot.lagNanos() / 1_000_000;
                        });
    }

    @Nullable StaleSnapshot snapshot() {
        Drawn drawn = offered;
        return drawn == null
                ? null
                : new StaleSnapshot(
                        drawn.timestamp(), env.clock().bootNanos() - drawn.askedNanos());
    }

    /// The leader's side, also of single follower reads.
    List<Long> readIndexes(ReadIndexRequest request) {
        Deadline deadline = Deadline.in(env, CALL_NANOS / 2);
        List<Long> indexes = new ArrayList<>();
        for (ReadIndexRequest.Span span : request.spans()) {
            RegionReplica replica = replicas.get(span.header().region());
            indexes.add(replica == null ? 0 : replica.readIndex(span, request.read(), deadline));
        }
        return indexes;
    }

    void round() {
        Drawn now;
        try {
            long askedNanos = env.clock().bootNanos();
            now = new Drawn(oracle.next(), askedNanos);
        } catch (QuorateException unreachable) {
            log.debug("no timestamp to close why={}", unreachable.message());
            return;
        }
        List<RegionReplica> filled =
                replicas.values().stream()
                        .filter(each -> !each.descriptor().range().isEmpty())
                        .toList();
        Map<NodeId, List<RegionReplica>> byLeader = new TreeMap<>();
        for (RegionReplica replica : filled) {
            NodeId leader = replica.leader();
            if (leader != null) {
                byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(replica);
            }
        }
        byLeader.forEach((leader, led) -> {
            for (int from = 0; from < led.size(); from += SPANS_MAX) {
                close(
                        leader,
                        led.subList(from, Math.min(led.size(), from + SPANS_MAX)),
                        now.timestamp());
            }
        });
        Drawn candidate = previous;
        if (candidate != null
                && filled.stream()
                        .noneMatch(each -> each.closed().get().isBefore(candidate.timestamp()))) {
            offered = candidate;
        }
        previous = now;
    }

    private void close(NodeId leader, List<RegionReplica> led, Timestamp timestamp) {
        ReadIndexRequest request =
                new ReadIndexRequest(
                        timestamp,
                        led.stream()
                                .map(RegionReplica::descriptor)
                                .map(region ->
                                        new ReadIndexRequest.Span(
                                                new RegionHeader(region.id(), region.epoch()),
                                                KeyRange.ALL))
                                .toList());
        if (env.network().call(leader, RegionServices.READ_INDEX, request, CALL_NANOS)
                instanceof CallResult.Answered<List<Long>>(List<Long> indexes)) {
            for (int i = 0; i < led.size(); i++) {
                if (indexes.get(i) > 0) {
                    led.get(i).closed().closeAt(timestamp, indexes.get(i));
                }
            }
        }
    }
}
