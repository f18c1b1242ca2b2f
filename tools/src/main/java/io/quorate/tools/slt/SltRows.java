package io.quorate.tools.slt;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The result of a query, and its comparison with expected lines as newer engines write them: a row
/// on each line, or each value as the server prints it. [SltValues] has SQLite's form.
record SltRows(List<String> names, List<List<Cell>> rows) {
    private static final Pattern BLANKS = Pattern.compile("\\s+");
    static final Pattern NUMBER = Pattern.compile("[-+]?\\d+(\\.\\d*)?([eE][-+]?\\d{1,3})?");

    /// CockroachDB compares so many digits of a float.
    private static final MathContext FLOAT_DIGITS = new MathContext(15);

    /// DataFusion rounds to so many places.
    private static final int ROUNDED_SCALE = 12;

    /// @param letter of its column in the record
    /// @param type of its column, from [Types]
    record Cell(@Nullable String text, char letter, int type) {
        /// Returns whether an expected value stands for this one.
        boolean is(String expected) {
            if (text == null) {
                return expected.equals("NULL");
            }
            if (text.isEmpty()) {
                return expected.equals("(empty)") || expected.equals("·");
            }
            return expected.strip().equals(text.strip())
                    || switch (type) {
                        case Types.BIT, Types.BOOLEAN -> isTruth(text, expected);
                        case Types.SMALLINT,
                                Types.INTEGER,
                                Types.BIGINT,
                                Types.NUMERIC,
                                Types.REAL,
                                Types.DOUBLE ->
                                letter != 'T' && isNumber(text, expected);
                        default -> false;
                    };
        }

        private boolean isTruth(String actual, String expected) {
            boolean isTrue = actual.equals("t");
            return (isTrue || actual.equals("f"))
                    && (expected.equalsIgnoreCase(Boolean.toString(isTrue))
                            || (letter != 'T' && expected.equals(isTrue ? "1" : "0")));
        }

        private boolean isNumber(String actualText, String expectedText) {
            if (!NUMBER.matcher(actualText).matches() || !NUMBER.matcher(expectedText).matches()) {
                return false;
            }
            BigDecimal actual = new BigDecimal(actualText);
            BigDecimal expected = new BigDecimal(expectedText);
            return actual.compareTo(expected) == 0
                    || (type == Types.DOUBLE
                            && actual.round(FLOAT_DIGITS).compareTo(expected.round(FLOAT_DIGITS))
                                    == 0)
                    || (expected.scale() > 0
                            && expected.signum() != 0
                            && actual.setScale(ROUNDED_SCALE, RoundingMode.HALF_UP)
                                            .compareTo(expected)
                                    == 0);
        }

        String shown() {
            return text == null ? "NULL" : text.isEmpty() ? "(empty)" : text;
        }
    }

    /// @param letters one for each column, or none
    static SltRows read(ResultSet result, String letters) throws SQLException {
        List<String> names = new ArrayList<>();
        int[] types = new int[result.getMetaData().getColumnCount()];
        for (int i = 0; i < types.length; i++) {
            names.add(result.getMetaData().getColumnLabel(i + 1));
            types[i] = result.getMetaData().getColumnType(i + 1);
        }
        List<List<Cell>> rows = new ArrayList<>();
        while (result.next()) {
            List<Cell> row = new ArrayList<>(types.length);
            for (int i = 0; i < types.length; i++) {
                char letter = i < letters.length() ? letters.charAt(i) : '?';
                row.add(new Cell(result.getString(i + 1), letter, types[i]));
            }
            rows.add(row);
        }
        return new SltRows(names, rows);
    }

    boolean hasNames(String line) {
        return words(line).equals(words(String.join(" ", names)));
    }

    boolean matches(List<String> lines, SltRecord.Sort sort) {
        List<Cell> cells = rows.stream().flatMap(List::stream).toList();
        boolean hasValueOnEachLine = lines.size() == cells.size();
        if (sort == SltRecord.Sort.VALUESORT) {
            List<String> values = hasValueOnEachLine ? lines : words(String.join(" ", lines));
            return pair(cells, values, Cell::is, false);
        }
        boolean isOrdered = sort == SltRecord.Sort.NOSORT;
        if (!hasValueOnEachLine || cells.isEmpty()) {
            return pair(rows, lines, SltRows::isLine, isOrdered);
        }
        List<List<String>> values = new ArrayList<>();
        for (int at = 0; at < lines.size(); at += names.size()) {
            values.add(lines.subList(at, at + names.size()));
        }
        return pair(rows, values, SltRows::hasValues, isOrdered);
    }

    /// Tabs separate the values if there is one between each two columns. Otherwise blanks do, and
    /// each value takes as many words as it has.
    private static boolean isLine(List<Cell> row, String line) {
        List<String> values = List.of(line.split("\t+", -1));
        if (values.size() == row.size()) {
            return hasValues(row, values);
        }
        List<String> words = words(line);
        int at = 0;
        for (Cell cell : row) {
            List<String> own = words(cell.shown());
            int end = at + own.size();
            if (end > words.size()
                    || !(own.size() == 1
                            ? cell.is(words.get(at))
                            : own.equals(words.subList(at, end)))) {
                return false;
            }
            at = end;
        }
        return at == words.size();
    }

    private static boolean hasValues(List<Cell> row, List<String> values) {
        return pair(row, values, Cell::is, true);
    }

    /// Returns whether each actual element has an expected one of its own.
    private static <A, E> boolean pair(
            List<A> actual, List<E> expected, BiPredicate<A, E> agree, boolean isOrdered) {
        if (actual.size() != expected.size()) {
            return false;
        }
        // Reversed, so that the usual match is the last element and cheap to remove.
        List<E> open = new ArrayList<>(expected.reversed());
        for (A each : actual) {
            int at = open.size() - 1;
            while (at >= 0 && !agree.test(each, open.get(at))) {
                at = isOrdered ? -1 : at - 1;
            }
            if (at < 0) {
                return false;
            }
            open.remove(at);
        }
        return true;
    }

    private static List<String> words(String text) {
        return text.isBlank() ? List.of() : List.of(BLANKS.split(text.strip()));
    }
}
