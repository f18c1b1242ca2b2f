package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.AUTOCOMMIT;
import static io.quorate.txn.protocol.ProtocolWorld.MILLI;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import io.quorate.txn.protocol.ProtocolWorld.Session;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/// A row lock goes to the next waiter at once, and in turn. Times are simulated.
@Scaled
class HandOverTest {
    private static final TransactionOptions LOCKING =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false, false, 0);
    private static final ByteSlice ROW = key("a0");
    private static final int SESSIONS = 6;
    private static final int ROUNDS = 12;

    @Test
    void sessionsOnAHotRowTakeTurns() {
        for (long seed : Seeds.of(2, 50)) {
            try (ProtocolWorld world = new ProtocolWorld(seed)) {
                List<Gateway> gateways = List.of(world.gateway(), world.gateway());
                world.run(() -> {
                    world.awaitLocksInMemory();
                    List<Integer> turns = new ArrayList<>();
                    startCounting(gateways, _ -> LOCKING, turns).forEach(Promise::await);

                    assertThat(world.observer.read("a0")).containsExactly("" + SESSIONS * ROUNDS);
                    List<Integer> firstHalf = turns.subList(0, turns.size() / 2);
                    for (int session = 0; session < SESSIONS; session++) {
                        assertThat(Collections.frequency(firstHalf, session))
                                .as("turns of session %s in %s", session, turns)
                                .isBetween(ROUNDS / 2 - 1, ROUNDS / 2 + 1);
                    }
                });
            }
        }
    }

    @Test
    void noIncrementIsLostWhileTheRowMoves() {
        for (long seed : Seeds.of(2, 50)) {
            try (ProtocolWorld world = new ProtocolWorld(seed)) {
                List<Gateway> gateways = List.of(world.gateway(), world.gateway());
                world.run(() -> {
                    List<Integer> turns = new ArrayList<>();
                    List<Promise<Object>> sessions =
                            startCounting(
                                    gateways,
                                    session -> session % 3 == 0 ? AUTOCOMMIT : LOCKING,
                                    turns);
                    world.sleep(world.world.env().random().nextInt(50));
                    world.split("a0");
                    world.moveLeader("a0");
                    assertThat(sessions).map(Promise::await).containsOnly("ok");

                    assertThat(world.observer.read("a0")).containsExactly("" + SESSIONS * ROUNDS);
                });
            }
        }
    }

    @Test
    void anOptimisticCommitGoesOnWhenTheHolderRollsBack() {
        withHolder((world, gateway, holder) -> {
            Promise<Object> commit =
                    gateway.begin(AUTOCOMMIT, each -> each.statement().put(ROW, key("1")))
                            .startCommit();
            world.sleep(300);

            holder.start(Transaction::rollback);

            assertThat(commit.await(world.world.env(), 25 * MILLI)).isInstanceOf(Timestamp.class);
        });
    }

    @Test
    void allWaitersLearnAtOnceThatTheRowIsDeleted() {
        withHolder((world, gateway, holder) -> {
            List<Promise<Object>> waiters = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                waiters.add(
                        gateway.begin(LOCKING, _ -> {})
                                .start(each ->
                                        assertThat(each.statement().lockNewest(ROW, RowLock.UPDATE))
                                                .isNull()));
            }
            world.sleep(400);

            holder.run(each -> each.statement().delete(ROW));
            assertThat(holder.commits()).isTrue();
            world.sleep(10);

            assertThat(waiters).map(Promise::peek).containsOnly("ok");
        });
    }

    @Test
    void aWaiterForAKeyWithoutARowSleepsUntilItsTurn() {
        ByteSlice missing = key("a5");
        withHolder((world, gateway, holder) -> {
            holder.run(lock(missing));
            List<RegionRequest> sent = new ArrayList<>();
            gateway.tap =
                    (request, send) -> {
                        sent.add(request);
                        return send.apply(request);
                    };
            Promise<Object> waiter = gateway.begin(LOCKING, _ -> {}).start(lock(missing));
            world.sleep(100);
            assertThat(waiter.peek()).isNull();
            assertThat(sent)
                    .filteredOn(RegionRequest.PessimisticLock.class::isInstance)
                    .hasSizeBetween(2, 8);

            holder.run(Transaction::rollback);
            world.sleep(10);
            assertThat(waiter.peek()).isEqualTo("ok");
        });
    }

    @Test
    void aLostAnswerDoesNotHideThatTheLockedRowHasChanged() {
        withHolder((world, gateway, holder) -> {
            Session waiter = gateway.begin(LOCKING, _ -> {});
            gateway.tap =
                    (request, send) -> {
                        SendResult result = send.apply(request);
                        boolean isGranted =
                                result instanceof SendResult.Answered(RegionReply.Locked locked)
                                        && locked.error() == null;
                        if (isGranted) {
                            gateway.tap = Tap.NONE;
                        }
                        return isGranted ? new SendResult.Unknown("lost") : result;
                    };
            Promise<Object> seen = gateway.start(() -> readAndLock(waiter.transaction()));
            world.sleep(50);

            holder.run(each -> each.statement().put(ROW, key("1")));
            assertThat(holder.commits()).isTrue();

            assertThat(seen.await()).isEqualTo(1);
        });
    }

    @Test
    void afterOneDeadlockTheNextIsFoundSooner() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                world.awaitLocksInMemory();
                assertThat(deadlockMillis(world)).isGreaterThanOrEqualTo(20);
                assertThat(deadlockMillis(world)).isLessThan(10);
            });
        }
    }

    private static long deadlockMillis(ProtocolWorld world) {
        Session older = world.observer.begin(LOCKING, lock(ROW));
        Session younger = world.observer.begin(LOCKING, lock(key("m0")));
        long began = world.world.env().clock().nanos();
        Promise<Object> survivor = older.start(lock(key("m0")));
        assertThat(younger.run(lock(ROW))).isEqualTo("40P01");
        long millis = (world.world.env().clock().nanos() - began) / MILLI;
        younger.start(Transaction::rollback);
        assertThat(survivor.await()).isEqualTo("ok");
        older.commit();
        return millis;
    }

    private interface Scenario {
        void run(ProtocolWorld world, Gateway gateway, Session holder);
    }

    private static void withHolder(Scenario scenario) {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            Gateway gateway = world.gateway();
            world.run(() -> {
                world.awaitLocksInMemory();
                scenario.run(world, gateway, world.observer.begin(LOCKING, lock(ROW)));
            });
        }
    }

    private static Consumer<Transaction> lock(ByteSlice key) {
        return transaction ->
                transaction.statement().lock(List.of(key), RowLock.UPDATE, WaitPolicy.WAIT);
    }

    /// @param turns gets a session's number with each of its commits
    private static List<Promise<Object>> startCounting(
            List<Gateway> gateways, IntFunction<TransactionOptions> options, List<Integer> turns) {
        List<Promise<Object>> sessions = new ArrayList<>();
        for (int i = 0; i < SESSIONS; i++) {
            int session = i;
            Gateway gateway = gateways.get(session % gateways.size());
            sessions.add(
                    gateway.start(() -> {
                        while (Collections.frequency(turns, session) < ROUNDS) {
                            if (increments(gateway.transactions.begin(options.apply(session)))) {
                                turns.add(session);
                            }
                        }
                        return "ok";
                    }));
        }
        return sessions;
    }

    private static boolean increments(Transaction transaction) {
        try {
            transaction.beginStatement();
            int next = readAndLock(transaction) + 1;
            transaction.statement().put(ROW, key("" + next));
            transaction.commit(Timestamp.MAX);
            return true;
        } catch (QuorateException error) {
            assertThat(error.code().sqlState()).isEqualTo("40001");
            transaction.rollback();
            return false;
        }
    }

    /// As `SELECT … FOR UPDATE`: the value is the snapshot's, so a lock on a newer one has to restart the statement.
    private static int readAndLock(Transaction transaction) {
        while (true) {
            ByteSlice seen = transaction.statement().get(ROW);
            try {
                transaction.statement().lock(List.of(ROW), RowLock.UPDATE, WaitPolicy.WAIT);
                return Integer.parseInt(seen.toUtf8());
            } catch (QuorateException error) {
                if (error.code() != ErrorCode.NEWER_ROW) {
                    throw error;
                }
                transaction.restartStatement();
            }
        }
    }
}
