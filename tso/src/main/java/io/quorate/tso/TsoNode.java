package io.quorate.tso;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.internal.HealthModel;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.clock.PeerClocks;
import io.quorate.tso.internal.directory.DirectoryGuard;
import io.quorate.tso.nodes.DirectoryClaims;
import io.quorate.tso.rpc.TsoService;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One node's share in the oracle: a replica of its group, its service on the network, and the
/// clients through which this node asks it. One per node; it ends with the node.
public final class TsoNode {
    private final HealthModel health;
    private final OracleReplica replica;
    private final OracleChannel channel;
    private final OracleClient oracle;
    private final MetaClient meta;
    private final NodeRegistry registry;

    /// Opens the replica and begins to serve. Throws where the saved state is damaged.
    ///
    /// @param firstVoters as of [RaftStore#openOrJoin]
    /// @param directory told of each change of the cluster map
    public TsoNode(Env env, RaftStore store, List<NodeId> firstVoters, NodeDirectory directory) {
        this(env, store, firstVoters, directory, _ -> {});
    }

    /// Also passes the replicated claims to the guard.
    public TsoNode(
            Env env,
            RaftStore store,
            List<NodeId> firstVoters,
            NodeDirectory directory,
            DirectoryGuard guard) {
        this(env, store, firstVoters, directory, guard::learn);
        guard.whenSuperseded(_ -> registry.close());
    }

    private TsoNode(
            Env env,
            RaftStore store,
            List<NodeId> firstVoters,
            NodeDirectory directory,
            Consumer<DirectoryClaims> claims) {
        PeerClocks clocks = new PeerClocks(env, directory);
        replica = new OracleReplica(env, store, firstVoters, directory, claims, clocks);
        OracleLeader leader = new OracleLeader(env, replica, directory, clocks);
        clocks.start(leader::offsetMillis);
        health = store.healthModel();
        health.onClocks(clocks);
        env.network().serve(TsoService.service(), (_, request) -> leader.handle(request));
        channel = new OracleChannel(env, replica, leader, () -> candidates(store, directory));
        oracle = new OracleClient(env, channel);
        registry = new NodeRegistry(env, store, directory, channel);
        meta =
                new MetaClient(
                        env,
                        directory,
                        registry,
                        channel,
                        new LockLeases(replica, leader, this::leader),
                        clocks);
    }

    /// Who may lead the oracle: the live nodes that say that they vote in its group, or else anybody.
    private static List<NodeId> candidates(RaftStore store, NodeDirectory directory) {
        List<NodeId> voters =
                store.nodes().stream()
                        .filter(node ->
                                node.votesInOracle() && node.liveness() == NodeStatus.Liveness.LIVE)
                        .map(node -> node.node().id())
                        .toList();
        return voters.size() > 1 ? voters : directory.members();
    }

    public NodeRegistry registry() {
        return registry;
    }

    public TimestampOracle oracle() {
        return oracle;
    }

    public ClusterMeta meta() {
        return meta;
    }

    /// The node that leads the oracle's group, as far as known here.
    public @Nullable NodeId leader() {
        NodeId known = replica.leader();
        return known == null ? channel.lastToAnswer() : known;
    }

    public GroupStatus status() {
        return replica.status();
    }

    /// Stops reading the other nodes' clocks, and saving the state. The replica ends with its store.
    public void stop() {
        health.onClocks(null);
        replica.stopSaving();
    }
}
