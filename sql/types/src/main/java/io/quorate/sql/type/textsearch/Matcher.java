package io.quorate.sql.type.textsearch;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides `document @@ query`.
///
/// Outside phrases a query is a Boolean formula. Inside one, each operand stands for the set of positions at which
/// its matches end, and the operators are those of sets.
public final class Matcher {
    /// The size of an empty [Ends], in ints.
    private static final int PART_INTS = 12;

    private Matcher() {}

    public static boolean matches(TsQuery query, Occurrences document) {
        if (query.isEmpty()) {
            return false;
        }
        if (query.root() instanceof Term term) {
            return document.contains(term);
        }
        return query.hasPhrase()
                ? query.fold(new WithPhrases(document)).matches()
                : query.fold(new Formula(document));
    }

    /// Returns the places of the parts that a match needs together. A part is a term, a phrase or a
    /// choice among those. The list is empty if the document does not match, or only by what it lacks.
    public static List<Ends> requiredParts(TsQuery query, Occurrences document) {
        return query.isEmpty()
                ? List.of()
                : query.fold(new Locator(new WithPhrases(document))).parts();
    }

    private record Located(Meaning meaning, List<Ends> parts) {}

    private record Locator(WithPhrases phrases) implements TsQuery.Folder<Located> {
        @Override
        public Located term(Term term) {
            return whole(phrases.term(term));
        }

        @Override
        public Located not(Located operand) {
            return new Located(phrases.not(operand.meaning()), List.of());
        }

        @Override
        public Located binary(Operator operator, Located left, Located right, int distance) {
            Meaning meaning = phrases.binary(operator, left.meaning(), right.meaning(), distance);
            if (operator == Operator.PHRASE || !meaning.matches()) {
                return whole(meaning);
            }
            List<Ends> parts = new ArrayList<>();
            if (operator == Operator.AND || left.parts().isEmpty() || right.parts().isEmpty()) {
                parts.addAll(left.parts());
                parts.addAll(right.parts());
                return new Located(meaning, parts);
            }
            long positions = 0;
            for (Ends one : left.parts()) {
                for (Ends other : right.parts()) {
                    Cancellation.step();
                    positions += one.listed().length + other.listed().length + PART_INTS;
                    ValueSize.count(positions * Integer.BYTES);
                    parts.add(merge(true, one, 0, other, 0, Math.max(one.width(), other.width())));
                }
            }
            return new Located(meaning, parts);
        }

        private static Located whole(Meaning meaning) {
            Ends ends = meaning.ends();
            return new Located(
                    meaning,
                    meaning.matches() && ends != null && !ends.complement()
                            ? List.of(ends)
                            : List.of());
        }
    }

    private record Formula(Occurrences document) implements TsQuery.Folder<Boolean> {
        @Override
        public Boolean term(Term term) {
            return document.contains(term);
        }

        @Override
        public Boolean not(Boolean operand) {
            return !operand;
        }

        @Override
        public Boolean binary(Operator operator, Boolean left, Boolean right, int distance) {
            return operator == Operator.OR ? left || right : left && right;
        }
    }

    /// Both meanings of a node, since it does not know whether a phrase is above it.
    ///
    /// @param ends null if they depend on a lexeme without positions
    private record Meaning(boolean matches, @Nullable Ends ends) {}

    private record WithPhrases(Occurrences document) implements TsQuery.Folder<Meaning> {
        @Override
        public Meaning term(Term term) {
            if (!document.contains(term)) {
                return new Meaning(false, Ends.NONE);
            }
            int[] positions = document.positions(term);
            return new Meaning(true, positions == null ? null : new Ends(positions, false, 0));
        }

        @Override
        public Meaning not(Meaning operand) {
            Ends ends = operand.ends();
            return new Meaning(
                    !operand.matches(),
                    ends == null
                            ? null
                            : new Ends(ends.listed(), !ends.complement(), ends.width()));
        }

        @Override
        public Meaning binary(Operator operator, Meaning left, Meaning right, int distance) {
            Ends ends = combine(operator, left.ends(), right.ends(), distance);
            boolean matches =
                    switch (operator) {
                        case OR -> left.matches() || right.matches();
                        case AND -> left.matches() && right.matches();
                        case PHRASE -> ends != null && !ends.isEmpty();
                    };
            return new Meaning(matches, ends);
        }
    }

    /// The listed positions, or all others.
    ///
    /// @param width how far before its end a match starts
    @SuppressWarnings("ArrayRecordComponent") // They are not compared.
    public record Ends(int[] listed, boolean complement, int width) {
        static final Ends NONE = new Ends(new int[0], false, 0);

        boolean isEmpty() {
            return listed.length == 0 && !complement;
        }
    }

    private static @Nullable Ends combine(
            Operator operator, @Nullable Ends left, @Nullable Ends right, int distance) {
        boolean leftEmpty = left != null && left.isEmpty();
        boolean rightEmpty = right != null && right.isEmpty();
        boolean union = operator == Operator.OR;
        if (union ? leftEmpty && rightEmpty : leftEmpty || rightEmpty) {
            return Ends.NONE;
        }
        if (left == null || right == null) {
            return null;
        }
        if (leftEmpty || rightEmpty) {
            return leftEmpty ? right : left;
        }
        if (operator == Operator.PHRASE) {
            int gap = distance + right.width();
            return merge(false, left, gap, right, 0, left.width() + gap);
        }
        // Alternatives and conjuncts start together, and end with the wider one.
        int width = Math.max(left.width(), right.width());
        return merge(union, left, width - left.width(), right, width - right.width(), width);
    }

    /// The union or intersection of two sets, each moved to the right.
    private static Ends merge(
            boolean union, Ends left, int leftShift, Ends right, int rightShift, int width) {
        boolean complement =
                union
                        ? left.complement() || right.complement()
                        : left.complement() && right.complement();
        int[] a = left.listed();
        int[] b = right.listed();
        int[] listed = new int[a.length + b.length];
        int count = 0;
        int i = 0;
        int j = 0;
        while (i < a.length || j < b.length) {
            long nextA = i < a.length ? (long) a[i] + leftShift : Long.MAX_VALUE;
            long nextB = j < b.length ? (long) b[j] + rightShift : Long.MAX_VALUE;
            boolean inLeft = (nextA <= nextB) != left.complement();
            boolean inRight = (nextB <= nextA) != right.complement();
            if ((union ? inLeft || inRight : inLeft && inRight) != complement) {
                listed[count++] = (int) Math.min(nextA, nextB);
            }
            i += nextA <= nextB ? 1 : 0;
            j += nextB <= nextA ? 1 : 0;
        }
        return new Ends(Arrays.copyOf(listed, count), complement, width);
    }
}
