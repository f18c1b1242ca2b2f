package io.quorate.sql.script;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import io.quorate.tso.api.LockAuthority;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.internal.ClockOffsets;
import io.quorate.tso.internal.RunningTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// The metadata of a [LoneNode]. Its nodes are fixed, node 1 always hosts the locks, and its schema
/// leases never end.
abstract class LoneMeta extends LoneOracle implements ClusterMeta, ClusterNodes, LockAuthority {
    private final AtomicLong nextId = new AtomicLong(16384);
    private volatile int silentNodes;
    private volatile String zone = "";

    /// Puts all nodes into a zone.
    public void setZone(String name) {
        zone = name;
    }

    /// From now on the cluster has this many other members, which never answer.
    void setSilentNodes(int count) {
        silentNodes = count;
    }

    @Override
    public long allocateIds(int count) {
        return nextId.getAndAdd(count);
    }

    @Override
    public SchemaLease renewSchemaLease(long version) {
        return new SchemaLease.Granted(version, Timestamp.MAX);
    }

    @Override
    public List<OldLease> raiseMinimumSchemaVersion(long version) {
        return List.of();
    }

    @Override
    public void releaseSchemaLeasesBelow(long version) {}

    @Override
    public boolean transferSchemaLeases(long version) {
        renewSchemaLease(version);
        releaseSchemaLeasesBelow(version);
        return false;
    }

    @Override
    public boolean transferSchemaLeases(List<NodeId> nodes, long version) {
        return false;
    }

    @Override
    public List<NodeId> nodes() {
        return IntStream.rangeClosed(1, 1 + silentNodes).mapToObj(NodeId::new).toList();
    }

    @Override
    public ClusterNodes membership() {
        return this;
    }

    @Override
    public LockAuthority lockAuthority() {
        return this;
    }

    @Override
    public Map<NodeId, ClockOffsets> clockOffsets() {
        return Map.of();
    }

    @Override
    public ClockHistory clockHistory() {
        return ClockHistory.EMPTY;
    }

    @Override
    public RunningTime runningTime() {
        return RunningTime.UNBROKEN;
    }

    @Override
    public void advancePast(Timestamp time) {
        throw new UnsupportedOperationException("a lone node has no such service");
    }

    @Override
    public ClusterMap map() {
        return ClusterMap.of(nodes().stream().map(id -> NodeRecord.of(id, "", zone)).toList());
    }

    @Override
    public ClusterMap currentMap() {
        return map();
    }

    @Override
    public List<NodeStatus> status() {
        return map().nodes().values().stream()
                .map(node -> new NodeStatus(node, NodeStatus.Liveness.LIVE, 1, 0, 0, true))
                .toList();
    }

    @Override
    public List<NodeHealth> health() {
        return status().stream().map(NodeHealth::of).toList();
    }

    @Override
    public ClusterHealth clusterHealth() {
        return ClusterHealth.EMPTY;
    }

    @Override
    public ClusterHealth probeHealth() {
        return ClusterHealth.EMPTY;
    }

    @Override
    public void decommission(NodeId node, int replicasMax) {
        throw new UnsupportedOperationException("a lone node has no such service");
    }

    @Override
    public void recommission(NodeId node) {
        throw new UnsupportedOperationException("a lone node has no such service");
    }

    @Override
    public Set<NodeId> holdersAmong(List<NodeId> nodes) {
        return Set.of();
    }

    @Override
    public boolean confirmUpgrade() {
        return false;
    }

    @Override
    public NodeId leader() {
        return new NodeId(1);
    }

    @Override
    public Reading now() {
        return new Reading(1, next());
    }

    @Override
    public List<Lease> change(long term, List<Lease> added, List<Long> removed) {
        return added;
    }
}
