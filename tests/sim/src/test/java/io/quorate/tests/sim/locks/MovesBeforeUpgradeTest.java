package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.Cluster;
import io.quorate.tso.internal.HoldFile;
import java.util.List;
import org.junit.jupiter.api.Test;

/// At cluster version 5, a deletion need not say that its row has moved. Statements and cursors still find such a row.
class MovesBeforeUpgradeTest {
    private static final List<String> SETUP =
            List.of(
                    "setup: CREATE TABLE t (id int PRIMARY KEY, n int DEFAULT 0)",
                    "setup: INSERT INTO t VALUES (1), (2), (3)");

    private static final String CURSOR =
            """
            b: BEGIN; DECLARE c CURSOR FOR SELECT id FROM t, generate_series(1, 2) ORDER BY id FOR UPDATE OF t; FETCH 2 FROM c => 1, 1
            a: UPDATE t SET id = 7 WHERE id = 2
            b: FETCH ALL FROM c => 3, 3, 7, 7
            """;

    private static final String THIRD_RUN =
            """
            a: BEGIN; UPDATE t SET n = 0 WHERE id = 1
            b: BEGIN; UPDATE t SET n = n + 1 => waits for a
            c: INSERT INTO t VALUES (4)
            c: BEGIN; UPDATE t SET n = 0 WHERE id = 4
            a: COMMIT
            b meanwhile => waits for c
            a: INSERT INTO t VALUES (5)
            a: BEGIN; UPDATE t SET id = 7 WHERE id = 5
            c: COMMIT
            b meanwhile => waits for a
            a: COMMIT
            b ends
            b: COMMIT; SELECT n FROM t WHERE id = 7 => 1
            """;

    private static final String RISE_DURING_THIRD_RUN =
            """
            a: BEGIN; UPDATE t SET n = 0 WHERE id = 1
            b: BEGIN; UPDATE t SET n = n + 1 => waits for a
            c: INSERT INTO t VALUES (4)
            c: BEGIN; UPDATE t SET n = 0 WHERE id = 4
            a: COMMIT
            b meanwhile => waits for c
            a: INSERT INTO t VALUES (5), (6)
            a: BEGIN; UPDATE t SET n = 0 WHERE id = 5
            c: COMMIT
            b meanwhile => waits for a
            c: UPDATE t SET id = 7 WHERE id = 6
            b meanwhile => waits for a
            c: ADMIN UPGRADE CLUSTER
            a: COMMIT
            b ends
            b: COMMIT; SELECT n FROM t WHERE id = 7 => 1
            """;

    private static final String RISE_DURING_MOVE =
            """
            a: BEGIN; UPDATE t SET id = 7 WHERE id = 2
            b: ADMIN UPGRADE CLUSTER
            b: BEGIN; DECLARE c CURSOR FOR SELECT id FROM t ORDER BY id FOR UPDATE; FETCH 1 FROM c => 1
            a: COMMIT
            b: FETCH ALL FROM c => 7, 3
            """;

    @Test
    void aMovedRowIsNotMissed() {
        try (SimulatedDatabase database = atVersion5()) {
            for (String text : List.of(CURSOR, THIRD_RUN)) {
                check(text, database);
            }
        }
    }

    @Test
    void aThirdRunFindsARowThatMovedBeforeTheVersionRose() {
        try (SimulatedDatabase database = heldAtVersion5()) {
            check(RISE_DURING_THIRD_RUN, database);
        }
    }

    @Test
    void aCursorFollowsAMoveThatCommitsAfterTheVersionRose() {
        try (SimulatedDatabase database = heldAtVersion5()) {
            check(RISE_DURING_MOVE, database);
        }
    }

    private static void check(String text, SimulatedDatabase database) {
        Interleaving script = new Interleaving("version 5", SETUP, text.lines().toList());
        assertThat(script.run(database).lines()).isEqualTo(script.lines());
    }

    private static SimulatedDatabase atVersion5() {
        return new SimulatedDatabase(
                1,
                (world, started) -> {
                    Cluster cluster = new Cluster(world, started);
                    cluster.startAs(new VersionRange(5, 5));
                    return cluster;
                });
    }

    private static SimulatedDatabase heldAtVersion5() {
        SimulatedDatabase database = atVersion5();
        for (NodeId node : Cluster.NODES) {
            Env env = database.cluster.node(node).env();
            database.world.run(env, () -> HoldFile.write(env.disk(), 5));
            database.cluster.restartAs(node, new VersionRange(5, 6));
            database.awaitOpen();
        }
        return database;
    }
}
