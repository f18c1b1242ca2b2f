package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.text.CharacterEncoding;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Guesses what is wrong with a file that COPY FROM rejects.
final class CopyHints {
    static final String BYTE_ORDER_MARK =
            "The data begins with a byte order mark. Save the file as UTF-8 without one, or skip its first line with HEADER.";

    private static final List<Character> DELIMITERS = List.of(',', ';', '\t', '|');

    private CopyHints() {}

    /// Whether a line begins with the byte order mark of UTF-8.
    static boolean hasByteOrderMark(ByteSlice line) {
        return line.startsWith(ByteSlice.of(0xef, 0xbb, 0xbf));
    }

    /// For a line that cannot be decoded.
    static @Nullable String ofBytes(ByteSlice line, CopyOptions options) {
        if (line.startsWith(ByteSlice.of(0xff, 0xfe))
                || line.startsWith(ByteSlice.of(0xfe, 0xff))) {
            return "The data begins with the byte order mark of UTF-16. Save the file as UTF-8.";
        }
        return options.encoding() == CharacterEncoding.UTF8 && !line.isAscii()
                ? "If the file is not in UTF-8, name its encoding, such as ENCODING 'WIN1252'."
                : null;
    }

    /// For a line that does not have one field per column.
    ///
    /// @param fieldCount how many fields the line has with a delimiter
    static @Nullable String ofFieldCount(
            int columns, CopyOptions options, ToIntFunction<Character> fieldCount) {
        for (char delimiter : DELIMITERS) {
            if (columns > 1 && fieldCount.applyAsInt(delimiter) == columns) {
                String spelled = delimiter == '\t' ? "E'\\t'" : "'" + delimiter + "'";
                String format = delimiter != '\t' && !options.csv() ? "FORMAT csv, " : "";
                return "The line has %d fields with (%sDELIMITER %s)."
                        .formatted(columns, format, spelled);
            }
        }
        return null;
    }

    /// For a first line whose values are refused.
    static @Nullable String ofFirstRow(List<@Nullable String> fields, List<String> columns) {
        for (int i = 0; i < Math.min(fields.size(), columns.size()); i++) {
            if (columns.get(i).equalsIgnoreCase(fields.get(i))) {
                return "The first line seems to name the columns. Skip it with HEADER.";
            }
        }
        return null;
    }
}
