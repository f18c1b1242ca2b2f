package io.quorate.server.recovery;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.internal.recovery.StoreIdentity;
import io.quorate.raftstore.internal.recovery.StoredLog;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.internal.recovery.RegionRecovery;
import io.quorate.region.internal.recovery.SurvivingStore;
import io.quorate.server.monitor.EventFile;
import io.quorate.sql.internal.recovery.BrokenHistory;
import io.quorate.sql.internal.recovery.KeyNames;
import io.quorate.tso.internal.recovery.OracleRecovery;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/// One attempt at a recovery. Opening it reads the survivors and holds their locks; nothing is changed before
/// [#carryOut]. After an interruption, another attempt with the same survivors goes on from the [Journal].
public final class Recovery implements Closeable {
    /// The lost nodes may have later maps than any survivor, and must take the new one for newer still.
    private static final long SKIPPED_REVISIONS = 1_000_000;

    private static final String ONE_CLUSTER =
            "Give only directories of the cluster that is to be recovered.";

    private final List<Survivor> survivors;
    private final Deque<Closeable> opened = new ArrayDeque<>();
    private final OracleRecovery oracle = new OracleRecovery();
    private final StoreIdentity identity;
    private final ClusterMap oldMap;
    private final RegionRecovery regions;
    private final KeyNames names;

    /// @param keepsLatest whether to keep versions after the last state that is known to be consistent
    public Recovery(List<Survivor> survivors, boolean keepsLatest) throws IOException {
        this.survivors = List.copyOf(survivors);
        identity = commonIdentity(survivors);
        List<ClusterMap> maps = storedMaps(survivors);
        try {
            List<SurvivingStore> stores = new ArrayList<>();
            for (Survivor survivor : survivors) {
                StoredLog log = new StoredLog(survivor.env(), identity.clusterId());
                opened.push(log);
                StorageEngine engine = survivor.engineCopy().get();
                opened.push(engine);
                oracle.add(survivor.env(), log);
                SurvivingStore store = new SurvivingStore(survivor.env(), log, engine);
                opened.push(store);
                stores.add(store);
            }
            maps.addAll(oracle.maps());
            oldMap = Collections.max(maps, Comparator.comparingLong(ClusterMap::revision));
            regions = new RegionRecovery(stores, keepsLatest);
            requireCatalog(regions.gaps());
            names = new KeyNames(regions.read(KeyNames.CATALOG));
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    public RecoveryPlan plan() {
        List<NodeId> surviving =
                survivors.stream().map(survivor -> survivor.env().node()).sorted().toList();
        return new RecoveryPlan(
                surviving,
                oldMap.members().stream().filter(node -> !surviving.contains(node)).toList(),
                regions,
                names);
    }

    /// The id of the new cluster's node.
    public NodeId newNode(Disk target) throws IOException {
        Journal journal = Journal.read(target);
        if (journal != null) {
            return journal.node().node();
        }
        return new NodeId(1 + Collections.max(formerNodes().keySet()).value());
    }

    /// Fences the survivors, and makes the target a node's data directory. Leaves the journal at its check.
    ///
    /// @param target of the [#newNode]
    /// @param engine opens the target's, which this closes
    /// @param progress told how many regions are copied
    public Journal carryOut(Env target, Supplier<StorageEngine> engine, IntConsumer progress)
            throws IOException {
        Journal journal = Journal.read(target.disk());
        if (journal == null) {
            journal = decide(target).save(target.disk(), Journal.Step.COPYING);
        } else if (journal.step() != Journal.Step.COPYING) {
            return journal;
        } else if (journal.fingerprint() != regions.fingerprint()
                || journal.node().clusterId() != identity.clusterId()) {
            throw refusal(
                    "the interrupted recovery was begun with other data or options",
                    "Repeat it with the same directories and options, or recover into an empty directory.");
        }
        // First, so that no survivor can run and change between two attempts.
        for (Survivor survivor : survivors) {
            NodeDirectory.store(survivor.env().disk(), survivor.env().node(), journal.map());
        }
        try (StorageEngine data = engine.get()) {
            regions.copyInto(
                    data,
                    target.node(),
                    journal.firstId(),
                    BrokenHistory.changes(regions::read),
                    progress);
        }
        oracle.write(
                target, journal.map(), journal.firstId() + regions.regionCount(), regions.newest());
        journal.node().bootstrap(target.disk(), journal.map());
        Events.warning(
                target,
                "recovery",
                "the cluster was recovered after a lost majority; see recovery/report.txt on this node");
        EventFile.create(target);
        return journal.save(target.disk(), Journal.Step.CHECKING);
    }

    @Override
    public void close() throws IOException {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    /// The new cluster has another charter, so no former node hears it. It keeps the map's id, so that a former node
    /// which asks it at its start learns that it was removed.
    private Journal decide(Env target) {
        TreeMap<NodeId, NodeRecord> nodes = formerNodes();
        nodes.replaceAll((_, node) -> node.withState(NodeRecord.State.REMOVED));
        nodes.put(target.node(), NodeRecord.of(target.node(), "", ""));
        long charterId;
        do {
            charterId = 1L + target.random().nextInt(Integer.MAX_VALUE);
        } while (charterId == identity.charterId());
        return new Journal(
                Journal.Step.COPYING,
                regions.fingerprint(),
                new StoreIdentity(identity.clusterId(), charterId, target.node()),
                new ClusterMap(
                        oldMap.isReplicated() ? oldMap.id() : target.random().nextLong(),
                        oldMap.revision() + SKIPPED_REVISIONS,
                        VersionRange.SUPPORTED.newest(),
                        nodes),
                oracle.firstFreeId(regions.highestRegionId()));
    }

    private TreeMap<NodeId, NodeRecord> formerNodes() {
        TreeMap<NodeId, NodeRecord> nodes = new TreeMap<>(oldMap.nodes());
        survivors.forEach(survivor ->
                nodes.computeIfAbsent(survivor.env().node(), id -> NodeRecord.of(id, "", "")));
        return nodes;
    }

    /// That of the first survivor.
    private static StoreIdentity commonIdentity(List<Survivor> survivors) throws IOException {
        StoreIdentity first =
                identityOf(survivors.getFirst().name(), survivors.getFirst().env().disk());
        Map<NodeId, String> seen = new HashMap<>();
        for (Survivor survivor : survivors) {
            StoreIdentity other = identityOf(survivor.name(), survivor.env().disk());
            if (other.clusterId() != first.clusterId() || other.charterId() != first.charterId()) {
                throw refusal(
                        "%s and %s belong to different clusters"
                                .formatted(survivors.getFirst().name(), survivor.name()),
                        ONE_CLUSTER);
            }
            String twin = seen.put(other.node(), survivor.name());
            if (twin != null) {
                throw refusal(
                        "%s and %s both belong to node %d"
                                .formatted(twin, survivor.name(), other.node().value()),
                        "Give the newest directory of each node, once.");
            }
        }
        return first;
    }

    /// Throws if it is not a node's data directory.
    public static StoreIdentity identityOf(String name, Disk disk) throws IOException {
        StoreIdentity identity = StoreIdentity.read(disk);
        if (identity == null) {
            throw refusal(
                    name + " is not the data directory of a node: it has no readable log in raft/",
                    "With `quorate start`, the nodes' directories are n1, n2, … below --data.");
        }
        return identity;
    }

    private static List<ClusterMap> storedMaps(List<Survivor> survivors) {
        List<ClusterMap> maps = new ArrayList<>(List.of(ClusterMap.EMPTY));
        for (Survivor survivor : survivors) {
            NodeDirectory.Stored stored = NodeDirectory.read(survivor.env().disk());
            if (stored != null) {
                QuorateException tooNew = stored.map().migrated().refusal(VersionRange.SUPPORTED);
                if (tooNew != null) {
                    throw tooNew;
                }
                maps.add(stored.map());
            }
        }
        // Clusters that began with release 0.1.0 all have the charter 0.
        if (maps.stream().filter(ClusterMap::isReplicated).map(ClusterMap::id).distinct().count()
                > 1) {
            throw refusal("these directories belong to different clusters", ONE_CLUSTER);
        }
        return maps;
    }

    private static void requireCatalog(List<KeyRange> gaps) {
        if (gaps.stream().anyMatch(gap -> !gap.intersect(KeyNames.CATALOG).isEmpty())) {
            throw refusal(
                    "these directories have no replica of the catalog, without which no table can be read",
                    "Add the directories of all other surviving nodes, or restore a backup.");
        }
    }

    private static QuorateException refusal(String message, String hint) {
        return new QuorateException(ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, message)
                .withHint(hint);
    }
}
