package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A node that is cut off cannot renew its schema lease.
class LapsedLeaseTest {
    @Test
    void aStatementWithACachedPlanKeepsItsTimeout() {
        try (SimulatedDatabase database = new SimulatedDatabase(1)) {
            NodeId node = database.others(database.host()).getFirst();
            Session session = database.connect(node);
            session.run("CREATE TABLE t (id int); SET statement_timeout = 200; TABLE t");
            database.isolate(node);
            database.world.runFor(Duration.ofSeconds(15));

            assertThat(session.ask("TABLE t")).isEqualTo("ERROR 57014");
        }
    }
}
