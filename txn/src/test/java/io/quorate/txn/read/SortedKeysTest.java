package io.quorate.txn.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SortedKeysTest {
    private static final int[] BYTES = {0, 0, 0, 1, 0x7f, 0x80, 0xff};

    /// Few different bytes make repeated keys, prefixes of each other, and keys that differ only behind the eighth byte.
    @Test
    void agreesWithASortedSet() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            ByteSlice prefix = bytes(random, random.nextInt(12), BYTES.length);
            int kinds = 1 + random.nextInt(BYTES.length);
            List<ByteSlice> keys = new ArrayList<>();
            for (int i = random.nextInt(70); i > 0; i--) {
                keys.add(prefix.concat(bytes(random, random.nextInt(12), kinds)));
            }
            SortedKeys sorted = new SortedKeys(keys);
            assertThat(sorted.distinct())
                    .as("seed %d", seed)
                    .isEqualTo(List.copyOf(new TreeSet<>(keys)));
            for (int i = 0; i < keys.size(); i++) {
                assertThat(sorted.distinct().get(sorted.placeOf(i))).isEqualTo(keys.get(i));
            }
        }
    }

    private static ByteSlice bytes(Random random, int length, int kinds) {
        return ByteSlice.of(random.ints(length, 0, kinds).map(kind -> BYTES[kind]).toArray());
    }
}
