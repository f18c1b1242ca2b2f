package io.quorate.sql.session.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.memory.MemoryPool;
import io.quorate.sim.SimWorld;
import io.quorate.sql.monitor.StatementKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The order and the limits of waits for a budget of 64 MiB, in simulated time.
class MemoryQueueTest {
    private static final long MB = 1 << 20;

    /// Long enough for a few paced transactions to begin.
    private static final long PACING_MILLIS = 1_000;

    private final SimWorld world = new SimWorld(1);
    private final Env env = world.env();
    private final MemoryPool total = new MemoryPool("total memory", 384 * MB, null);
    private final MemoryQueue queue = new MemoryQueue(env, 64 * MB, total);
    private final List<String> admitted = new ArrayList<>();

    private final class Client {
        private final String name;
        private final SessionClaim claim;
        private final Cancellation cancellation = new Cancellation();

        Client(String name, long role) {
            this.name = name;
            claim = new SessionClaim(queue, role, true);
            claim.beginRequest();
        }

        Client grow(long bytes) {
            return run(own -> {
                own.awaitRoom(bytes);
                own.add(bytes);
            });
        }

        Client run(Consumer<SessionClaim> step) {
            Runnable body =
                    () -> {
                        try {
                            step.accept(claim);
                            admitted.add(name);
                        } catch (QuorateException error) {
                            Restart restart = Restart.of(error);
                            admitted.add(
                                    name + " " + (restart == null ? error.sqlState() : restart));
                        }
                    };
            env.tasks().start(name, () -> cancellation.run(env, body));
            pass(1);
            return this;
        }

        void end() {
            claim.release();
            pass(1);
        }
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void smallTransactionsPassAFullQueue() {
        new Client("huge", 1).grow(100 * MB);
        new Client("next", 1).grow(100 * MB);
        new Client("small", 1).grow(100 << 10);
        new Client("medium", 1).grow(4 * MB);
        assertThat(admitted).containsExactly("huge", "small", "medium");
        assertThat(env.metrics().value("quorate_sql_queue_sessions_waiting")).isEqualTo(1);
    }

    @Test
    void newTransactionsBeginAsOthersEndOrTurnOutSlow() {
        int atOnce = Math.max(2 * env.tasks().processors(), 3);
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < atOnce + 2; i++) {
            clients.add(new Client("c" + i, 1).grow(3 * MB));
        }
        assertThat(admitted).hasSize(atOnce);
        clients.get(1).grow(3 * MB);
        assertThat(admitted).as("a holder grows").hasSize(atOnce + 1).last().isEqualTo("c1");
        clients.get(1).end();
        assertThat(admitted).hasSize(atOnce + 2).last().isEqualTo("c" + atOnce);
        pass(400);
        assertThat(admitted).hasSize(atOnce + 3);
    }

    @Test
    void rolesTakeTurnsWhileNewTransactionsArePaced() {
        List<Client> busy = new ArrayList<>();
        for (int i = 0; i < 2 * env.tasks().processors() + 8; i++) {
            busy.add(new Client("a" + i, 1).grow(3 * MB));
        }
        new Client("b", 2).grow(3 * MB);
        assertThat(admitted).doesNotContain("b");
        busy.get(0).end();
        busy.get(1).end();
        assertThat(admitted).contains("b");
    }

    @Test
    void theGrowthOfAHolderCostsItsRoleNoTurnWhileOthersArePaced() {
        Client growing = new Client("growing", 2).grow(MB);
        pass(PACING_MILLIS);
        List<Client> busy = new ArrayList<>();
        for (int i = 0; i < 2 * env.tasks().processors() + 8; i++) {
            busy.add(new Client("a" + i, 1).grow(3 * MB));
        }
        new Client("b", 2).grow(3 * MB);
        busy.get(0).end();
        assertThat(admitted).doesNotContain("b");
        growing.grow(2 * MB);
        busy.get(1).end();
        assertThat(admitted).contains("b");
    }

    @Test
    void aForwardedStatementThatGrowsIsNotPacedUnlessOthersWait() {
        for (int i = 0; i < Math.max(2 * env.tasks().processors(), 3); i++) {
            new Client("a" + i, 1).grow(3 * MB);
        }
        assertThat(queue.tryAcquire(new MemoryQueue.Ticket(1), 3 * MB, 0)).isTrue();
    }

    @Test
    void rolesTakeTurnsAndTheOldestTransactionOfARoleIsFirst() {
        Client first = new Client("first", 1).grow(100 * MB);
        Client old = new Client("old", 1);
        pass(1);
        Client second = new Client("a1", 1).grow(100 * MB);
        Client third = new Client("a2", 1).grow(100 * MB);
        old.grow(100 * MB);
        Client other = new Client("b", 2).grow(100 * MB);
        List.of(first, old, other, second, third).forEach(Client::end);
        assertThat(admitted).containsExactly("first", "old", "b", "a1", "a2");
        assertThat(env.metrics().value("quorate_sql_queue_claimed_bytes")).isZero();
    }

    @Test
    void aRoleKeepsItsTurnWhileItsRequestIsSentAgain() {
        Client first = new Client("first", 1).grow(100 * MB);
        MemoryQueue.Ticket forwarded = new MemoryQueue.Ticket(2);
        new Client("b", 2)
                .run(_ -> {
                    while (!queue.acquireWithin(forwarded, 100 * MB, 0, 750_000_000L)) {
                        admitted.add("timeout");
                    }
                });
        new Client("a", 1).grow(100 * MB);
        pass(1000);
        first.end();
        assertThat(admitted).containsExactly("first", "timeout", "b");
    }

    @Test
    void transactionsThatAllWantMoreFinishOneAfterTheOther() {
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            clients.add(new Client("c" + i, 1).grow(8 * MB));
        }
        pass(PACING_MILLIS);
        admitted.clear();
        clients.forEach(client -> client.grow(60 * MB));
        for (int i = 0; i < clients.size(); i++) {
            assertThat(admitted).hasSize(i + 1).endsWith("c" + i);
            clients.get(i).end();
        }
    }

    @Test
    void aCancelledWaiterLeavesTheQueue() {
        Client holder = new Client("holder", 1).grow(100 * MB);
        Client cancelled = new Client("cancelled", 1).grow(100 * MB);
        new Client("last", 1).grow(100 * MB);
        cancelled.cancellation.cancel("by its user");
        pass(1);
        holder.end();
        assertThat(admitted).containsExactly("holder", "cancelled 57014", "last");
    }

    @Test
    void anIdleTransactionLosesItsClaimAndAsksAgainWhenItGrows() {
        Client idle = new Client("idle", 1).grow(100 * MB);
        idle.claim.endRequest();
        Client next = new Client("next", 1).grow(100 * MB);
        pass(400);
        assertThat(admitted).containsExactly("idle");
        pass(300);
        idle.claim.beginRequest();
        idle.grow(MB);
        assertThat(admitted).containsExactly("idle", "next");
        next.end();
        assertThat(admitted).containsExactly("idle", "next", "idle");
    }

    @Test
    void aSteadyHolderIsPassedLaterWhileMemoryIsShort() {
        new Client("steady", 1).grow(100 * MB);
        new Client("second", 1).grow(100 * MB);
        new Client("third", 1).grow(100 * MB);
        pass(5_200);
        assertThat(admitted).containsExactly("steady", "second");
        total.force(200 * MB);
        pass(29_000);
        assertThat(admitted).hasSize(2);
        pass(1_200);
        assertThat(admitted).endsWith("third");
    }

    @Test
    void runsOfALargeStatementBeginBesideItUntilTheBudgetIsClaimed() {
        StatementKey key = new StatementKey(1, 1, 7);
        Client large = new Client("large", 1);
        large.claim.expect(key, null);
        large.grow(100 * MB);
        List<Client> runs = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Client next = new Client("r" + i, 1);
            next.claim.expect(key, null);
            runs.add(next.run(claim -> claim.beginStatement(false)));
        }
        pass(PACING_MILLIS);
        assertThat(admitted).containsExactly("large", "r0", "r1", "r2");
        runs.getFirst().end();
        assertThat(admitted).endsWith("r3");
    }

    @Test
    void theSmallerClaimsOfARoleDoNotCostItsLargeOneTheTurn() {
        Client first = new Client("first", 1).grow(100 * MB);
        new Client("large", 2).grow(100 * MB);
        new Client("next", 1).grow(100 * MB);
        new Client("medium", 2).grow(MB).end();
        first.end();
        assertThat(admitted).containsExactly("first", "medium", "large");
    }

    @Test
    void forwardedWorkCountsAndIsReturnedInsteadOfWaiting() {
        Client forwarded = new Client("forwarded", 1);
        Client returned = new Client("returned", 1);
        for (Client delegate : List.of(forwarded, returned)) {
            delegate.claim.serveDelegate();
            delegate.grow(100 * MB);
        }
        new Client("local", 1).grow(100 * MB);
        assertThat(admitted).containsExactly("forwarded", "returned NEEDS_GATEWAY");
        forwarded.end();
        assertThat(admitted).endsWith("local");
    }

    private void pass(long millis) {
        world.runFor(Duration.ofMillis(millis));
    }
}
