package io.quorate.sql.ddl.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.Unpinned;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.internal.SizeLimits;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.placement.CatalogPlacement;
import io.quorate.sql.placement.ColocationGroup;
import io.quorate.sql.placement.ColocationGroup.Member;
import io.quorate.sql.placement.InheritedRules;
import io.quorate.sql.placement.RegionSlices;
import io.quorate.sql.row.Buckets;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.KeyParts;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// SPLIT AT, SCATTER and TRANSFER LEADER: where a table's rows live.
public final class RegionAdmin {
    private static final long TIMEOUT_NANOS = 20_000_000_000L;

    /// When no leader has moved for this long, the rest stay where they are.
    private static final long MOVE_NANOS = 5_000_000_000L;

    /// The same, where a target has no replica yet and placement has to give it one.
    private static final long MOVE_WITH_REPLICA_NANOS = 60_000_000_000L;

    private static final long PAUSE_NANOS = 20_000_000L;

    private static final int RANDOM_KEYS_MAX = 1_000;
    private static final int SPLIT_TRIES = 5;

    private final Env env;
    private final RegionClient client;
    private final ClusterMeta meta;

    /// Where a region's leader is to be.
    private record Move(RegionDescriptor region, NodeId target) {}

    public RegionAdmin(Env env, RegionClient client, ClusterMeta meta) {
        this.env = env;
        this.client = client;
        this.meta = meta;
    }

    /// Carries out an action for a table, or for those of its partitions that hold rows.
    public void run(AlterAction.OnRegions action, TableDescriptor table, DdlSession session) {
        List<TableDescriptor> tables =
                Hierarchy.withPartitions(table, session.changes().known()).stream()
                        .filter(each -> !each.isPartitioned())
                        .toList();
        switch (action) {
            case AlterAction.SplitAt split ->
                    split(
                            tables.stream()
                                    .map(each -> new Member(each, keyIndexOf(each)))
                                    .toList(),
                            split.keys(),
                            session);
            case AlterAction.SplitAtBuckets _ -> tables.forEach(this::splitAtBuckets);
            case AlterAction.SplitAtRandom split ->
                    tables.forEach(each -> splitAtRandom(each, split, session));
            case AlterAction.Scatter _ -> scatter(tables, session);
            case AlterAction.TransferLeader transfer -> {
                tables.forEach(each -> transfer(each, transfer.key(), transfer.node(), session));
                if (transfer.key() == null && transfer.node() == null) {
                    releaseSlices(tables, session);
                }
            }
        }
    }

    /// Makes a region begin at each of these keys of the indexes, and one at each index itself. See [SplitKeys] for groups.
    private void split(List<Member> indexes, List<Compound.Row> keys, DdlSession session) {
        SplitKeys splits = new SplitKeys(placement(session), session);
        for (Member each : indexes) {
            for (Compound.Row key : keys) {
                splits.add(
                        each,
                        each.index().equals(keyIndexOf(each.table()))
                                ? keyOf(each.table(), key, session)
                                : entryOf(each, key, session));
            }
        }
        splits.all().forEach(RegionAdmin::checkLength);
        splits.all().forEach(this::splitAt);
    }

    private static void checkLength(ByteSlice boundary) {
        if (boundary.length() > SizeLimits.BOUNDARY_BYTES_MAX) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "split key size %d exceeds maximum %d"
                                    .formatted(boundary.length(), SizeLimits.BOUNDARY_BYTES_MAX))
                    .withHint("Split at a prefix of the value.");
        }
    }

    /// ALTER INDEX … SPLIT AT. An index of a partitioned table stands for its copies.
    public void splitIndex(
            TableDescriptor table, String name, List<Compound.Row> keys, DdlSession session) {
        List<Member> copies = new ArrayList<>();
        table.indexes().stream()
                .filter(index -> index.name().equals(name))
                .forEach(index -> addCopies(table, index, session.changes().known(), copies));
        split(copies, keys, session);
    }

    private static void addCopies(
            TableDescriptor table, IndexDescriptor index, Schema schema, List<Member> copies) {
        if (!table.isPartitioned()) {
            copies.add(new Member(table, index));
            return;
        }
        for (TableDescriptor partition : schema.childrenOf(table)) {
            IndexDescriptor copy = Hierarchy.copyOf(index.oid(), partition);
            if (copy != null) {
                addCopies(partition, copy, schema, copies);
            }
        }
    }

    private static ByteSlice entryOf(Member of, Compound.Row key, DdlSession session) {
        IndexDescriptor index = of.index();
        if (index.method() != AccessMethod.BTREE || index.isExclusion()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "index \""
                                    + index.name()
                                    + "\" is not ordered by its columns, so it cannot be split at values")
                    .withPosition(key.position());
        }
        if (key.elements().size() > Buckets.typesOf(index).size() + index.columnIds().size()) {
            throw new QuorateException(
                            ErrorCode.SYNTAX_ERROR,
                            "index \"%s\" has %s%d columns, not %d"
                                    .formatted(
                                            index.name(),
                                            index.hashBuckets() == 0 ? "" : "a bucket and ",
                                            index.columnIds().size(),
                                            key.elements().size()))
                    .withPosition(key.position());
        }
        return encode(of.table(), index, key, session);
    }

    private CatalogPlacement placement(DdlSession session) {
        return new CatalogPlacement(session.changes().known().catalog());
    }

    /// Makes a region begin at each bucket of the table's hash-sharded indexes.
    private void splitAtBuckets(TableDescriptor table) {
        List<IndexDescriptor> sharded =
                IndexRecords.storedIndexes(table).stream()
                        .filter(index -> index.hashBuckets() > 0)
                        .toList();
        if (sharded.isEmpty()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "table \"" + table.name() + "\" has no hash-sharded key or index")
                    .withHint("Set the parameter hash_buckets on an index.");
        }
        for (IndexDescriptor index : sharded) {
            List<ByteSlice> buckets = Buckets.prefixesOf(table, index);
            splitAt(Keys.ofIndex(table, index).start());
            buckets.subList(1, buckets.size()).forEach(this::splitAt);
        }
    }

    /// Splits the rows and each secondary index at [SplitPoints].
    private void splitAtRandom(
            TableDescriptor table, AlterAction.SplitAtRandom split, DdlSession session) {
        if (split.count() < 1 || split.count() > RANDOM_KEYS_MAX) {
            throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "SPLIT AT RANDOM takes between 1 and " + RANDOM_KEYS_MAX + " keys")
                    .withPosition(split.position());
        }
        Integer seed = split.seed();
        SplitPoints points =
                new SplitPoints(
                        session.changes().transaction(),
                        seed == null ? env.random().nextLong() : seed);
        for (IndexDescriptor index : IndexRecords.storedIndexes(table)) {
            points.choose(Keys.ofIndex(table, index), split.count()).forEach(this::splitAt);
        }
    }

    /// Deals the slices of the tables' groups out to all live nodes of their zones in turn. The tables' other regions, and those of a group
    /// that is not cut into slices, are spread over the nodes that have them.
    private void scatter(List<TableDescriptor> tables, DdlSession session) {
        Map<RegionId, Move> moves = new LinkedHashMap<>();
        for (ColocationGroup group : placement(session).groupsOf(tables)) {
            dealSlices(group, session).forEach(move -> moves.putIfAbsent(move.region().id(), move));
        }
        for (TableDescriptor table : tables) {
            Map<NodeId, Integer> given = new HashMap<>();
            for (RegionDescriptor region : regionsOf(Keys.ofIndexes(table))) {
                if (!moves.containsKey(region.id())) {
                    NodeId target =
                            Collections.min(
                                    region.replicas(),
                                    Comparator.comparing(node -> given.getOrDefault(node, 0)));
                    given.merge(target, 1, Integer::sum);
                    moves.put(region.id(), new Move(region, target));
                }
            }
        }
        carryOut(List.copyOf(moves.values()), session);
    }

    /// Leaves the slices of the tables' groups to placement again. SCATTER of one member pins them all.
    private void releaseSlices(List<TableDescriptor> tables, DdlSession session) {
        for (ColocationGroup group : placement(session).groupsOf(tables)) {
            dealSlices(group, session)
                    .forEach(move -> ask(new Move(move.region(), Unpinned.ANYWHERE)));
        }
    }

    /// A region that holds several slices goes with the first.
    private List<Move> dealSlices(ColocationGroup group, DdlSession session) {
        group.members().forEach(member -> awaitLeaders(member.range()));
        RegionSlices slices = RegionSlices.read(List.of(group), client);
        if (slices.partsOf(KeyRange.ALL).getFirst().sliced().cuts.isEmpty()) {
            return List.of();
        }
        List<NodeId> nodes =
                liveNodes(placement(session).ruleOf(group.members().getFirst().table()));
        List<Move> moves = new ArrayList<>();
        for (RegionDescriptor region :
                regionsOf(
                        SplitKeys.ownedMembers(group, session).stream()
                                .map(Member::range)
                                .toList())) {
            int slice = slices.partsOf(region.range()).getFirst().firstSlice();
            moves.add(new Move(region, nodes.get(slice % nodes.size())));
        }
        return moves;
    }

    /// The live nodes that a rule admits, in order of id. All members where there is none, or their state is unknown.
    private List<NodeId> liveNodes(PlacementRule rule) {
        List<NodeId> live =
                meta.membership().status().stream()
                        .filter(each ->
                                each.liveness() == NodeStatus.Liveness.LIVE
                                        && each.node().state() == NodeRecord.State.ACTIVE)
                        .filter(each -> rule.admits(each.node().zone()))
                        .map(each -> each.node().id())
                        .toList();
        return (live.isEmpty() ? meta.nodes() : live).stream().sorted().toList();
    }

    /// @param node null to leave the leaders to placement again
    private void transfer(
            TableDescriptor table,
            Compound.@Nullable Row key,
            @Nullable Long node,
            DdlSession session) {
        NodeId target = node == null ? Unpinned.ANYWHERE : member(node);
        if (node != null) {
            requireAdmitted(target, table, session);
        }
        List<KeyRange> ranges = Keys.ofIndexes(table);
        if (key != null) {
            ByteSlice start = keyOf(table, key, session);
            ranges = List.of(new KeyRange(start, start.successor()));
        }
        List<Move> moves =
                regionsOf(ranges).stream().map(region -> new Move(region, target)).toList();
        if (node != null) {
            carryOut(moves, session);
        } else {
            moves.forEach(this::ask);
        }
    }

    private void requireAdmitted(NodeId target, TableDescriptor table, DdlSession session) {
        NodeRecord node = meta.membership().map().nodes().get(target);
        Schema schema = session.changes().known();
        PlacementRule rule =
                InheritedRules.ofTable(table, schema, InheritedRules.ofDatabase(schema));
        if (node != null && !rule.admits(node.zone())) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "node %d is outside the replica_zones of table \"%s\""
                                    .formatted(target.value(), table.name()))
                    .withHint(
                            "Choose a node in \"" + String.join(",", rule.replicaZones()) + "\".");
        }
    }

    private NodeId member(long node) {
        return meta.nodes().stream()
                .filter(member -> member.value() == node)
                .findFirst()
                .orElseThrow(() ->
                        new QuorateException(
                                        ErrorCode.UNDEFINED_OBJECT,
                                        "node " + node + " does not exist")
                                .withHint("The nodes are " + meta.nodes() + "."));
    }

    /// Asks the leaders to hand over until they have: a node that was just started may miss the first request. The last
    /// one reaches the target itself, which makes its pin last.
    private void carryOut(List<Move> moves, DdlSession session) {
        long beginNanos = env.clock().nanos();
        long patienceNanos =
                moves.stream().anyMatch(this::needsReplica) ? MOVE_WITH_REPLICA_NANOS : MOVE_NANOS;
        List<Move> left = new ArrayList<>(moves);
        left.forEach(this::ask);
        left.removeIf(this::isDone);
        while (!left.isEmpty()
                && env.clock().nanos() - beginNanos < Slack.stretch(env, patienceNanos)) {
            Cancellation.check();
            Cancellation.sleep(env, PAUSE_NANOS);
            left.forEach(this::ask);
            if (left.removeIf(this::isDone)) {
                beginNanos = env.clock().nanos();
            }
        }
        if (!left.isEmpty()) {
            TreeSet<NodeId> unable = new TreeSet<>();
            left.forEach(move -> unable.add(move.target()));
            session.notice(
                    "01000",
                    "%d of %d regions stay where they are: %s did not take over"
                            .formatted(left.size(), moves.size(), unable));
        }
    }

    private boolean needsReplica(Move move) {
        return !move.region().replicas().contains(move.target())
                && meta.membership().status().stream()
                        .anyMatch(node ->
                                node.node().id().equals(move.target())
                                        && node.liveness() == NodeStatus.Liveness.LIVE);
    }

    /// Asks the regions: cached routes may not know of a split.
    private Collection<RegionDescriptor> regionsOf(List<KeyRange> ranges) {
        Map<RegionId, RegionDescriptor> regions = new LinkedHashMap<>();
        for (KeyRange range : ranges) {
            awaitLeaders(range).forEach(each -> regions.put(each.region().id(), each.region()));
        }
        return regions.values();
    }

    /// Only a leader is sure to know its region's borders, and a region that has just been split off has none yet.
    private List<RegionLocation> awaitLeaders(KeyRange range) {
        long beginNanos = env.clock().nanos();
        List<RegionLocation> found = client.askLeadersOf(range);
        while (found.stream().anyMatch(each -> each.leader() == null)
                && env.clock().nanos() - beginNanos < Slack.stretch(env, MOVE_NANOS)) {
            Cancellation.check();
            Cancellation.sleep(env, PAUSE_NANOS);
            found = client.askLeadersOf(range);
        }
        return found;
    }

    /// The region is asked even if it is known to begin there: the boundary may be an automatic one, or merged away. A
    /// refusal corrects the cached borders.
    ///
    /// A slow split refuses its own retry, and the router then reports an unknown outcome before the timeout. A new request
    /// finds out whether the boundary exists.
    private void splitAt(ByteSlice key) {
        long beginNanos = env.clock().nanos();
        for (int tries = 1; ; tries++) {
            RegionId id = new RegionId(meta.allocateIds(1));
            SendResult result =
                    client.send(
                            key,
                            TIMEOUT_NANOS,
                            header -> new RegionRequest.Split(header, List.of(key), List.of(id)));
            if (result instanceof SendResult.Regroup
                    && client.regionOf(key).range().start().equals(key)) {
                return;
            }
            boolean hasTime = env.clock().nanos() - beginNanos < Slack.stretch(env, TIMEOUT_NANOS);
            boolean mayRetry =
                    result instanceof SendResult.Regroup
                            || (result instanceof SendResult.Unknown
                                    && hasTime
                                    && !Cancellation.isWanted());
            if (!mayRetry || tries == SPLIT_TRIES) {
                expectAnswer(result);
                return;
            }
        }
    }

    private void ask(Move move) {
        expectAnswer(
                client.send(
                        move.region().range().start(),
                        TIMEOUT_NANOS,
                        header -> new RegionRequest.TransferLeader(header, move.target())));
    }

    /// Whether the leader that was asked last is the one wanted.
    private boolean isDone(Move move) {
        ByteSlice first = move.region().range().start();
        return client.locationsOf(new KeyRange(first, first.successor())).stream()
                .allMatch(location -> move.target().equals(location.leader()));
    }

    private static void expectAnswer(SendResult result) {
        Cancellation.check();
        switch (result) {
            case SendResult.Answered _ -> {
                // Done.
            }
            case SendResult.Regroup _ ->
                    throw new QuorateException(
                            ErrorCode.OBJECT_IN_USE, "the table's regions change; try again");
            case SendResult.Unavailable unavailable ->
                    throw new QuorateException(
                            ErrorCode.CANNOT_CONNECT_NOW, "no answer: " + unavailable.why());
            case SendResult.Unknown unknown ->
                    throw new QuorateException(
                            ErrorCode.CANNOT_CONNECT_NOW, "no answer: " + unknown.why());
        }
    }

    /// Returns the index in which SPLIT AT and TRANSFER LEADER look for the keys of a table.
    public static IndexDescriptor keyIndexOf(TableDescriptor table) {
        return Objects.requireNonNullElse(table.primaryKey(), table.primary());
    }

    private static ByteSlice keyOf(TableDescriptor table, Compound.Row key, DdlSession session) {
        IndexDescriptor index = keyIndexOf(table);
        int first = Buckets.typesOf(index).size();
        if (index.columnIds().isEmpty() && key.elements().size() > first) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "table \"" + table.name() + "\" has no primary key to split at")
                    .withPosition(key.position());
        }
        int[] positions = table.positionsOf(index);
        if (key.elements().isEmpty() || key.elements().size() > first + positions.length) {
            throw new QuorateException(
                            ErrorCode.SYNTAX_ERROR,
                            "the primary key of \""
                                    + table.name()
                                    + (first == 0 ? "\" has " : "\" has a bucket and ")
                                    + positions.length
                                    + " columns, not "
                                    + key.elements().size())
                    .withPosition(key.position());
        }
        return encode(table, index, key, session);
    }

    /// A key of a hash-sharded index begins with a bucket.
    private static ByteSlice encode(
            TableDescriptor table, IndexDescriptor index, Compound.Row key, DdlSession session) {
        index.requireCurrent();
        int first = Buckets.typesOf(index).size();
        ByteSlice prefix =
                Buckets.prefixesOf(table, index)
                        .get(first == 0 ? 0 : bucketOf(index, key, session));
        for (int i = first; i < key.elements().size(); i++) {
            SqlType type = table.columnsOf(index).get(i - first).type();
            Object value = session.evaluate(key.elements().get(i), type);
            prefix = prefix.concat(KeyParts.of(type, index.orders().get(i - first), value));
        }
        return prefix;
    }

    private static int bucketOf(IndexDescriptor index, Compound.Row key, DdlSession session) {
        int buckets = index.hashBuckets();
        if (session.evaluate(key.elements().getFirst(), SqlType.INT8) instanceof Long bucket
                && bucket >= 0
                && bucket < buckets) {
            return bucket.intValue();
        }
        throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "a hash-sharded key must begin with a bucket from 0 to " + (buckets - 1))
                .withHint("SPLIT AT BUCKETS splits at all of them.")
                .withPosition(key.position());
    }
}
