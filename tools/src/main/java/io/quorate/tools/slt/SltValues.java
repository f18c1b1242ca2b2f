package io.quorate.tools.slt;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The values of a result as SQLite's sqllogictest writes them, one after the other.
final class SltValues {
    private SltValues() {}

    /// All values, row by row, in the order that the record asks for.
    static List<String> of(
            SltRows result, SltRecord.Sort sort, Function<SltRows.Cell, String> form) {
        List<List<String>> read = new ArrayList<>();
        result.rows().forEach(row -> read.add(row.stream().map(form).toList()));
        if (sort == SltRecord.Sort.ROWSORT) {
            read.sort(SltValues::compareRows);
        }
        List<String> values = new ArrayList<>();
        read.forEach(values::addAll);
        if (sort == SltRecord.Sort.VALUESORT) {
            Collections.sort(values);
        }
        return values;
    }

    /// `30 values hashing to 3c13dee48d9356ae19af2515e05e6b54`.
    static String hash(List<String> values) {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has MD5", missing);
        }
        for (String value : values) {
            digest.update(value.getBytes(StandardCharsets.UTF_8));
            digest.update((byte) '\n');
        }
        return values.size() + " values hashing to " + HexFormat.of().formatHex(digest.digest());
    }

    /// Formats a value for SQLite's letters, and leaves it as it is for others.
    ///
    /// @param coerces whether I makes an integer of any value, and R a number
    static String format(SltRows.Cell cell, boolean coerces) {
        String text = cell.text();
        boolean isFormatted =
                switch (cell.letter()) {
                    case 'T' -> true;
                    case 'I' -> coerces;
                    case 'R' -> coerces || (text != null && SltRows.NUMBER.matcher(text).matches());
                    default -> false;
                };
        return isFormatted ? format(cell.letter(), text) : cell.shown();
    }

    /// A value by the letter of its column.
    static String format(char type, @Nullable String value) {
        if (value == null) {
            return "NULL";
        }
        return switch (type) {
            case 'I' -> integer(value);
            case 'R' -> real(value);
            default -> text(value);
        };
    }

    /// What is no number counts as 0, as in SQLite; fractions are cut off.
    private static String integer(String value) {
        if (value.equals("t") || value.equals("true")) {
            return "1";
        }
        BigDecimal number = number(value);
        return number.setScale(0, RoundingMode.DOWN).toBigInteger().toString();
    }

    private static String real(String value) {
        if (value.equals("NaN") || value.endsWith("Infinity")) {
            return value;
        }
        BigDecimal rounded = number(value).setScale(3, RoundingMode.HALF_UP);
        return String.format(Locale.ROOT, "%.3f", rounded);
    }

    private static BigDecimal number(String value) {
        try {
            return new BigDecimal(value.strip());
        } catch (NumberFormatException text) {
            return BigDecimal.ZERO;
        }
    }

    private static String text(String value) {
        if (value.isEmpty()) {
            return "(empty)";
        }
        StringBuilder printable = new StringBuilder(value.length());
        for (byte unit : value.getBytes(StandardCharsets.UTF_8)) {
            printable.append(unit >= ' ' && unit <= '~' ? (char) unit : '@');
        }
        return printable.toString();
    }

    private static int compareRows(List<String> left, List<String> right) {
        for (int i = 0; i < left.size(); i++) {
            int order = left.get(i).compareTo(right.get(i));
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }
}
