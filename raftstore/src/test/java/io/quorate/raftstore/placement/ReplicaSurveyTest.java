package io.quorate.raftstore.placement;

import static io.quorate.raftstore.api.NodeRecord.State.ACTIVE;
import static io.quorate.raftstore.api.NodeRecord.State.REMOVED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaSurveyTest {
    @Test
    void abandonedJoinsAskForNoReplicas() {
        assertThat(intendedSize(ACTIVE, REMOVED, REMOVED)).isEqualTo(1);
    }

    @Test
    void aRecoveredClusterShouldRegainItsSize() {
        assertThat(intendedSize(REMOVED, REMOVED, REMOVED, ACTIVE)).isEqualTo(3);
    }

    private static int intendedSize(NodeRecord.State... states) {
        return ReplicaSurvey.intendedSize(
                ClusterMap.of(
                        IntStream.range(0, states.length)
                                .mapToObj(i ->
                                        NodeRecord.of(new NodeId(i + 1), "", "")
                                                .withState(states[i]))
                                .toList()));
    }
}
