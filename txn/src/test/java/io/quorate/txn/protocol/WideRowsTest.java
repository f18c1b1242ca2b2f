package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.SNAPSHOT;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Requests for many keys whose values are too large to be held together.
class WideRowsTest {
    private static final int ROWS = 20;
    private static final int ROW_BYTES = 1 << 20;
    private static final List<ByteSlice> KEYS =
            IntStream.range(0, ROWS).mapToObj(i -> key(name(i))).toList();

    private final ProtocolWorld world = new ProtocolWorld(1);
    private final Gateway gateway = world.gateway();

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void readsGiveUpPastTheirBudget() {
        overWideRows(transaction -> {
            assertThat(transaction.statement().get(KEYS, 2 * ROW_BYTES)).isNull();
            assertThat(transaction.keysRead()).isEqualTo(3);
            assertThat(transaction.statement().get(KEYS.subList(0, 2), 2 * ROW_BYTES))
                    .hasSize(2)
                    .doesNotContainNull();

            long before = transaction.keysRead();
            assertThat(
                            transaction
                                    .statement()
                                    .scan(
                                            List.of(KeyRange.prefix(key("k"))),
                                            64,
                                            Transaction.SCAN_EACH_BYTES_MAX))
                    .isNull();
            assertThat(transaction.keysRead() - before)
                    .as("rows in the region's reply")
                    .isEqualTo(8);
        });
    }

    @Test
    void locksReadTheValuesThatTheyDroppedAgain() {
        overWideRows(transaction -> {
            List<ByteSlice> keys = new ArrayList<>(KEYS);
            keys.add(key("absent"));
            // The first round takes the locks, and the second finds them held.
            for (int round = 0; round < 2; round++) {
                List<LockedRow> rows =
                        transaction.statement().lock(keys, RowLock.UPDATE, WaitPolicy.WAIT);
                long before = transaction.keysRead();
                for (int i = 0; i < ROWS; i++) {
                    assertThat(key(value(i)).equals(rows.get(i).value())).as("row %d", i).isTrue();
                }
                assertThat(rows.getLast().value()).isNull();
                assertThat(transaction.keysRead() - before)
                        .as("rows that were read again")
                        .isEqualTo(3);
            }
        });
    }

    @Test
    void ownWritesAreScannedInPagesOfFewRows() {
        world.run(() ->
                gateway.begin(
                        SNAPSHOT,
                        transaction -> {
                            IntStream.range(0, 5)
                                    .forEach(i ->
                                            transaction
                                                    .statement()
                                                    .put(KEYS.get(i), key(value(i))));
                            assertThat(scan(transaction, false)).isEqualTo(KEYS.subList(0, 5));
                            assertThat(scan(transaction, true))
                                    .isEqualTo(KEYS.subList(0, 5).reversed());
                            assertThat(transaction.statement().get(KEYS, ROW_BYTES)).isNull();
                        }));
    }

    private static List<ByteSlice> scan(Transaction transaction, boolean reverse) {
        List<ByteSlice> keys = new ArrayList<>();
        try (Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(key("k")), reverse, 0)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                keys.add(row.key());
            }
        }
        return keys;
    }

    private void overWideRows(Consumer<Transaction> statement) {
        world.run(() -> {
            IntStream.range(0, ROWS).forEach(i -> gateway.put(name(i), value(i)));
            assertThat(gateway.begin(SNAPSHOT, _ -> {}).run(statement)).isEqualTo("ok");
        });
    }

    private static String name(int row) {
        return "k%02d".formatted(row);
    }

    private static String value(int row) {
        return name(row) + "x".repeat(ROW_BYTES - 3);
    }
}
