package io.quorate.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Demotion;
import io.quorate.common.env.Priority;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.RowCursor;
import io.quorate.txn.model.ModelRegions.Fate;
import io.quorate.txn.model.TxnWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The priorities at which regions are asked by a statement that scans 40 MB and then commits a row, and by bulk work.
class DemotionTest {
    private final List<Priority> seen = new ArrayList<>();

    @Test
    void aLargeScanBecomesBulkAndItsSmallCommitDoesNot() {
        run(false);
        assertThat(seen).containsExactly(Priority.FOREGROUND, Priority.BULK, Priority.FOREGROUND);
    }

    @Test
    void aTransactionWithRowLocksStaysInTheForeground() {
        run(true);
        assertThat(seen).containsExactly(Priority.FOREGROUND);
    }

    /// If the primary queued as a bulk write, readers would take the locks that overtook it for a dead transaction's.
    @Test
    void bulkWorkPrewritesItsPrimaryInTheForeground() {
        Map<String, Priority> prewrites = new TreeMap<>();
        try (TxnWorld cluster = new TxnWorld(1, List.of("m"))) {
            cluster.start(
                    1,
                    _ ->
                            request -> {
                                if (request instanceof RegionRequest.Prewrite prewrite) {
                                    prewrites.put(
                                            prewrite.mutations().getFirst().key().toUtf8(),
                                            Priority.current());
                                }
                                return Fate.ANSWERED;
                            },
                    TxnFaults.NONE);
            cluster.on(
                    1,
                    () -> {
                        Transaction transaction = cluster.node(1).begin(TxnWorld.OPTIMISTIC);
                        transaction
                                .statement()
                                .put(TxnWorld.key("a"), TxnWorld.key("v".repeat(600_000)));
                        transaction.statement().put(TxnWorld.key("z"), TxnWorld.key("v"));
                        return Priority.BULK.call(() -> transaction.commit(Timestamp.MAX));
                    });
        }
        assertThat(prewrites).isEqualTo(Map.of("a", Priority.FOREGROUND, "z", Priority.BULK));
    }

    private void run(boolean locksRow) {
        try (TxnWorld cluster = new TxnWorld(1, List.of())) {
            for (int i = 0; i < 10; i++) {
                cluster.put(1, Map.of("k" + i, "v".repeat(400_000)));
            }
            cluster.start(2, _ -> _ -> notePriority(), TxnFaults.NONE);
            cluster.on(
                    2,
                    () -> {
                        Transaction transaction = cluster.node(2).begin(TxnWorld.READ_COMMITTED);
                        if (locksRow) {
                            transaction.beginStatement();
                            transaction
                                    .statement()
                                    .lock(
                                            List.of(TxnWorld.key("k0")),
                                            RowLock.UPDATE,
                                            WaitPolicy.WAIT);
                        }
                        return Demotion.watch(() -> scanAndCommit(transaction));
                    });
        }
    }

    private Fate notePriority() {
        if (seen.isEmpty() || seen.getLast() != Priority.current()) {
            seen.add(Priority.current());
        }
        return Fate.ANSWERED;
    }

    private static Timestamp scanAndCommit(Transaction transaction) {
        transaction.beginStatement();
        for (int pass = 0; pass < 10; pass++) {
            try (RowCursor rows =
                    transaction
                            .statement()
                            .scan(new KeyRange(TxnWorld.key("k"), TxnWorld.key("l")), false, 0)) {
                assertThat(Stream.generate(rows::next).takeWhile(Objects::nonNull).count())
                        .isEqualTo(10);
            }
        }
        transaction.statement().put(TxnWorld.key("sum"), TxnWorld.key("1"));
        return transaction.commit(Timestamp.MAX);
    }
}
