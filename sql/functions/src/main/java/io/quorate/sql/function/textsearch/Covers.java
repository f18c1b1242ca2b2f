package io.quorate.sql.function.textsearch;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.textsearch.Matcher;
import io.quorate.sql.type.textsearch.Occurrences;
import io.quorate.sql.type.textsearch.Positions;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import io.quorate.sql.type.textsearch.TsVector;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;

/// `ts_rank_cd` before normalization. A cover is
/// a shortest run of hits that satisfies the query, and a hit is an occurrence of a lexeme that a term matches.
final class Covers {
    private static final int WEIGHT_SHIFT = 32;
    private static final int POSITION_SHIFT = 34;

    private final TsQuery query;

    /// The ascending hits of each term. A hit has the position, the weight and the lexeme's index, in this order.
    private final Map<Term, long[]> hitsByTerm = new HashMap<>();

    private final long[] hits;

    /// @param distance the harmonic mean of the distances between covers; 1 if there are none
    record Density(double rank, double distance) {}

    Covers(TsVector vector, TsQuery query) {
        this.query = query;
        long total = 0;
        for (Term term : query.terms()) {
            if (!hitsByTerm.containsKey(term)) {
                long[] found = findHits(term, vector);
                total += found.length;
                ValueSize.count(3 * total * Long.BYTES);
                hitsByTerm.put(term, found);
            }
        }
        hits =
                hitsByTerm.values().stream()
                        .flatMapToLong(Arrays::stream)
                        .sorted()
                        .distinct()
                        .toArray();
    }

    private static long[] findHits(Term term, TsVector vector) {
        LongStream.Builder found = LongStream.builder();
        for (int i = vector.ceiling(term.lexeme()); vector.isNamedBy(i, term); i++) {
            Cancellation.step();
            for (int packed : vector.packedPositions(i)) {
                long weight = Positions.weight(packed);
                if (term.accepts((int) weight)) {
                    long position = Positions.position(packed);
                    found.add(position << POSITION_SHIFT | weight << WEIGHT_SHIFT | i);
                }
            }
        }
        return found.build().sorted().toArray();
    }

    Density density(float[] weights) {
        double rank = 0;
        double inverseDistances = 0;
        double lastMiddle = 0;
        int covers = 0;
        int from = 0;
        for (int last = endOfCover(from); last < hits.length; last = endOfCover(from)) {
            int first = last;
            while (!satisfies(first, last)) {
                first--;
            }
            rank += score(first, last, weights);
            double middle = (position(hits[first]) + position(hits[last])) / 2.0;
            if (covers++ > 0 && middle > lastMiddle) {
                inverseDistances += 1 / (middle - lastMiddle);
            }
            lastMiddle = middle;
            from = first + 1;
        }
        return new Density(rank, inverseDistances > 0 ? covers / inverseDistances : 1);
    }

    private int endOfCover(int from) {
        int last = from;
        while (last < hits.length && !satisfies(from, last)) {
            last++;
        }
        return last;
    }

    private boolean satisfies(int first, int last) {
        return Matcher.matches(query, new Window(hits[first], hits[last]));
    }

    /// The harmonic mean of the weights, divided by one more than the number of other words in the cover.
    private double score(int first, int last, float[] weights) {
        double inverseWeights = 0;
        for (int i = first; i <= last; i++) {
            inverseWeights += 1.0 / weights[(int) (hits[i] >> WEIGHT_SHIFT) & 3];
        }
        int steps = last - first;
        int others = position(hits[last]) - position(hits[first]) - steps;
        // Negative if hits share positions.
        int noise = others < 0 ? steps / 2 : others;
        return (steps + 1) / inverseWeights / (1 + noise);
    }

    private static int position(long hit) {
        return (int) (hit >> POSITION_SHIFT);
    }

    /// The hits between two, inclusive.
    private final class Window implements Occurrences {
        private final long first;
        private final long last;

        Window(long first, long last) {
            this.first = first;
            this.last = last;
        }

        @Override
        public boolean contains(Term term) {
            long[] own = hitsOf(term);
            int index = ceiling(own, first);
            return index < own.length && own[index] <= last;
        }

        @Override
        public int[] positions(Term term) {
            long[] own = hitsOf(term);
            int from = ceiling(own, first);
            int[] positions = new int[ceiling(own, last + 1) - from];
            int count = 0;
            for (int i = 0; i < positions.length; i++) {
                int position = position(own[from + i]);
                if (count == 0 || positions[count - 1] != position) {
                    positions[count++] = position;
                }
            }
            return Arrays.copyOf(positions, count);
        }

        private long[] hitsOf(Term term) {
            return Objects.requireNonNull(hitsByTerm.get(term));
        }

        private static int ceiling(long[] sorted, long hit) {
            int index = Arrays.binarySearch(sorted, hit);
            return index < 0 ? -index - 1 : index;
        }
    }
}
