package io.quorate.raftstore.placement;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.internal.CopyProgress;
import io.quorate.raftstore.placement.scheduler.ClusterState;
import io.quorate.raftstore.placement.scheduler.Operator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Follows each node's [CopyBacklog] over the coordinator's plans, and derives its [CopyProgress]. A new coordinator begins at
/// 0 %. The coordinator's thread writes, and any thread reads.
final class CopyMeter {
    private static final double NANOS_PER_SECOND = 1e9;

    /// The measured rate begins with this time at the configured rate, since a copy counts only when it is complete.
    private static final double ASSUMED_SECONDS = 5;

    /// A backlog that returns within this time continues its run.
    private static final long PAUSE_NANOS_MAX = 10_000_000_000L;

    private final Env env;
    private final LongSupplier bytesPerSecond;
    private volatile Map<NodeId, Run> runs = Map.of();

    /// @param bytes the largest backlog so far
    /// @param bytesLeft 0 during a pause
    /// @param seenNanos when there last was a backlog
    private record Run(
            boolean isLeaving, long beganNanos, long bytes, long bytesLeft, long seenNanos) {
        Run withBacklog(long left, long nanos) {
            return new Run(isLeaving, beganNanos, Math.max(bytes, left), left, nanos);
        }
    }

    /// @param bytesPerSecond gives the limit of one sender of snapshots
    CopyMeter(Env env, LongSupplier bytesPerSecond) {
        this.env = env;
        this.bytesPerSecond = bytesPerSecond;
    }

    /// @param state with the reports of all live nodes
    void update(ClusterState state, List<Operator> planned) {
        long now = env.clock().nanos();
        SortedMap<NodeId, Run> next = new TreeMap<>();
        runs.forEach((node, run) -> {
            long seenNanos = run.bytesLeft() > 0 ? now : run.seenNanos();
            if (now - seenNanos <= PAUSE_NANOS_MAX) {
                next.put(node, run.withBacklog(0, seenNanos));
            }
        });
        CopyBacklog.of(state, planned)
                .forEach((node, left) -> {
                    boolean isLeaving =
                            state.roster().sightOf(node).record().state()
                                    == NodeRecord.State.DECOMMISSIONING;
                    Run run = next.get(node);
                    next.put(
                            node,
                            run != null && run.isLeaving() == isLeaving
                                    ? run.withBacklog(left, now)
                                    : new Run(isLeaving, now, left, left, now));
                });
        runs = next;
    }

    /// Forgets all runs, because another node coordinates.
    void clear() {
        runs = Map.of();
    }

    List<CopyProgress> progress() {
        List<CopyProgress> all = new ArrayList<>();
        runs.forEach((node, run) -> {
            if (run.bytesLeft() > 0) {
                all.add(progressOf(node, run));
            }
        });
        return all;
    }

    private CopyProgress progressOf(NodeId node, Run run) {
        long doneBytes = run.bytes() - run.bytesLeft();
        double seconds = (double) (env.clock().nanos() - run.beganNanos()) / NANOS_PER_SECOND;
        double rate =
                ((double) doneBytes + ASSUMED_SECONDS * (double) bytesPerSecond.getAsLong())
                        / (seconds + ASSUMED_SECONDS);
        return new CopyProgress(
                node,
                run.isLeaving(),
                (int) (100 * doneBytes / run.bytes()),
                run.bytesLeft(),
                (long) Math.ceil((double) run.bytesLeft() / rate));
    }
}
