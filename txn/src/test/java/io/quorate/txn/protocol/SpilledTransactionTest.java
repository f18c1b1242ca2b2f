package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.SNAPSHOT;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.HeapBudget;
import io.quorate.region.api.RowLock;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.api.WriteMemory;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import io.quorate.txn.protocol.ProtocolWorld.Session;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Transactions whose values do not fit into write memory.
class SpilledTransactionTest {
    private static final int ROWS = 300;

    private final ProtocolWorld world = new ProtocolWorld(1);
    private final WriteMemory memory =
            new WriteMemory(256 << 10, HeapBudget.ofThisProcess(), 2 << 20);
    private final Gateway gateway = world.gateway(memory);

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void spilledValuesAreReadRolledBackAndCommitted() {
        world.run(() -> {
            Session session =
                    gateway.begin(
                            SNAPSHOT,
                            transaction -> {
                                transaction
                                        .statement()
                                        .lock(
                                                List.of(key("m0")),
                                                RowLock.KEY_SHARE,
                                                WaitPolicy.WAIT);
                                insert(transaction, 0, ROWS);
                            });
            int savepoint = session.transaction().savepoint();
            session.run(
                    transaction -> transaction.statement().put(key(name(ROWS - 1)), key(value(0))));
            session.run(transaction -> transaction.rollbackTo(savepoint));
            assertThat(files()).hasSize(1);
            assertThat(session.get(name(ROWS - 1))).isEqualTo(value(ROWS - 1));
            assertThat(session.commits()).isTrue();
            assertThat(
                            world.observer.read(
                                    IntStream.range(0, ROWS)
                                            .mapToObj(SpilledTransactionTest::name)
                                            .toArray(String[]::new)))
                    .isEqualTo(
                            IntStream.range(0, ROWS)
                                    .mapToObj(SpilledTransactionTest::value)
                                    .toList());
            assertNothingIsLeft();
        });
    }

    @Test
    void pastTheLimitItIsRefusedAndLeavesNothing() {
        world.run(() -> {
            Session session = gateway.begin(SNAPSHOT, transaction -> insert(transaction, 0, ROWS));
            assertThat(session.run(transaction -> insert(transaction, ROWS, 2 * ROWS)))
                    .isEqualTo("54000");
            gateway.call(() -> {
                session.transaction().rollback();
                return true;
            });
            assertThat(world.observer.read(name(0))).containsExactly("-");
            assertNothingIsLeft();
        });
    }

    private void assertNothingIsLeft() {
        world.sleep(500);
        assertThat(world.locks()).isEmpty();
        assertThat(files()).isEmpty();
        assertThat(memory.heldBytes()).isZero();
    }

    private List<String> files() {
        return gateway.call(() -> {
            try {
                return gateway.env.disk().list("temporary");
            } catch (IOException failure) {
                throw new AssertionError(failure);
            }
        });
    }

    private static void insert(Transaction transaction, int from, int to) {
        for (int row = from; row < to; row++) {
            transaction
                    .statement()
                    .insert(
                            key(name(row)),
                            key(value(row)),
                            (_, _) -> new QuorateException(ErrorCode.UNIQUE_VIOLATION, "exists"));
        }
    }

    private static String name(int row) {
        return "amt".charAt(row % 3) + "/" + row;
    }

    private static String value(int row) {
        return (row + " ").repeat(row % 50 == 0 ? 10_000 : 1_000);
    }
}
