package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ChangedKeysTest {
    private final ChangedKeys.Builder builder = new ChangedKeys.Builder();

    /// The keys are packed several times, and some are repeated only after that.
    @Test
    void keysAreSortedAndCounted() {
        Random random = new Random(1);
        SortedMap<ByteSlice, Integer> counts = new TreeMap<>();
        for (int i = 0; i < 120_000; i++) {
            ByteSlice key = key(random.nextInt(200_000));
            counts.merge(key, 1, Integer::sum);
            builder.add(key);
        }
        ChangedKeys changed = builder.build();

        assertThat(changed.keysIn(KeyRange.ALL, Integer.MAX_VALUE))
                .isEqualTo(List.copyOf(counts.keySet()));
        assertThat(counts.keySet())
                .allMatch(key -> changed.isListedOnce(key) == (counts.get(key) == 1));
        assertThat(changed.countIn(new KeyRange(key(500), key(900))))
                .isEqualTo(counts.subMap(key(500), key(900)).size());
    }

    @Test
    void overlappingSpansAreJoinedAndHideTheCountsOfTheirKeys() {
        builder.addSpan(new KeyRange(key(30), key(60)));
        builder.addSpan(new KeyRange(key(10), key(40)));
        builder.addSpan(new KeyRange(key(20), key(25)));
        builder.addSpan(new KeyRange(key(80), key(90)));
        builder.add(key(50));
        builder.add(key(60));
        ChangedKeys changed = builder.build();

        for (int i = 0; i < 100; i++) {
            assertThat(changed.isSpanned(key(i)))
                    .isEqualTo((i >= 10 && i < 60) || (i >= 80 && i < 90));
            assertThat(changed.isListedOnce(key(i))).isEqualTo(i == 60);
        }
        assertThat(changed.firstSpannedIn(new KeyRange(key(45), null))).isEqualTo(key(45));
        assertThat(changed.firstSpannedIn(new KeyRange(key(60), null))).isEqualTo(key(80));
        assertThat(changed.firstSpannedIn(new KeyRange(key(60), key(80)))).isNull();
    }

    @Test
    void tooManyDistinctKeysLeaveOnlyAScan() {
        ByteSlice padding = ByteSlice.wrap(new byte[10_000]);
        for (int i = 0; i < 1_000; i++) {
            builder.add(key(i).concat(padding));
        }
        assertThat(builder.build()).isSameAs(ChangedKeys.ALL);
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("k" + (1_000_000 + number));
    }
}
