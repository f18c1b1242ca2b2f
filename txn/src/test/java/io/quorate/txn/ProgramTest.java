package io.quorate.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryPool;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.Piece;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import io.quorate.txn.internal.Transaction.RowCursor;
import io.quorate.txn.model.ModelRegions.Fate;
import io.quorate.txn.model.ModelStore;
import io.quorate.txn.model.TxnWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The program of these regions lists the rows it is given.
@Scaled
class ProgramTest {
    private static final int KEYS = 600;
    private static final ByteSlice LIST = ByteSlice.utf8("list");

    /// While borders move, others write and leave locks, and requests get lost.
    @ParameterizedTest
    @MethodSource("seeds")
    void programsSeeTheRowsThatCursorsShow(long seed) {
        try (TxnWorld cluster = new TxnWorld(seed, List.of("k200", "k400"))) {
            Map<String, String> rows = new TreeMap<>();
            for (int i = 0; i < KEYS; i++) {
                rows.put(key(i), "old" + i);
            }
            cluster.put(1, rows);
            // A read gives up when it has lost five answers in a row, also across a split.
            Map<Thread, Integer> lostInARow = new HashMap<>();
            cluster.start(
                    2,
                    env ->
                            _ -> {
                                Thread reader = Thread.currentThread();
                                if (env.random().nextInt(20) == 0
                                        && lostInARow.merge(reader, 1, Integer::sum) < 5) {
                                    return Fate.ANSWER_LOST;
                                }
                                lostInARow.remove(reader);
                                return Fate.ANSWERED;
                            },
                    TxnFaults.NONE);
            // The scans have room for 0, 1 or 8 full requests.
            long roomBytes = List.of(1L << 20, 4L << 20, 25L << 20).get(Math.floorMod(seed, 3));
            MemoryPool pool = new MemoryPool("client memory", 3 * roomBytes, null);
            StatementMemory memory = new StatementMemory(new MemoryAccount(pool));
            cluster.on(
                    2, () -> memory.call(() -> compare(cluster, cluster.world().random("test"))));
            assertThat(memory.call(() -> StatementMemory.pages().tryReserve(roomBytes)))
                    .as("all memory has come back")
                    .isTrue();
        }
    }

    private static boolean compare(TxnWorld cluster, SimRandom random) {
        Transaction transaction = cluster.node(2).begin(TxnWorld.REPEATABLE_READ);
        transaction.beginStatement();
        for (int round = 0; round < 20; round++) {
            Transaction other = cluster.node(3).begin(TxnWorld.REPEATABLE_READ);
            other.beginStatement();
            for (int i = round; i < KEYS; i += 17) {
                other.statement().put(TxnWorld.key(key(i)), TxnWorld.key("newer"));
            }
            cluster.env(3).tasks().start("commit", () -> other.commit(Timestamp.MAX));
            int from = random.nextInt(KEYS / 2);
            int to = from + random.nextInt(KEYS / 2);
            List<KeyRange> ranges =
                    List.of(range(from, to), range(to + 5, to + 7), range(to + 7, KEYS));
            List<String> shown = new ArrayList<>();
            KeyRange before = null;
            Program program = new Program(LIST, random.nextInt(2) == 0);
            try (ProgramCursor pieces =
                    Objects.requireNonNull(transaction.statement().run(ranges, program))) {
                for (Piece piece = pieces.next(); piece != null; piece = pieces.next()) {
                    shown.addAll(piece.result().toUtf8().lines().toList());
                    assertThat(before == null || isBefore(before, piece.range())).isTrue();
                    before = piece.range();
                    if (random.nextInt(5) == 0) {
                        cluster.regions().split(TxnWorld.key(key(random.nextInt(KEYS))));
                    }
                }
            }
            assertThat(shown).isEqualTo(scan(transaction, ranges));
            scanEach(transaction, random);
        }
        return true;
    }

    /// Ranges that are read together have the rows of each.
    private static void scanEach(Transaction transaction, SimRandom random) {
        List<KeyRange> ranges = new ArrayList<>();
        for (int from = random.nextInt(50); from < KEYS; from += 12 + random.nextInt(40)) {
            ranges.add(range(from, from + random.nextInt(12)));
        }
        List<List<String>> expected = new ArrayList<>();
        for (KeyRange range : ranges) {
            List<String> rows = scan(transaction, List.of(range));
            expected.add(rows.subList(0, Math.min(7, rows.size())));
        }
        List<List<String>> found = new ArrayList<>();
        for (List<KeyValue> rows :
                transaction.statement().scan(ranges, 7, Transaction.SCAN_EACH_BYTES_MAX)) {
            found.add(
                    rows.stream()
                            .map(row -> row.key().toUtf8() + "=" + row.value().toUtf8())
                            .toList());
        }
        assertThat(found).isEqualTo(expected);

        List<List<KeyValue>> fronts = transaction.statement().scan(ranges, 3, Long.MAX_VALUE);
        assertThat(fronts).hasSameSizeAs(ranges);
        for (int i = 0; i < ranges.size(); i++) {
            assertThat(fronts.get(i))
                    .map(row -> row.key().toUtf8() + "=" + row.value().toUtf8())
                    .isEqualTo(
                            scan(transaction, List.of(ranges.get(i))).stream().limit(3).toList());
        }
    }

    private static boolean isBefore(KeyRange left, KeyRange right) {
        return left.end() != null && left.end().compareTo(right.start()) <= 0;
    }

    private static List<String> scan(Transaction transaction, List<KeyRange> ranges) {
        List<String> shown = new ArrayList<>();
        for (KeyRange range : ranges) {
            try (RowCursor rows = transaction.statement().scan(range, false, 0)) {
                for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                    shown.add(row.key().toUtf8() + "=" + row.value().toUtf8());
                }
            }
        }
        return shown;
    }

    /// Bit `i` of `filled` says whether region `i` of four has a row.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15})
    void emptyRegionsHideNoRows(int filled) {
        try (TxnWorld cluster = new TxnWorld(filled, List.of("k100", "k200", "k300"))) {
            Map<String, String> rows = new TreeMap<>();
            for (int region = 0; region < 4; region++) {
                if ((filled >> region & 1) == 1) {
                    rows.put(key(region * 100 + 50), "v");
                }
            }
            cluster.put(1, rows);
            assertThat(cluster.on(1, () -> listAll(cluster)))
                    .isEqualTo(rows.keySet().stream().map(key -> key + "=v").toList());
        }
    }

    private static List<String> listAll(TxnWorld cluster) {
        Transaction transaction = cluster.node(1).begin(TxnWorld.REPEATABLE_READ);
        transaction.beginStatement();
        List<String> shown = new ArrayList<>();
        try (ProgramCursor pieces =
                transaction.statement().run(List.of(range(0, KEYS)), Program.of(LIST))) {
            for (Piece piece = pieces.next(); piece != null; piece = pieces.next()) {
                shown.addAll(piece.result().toUtf8().lines().toList());
            }
        }
        return shown;
    }

    /// Each batch alone exceeds what a part may read ahead. The distant last key puts all others into the first part.
    @Test
    void oneLargeBatchIsReadAheadOfASlowReader() {
        try (TxnWorld cluster = new TxnWorld(1, List.of())) {
            String value = "v".repeat((1 << 20) / ModelStore.PROGRAM_KEYS_MAX);
            for (int i = 0; i < 7 * ModelStore.PROGRAM_KEYS_MAX; i++) {
                cluster.put(1, Map.of(key(i), value));
            }
            cluster.put(1, Map.of("y", "last"));
            assertThat(cluster.on(1, () -> megabytesReadAhead(cluster)))
                    .containsExactly(0L, 0L, 1L, 1L, 1L);
        }
    }

    private static List<Long> megabytesReadAhead(TxnWorld cluster) {
        Transaction transaction = cluster.node(1).begin(TxnWorld.REPEATABLE_READ);
        transaction.beginStatement();
        KeyRange all = new KeyRange(TxnWorld.key("k"), TxnWorld.key("z"));
        List<Long> ahead = new ArrayList<>();
        try (ProgramCursor batches =
                Objects.requireNonNull(
                        transaction.statement().run(List.of(all), Program.of(LIST)))) {
            long taken = 0;
            for (int i = 0; i < 5; i++) {
                taken += Objects.requireNonNull(batches.next()).result().length();
                cluster.env(1).tasks().sleepNanos(1_000_000_000);
                ahead.add((batches.effort().resultBytes() - taken) >> 20);
            }
        }
        return ahead;
    }

    @Test
    void noProgramRunsWhereTheTransactionWrote() {
        try (TxnWorld cluster = new TxnWorld(1, List.of())) {
            cluster.on(
                    1,
                    () -> {
                        Transaction transaction = cluster.node(1).begin(TxnWorld.REPEATABLE_READ);
                        transaction.beginStatement();
                        transaction.statement().put(TxnWorld.key(key(5)), TxnWorld.key("own"));
                        assertThat(
                                        transaction
                                                .statement()
                                                .run(List.of(range(0, 5)), Program.of(LIST)))
                                .isNotNull();
                        assertThat(
                                        transaction
                                                .statement()
                                                .run(
                                                        List.of(range(0, 2), range(4, 6)),
                                                        Program.of(LIST)))
                                .isNull();
                        return true;
                    });
        }
    }

    private static KeyRange range(int from, int to) {
        return new KeyRange(TxnWorld.key(key(from)), TxnWorld.key(key(to)));
    }

    private static String key(int number) {
        return "k%03d".formatted(number);
    }

    static LongStream seeds() {
        return Seeds.from(1, 3, 200).longs();
    }
}
