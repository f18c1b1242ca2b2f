package io.quorate.sql.largeobject;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LargeObjectIdsTest {
    private static final int OBJECTS = 100_000;

    @Test
    void nodesChooseDistinctOidsFarApart() {
        AtomicLong ids = new AtomicLong(16_384);
        List<LargeObjectIds> nodes =
                List.of(new LargeObjectIds(ids::getAndAdd), new LargeObjectIds(ids::getAndAdd));
        Set<Long> oids = new HashSet<>();
        for (int i = 0; i < OBJECTS; i++) {
            oids.add(nodes.get(i % 2).next(_ -> false));
        }
        assertThat(oids.size()).isEqualTo(OBJECTS);
        assertThat(oids.stream().map(oid -> oid >> 28).distinct()).containsOnly(4L, 5L, 6L, 7L);
    }

    @Test
    void oidsFromAnotherClusterAreSkippedInFewReads() {
        LargeObjectIds source = new LargeObjectIds(new AtomicLong(16_384)::getAndAdd);
        Set<Long> restored = new HashSet<>();
        for (int i = 0; i < OBJECTS; i++) {
            restored.add(source.next(_ -> false));
        }
        List<Long> tried = new ArrayList<>();
        long oid =
                new LargeObjectIds(new AtomicLong(16_384)::getAndAdd)
                        .next(each -> tried.add(each) && restored.contains(each));
        assertThat(restored.contains(oid)).isFalse();
        assertThat(tried).hasSizeBetween(2, 12);
    }
}
