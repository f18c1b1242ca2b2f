package io.quorate.tso.clock;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.event.Events;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.internal.HealthModel;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.internal.ClockOffsets;
import io.quorate.tso.oracle.ClockReading;
import io.quorate.tso.oracle.ClockReading.Source;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the other nodes' wall clocks, as heartbeats or probes read them. The cluster's wall time is the latest that a majority of all members
/// has reached, which is the median if all are heard. So a minority of wrong clocks never moves the time ahead, whoever is
/// heard first: timestamps cannot go back.
///
/// Readings are carried forward by this node's monotonic clock, so a step of its own wall clock changes none.
public final class PeerClocks implements HealthModel.Clocks {
    private static final Logger log = LoggerFactory.getLogger(PeerClocks.class);

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long INTERVAL_NANOS = 1_000 * NANOS_PER_MILLI;
    private static final long ROUND_TRIP_NANOS_MAX = 500 * NANOS_PER_MILLI;
    private static final long READING_LIFE_NANOS = 30_000 * NANOS_PER_MILLI;
    private static final long AWAIT_POLL_NANOS = 5 * NANOS_PER_MILLI;
    private static final long AWAIT_NANOS = 300 * NANOS_PER_MILLI;

    /// This close to the median, the local clock is used: it is the more precise one.
    private static final long LOCAL_OFFSET_MILLIS_MAX = 100;

    private static final long WARNING_OFFSET_MILLIS = 500;

    private final Env env;
    private final NodeDirectory directory;
    private final Map<NodeId, Reading> readings = new ConcurrentSkipListMap<>();

    /// Nodes whose offset was logged and has not ended.
    private final Set<NodeId> warned = new ConcurrentSkipListSet<>();

    private volatile Supplier<@Nullable Long> oracleOffset = () -> null;

    /// Null while too few nodes are heard, and in a cluster of one.
    private volatile @Nullable ClockReading median;

    private record Reading(long nanos, long wallMillis, @Nullable Long oracleOffsetMillis) {}

    public PeerClocks(Env env, NodeDirectory directory) {
        this.env = env;
        this.directory = directory;
    }

    /// @param oracleOffsetMillis by how much the oracle is ahead of the wall time; null unless this node leads it
    public void start(Supplier<@Nullable Long> oracleOffsetMillis) {
        oracleOffset = oracleOffsetMillis;
        env.network().listen(ClockProbe.TOPIC, this::receive);
        env.metrics()
                .gauge(
                        "quorate_tso_clock_offset_millis",
                        () -> env.clock().wallMillis() - now().wallMillis());
        env.metrics().gauge("quorate_tso_wall_time_millis", () -> env.clock().wallMillis());
        poll();
    }

    /// The cluster's wall time, as well as it is known.
    public ClockReading now() {
        long nanos = env.clock().nanos();
        long local = env.clock().wallMillis();
        ClockReading known = median;
        if (known == null) {
            boolean isAlone = directory.members().size() == 1;
            return new ClockReading(nanos, local, isAlone ? Source.MAJORITY : Source.LOCAL);
        }
        long millis = known.wallMillis() + (nanos - known.nanos()) / NANOS_PER_MILLI;
        boolean isClose = Math.abs(local - millis) <= LOCAL_OFFSET_MILLIS_MAX;
        return new ClockReading(nanos, isClose ? local : millis, known.source());
    }

    /// Waits a moment for a majority's time, which a node that has just started does not know yet.
    public void awaitMajority() {
        if (now().source() == Source.MAJORITY) {
            return;
        }
        probe();
        long deadline = env.clock().nanos() + AWAIT_NANOS;
        while (now().source() != Source.MAJORITY && env.clock().nanos() - deadline < 0) {
            env.tasks().sleepNanos(AWAIT_POLL_NANOS);
        }
    }

    /// Of this node and those heard recently.
    public SortedMap<NodeId, ClockOffsets> offsets() {
        SortedMap<NodeId, ClockOffsets> offsets = new TreeMap<>();
        ClockReading now = now();
        clocks(now.nanos())
                .forEach((node, clock) ->
                        offsets.put(
                                node,
                                new ClockOffsets(
                                        clock.wallMillis() - now.wallMillis(),
                                        clock.oracleOffsetMillis())));
        return offsets;
    }

    @Override
    public @Nullable Long oracleOffsetMillis() {
        return oracleOffset.get();
    }

    @Override
    public void compare() {
        updateMedian();
        logOffsets();
    }

    @Override
    public void poll() {
        compare();
        probe();
    }

    @Override
    public void read(
            NodeId node, long roundTripNanos, long wallMillis, @Nullable Long oracleOffsetMillis) {
        if (roundTripNanos < 0 || roundTripNanos > ROUND_TRIP_NANOS_MAX) {
            return;
        }
        // That clock was read during the round trip. Of the times that it may show now, take the
        // one nearest to ours, so that latency is no offset.
        long latest = wallMillis + Math.ceilDiv(roundTripNanos, NANOS_PER_MILLI);
        long millis = Math.clamp(env.clock().wallMillis(), wallMillis, latest);
        readings.put(node, new Reading(env.clock().nanos(), millis, oracleOffsetMillis));
        // A reading that confirms the median waits for the next round.
        ClockReading now = now();
        if (now.source() != Source.MAJORITY
                || Math.abs(millis - now.wallMillis()) > LOCAL_OFFSET_MILLIS_MAX) {
            updateMedian();
        }
    }

    private void probe() {
        for (NodeId node : directory.members()) {
            if (!node.equals(env.node())) {
                send(node, new ClockProbe.Request(env.clock().nanos()));
            }
        }
    }

    private void send(NodeId to, ClockProbe probe) {
        Priority.SYSTEM.run(() -> env.network().send(to, ClockProbe.TOPIC, probe));
    }

    private void receive(NodeId from, ClockProbe probe) {
        long nanos = env.clock().nanos();
        long local = env.clock().wallMillis();
        switch (probe) {
            case ClockProbe.Request(long sentNanos) ->
                    send(from, new ClockProbe.Reply(sentNanos, local, oracleOffset.get()));
            case ClockProbe.Reply(long sentNanos, long wallMillis, Long oracleOffsetMillis) ->
                    read(from, nanos - sentNanos, wallMillis, oracleOffsetMillis);
        }
    }

    /// Threads may race here: each result is recent.
    private void updateMedian() {
        long nanos = env.clock().nanos();
        List<Long> times =
                clocks(nanos).values().stream().map(Reading::wallMillis).sorted().toList();
        int majority = directory.members().size() / 2 + 1;
        if (times.size() < Math.max(2, majority)) {
            median = null;
            return;
        }
        long middle = times.get(times.size() - majority);
        long agreeing =
                times.stream()
                        .filter(time -> Math.abs(time - middle) <= ClockHistory.TOLERANCE_MILLIS)
                        .count();
        Source source = agreeing >= majority ? Source.MAJORITY : Source.DISPUTED;
        median = new ClockReading(nanos, middle, source);
    }

    /// What the members' clocks show at that moment.
    private SortedMap<NodeId, Reading> clocks(long nanos) {
        SortedMap<NodeId, Reading> clocks = new TreeMap<>();
        clocks.put(env.node(), new Reading(nanos, env.clock().wallMillis(), oracleOffset.get()));
        for (NodeId node : directory.members()) {
            Reading last = readings.get(node);
            if (last != null && nanos - last.nanos() <= READING_LIFE_NANOS) {
                long age = nanos - last.nanos();
                clocks.put(
                        node,
                        new Reading(
                                nanos,
                                last.wallMillis() + age / NANOS_PER_MILLI,
                                age <= 3 * INTERVAL_NANOS ? last.oracleOffsetMillis() : null));
            }
        }
        return clocks;
    }

    private void logOffsets() {
        offsets()
                .forEach((node, offsets) -> {
                    long millis = offsets.clockMillis();
                    if (Math.abs(millis) > WARNING_OFFSET_MILLIS && warned.add(node)) {
                        log.warn(
                                "a node's clock differs from the cluster's, and so does now() there"
                                        + " node={} offset_ms={}",
                                node,
                                millis);
                        Events.warning(
                                env,
                                "clock",
                                "the clock of node %d is off by %d ms"
                                        .formatted(node.value(), millis));
                    } else if (Math.abs(millis) <= WARNING_OFFSET_MILLIS / 2
                            && warned.remove(node)) {
                        log.info("a node's clock agrees with the cluster's again node={}", node);
                    }
                });
    }
}
