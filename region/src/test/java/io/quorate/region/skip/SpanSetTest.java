package io.quorate.region.skip;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import org.junit.jupiter.api.Test;

class SpanSetTest {
    @Test
    void memoryIsBoundedAndASpanInUseStays() {
        SpanSet spans = SpanSet.of(key(0), key(1), Timestamp.ZERO, 0);
        for (int read = 1; read < 1_000; read++) {
            spans.get(0).used = read;
            spans = spans.with(SpanSet.of(key(2 * read), key(2 * read + 1), Timestamp.ZERO, read));
            assertThat(spans.bytes()).isLessThanOrEqualTo(SpanSet.BYTES_MAX);
        }

        assertThat(spans.get(0).from).isEqualTo(key(0));
    }

    @Test
    void aGrowingSpanIsAShortChain() {
        SpanSet spans = SpanSet.EMPTY;
        for (int i = 0; i < 10_000; i++) {
            spans = spans.with(SpanSet.of(key(i), key(i + 1), new Timestamp(1_000 + i), i));
        }

        assertThat(spans.size()).isBetween(10, 30);
        assertThat(spans.get(0).from).isEqualTo(key(0));
    }

    @Test
    void theChainsOfManyQueuesAreShortenedAndNotEvicted() {
        int queues = 100;
        int steps = 40;
        SpanSet spans = SpanSet.EMPTY;
        for (int i = 0; i < queues * steps; i++) {
            int head = i % queues * 1_000 + i / queues;
            spans = spans.with(SpanSet.of(key(head), key(head + 1), new Timestamp(1_000 + i), i));
        }

        for (int i = 0; i < queues * steps; i++) {
            ByteSlice dead = key(i % queues * 1_000 + i / queues);
            assertThat(spans.get(spans.firstEndingAfter(dead)).from).isLessThanOrEqualTo(dead);
        }
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8(Integer.toString(100_000 + number));
    }
}
