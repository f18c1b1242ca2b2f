package io.quorate.sql.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionLocation;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.placement.StorageClaim.Kind;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Moves the regions of new storage into its `replica_zones` while it is still empty.
///
/// 1. The writer [claims][#claim] the storage in a catalog version of its own.
/// 2. The scheduler splits the storage off and moves it, as it would a table with that rule.
/// 3. The writer [waits][#await] for that, and only then writes.
/// 4. The commit that gives the storage to a table removes the claim. Without such a commit, the
///    claim [expires][#expired] when garbage collection has deleted the rows.
///
/// The storage of a temporary table and of a dropped one is in no catalog either, and keeps a claim
/// until its rows are gone.
///
/// @param rulesOf derives the rules of a committed catalog, with its claims
public record StoragePlacement(
        Env env,
        RegionClient regions,
        ClusterMeta meta,
        Function<Catalog, PlacementRules> rulesOf) {
    private static final long POLL_NANOS_MIN = 10_000_000L;
    private static final long POLL_NANOS_MAX = 100_000_000L;

    /// The longest wait without progress.
    private static final long TIMEOUT_NANOS = 60_000_000_000L;

    /// The longest such wait while the zones have too few live nodes. The statement holds locks.
    private static final long NODE_TIMEOUT_NANOS = 10_000_000_000L;

    private static final long SPARE_MILLIS = 60_000;

    public RuleCheck check() {
        return new RuleCheck(meta);
    }

    /// Returns whether storage with this rule has to be claimed before it is written. A stored rule
    /// whose zones have no nodes for a majority gets no claim, so that its table can be rebuilt.
    public boolean needsClaim(PlacementRule rule) {
        return rule.isConfined() && 2 * nodesIn(rule).size() > InheritedRules.replicasOf(rule);
    }

    /// Returns claims for the confined storages that a change of the catalog drops or replaces. A rule
    /// that cannot be met ends with its table, so that it no longer degrades the cluster.
    public List<StorageClaim> claimDropped(
            Catalog before, Catalog after, Supplier<Timestamp> clock) {
        SortedMap<Long, PlacementRule> dropped = new NewStorage(after).addDropped(before).rules();
        Map<PlacementRule, Boolean> isKept = new HashMap<>();
        dropped.values()
                .removeIf(rule ->
                        !isKept.computeIfAbsent(
                                rule,
                                _ ->
                                        needsClaim(rule)
                                                && check().shortageOf(rule, /* countsDead= */ false)
                                                        == null));
        return dropped.isEmpty() ? List.of() : exactClaims(dropped, clock.get());
    }

    private static List<StorageClaim> exactClaims(
            SortedMap<Long, PlacementRule> storages, Timestamp now) {
        return storages.entrySet().stream()
                .map(each ->
                        new StorageClaim(Kind.EXACT, each.getKey(), each.getValue(), now.millis()))
                .toList();
    }

    /// Returns the claims to store for some storages, and a spare claim after the last.
    ///
    /// @param storages not empty
    public static List<StorageClaim> claim(
            SortedMap<Long, PlacementRule> storages, Catalog catalog, Timestamp now) {
        List<StorageClaim> claims = new ArrayList<>(exactClaims(storages, now));
        StorageClaim last = claims.getLast();
        long spareStart = last.storage();
        for (StorageClaim old : StorageClaim.allIn(catalog)) {
            if (old.kind() == Kind.SPARE && old.storage() <= last.storage()) {
                boolean isRenewed =
                        old.spareEnd() == last.spareEnd() && old.rule().equals(last.rule());
                spareStart = isRenewed ? old.storage() : last.storage();
            }
        }
        claims.add(new StorageClaim(Kind.SPARE, spareStart, last.rule(), now.millis()));
        return claims;
    }

    /// Waits until the regions of storages are in their zones. Throws 55000 if they do not get there.
    public void await(SortedMap<Long, PlacementRule> storages, Supplier<Catalog> catalog) {
        SortedMap<Long, PlacementRule> pending = new TreeMap<>(storages);
        Backoff backoff = new Backoff(env, POLL_NANOS_MIN, POLL_NANOS_MAX);
        long stepsLeftMin = Long.MAX_VALUE;
        while (true) {
            long stepsLeft = removePlaced(pending, catalog.get());
            if (pending.isEmpty()) {
                return;
            }
            if (stepsLeft < stepsLeftMin) {
                stepsLeftMin = stepsLeft;
                backoff.restartTimeout();
            }
            pending.values().stream()
                    .distinct()
                    .forEach(rule -> requireTime(rule, backoff.spentNanos()));
            backoff.pause();
            Cancellation.check();
        }
    }

    /// Removes the storages that may be written now, and returns the steps left for the others.
    private long removePlaced(SortedMap<Long, PlacementRule> pending, Catalog catalog) {
        PlacementRules rules = rulesOf.apply(catalog);
        long total = 0;
        List<RegionLocation> found = List.of();
        for (Map.Entry<Long, PlacementRule> storage : new TreeMap<>(pending).entrySet()) {
            KeyRange keys = keysOf(storage.getKey(), catalog);
            if (found.size() != 1
                    || !found.getFirst().region().range().intersect(keys).equals(keys)) {
                found = regions.askLeadersOf(keys);
            }
            long steps =
                    found.stream()
                            .mapToLong(region -> stepsLeft(region, storage.getValue(), rules))
                            .sum();
            if (steps == 0) {
                pending.remove(storage.getKey());
            }
            total += steps;
        }
        return total;
    }

    private static KeyRange keysOf(long storage, Catalog catalog) {
        if (storage == Catalog.SHARED) {
            return new KeyRange(ByteSlice.EMPTY, Keys.ROWS);
        }
        return catalog.database(storage) == null
                ? Keys.ofStorage(storage)
                : KeyRange.prefix(Keys.ofLargeObjects(storage));
    }

    /// Counts the replicas that a region has yet to move into the zones of a rule, and its split.
    ///
    /// The split counts even if all replicas are inside. It shows that the scheduler knows the claim,
    /// and so has no older move under way.
    private long stepsLeft(RegionLocation location, PlacementRule rule, PlacementRules rules) {
        Set<NodeId> admitted =
                nodesIn(rule).stream().map(node -> node.node().id()).collect(Collectors.toSet());
        if (countOutside(meta.nodes(), admitted) == 0) {
            return 0;
        }
        KeyRange range = location.region().range();
        boolean isSplitOff =
                location.leader() != null
                        && rules.haveZonesOf(new KeySpan(range.start(), range.end()), rule);
        long outside = countOutside(location.region().replicas(), admitted);
        return outside + (isSplitOff ? 0 : 1);
    }

    private static long countOutside(List<NodeId> nodes, Set<NodeId> admitted) {
        return nodes.stream().filter(node -> !admitted.contains(node)).count();
    }

    private void requireTime(PlacementRule rule, long waitedNanos) {
        List<NodeStatus> inside = nodesIn(rule);
        List<String> down =
                inside.stream()
                        .filter(node -> node.liveness() != Liveness.LIVE)
                        .map(node -> Integer.toString(node.node().id().value()))
                        .toList();
        boolean lacksNodes =
                !down.isEmpty() && inside.size() - down.size() < InheritedRules.replicasOf(rule);
        if (waitedNanos > Slack.stretch(env, lacksNodes ? NODE_TIMEOUT_NANOS : TIMEOUT_NANOS)) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "could not place storage in the replica_zones \"%s\""
                                    .formatted(String.join(",", rule.replicaZones())))
                    .withDetail(
                            lacksNodes
                                    ? "Too few nodes are live there. Down: node %s."
                                            .formatted(String.join(", ", down))
                                    : "The nodes there took no replica. They may be drained or short of disk space.")
                    .withHint(
                            "Start or add a node in these zones, or change replica_zones. Then run the statement again.");
        }
    }

    /// Lists the active members that a rule admits.
    private List<NodeStatus> nodesIn(PlacementRule rule) {
        return meta.membership().status().stream()
                .filter(each -> each.node().state() == NodeRecord.State.ACTIVE)
                .filter(each -> rule.admits(each.node().zone()))
                .toList();
    }

    /// Lists the claims that are no longer needed. An exact claim is needed while its transaction
    /// may run, and while its storage has rows of no table or belongs to a temporary one.
    ///
    /// @param unnamed the prefixes of such rows and of temporary tables
    public List<StorageClaim> expired(
            Catalog catalog, NavigableSet<ByteSlice> unnamed, Timestamp safePoint, Timestamp now) {
        List<StorageClaim> expired = new ArrayList<>();
        StorageClaim lastSpare = null;
        for (StorageClaim claim : StorageClaim.allIn(catalog)) {
            KeyRange keys = Keys.ofStorage(claim.storage());
            ByteSlice next = unnamed.ceiling(keys.start());
            boolean isExpired =
                    switch (claim.kind()) {
                        case EXACT ->
                                claim.madeMillis() < safePoint.millis()
                                        && (next == null || !keys.contains(next));
                        case SPARE -> claim.madeMillis() < now.millis() - SPARE_MILLIS;
                    };
            if (isExpired) {
                expired.add(claim);
            }
            lastSpare = claim.kind() == Kind.SPARE ? claim : lastSpare;
        }
        if (lastSpare != null && expired.contains(lastSpare)) {
            skipNumbersBelow(lastSpare.spareEnd());
        }
        return expired;
    }

    /// Keeps later tables out of a spare claim's region, which may hold dropped rows of its zones.
    private void skipNumbersBelow(long end) {
        long left = end - meta.allocateIds(1) - 1;
        if (left > 0) {
            meta.allocateIds(Math.toIntExact(left));
        }
    }
}
