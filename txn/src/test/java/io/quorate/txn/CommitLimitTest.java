package io.quorate.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.model.TxnWorld;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/// The lease that lets a transaction commit may run out while it does, and so may its age limit.
class CommitLimitTest {
    private static final List<List<String>> ONE_REGION_AND_TWO = List.of(List.of(), List.of("b"));

    @Test
    void aCommitOutlivesALeaseThatIsRenewed() {
        for (List<String> borders : ONE_REGION_AND_TWO) {
            try (TxnWorld cluster = new TxnWorld(1, borders)) {
                Object result = cluster.on(1, () -> write(cluster, Timestamp.MAX));
                assertThat(result).isInstanceOf(Timestamp.class);
                assertThat(cluster.read(2, List.of("a", "c")))
                        .isEqualTo(Map.of("a", "1", "c", "1"));
            }
        }
    }

    @Test
    void aCommitBehindTheLeaseIsRefused() {
        for (List<String> borders : ONE_REGION_AND_TWO) {
            try (TxnWorld cluster = new TxnWorld(1, borders)) {
                Object result = cluster.on(1, () -> write(cluster, new Timestamp(1)));
                assertThat(result)
                        .isInstanceOfSatisfying(
                                QuorateException.class,
                                error ->
                                        assertThat(error.code())
                                                .isEqualTo(ErrorCode.SERIALIZATION_FAILURE));
                assertThat(cluster.read(2, List.of("a", "c"))).isEmpty();
            }
        }
    }

    @Test
    void aTransactionMayRunForADay() {
        try (TxnWorld cluster = new TxnWorld(1, List.of())) {
            Transaction late = cluster.on(1, () -> begin(cluster, "a"));
            cluster.world().runFor(Duration.ofMinutes(2));
            Transaction timely = cluster.on(1, () -> begin(cluster, "c"));
            cluster.world().runFor(Duration.ofDays(1).minusMinutes(1));
            cluster.on(1, () -> timely.commit(() -> Timestamp.MAX));
            assertThat(cluster.on(1, () -> catchThrowable(() -> late.commit(() -> Timestamp.MAX))))
                    .hasMessageContaining("older than max_transaction_age");
            assertThat(cluster.read(2, List.of("a", "c"))).isEqualTo(Map.of("c", "1"));
        }
    }

    private static Transaction begin(TxnWorld cluster, String key) {
        Transaction transaction = cluster.node(1).begin(TxnWorld.OPTIMISTIC);
        transaction.beginStatement();
        transaction.start();
        transaction.statement().put(TxnWorld.key(key), TxnWorld.key("1"));
        return transaction;
    }

    /// @param renewed the end of the lease from the second answer on
    private static Object write(TxnWorld cluster, Timestamp renewed) {
        Transaction transaction = cluster.node(1).begin(TxnWorld.OPTIMISTIC);
        Queue<Timestamp> ends = new ArrayDeque<>(List.of(new Timestamp(1)));
        try {
            transaction.beginStatement();
            transaction.statement().put(TxnWorld.key("a"), TxnWorld.key("1"));
            transaction.statement().put(TxnWorld.key("c"), TxnWorld.key("1"));
            return transaction.commit(() -> ends.isEmpty() ? renewed : ends.remove());
        } catch (QuorateException error) {
            transaction.rollback();
            return error;
        }
    }
}
