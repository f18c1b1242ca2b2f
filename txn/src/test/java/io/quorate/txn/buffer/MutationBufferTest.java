package io.quorate.txn.buffer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.internal.SizeLimits;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.WriteMemory;
import io.quorate.txn.buffer.MutationBuffer.OwnRow;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DefaultTier
@Scaled
class MutationBufferTest {
    /// A savepoint and the model's rows at it.
    private record Saved(int mark, Map<String, Optional<String>> rows) {}

    @Test
    void refusesWhatIsTooLargeForARegion() {
        MutationBuffer buffer = new MutationBuffer(new WriteMemory(1L << 30), null);
        ByteSlice key = ByteSlice.utf8("k");
        ByteSlice large = ByteSlice.wrap(new byte[16 << 20]);
        assertThatThrownBy(() -> buffer.put(key, large, null, Timestamp.ZERO))
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        refused ->
                                assertThat(refused.code())
                                        .isEqualTo(ErrorCode.PROGRAM_LIMIT_EXCEEDED));
        assertThat(buffer.isEmpty()).isTrue();
        buffer.put(key, large.slice(1), null, Timestamp.ZERO);
        assertThat(buffer.isEmpty()).isFalse();
    }

    @Test
    void deletesAKeyThatIsLongerThanARow() {
        MutationBuffer buffer = new MutationBuffer(new WriteMemory(1L << 30), null);
        ByteSlice key = ByteSlice.wrap(new byte[SizeLimits.REMOVABLE_KEY_BYTES_MAX + 1]);
        assertThatThrownBy(() -> buffer.put(key, null, null, Timestamp.ZERO))
                .hasMessageContaining("too large");
        buffer.put(key.slice(1), null, null, Timestamp.ZERO);
        assertThat(buffer.has(key.slice(1))).isTrue();
    }

    @Test
    void onlyTheFirstWriteOfAKeyIsNew() {
        MutationBuffer buffer = new MutationBuffer(new WriteMemory(1L << 30), null);
        ByteSlice value = ByteSlice.utf8("v");
        buffer.put(ByteSlice.of(0), null, null, Timestamp.ZERO);
        buffer.put(ByteSlice.of(0), value, null, Timestamp.ZERO, true);
        buffer.put(ByteSlice.of(2), value, null, Timestamp.ZERO, true);
        buffer.put(ByteSlice.of(1), value, null, Timestamp.ZERO, true);
        int savepoint = buffer.mark();
        buffer.put(ByteSlice.of(2), null, null, Timestamp.ZERO);

        assertThat(buffer.newKeys().stream()).containsExactly(1);
        buffer.rollbackTo(savepoint);
        assertThat(buffer.newKeys().stream()).containsExactly(1, 2);
    }

    @Test
    void aSmallTransactionAllocatesInProportionToItsWrites() {
        WriteMemory memory = new WriteMemory(1L << 30);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        ByteSlice value = ByteSlice.wrap(new byte[200]);
        long allocated = 0;
        // The first run loads classes.
        for (int run = 0; run < 2; run++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            MutationBuffer buffer = new MutationBuffer(memory, null);
            for (int key = 0; key < 10; key++) {
                buffer.put(ByteSlice.of(key), value, null, Timestamp.ZERO);
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertThat(allocated).isLessThan(8 << 10);
    }

    /// Random writes, savepoints and rollbacks, against whole copies of a map.
    @ParameterizedTest
    @MethodSource("seeds")
    void takesBackExactlyWhatWasWrittenSinceTheMark(long seed) {
        Random random = new Random(seed);
        MutationBuffer buffer = new MutationBuffer(new WriteMemory(1 << 20), null);
        Map<String, Optional<String>> model = new TreeMap<>();
        Deque<Saved> saved = new ArrayDeque<>();
        for (int step = 0; step < 5_000; step++) {
            String key = "k" + random.nextInt(20);
            switch (random.nextInt(10)) {
                case 0 -> saved.push(new Saved(buffer.mark(), new TreeMap<>(model)));
                case 1 -> {
                    if (!saved.isEmpty()) {
                        for (int skip = random.nextInt(saved.size()); skip > 0; skip--) {
                            saved.pop();
                        }
                        buffer.rollbackTo(saved.element().mark());
                        model = new TreeMap<>(saved.element().rows());
                    }
                }
                case 2, 3 -> {
                    buffer.put(ByteSlice.utf8(key), null, null, Timestamp.ZERO);
                    model.put(key, Optional.empty());
                }
                default -> {
                    String value = Integer.toString(step);
                    buffer.put(ByteSlice.utf8(key), ByteSlice.utf8(value), null, Timestamp.ZERO);
                    model.put(key, Optional.of(value));
                }
            }
            assertThat(rowsOf(buffer)).isEqualTo(model);
        }
    }

    @Test
    void errorsOfInsertedKeysComeAndGoWithThem() {
        MutationBuffer buffer = new MutationBuffer(new WriteMemory(1L << 30), null);
        DuplicateError one = (key, value) -> error("one " + key.toUtf8() + value.toUtf8());
        DuplicateError other = (key, value) -> error("other " + key.toUtf8() + value.toUtf8());
        buffer.put(ByteSlice.utf8("a"), ByteSlice.utf8("1"), one, Timestamp.ZERO);
        buffer.put(ByteSlice.utf8("b"), ByteSlice.utf8("2"), one, Timestamp.ZERO);
        int mark = buffer.mark();
        buffer.put(ByteSlice.utf8("c"), ByteSlice.utf8("3"), other, Timestamp.ZERO);
        buffer.put(ByteSlice.utf8("b"), null, one, Timestamp.ZERO);
        buffer.put(ByteSlice.utf8("d"), ByteSlice.utf8("4"), null, Timestamp.ZERO);
        assertThat(duplicates(buffer)).containsExactly("one a1", "one b2", "other c3", "null");
        buffer.rollbackTo(mark);
        buffer.put(ByteSlice.utf8("d"), ByteSlice.utf8("5"), other, Timestamp.ZERO);
        assertThat(duplicates(buffer)).containsExactly("one a1", "one b2", "null", "other d5");
    }

    private static QuorateException error(String text) {
        return new QuorateException(ErrorCode.UNIQUE_VIOLATION, text);
    }

    private static List<String> duplicates(MutationBuffer buffer) {
        return Stream.of("a", "b", "c", "d")
                .map(key -> buffer.duplicateOf(ByteSlice.utf8(key)))
                .map(error -> error == null ? "null" : error.message())
                .toList();
    }

    /// Many keys, in their order, backwards and in none, against a map.
    @ParameterizedTest
    @MethodSource("seeds")
    void findsEachOfManyWrites(long seed) {
        Random random = new Random(seed);
        MutationBuffer buffer = new MutationBuffer(new WriteMemory(1L << 30), null);
        Map<String, Optional<String>> model = new TreeMap<>();
        for (int round = 0; round < 20; round++) {
            int mark = buffer.mark();
            Map<String, Optional<String>> before = new TreeMap<>(model);
            int first = random.nextInt(100_000);
            int step = random.nextInt(3) - 1;
            for (int i = 0; i < 2_000; i++) {
                int number = step == 0 ? random.nextInt(100_000) : first + step * i;
                String key = "k" + (1_000_000 + number);
                buffer.put(ByteSlice.utf8(key), ByteSlice.utf8("" + i), null, Timestamp.ZERO);
                model.put(key, Optional.of("" + i));
            }
            assertThat(rowsOf(buffer)).isEqualTo(model);
            if (random.nextInt(3) == 0) {
                buffer.rollbackTo(mark);
                model = before;
                assertThat(rowsOf(buffer)).isEqualTo(model);
            }
        }
        TreeMap<String, Optional<String>> sorted = new TreeMap<>(model);
        for (int i = 0; i < 1_000; i++) {
            String from = "k" + (1_000_000 + random.nextInt(110_000));
            String to = "k" + (1_000_000 + random.nextInt(110_000));
            KeyRange range = new KeyRange(ByteSlice.utf8(from), ByteSlice.utf8(to));
            int expected = from.compareTo(to) < 0 ? sorted.subMap(from, to).size() : 0;
            assertThat(drain(buffer.scan(range, false, buffer.mark()))).hasSize(expected);
            assertThat(buffer.hasWritesIn(range)).isEqualTo(expected > 0);
            MutationBuffer.Write found = buffer.get(ByteSlice.utf8(from));
            assertThat(found != null).isEqualTo(model.containsKey(from));
        }
    }

    /// Each search begins beside the last one, also across the boundary of a leaf.
    @Test
    void keysInAscendingOrderAreFoundAndInsertedBetweenOthers() {
        MutationBuffer buffer = new MutationBuffer(new WriteMemory(1L << 30), null);
        Map<String, Optional<String>> model = new TreeMap<>();
        for (int step : List.of(4, 3, 1)) {
            for (int number = 0; number < 3_000; number++) {
                String key = "k" + (10_000 + number);
                assertThat(buffer.has(ByteSlice.utf8(key))).isEqualTo(model.containsKey(key));
                if (number % step == 0) {
                    String value = "step " + step;
                    buffer.put(ByteSlice.utf8(key), ByteSlice.utf8(value), null, Timestamp.ZERO);
                    model.put(key, Optional.of(value));
                }
            }
            assertThat(rowsOf(buffer)).isEqualTo(model);
            assertThat(buffer.keys()).isSorted().hasSize(model.size());
        }
    }

    @Test
    void whatTransactionsWriteIsBoundedTogether() {
        WriteMemory memory = new WriteMemory(1 << 20);
        MutationBuffer small = new MutationBuffer(memory, null);
        small.put(ByteSlice.utf8("k"), ByteSlice.utf8("v"), null, Timestamp.ZERO);
        MutationBuffer large = new MutationBuffer(memory, null);
        assertThat(refusalOf(large)).isEqualTo(ErrorCode.OUT_OF_MEMORY);
        small.release();
        assertThat(refusalOf(large)).isEqualTo(ErrorCode.PROGRAM_LIMIT_EXCEEDED);
        large.rollbackTo(0);
        assertThat(large.isEmpty()).isTrue();
        large.release();
        assertThat(memory.heldBytes()).isZero();
    }

    /// Writes until there is no more room.
    private static ErrorCode refusalOf(MutationBuffer buffer) {
        for (int i = 0; i < 1_000; i++) {
            ByteSlice key = ByteSlice.utf8("key " + buffer.all().size());
            try {
                buffer.put(key, ByteSlice.wrap(new byte[10_000]), null, Timestamp.ZERO);
            } catch (QuorateException refused) {
                assertThat(buffer.get(key)).isNull();
                return refused.code();
            }
        }
        throw new AssertionError("ten million bytes are held");
    }

    private static Map<String, Optional<String>> rowsOf(MutationBuffer buffer) {
        Map<String, Optional<String>> rows = new TreeMap<>();
        List<OwnRow> all = drain(buffer.scan(KeyRange.ALL, false, buffer.mark()));
        all.forEach(row ->
                rows.put(
                        row.key().toUtf8(),
                        Optional.ofNullable(row.value()).map(ByteSlice::toUtf8)));
        assertThat(drain(buffer.scan(KeyRange.ALL, true, buffer.mark()))).isEqualTo(all.reversed());
        return rows;
    }

    @Test
    void scansIgnoreWritesThatReplaceRolledBackOnes() {
        MutationBuffer buffer = new MutationBuffer(new WriteMemory(1L << 30), null);
        List<OwnRow> kept = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            kept.add(new OwnRow(ByteSlice.of(1, i), ByteSlice.of(i)));
            buffer.put(ByteSlice.of(1, i), ByteSlice.of(i), null, Timestamp.MAX);
        }
        int mark = buffer.mark();
        buffer.put(ByteSlice.of(2), ByteSlice.of(0), null, Timestamp.MAX);
        Supplier<OwnRow> forward = buffer.scan(KeyRange.ALL, false, buffer.mark());
        Supplier<OwnRow> backward = buffer.scan(KeyRange.ALL, true, buffer.mark());
        buffer.rollbackTo(mark);
        for (OwnRow row : kept) {
            buffer.put(row.key(), null, null, Timestamp.MAX);
            buffer.put(row.key().successor(), row.value(), null, Timestamp.MAX);
        }
        assertThat(drain(forward)).isEqualTo(kept);
        assertThat(drain(backward)).isEqualTo(kept.reversed());
    }

    private static List<OwnRow> drain(Supplier<OwnRow> scan) {
        return Stream.generate(scan).takeWhile(Objects::nonNull).toList();
    }

    static LongStream seeds() {
        return Seeds.from(1, 3, 200).longs();
    }
}
