package io.quorate.sql.textsearch.headline;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.textsearch.Matcher;
import io.quorate.sql.type.textsearch.Occurrences;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.IntStream;

/// Finds the covers of a query: from each matching token, the shortest span that satisfies the query by itself.
final class Covers {
    private Covers() {}

    /// In the order of their first tokens.
    static List<Span> find(MatchedTokens tokens, TsQuery query, long tokensMax) {
        int[] matching = matchingOf(tokens);
        List<Span> covers = new ArrayList<>();
        for (int from = 0; from < matching.length; from++) {
            Window window = new Window();
            for (int to = from;
                    to < matching.length && matching[to] - matching[from] < tokensMax;
                    to++) {
                Cancellation.step();
                window.add(tokens.get(matching[to]));
                if (Matcher.matches(query, window)) {
                    covers.add(new Span(matching[from], matching[to]));
                    break;
                }
            }
        }
        return covers;
    }

    /// Finds the covers from the places at which the query's parts match in the whole document. Each
    /// cover ends as early as it can, begins as late as it then can, and has no limit of length.
    static List<Span> findByMatches(MatchedTokens tokens, TsQuery query) {
        int[] matching = matchingOf(tokens);
        List<Matcher.Ends> parts =
                Matcher.requiredParts(query, windowOf(tokens, matching, 0, matching.length));
        List<Span> covers = new ArrayList<>();
        int from = 0;
        int position = 0;
        while (!parts.isEmpty()) {
            int end = position;
            for (Matcher.Ends part : parts) {
                int next = ceiling(part.listed(), position);
                if (next == part.listed().length) {
                    return covers;
                }
                end = Math.max(end, part.listed()[next]);
            }
            int start = end;
            for (Matcher.Ends part : parts) {
                start =
                        Math.min(
                                start,
                                part.listed()[ceiling(part.listed(), end + part.width() + 1) - 1]
                                        - part.width());
            }
            start = Math.max(start, position);
            while (from < matching.length && tokens.get(matching[from]).position() < start) {
                from++;
            }
            int to = from;
            while (to < matching.length && tokens.get(matching[to]).position() <= end) {
                to++;
            }
            if (to > from && Matcher.matches(query, windowOf(tokens, matching, from, to))) {
                covers.add(new Span(matching[from], matching[to - 1]));
            }
            position = start + 1;
            Cancellation.step();
        }
        return covers;
    }

    private static int[] matchingOf(MatchedTokens tokens) {
        return IntStream.range(0, tokens.size())
                .filter(i -> tokens.get(i).term() != null)
                .toArray();
    }

    private static Window windowOf(MatchedTokens tokens, int[] matching, int from, int to) {
        Window window = new Window();
        for (int i = from; i < to; i++) {
            Cancellation.step();
            window.add(tokens.get(matching[i]));
        }
        return window;
    }

    /// Returns the index of the first value that is not less than `value`.
    private static int ceiling(int[] sorted, int value) {
        int index = Arrays.binarySearch(sorted, value);
        return index < 0 ? -index - 1 : index;
    }

    private static final class Window implements Occurrences {
        private static final int[] NONE = {};

        /// Equal terms in different places of the query have repetitions of their own.
        private final IdentityHashMap<Term, int[]> positions = new IdentityHashMap<>(4);

        void add(MatchedTokens.Token token) {
            int[] known = positions.getOrDefault(token.term(), NONE);
            if (known.length == 0 || known[known.length - 1] < token.position()) {
                int[] longer = Arrays.copyOf(known, known.length + 1);
                longer[known.length] = token.position();
                positions.put(token.term(), longer);
            }
        }

        @Override
        public int[] positions(Term term) {
            return positions.getOrDefault(term, NONE);
        }

        @Override
        public boolean contains(Term term) {
            return positions.containsKey(term);
        }
    }
}
