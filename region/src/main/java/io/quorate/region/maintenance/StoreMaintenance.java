package io.quorate.region.maintenance;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.internal.maintenance.MaintenanceRequest;
import io.quorate.region.internal.maintenance.MaintenanceRequest.Reply;
import io.quorate.region.internal.maintenance.MaintenanceRequest.Reply.Status;
import io.quorate.region.internal.maintenance.ReplicaCheck;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.RegionReplica.Checkpoint;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers [MaintenanceRequest]s. Checksums and compactions run on threads of their own, since they stay inside the engine
/// for long.
public final class StoreMaintenance {
    private static final Logger log = LoggerFactory.getLogger(StoreMaintenance.class);
    private static final long LOG_NANOS = 4_000_000_000L;
    private static final long POLL_NANOS = 1_000_000_000L;
    private static final long DROP_POLL_NANOS = 50_000_000L;

    /// A checksum that nobody has asked for so long is given up.
    private static final long ABANDONED_NANOS = 15_000_000_000L;

    /// Each holds a snapshot of the engine and a thread.
    private static final int COMPUTING_MAX = 8;

    /// A paced checksum rests so many times as long as it works.
    private static final int REST_SHARE = 9;

    private static final long REST_NANOS_MAX = 200_000_000L;
    private static final long RESIGN_PAUSE_NANOS = 1_000_000_000L;

    private final Env env;
    private final RaftStore groups;
    private final StorageEngine engine;
    private final Map<RegionId, RegionReplica> replicas;
    private final Map<Long, Job> jobs = new ConcurrentHashMap<>();
    private final AtomicInteger computing = new AtomicInteger();

    /// Completing one of these cancels a compaction.
    private final Set<Promise<Boolean>> compactions = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    /// @param replicas a live view
    public StoreMaintenance(
            Env env,
            RaftStore groups,
            StorageEngine engine,
            Map<RegionId, RegionReplica> replicas) {
        this.env = env;
        this.groups = groups;
        this.engine = engine;
        this.replicas = replicas;
        // An alert on its increase needs a sample from before the first mismatch.
        env.metrics().counter(ReplicaCheck.MISMATCHES);
    }

    public Reply handle(MaintenanceRequest request) {
        if (isClosed) {
            return doneIf(false);
        }
        return switch (request) {
            case MaintenanceRequest.Expect expect -> doneIf(expect(expect));
            case MaintenanceRequest.Log(RegionHeader header, long id) -> {
                RegionReplica replica = replicas.get(header.region());
                yield doneIf(replica != null && replica.logChecksum(header, id, LOG_NANOS));
            }
            case MaintenanceRequest.Collect(long id) -> collect(id);
            case MaintenanceRequest.Rebuild(RegionId region) -> doneIf(rebuild(region));
            case MaintenanceRequest.Compact(KeyRange range) -> compact(range);
        };
    }

    /// Begins to destroy a replica. A leader first hands over, because the followers of an idle group
    /// wait for it as long as its store is up.
    public void resignAndDrop(GroupId id) {
        RaftGroup group = groups.group(id);
        for (int tries = 0; group != null && group.status().leading() && !isClosed; tries++) {
            List<NodeId> voters = group.status().voters();
            NodeId heir = voters.get(tries % voters.size());
            if (!heir.equals(env.node())) {
                group.transferLeadership(heir);
            }
            env.tasks().sleepNanos(RESIGN_PAUSE_NANOS);
        }
        groups.drop(id);
    }

    /// Has the work under way end soon, so that the engine can close.
    public void close() {
        isClosed = true;
        compactions.forEach(cancelled -> cancelled.complete(true));
    }

    private boolean expect(MaintenanceRequest.Expect request) {
        jobs.values().stream().filter(Job::isAbandoned).forEach(Job::forget);
        RegionReplica replica = replicas.get(request.region());
        if (replica == null) {
            return false;
        }
        Job job = new Job(replica, request);
        if (jobs.putIfAbsent(request.id(), job) == null) {
            replica.expectChecksum(request.id(), job::start);
        }
        return true;
    }

    private Reply collect(long id) {
        Job job = jobs.get(id);
        if (job == null) {
            return doneIf(false);
        }
        job.askedNanos = env.clock().nanos();
        Reply reply = job.result.await(env, POLL_NANOS);
        if (reply == null) {
            return Reply.of(job.hasStarted ? Status.COMPUTING : Status.WAITING);
        }
        job.forget();
        return reply;
    }

    /// Returns when the replica is gone.
    private boolean rebuild(RegionId region) {
        RaftGroup group = groups.group(region.group());
        if (group == null) {
            return false;
        }
        log.error(
                "replica differs from its peers and is rebuilt; check the disk region={}", region);
        env.metrics().counter("quorate_region_replica_rebuilds_total").increment();
        Events.warning(
                env,
                "storage",
                "the replica of region "
                        + region.group().value()
                        + " differs from its peers and is rebuilt");
        resignAndDrop(region.group());
        while (group.equals(groups.group(region.group())) && !isClosed) {
            env.tasks().sleepNanos(DROP_POLL_NANOS);
        }
        return true;
    }

    private Reply compact(KeyRange range) {
        if (groups.diskReserve().isLow()) {
            return Reply.of(Status.DISK_FULL);
        }
        Promise<Boolean> cancelled = new Promise<>();
        Promise<Boolean> succeeded = new Promise<>();
        compactions.add(cancelled);
        try {
            if (isClosed) {
                return doneIf(false);
            }
            env.tasks().startLoop("region-compact", () -> compact(range, cancelled, succeeded));
            return doneIf(Boolean.TRUE.equals(succeeded.awaitUnlessCancelled()));
        } finally {
            cancelled.complete(true);
            compactions.remove(cancelled);
        }
    }

    private void compact(KeyRange range, Promise<Boolean> cancelled, Promise<Boolean> succeeded) {
        try {
            for (Family family : List.of(Family.DEFAULT, Family.LOCK, Family.WRITE)) {
                KeyRange stored = FamilyRanges.of(family, range);
                engine.compact(family, stored.start(), stored.end(), cancelled);
            }
            env.metrics().counter("quorate_region_manual_compactions_total").increment();
            succeeded.complete(!cancelled.isDone());
        } catch (QuorateException e) {
            log.warn("compaction failed why=\"{}\"", e.message());
        } finally {
            succeeded.complete(false);
        }
    }

    private static Reply doneIf(boolean isDone) {
        return Reply.of(isDone ? Status.DONE : Status.REFUSED);
    }

    /// One checksum of one replica.
    private final class Job {
        private final RegionReplica replica;
        private final MaintenanceRequest.Expect request;
        private final Promise<Reply> result = new Promise<>();
        private volatile long askedNanos;
        private volatile boolean hasStarted;

        /// Owned by the computing thread.
        private long workingSinceNanos;

        Job(RegionReplica replica, MaintenanceRequest.Expect request) {
            this.replica = replica;
            this.request = request;
            askedNanos = env.clock().nanos();
        }

        boolean isAbandoned() {
            return isClosed || env.clock().nanos() - askedNanos > ABANDONED_NANOS;
        }

        void forget() {
            replica.forgetChecksum(request.id());
            jobs.remove(request.id());
        }

        void start(Checkpoint data) {
            hasStarted = true;
            if (computing.incrementAndGet() > COMPUTING_MAX || isAbandoned()) {
                end(data);
            } else {
                env.tasks().startLoop("region-checksum", () -> compute(data));
            }
        }

        private void compute(Checkpoint data) {
            try {
                workingSinceNanos = env.clock().nanos();
                ByteSlice checksum = ReplicaChecksum.compute(data, this::rest);
                if (checksum != null) {
                    result.complete(new Reply(Status.DONE, checksum));
                }
            } catch (CorruptBytes e) {
                log.error(
                        "replica has a corrupt record region={} why=\"{}\"",
                        request.region(),
                        e.getMessage());
                // No other replica has this checksum, even with the same record.
                result.complete(new Reply(Status.DONE, ByteSlice.utf8("corrupt on " + env.node())));
            } catch (QuorateException e) {
                log.warn("checksum failed region={} why=\"{}\"", request.region(), e.message());
            } finally {
                end(data);
            }
        }

        private void end(Checkpoint data) {
            data.snapshot().close();
            computing.decrementAndGet();
            result.complete(doneIf(false));
        }

        private boolean rest() {
            if (request.isPaced()) {
                long workedNanos = env.clock().nanos() - workingSinceNanos;
                env.tasks().sleepNanos(Math.min(REST_SHARE * workedNanos, REST_NANOS_MAX));
                workingSinceNanos = env.clock().nanos();
            }
            return !isAbandoned();
        }
    }
}
