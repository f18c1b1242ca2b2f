package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.RaftBatch;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DepartedLeaderTest {
    @Test
    void aStoreWithoutTheReplicaReleasesWhatWasPromisedToIt() {
        NodeId former = new NodeId(1);
        GroupId group = new GroupId(9);
        List<GroupMessages> answers = new ArrayList<>();
        try (SimWorld world = new SimWorld(1)) {
            world.machine(former).start(env -> new RaftStore(env, RaftStoreConfig.standard(7)));
            world.runFor(Duration.ofSeconds(1));
            world.machine(new NodeId(2))
                    .start(env -> {
                        env.network()
                                .listen(
                                        RaftBatch.TOPIC,
                                        (_, batch) -> answers.addAll(batch.groups()));
                        env.network()
                                .send(
                                        former,
                                        RaftBatch.TOPIC,
                                        new RaftBatch(
                                                List.of(
                                                        new GroupMessages(
                                                                group,
                                                                0,
                                                                List.of(
                                                                        new Message.LeaseHeld(
                                                                                2, 1, 0, 8))))));
                    });
            world.runFor(Duration.ofSeconds(1));
        }
        assertThat(answers)
                .containsExactly(
                        new GroupMessages(
                                group, 0, List.of(new Message.LeaseReleased(1, 2, 0, 8))));
    }
}
