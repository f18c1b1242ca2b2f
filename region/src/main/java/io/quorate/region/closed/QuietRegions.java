package io.quorate.region.closed;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.internal.Deadline;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.api.LeaderLease;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.codec.CloseRequest;
import io.quorate.region.codec.CloseRequest.Answer;
import io.quorate.region.codec.CloseRequest.Cursor;
import io.quorate.region.codec.CloseRequest.Reply;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/// The leading store's side of closing timestamps. It keeps nothing per caller, so calls may be lost or repeated. For
/// any thread.
public final class QuietRegions {
    private static final long ANSWER_NANOS = TimestampCloser.CALL_NANOS / 2;

    /// The log of woken regions keeps at least so many, and as many as are quiet: a caller that is further behind asks
    /// for all its regions again, at a similar cost.
    private static final int WOKEN_KEPT_MIN = 1_024;

    private final Env env;
    private final ReplicaContext context;
    private final Map<RegionId, RegionReplica> replicas;
    private final GroupFeed.Reader changes;
    private final long incarnation;

    /// Guards the fields below, and makes a look at a region atomic with taking its marks.
    private final ReentrantLock lock = new ReentrantLock();

    private final Map<RegionId, LeaderLease> quiet = new HashMap<>();
    private final Map<LeaderLease, Set<RegionId>> byLease = new LinkedHashMap<>();
    private final ArrayDeque<RegionId> woken = new ArrayDeque<>();
    private long wokenTotal;

    /// @param replicas a live view
    public QuietRegions(ReplicaContext context, Map<RegionId, RegionReplica> replicas) {
        env = context.env();
        this.context = context;
        this.replicas = replicas;
        changes = context.groups().changes().reader();
        incarnation = env.random().nextLong();
    }

    public Reply close(CloseRequest request) {
        if (context.faults().keeps(RegionFaults.Rule.FOLLOWER_READ_RAISES_NEWEST_READ)) {
            context.readFloor().accumulateAndGet(request.timestamp().value(), Math::max);
        }
        Cursor cursor;
        boolean isContinuous;
        List<RegionId> news;
        lock.lock();
        try {
            wakeChanged();
            cursor = new Cursor(incarnation, wokenTotal);
            long missed = wokenTotal - request.cursor().position();
            isContinuous = request.cursor().incarnation() == incarnation && missed <= woken.size();
            news = isContinuous ? woken.reversed().stream().limit(missed).toList() : List.of();
        } finally {
            lock.unlock();
        }
        Deadline deadline = Deadline.in(env, ANSWER_NANOS);
        List<Answer> answers = new ArrayList<>();
        for (RegionHeader region : request.regions()) {
            answers.add(answer(region, request.timestamp(), deadline));
        }
        return new Reply(cursor, isContinuous, news, answers);
    }

    private void wakeChanged() {
        long nowNanos = env.clock().bootNanos();
        List<RegionId> unleased = new ArrayList<>();
        byLease.forEach((lease, regions) -> {
            if (!lease.holds(nowNanos)) {
                unleased.addAll(regions);
            }
        });
        unleased.forEach(this::wake);
        changes.take().forEach(group -> wake(new RegionId(group.value())));
        while (woken.size() > Math.max(WOKEN_KEPT_MIN, quiet.size())) {
            woken.removeFirst();
        }
    }

    private void wake(RegionId region) {
        LeaderLease lease = quiet.remove(region);
        if (lease == null) {
            return;
        }
        Set<RegionId> sharing = Check.present(byLease.get(lease), "a quiet region has a lease");
        sharing.remove(region);
        if (sharing.isEmpty()) {
            byLease.remove(lease);
        }
        woken.addLast(region);
        wokenTotal++;
    }

    private Answer answer(RegionHeader region, Timestamp timestamp, Deadline deadline) {
        RegionReplica replica = replicas.get(region.region());
        if (replica == null) {
            return new Answer(0, false);
        }
        long index = replica.readIndex(region, KeyRange.ALL, timestamp, deadline);
        return new Answer(index, index > 0 && admit(region.region(), replica, index));
    }

    private boolean admit(RegionId region, RegionReplica replica, long index) {
        lock.lock();
        try {
            LeaderLease lease = replica.leaseIfQuietAt(index);
            if (lease != null && quiet.putIfAbsent(region, lease) == null) {
                byLease.computeIfAbsent(lease, _ -> new LinkedHashSet<>()).add(region);
            }
            return lease != null;
        } finally {
            lock.unlock();
        }
    }
}
