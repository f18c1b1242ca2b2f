package io.quorate.sql.function.textsearch;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.textsearch.Positions;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsQuery.Binary;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import io.quorate.sql.type.textsearch.TsVector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// `ts_rank` before normalization. Of the query it considers only the distinct lexemes and the topmost operator: under
/// AND or a phrase the rank grows as they stand closer, otherwise as they occur more often.
final class FrequencyRank {
    /// The sum of 1/n², which is π²/6, to the digits that PostgreSQL uses.
    private static final double INVERSE_SQUARES = 1.64493406685;

    private static final float NO_PAIR = 1e-20f;
    private static final float FAR_APART = 1e-30f;
    private static final int NEAR_MAX = 100;

    private static final Comparator<Term> BY_LEXEME = Comparator.comparing(Term::lexeme);

    private final float[] weights;
    private final TsVector vector;

    FrequencyRank(float[] weights, TsVector vector) {
        this.weights = weights;
        this.vector = vector;
    }

    float of(TsQuery query) {
        Map<ByteSlice, Term> terms = distinct(query.terms());
        return terms.size() > 1
                        && query.root() instanceof Binary root
                        && root.operator() != Operator.OR
                ? byProximity(terms.values())
                : byOccurrences(terms.values());
    }

    /// Keeps one term of each lexeme. Of `a` and `a:*`, PostgreSQL keeps the one that its sort puts first.
    private static Map<ByteSlice, Term> distinct(List<Term> written) {
        Map<ByteSlice, Term> terms = new TreeMap<>();
        boolean isAmbiguous = false;
        for (Term term : written) {
            Term other = terms.put(term.lexeme(), term);
            isAmbiguous |= other != null && other.prefix() != term.prefix();
        }
        if (isAmbiguous) {
            List<Term> sorted = new ArrayList<>(written.reversed());
            new Quicksort<>(sorted, BY_LEXEME).sort();
            sorted.reversed().forEach(term -> terms.put(term.lexeme(), term));
        }
        return terms;
    }

    /// The average over the terms.
    private float byOccurrences(Collection<Term> terms) {
        float sum = 0;
        for (Term term : terms) {
            for (int i = vector.ceiling(term.lexeme()); vector.isNamedBy(i, term); i++) {
                Cancellation.step();
                sum = (float) (sum + dampedWeights(positionsOf(i)) / INVERSE_SQUARES);
            }
        }
        return sum / terms.size();
    }

    /// The n-th occurrence counts 1/n² of its weight, but the first of the heaviest counts whole.
    private float dampedWeights(int[] packed) {
        float sum = 0;
        int heaviest = 0;
        for (int n = 0; n < packed.length; n++) {
            sum += damped(packed, n);
            heaviest = weightOf(packed[n]) > weightOf(packed[heaviest]) ? n : heaviest;
        }
        return weightOf(packed[heaviest]) + sum - damped(packed, heaviest);
    }

    private float damped(int[] packed, int n) {
        return weightOf(packed[n]) / ((n + 1) * (n + 1));
    }

    /// Unites the scores of all pairs of occurrences of two terms, like independent probabilities. A prefix is
    /// represented to the terms after it by its last lexeme.
    private float byProximity(Collection<Term> terms) {
        float rank = -1;
        List<Integer> earlier = new ArrayList<>();
        for (Term term : terms) {
            int first = vector.ceiling(term.lexeme());
            int index = first;
            for (; vector.isNamedBy(index, term); index++) {
                for (int other : earlier) {
                    Cancellation.step();
                    rank = withPairs(rank, index, other);
                }
            }
            if (index > first) {
                earlier.add(index - 1);
            }
        }
        return rank < 0 ? NO_PAIR : rank;
    }

    /// @param before negative until the first pair
    private float withPairs(float before, int index, int other) {
        boolean isPlaced = vector.positionCount(index) > 0 && vector.positionCount(other) > 0;
        int[] theirs = positionsOf(other);
        float rank = before;
        for (int a : positionsOf(index)) {
            for (int b : theirs) {
                int distance = Math.abs(Positions.position(a) - Positions.position(b));
                if (distance > 0 || !isPlaced) {
                    float score = (float) Math.sqrt(weightOf(a) * weightOf(b) * nearness(distance));
                    rank = rank < 0 ? score : (float) (1.0 - (1.0 - rank) * (1.0 - score));
                }
            }
        }
        return rank;
    }

    private static float nearness(int distance) {
        return distance == 0 || distance > NEAR_MAX
                ? FAR_APART
                : (float) (1 / (1.005 + 0.05 * Math.exp(distance / 1.5 - 2)));
    }

    /// A lexeme without positions counts as one of weight D at the very end.
    private int[] positionsOf(int index) {
        return vector.positionCount(index) == 0
                ? new int[] {Positions.MAX}
                : vector.packedPositions(index);
    }

    private float weightOf(int packed) {
        return weights[Positions.weight(packed)];
    }
}
