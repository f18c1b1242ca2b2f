package io.quorate.tests.sim.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Deadlocks end when a gateway is far from the regions' leaders and the deadlock detector.
class DistantDeadlockTest {
    private static final NodeId NEAR = Cluster.NODES.getFirst();
    private static final NodeId FAR = Cluster.NODES.getLast();
    private static final String ROW = "UPDATE pair SET n = n + 1 WHERE id = ?";
    private static final String ADVISORY = "SELECT pg_advisory_xact_lock(?)";
    private static final Duration LIMIT = Duration.ofSeconds(20);

    @ParameterizedTest
    @ValueSource(ints = 230)
    void distantVictimGetsItsError(int delayMillis) {
        try (ProgressRun run = cluster(delayMillis)) {
            for (String lock : List.of(ROW, ADVISORY)) {
                for (NodeId other : List.of(NEAR, FAR)) {
                    Client older = new Client(run, other, "BEGIN", "TABLE pair", on(lock, 1));
                    Client younger = new Client(run, FAR, "BEGIN", "TABLE pair", on(lock, 2));
                    older.start(1, on(lock, 2), "COMMIT");
                    run.world.runFor(Duration.ofSeconds(2));
                    younger.start(1, on(lock, 1), "COMMIT");

                    run.world.runUntil(
                            () -> !older.ends.isEmpty() && !younger.ends.isEmpty(), LIMIT);
                    assertThat(List.of(older.ends, younger.ends))
                            .as("%s, against %s", lock, other)
                            .containsExactlyInAnyOrder(List.of("committed"), List.of("40P01"));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 400})
    void distantSurvivorGetsTheRowBeforeTheVictimRetries(int delayMillis) {
        try (ProgressRun run = cluster(delayMillis)) {
            for (String mode : List.of("optimistic", "pessimistic")) {
                Client survivor = new Client(run, FAR, "BEGIN", on(ROW, 1));
                Client victim = new Client(run, NEAR, "SET transaction_mode = " + mode);
                victim.start(100, "BEGIN", on(ROW, 2), on(ROW, 1), "COMMIT");
                survivor.start(1, on(ROW, 2), "COMMIT");

                run.world.runUntil(
                        () -> victim.ends.contains("committed") && !survivor.ends.isEmpty(), LIMIT);
                assertThat(survivor.ends)
                        .as("%s: %s", mode, victim.ends)
                        .containsExactly("committed");
                assertThat(victim.ends).as(mode).endsWith("committed").hasSizeBetween(2, 4);
            }
        }
    }

    private static ProgressRun cluster(int delayMillis) {
        ProgressRun run = new ProgressRun(1);
        run.inSession(
                NEAR,
                "CREATE TABLE pair (id int PRIMARY KEY, n int)",
                "INSERT INTO pair VALUES (1, 0), (2, 0)",
                "ALTER TABLE pair SPLIT AT (2)",
                "ALTER TABLE pair SCATTER");
        for (NodeId peer : Cluster.NODES.subList(0, 2)) {
            run.world.network().delay(peer, FAR, Duration.ofMillis(delayMillis));
            run.world.network().delay(FAR, peer, Duration.ofMillis(delayMillis));
        }
        run.world.runFor(Duration.ofSeconds(30));
        return run;
    }

    private static String on(String lock, int id) {
        return lock.replace("?", Integer.toString(id));
    }

    /// A session, and how each of its attempts ended.
    private static final class Client {
        final List<String> ends = new ArrayList<>();
        private final Cluster.Node node;
        private final SqlConversation session;

        Client(ProgressRun run, NodeId gateway, String... first) {
            node = run.cluster.node(gateway);
            session = run.world.call(node.env(), () -> run.engines.converse(node));
            run.world.run(node.env(), () -> List.of(first).forEach(session::execute));
        }

        /// Runs the statements in the background, and again at once after an error.
        void start(int attempts, String... statements) {
            node.env()
                    .tasks()
                    .start(
                            "client",
                            () -> {
                                while (ends.size() < attempts && !ends.contains("committed")) {
                                    ends.add(attempt(statements));
                                }
                            });
        }

        private String attempt(String... statements) {
            try {
                List.of(statements).forEach(session::execute);
                return "committed";
            } catch (QuorateException error) {
                session.rollback();
                return error.code().sqlState();
            }
        }
    }
}
