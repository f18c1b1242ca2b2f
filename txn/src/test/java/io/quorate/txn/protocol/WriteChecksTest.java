package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.model.TxnWorld;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The transaction refuses a write that was computed from an outdated version, however careless its caller is.
class WriteChecksTest {
    private static final ByteSlice ROW = key("a");

    private final ProtocolWorld world = new ProtocolWorld(1);

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARE", "NO_KEY_UPDATE", "UPDATE"})
    void aNestedLockDoesNotCoverTheCallersOlderRead(RowLock mode) {
        inStatement(transaction -> {
            transaction.statement().get(ROW);
            commit("1");
            nested(
                    transaction,
                    () -> transaction.statement().lock(List.of(ROW), mode, WaitPolicy.WAIT));
            assertFails(ErrorCode.NEWER_ROW, () -> transaction.statement().put(ROW, key("lost")));
            assertFails(ErrorCode.NEWER_ROW, () -> transaction.statement().delete(ROW));
        });
    }

    @Test
    void aNestedWriteIsReplacedOnlyAfterItWasRead() {
        inStatement(transaction -> {
            transaction.statement().lockNewest(ROW, RowLock.UPDATE);
            nested(transaction, () -> transaction.statement().put(ROW, key("1")));
            assertFails(
                    ErrorCode.TRIGGERED_DATA_CHANGE_VIOLATION,
                    () -> transaction.statement().put(ROW, key("lost")));
            assertThat(transaction.statement().get(ROW)).isEqualTo(key("1"));
            transaction.statement().put(ROW, key("2"));
            assertThat(transaction.statement().get(ROW)).isEqualTo(key("2"));
        });
    }

    @Test
    void aVersionThatWasReadWithoutATimestampIsNotReplaced() {
        inStatement(transaction -> {
            transaction.beginStatement();
            assertThat(transaction.statement().chooseNewest(ROW, null)).isTrue();
            commit("1");
            assertFails(ErrorCode.NEWER_ROW, () -> transaction.statement().put(ROW, key("lost")));
        });
    }

    @Test
    void aSnapshotThatWasReadDoesNotMove() {
        inStatement(transaction ->
                assertFails(
                        ErrorCode.NEWER_ROW,
                        () ->
                                transaction
                                        .statement()
                                        .runRestartable(
                                                0,
                                                () -> {
                                                    transaction.statement().get(key("other"));
                                                    commit("1");
                                                    transaction
                                                            .statement()
                                                            .lockNewest(ROW, RowLock.UPDATE);
                                                })));
    }

    @Test
    void aSnapshotThatMovesHasThePlanChecked() {
        inStatement(transaction -> {
            Timestamp planned = transaction.statement().readTimestamp();
            transaction
                    .statement()
                    .setPlanCheck(() -> transaction.statement().readTimestamp().equals(planned));
            commit("1");
            assertFails(
                    ErrorCode.NEWER_ROW,
                    () ->
                            transaction
                                    .statement()
                                    .runRestartable(
                                            0,
                                            () -> {
                                                assertThat(
                                                                transaction
                                                                        .statement()
                                                                        .lockNewest(
                                                                                ROW,
                                                                                RowLock.UPDATE))
                                                        .isEqualTo(key("1"));
                                                transaction.statement().get(key("other"));
                                            }));
        });
    }

    @Test
    void aRestartKeepsTheWritesOfThePreviousStatement() {
        inStatement(transaction -> {
            transaction.statement().put(ROW, key("previous"));
            transaction.statement().checkWrites();
            Runnable restart = transaction.restartPoint();

            // The first attempt fails before it begins its statement.
            restart.run();
            assertThat(transaction.statement().get(ROW)).isEqualTo(key("previous"));

            transaction.beginStatement();
            transaction.statement().put(ROW, key("undone"));
            restart.run();
            assertThat(transaction.statement().get(ROW)).isEqualTo(key("previous"));
        });
    }

    private void inStatement(Consumer<Transaction> body) {
        world.run(() ->
                world.observer.call(() -> {
                    commit("0");
                    Transaction transaction =
                            world.observer.transactions.begin(TxnWorld.READ_COMMITTED);
                    transaction.beginStatement();
                    body.accept(transaction);
                    transaction.rollback();
                    return true;
                }));
    }

    private void commit(String value) {
        world.observer.put("a", value);
    }

    private static void nested(Transaction transaction, Runnable statement) {
        Runnable resume = transaction.nest(Transaction.Nesting.OWN_VIEWS);
        transaction.beginStatement();
        statement.run();
        transaction.statement().checkWrites();
        resume.run();
    }

    private static void assertFails(ErrorCode code, Runnable action) {
        assertThat(assertThrows(QuorateException.class, action::run).code()).isEqualTo(code);
    }
}
