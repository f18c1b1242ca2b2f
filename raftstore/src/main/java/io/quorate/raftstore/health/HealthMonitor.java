package io.quorate.raftstore.health;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import io.quorate.raftstore.internal.ClusterHealth.Vitals;
import io.quorate.raftstore.internal.HealthModel;
import io.quorate.raftstore.log.TimedDisk;
import io.quorate.raftstore.placement.report.Greeting;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Measures and judges this node once a second, and halts it when its disk has stalled while those of a majority work. Without
/// such a majority no node could take over, so it waits for its disk. The cause of the halt is an [InterruptedIOException].
///
/// It has a platform thread, so that a queue of virtual threads is no pause. That thread neither uses the disk nor logs:
/// the log may be a file on the same disk.
public final class HealthMonitor implements HealthModel {
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(20);
    private static final long ROUND_NANOS = 1_000_000_000L;

    /// The waits of one round. They are uneven, so that they do not fall into step with periodic pauses.
    private static final List<Integer> TICK_MILLIS = List.of(170, 230, 190, 260, 150);

    private final Env env;
    private final Supplier<TimedDisk.Totals> disk;
    private final Judge judge = new Judge();
    private final HealthEvents events;
    private final Promise<Boolean> stopped = new Promise<>();
    private final Tasks.Task task;

    private volatile Verdict verdict = Verdict.NONE;
    private volatile Duration stallTimeout = STALL_TIMEOUT;
    private volatile @Nullable Heartbeats heartbeats;
    private volatile @Nullable Clocks clocks;
    private volatile List<ClusterHealth.Foreign> foreign = List.of();
    private volatile Consumer<Set<NodeId>> unresponsive = _ -> {};

    /// Starts the thread.
    public HealthMonitor(Env env, Supplier<TimedDisk.Totals> disk) {
        this.env = env;
        this.disk = disk;
        events = new HealthEvents(env);
        registerGauges();
        task = env.tasks().startLoop("health", this::run);
    }

    /// Begins to answer heartbeats, and to compare this node with the other members. Once.
    public Heartbeats join(
            NodeDirectory directory, PlacementConfig config, Supplier<Greeting.Stats> stats) {
        Heartbeats joined = new Heartbeats(env, this, directory, config, stats);
        heartbeats = joined;
        return joined;
    }

    /// As [io.quorate.raftstore.RaftStore#clusterHealth].
    public ClusterHealth view() {
        Heartbeats joined = heartbeats;
        return joined == null ? ClusterHealth.EMPTY : joined.view().withForeign(foreign);
    }

    /// As [io.quorate.raftstore.RaftStore#probeHealth].
    public ClusterHealth probe() {
        Heartbeats joined = heartbeats;
        return joined == null ? ClusterHealth.EMPTY : joined.probe().withForeign(foreign);
    }

    /// Has the clocks compared that the heartbeats have read.
    public void compareClocks() {
        Clocks listener = clocks;
        if (listener != null) {
            listener.compare();
        }
    }

    public boolean isDiskStalled() {
        return verdict.has(Fault.STALLED_DISK);
    }

    @Override
    public Set<NodeId> healthyWithin(long roundTripMicros) {
        Heartbeats joined = heartbeats;
        return joined == null ? Set.of() : joined.healthyWithin(roundTripMicros);
    }

    @Override
    public void haltAfterStall(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException(
                    "a stall timeout is zero or positive, not " + timeout);
        }
        stallTimeout = timeout;
    }

    @Override
    public void onUnresponsive(Consumer<Set<NodeId>> listener) {
        unresponsive = listener;
    }

    @Override
    public void onClocks(@Nullable Clocks listener) {
        clocks = listener;
    }

    @Override
    public void noteForeign(List<ClusterHealth.Foreign> found) {
        foreign = found;
    }

    public void stop() {
        if (stopped.complete(true)) {
            task.join();
        }
    }

    Verdict verdict() {
        return verdict;
    }

    @Nullable Clocks clocks() {
        return clocks;
    }

    void tellUnresponsive(Set<NodeId> nodes) {
        if (!nodes.isEmpty()) {
            unresponsive.accept(nodes);
        }
    }

    private void run() {
        VitalsMeter meter = new VitalsMeter(disk.get());
        for (int tick = 0; true; tick = (tick + 1) % TICK_MILLIS.size()) {
            long plannedNanos = TICK_MILLIS.get(tick) * 1_000_000L;
            long beganNanos = env.clock().nanos();
            if (stopped.await(env, plannedNanos) != null) {
                return;
            }
            long elapsedNanos = env.clock().nanos() - beganNanos;
            env.tasks().attempt("health", () -> tick(meter, plannedNanos, elapsedNanos));
        }
    }

    private void tick(VitalsMeter meter, long plannedNanos, long elapsedNanos) {
        meter.tick(plannedNanos, elapsedNanos, disk.get());
        Duration timeout = stallTimeout;
        if (timeout.isPositive()
                && verdict.handicap() == Fault.STALLED_DISK
                && Duration.ofNanos(meter.pendingNanos()).compareTo(timeout) >= 0) {
            stopped.complete(true);
            env.halt(
                    "the disk has stalled",
                    new InterruptedIOException(
                            "the disk has stalled: a write to the Raft log has not returned for "
                                    + timeout.toSeconds()
                                    + " s"));
        } else if (meter.roundNanos() >= ROUND_NANOS) {
            round(meter.endRound());
        }
    }

    private void round(Vitals vitals) {
        Heartbeats joined = heartbeats;
        Verdict before = verdict;
        if (joined == null) {
            verdict = judge.round(new Figures(vitals, 0, 0, 0, 0), List.of(), 1, false);
        } else {
            SortedMap<NodeId, Report> reports = joined.reports();
            List<Figures> others =
                    reports.values().stream().map(report -> report.verdict().figures()).toList();
            verdict =
                    judge.round(
                            joined.figures(vitals, reports),
                            others,
                            joined.members(),
                            joined.isBusy());
            events.notePeers(reports);
            if (verdict.handicap() != before.handicap()) {
                // A scheduler that did not know would send the leaders back.
                joined.announce();
            }
        }
        events.noteOwn(before, verdict, stallTimeout, this::view);
        Clocks listener = clocks;
        if (listener != null && joined == null) {
            Priority.SYSTEM.start(env.tasks(), "clocks", listener::poll);
        }
    }

    private void registerGauges() {
        env.metrics().gauge("quorate_raftstore_disk_sync_micros", () -> vitals().syncMicros());
        env.metrics()
                .gauge(
                        "quorate_raftstore_disk_pending_sync_millis",
                        () -> vitals().pendingSyncMillis());
        env.metrics().gauge("quorate_raftstore_pause_millis", () -> vitals().pauseMillis());
        env.metrics()
                .gauge(
                        "quorate_raftstore_majority_round_trip_micros",
                        () -> verdict.figures().majorityMicros());
        env.metrics().gauge("quorate_raftstore_disk_slow", () -> flag(Fault.SLOW_DISK));
        env.metrics().gauge("quorate_raftstore_disk_stalled", () -> flag(Fault.STALLED_DISK));
        env.metrics().gauge("quorate_raftstore_pausing", () -> flag(Fault.PAUSES));
        env.metrics()
                .gauge("quorate_raftstore_worse_off", () -> verdict.handicap() == null ? 0 : 1);
        env.metrics()
                .gauge(
                        "quorate_raftstore_broken_links_count",
                        () -> verdict.figures().brokenLinks());
    }

    private Vitals vitals() {
        return verdict.figures().vitals();
    }

    private long flag(Fault fault) {
        return verdict.has(fault) ? 1 : 0;
    }
}
