package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.bcpg.CRC24;
import org.bouncycastle.bcpg.FastCRC24;
import org.jspecify.annotations.Nullable;

/// The ASCII armor of OpenPGP: headers, base 64 and a checksum, between a BEGIN line and an END line.
final class Armor {
    private static final int LINE_LENGTH = 76;
    private static final String SEPARATOR = ": ";
    private static final Pattern LINE_END = Pattern.compile("[^\\x00-\\x1f-]*+-----(?:\\r\\n?|\\n|\\z)");
    private static final Pattern WHITESPACE = Pattern.compile("[ \\t\\r\\n]+");

    private final String text;

    /// The headers start here, and end at `bodyStart` with a blank line.
    private final int headersStart;

    private final int bodyStart;
    private final int bodyEnd;

    /// Finds the first armored block of a text.
    Armor(String text) {
        this.text = text;
        headersStart = afterMarker(lineStartingWith("-----BEGIN", 0));
        bodyEnd = lineStartingWith("-----END", headersStart);
        requireValid(afterMarker(bodyEnd) > bodyEnd);
        int line = headersStart;
        while (line < bodyEnd && text.charAt(line) != '\n' && text.charAt(line) != '\r') {
            line = text.indexOf('\n', line) + 1;
            requireValid(line > 0 && line <= bodyEnd);
        }
        bodyStart = line;
    }

    /// @param keys of the headers, with as many `values`
    static String encode(ByteSlice data, SqlArray keys, SqlArray values) {
        StringBuilder armor = new StringBuilder("-----BEGIN PGP MESSAGE-----\n");
        if (keys.dimensions() > 1 || keys.dimensions() != values.dimensions()) {
            throw FunctionErrors.subscripts("wrong number of array subscripts");
        }
        if (keys.size() != values.size()) {
            throw FunctionErrors.subscripts("mismatched array dimensions");
        }
        for (int i = 0; i < keys.size(); i++) {
            armor.append(headerPart("key", keys.get(i))).append(SEPARATOR);
            armor.append(headerPart("value", values.get(i))).append('\n');
            ValueSize.check(armor.length());
        }
        byte[] bytes = data.asReadOnlyArray();
        ValueSize.check(armor.length() + 4L * bytes.length / 3);
        armor.append('\n')
                .append(Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(bytes))
                .append(bytes.length == 0 ? "=" : "\n=")
                .append(checksum(bytes))
                .append("\n-----END PGP MESSAGE-----\n");
        ValueSize.check(armor.length());
        return armor.toString();
    }

    /// @param part `key` or `value`
    private static String headerPart(String part, @Nullable Object element) {
        if (!(element instanceof String written)) {
            throw FunctionErrors.nullNotAllowed("null value not allowed for header " + part);
        }
        String refusal = "header " + part + " must not contain ";
        if (written.chars().anyMatch(character -> character > 127)) {
            throw FunctionErrors.invalidParameter(refusal + "non-ASCII characters");
        }
        if (part.equals("key") && written.contains(SEPARATOR)) {
            throw FunctionErrors.invalidParameter(refusal + '"' + SEPARATOR + '"');
        }
        if (written.indexOf('\n') >= 0) {
            throw FunctionErrors.invalidParameter(refusal + "newlines");
        }
        return written;
    }

    ByteSlice data() {
        ValueSize.count(2L * text.length());
        int mark = text.lastIndexOf('=', bodyEnd);
        requireValid(mark >= bodyStart);
        String digits = WHITESPACE.matcher(text.substring(bodyStart, mark)).replaceAll("");
        requireValid(digits.length() % 4 == 0);
        byte[] data;
        try {
            data = Base64.getDecoder().decode(digits);
        } catch (IllegalArgumentException notBase64) {
            throw CryptoFailure.CORRUPT_ARMOR.error();
        }
        requireValid(text.startsWith(checksum(data), mark + 1));
        return ByteSlice.wrap(data);
    }

    /// Returns a record of `key` and `value` for each header.
    Iterator<List<TypedDatum>> headers() {
        List<List<TypedDatum>> headers = new ArrayList<>();
        for (int start = headersStart; start < bodyStart; start = text.indexOf('\n', start) + 1) {
            int end = text.indexOf('\n', start);
            String line = text.substring(start, text.charAt(end - 1) == '\r' ? end - 1 : end);
            int separator = line.indexOf(SEPARATOR);
            requireValid(separator >= 0);
            String value = line.substring(separator + SEPARATOR.length());
            headers.add(
                    List.of(
                            new TypedDatum("key", SqlType.TEXT, line.substring(0, separator)),
                            new TypedDatum("value", SqlType.TEXT, value)));
            ValueSize.checkElements(3L * headers.size());
        }
        return headers.iterator();
    }

    private int lineStartingWith(String marker, int from) {
        if (text.startsWith(marker, from)) {
            return from;
        }
        int newline = text.indexOf('\n' + marker, from);
        requireValid(newline >= 0);
        return newline + 1;
    }

    /// Returns the position after a BEGIN or END line, which must be well formed.
    private int afterMarker(int lineStart) {
        Matcher rest = LINE_END.matcher(text).region(lineStart + "-----".length(), text.length());
        requireValid(rest.lookingAt());
        return rest.end();
    }

    private static String checksum(byte[] data) {
        CRC24 crc = new FastCRC24();
        Chunks.forEach(
                data.length,
                (offset, length) -> {
                    for (int i = offset; i < offset + length; i++) {
                        crc.update(Byte.toUnsignedInt(data[i]));
                    }
                });
        int value = crc.getValue();
        return Base64.getEncoder()
                .encodeToString(
                        new byte[] {(byte) (value >> 16), (byte) (value >> 8), (byte) value});
    }

    private static void requireValid(boolean isValid) {
        if (!isValid) {
            throw CryptoFailure.CORRUPT_ARMOR.error();
        }
    }
}
