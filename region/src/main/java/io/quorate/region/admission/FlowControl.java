package io.quorate.region.admission;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.common.internal.Deadline;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.internal.DiskWriteLimiter;
import io.quorate.region.api.RegionId;
import io.quorate.region.replica.RegionReplica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Charges each bulk write to the region's replicas until they have applied it. A replica that is unreachable or makes no
/// progress is exempt until it advances again.
final class FlowControl {
    private static final long POLL_NANOS = 1_000_000_000L;
    private static final long CALL_NANOS = 3 * POLL_NANOS;
    private static final long RETRY_NANOS = 20_000_000L;
    private static final long STALL_NANOS = 10_000_000_000L;

    /// An exemption is forgotten so long after the region's last bulk write.
    private static final long IDLE_NANOS = 30_000_000_000L;

    private final Env env;
    private final BulkQueue queue;
    private final DiskWriteLimiter.Account files;
    private final Cancellation stopping = new Cancellation();
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`, as are the fields of its values.
    private final Map<Target, Tracker> trackers = new HashMap<>();

    private record Target(RegionId region, NodeId store) {}

    private record Charge(long index, long bytes) {}

    FlowControl(Env env, BulkQueue queue, DiskWriteLimiter.Account files) {
        this.env = env;
        this.queue = queue;
        this.files = files;
    }

    void serve(Function<RegionId, @Nullable RegionReplica> replicas) {
        env.network()
                .serve(
                        AppliedRequest.SERVICE,
                        (_, request) -> {
                            Deadline reply = Deadline.exactlyIn(env, CALL_NANOS - POLL_NANOS);
                            RegionReplica replica = replicas.apply(request.region());
                            if (replica != null
                                    && replica.stateMachine().appliedIndex() < request.index()) {
                                replica.catchUp(POLL_NANOS);
                            }
                            long applied =
                                    replica == null ? 0 : replica.stateMachine().appliedIndex();
                            // The reply lets the leader send more, so it waits for this disk's
                            // limit.
                            files.await(reply.leftNanos());
                            return new AppliedRequest.Reply(applied, false);
                        });
    }

    void stop() {
        stopping.cancel("the store is closing");
    }

    /// Charges a write that is in the group's log to one of its members.
    void charge(RaftGroup group, NodeId store, long bytes) {
        Target target = new Target(new RegionId(group.id().value()), store);
        lock.lock();
        try {
            Tracker tracker = trackers.computeIfAbsent(target, _ -> startTracker(target, group));
            tracker.writtenNanos = env.clock().nanos();
            if (!tracker.isExempt) {
                tracker.charges.add(new Charge(group.status().lastIndex(), bytes));
                queue.addUnapplied(store, bytes);
            }
        } finally {
            lock.unlock();
        }
    }

    private Tracker startTracker(Target target, RaftGroup group) {
        Tracker tracker = new Tracker(target, group);
        env.tasks().start("region-flow", () -> stopping.run(env, tracker::run));
        return tracker;
    }

    /// Polls one replica until it has applied all that it was charged.
    private final class Tracker {
        private final Target target;
        private final RaftGroup group;
        private final Deque<Charge> charges = new ArrayDeque<>();
        private long writtenNanos;
        private boolean isExempt;

        Tracker(Target target, RaftGroup group) {
            this.target = target;
            this.group = group;
        }

        void run() {
            long applied = 0;
            long advancedNanos = env.clock().nanos();
            boolean isStalled = false;
            for (AppliedRequest request = next(0, false);
                    request != null;
                    request = next(applied, isStalled)) {
                if (isStalled) {
                    Cancellation.sleep(env, POLL_NANOS);
                }
                AppliedRequest.Reply reply = ask(request);
                if (reply != null && reply.index() > applied) {
                    applied = reply.index();
                    advancedNanos = env.clock().nanos();
                    isStalled = false;
                } else {
                    // A learner may wait minutes for its snapshot, and the log is kept for it.
                    isStalled |=
                            reply == null
                                    || (applied == 0
                                            && !group.status().voters().contains(target.store()))
                                    || env.clock().nanos() - advancedNanos
                                            >= Slack.stretch(env, STALL_NANOS);
                    Cancellation.sleep(env, RETRY_NANOS);
                }
            }
        }

        private AppliedRequest.@Nullable Reply ask(AppliedRequest request) {
            if (!(env.network().call(target.store(), AppliedRequest.SERVICE, request, CALL_NANOS)
                    instanceof
                    CallResult.Answered<AppliedRequest.Reply>(AppliedRequest.Reply reply))) {
                return null;
            }
            return reply;
        }

        /// Releases what is no longer waited for, and returns the next question; null ends the tracker.
        private @Nullable AppliedRequest next(long applied, boolean isStalled) {
            GroupStatus status = group.status();
            boolean isOver =
                    stopping.isCancelled()
                            || !status.leading()
                            || !status.members().contains(target.store());
            lock.lock();
            try {
                isExempt = isStalled;
                while (!charges.isEmpty()
                        && (isOver || isExempt || charges.getFirst().index() <= applied)) {
                    queue.addUnapplied(target.store(), -charges.removeFirst().bytes());
                }
                if (!charges.isEmpty()) {
                    return new AppliedRequest(target.region(), charges.getFirst().index());
                }
                if (isExempt && !isOver && env.clock().nanos() - writtenNanos < IDLE_NANOS) {
                    return new AppliedRequest(target.region(), 0);
                }
                trackers.remove(target);
                return null;
            } finally {
                lock.unlock();
            }
        }
    }
}
