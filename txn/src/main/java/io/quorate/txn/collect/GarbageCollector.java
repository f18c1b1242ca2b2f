package io.quorate.txn.collect;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Periodic;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.DetectorHost;
import io.quorate.txn.api.GarbageCollection;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.lock.Resolution;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses safe points and has the regions forget what is older. Runs on every node and works where the
/// oracle's group is led; two at a time do no harm.
///
/// A round begins with one call to [each node][NodeFences], and visits only the regions that the nodes
/// could not answer for: those with garbage, old locks or running commands. A region that does not answer is
/// skipped. The others are then swept up to the last safe point below which it is known to have no lock: a lock
/// needs the commit record of its primary key, which may be in any region.
public final class GarbageCollector implements GarbageCollection {
    private static final Logger log = LoggerFactory.getLogger(GarbageCollector.class);
    private static final int LOCKS_PER_SCAN = 1_024;

    /// As long as it takes for a node to count as dead.
    private static final long SILENCE_NANOS_MAX = 600_000_000_000L;

    private final Env env;
    private final RegionCalls calls;
    private final LockResolver resolver;
    private final TimestampOracle oracle;
    private final DetectorHost leader;
    private final RunningTransactions running;
    private final Supplier<List<NodeId>> nodes;
    private final GarbageConfig config;
    private final Graveyard graveyard;
    private final NodeFences fences;
    private final Periodic loop;

    /// Below these no lock is left, and none can come. Owned by the collector's thread.
    private final Watermarks lockFree = new Watermarks();

    /// The nodes that have missed every round since then. Owned by the collector's thread.
    private final Map<NodeId, Long> silentSinceNanos = new TreeMap<>();

    private volatile Timestamp collected = Timestamp.ZERO;

    /// What the collector works with.
    public record Surroundings(
            RegionCalls calls,
            LockResolver resolver,
            TimestampOracle oracle,
            DetectorHost leader,
            RunningTransactions running) {}

    /// @param nodes all nodes that may run transactions
    public GarbageCollector(
            Surroundings around,
            Supplier<List<NodeId>> nodes,
            GarbageConfig config,
            Graveyard graveyard) {
        this.env = around.calls().env();
        this.calls = around.calls();
        this.resolver = around.resolver();
        this.oracle = around.oracle();
        this.leader = around.leader();
        this.running = around.running();
        this.nodes = nodes;
        this.config = config;
        this.graveyard = graveyard;
        fences = new NodeFences(env, oracle);
        loop = new Periodic(env, "collect-garbage");
        env.metrics().gauge("quorate_txn_collected_millis", () -> collected.millis());
    }

    public void start() {
        loop.start(config.intervalNanos(), this::collectIfLeader);
    }

    @Override
    public void close() {
        loop.stop();
    }

    private void collectIfLeader() {
        if (!env.node().equals(leader.node())) {
            forgetNodesThatAnswer();
            return;
        }
        try {
            collect();
        } catch (QuorateException e) {
            log.info("garbage is collected later why={}", e.message());
        }
    }

    /// Keeps watching the silent nodes. If each new term began their time anew, a dead node could hold collection back for ever.
    private void forgetNodesThatAnswer() {
        if (!silentSinceNanos.isEmpty()) {
            running.oldestOn(List.copyOf(silentSinceNanos.keySet()))
                    .keySet()
                    .forEach(silentSinceNanos::remove);
        }
    }

    private void collect() {
        Timestamp safePoint = safePoint();
        List<NodeId> answering =
                nodes.get().stream().filter(node -> !silentSinceNanos.containsKey(node)).toList();
        NodeFences.Covered covered = fences.raise(safePoint, answering);
        if (!safePoint.isAfter(collected)) {
            if (collected.isAfter(Timestamp.ZERO)) {
                // The wait of a dropped table begins when collection first sees it.
                graveyard.deadSince(collected);
            }
            return;
        }
        RangeSet written = covered.clean().complement();
        RegionPasses passes = new RegionPasses(calls, loop::isStopped);
        long garbage =
                passes.visit(written.ranges(), rest -> askAt(rest.start())).stream()
                        .filter(region -> isWorthIt(region, safePoint))
                        .mapToLong(Told::garbage)
                        .sum();
        if (garbage == 0 && deadSince(safePoint, passes).isEmpty()) {
            return;
        }
        covered.lockFree().ranges().forEach(range -> lockFree.raise(range, safePoint));
        List<KeyRange> unfenced = covered.lockFree().complement().ranges();
        for (Fenced region : passes.visit(unfenced, rest -> fence(rest.start(), safePoint))) {
            if (region.isLockFree()) {
                lockFree.raise(region.range(), safePoint);
            }
        }
        Timestamp horizon = Timestamp.min(safePoint, lockFree.lowest());
        if (horizon.isAfter(collected)) {
            sweep(horizon, written, garbage, passes);
        }
    }

    /// A region that takes no lock below the safe point any more.
    private record Fenced(KeyRange range, boolean isLockFree) implements RegionPasses.Visit {
        @Override
        public @Nullable ByteSlice end() {
            return range.end();
        }
    }

    private Fenced fence(ByteSlice at, Timestamp safePoint) {
        KeyRange range = collectAt(at, safePoint, false).range();
        return new Fenced(range, resolveLocks(range, safePoint));
    }

    /// @param visited the keys that may have garbage. The dead ranges are added to them
    private void sweep(Timestamp horizon, RangeSet visited, long garbage, RegionPasses passes) {
        // Only now is nobody left who might still make something of them.
        List<KeyRange> dead = deadSince(horizon, passes);
        RangeSet deadKeys = new RangeSet();
        dead.forEach(deadKeys::add);
        dead.forEach(visited::add);
        passes.visit(
                visited.ranges(),
                rest -> {
                    Told region = askAt(rest.start());
                    // A store drops a generation only when all its regions have passed it, so they
                    // keep in step.
                    return region.garbage() > 0
                                    || (deadKeys.intersects(region.range())
                                            && horizon.isAfter(region.answer().collected()))
                            ? collectAt(rest.start(), horizon, true)
                            : region;
                });
        passes.visit(
                dead.stream().filter(passes::reached).toList(),
                rest -> ask(rest.start(), header -> new RegionRequest.Destroy(header, rest)));
        List<KeyRange> destroyed = dead.stream().filter(passes::reached).toList();
        if (passes.reached(KeyRange.ALL)) {
            fences.collectedEverywhere(horizon);
        }
        graveyard.buried(destroyed);
        collected = horizon;
        log.info(
                "garbage collected until={} versions={} ranges={} skipped_regions={}",
                horizon,
                garbage,
                destroyed.size(),
                passes.skippedRegions());
    }

    /// Dead ranges are found by reading all tables, which needs every region.
    private List<KeyRange> deadSince(Timestamp safePoint, RegionPasses passes) {
        return passes.hasSkipped() ? List.of() : graveyard.deadSince(safePoint);
    }

    /// Older than all that may be asked for.
    private Timestamp safePoint() {
        Timestamp now = oracle.next();
        Timestamp oldest = before(now, config.keptMillis());
        List<NodeId> asked = nodes.get();
        silentSinceNanos.keySet().retainAll(asked);
        Map<NodeId, Timestamp> answers = running.oldestOn(asked);
        for (NodeId node : asked) {
            oldest = Timestamp.min(oldest, heldBy(node, answers.get(node)));
        }
        // Asked last: a hold is stored by a transaction that keeps its timestamp until then.
        return Timestamp.min(oldest, graveyard.heldAt(config.keptMillis()));
    }

    /// A node that does not answer may run transactions of any age. Once it counts as dead they hold nothing back: if one is
    /// still running, regions refuse its reads and writes.
    private Timestamp heldBy(NodeId node, @Nullable Timestamp answer) {
        if (answer != null) {
            silentSinceNanos.remove(node);
            return answer;
        }
        long nowNanos = env.clock().nanos();
        long silentNanos = nowNanos - silentSinceNanos.computeIfAbsent(node, _ -> nowNanos);
        return silentNanos < SILENCE_NANOS_MAX ? Timestamp.ZERO : Timestamp.MAX;
    }

    private static Timestamp before(Timestamp now, long millis) {
        return Timestamp.of(Math.max(0, now.millis() - millis), 0);
    }

    /// A region and what it answered.
    private record Told(ByteSlice start, RegionReply.Collected answer)
            implements RegionPasses.Visit {
        @Override
        public @Nullable ByteSlice end() {
            return answer.end();
        }

        long garbage() {
            return answer.garbage();
        }

        KeyRange range() {
            return new KeyRange(start, answer.end());
        }
    }

    /// Returns whether a region's garbage asks for a round. A round writes to all regions with
    /// garbage, so rounds are a quarter of the history window apart.
    private boolean isWorthIt(Told region, Timestamp safePoint) {
        Timestamp last = Timestamp.max(region.answer().collected(), collected);
        return region.garbage() > 0
                && safePoint.millis() - last.millis() >= config.keptMillis() / 4;
    }

    /// Asks how much garbage there is, and changes nothing.
    private Told askAt(ByteSlice at) {
        return collectAt(at, Timestamp.ZERO, false);
    }

    private Told collectAt(ByteSlice at, Timestamp safePoint, boolean sweep) {
        return ask(at, header -> new RegionRequest.Collect(header, safePoint, sweep));
    }

    private Told ask(ByteSlice at, Function<RegionHeader, RegionRequest> request) {
        return switch (calls.send(at, RegionCalls.TIMEOUT_NANOS, request)) {
            case SendResult.Answered(RegionReply.Answer answer) ->
                    new Told(at, RegionCalls.as(RegionReply.Collected.class, answer));
            case SendResult.Regroup() -> ask(at, request);
            case SendResult.Unavailable(String why) -> throw RegionCalls.unavailable(at, why);
            case SendResult.Unknown(String why) -> throw RegionCalls.unavailable(at, why);
        };
    }

    /// Resolves the locks in a range of transactions that started before the safe point. False if some are left, as
    /// those of a transaction on a node that could not be asked.
    private boolean resolveLocks(KeyRange within, Timestamp safePoint) {
        Timestamp last = new Timestamp(safePoint.value() - 1);
        ByteSlice at = within.start();
        while (at != null && within.contains(at)) {
            KeyRange rest = new KeyRange(at, within.end());
            KeyRange range = calls.firstRegion(rest, false).range().intersect(rest);
            SendResult sent =
                    calls.send(
                            at,
                            RegionCalls.TIMEOUT_NANOS,
                            header ->
                                    new RegionRequest.ScanLocks(
                                            header, range, last, LOCKS_PER_SCAN));
            if (sent instanceof SendResult.Answered(RegionReply.Answer answer)) {
                List<LockInfo> locks = RegionCalls.as(RegionReply.Locks.class, answer).locks();
                if (!resolve(locks)) {
                    return false;
                }
                at = locks.isEmpty() ? range.end() : at;
            } else if (!(sent instanceof SendResult.Regroup)) {
                throw RegionCalls.unavailable(at, sent.toString());
            }
        }
        return true;
    }

    /// With the second lock of a transaction that the resolver sees, all others behind it in the region
    /// go; whether they did is found out by the next scan.
    private boolean resolve(List<LockInfo> locks) {
        Map<Timestamp, Integer> met = new HashMap<>();
        for (LockInfo lock : locks) {
            if (met.merge(lock.start(), 1, Integer::sum) <= 2
                    && !(resolver.resolveInRegion(lock) instanceof Resolution.Cleared)) {
                return false;
            }
        }
        return true;
    }
}
