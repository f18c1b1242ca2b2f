package io.quorate.sql.session.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CopyDecoderTest {
    private static final CopyOptions TEXT = CopyOptions.of(List.of(), true, CharacterEncoding.UTF8);
    private static final String CHARACTERS = "abé\\N\"\n\r";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void piecesMakeNoDifference(boolean csv) {
        Random random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            ByteSlice all = ByteSlice.utf8(csv ? withQuotesClosed(text(random)) : text(random));
            List<ByteSlice> bytes = new ArrayList<>();
            List<ByteSlice> pieces = new ArrayList<>();
            int from = 0;
            for (int at = 0; at < all.length(); at++) {
                bytes.add(all.slice(at, at + 1));
                if (random.nextInt(6) == 0) {
                    pieces.add(all.slice(from, at));
                    from = at;
                }
            }
            pieces.add(all.slice(from));
            List<List<@Nullable String>> rows = decode(csv, bytes);
            assertThat(decode(csv, List.of(all))).as(all.toUtf8()).isEqualTo(rows);
            assertThat(decode(csv, pieces)).as(all.toUtf8()).isEqualTo(rows);
        }
    }

    @Test
    void aLongLineHasTheFieldsOfAWholeOne() {
        Random random = new Random(1);
        List<String> parts = List.of("a", "é", "\\N", "\\\\", "\\\t", "\\101", "\\x4", "\\n", "\t");
        for (int i = 0; i < 3_000; i++) {
            StringBuilder line = new StringBuilder();
            random.ints(random.nextInt(10), 0, parts.size())
                    .forEach(part -> line.append(parts.get(part)));
            List<@Nullable String> fields =
                    new CopyFields(TEXT, '\t', List.of()).split(line.toString());
            List<@Nullable Object> values = new ArrayList<>();
            LongLine reader = longLine(fields.size(), row -> values.addAll(Arrays.asList(row)));
            ByteSlice rest = ByteSlice.utf8(line.toString());
            for (int cut = random.nextInt(5); cut <= rest.length(); cut = random.nextInt(5)) {
                reader.add(rest.slice(0, cut), false);
                rest = rest.slice(cut);
            }
            reader.add(rest, true);
            assertThat(values).as("%s", line).isEqualTo(fields);
        }
    }

    @Test
    void longLinesKeepTheirPlacesAmongShortOnes() {
        String value = "x".repeat(1 << 20);
        List<Object> seconds = new ArrayList<>();
        CopyDecoder decoder =
                new CopyDecoder(
                                TEXT,
                                "t",
                                List.of("c0", "c1"),
                                false,
                                row -> seconds.add(String.valueOf(row.get(1))))
                        .withLongLines(() -> longLine(2, row -> seconds.add("long " + row[1])));
        for (String piece :
                List.of(
                        "a\t1\r\n" + value,
                        "\t2\r",
                        "\nb\t3\r\n" + value + "\t4",
                        "\r\n" + value)) {
            decoder.data(ByteSlice.utf8(piece));
        }
        assertThat(seconds).containsExactly("1", "long 2", "3", "long 4");
        assertThatExceptionOfType(QuorateException.class)
                .isThrownBy(decoder::finish)
                .withMessageContaining("missing data for column \"c1\"")
                .extracting(QuorateException::context)
                .isEqualTo("COPY t, line 5, column c1");
    }

    private static LongLine longLine(int width, Consumer<@Nullable Object[]> onRow) {
        List<ColumnDescriptor> columns = new ArrayList<>();
        for (int i = 0; i < width; i++) {
            columns.add(
                    new ColumnDescriptor(
                            i + 1,
                            "c" + i,
                            SqlType.TEXT,
                            false,
                            null,
                            ColumnDescriptor.Identity.NONE,
                            null));
        }
        return new LongLine(TEXT, columns, SessionFormat.DEFAULT, onRow);
    }

    @Test
    void escapedLineEndsEndNoLine() {
        assertThat(decode(false, List.of(ByteSlice.utf8("a\\\nb\r\nd\r\n"))))
                .containsExactly(List.of("a\nb"), List.of("d"));
    }

    @Test
    void aMarkerInTheMiddleOfCsvCanBeARow() {
        List<ByteSlice> input = List.of(ByteSlice.utf8("a\n\\.\n\\.\nb\n\\.\n"));
        assertThat(decode(true, true, input))
                .containsExactly(List.of("a"), List.of("\\."), List.of("\\."), List.of("b"));
        assertThat(decode(true, false, input)).containsExactly(List.of("a"));
        assertThat(decode(false, true, input)).containsExactly(List.of("a"));
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(30); i > 0; i--) {
            text.append(CHARACTERS.charAt(random.nextInt(CHARACTERS.length())));
            text.repeat("x", random.nextInt(4) == 0 ? random.nextInt(20) : 0);
        }
        return text.toString();
    }

    private static String withQuotesClosed(String text) {
        return text.chars().filter(each -> each == '"').count() % 2 == 0 ? text : text + '"';
    }

    private static List<List<@Nullable String>> decode(boolean csv, List<ByteSlice> pieces) {
        return decode(csv, false, pieces);
    }

    private static List<List<@Nullable String>> decode(
            boolean csv, boolean isMarkerCsvData, List<ByteSlice> pieces) {
        List<List<@Nullable String>> rows = new ArrayList<>();
        CopyOptions options =
                CopyOptions.of(
                        List.of(
                                new Option(
                                        "format", new Option.Value.Text(csv ? "csv" : "text"), 0)),
                        true,
                        CharacterEncoding.UTF8);
        CopyDecoder decoder =
                new CopyDecoder(options, "t", List.of("a"), isMarkerCsvData, rows::add);
        try {
            pieces.forEach(decoder::data);
            decoder.finish();
        } catch (QuorateException refused) {
            rows.add(List.of(refused.message(), refused.context()));
        }
        return rows;
    }
}
