package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.model.TxnWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A statement's second run takes a newer row from the lock reply of its first run.
class SecondRunsTest {
    private static final ByteSlice ROW = key("a");

    private final ProtocolWorld world = new ProtocolWorld(1);
    private final ProtocolWorld.Gateway gateway = world.gateway();

    /// The values that each run has read.
    private final List<String> seen = new ArrayList<>();

    private int reads;

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void theSecondRunDoesNotReadTheRowThatTheFirstHasLocked() {
        afterStaleRun(transaction -> {
            assertThat(runs(transaction, 1, true)).isTrue();
            assertThat(reads).isZero();
            transaction.commit(Timestamp.MAX);
            assertThat(world.observer.read("a")).containsExactly("1+");
        });
    }

    @Test
    void aKeptRowThatIsNotLockedAgainIsReadAfterAll() {
        afterStaleRun(transaction -> {
            assertThat(runs(transaction, 1, false)).isTrue();
            assertThat(seen).containsExactly("1");
            assertThat(reads).isOne();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRowThatHasChangedUnderALostLeftoverMakesTheRunStale(boolean changes) {
        afterStaleRun(transaction -> {
            world.send(
                    "a",
                    header ->
                            new RegionRequest.PessimisticRollback(
                                    header,
                                    List.of(ROW),
                                    transaction.start(),
                                    Timestamp.MAX,
                                    null));
            world.observer.put("a", "2");
            assertThat(runs(transaction, 1, changes)).isFalse();
            assertThat(runs(transaction, 2, changes)).isTrue();
            assertThat(seen).containsExactly("1", "2");
        });
    }

    /// Runs a scenario after a first run that has read "0", and has then locked "1".
    private void afterStaleRun(Consumer<Transaction> scenario) {
        world.run(() ->
                gateway.call(() -> {
                    world.observer.put("a", "0");
                    Transaction transaction = gateway.transactions.begin(TxnWorld.READ_COMMITTED);
                    gateway.tap =
                            Tap.before(
                                    RegionRequest.PessimisticLock.class::isInstance,
                                    () -> world.observer.put("a", "1"));
                    assertThat(runs(transaction, 0, true)).isFalse();
                    seen.clear();
                    gateway.tap =
                            (request, onward) -> {
                                reads += request instanceof RegionRequest.Get ? 1 : 0;
                                return onward.apply(request);
                            };
                    scenario.accept(transaction);
                    transaction.rollback();
                    return true;
                }));
    }

    /// Reads the row, and appends to it if asked. Returns false if the run is stale.
    private boolean runs(Transaction transaction, int attempt, boolean changes) {
        transaction.restartStatement();
        try {
            transaction
                    .statement()
                    .runRestartable(
                            attempt,
                            () -> {
                                String value = transaction.statement().get(ROW).toUtf8();
                                seen.add(value);
                                if (changes) {
                                    transaction
                                            .statement()
                                            .lock(
                                                    List.of(ROW),
                                                    RowLock.NO_KEY_UPDATE,
                                                    WaitPolicy.WAIT);
                                    transaction.statement().put(ROW, key(value + "+"));
                                }
                                transaction.statement().checkWrites();
                            });
            return true;
        } catch (QuorateException error) {
            assertThat(Restart.of(error)).isEqualTo(Restart.NEWER_ROW);
            return false;
        }
    }
}
