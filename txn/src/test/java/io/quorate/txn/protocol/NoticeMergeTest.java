package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.testing.RegionCluster;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Merges and garbage collection beside a stream of commits, whose last decisions are always unlogged.
class NoticeMergeTest {
    private static final List<ByteSlice> KEYS = List.of(key("a0"), key("m0"), key("t0"));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noIncrementIsLost(boolean losesNotices) {
        try (ProtocolWorld cluster = new ProtocolWorld(1)) {
            if (losesNotices) {
                cluster.world.decline(Shortcut.WHOLE_COMMIT);
            }
            cluster.world
                    .network()
                    .loseMessages(message -> losesNotices && message instanceof CommitNotice);
            RegionCluster.Node node = cluster.stores.node(cluster.followerNodeOf("m0"));
            Transactions transactions =
                    new Transactions(
                            node.env(),
                            cluster.stores.oracle(),
                            node.router(),
                            node.env()::node,
                            TxnFaults.NONE);
            transactions.collectGarbage(
                    () -> List.of(node.env().node()),
                    new GarbageConfig(0, 700 * ProtocolWorld.MILLI),
                    Graveyard.NONE);
            Promise<Boolean> merged = new Promise<>();
            cluster.world
                    .env()
                    .tasks()
                    .start(
                            "merge",
                            () -> {
                                cluster.sleep(2_000);
                                cluster.merge("m");
                                cluster.sleep(1_000);
                                merged.complete(true);
                            });

            cluster.world.run(
                    node.env(),
                    () -> {
                        for (int count = 0; !merged.isDone(); count++) {
                            increment(transactions, count);
                            node.env().tasks().sleepNanos(200 * ProtocolWorld.MILLI);
                        }
                    });

            assertThat(cluster.stores.counted("quorate_region_swept_versions_total")).isPositive();
            assertThat(cluster.world.halts()).isEmpty();
        }
    }

    private static void increment(Transactions transactions, int count) {
        Transaction transaction = transactions.begin(ProtocolWorld.AUTOCOMMIT);
        transaction.beginStatement();
        for (ByteSlice key : KEYS) {
            assertThat(transaction.statement().get(key)).isEqualTo(key(String.valueOf(count)));
            transaction.statement().put(key, key(String.valueOf(count + 1)));
        }
        transaction.statement().checkWrites();
        transaction.commit(Timestamp.MAX);
    }
}
