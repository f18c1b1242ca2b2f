package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.admission.WriteAdmission;
import io.quorate.region.admission.WriteCost;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionStatus;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.region.internal.RegionCall;
import io.quorate.region.internal.RegionCallCodec;
import io.quorate.region.internal.RegionCaller;
import io.quorate.region.route.LocalRegions;
import io.quorate.region.route.RegionFinder;
import io.quorate.region.route.RegionServices;
import io.quorate.region.route.RegionSurvey;
import io.quorate.region.route.Retries;
import io.quorate.region.route.RouteCache;
import io.quorate.region.split.PreSplitter;
import io.quorate.tso.internal.MajorityHint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the region of a key anywhere in the cluster and talks to its leader.
///
/// What it knows of borders and leaders is soft state: stores correct it when it is wrong. A region
/// led from this node is called directly, on the caller's thread.
public final class RegionRouter implements RegionClient, RegionCaller {
    private static final Logger log = LoggerFactory.getLogger(RegionRouter.class);

    /// How long one try may take, waiting for locks aside. Shorter than a client's patience, so that a
    /// try at a node that died leaves time for another one.
    private static final long TRY_NANOS = 2_000_000_000L;

    /// A follower that needs longer to catch up leaves the read to the leader.
    private static final long FOLLOWER_NANOS = 500_000_000L;

    private static final long FIND_NANOS = 10_000_000_000L;

    /// A leader whose disk is full has found another one by then, if there is any with room.
    private static final long HAND_OVER_NANOS = 3_000_000_000L;

    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final Env env;
    private final @Nullable LocalRegions local;
    private final RouteCache cache = new RouteCache();
    private final RegionFinder finder;
    private final Supplier<List<NodeId>> nodes;
    private final @Nullable PreSplitter preSplitter;

    /// @param local the regions of this node; null where it has none
    /// @param nodes all nodes that may hold regions, this one too
    public RegionRouter(Env env, @Nullable LocalRegions local, Supplier<List<NodeId>> nodes) {
        this(env, local, nodes, null, KeyGroups.NONE);
    }

    /// @param management null for a router that neither uses the directory nor splits
    RegionRouter(
            Env env,
            @Nullable LocalRegions local,
            Supplier<List<NodeId>> nodes,
            @Nullable RegionManagement management,
            KeyGroups groups) {
        this.env = env;
        this.local = local;
        this.nodes = nodes;
        finder =
                new RegionFinder(
                        env,
                        local,
                        nodes,
                        management == null ? () -> null : management.directoryHost(),
                        cache);
        preSplitter =
                management == null
                        ? null
                        : new PreSplitter(
                                this,
                                new RegionLeaders(env, this)::split,
                                management.split().regionBytesMax(),
                                groups);
    }

    @Override
    public SendResult send(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
        return call(key, timeoutNanos, request.andThen(RegionCallCodec::fromReleased));
    }

    @Override
    public SendResult call(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionCall> request) {
        if (Cancellation.isWanted()) {
            return new SendResult.Unavailable("it was cancelled");
        }
        return new Sending(key, timeoutNanos, request).run();
    }

    @Override
    public boolean isLedHere(ByteSlice key) {
        RegionLocation known = cache.find(key);
        return local != null && known != null && env.node().equals(known.leader());
    }

    @Override
    public SendResult readNearby(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
        RegionReply reply =
                local == null
                        ? null
                        : local.readHere(key, request, Math.min(timeoutNanos, FOLLOWER_NANOS));
        if (reply instanceof RegionError.KeyNotInRegion outside) {
            cache.learn(outside.region(), null);
            return new SendResult.Regroup();
        }
        // A lock that a follower still has may be resolved at the leader.
        return reply instanceof RegionReply.Answer answer && answer.error() == null
                ? new SendResult.Answered(answer)
                : send(key, timeoutNanos, request);
    }

    @Override
    public @Nullable StaleSnapshot staleSnapshot() {
        return local == null ? null : local.staleSnapshot();
    }

    @Override
    public RegionDescriptor regionOf(ByteSlice key) {
        return find(key).region();
    }

    @Override
    public RegionDescriptor lastRegionOf(KeyRange range) {
        RegionLocation known = cache.lastBefore(range.end());
        if (known != null && range.equals(range.intersect(known.region().range()))) {
            return known.region();
        }
        ByteSlice from = range.start();
        if (known != null && known.region().range().start().compareTo(from) > 0) {
            from = known.region().range().start();
        }
        return regionsOf(new KeyRange(from, range.end())).getLast();
    }

    @Override
    public List<RegionDescriptor> regionsOf(KeyRange range) {
        return locationsOf(range).stream().map(RegionLocation::region).toList();
    }

    @Override
    public List<RegionLocation> locationsOf(KeyRange range) {
        List<RegionLocation> locations = new ArrayList<>();
        ByteSlice from = range.start();
        while (from != null && !new KeyRange(from, range.end()).isEmpty()) {
            RegionLocation location = find(from);
            locations.add(location);
            from = location.region().range().end();
        }
        return locations;
    }

    @Override
    public List<RegionStatus> describe(KeyRange range) {
        return new RegionSurvey(env, finder, cache, this::find).describe(range);
    }

    @Override
    public List<RegionLocation> askLeadersOf(KeyRange range) {
        return new RegionSurvey(env, finder, cache, this::find).leadersOf(range);
    }

    @Override
    public void prepareCommit(List<Mutation> mutations, long bytes) {
        if (preSplitter != null) {
            preSplitter.prepare(mutations, bytes);
        }
    }

    @Override
    public void splitAhead(ByteSlice key) {
        if (preSplitter != null) {
            RegionLeaders leaders = new RegionLeaders(env, this);
            try {
                if (leaders.split(List.of(key))) {
                    leaders.scatter(key, nodes.get().size());
                }
            } catch (QuorateException error) {
                Cancellation.check();
                log.info("a load is not split ahead why={}", error.message());
            }
        }
    }

    @Override
    public long regionBytesMax() {
        return preSplitter == null ? Long.MAX_VALUE : preSplitter.regionBytesMax();
    }

    private RegionLocation find(ByteSlice key) {
        Retries retries = new Retries(env, FIND_NANOS);
        do {
            RegionLocation found = finder.find(key, retries.leftNanos());
            if (found != null) {
                return found;
            }
        } while (retries.pause());
        Cancellation.check();
        throw new QuorateException(
                        ErrorCode.CANNOT_CONNECT_NOW, "no node knows the region of a key")
                .withHint(
                        "Check that most nodes are running and reach each other, then retry."
                                + MajorityHint.IF_LOST);
    }

    private static QuorateException oversized() {
        return new QuorateException(ErrorCode.PROGRAM_LIMIT_EXCEEDED, Network.OVERSIZED)
                .withHint("Use smaller values in the statement.");
    }

    /// What a try leads to.
    private sealed interface Next {
        record TryAtOnce() implements Next {}

        record TryLater() implements Next {}

        record End(SendResult result) implements Next {}
    }

    /// One request until it is answered or its time is up.
    private final class Sending {
        private final ByteSlice key;
        private final Function<RegionHeader, RegionCall> request;
        private final Retries retries;

        /// A try may have done what it asked, and nobody told.
        private boolean mayHaveRun;

        private boolean bringsData;
        private boolean commitsAtOnce;

        /// Those that could not help, since the last pause.
        private final List<NodeId> helpless = new ArrayList<>(0);

        private String why = "no node knows the region";

        Sending(ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionCall> request) {
            this.key = key;
            this.request = request;
            retries = new Retries(env, timeoutNanos);
        }

        SendResult run() {
            while (true) {
                RegionLocation route = finder.find(key, retries.leftNanos());
                switch (route == null ? new Next.TryLater() : tryAt(route)) {
                    case Next.End end -> {
                        return end.result();
                    }
                    case Next.TryAtOnce _ when retries.leftNanos() > 0 -> {}
                    case Next.TryLater _ when retries.pause() -> helpless.clear();
                    case Next.TryAtOnce _, Next.TryLater _ -> {
                        return mayHaveRun
                                ? new SendResult.Unknown(why)
                                : new SendResult.Unavailable(why);
                    }
                }
            }
        }

        private Next tryAt(RegionLocation route) {
            NodeId target = target(route);
            return switch (call(target, route)) {
                case CallResult.Answered<RegionReply> answered ->
                        switch (answered.reply()) {
                            case RegionReply.Answer answer -> {
                                if (!target.equals(route.leader())) {
                                    cache.learnLeader(route.region(), target);
                                }
                                if (!route.region().replicas().contains(target)) {
                                    finder.repair(key, route.region());
                                }
                                yield new Next.End(
                                        mayYetCommit(answer)
                                                ? new SendResult.Unknown(why)
                                                : new SendResult.Answered(answer));
                            }
                            case RegionError error -> corrected(route, target, error);
                        };
                case CallResult.NotSent<RegionReply>(String reason)
                        when reason.equals(Network.OVERSIZED) && !mayHaveRun ->
                        throw oversized();
                case CallResult.NoAnswer<RegionReply>(String reason)
                        when reason.equals(Network.OVERSIZED) && !bringsData ->
                        throw oversized();
                case CallResult.NotSent<RegionReply> notSent -> {
                    why = target + " cannot be reached: " + notSent.why();
                    yield elsewhere(route, target, null);
                }
                case CallResult.NoAnswer<RegionReply> noAnswer -> {
                    mayHaveRun = true;
                    why = target + " did not answer: " + noAnswer.why();
                    yield Cancellation.isWanted()
                            ? new Next.TryLater()
                            : elsewhere(route, target, null);
                }
            };
        }

        /// What refused this try may be gone when an earlier one arrives, and an earlier one may have run before the safe
        /// point passed: the coordinator must not take the transaction for aborted.
        private boolean mayYetCommit(RegionReply.Answer answer) {
            return mayHaveRun
                    && commitsAtOnce
                    && switch (answer.error()) {
                        case KeyError.Locked _,
                                KeyError.PessimisticLockNotFound _,
                                KeyError.AlreadyExists _,
                                KeyError.TooOld _ ->
                                true;
                        case null, default -> false;
                    };
        }

        /// The leader; where it is unknown each replica between two pauses, this node's own first.
        private NodeId target(RegionLocation route) {
            if (route.leader() != null) {
                return route.leader();
            }
            List<NodeId> replicas = route.region().replicas();
            int own = Math.max(0, replicas.indexOf(env.node()));
            for (int i = 0; i < replicas.size(); i++) {
                NodeId replica = replicas.get((own + i) % replicas.size());
                if (!helpless.contains(replica)) {
                    return replica;
                }
            }
            return replicas.get(own);
        }

        private CallResult<RegionReply> call(NodeId target, RegionLocation route) {
            RegionDescriptor region = route.region();
            RegionCall call = request.apply(new RegionHeader(region.id(), region.epoch()));
            RegionRequest toSend = call.request();
            bringsData =
                    toSend instanceof RegionRequest.Prewrite
                            || toSend instanceof RegionRequest.Ingest
                            || toSend instanceof RegionRequest.Load
                            || toSend instanceof RegionRequest.PessimisticLock;
            commitsAtOnce =
                    toSend instanceof RegionRequest.Prewrite prewrite && prewrite.computesCommit();
            long tryNanos = Math.min(retries.leftNanos(), TRY_NANOS);
            if (local != null && target.equals(env.node())) {
                return new CallResult.Answered<>(local.execute(call, tryNanos));
            }
            long waitNanos =
                    toSend instanceof RegionRequest.PessimisticLock lock
                            ? Math.max(0, lock.waitMillis()) * NANOS_PER_MILLI
                            : WriteCost.of(toSend).extraNanos();
            return env.network().call(target, RegionServices.REGION, call, tryNanos + waitNanos);
        }

        /// A replica could not help, another one may: at once, unless all were asked since the last pause.
        ///
        /// @param leader who leads the region, as that replica has it; null if it does not know
        private Next elsewhere(RegionLocation route, NodeId target, @Nullable NodeId leader) {
            boolean isFirst = !helpless.contains(target);
            if (isFirst) {
                helpless.add(target);
            }
            boolean isNews = leader != null && !helpless.contains(leader);
            cache.learnLeader(route.region(), isNews ? leader : null);
            boolean allTried = helpless.containsAll(route.region().replicas());
            if (!isNews && (allTried || !isFirst)) {
                finder.repair(key, route.region());
            }
            return isFirst && (isNews || !allTried) ? new Next.TryAtOnce() : new Next.TryLater();
        }

        /// A leader without room hands over as soon as it finds somebody with some. Who brings new data is
        /// told if that takes long: nobody has room, and it can only be tried again when somebody made
        /// some. What ends a transaction goes on being tried.
        private Next noRoom(NodeId target) {
            why = "the disk of " + target + ", or those of its followers, are full";
            if (bringsData && !mayHaveRun && retries.spentNanos() > HAND_OVER_NANOS) {
                throw new QuorateException(
                                ErrorCode.DISK_FULL,
                                "could not write: the disks of too many replicas are full")
                        .withDetail("The region is led by " + target + ". Reads go on.")
                        .withHint("Free disk space, or drop or truncate a table.");
            }
            return new Next.TryLater();
        }

        /// Learns from an error about routing.
        private Next corrected(RegionLocation route, NodeId target, RegionError error) {
            RegionId region = route.region().id();
            return switch (error) {
                case RegionError.NotLeader notLeader -> {
                    why = target + " does not lead " + region;
                    yield elsewhere(route, target, notLeader.leader());
                }
                case RegionError.EpochNotMatch mismatch -> {
                    why = "the borders of " + region + " changed";
                    RegionEpoch asked = route.region().epoch();
                    if (mismatch.current().stream().noneMatch(now -> now.epoch().isAfter(asked))) {
                        // That replica lags, or waits for a snapshot.
                        yield elsewhere(route, target, null);
                    }
                    mismatch.current().forEach(now -> cache.learn(now, target));
                    // The cache takes nothing that overlaps a newer region, as a lagging replica's
                    // answer may.
                    RegionLocation next = cache.find(key);
                    yield next != null && next.region().equals(route.region())
                            ? elsewhere(route, target, null)
                            : new Next.TryAtOnce();
                }
                case RegionError.RegionNotFound _ -> {
                    why = target + " has no replica of " + region;
                    yield elsewhere(route, target, null);
                }
                case RegionError.ServerBusy busy -> {
                    why = target + " is busy: " + busy.why();
                    if (busy.equals(WriteAdmission.THROTTLED)) {
                        retries.restart();
                    }
                    yield new Next.TryLater();
                }
                case RegionError.Undetermined _ -> {
                    mayHaveRun = true;
                    why = target + " lost its leadership under way";
                    yield new Next.TryLater();
                }
                case RegionError.DiskFull _ -> noRoom(target);
                case RegionError.Forgotten _ ->
                        throw new QuorateException(ErrorCode.SNAPSHOT_TOO_OLD, "snapshot too old")
                                .withDetail(
                                        "The row versions of its time have been garbage-collected.")
                                .withHint(
                                        "Raise max_transaction_age for long transactions, or history_retention for reads of the past.");
                case RegionError.KeyNotInRegion outside -> {
                    cache.learn(outside.region(), target);
                    yield new Next.End(
                            mayHaveRun ? new SendResult.Unknown(why) : new SendResult.Regroup());
                }
            };
        }
    }
}
