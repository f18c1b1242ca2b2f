package io.quorate.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.error.QuorateException;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.RecordTable;
import io.quorate.txn.internal.StoredRecord;
import io.quorate.txn.model.TxnWorld;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// The records of the cluster's own state, and the transactions on them.
class OwnStateTest {
    private static final RecordTable<String> TABLE = table("aa");
    private static final StoredRecord<String> ROW = TABLE.row("name");

    @Test
    void aTableDeletesOnlyItsOwnMatchingRecords() {
        inCluster(own -> {
            RecordTable<String> next = table("ab");
            own.run(transaction -> {
                TABLE.row(-1).write(transaction, "last");
                TABLE.row(2).write(transaction, "old");
                TABLE.row(1).write(transaction, "first");
                next.row(2).write(transaction, "other");
            });
            own.run(transaction -> TABLE.deleteIf(transaction, (id, _) -> id.getLong(0) == 2));
            assertThat(own.call(TABLE::readAll).values()).containsExactly("first", "last");
            assertThat(own.call(next::readAll).values()).containsExactly("other");
        });
    }

    @Test
    void conflictsAreRetriedUpToTheLimit() {
        inCluster(own -> {
            OwnTransactions thrice = own.retrying(3, OwnTransactions::isConflict);
            append(thrice, 2);
            assertConflict(() -> append(thrice, 3));
            assertConflict(() -> append(own, 1));
            assertConflict(() -> append(own.retrying(3, _ -> false), 1));
            assertThat(own.call(TABLE::readAll).values()).containsExactly("--+-----");
        });
    }

    /// Appends `+` to the row. During each of the first attempts, another transaction appends `-`.
    private static void append(OwnTransactions own, int conflicts) {
        AtomicInteger attempts = new AtomicInteger();
        own.run(transaction -> {
            String before = Objects.requireNonNullElse(ROW.read(transaction), "");
            if (attempts.incrementAndGet() <= conflicts) {
                own.run(other -> ROW.write(other, before + "-"));
            }
            ROW.write(transaction, before + "+");
        });
    }

    private static void assertConflict(Runnable body) {
        assertThatThrownBy(body::run)
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        error -> assertThat(error.sqlState()).isEqualTo("40001"));
    }

    private static RecordTable<String> table(String prefix) {
        return new RecordTable<>(ByteSlice.utf8(prefix), Codecs.of(String.class));
    }

    private static void inCluster(Consumer<OwnTransactions> body) {
        try (TxnWorld cluster = new TxnWorld(1, List.of())) {
            cluster.on(
                    1,
                    () -> {
                        body.accept(new OwnTransactions(cluster.node(1)));
                        return true;
                    });
        }
    }
}
