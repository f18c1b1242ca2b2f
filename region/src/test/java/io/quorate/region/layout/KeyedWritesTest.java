package io.quorate.region.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class KeyedWritesTest {
    private static final List<Family> FAMILIES = List.of(Family.DEFAULT, Family.LOCK, Family.WRITE);

    @Test
    void keysAscendAndEachKeepsTheOrderOfItsWrites() {
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            EngineBatch batch = new EngineBatch();
            NavigableMap<ByteSlice, List<EngineBatch.Write>> expected = new TreeMap<>();
            int number = 0;
            for (int left = random.nextInt(20); left > 0; left--) {
                number = random.nextInt(8) == 0 ? random.nextInt(9) : number + random.nextInt(2);
                ByteSlice key = ByteSlice.of(number);
                Family family = FAMILIES.get(random.nextInt(FAMILIES.size()));
                batch.delete(
                        family,
                        family == Family.LOCK ? key : VersionKey.encode(key, new Timestamp(left)));
                expected.computeIfAbsent(key, _ -> new ArrayList<>()).add(batch.writes().getLast());
            }

            KeyedWrites keyed = KeyedWrites.of(batch);

            assertThat(keyed.keys().stream().map(KeyedWritesTest::chain))
                    .containsExactlyElementsOf(expected.values());
            ByteSlice bound = ByteSlice.of(random.nextInt(12));
            assertThat(keyed.firstFrom(bound, 0)).isEqualTo(expected.headMap(bound).size());
        }
    }

    private static List<EngineBatch.Write> chain(KeyedWrites.Write first) {
        List<EngineBatch.Write> writes = new ArrayList<>();
        for (KeyedWrites.Write keyed = first; keyed != null; keyed = keyed.next()) {
            writes.add(keyed.stored());
        }
        return writes;
    }
}
