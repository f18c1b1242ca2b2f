package io.quorate.sql.compare;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Says how two answers to one statement differ.
public enum Judge {
    /// Every character counts, save the order of rows.
    EXACT,
    /// Of equal numbers any may stand for all, as 1.0 for 1.00 after DISTINCT.
    ROWS,
    /// As ROWS, in their order.
    ORDERED_ROWS;

    private static final Pattern ZEROS = Pattern.compile("(\\.\\d*?)0+(?=\\||$)");
    private static final Pattern POINT = Pattern.compile("\\.(?=\\||$)");
    private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?(e[-+]\\d+)?");
    private static final double LAST_DIGIT = 1e-15;
    private static final double LAST_DIGITS = 1e-12;

    /// In a word or two; null where they do not.
    public @Nullable String difference(Answer expected, Answer actual) {
        return switch (expected) {
            case Answer.Failure right ->
                    switch (actual) {
                        case Answer.Failure wrong ->
                                right.errorClass().equals(wrong.errorClass())
                                        ? null
                                        : "another error: "
                                                + wrong.sqlState()
                                                + " for "
                                                + right.sqlState();
                        case Answer.Rows rows -> "no error: " + right.sqlState();
                    };
            case Answer.Rows right ->
                    switch (actual) {
                        case Answer.Failure wrong -> "an error: " + wrong.sqlState();
                        case Answer.Rows rows ->
                                right.types().equals(rows.types())
                                        ? difference(seen(right), seen(rows))
                                        : "types";
                    };
        };
    }

    private List<String> seen(Answer.Rows answer) {
        List<String> rows =
                this == EXACT
                        ? answer.rows()
                        : answer.rows().stream()
                                .map(row -> ZEROS.matcher(row).replaceAll("$1"))
                                .map(row -> POINT.matcher(row).replaceAll(""))
                                .toList();
        return this == ORDERED_ROWS ? rows : rows.stream().sorted().toList();
    }

    private static @Nullable String difference(List<String> expected, List<String> actual) {
        if (expected.equals(actual)) {
            return null;
        }
        if (expected.size() != 1
                || actual.size() != 1
                || !isNearly(expected.getFirst(), actual.getFirst(), LAST_DIGITS)) {
            return "rows";
        }
        return isNearly(expected.getFirst(), actual.getFirst(), LAST_DIGIT)
                ? "last digit"
                : "last digits";
    }

    private static boolean isNearly(String expected, String actual, double tolerance) {
        if (!NUMBER.matcher(expected)
                .replaceAll("0")
                .equals(NUMBER.matcher(actual).replaceAll("0"))) {
            return false;
        }
        double[] right = numbersIn(expected);
        double[] found = numbersIn(actual);
        return IntStream.range(0, right.length)
                .allMatch(i -> Math.abs(found[i] - right[i]) <= tolerance * Math.abs(right[i]));
    }

    private static double[] numbersIn(String row) {
        return NUMBER.matcher(row)
                .results()
                .mapToDouble(match -> Double.parseDouble(match.group()))
                .toArray();
    }
}
