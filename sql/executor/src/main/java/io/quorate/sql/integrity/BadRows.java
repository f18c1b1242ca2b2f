package io.quorate.sql.integrity;

import io.quorate.common.error.QuorateException;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Collects the errors of a table's rows, so that one check names all rows that need a correction.
final class BadRows {
    private static final int LISTED_MAX = 100;
    private static final int LINE_LENGTH_MAX = 1_000;

    private final StringJoiner lines = new StringJoiner("\n");
    private @Nullable QuorateException first;
    private long count;

    /// @param error its detail names the row
    void add(QuorateException error) {
        if (first == null) {
            first = error;
        }
        if (++count <= LISTED_MAX) {
            String row = shortened(String.valueOf(error.detail()));
            lines.add(
                    error.message().equals(first.message())
                            ? row
                            : row + " (" + shortened(error.message()) + ")");
        }
    }

    boolean isEmpty() {
        return first == null;
    }

    /// Throws the first error, with a line of detail for each row.
    void throwIfAny() {
        if (first != null) {
            throw first.withDetail(
                    count <= LISTED_MAX
                            ? lines.toString()
                            : lines
                                    + "\nThese are the first "
                                    + LISTED_MAX
                                    + " of "
                                    + count
                                    + " rows.");
        }
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= LINE_LENGTH_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, LINE_LENGTH_MAX)) + "...";
    }
}
