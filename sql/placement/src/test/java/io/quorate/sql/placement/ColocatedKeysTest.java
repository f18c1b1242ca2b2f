package io.quorate.sql.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.row.KeyParts;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.encoding.KeyEncoding;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ColocatedKeysTest {
    private static final Map<SqlType, List<Object>> VALUES =
            Map.ofEntries(
                    Map.entry(SqlType.BOOL, List.of(false, true)),
                    Map.entry(SqlType.INT2, List.of(-32_768L, 0L, 32_767L)),
                    Map.entry(SqlType.INT4, List.of(-1L, 70_000L)),
                    Map.entry(SqlType.INT8, List.of(Long.MIN_VALUE, Long.MAX_VALUE)),
                    Map.entry(SqlType.OID, List.of(1L, 4_000_000_000L)),
                    Map.entry(SqlType.DATE, List.of(-5L, 5L)),
                    Map.entry(SqlType.TIMESTAMPTZ, List.of(-5L, 5L)),
                    Map.entry(SqlType.FLOAT4, List.of(-1f, 2f)),
                    Map.entry(SqlType.enumOf(20_000, "mood", 20_001), List.of(1L, 2L)),
                    Map.entry(SqlType.UUID, List.of(new UUID(1, 2), new UUID(-1, 0))),
                    Map.entry(SqlType.TEXT, List.of("", "12345678", "123456789", "é")),
                    Map.entry(SqlType.bpchar(3), List.of("a  ", "abc")),
                    Map.entry(
                            SqlType.NUMERIC,
                            List.of(
                                    Numeric.of(new BigDecimal("-12.5")),
                                    Numeric.ZERO,
                                    Numeric.of(new BigDecimal("1e30")),
                                    Numeric.NAN)));

    @Test
    void integersOfAllWidthsShareTheirValues() {
        ColocatedKeys keys = group(SqlType.INT2, SqlType.INT4, SqlType.INT8);
        for (long number : List.of(-32_768L, -1L, 0L, 32_767L)) {
            ByteSlice value = part(SqlType.INT8, number);
            for (int member = 0; member < 3; member++) {
                ByteSlice key = key(keys, member, number);
                assertThat(keys.valueOf(member, key)).isEqualTo(value);
                assertThat(keys.keyOf(member, value)).isEqualTo(key);
            }
        }
        KeySpan small = keys.members().getFirst();
        assertThat(keys.keyOf(0, part(SqlType.INT8, -32_769L))).isEqualTo(small.start());
        assertThat(keys.keyOf(0, part(SqlType.INT8, 32_768L))).isEqualTo(small.end());
        assertThat(keys.keyOf(1, part(SqlType.INT8, 32_768L))).isEqualTo(key(keys, 1, 32_768L));
        assertThat(keys.keyOf(1, part(SqlType.INT8, 1L << 31)))
                .isEqualTo(keys.members().get(1).end());
    }

    @Test
    void aValueIsFoundOnlyInAKeyThatHoldsAllOfIt() {
        VALUES.forEach((type, values) -> {
            ColocatedKeys keys = group(type, type);
            List<ByteSlice> found = new ArrayList<>();
            for (Object each : values) {
                ByteSlice key = key(keys, 0, each);
                ByteSlice value = keys.valueOf(0, key.concat(part(SqlType.TEXT, "more")));
                if (value == null) {
                    throw new AssertionError("no value in a key of " + type);
                }
                found.add(value);
                assertThat(keys.keyOf(1, value)).isEqualTo(key(keys, 1, each));
                assertThat(keys.valueOf(1, key)).as("another member's key").isNull();
                for (int length = 0; length < key.length(); length++) {
                    assertThat(keys.valueOf(0, key.slice(0, length))).isNull();
                }
            }
            assertThat(found).isSorted().doesNotHaveDuplicates();
            assertThat(keys.valueOf(0, key(keys, 0, null))).isNull();
        });
    }

    @Test
    void anyBytesGiveNoValueOrOneThatTheyBeginWith() {
        Random random = new Random(1);
        int[] likely = {0, 1, 0x20, 0x30, 0x40, 0xf7, 0xfe, 0xff};
        for (int round = 0; round < 1_000; round++) {
            byte[] bytes = new byte[1 + random.nextInt(24)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) likely[random.nextInt(likely.length)];
            }
            bytes[0] = KeyEncoding.VALUE;
            for (SqlType type : VALUES.keySet()) {
                ColocatedKeys keys = group(type, type);
                ByteSlice key = keys.members().getFirst().start().concat(ByteSlice.wrap(bytes));
                ByteSlice value = keys.valueOf(0, key);
                assertThat(value == null || key.startsWith(keys.keyOf(0, value))).isTrue();
            }
        }
    }

    @Test
    void aValueUnderALocaleIncludesItsSortKey() {
        for (IcuLocale.Kind kind : IcuLocale.Kind.values()) {
            IcuLocale locale = new IcuLocale("en_US", kind);
            ColocatedKeys plain = group(SqlType.TEXT, SqlType.VARCHAR);
            ColocatedKeys keys = new ColocatedKeys(plain.members(), plain.types(), locale);
            ByteSlice value =
                    KeyParts.of(
                            SqlType.TEXT,
                            ColumnOrder.ASCENDING.withCollation(new Collation(0, locale)),
                            "Émile");
            assertThat(keys.valueOf(1, keys.keyOf(1, value).concat(part(SqlType.INT4, 7L))))
                    .isEqualTo(value);
            assertThat(keys.valueOf(1, keys.keyOf(1, value.slice(0, 3)))).isNull();
        }
    }

    private static ColocatedKeys group(SqlType... types) {
        List<KeySpan> spans = new ArrayList<>();
        for (int i = 0; i < types.length; i++) {
            ByteSlice prefix = ByteSlice.utf8("table-" + i);
            spans.add(new KeySpan(prefix, prefix.prefixEnd()));
        }
        return new ColocatedKeys(spans, List.of(types), null);
    }

    private static ByteSlice key(ColocatedKeys keys, int member, @Nullable Object value) {
        return keys.members().get(member).start().concat(part(keys.types().get(member), value));
    }

    private static ByteSlice part(SqlType type, @Nullable Object value) {
        return KeyParts.of(type, ColumnOrder.ASCENDING, value);
    }
}
