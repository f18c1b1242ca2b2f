package io.quorate.tso;

import io.quorate.common.check.Check;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.tso.api.ClusterNodes;
import io.quorate.tso.nodes.NodeChange;
import io.quorate.tso.nodes.NodeOutcome;
import io.quorate.tso.nodes.VersionHold;
import io.quorate.tso.rpc.TsoReply;
import io.quorate.tso.rpc.TsoRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node's access to the replicated cluster map.
public final class NodeRegistry implements ClusterNodes, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeRegistry.class);
    private static final long UPDATE_WAIT_NANOS = 5_000_000_000L;

    private final Env env;
    private final RaftStore store;
    private final NodeDirectory directory;
    private final OracleChannel channel;
    private volatile boolean closed;

    /// Null until the node registers.
    private volatile @Nullable VersionHold hold;

    NodeRegistry(Env env, RaftStore store, NodeDirectory directory, OracleChannel channel) {
        this.env = env;
        this.store = store;
        this.directory = directory;
        this.channel = channel;
    }

    /// Records this node in the map. A node that is no member yet waits for that, however long the oracle takes: garbage
    /// collection must know of it before it runs a transaction. Throws if the cluster refuses it.
    ///
    /// A member with a new release or address waits a few seconds at most. Its record may raise the cluster version, and its
    /// first clients should find that done.
    public void register(NodeRecord self) {
        hold = new VersionHold(env, self, this, this::registerOnce);
        ClusterMap map = directory.map();
        NodeRecord known = map.nodes().get(self.id());
        if (!map.isReplicated() || known == null || !known.isMember()) {
            registerPatiently();
        } else if (!known.withState(self.state()).equals(hold().record())) {
            Promise<Boolean> ended = new Promise<>();
            env.tasks()
                    .start(
                            "register",
                            () -> {
                                update();
                                ended.complete(true);
                            });
            ended.await(env, UPDATE_WAIT_NANOS);
        }
        if (hold().isHeld()) {
            log.warn(
                    "the upgrade is held until ADMIN UPGRADE CLUSTER confirms it node={} version={}",
                    self.id(),
                    hold().record().versions().newest());
        }
    }

    /// Gives a new node its id. It becomes a member when it registers.
    public NodeId admit(String address, String zone, VersionRange versions) {
        return change(new NodeChange.Join(address, zone, versions));
    }

    /// Removes a decommissioning node that holds nothing any more. For [RaftStore#place], which tells again if this
    /// fails.
    public void drained(NodeId node) {
        try {
            change(new NodeChange.Remove(node));
            log.info("node removed node={}", node);
        } catch (QuorateException e) {
            log.info("node is removed later node={} reason=\"{}\"", node, e.message());
        }
    }

    @Override
    public ClusterMap map() {
        return directory.map();
    }

    @Override
    public ClusterMap currentMap() {
        TsoReply reply = channel.ask(new TsoRequest.ReadMap());
        if (!(reply instanceof TsoReply.CurrentMap(ClusterMap map))) {
            throw Check.unreachable("asked for the cluster map, told " + reply);
        }
        directory.learn(map);
        return directory.map();
    }

    @Override
    public List<NodeStatus> status() {
        TreeMap<NodeId, NodeStatus> all = new TreeMap<>();
        map().nodes()
                .forEach((id, node) ->
                        all.put(id, new NodeStatus(node, Liveness.UNREACHABLE, 0, 0, 0, false)));
        store.nodes().forEach(status -> all.put(status.node().id(), status));
        return List.copyOf(all.values());
    }

    @Override
    public List<NodeHealth> health() {
        TreeMap<NodeId, NodeHealth> all = new TreeMap<>();
        status().forEach(status -> all.put(status.node().id(), NodeHealth.of(status)));
        store.health().forEach(health -> all.put(health.status().node().id(), health));
        return List.copyOf(all.values());
    }

    @Override
    public ClusterHealth clusterHealth() {
        return store.clusterHealth();
    }

    @Override
    public ClusterHealth probeHealth() {
        return store.probeHealth();
    }

    @Override
    public void decommission(NodeId node, int replicasMax) {
        ClusterMap map = currentMap();
        List<NodeId> staying = new ArrayList<>(map.nodesIn(NodeRecord.State.ACTIVE));
        // The oracle itself refuses where too few would remain, live or not.
        if (staying.remove(node) && staying.size() >= replicasMax) {
            List<NodeId> down = new ArrayList<>(staying);
            store.health().stream()
                    .filter(health -> health.state().isAnswering())
                    .forEach(health -> down.remove(health.status().node().id()));
            if (staying.size() - down.size() < replicasMax) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "cannot decommission node %d: %d replicas need %d live nodes, and %d would remain"
                                        .formatted(
                                                node.value(),
                                                replicasMax,
                                                replicasMax,
                                                staying.size() - down.size()))
                        .withHint("Start the nodes " + down + ", or add a node first.");
            }
        }
        change(new NodeChange.Decommission(node, replicasMax));
    }

    @Override
    public void recommission(NodeId node) {
        change(new NodeChange.Recommission(node));
    }

    @Override
    public Set<NodeId> holdersAmong(List<NodeId> nodes) {
        return hold().holdersAmong(nodes);
    }

    @Override
    public boolean confirmUpgrade() {
        return hold().confirm();
    }

    /// Gives up a registration that is still waiting for the oracle.
    @Override
    public void close() {
        closed = true;
    }

    private VersionHold hold() {
        return Check.present(hold, "a node registers before it serves");
    }

    /// A refusal comes of a newer map, of which the directory's listeners hear.
    private void update() {
        try {
            registerPatiently();
        } catch (QuorateException refused) {
            log.error("registration refused reason=\"{}\"", refused.message());
        }
    }

    private void registerPatiently() {
        while (!closed) {
            try {
                registerWithHold();
                return;
            } catch (QuorateException e) {
                if (e.code() != ErrorCode.CANNOT_CONNECT_NOW) {
                    throw e;
                }
                log.info("not registered yet reason=\"{}\"", e.message());
            }
        }
    }

    /// A node that was down or lost its disk may hold a version that the cluster has left. The current map ends that hold.
    private void registerWithHold() {
        NodeRecord self = hold().record();
        try {
            registerOnce(self);
        } catch (QuorateException refused) {
            if (refused.code() == ErrorCode.CANNOT_CONNECT_NOW
                    || currentMap().version() <= self.versions().newest()) {
                throw refused;
            }
            registerOnce(hold().record());
        }
    }

    private void registerOnce(NodeRecord self) {
        change(new NodeChange.Register(self, seed(self.versions())));
    }

    /// The first map of the cluster. Its first nodes all run one release, so it starts at that release's newest version
    /// without waiting for them to register.
    private ClusterMap seed(VersionRange release) {
        ClusterMap map = directory.map();
        if (map.isReplicated()) {
            return ClusterMap.EMPTY;
        }
        TreeMap<NodeId, NodeRecord> nodes = new TreeMap<>(map.nodes());
        nodes.replaceAll((id, node) ->
                new NodeRecord(id, node.address(), node.zone(), node.state(), release));
        return new ClusterMap(env.random().nextLong(), 0, release.newest(), nodes);
    }

    private NodeId change(NodeChange change) {
        TsoReply reply = channel.ask(new TsoRequest.ChangeNodes(change));
        if (!(reply instanceof TsoReply.NodesChanged(NodeOutcome outcome))) {
            throw Check.unreachable("asked to change the cluster map, told " + reply);
        }
        return switch (outcome) {
            case NodeOutcome.Done(ClusterMap map, NodeId node) -> {
                directory.learn(map);
                yield node;
            }
            case NodeOutcome.Refused refused -> throw refused.error();
        };
    }
}
