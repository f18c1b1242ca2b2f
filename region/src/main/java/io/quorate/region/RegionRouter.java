package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Parallel;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Shortcut;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.common.limit.Permits;
import io.quorate.common.trace.Step;
import io.quorate.region.admission.WriteAdmission;
import io.quorate.region.admission.WriteCost;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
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
import io.quorate.region.api.RegionTask;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.internal.LargeReplies;
import io.quorate.region.internal.SizeLimits;
import io.quorate.region.route.LocalRegions;
import io.quorate.region.route.NearbyReads;
import io.quorate.region.route.RegionFinder;
import io.quorate.region.route.RegionServices;
import io.quorate.region.route.RegionSurvey;
import io.quorate.region.route.RequestSteps;
import io.quorate.region.route.RouteCache;
import io.quorate.region.route.ScanReplicas;
import io.quorate.region.split.PreSplitter;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the region of a key anywhere in the cluster and talks to its leader.
///
/// What it knows of borders and leaders is soft state: stores correct it when it is wrong. A region
/// led from this node is called directly, on the caller's thread.
public final class RegionRouter implements RegionClient {
    private static final Logger log = LoggerFactory.getLogger(RegionRouter.class);

    /// How long one try may take, waiting for locks aside. Shorter than a client's patience, so that a
    /// try at a node that died leaves time for another one.
    private static final long TRY_NANOS = 2_000_000_000L;

    /// A declined read waits for a permit this long before it checks that it is still wanted.
    private static final long PERMIT_WAIT_NANOS = 10_000_000_000L;

    private static final long FIND_NANOS = 10_000_000_000L;

    /// A leader whose disk is full has found another one by then, if there is any with room.
    private static final long HAND_OVER_NANOS = 3_000_000_000L;

    /// One thread evaluates the calls of a batch, and each replica applies them in one step.
    private static final int BATCH_CALLS_MAX = 64;

    private static final long BATCH_BYTES_MAX = 256 << 10;

    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final Env env;
    private final @Nullable LocalRegions local;
    private final RouteCache cache = new RouteCache();
    private final LargeReplies largeReplies;
    private final RegionFinder finder;
    private final ScanReplicas scanReplicas;
    private final NearbyReads nearbyReads;
    private final Supplier<List<NodeId>> nodes;
    private final @Nullable PreSplitter preSplitter;

    /// @param local the regions of this node; null where it has none
    /// @param nodes all nodes that may hold regions, this one too
    public RegionRouter(Env env, @Nullable LocalRegions local, Supplier<List<NodeId>> nodes) {
        this(env, local, nodes, null, KeyGroups.NONE, Set::of);
    }

    /// @param management null for a router that neither uses the directory nor splits
    /// @param nearby the nodes that may serve large scans
    RegionRouter(
            Env env,
            @Nullable LocalRegions local,
            Supplier<List<NodeId>> nodes,
            @Nullable RegionManagement management,
            KeyGroups groups,
            Supplier<Set<NodeId>> nearby) {
        this.env = env;
        this.local = local;
        largeReplies = new LargeReplies(env);
        this.nodes = nodes;
        finder =
                new RegionFinder(
                        env,
                        local,
                        nodes,
                        management == null ? () -> null : management.directoryHost(),
                        cache);
        scanReplicas = new ScanReplicas(env, local, finder, nearby);
        nearbyReads = new NearbyReads(env, local);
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
    public SendResult call(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionCall> request) {
        if (Cancellation.isWanted()) {
            return new SendResult.Unavailable("it was cancelled");
        }
        return new Sending(key, timeoutNanos, request, () -> false).run();
    }

    @Override
    public <T> List<T> callAll(
            Env callerEnv,
            String name,
            int width,
            long timeoutNanos,
            List<? extends RegionTask<T>> tasks) {
        List<Member<T>> members = new ArrayList<>(tasks.size());
        List<Supplier<Boolean>> work = new ArrayList<>();
        Map<NodeId, Batch<T>> open = new HashMap<>();
        for (RegionTask<T> task : tasks) {
            Member<T> member = new Member<>(task, timeoutNanos);
            members.add(member);
            RegionLocation route = tasks.size() == 1 ? null : cache.find(task.key());
            NodeId leader = route == null ? null : route.leader();
            if (route == null || leader == null) {
                work.add(member::runAlone);
                continue;
            }
            Batch<T> batch = open.get(leader);
            if (batch == null || !batch.hasRoomFor(task)) {
                Batch<T> next = new Batch<>(leader);
                work.add(() -> next.run(name, width, timeoutNanos));
                open.put(leader, next);
                batch = next;
            }
            batch.add(member, route);
        }
        Parallel.all(callerEnv, name, width, work);
        return members.stream().map(Member::result).toList();
    }

    @Override
    public boolean sendCommitNotices(Timestamp start, Timestamp commit, List<ByteSlice> keys) {
        if (!env.allows(Shortcut.COMMIT_NOTICE)) {
            return false;
        }
        Map<NodeId, List<CommitNotice.Part>> byLeader = new TreeMap<>();
        int from = 0;
        while (from < keys.size()) {
            RegionLocation route = cache.find(keys.get(from));
            if (route == null || route.leader() == null) {
                return false;
            }
            int to = from + 1;
            while (to < keys.size() && route.region().range().contains(keys.get(to))) {
                to++;
            }
            byLeader.computeIfAbsent(route.leader(), _ -> new ArrayList<>())
                    .add(
                            new CommitNotice.Part(
                                    route.region().id(), List.copyOf(keys.subList(from, to))));
            from = to;
        }
        byLeader.forEach((leader, parts) -> {
            CommitNotice notice = new CommitNotice(start, commit, parts);
            if (local != null && leader.equals(env.node())) {
                local.receive(notice);
            } else {
                env.network().send(leader, CommitNotice.TOPIC, notice);
            }
        });
        return true;
    }

    @Override
    public boolean isLedHere(ByteSlice key) {
        RegionLocation known = cache.find(key);
        return local != null && known != null && env.node().equals(known.leader());
    }

    @Override
    public boolean readsSlowly() {
        return local != null && local.readsSlowly();
    }

    @Override
    public @Nullable RegionLocation knownRoute(ByteSlice key) {
        return finder.findWithoutWaiting(key);
    }

    /// As [RegionFinder#replaceLeaders].
    void replaceLeaders(Set<NodeId> silent) {
        finder.replaceLeaders(silent);
    }

    @Override
    public void learn(RegionLocation route) {
        cache.learn(route.region(), route.leader());
    }

    @Override
    public void forgetLeader(RegionDescriptor region) {
        cache.learnLeader(region, null);
    }

    @Override
    public SendResult readNearby(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
        RegionReply reply = nearbyReads.read(key, request, timeoutNanos);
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
    public SendResult readSpread(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
        // With an outdated route, the leader would read and cache a follower's rows.
        RegionLocation route = finder.findLatestHere(key);
        RegionReply.Answer answer =
                route == null ? null : scanReplicas.readOnFollower(route, request);
        return answer == null ? send(key, timeoutNanos, request) : new SendResult.Answered(answer);
    }

    @Override
    public @Nullable NodeId scanReplicaOf(RegionLocation location) {
        return scanReplicas.choose(location);
    }

    @Override
    public @Nullable NodeId backupReplicaOf(RegionLocation location) {
        List<NodeId> followers = scanReplicas.backupFollowers(location);
        return followers.isEmpty() ? location.leader() : followers.getFirst();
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
    public void splitAhead(ByteSlice at) {
        ByteSlice key = SizeLimits.boundaryOf(at);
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
        Backoff backoff = newBackoff(env, FIND_NANOS);
        do {
            RegionLocation found = finder.find(key, backoff.leftNanos());
            if (found != null) {
                return found;
            }
        } while (backoff.tryPause());
        Cancellation.check();
        throw new QuorateException(
                ErrorCode.CANNOT_CONNECT_NOW, "no node knows the region of a key");
    }

    /// The pauses between the attempts of one request.
    static Backoff newBackoff(Env env, long timeoutNanos) {
        return new Backoff(env, 2 * NANOS_PER_MILLI, 100 * NANOS_PER_MILLI, timeoutNanos);
    }

    private static QuorateException oversized() {
        return new QuorateException(ErrorCode.PROGRAM_LIMIT_EXCEEDED, Network.OVERSIZED)
                .withHint("Use smaller values in the statement.");
    }

    /// A task of [#callAll], and its result.
    private final class Member<T> {
        private final RegionTask<T> task;
        private final long timeoutNanos;
        private @Nullable T result;

        Member(RegionTask<T> task, long timeoutNanos) {
            this.task = task;
            this.timeoutNanos = timeoutNanos;
        }

        boolean runAlone() {
            return run(sending()::run);
        }

        Sending sending() {
            return new Sending(task.key(), timeoutNanos, task::call, task::isGivenUp);
        }

        boolean run(Supplier<SendResult> first) {
            result = task.run(first);
            return true;
        }

        T result() {
            return Check.present(result, "every task has run");
        }
    }

    /// The tasks whose first tries go to one node in one call. From its reply on, each is a [Sending] like any other.
    private final class Batch<T> {
        private final NodeId target;
        private final List<Member<T>> members = new ArrayList<>();
        private final List<RegionLocation> routes = new ArrayList<>();
        private long bytes;

        Batch(NodeId target) {
            this.target = target;
        }

        /// Bulk writes have their own timeouts and queue, so they travel alone.
        boolean hasRoomFor(RegionTask<T> task) {
            long bytesMax =
                    Priority.current().isBulk() ? WriteCost.LARGE_BYTES_MIN : BATCH_BYTES_MAX;
            return members.size() < BATCH_CALLS_MAX && bytes + task.bytes() < bytesMax;
        }

        void add(Member<T> member, RegionLocation route) {
            members.add(member);
            routes.add(route);
            bytes += member.task.bytes();
        }

        boolean run(String name, int width, long timeoutNanos) {
            if (members.size() == 1
                    || Cancellation.isWanted()
                    || members.stream().anyMatch(member -> member.task.isGivenUp())) {
                members.forEach(Member::runAlone);
                return true;
            }
            List<Sending> sendings = new ArrayList<>(members.size());
            List<RegionCall> calls = new ArrayList<>(members.size());
            for (int i = 0; i < members.size(); i++) {
                sendings.add(members.get(i).sending());
                calls.add(sendings.getLast().callFor(routes.get(i)));
            }
            CallResult<List<RegionReply>> all = send(calls, timeoutNanos);
            List<Supplier<Boolean>> unfinished = new ArrayList<>(0);
            for (int i = 0; i < members.size(); i++) {
                Member<T> member = members.get(i);
                Sending sending = sendings.get(i);
                RegionLocation route = routes.get(i);
                CallResult<RegionReply> own = partOf(all, i);
                Supplier<SendResult> first = () -> sending.resume(route, target, own);
                if (own instanceof CallResult.Answered<RegionReply>(RegionReply.Answer answer)
                        && member.task.endsWith(answer)) {
                    member.run(first);
                } else {
                    unfinished.add(() -> member.run(first));
                }
            }
            Parallel.all(env, name, width, unfinished);
            return true;
        }

        private CallResult<List<RegionReply>> send(List<RegionCall> calls, long timeoutNanos) {
            long tryNanos = Math.min(timeoutNanos, TRY_NANOS);
            Trace trace = Trace.current();
            long mark = trace.begin(env);
            try {
                return local != null && target.equals(env.node())
                        ? new CallResult.Answered<>(local.executeAll(calls, tryNanos))
                        : env.network()
                                .call(
                                        target,
                                        RegionServices.BATCH,
                                        calls,
                                        Slack.shortenIfSilent(env, target, tryNanos));
            } finally {
                trace.end(
                        env,
                        mark,
                        RequestSteps.stepOf(calls.getFirst().request()),
                        trace.recordsSpans() ? calls.size() + " regions" : "");
            }
        }

        private static CallResult<RegionReply> partOf(
                CallResult<List<RegionReply>> all, int place) {
            return switch (all) {
                case CallResult.Answered<List<RegionReply>>(List<RegionReply> replies) ->
                        new CallResult.Answered<>(replies.get(place));
                case CallResult.NotSent<List<RegionReply>>(String why) ->
                        new CallResult.NotSent<>(why);
                case CallResult.NoAnswer<List<RegionReply>>(String why) ->
                        new CallResult.NoAnswer<>(why);
            };
        }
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
        private final BooleanSupplier isGivenUp;
        private final Backoff backoff;

        /// A try may have done what it asked, and nobody told.
        private boolean mayHaveRun;

        /// When the last such try ended.
        private long lostNanos;

        private boolean bringsData;
        private boolean commitsAtOnce;

        /// Whether a region has declined the read, which then waits for a permit.
        private boolean isReplyLarge;

        /// Null until a region is found.
        private @Nullable RegionRequest lastSent;

        /// Those that could not help, since the last pause.
        private final List<NodeId> helpless = new ArrayList<>(0);

        private String why = "no node knows the region";

        Sending(
                ByteSlice key,
                long timeoutNanos,
                Function<RegionHeader, RegionCall> request,
                BooleanSupplier isGivenUp) {
            this.key = key;
            this.isGivenUp = isGivenUp;
            this.request = request;
            backoff = newBackoff(env, timeoutNanos);
        }

        SendResult run() {
            Trace trace = Trace.current();
            long mark = trace.begin(env);
            try {
                return runFrom(tryAgain());
            } finally {
                if (lastSent == null) {
                    trace.end(env, mark, Step.READ, why);
                } else {
                    trace.end(env, mark, RequestSteps.stepOf(lastSent), lastSent.header().region());
                }
            }
        }

        /// Goes on after a first try that was part of a [Batch]. The timeout starts again: the task may have waited for a
        /// thread for as long as others waited for locks.
        SendResult resume(RegionLocation route, NodeId target, CallResult<RegionReply> result) {
            backoff.restartTimeout();
            return runFrom(judge(route, target, result));
        }

        private SendResult runFrom(Next first) {
            for (Next next = first; ; next = tryAgain()) {
                switch (next) {
                    case Next.End end -> {
                        return end.result();
                    }
                    case Next.TryAtOnce _ when backoff.leftNanos() > 0 -> {}
                    case Next.TryLater _ when backoff.tryPause() -> helpless.clear();
                    case Next.TryAtOnce _, Next.TryLater _ -> {
                        return unanswered();
                    }
                }
            }
        }

        private SendResult unanswered() {
            return mayHaveRun && !isRefusedRead()
                    ? new SendResult.Unknown(why)
                    : new SendResult.Unavailable(why);
        }

        /// Whether this is a read whose recent tries were all refused. Callers repeat a read with an unknown result, since
        /// its leader may only be slow. For a region without a leader, that would double the time until the error.
        private boolean isRefusedRead() {
            return lastSent != null
                    && RequestSteps.stepOf(lastSent) == Step.READ
                    && env.clock().nanos() - lostNanos > Slack.stretch(env, TRY_NANOS);
        }

        private void noteLostAnswer() {
            mayHaveRun = true;
            lostNanos = env.clock().nanos();
        }

        private Next tryAgain() {
            if (isGivenUp.getAsBoolean()) {
                return new Next.End(unanswered());
            }
            RegionLocation route = finder.find(key, backoff.leftNanos());
            if (route == null) {
                return new Next.TryLater();
            }
            NodeId target = target(route);
            RegionCall call = callFor(route);
            if (!LargeReplies.concerns(call.request())) {
                return judge(route, target, call(target, call));
            }
            if (largeReplies.tryAcquireEarly()) {
                try {
                    return judge(route, target, call(target, call));
                } finally {
                    largeReplies.releaseEarly();
                }
            }
            return isReplyLarge
                    ? callWithPermit(route, target, call)
                    : judge(route, target, call(target, call.decliningLargeReply()));
        }

        /// Repeats a declined read in its turn. The wait for the permit does not count against the
        /// timeout, but the tries do, since the region may have failed meanwhile.
        private Next callWithPermit(RegionLocation route, NodeId target, RegionCall call) {
            Permits permits = largeReplies.queued();
            long beganNanos = env.clock().nanos();
            boolean hasPermit = permits.acquire(false, PERMIT_WAIT_NANOS);
            backoff.extendTimeout(env.clock().nanos() - beganNanos);
            if (!hasPermit) {
                return new Next.TryAtOnce();
            }
            try {
                return judge(route, target, call(target, call));
            } finally {
                permits.release();
            }
        }

        private Next judge(RegionLocation route, NodeId target, CallResult<RegionReply> result) {
            return switch (result) {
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
                case CallResult.NotSent<RegionReply> _ when result.isOversized() && !mayHaveRun ->
                        throw oversized();
                case CallResult.NoAnswer<RegionReply> _ when result.isOversized() && !bringsData ->
                        throw oversized();
                case CallResult.NotSent<RegionReply> notSent -> {
                    why = target + " cannot be reached: " + notSent.why();
                    yield elsewhere(route, target, null);
                }
                case CallResult.NoAnswer<RegionReply> noAnswer -> {
                    noteLostAnswer();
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

        RegionCall callFor(RegionLocation route) {
            RegionDescriptor region = route.region();
            RegionCall call = request.apply(new RegionHeader(region.id(), region.epoch()));
            RegionRequest toSend = call.request();
            lastSent = toSend;
            RequestSteps.noteLocking(toSend);
            bringsData =
                    toSend instanceof RegionRequest.Prewrite
                            || toSend instanceof RegionRequest.Ingest
                            || toSend instanceof RegionRequest.Load
                            || toSend instanceof RegionRequest.PessimisticLock;
            commitsAtOnce =
                    toSend instanceof RegionRequest.Prewrite prewrite && prewrite.computesCommit();
            return call;
        }

        private CallResult<RegionReply> call(NodeId target, RegionCall call) {
            RegionRequest toSend = call.request();
            long tryNanos = Math.min(backoff.leftNanos(), TRY_NANOS);
            if (local != null && target.equals(env.node())) {
                return new CallResult.Answered<>(local.execute(call, tryNanos));
            }
            return env.network()
                    .call(target, RegionServices.REGION, call, timeoutOf(toSend, target, tryNanos));
        }

        /// A lock request's wait is not stretched: its sender has allowed for the slack, and the leader waits exactly that long.
        private long timeoutOf(RegionRequest toSend, NodeId target, long tryNanos) {
            long workNanos =
                    Slack.shortenIfSilent(env, target, tryNanos + ScanReplicas.extraNanos(toSend))
                            + WriteCost.of(toSend).extraNanos();
            if (toSend instanceof RegionRequest.PessimisticLock lock && lock.waitMillis() > 0) {
                long waitNanos = lock.waitMillis() * NANOS_PER_MILLI;
                return Slack.unstretchFor(
                        env, target, Slack.stretchFor(env, target, workNanos) + waitNanos);
            }
            return workNanos;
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
            if (bringsData && !mayHaveRun && backoff.spentNanos() > HAND_OVER_NANOS) {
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
                case RegionError.ServerBusy busy when busy.equals(LargeReplies.DECLINED) -> {
                    isReplyLarge = true;
                    yield new Next.TryAtOnce();
                }
                case RegionError.ServerBusy busy -> {
                    why = target + " is busy: " + busy.why();
                    if (busy.equals(WriteAdmission.THROTTLED)) {
                        backoff.restartTimeout();
                    }
                    yield new Next.TryLater();
                }
                case RegionError.Undetermined _ -> {
                    noteLostAnswer();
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
