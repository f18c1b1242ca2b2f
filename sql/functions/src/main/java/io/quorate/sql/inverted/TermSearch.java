package io.quorate.sql.inverted;

/// What to look up in an inverted index for a condition.
///
/// @param isExact whether every row that the query matches satisfies the condition; otherwise rows need a recheck
public record TermSearch(TermQuery query, boolean isExact) {
    /// No row satisfies the condition.
    public static final TermSearch NOTHING = exact(TermQuery.NONE);

    /// The index is of no help.
    public static final TermSearch EVERYTHING = lossy(TermQuery.ALL);

    /// [TermQuery#ALL] is never exact, since it also matches NULL.
    public TermSearch {
        isExact = query instanceof TermQuery.None || (isExact && !(query instanceof TermQuery.All));
    }

    public static TermSearch exact(TermQuery query) {
        return new TermSearch(query, true);
    }

    public static TermSearch lossy(TermQuery query) {
        return new TermSearch(query, false);
    }
}
