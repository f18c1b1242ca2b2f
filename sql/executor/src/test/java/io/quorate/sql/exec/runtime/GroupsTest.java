package io.quorate.sql.exec.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.function.Accumulator;
import io.quorate.sql.type.SqlType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupsTest {
    private static final SqlType[] TYPES = {SqlType.INT8, SqlType.TEXT};

    private final Random random = new Random(5);

    @Test
    void groupsAreFoundByTheirValues() {
        Groups groups = new Groups(TYPES, 0);
        Map<GroupKey, Integer> expected = new HashMap<>();
        for (int i = 0; i < 20_000; i++) {
            Long number =
                    random.nextInt(20) == 0 ? null : random.nextInt(900) * (1L << 32 * (i % 2));
            @Nullable Object[] values = {number, random.nextInt(3) == 0 ? null : "t" + i % 3};
            Integer known = expected.get(new GroupKey(TYPES, values));
            int hash = GroupKey.hash(TYPES, values);
            assertThat(groups.find(hash, values)).isEqualTo(known == null ? -1 : known);
            if (known == null) {
                expected.put(new GroupKey(TYPES, values), expected.size());
                assertThat(groups.add(hash, values, new Accumulator[0]))
                        .isEqualTo(expected.size() - 1);
            }
        }
        assertThat(groups.size()).isEqualTo(expected.size()).isGreaterThan(2_000);
        expected.forEach((key, group) ->
                assertThat(groups.values(group, 3)).isEqualTo(Arrays.copyOf(key.values(), 3)));
    }
}
