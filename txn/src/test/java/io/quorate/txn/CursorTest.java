package io.quorate.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.RowCursor;
import io.quorate.txn.model.TxnWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Scaled
class CursorTest {
    private static final int KEYS = 300;

    /// Random rows over several regions, random own writes on top, random ranges in both directions
    /// and page sizes, borders that move meanwhile, and writes between two steps of a cursor, which it
    /// must not show.
    @ParameterizedTest
    @MethodSource("seeds")
    void showsTheSnapshotWithOwnWritesOnTop(long seed) {
        try (TxnWorld cluster = new TxnWorld(seed, List.of("k100", "k200"))) {
            SimRandom random = cluster.world().random("test");
            NavigableMap<String, String> model = new TreeMap<>();
            for (int i = 0; i < KEYS; i++) {
                if (random.nextInt(3) > 0) {
                    model.put(key(i), "old" + i);
                }
            }
            cluster.put(1, model);
            cluster.on(2, () -> readAll(cluster, random, model));
        }
    }

    /// Of keys that are read together, a region answers only as many as make a bearable message.
    @Test
    void readsLongValuesOfManyKeys() {
        try (TxnWorld cluster = new TxnWorld(7, List.of("k200"))) {
            Map<String, String> rows = new TreeMap<>();
            for (int i = 0; i < 2 * KEYS; i++) {
                rows.put(key(i), ("value " + i).repeat(1_000));
            }
            cluster.put(1, rows);
            cluster.on(
                    2,
                    () -> {
                        Transaction transaction = cluster.node(2).begin(TxnWorld.REPEATABLE_READ);
                        transaction.beginStatement();
                        List<ByteSlice> keys = rows.keySet().stream().map(TxnWorld::key).toList();
                        Map<String, String> read = new TreeMap<>();
                        transaction
                                .statement()
                                .get(keys)
                                .forEach((key, value) -> read.put(key.toUtf8(), value.toUtf8()));
                        assertThat(read).isEqualTo(rows);
                        return true;
                    });
        }
    }

    private static boolean readAll(
            TxnWorld cluster, SimRandom random, NavigableMap<String, String> model) {
        Transaction transaction = cluster.node(2).begin(TxnWorld.REPEATABLE_READ);
        transaction.beginStatement();
        overwrite(cluster);
        for (int i = 0; i < 60; i++) {
            write(transaction, random, model);
        }
        for (int round = 0; round < 30; round++) {
            String from = key(random.nextInt(KEYS));
            @Nullable String to = random.nextInt(4) == 0 ? null : key(random.nextInt(KEYS));
            boolean reverse = random.nextInt(2) == 0;
            if (round % 5 == 0) {
                cluster.regions().split(TxnWorld.key(key(random.nextInt(KEYS))));
            }
            Map<String, String> snapshot = new TreeMap<>(model);
            KeyRange range = new KeyRange(TxnWorld.key(from), to == null ? null : TxnWorld.key(to));
            List<String> shown = new ArrayList<>();
            try (RowCursor rows =
                    transaction.statement().scan(range, reverse, random.nextInt(20))) {
                for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                    shown.add(row.key().toUtf8() + "=" + row.value().toUtf8());
                    if (random.nextInt(20) == 0) {
                        write(transaction, random, model);
                    }
                }
            }
            assertThat(shown).isEqualTo(expected(snapshot, range, reverse));
        }
        return true;
    }

    /// Changes after the snapshot, which nothing may show.
    private static void overwrite(TxnWorld cluster) {
        Transaction other = cluster.node(3).begin(TxnWorld.REPEATABLE_READ);
        other.beginStatement();
        for (int i = 0; i < KEYS; i += 7) {
            other.statement().put(TxnWorld.key(key(i)), TxnWorld.key("newer"));
        }
        other.commit(Timestamp.MAX);
    }

    private static void write(
            Transaction transaction, SimRandom random, Map<String, String> model) {
        String key = key(random.nextInt(KEYS));
        if (random.nextInt(3) == 0) {
            transaction.statement().delete(TxnWorld.key(key));
            model.remove(key);
        } else {
            String value = "new" + random.nextInt(1_000);
            transaction.statement().put(TxnWorld.key(key), TxnWorld.key(value));
            model.put(key, value);
        }
    }

    private static List<String> expected(
            Map<String, String> rows, KeyRange range, boolean reverse) {
        List<String> expected = new ArrayList<>();
        rows.forEach((key, value) -> {
            if (range.contains(ByteSlice.utf8(key))) {
                expected.add(key + "=" + value);
            }
        });
        return reverse ? expected.reversed() : expected;
    }

    private static String key(int number) {
        return String.format("k%03d", number);
    }

    static LongStream seeds() {
        return Seeds.from(1, 6, 500).longs();
    }
}
