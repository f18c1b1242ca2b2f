package io.quorate.txn.internal;

/// How [StatementAccess#scan] reads several ranges. Only `reverse` changes the result.
///
/// @param expectedRows sizes the pages of each range; 0 if unknown
/// @param firstRows how many rows of each range are fetched together with those of the others
/// @param areShort whether most ranges have fewer than `firstRows`. Regions read many ranges in one request only forwards, so a reverse
///     scan reads short ranges whole, and sends one request for each long range, in parallel
/// @param rangesPerRequest limits the ranges whose first rows share a request. Requests run in parallel, whereas the pages of one
///     large reply follow each other
public record ScanOptions(
        boolean reverse, int expectedRows, int firstRows, boolean areShort, int rangesPerRequest) {
    public ScanOptions(boolean reverse, int expectedRows, int firstRows, boolean areShort) {
        this(reverse, expectedRows, firstRows, areShort, Integer.MAX_VALUE);
    }

    public ScanOptions withRangesPerRequest(int ranges) {
        return new ScanOptions(reverse, expectedRows, firstRows, areShort, ranges);
    }

    /// For a caller that takes up to so many rows of each range.
    public static ScanOptions first(int rows, boolean reverse) {
        return new ScanOptions(reverse, rows, rows, false);
    }

    /// For ranges that are thought to have fewer than `firstRows` each.
    public static ScanOptions ofShortRanges(boolean reverse, int expectedRows, int firstRows) {
        return new ScanOptions(reverse, expectedRows, firstRows, true);
    }
}
