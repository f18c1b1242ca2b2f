package io.quorate.sql.index.inverted;

import io.quorate.common.bytes.ByteSlice;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows that match one node of a term query, as ascending references.
///
/// In each window a node either drives, and lists its rows, or is asked about the rows of others.
sealed interface Postings permits PostingList, Threshold {
    /// How dense a node is at the start of the window.
    ///
    /// @param end the reference of the last row of a sample; null if the rows end before that
    /// @param rows in the sample
    record Sample(@Nullable ByteSlice end, long rows) {
        static final Comparator<Sample> SPARSEST_FIRST =
                Comparator.comparing(
                                Sample::end,
                                Comparator.nullsFirst(Comparator.<ByteSlice>reverseOrder()))
                        .thenComparingLong(Sample::rows);
    }

    /// Whether it can tell its rows. Only then may the other methods be called.
    boolean isReady();

    /// Plans the window by the first rows of each list, which must be in memory.
    Sample rank(int sampleRows);

    /// Adds the lists that [#rowsBefore] reads.
    void addDrivers(List<PostingList> drivers);

    /// @param end no later than the [PostingList#reach] of any driver; null for no bound
    List<ByteSlice> rowsBefore(@Nullable ByteSlice end);

    /// Those of the rows that match.
    ///
    /// @param candidates ascending, and within the window
    List<ByteSlice> retain(List<ByteSlice> candidates);
}
