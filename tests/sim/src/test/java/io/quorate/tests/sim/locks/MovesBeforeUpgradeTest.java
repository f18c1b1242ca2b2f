package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.tests.sim.Cluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/// At cluster version 5, no deletion says whether its row has moved. Statements and cursors still find such a row.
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

    @Test
    void aMovedRowIsNotMissed() {
        SimulatedDatabase database =
                new SimulatedDatabase(
                        1,
                        (world, started) -> {
                            Cluster cluster = new Cluster(world, started);
                            cluster.startAs(new VersionRange(5, 5));
                            return cluster;
                        });
        try {
            for (String text : List.of(CURSOR, THIRD_RUN)) {
                Interleaving script = new Interleaving("version 5", SETUP, text.lines().toList());
                assertThat(script.run(database).lines()).isEqualTo(script.lines());
            }
        } finally {
            database.close();
        }
    }
}
