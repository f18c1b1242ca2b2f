package io.quorate.sql.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.encoding.TypeBinary;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Binary forms of `tsvector` and `tsquery` that a client may send but a server never does.
class SearchFormsTest {
    @Test
    void lexemesMayComeInAnyOrder() {
        assertThat(decode(TextSearchTypes.TSVECTOR, "00000003 62000001c002 61000000 620000010001"))
                .hasToString("'a' 'b':1,2A");
    }

    @ParameterizedTest
    @CsvSource({
        "tsvector, 7fffffff, 22P03",
        "tsvector, ffffffff, 22P03",
        "tsvector, 00000001 6161, 22P03",
        "tsvector, 00000001 000000, 22P03",
        "tsvector, 00000001 ff000000, 22021",
        "tsvector, 00000001 61000101, 22P03",
        "tsvector, 00000001 61000002 00020001, 22P03",
        "tsvector, 00000001 61000001 0000, 22P03",
        "tsvector, 00000000 00, 22P03",
        "tsquery, 7fffffff, 22P03",
        "tsquery, 00000001 03, 22P03",
        "tsquery, 00000001 0205, 22P03",
        "tsquery, 00000001 0110006100, 22P03",
        "tsquery, 00000002 0202 0100006100, 22P03",
        "tsquery, 00000002 0100006100 0100006100, 22P03",
        "tsquery, 00000003 0204ffff 0100006100 0100006100, 22023"
    })
    void damagedFormsAreRefused(String type, String hex, String sqlState) {
        assertThatThrownBy(() ->
                        decode(
                                type.equals("tsvector")
                                        ? TextSearchTypes.TSVECTOR
                                        : TextSearchTypes.TSQUERY,
                                hex))
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        error -> assertThat(error.code().sqlState()).isEqualTo(sqlState));
    }

    private static Object decode(SqlType type, String hex) {
        return TypeBinary.decode(
                type,
                ByteSlice.wrap(HexFormat.of().parseHex(hex.replace(" ", ""))),
                SessionFormat.DEFAULT);
    }
}
