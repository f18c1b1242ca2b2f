package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// The lock modes by which readers and schema changes wait are used only once all nodes know them.
class ReaderWaitsUpgradeTest {
    @Test
    void theWaitBeginsWithTheLastUpgradedNode() {
        try (SimulatedDatabase database =
                new SimulatedDatabase(
                        1,
                        (world, started) -> {
                            Cluster cluster = new Cluster(world, started);
                            cluster.startAs(new VersionRange(5, 5));
                            return cluster;
                        })) {
            database.connect(0).run("CREATE TABLE t (v int)");
            for (NodeId node : Cluster.NODES) {
                database.cluster().restartAs(node, new VersionRange(5, 6));
                database.world().runFor(Duration.ofSeconds(15));
                database.awaitOpen();
                boolean isUpgraded = node.equals(Cluster.NODES.getLast());

                Session reader = database.connect(0);
                Session migration = database.connect(1);
                reader.run("BEGIN; TABLE t");
                migration.send("TRUNCATE t");
                assertThat(migration.endsWithin(Duration.ofSeconds(10))).isEqualTo(!isUpgraded);
                assertThat(reader.ask("INSERT INTO t VALUES (1); COMMIT"))
                        .isEqualTo(isUpgraded ? "" : "ERROR 40001");
                assertThat(migration.answer()).isEmpty();
                reader.close();
                migration.close();
            }
        }
    }
}
