package io.quorate.sql.session.plancache;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RecentMapTest {
    @Test
    void whatIsAskedForStaysAndTheRestGoes() {
        RecentMap<Integer, String> map = new RecentMap<>(10);
        map.put(0, "kept");
        for (int i = 1; i <= 100; i++) {
            map.put(i, "passing");
            assertThat(map.get(0)).isEqualTo("kept");
        }
        int left = 0;
        for (int i = 1; i <= 100; i++) {
            left += map.get(i) == null ? 0 : 1;
        }
        assertThat(left).isBetween(4, 10);
    }
}
