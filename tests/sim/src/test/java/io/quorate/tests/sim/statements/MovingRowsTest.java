package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Sessions on three gateways move the same rows between partitions at READ COMMITTED. Chosen cases are in the
/// interleavings of `moving-rows.txt`.
@Scaled
final class MovingRowsTest {
    private static final int ROUNDS = Tier.size(30, 2_000);
    private static final int ROWS = 2;
    private static final int PARTITIONS = 3;

    @Test
    void noUpdateMissesItsRowAndNoReaderSeesOneTwice() {
        Random random = new Random(Seeds.single(1));
        try (Scenario scenario = new Scenario()) {
            Connection reader = scenario.connect(1);
            reader.run(
                    "CREATE TABLE job (id int, state int, n int, PRIMARY KEY (id, state)) PARTITION BY LIST (state)");
            for (int state = 0; state < PARTITIONS; state++) {
                reader.run(
                        "CREATE TABLE job_%d PARTITION OF job FOR VALUES IN (%1$d)"
                                .formatted(state));
            }
            reader.run("INSERT INTO job SELECT i, 0, 0 FROM generate_series(1, " + ROWS + ") i");
            List<Connection> writers =
                    List.of(scenario.connect(1), scenario.connect(2), scenario.connect(3));

            for (int round = 0; round < ROUNDS; round++) {
                if (round == ROUNDS / 2) {
                    reader.run("ALTER TABLE job SPLIT AT RANDOM 1 SEED 1; ALTER TABLE job SCATTER");
                }
                List<Promise<String>> moves = new ArrayList<>();
                for (Connection writer : writers) {
                    moves.add(writer.start(move(random)));
                    scenario.world.runFor(Duration.ofNanos(random.nextInt(1_000_000)));
                }
                assertThat(reader.query("SELECT count(*), count(DISTINCT id) FROM job"))
                        .isEqualTo(ROWS + "|" + ROWS);
                moves.forEach(move -> assertThat(scenario.promptly(move)).isEmpty());
            }

            assertThat(reader.query("SELECT sum(n) FROM job"))
                    .isEqualTo("" + ROUNDS * writers.size());
            assertThat(reader.query("ADMIN CHECK TABLE job")).isEmpty();
        }
    }

    @Test
    void anOptimisticCommitReportsTheConflictBehindADuplicate() {
        try (Scenario scenario = new Scenario()) {
            Connection a = scenario.connect(1);
            Connection b = scenario.connect(2);
            a.run("CREATE TABLE done (id int PRIMARY KEY); CREATE TABLE job (id int PRIMARY KEY)");
            a.run("INSERT INTO job VALUES (1), (2); SET transaction_mode = optimistic");

            a.run("BEGIN; DELETE FROM job WHERE id = 1");
            b.run("DELETE FROM job WHERE id = 1; INSERT INTO done VALUES (1)");
            assertThat(a.query("INSERT INTO done VALUES (1); COMMIT")).isEqualTo("ERROR 40001");

            a.run("BEGIN; DELETE FROM job WHERE id = 2");
            b.run("INSERT INTO done VALUES (2)");
            assertThat(a.query("INSERT INTO done VALUES (2); COMMIT")).isEqualTo("ERROR 23505");
        }
    }

    private static String move(Random random) {
        String update =
                "UPDATE job SET state = (state + %d) %% %d, n = n + 1 WHERE id = %d"
                        .formatted(
                                random.nextInt(PARTITIONS), PARTITIONS, 1 + random.nextInt(ROWS));
        return random.nextBoolean() ? update : "BEGIN; " + update + "; COMMIT";
    }
}
