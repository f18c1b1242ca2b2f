package io.quorate.tests.sim.hot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.RegionStore;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.locks.Interleaving.Connection;
import io.quorate.tests.sim.locks.SimulatedDatabase;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class BusyHandOverTest {
    private static final NodeId OLD = Cluster.NODES.getFirst();
    private static final NodeId NEW = Cluster.NODES.getLast();

    @Test
    void aRowLockSurvivesAHandOverWhileTheLogRefusesEntries() {
        try (SimulatedDatabase database = new SimulatedDatabase(1, BusyHandOverTest::cluster)) {
            SimWorld world = database.world();
            Connection holder = database.connect(0);
            Connection other = database.connect(0);
            assertThat(
                            holder.ask(
                                    "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1);"
                                            + " ALTER TABLE t TRANSFER LEADER TO 1"))
                    .isEmpty();
            world.runFor(Duration.ofSeconds(5));
            assertThat(holder.ask("BEGIN; SELECT id FROM t WHERE id = 1 FOR UPDATE"))
                    .isEqualTo("1");
            DiskSpeed slow = DiskSpeed.syncing(Duration.ofMillis(50));
            Cluster.NODES.forEach(node -> world.machine(node).diskSpeed(slow));
            RaftGroup group =
                    database.cluster().node(OLD).raft().group(RegionStore.FIRST_REGION.group());

            other.send("INSERT INTO t VALUES (2)");
            world.runFor(Duration.ofMillis(10));
            GroupStatus busy = group.status();
            assertThat(busy.lastIndex()).isGreaterThan(busy.commitIndex());
            group.transferLeadership(NEW);
            world.runFor(Duration.ofSeconds(1));

            assertThat(group.status().leader()).isEqualTo(NEW);
            assertThat(other.answer()).isEmpty();
            assertThat(other.ask("SELECT id FROM t WHERE id = 1 FOR UPDATE NOWAIT"))
                    .isEqualTo("ERROR 55P03");
        }
    }

    @Test
    void aRowLockSurvivesAHandOverThatAFollowerHasPassedOn() {
        try (SimulatedDatabase database = new SimulatedDatabase(1, BusyHandOverTest::cluster)) {
            Connection holder = database.connect(0);
            assertThat(
                            holder.ask(
                                    "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1);"
                                            + " ALTER TABLE t TRANSFER LEADER TO 1"))
                    .isEmpty();
            database.world().runFor(Duration.ofSeconds(5));
            assertThat(holder.ask("BEGIN; SELECT id FROM t WHERE id = 1 FOR UPDATE"))
                    .isEqualTo("1");
            RaftGroup follower =
                    database.cluster().node(NEW).raft().group(RegionStore.FIRST_REGION.group());

            follower.transferLeadership(NEW);
            database.world().runFor(Duration.ofSeconds(1));

            assertThat(follower.status().leader()).isEqualTo(NEW);
            assertThat(database.connect(0).ask("SELECT id FROM t WHERE id = 1 FOR UPDATE NOWAIT"))
                    .isEqualTo("ERROR 55P03");
        }
    }

    private static Cluster cluster(SimWorld world, Consumer<Cluster.Node> clients) {
        Cluster cluster = new Cluster(world, clients);
        cluster.limitUncommittedBytes(1);
        return cluster;
    }
}
