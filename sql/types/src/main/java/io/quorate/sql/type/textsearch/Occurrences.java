package io.quorate.sql.type.textsearch;

import io.quorate.sql.type.textsearch.TsQuery.Term;
import org.jspecify.annotations.Nullable;

/// A document, or a part of one, as [Matcher] sees it.
public interface Occurrences {
    /// Where the term occurs: ascending, distinct and without weights. Null if it occurs at unknown positions. The caller
    /// does not change the array.
    int @Nullable [] positions(Term term);

    /// Whether the term occurs. Its positions are asked for only if it does.
    boolean contains(Term term);
}
