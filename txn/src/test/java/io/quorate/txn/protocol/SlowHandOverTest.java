package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.MILLI;
import static io.quorate.txn.protocol.ProtocolWorld.SNAPSHOT;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import io.quorate.txn.protocol.ProtocolWorld.Session;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A row lock goes to the first waiter in a slow cluster too. Times are simulated.
class SlowHandOverTest {
    /// So long that a wait of four times the slack outlasts a lock's first TTL.
    private static final long SLACK_MILLIS = 4_000;

    @AutoClose private final ProtocolWorld world = new ProtocolWorld(1);

    @Test
    void aLongWaitEndsInTurnWithALiveLock() {
        Gateway slow = world.slowGateway(SLACK_MILLIS * MILLI);
        world.run(() -> {
            Session holder = world.observer.begin(SNAPSHOT, lock(WaitPolicy.WAIT));
            Session waiter = slow.begin(SNAPSHOT, _ -> {});
            Session later = world.observer.begin(SNAPSHOT, _ -> {});
            Promise<Object> granted = waiter.start(lock(WaitPolicy.WAIT));
            world.sleep(SLACK_MILLIS);

            // The first wait is under way. After the second, the waiter stays out of the queue.
            Promise<Boolean> secondWait = new Promise<>();
            slow.tap = beforeLock(() -> secondWait.complete(true));
            secondWait.await();
            slow.tap = beforeLock(() -> new Promise<Boolean>().await());
            world.sleep(4 * SLACK_MILLIS);
            assertThat(holder.commits()).isTrue();
            world.sleep(100);

            assertThat(granted.peek()).as("the waiter has the lock").isEqualTo("ok");
            assertThat(later.run(lock(WaitPolicy.NOWAIT)))
                    .as("the lock has not expired")
                    .isEqualTo("55P03");
        });
    }

    @Test
    void aDeadlockVictimWaitsNoLongerThanItsLockTimeout() {
        long timeoutMillis = 2 * SLACK_MILLIS + 500;
        TransactionOptions limited =
                new TransactionOptions(
                        Isolation.REPEATABLE_READ,
                        LockMode.PESSIMISTIC,
                        false,
                        false,
                        timeoutMillis);
        Consumer<Transaction> lockOther =
                each -> each.statement().lock(List.of(key("m0")), RowLock.UPDATE, WaitPolicy.WAIT);
        Gateway slow = world.slowGateway(SLACK_MILLIS * MILLI);
        world.run(() -> {
            Session survivor = slow.begin(SNAPSHOT, lock(WaitPolicy.WAIT));
            Session victim = slow.begin(limited, lockOther);
            var _ = survivor.start(lockOther);
            world.sleep(100);

            Promise<Object> outcome = victim.start(lock(WaitPolicy.WAIT));
            world.sleep(timeoutMillis + 100);

            assertThat(Session.text(outcome.peek())).isEqualTo("40P01");
        });
    }

    private static Consumer<Transaction> lock(WaitPolicy policy) {
        return transaction ->
                transaction.statement().lock(List.of(key("a0")), RowLock.UPDATE, policy);
    }

    private static Tap beforeLock(Runnable action) {
        return Tap.before(RegionRequest.PessimisticLock.class::isInstance, action);
    }
}
