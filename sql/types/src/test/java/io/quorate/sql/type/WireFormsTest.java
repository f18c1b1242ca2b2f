package io.quorate.sql.type;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The text and binary forms against those PostgreSQL sent for the same values. `wire-forms.sql` records them.
class WireFormsTest {
    static Stream<Arguments> recorded() {
        return ResourceLines.of(ResourceLines.class, "wire-forms.tsv").stream()
                .map(line -> Arguments.of((Object[]) line.split("\t", -1)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("recorded")
    void textAndBinaryAreAsPostgresSentThem(
            String typeName, String input, int oid, int typmod, String text, String hex) {
        SqlType type = requireNonNull(TypeNames.parse(typeName));
        assertThat(type.oid()).isEqualTo(oid);
        assertThat(type.typmod()).isEqualTo(typmod);

        Coercion cast = requireNonNull(Casts.find(SqlType.UNKNOWN, type, CastContext.EXPLICIT));
        Object value = requireNonNull(cast.apply(input, SessionFormat.DEFAULT));
        assertThat(TypeText.encode(type, value, SessionFormat.DEFAULT)).isEqualTo(text);

        ByteWriter sent = new ByteWriter();
        TypeBinary.encode(type, value, sent);
        assertThat(HexFormat.of().formatHex(sent.toByteArray())).isEqualTo(hex);

        Object received =
                TypeBinary.decode(
                        type, ByteSlice.wrap(HexFormat.of().parseHex(hex)), SessionFormat.DEFAULT);
        assertThat(TypeText.encode(type, received, SessionFormat.DEFAULT)).isEqualTo(text);
    }

    @Test
    void integersAreWrittenAsTheirText() {
        List<Long> values = new ArrayList<>(List.of(0L, Long.MIN_VALUE, Long.MAX_VALUE));
        for (long power = 1; power > 0 && power <= Long.MAX_VALUE / 10; power *= 10) {
            values.addAll(List.of(power, power - 1, -power, 1 - power, power * 9));
        }
        for (long value : values) {
            ByteWriter out = new ByteWriter(1);
            out.putDecimal(value);
            assertThat(out.toSlice().toUtf8()).isEqualTo(Long.toString(value));
        }
    }
}
