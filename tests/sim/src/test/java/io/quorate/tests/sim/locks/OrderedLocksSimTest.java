package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Transactions that lock rows in one order get no error, while new rows keep arriving and
/// many messages stall.
@Scaled
final class OrderedLocksSimTest {
    private static final int CLIENTS = 6;
    private static final int TRANSACTIONS = 8;

    /// A stall can outlast several slices of a wait, so the deadlock detector has outdated edges.
    private static final LinkQuality STALLING =
            new LinkQuality(50_000, 500_000, 0, 0, 0.3, Duration.ofMillis(150).toNanos());

    @Test
    void noDeadlockIsReported() {
        new SeedRunner(2, 200)
                .run(seed -> {
                    // The cluster's own collector may keep versions for less time than one stall.
                    try (SimulatedDatabase database = new SimulatedDatabase(seed, true)) {
                        run(database, database.world.random("clients"));
                    }
                });
    }

    private static void run(SimulatedDatabase database, SimRandom random) {
        Session owner = database.connect(0);
        owner.run(
                "CREATE TABLE item (id bigint PRIMARY KEY, n int); INSERT INTO item VALUES (0, 0)");
        if (random.nextInt(2) == 0) {
            owner.run("ALTER TABLE item SPLIT AT (-300000), (300000); ALTER TABLE item SCATTER");
        }
        List<Client> clients = new ArrayList<>();
        for (int number = 0; number < CLIENTS; number++) {
            clients.add(new Client(database.connect(number), statements(number, random)));
        }
        database.world.network().quality(STALLING);
        while (!clients.isEmpty()) {
            assertThat(
                            database.world.runUntil(
                                    () -> clients.stream().anyMatch(Client::isIdle),
                                    Duration.ofMinutes(1)))
                    .as("a statement ends")
                    .isTrue();
            clients.removeIf(client -> client.isIdle() && !client.sendNext());
        }
        assertThat(owner.ask("SELECT sum(n) FROM item"))
                .isEqualTo(String.valueOf(2 * CLIENTS * TRANSACTIONS));
    }

    private static Deque<String> statements(int client, SimRandom random) {
        Deque<String> statements = new ArrayDeque<>();
        for (int turn = 0; turn < TRANSACTIONS; turn++) {
            int id = (random.nextInt(2_000) - 1_000) * 1_000 + 1 + client * TRANSACTIONS + turn;
            statements.add("BEGIN");
            statements.add("SELECT id FROM item ORDER BY id FOR UPDATE");
            statements.add("UPDATE item SET n = n + 1 WHERE id = 0");
            statements.add("INSERT INTO item VALUES (%d, 1)".formatted(id));
            statements.add("COMMIT");
        }
        return statements;
    }

    private record Client(Session session, Deque<String> statements) {
        boolean isIdle() {
            return session.hasAnswer();
        }

        /// Checks the last answer, and sends the next statement. Returns false if none is left.
        boolean sendNext() {
            assertThat(session.answer()).doesNotStartWith("ERROR");
            if (statements.isEmpty()) {
                return false;
            }
            session.send(statements.removeFirst());
            return true;
        }
    }
}
