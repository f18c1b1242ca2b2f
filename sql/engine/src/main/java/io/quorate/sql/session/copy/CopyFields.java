package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Cuts one line of text or csv into fields; null stands for NULL.
final class CopyFields {
    private final CopyOptions options;
    private final char delimiter;
    private final BitSet forceNull = new BitSet();
    private final BitSet forceNotNull = new BitSet();

    /// @param columns the names of the fields that FORCE_NULL and FORCE_NOT_NULL apply to
    CopyFields(CopyOptions options, char delimiter, List<String> columns) {
        this.options = options;
        this.delimiter = delimiter;
        for (int i = 0; i < columns.size(); i++) {
            forceNull.set(i, options.forceNull().contains(columns.get(i)));
            forceNotNull.set(i, options.forceNotNull().contains(columns.get(i)));
        }
    }

    List<@Nullable String> split(String line) {
        if (options.csv()) {
            return line.indexOf(options.quote()) < 0 && forceNotNull.isEmpty()
                    ? plainFields(line)
                    : csvFields(line);
        }
        return line.indexOf('\\') < 0 ? plainFields(line) : textFields(line);
    }

    /// For a line without escapes or quotes.
    private List<@Nullable String> plainFields(String text) {
        List<@Nullable String> fields = new ArrayList<>();
        for (int start = 0; start <= text.length(); ) {
            int found = text.indexOf(delimiter, start);
            int end = found < 0 ? text.length() : found;
            String field = text.substring(start, end);
            ValueSize.checkElements(fields.size());
            fields.add(field.equals(options.nullText()) ? null : field);
            start = end + 1;
        }
        return fields;
    }

    private List<@Nullable String> textFields(String text) {
        List<@Nullable String> fields = new ArrayList<>();
        int start = 0;
        for (int i = 0; i <= text.length(); i++) {
            if (i == text.length() || text.charAt(i) == delimiter) {
                String raw = text.substring(start, i);
                ValueSize.checkElements(fields.size());
                fields.add(raw.equals(options.nullText()) ? null : unescape(raw));
                start = i + 1;
            } else if (text.charAt(i) == '\\') {
                i++;
            }
        }
        return fields;
    }

    /// Octal and hexadecimal escapes stand for bytes of UTF-8.
    private static String unescape(String raw) {
        return raw.indexOf('\\') < 0
                ? raw
                : CharacterEncoding.UTF8.decode(unescape(ByteSlice.utf8(raw)));
    }

    static ByteSlice unescape(ByteSlice bytes) {
        ByteWriter plain = new ByteWriter(bytes.length());
        for (int i = 0; i < bytes.length(); i++) {
            byte next = bytes.get(i);
            if (next != '\\' || i + 1 == bytes.length()) {
                plain.putByte(next);
                continue;
            }
            byte escaped = bytes.get(++i);
            switch (escaped) {
                case 'b' -> plain.putByte('\b');
                case 'f' -> plain.putByte('\f');
                case 'n' -> plain.putByte('\n');
                case 'r' -> plain.putByte('\r');
                case 't' -> plain.putByte('\t');
                case 'v' -> plain.putByte(0x0b);
                case 'x' -> i = number(bytes, i + 1, 16, 2, plain);
                case '0', '1', '2', '3', '4', '5', '6', '7' -> i = number(bytes, i, 8, 3, plain);
                default -> plain.putByte(escaped);
            }
        }
        return plain.intoSlice();
    }

    /// Appends the byte whose digits begin at `from`, or the character before if there are none. Returns the
    /// position of the last character used.
    private static int number(ByteSlice raw, int from, int radix, int digitsMax, ByteWriter plain) {
        int value = 0;
        int at = from;
        while (at < raw.length()
                && at < from + digitsMax
                && Character.digit(raw.get(at), radix) >= 0) {
            value = value * radix + Character.digit(raw.get(at), radix);
            at++;
        }
        plain.putByte(at == from ? raw.get(from - 1) : (byte) value);
        return at - 1;
    }

    private List<@Nullable String> csvFields(String text) {
        List<@Nullable String> fields = new ArrayList<>();
        StringBuilder field = new StringBuilder();
        boolean quoted = false;
        boolean everQuoted = false;
        for (int i = 0; i <= text.length(); i++) {
            boolean end = i == text.length();
            char c = end ? delimiter : text.charAt(i);
            if (quoted && !end) {
                boolean escapes =
                        c == options.escape()
                                && i + 1 < text.length()
                                && (text.charAt(i + 1) == options.quote()
                                        || text.charAt(i + 1) == options.escape());
                if (escapes) {
                    field.append(text.charAt(++i));
                } else if (c == options.quote()) {
                    quoted = false;
                } else {
                    field.append(c);
                }
            } else if (!end && c == options.quote()) {
                quoted = true;
                everQuoted = true;
            } else if (c == delimiter) {
                String value = field.toString();
                ValueSize.checkElements(fields.size());
                boolean mayBeNull =
                        everQuoted
                                ? forceNull.get(fields.size())
                                : !forceNotNull.get(fields.size());
                fields.add(mayBeNull && value.equals(options.nullText()) ? null : value);
                field.setLength(0);
                everQuoted = false;
            } else {
                field.append(c);
            }
        }
        return fields;
    }
}
