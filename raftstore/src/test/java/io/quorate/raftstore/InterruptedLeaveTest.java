package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Mailbox;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InterruptedLeaveTest {
    @Test
    void aFirstVoterWhoseStateIsGoneButNotItsLogJoinsAgain() {
        NodeId node = new NodeId(1);
        List<RaftGroup> lives = new ArrayList<>();
        try (SimWorld world = new SimWorld(1)) {
            SimMachine machine = world.machine(node);
            // Each life has an empty state machine, as after one was destroyed.
            machine.start(env ->
                    lives.add(
                            new RaftStore(env, RaftStoreConfig.standard(7))
                                    .openOrJoin(
                                            GroupId.ORACLE,
                                            List.of(node),
                                            new ListMachine(new Mailbox<>(), true))));
            world.runFor(Duration.ofSeconds(10));
            assertThat(lives.getLast().status().leading()).isTrue();

            machine.kill();
            machine.restart();
            world.runFor(Duration.ofSeconds(1));

            assertThat(lives).hasSize(2);
            assertThat(lives.getLast().status().members().isEmpty()).isTrue();
        }
    }
}
