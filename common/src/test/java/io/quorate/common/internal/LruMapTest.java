package io.quorate.common.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LruMapTest {
    @Test
    void dropsTheEntryThatWasUsedLongestAgo() {
        LruMap<String, Integer> map = new LruMap<>(2);
        map.put("a", 1);
        map.put("b", 2);
        assertThat(map.get("a")).isOne();
        map.computeIfAbsent("c", _ -> 3);
        assertThat(map.keySet()).containsExactly("a", "c");
    }
}
