package io.quorate.sql.exec.spill;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeNames;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Rows come back from a temporary file as they went.
class RowCodecTest {
    /// A value of each class that rows have: its type and its text.
    private static final List<List<String>> VALUES =
            List.of(
                    List.of("bool", "t"),
                    List.of("int8", "-5"),
                    List.of("float4", "1.5"),
                    List.of("float8", "-2.5"),
                    List.of("numeric", "1.50"),
                    List.of("text", "a\u20ac"),
                    List.of("bytea", "\\x0102"),
                    List.of("uuid", "00000000-0000-0001-0000-000000000002"),
                    List.of("interval", "1 mon 2 days 00:00:03"),
                    List.of("jsonb", "{\"a\": [1, null]}"),
                    List.of("jsonpath", "$.\"a\""),
                    List.of("int4[]", "[0:1]={1,NULL}"),
                    List.of("inet", "10.1.2.3/8"),
                    List.of("tsvector", "'a':1A,2 'b'"),
                    List.of("tsquery", "'a':*B <2> !'b'"),
                    List.of("macaddr8", "ff:00:00:00:00:00:00:01"),
                    List.of("numrange", "[1.50,2)"),
                    List.of("int8multirange", "{[1,2),[5,)}"),
                    List.of("daterange[]", "{\"[2024-01-01,2024-02-01)\",empty}"));

    @Test
    void rowsComeBackAsTheyWent() {
        List<@Nullable Object> row = new ArrayList<>();
        for (List<String> value : VALUES) {
            row.add(TypeText.decode(type(value), value.get(1), SessionFormat.DEFAULT));
        }
        row.add(null);
        RowCodec codec = new RowCodec();
        ByteWriter out = new ByteWriter();
        codec.write(row.toArray(), out);
        codec.write(row.toArray(), out);
        ByteReader in = new ByteReader(out.toSlice());
        for (int i = 0; i < 2; i++) {
            @Nullable Object[] back = codec.read(in);
            for (int j = 0; j < VALUES.size(); j++) {
                Object value = Objects.requireNonNull(back[j]);
                List<String> written = VALUES.get(j);
                assertThat(TypeText.encode(type(written), value, SessionFormat.DEFAULT))
                        .isEqualTo(written.get(1));
            }
            assertThat(back[VALUES.size()]).isNull();
        }
        in.expectEnd();
    }

    /// Stages exchange these bytes with nodes of earlier releases.
    @Test
    void jsonbHasTheReleasedFormat() {
        ByteSlice released =
                ByteSlice.of(2, 11, 1, 6, 1, 1, 'a', 5, 3, 3, 0, 1, 7, 4, 1, 'b', 0, 2);
        Object[] row = {
            TypeText.decode(SqlType.JSONB, "{\"a\": [7, \"b\", null]}", SessionFormat.DEFAULT), true
        };
        ByteWriter out = new ByteWriter();
        new RowCodec().write(row, out);
        assertThat(out.toSlice()).isEqualTo(released);
        assertThat(new RowCodec().read(new ByteReader(released))).isEqualTo(row);
    }

    private static SqlType type(List<String> value) {
        return Objects.requireNonNull(TypeNames.parse(value.getFirst()));
    }
}
