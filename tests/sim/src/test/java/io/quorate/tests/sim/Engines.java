package io.quorate.tests.sim;

import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.api.MergePolicy;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Client;
import io.quorate.sql.internal.replication.ReplicationSession;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The SQL engines of a cluster, one in each life of each node.
public final class Engines {
    private static final GarbageConfig COLLECTED_SOON = new GarbageConfig(1_000, 1_000_000_000L);

    private static final long PAUSE_NANOS = 100_000_000L;

    /// The same on every machine: a seed must give the same run.
    private static final int PROCESSORS = 4;

    private final Map<NodeId, QuorateSql> engines = new TreeMap<>();

    private final Map<NodeId, Graveyard> graveyards = new TreeMap<>();
    private final @Nullable GarbageConfig garbage;

    public Engines() {
        this(COLLECTED_SOON);
    }

    /// @param garbage null for engines that start no garbage collector
    public Engines(@Nullable GarbageConfig garbage) {
        this.garbage = garbage;
    }

    public void start(Cluster.Node node) {
        QuorateSql engine =
                new QuorateSql(
                        node.env(),
                        node.transactions(),
                        node.tso().oracle(),
                        node.tso().meta(),
                        node.router(),
                        1,
                        PROCESSORS);
        node.raft().regionPlacement().follow(engine::placementRules);
        engine.start();
        Graveyard graveyard = engine.graveyard();
        graveyards.put(node.id(), graveyard);
        if (garbage != null) {
            node.transactions().collectGarbage(node.tso().meta()::currentNodes, garbage, graveyard);
        }
        engines.put(node.id(), engine);
    }

    public QuorateSql of(NodeId node) {
        return Check.present(engines.get(node), "a node that is used has an engine");
    }

    /// The node's own collector uses it only while the node leads the oracle.
    public Graveyard graveyardOf(NodeId node) {
        return Check.present(graveyards.get(node), "a node that is used has an engine");
    }

    public @Nullable PlacementRules policyOf(NodeId node) {
        QuorateSql engine = engines.get(node);
        return engine == null ? null : engine.placementRules();
    }

    public MergePolicy mergePolicyOf(NodeId node) {
        QuorateSql engine = engines.get(node);
        return engine == null ? (_, _, _) -> false : engine.mergePolicy();
    }

    /// A new session on a node that has opened. Where the node cannot have one yet, it is asked again.
    public SqlConversation converse(Cluster.Node node) {
        return converse(node, QuorateSql.DATABASE);
    }

    public SqlConversation converse(Cluster.Node node, String database) {
        return converse(node, database, Client.LOCAL);
    }

    public SqlConversation converse(Cluster.Node node, String database, Client client) {
        QuorateSql engine =
                Check.present(engines.get(node.id()), "a node that is used has an engine");
        while (true) {
            try {
                return new SqlConversation(
                        engine.open(QuorateSql.SUPERUSER, database, Map.of(), client));
            } catch (QuorateException refused) {
                Statements.checkAborted(refused);
                node.env().tasks().sleepNanos(PAUSE_NANOS);
            }
        }
    }

    /// A session that takes replication commands.
    public ReplicationSession replicate(Cluster.Node node) {
        QuorateSql engine =
                Check.present(engines.get(node.id()), "a node that is used has an engine");
        return (ReplicationSession)
                engine.open(
                        QuorateSql.SUPERUSER,
                        QuorateSql.DATABASE,
                        Map.of(ReplicationSession.SETTING, ReplicationSession.LOGICAL));
    }
}
