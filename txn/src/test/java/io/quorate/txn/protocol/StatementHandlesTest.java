package io.quorate.txn.protocol;

import static io.quorate.txn.model.TxnWorld.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.txn.internal.RowCursors;
import io.quorate.txn.internal.ScanOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.Nesting;
import io.quorate.txn.internal.Transaction.RowCursor;
import io.quorate.txn.internal.TxnStatement;
import io.quorate.txn.model.TxnWorld;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each statement keeps its own view, deferred locks and prefetched rows, whatever runs inside it.
class StatementHandlesTest {
    private static final ByteSlice ROW = key("a");

    private final ProtocolWorld world = new ProtocolWorld(1);

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void aCallerKeepsItsSnapshotAndItsPrefetchedRows() {
        inTransaction(transaction -> {
            TxnStatement caller = transaction.beginStatement();
            caller.prefetch(List.of(ROW));
            world.observer.put("a", "new");

            Runnable leave = transaction.nest(Nesting.OWN_VIEWS);
            TxnStatement child = transaction.beginStatement();
            child.prefetch(List.of(ROW));
            assertThat(child.get(ROW)).isEqualTo(key("new"));
            leave.run();

            long keysRead = transaction.keysRead();
            assertThat(transaction.statement()).isSameAs(caller);
            assertThat(caller.get(ROW)).isEqualTo(key("old"));
            assertThat(transaction.keysRead()).isEqualTo(keysRead);
        });
    }

    @Test
    void aChildThatRestartsLeavesItsCallersInsertToBeChecked() {
        inTransaction(transaction -> {
            TxnStatement caller = transaction.beginStatement();
            caller.insert(
                    ROW,
                    key("again"),
                    (_, _) -> new QuorateException(ErrorCode.UNIQUE_VIOLATION, "duplicate"));

            Runnable leave = transaction.nest(Nesting.OWN_VIEWS);
            transaction.beginStatement().put(key("b"), key("undone"));
            transaction.restartStatement();
            transaction.statement().checkWrites();
            leave.run();

            assertThat(caller.get(key("b"))).isNull();
            assertThat(assertThrows(QuorateException.class, caller::checkWrites).code())
                    .isEqualTo(ErrorCode.UNIQUE_VIOLATION);
        });
    }

    @Test
    void aStableFunctionOfACursorReadsTheCursorsView() {
        inTransaction(transaction -> {
            Transaction.View cursor = transaction.beginStatement().view();
            world.observer.put("a", "new");
            transaction.beginStatement().put(key("b"), key("later"));
            TxnStatement fetch = transaction.beginStatement();

            cursor.read(() -> {
                Runnable leave = transaction.nest(Nesting.SAME_VIEW);
                assertThat(transaction.statement().get(List.of(ROW, key("b"))))
                        .isEqualTo(Map.of(ROW, key("old")));
                leave.run();
            });

            assertThat(transaction.statement()).isSameAs(fetch);
            assertThat(fetch.get(List.of(ROW, key("b"))))
                    .isEqualTo(Map.of(ROW, key("new"), key("b"), key("later")));
        });
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aScanOfManyRangesMergesOwnWritesAndGoesPastItsFirstRows(
            boolean reverse, boolean areShort) {
        inTransaction(transaction -> {
            List.of("a0", "t0", "t1", "t2", "t3", "t4")
                    .forEach(name -> world.observer.put(name, ""));
            TxnStatement statement = transaction.beginStatement();
            statement.delete(key("t1"));
            statement.put(key("t5"), key("own"));
            statement.put(key("a1"), key("own"));

            List<RowCursor> cursors =
                    statement.scan(
                            List.of(
                                    KeyRange.prefix(key("a")),
                                    KeyRange.prefix(key("b")),
                                    KeyRange.prefix(key("t"))),
                            new ScanOptions(reverse, 2, 2, areShort));

            assertThat(RowCursors.takeEach(cursors, 10, Long.MAX_VALUE))
                    .map(rows ->
                            (reverse ? rows.reversed() : rows)
                                    .stream().map(row -> row.key().toUtf8()).toList())
                    .containsExactly(
                            List.of("a", "a0", "a1"),
                            List.of(),
                            List.of("t0", "t2", "t3", "t4", "t5"));
        });
    }

    private void inTransaction(Consumer<Transaction> body) {
        world.run(() ->
                world.observer.call(() -> {
                    world.observer.put("a", "old");
                    Transaction transaction =
                            world.observer.transactions.begin(TxnWorld.READ_COMMITTED);
                    body.accept(transaction);
                    transaction.rollback();
                    return true;
                }));
    }
}
