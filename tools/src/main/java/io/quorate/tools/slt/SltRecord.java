package io.quorate.tools.slt;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One record of a file that applies to PostgreSQL.
sealed interface SltRecord {
    /// The line of the file, from 1, at which the record starts.
    int line();

    String sql();

    /// `statement ok`, `statement count 3`.
    ///
    /// @param count how many rows it changes or returns; null if any number will do
    record Statement(@Nullable Long count, String sql, int line) implements SltRecord {}

    /// `statement error`, `query error`.
    record Failing(ExpectedError error, String sql, int line) implements SltRecord {}

    /// `query III rowsort label`.
    ///
    /// @param types one letter for each column; empty if the record names none
    /// @param sort null if the file names none
    /// @param hasNames whether the first expected line has the names of the columns
    /// @param label queries of one label have equal results; null if it has none
    /// @param expected the lines after `----`; null if only the label is to be compared
    record Query(
            String types,
            @Nullable Sort sort,
            boolean hasNames,
            @Nullable String label,
            String sql,
            @Nullable List<String> expected,
            int line)
            implements SltRecord {}

    /// How values are ordered before they are compared.
    enum Sort {
        NOSORT,
        ROWSORT,
        VALUESORT
    }
}
