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
        int[] matching =
                IntStream.range(0, tokens.size())
                        .filter(i -> tokens.get(i).term() != null)
                        .toArray();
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
