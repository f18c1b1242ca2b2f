package io.quorate.region;

import static io.quorate.region.RegionLeaders.headerOf;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionStatus;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.merge.MergeState;
import io.quorate.region.merge.MergeStep;
import io.quorate.region.merge.ReshapeRequest;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.tso.api.TimestampOracle;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A store's part in the [merge protocol][io.quorate.region.merge]: as the leader of a target, and as the holder of
/// replicas. For any thread.
final class Merges {
    private static final Logger log = LoggerFactory.getLogger(Merges.class);
    private static final long STEP_NANOS = 2_000_000_000L;
    private static final long CATCH_UP_NANOS = 500_000_000L;

    private final Env env;
    private final StorageEngine engine;
    private final TimestampOracle oracle;
    private final Map<RegionId, RegionReplica> replicas;
    private final RegionLeaders leaders;
    private final LongAdder committed;
    private final LongAdder aborted;

    /// The targets that a thread of this store works on.
    private final Set<RegionId> active = ConcurrentHashMap.newKeySet();

    private final GroupFeed.Reader changes;

    /// The regions that may be in a merge. Owned by the thread that calls [#recover].
    private final SortedSet<RegionId> unsettled = new TreeSet<>();

    enum Outcome {
        MERGED,
        /// Some store is down, behind or busy. Nothing was begun.
        NOT_READY,
        ABORTED
    }

    /// @param replicas a live view
    Merges(ReplicaContext context, Map<RegionId, RegionReplica> replicas, RegionLeaders leaders) {
        changes = context.groups().changes().reader();
        env = context.env();
        engine = context.engine();
        oracle = context.oracle();
        this.replicas = replicas;
        this.leaders = leaders;
        committed = env.metrics().counter("quorate_region_merges_total");
        aborted = env.metrics().counter("quorate_region_aborted_merges_total");
    }

    /// Merges two neighbours with the same replicas, if they are still as described. The target is led here.
    Outcome merge(
            RegionReplica replica,
            RegionDescriptor target,
            RegionDescriptor source,
            NodeId sourceLeader) {
        if (!active.add(target.id())) {
            return Outcome.ABORTED;
        }
        try {
            // Not needed for safety: it spares the source a freeze that cannot end in a merge.
            if (!allConfirm(target, headerOf(source), false)) {
                return Outcome.NOT_READY;
            }
            if (tryMerge(replica, target, source, sourceLeader)) {
                committed.increment();
                log.info("merged region={} into={}", source.id(), target.id());
                return Outcome.MERGED;
            }
            abort(replica);
            return Outcome.ABORTED;
        } finally {
            active.remove(target.id());
        }
    }

    /// Aborts the merges that earlier leaders left, and those whose source could not be thawed at once.
    void recover() {
        changes.take().forEach(group -> unsettled.add(new RegionId(group.value())));
        for (Iterator<RegionId> each = unsettled.iterator(); each.hasNext(); ) {
            RegionId id = each.next();
            RegionReplica replica = replicas.get(id);
            if (replica == null || !replica.isLeading() || replica.mergeState().attempt() == null) {
                each.remove();
            } else if (active.add(id)) {
                try {
                    abort(replica);
                } finally {
                    active.remove(id);
                }
            }
        }
    }

    /// Answers [ReshapeRequest.Log].
    boolean log(ReshapeRequest.Log request) {
        RegionReplica replica = replicas.get(request.region().region());
        return replica != null && replica.log(request.region().epoch(), request.step(), STEP_NANOS);
    }

    /// Answers [ReshapeRequest.Confirm]. A merge costs a flush, which an engine that is behind cannot afford.
    boolean confirm(ReshapeRequest.Confirm request) {
        if (!holds(request.target(), false) || !holds(request.source(), request.isFrozen())) {
            return false;
        }
        if (request.isFrozen()) {
            engine.withoutWriteLimit(engine::flush);
            return true;
        }
        return engine.backlog() == 0;
    }

    private boolean tryMerge(
            RegionReplica replica,
            RegionDescriptor target,
            RegionDescriptor source,
            NodeId sourceLeader) {
        replica.log(target.epoch(), new MergeStep.Begin(source), STEP_NANOS);
        if (!new MergeState.Attempt(source, false).equals(replica.mergeState().attempt())) {
            return false;
        }
        MergeStep freeze = new MergeStep.Freeze(target.id(), target.epoch().version());
        RegionHeader frozen =
                new RegionHeader(
                        source.id(),
                        new RegionEpoch(
                                source.epoch().version() + 1, source.epoch().confVersion()));
        if (!leaders.ask(sourceLeader, new ReshapeRequest.Log(headerOf(source), freeze))
                || !allConfirm(target, frozen, true)) {
            return false;
        }
        try {
            replica.log(target.epoch(), new MergeStep.Commit(source, oracle.next()), STEP_NANOS);
        } catch (QuorateException noTimestamp) {
            log.info("merge is given up region={} why={}", source.id(), noTimestamp.message());
        }
        return replica.descriptor().range().contains(source.range().start());
    }

    /// Only the applied state counts: a commit whose fate is unknown may be ahead of the abort in the log.
    private void abort(RegionReplica replica) {
        RegionEpoch epoch = replica.descriptor().epoch();
        MergeState.Attempt attempt = replica.mergeState().attempt();
        if (attempt != null && !attempt.isAborted()) {
            replica.log(epoch, new MergeStep.Abort(attempt.source()), STEP_NANOS);
            attempt = replica.mergeState().attempt();
        }
        if (attempt != null
                && attempt.isAborted()
                && thaw(replica.descriptor().id(), attempt.source())
                && replica.log(epoch, new MergeStep.End(attempt.source()), STEP_NANOS)) {
            aborted.increment();
        }
    }

    private boolean thaw(RegionId target, RegionDescriptor source) {
        RegionStatus now;
        try {
            now = leaders.locate(source.range().start());
        } catch (QuorateException unknown) {
            log.info("region is thawed later region={} why={}", source.id(), unknown.message());
            return false;
        }
        if (!now.region().id().equals(source.id())) {
            // Merged into a region that was split off the target, or told by a store that lags.
            return now.region().epoch().version() > source.epoch().version();
        }
        return leaders.ask(
                now.leader(), new ReshapeRequest.Log(headerOf(source), new MergeStep.Thaw(target)));
    }

    private boolean allConfirm(RegionDescriptor target, RegionHeader source, boolean isFrozen) {
        ReshapeRequest request = new ReshapeRequest.Confirm(headerOf(target), source, isFrozen);
        AtomicInteger confirmed = new AtomicInteger();
        List<Tasks.Task> calls = new ArrayList<>();
        for (NodeId node : target.replicas()) {
            Runnable call = () -> confirmed.addAndGet(leaders.ask(node, request) ? 1 : 0);
            calls.add(env.tasks().start("confirm-merge", Cancellation.shared(env, call)));
        }
        calls.forEach(Tasks.Task::join);
        return confirmed.get() == target.replicas().size();
    }

    private boolean holds(RegionHeader region, boolean isFrozen) {
        RegionReplica replica = replicas.get(region.region());
        if (replica == null) {
            return false;
        }
        if (region.epoch().isAfter(replica.descriptor().epoch())) {
            replica.catchUp(CATCH_UP_NANOS);
        }
        return replica.descriptor().epoch().equals(region.epoch())
                && replica.mergeState().isFrozen() == isFrozen;
    }
}
