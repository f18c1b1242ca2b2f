package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.OneLeader.LEADER;
import static io.quorate.txn.protocol.OneLeader.REGIONS;
import static io.quorate.txn.protocol.OneLeader.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.region.api.RowLock;
import io.quorate.region.codec.CommitNotice;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Readers and writers wait for a notice that is on its way, and only once for one that is lost. All times are simulated.
class NoticeWaitsTest {
    private static final TransactionOptions READ_COMMITTED =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false, false, 0);
    private static final ByteSlice HOT = key(0, "warm");

    private final OneLeader cluster = new OneLeader(1, 1, 1, true);

    @BeforeEach
    void sendNotices() {
        cluster.world.decline(Shortcut.WHOLE_COMMIT);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "10, 15", "25, 30"})
    void theWritersOfAHotRowResolveNoLock(int roundMillis, int holdMillis) {
        cluster.delayReplication(Duration.ofMillis(roundMillis));
        cluster.run(() -> {
            List<Promise<Boolean>> clients = new ArrayList<>();
            for (int client = 0; client < 6; client++) {
                ByteSlice own = key(1, "client" + client);
                clients.add(
                        cluster.start(() -> {
                            for (int i = 0; i < 10; i++) {
                                Transaction transaction = incrementing(own);
                                cluster.sleep(holdMillis);
                                transaction.commit(Timestamp.MAX);
                            }
                            return true;
                        }));
            }
            clients.forEach(Promise::await);
            assertThat(cluster.read("warm")).startsWith("60");
        });

        assertThat(cluster.env.metrics().counter("quorate_txn_settled_locks_total").sum()).isZero();
    }

    @Test
    void readersWaitOnceForALostNotice() {
        commitAndLoseTheNotice();
        List<Duration> times = new ArrayList<>();
        cluster.run(() -> {
            for (int region = 0; region < REGIONS; region++) {
                ByteSlice row = key(region, "warm");
                long beganNanos = cluster.world.nowNanos();
                assertThat(
                                cluster.transactions
                                        .readAt(cluster.stores.oracle().next())
                                        .statement()
                                        .get(row))
                        .isEqualTo(ByteSlice.utf8("1"));
                times.add(Duration.ofNanos(cluster.world.nowNanos() - beganNanos));
            }
        });

        assertThat(times).filteredOn(time -> time.toMillis() >= 50).hasSize(1);
    }

    @Test
    void prewritesWaitOnceForALostNotice() {
        commitAndLoseTheNotice();
        cluster.run(() -> {
            cluster.put(1, "warm", "2");
            long waits = cluster.metric(LEADER, "quorate_region_lock_waits_total");

            cluster.put(REGIONS, "warm", "3");

            assertThat(cluster.metric(LEADER, "quorate_region_lock_waits_total"))
                    .isPositive()
                    .isEqualTo(waits);
            assertThat(cluster.read("warm")).containsOnly("3");
        });
    }

    private void commitAndLoseTheNotice() {
        cluster.world.network().loseMessages(message -> message instanceof CommitNotice);
        cluster.run(() -> cluster.put(REGIONS, "warm", "1"));
        assertThat(cluster.storedLocks(LEADER)).hasSize(REGIONS);
    }

    /// A transaction that has added one to the hot row, and copied it to another key.
    private Transaction incrementing(ByteSlice copy) {
        return cluster.begin(
                READ_COMMITTED,
                transaction -> {
                    String before =
                            Objects.requireNonNull(
                                            transaction.statement().lockNewest(HOT, RowLock.UPDATE))
                                    .toUtf8();
                    ByteSlice after = ByteSlice.utf8("" + (Integer.parseInt(before) + 1));
                    transaction.statement().put(HOT, after);
                    transaction.statement().put(copy, after);
                });
    }
}
