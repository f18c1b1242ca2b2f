package io.quorate.sql.regex;

import java.util.HashSet;
import java.util.Set;

/// Keeps a series of longest matches linear. Each run of `a|a.*b` over `aaa…` reads to the end of the text before it
/// settles for one character. If every run starts at or after the match that the previous one chose, then a run that
/// reaches an earlier run's state at the same position will find nothing more, and can stop.
///
/// This is the memoization of Reps, "Maximal-munch tokenization in linear time" (1998), at a sample of the positions.
final class DeadEnds {
    private static final int SPACING = 256;
    private static final int VISIT_BYTES = 96;

    private record Visit(Dfa.Kernel kernel, int position) {}

    private final Search search;
    private final Set<Visit> visits = new HashSet<>();

    DeadEnds(Search search) {
        this.search = search;
    }

    /// Records the visit too.
    boolean isKnown(Dfa.State state, int position) {
        // Two positions, because one may lie inside a surrogate pair.
        if (position % SPACING > 1) {
            return false;
        }
        if (!visits.add(new Visit(state.kernel, position))) {
            return true;
        }
        search.retain(VISIT_BYTES + (long) Integer.BYTES * state.kernel.instructions().length);
        return false;
    }
}
