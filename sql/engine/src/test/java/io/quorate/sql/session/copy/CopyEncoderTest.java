package io.quorate.sql.session.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CopyEncoderTest {
    private static final List<String> PARTS =
            List.of(
                    "a",
                    "plain text",
                    "é",
                    "¢ܜ",
                    "😀",
                    "\\",
                    ".",
                    "\"",
                    ";",
                    "'",
                    "\n",
                    "\r",
                    "\t",
                    "\b",
                    "\f",
                    "\013",
                    "\001",
                    "nil");

    private final Random random = new Random(1);

    @Test
    void textIsEscapedAsByReplacing() {
        check(
                false,
                field ->
                        field.replace("\\", "\\\\")
                                .replace(";", "\\;")
                                .replace("\n", "\\n")
                                .replace("\r", "\\r")
                                .replace("\t", "\\t")
                                .replace("\b", "\\b")
                                .replace("\f", "\\f")
                                .replace("\013", "\\v"));
    }

    @Test
    void csvIsQuotedOnlyWhereNeeded() {
        check(
                true,
                field ->
                        field.matches("(?s)nil|.*[;\"\n\r].*")
                                ? '"' + field.replace("'", "''").replace("\"", "'\"") + '"'
                                : field);
    }

    @Test
    void numbersAndTheirHeadersAreEscapedWhereNeeded() {
        for (String delimiter : List.of("\t", "-")) {
            CopyEncoder encoder =
                    new CopyEncoder(
                            options(false, delimiter.charAt(0)),
                            List.of(OutputColumn.computed("a\\b", SqlType.INT8)),
                            SessionFormat.DEFAULT);
            assertThat(encoder.header().toSlice().toUtf8()).isEqualTo("a\\\\b\n");
            for (long number : random.longs(100).toArray()) {
                assertThat(encoder.row(new Object[] {number}).toSlice().toUtf8())
                        .isEqualTo((number + "\n").replace(delimiter, "\\" + delimiter));
            }
        }
    }

    private static CopyOptions options(boolean csv, char delimiter) {
        return new CopyOptions(
                false,
                csv,
                delimiter,
                "nil",
                false,
                false,
                '"',
                '\'',
                List.of(),
                List.of(),
                List.of(),
                CharacterEncoding.UTF8);
    }

    private void check(boolean csv, UnaryOperator<String> reference) {
        CopyEncoder encoder =
                new CopyEncoder(
                        options(csv, ';'),
                        Collections.nCopies(3, OutputColumn.computed("c", SqlType.TEXT)),
                        SessionFormat.DEFAULT);
        for (int i = 0; i < 5_000; i++) {
            String first = field();
            String last = field();
            assertThat(encoder.row(new @Nullable Object[] {first, null, last}).toSlice().toUtf8())
                    .isEqualTo(reference.apply(first) + ";nil;" + reference.apply(last) + "\n");
        }
    }

    private String field() {
        return random.ints(random.nextInt(8), 0, PARTS.size())
                .mapToObj(PARTS::get)
                .collect(Collectors.joining());
    }
}
