package io.quorate.txn.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.txn.api.WriteMemory;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadSetTest {
    private final WriteMemory memory = new WriteMemory(1 << 20);

    @Test
    void itCountsAgainstWriteMemory() {
        ReadSet reads = new ReadSet(memory);
        assertThatThrownBy(() ->
                        IntStream.range(0, 10_000)
                                .forEach(i -> reads.add(ByteSlice.utf8("key " + i))))
                .isInstanceOf(QuorateException.class);
        reads.release();
        reads.add(ByteSlice.utf8("late"));
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void itHoldsExactlyWhatWasReadWithinItsBudgetAndAtLeastThatBeyond() {
        Random random = new Random(1);
        for (int run = 0; run < 300; run++) {
            boolean isTight = run % 2 == 0;
            ReadSet reads = isTight ? new ReadSet(memory, 1_000) : new ReadSet(memory);
            Set<Integer> read = new HashSet<>();
            for (int i = 0; i < 30; i++) {
                int from = random.nextInt(240);
                int to = from + 1 + random.nextInt(10);
                if (random.nextBoolean()) {
                    reads.add(ByteSlice.of(from));
                    read.add(from);
                } else {
                    reads.add(new KeyRange(ByteSlice.of(from), ByteSlice.of(to)));
                    IntStream.range(from, to).forEach(read::add);
                }
            }
            List<KeyRange> spans = reads.without(_ -> false);
            assertThat(spans).hasSizeLessThanOrEqualTo(isTight ? 6 : 30);
            for (int number = 0; number < 256; number++) {
                ByteSlice key = ByteSlice.of(number);
                long covering = spans.stream().filter(span -> span.contains(key)).count();
                assertThat(covering)
                        .isBetween(
                                read.contains(number) ? 1L : 0,
                                read.contains(number) || isTight ? 1L : 0);
                assertThat(reads.contains(key)).isEqualTo(covering == 1);
            }
        }
    }

    @Test
    void aProtectedKeyDoesNotStandForTheSpanThatBeginsWithIt() {
        ReadSet reads = new ReadSet(memory);
        KeyRange span = new KeyRange(ByteSlice.of(5), null);
        reads.add(ByteSlice.of(1));
        reads.add(ByteSlice.of(5));
        reads.add(span);
        assertThat(reads.without(_ -> true)).containsExactly(span);
    }
}
