package io.quorate.tso.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeRulesTest {
    private static final VersionRange OLD = new VersionRange(2, 2);
    private static final VersionRange NEW = new VersionRange(2, 3);
    private static final ClusterMap SEED =
            new ClusterMap(
                    77,
                    0,
                    2,
                    ClusterMap.of(List.of(node(1, OLD), node(2, OLD), node(3, OLD))).nodes());

    private ClusterMap map = ClusterMap.EMPTY;

    @BeforeEach
    void bootstrap() {
        assertThat(refusal(new NodeChange.Join("host:4", "", OLD))).contains("not started");
        register(1, OLD);
    }

    @Test
    void theFirstSeedCounts() {
        ClusterMap other = ClusterMap.of(List.of(node(2, OLD), node(9, OLD)));
        apply(new NodeChange.Register(node(2, OLD), other));
        assertThat(map).isEqualTo(new ClusterMap(77, 1, 2, SEED.nodes()));
    }

    @Test
    void aJoinIsIdempotentUntilTheNodeStarts() {
        NodeChange join = new NodeChange.Join("host:4", "", OLD);
        assertThat(apply(join)).isEqualTo(apply(join)).isEqualTo(new NodeId(4));
        assertThat(map.members()).hasSize(3);
        register(4, OLD);
        assertThat(map.members()).hasSize(4);
        assertThat(refusal(join)).contains("node 4 already has the address", "--id 4");
    }

    @Test
    void tooFewNodesAreNeverLeft() {
        assertThat(refusal(decommission(1))).contains("2 would remain", "--join");
        register(4, OLD);
        apply(decommission(1));
        assertThat(refusal(decommission(2))).contains("2 would remain");
        apply(new NodeChange.Recommission(new NodeId(1)));
        assertThat(refusal(new NodeChange.Decommission(new NodeId(2), 4)))
                .contains("3 would remain");
        apply(decommission(2));
        assertThat(refusal(decommission(9))).contains("does not exist");
    }

    @Test
    void aRemovedNodeStaysOutAndItsIdIsNotReused() {
        register(4, OLD);
        apply(new NodeChange.Remove(new NodeId(4)));
        assertThat(map.members()).as("only a decommissioning node is removed").hasSize(4);
        apply(decommission(4));
        register(4, OLD);
        assertThat(map.nodesIn(NodeRecord.State.DECOMMISSIONING)).containsExactly(new NodeId(4));
        apply(new NodeChange.Remove(new NodeId(4)));
        assertThat(refusal(new NodeChange.Register(node(4, OLD), SEED)))
                .contains("was removed", "--join");
        assertThat(refusal(new NodeChange.Recommission(new NodeId(4)))).contains("already removed");
        assertThat(apply(new NodeChange.Join("host:4", "", OLD))).isEqualTo(new NodeId(5));
    }

    @Test
    void theVersionRisesWithTheLastUpgradeAndThenKeepsOldReleasesOut() {
        register(1, NEW);
        register(2, NEW);
        register(2, OLD);
        register(3, NEW);
        assertThat(map.version()).isEqualTo(2);
        assertThat(refusal(new NodeChange.Join("host:4", "", new VersionRange(3, 4))))
                .contains("Stop all nodes");
        register(2, NEW);
        assertThat(map.version()).isEqualTo(3);
        assertThat(refusal(new NodeChange.Register(node(2, OLD), SEED)))
                .contains("runs at version 3");
        assertThat(refusal(new NodeChange.Join("host:4", "", OLD))).contains("runs at version 3");
    }

    @Test
    void removingTheLastOldNodeRaisesTheVersion() {
        List.of(2, 3, 4).forEach(id -> register(id, NEW));
        apply(decommission(1));
        assertThat(map.version()).isEqualTo(2);
        apply(new NodeChange.Remove(new NodeId(1)));
        assertThat(map.version()).isEqualTo(3);
    }

    private static NodeRecord node(int id, VersionRange versions) {
        return new NodeRecord(new NodeId(id), "host:" + id, "", NodeRecord.State.ACTIVE, versions);
    }

    private static NodeChange decommission(int id) {
        return new NodeChange.Decommission(new NodeId(id), 3);
    }

    private void register(int id, VersionRange versions) {
        apply(new NodeChange.Register(node(id, versions), SEED));
    }

    private NodeId apply(NodeChange change) {
        NodeOutcome.Done done = (NodeOutcome.Done) outcome(change);
        map = done.map();
        return done.node();
    }

    private String refusal(NodeChange change) {
        NodeOutcome.Refused refused = (NodeOutcome.Refused) outcome(change);
        return refused.message() + " " + refused.hint();
    }

    /// By way of the change's bytes, as in the log.
    private NodeOutcome outcome(NodeChange change) {
        ByteWriter out = new ByteWriter();
        Codecs.of(NodeChange.class).write(change, out);
        return NodeRules.apply(
                map, Codecs.of(NodeChange.class).read(new ByteReader(out.toSlice())));
    }
}
