package io.quorate.region.admission;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.internal.Deadline;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.replica.RegionReplica;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Admits the requests that bring new data to the regions that a store leads. Commits go at the pace of a majority. Bulk
/// writes queue apart, and go at the pace of the slowest live replica.
public final class WriteAdmission {
    public static final long ROUND_NANOS = 500_000_000L;

    /// The reply to a bulk write whose turn has not come. The region works, so the sender does not count the time.
    public static final RegionError THROTTLED =
            new RegionError.ServerBusy("bulk writes are waiting for their turn");

    /// A request that would wait for longer is sent back, before its sender takes it for lost.
    private static final long WAIT_NANOS = 1_000_000_000L;

    /// Bounds of a follower's window. With the running writes it stays below the 64 MiB of log that are kept for it.
    private static final long WINDOW_BYTES_MIN = 16 << 20;

    private static final long WINDOW_BYTES_MAX = 32 << 20;
    private static final long WINDOW_BYTES_PER_PROCESSOR = 4 << 20;
    private static final long RUNNING_BYTES_PER_PROCESSOR = 7 << 20;

    private final Env env;
    private final RaftStore groups;
    private final Backlogs backlogs;
    private final Pacer smallCommits;
    private final Pacer largeCommits;
    private final Pacer bulkWrites;
    private final BulkQueue queue;
    private final FlowControl flow;

    /// @param backlog of this store's engine
    public WriteAdmission(Env env, RaftStore groups, DoubleSupplier backlog) {
        this.env = env;
        this.groups = groups;
        int processors = env.resourceUse().processors();
        backlogs = new Backlogs(env, backlog);
        smallCommits = new Pacer(env);
        largeCommits = new Pacer(env);
        bulkWrites = new Pacer(env);
        queue =
                new BulkQueue(
                        env,
                        Math.max(2, processors) * RUNNING_BYTES_PER_PROCESSOR,
                        Math.clamp(
                                processors * WINDOW_BYTES_PER_PROCESSOR,
                                WINDOW_BYTES_MIN,
                                WINDOW_BYTES_MAX));
        flow = new FlowControl(env, queue, groups.writeLimiter().bulk());
        env.metrics()
                .gauge(
                        "quorate_region_bulk_share_percent",
                        () -> Math.round(100 * (1 - backlog.getAsDouble())));
    }

    public void start(Function<RegionId, @Nullable RegionReplica> replicas) {
        backlogs.listen();
        flow.serve(replicas);
    }

    public void stop() {
        flow.stop();
    }

    /// Called every [#ROUND_NANOS].
    public void round(Supplier<List<NodeId>> nodes) {
        backlogs.announce(nodes);
    }

    /// Runs a write when its turn comes, or refuses it as busy.
    public RegionReply run(WriteCost cost, RegionDescriptor region, Supplier<RegionReply> write) {
        if (cost.isBulk()) {
            return runBulk(cost, region, write);
        }
        Pacer pacer = cost.isSmall() ? smallCommits : largeCommits;
        if (!pacer.admit(cost.bytes(), backlogs.ofMajority(region.replicas()), WAIT_NANOS)) {
            return new RegionError.ServerBusy("writes are slowed down for compaction");
        }
        return write.get();
    }

    /// Whether a write may go on without [#run], because it would not wait there.
    public boolean admitsAtOnce(WriteCost cost, RegionDescriptor region) {
        return !cost.isBulk() && backlogs.ofMajority(region.replicas()) == 0;
    }

    private RegionReply runBulk(
            WriteCost cost, RegionDescriptor region, Supplier<RegionReply> write) {
        long waitNanos = WAIT_NANOS + cost.extraNanos() / 4;
        BulkQueue.Write queued =
                new BulkQueue.Write(region, cost.bytes(), env.clock().nanos() + waitNanos);
        if (!queue.enter(queued)) {
            return THROTTLED;
        }
        try {
            Deadline paced = Deadline.exactlyIn(env, waitNanos / 2);
            if (!bulkWrites.admit(cost.bytes(), backlogs.ofAll(region.replicas()), waitNanos / 2)) {
                return THROTTLED;
            }
            groups.writeLimiter().bulk().await(paced.leftNanos());
            RegionReply reply = write.get();
            charge(region, cost.bytes(), reply);
            return reply;
        } finally {
            queue.leave(queued);
        }
    }

    private void charge(RegionDescriptor region, long bytes, RegionReply reply) {
        RaftGroup group = groups.group(region.id().group());
        if (group == null) {
            return;
        }
        for (NodeId store : region.replicas()) {
            if (reply instanceof RegionError.Undetermined
                    || (reply instanceof RegionReply.Answer && !store.equals(env.node()))) {
                flow.charge(group, store, bytes);
            }
        }
    }
}
