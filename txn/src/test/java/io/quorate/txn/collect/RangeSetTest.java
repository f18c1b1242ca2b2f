package io.quorate.txn.collect;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RangeSetTest {
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void answersAsAListOfItsRanges() {
        for (int round = 0; round < 200; round++) {
            RangeSet set = new RangeSet();
            List<KeyRange> list = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                list.add(range());
                set.add(list.getLast());
                KeyRange probe = range();
                assertThat(set.intersects(probe))
                        .isEqualTo(
                                list.stream().anyMatch(each -> !each.intersect(probe).isEmpty()));
                assertThat(set.containing(probe.start()) != null)
                        .isEqualTo(list.stream().anyMatch(each -> each.contains(probe.start())));
            }
        }
    }

    private KeyRange range() {
        int start = random.nextInt(20);
        return new KeyRange(
                key(start), random.nextInt(12) == 0 ? null : key(start + random.nextInt(6)));
    }

    private static ByteSlice key(int number) {
        return ByteSlice.wrap(new byte[] {(byte) number});
    }
}
