package io.quorate.sql.regex;

import java.util.ArrayList;
import java.util.List;

/// A part of a pattern, with the properties that follow from its own parts. Immutable; compared by identity.
///
/// Greediness follows the section "Regular Expression Matching Rules" of PostgreSQL's manual.
final class Term {
    static final int UNBOUNDED = Integer.MAX_VALUE;

    static final Term EMPTY = new Term(new Sequence(List.of()), List.of(), Greed.NONE, 1);

    /// Sizes saturate here, so that they cannot overflow.
    private static final long SIZE_MAX = Integer.MAX_VALUE;

    sealed interface Shape {}

    record Chars(CharSet set) implements Shape {}

    record Position(Anchor anchor) implements Shape {}

    /// @param index counts the lookarounds of the pattern from 0
    record Lookaround(int index, Term body, boolean isBehind, boolean isNegated) implements Shape {}

    /// A match is divided among the parts from left to right, each by its own greediness.
    record Sequence(List<Term> parts) implements Shape {}

    record Choice(List<Term> branches) implements Shape {}

    record Repeat(Term body, int min, int max) implements Shape {}

    record Group(int number, Term body) implements Shape {}

    /// Keeps the first match of its body. Only in patterns for the [Backtracker].
    record Atomic(Term body) implements Shape {}

    /// From `min` to `max` copies of what a group captured.
    ///
    /// @param outline matches at least all that the group can capture, if its anchors and lookarounds are ignored
    record BackReference(
            int group, Term outline, int min, int max, boolean ignoresCase, CharClasses classes)
            implements Shape {
        /// Whether the text has, at `at`, a copy of the part that begins at `from`.
        boolean isCopy(String text, int at, int from, int length) {
            return ignoresCase
                    ? classes.equalIgnoringCase(text, at, from, length)
                    : text.regionMatches(at, text, from, length);
        }
    }

    enum Greed {
        NONE,
        LONGEST,
        SHORTEST;

        boolean conflictsWith(Greed other) {
            return this != NONE && other != NONE && this != other;
        }

        Greed orElse(Greed other) {
            return this == NONE ? other : this;
        }
    }

    final Shape shape;
    final Greed greed;

    /// Whether it holds both greedy and non-greedy parts.
    final boolean isMixed;

    /// An [Atomic] counts as one: no automaton decides it either.
    final boolean hasBackReferences;

    /// The numbers of its groups; the first is larger than the last if it has none.
    final int firstGroup;

    final int lastGroup;

    /// At least the number of instructions of its [Program].
    final long size;

    /// @param own [Greed#NONE] to take the greediness of the first child that has one
    private Term(Shape shape, List<Term> children, Greed own, long size) {
        Greed found = own;
        boolean mixed = false;
        boolean references = shape instanceof BackReference || shape instanceof Atomic;
        int first = shape instanceof Group group ? group.number() : Integer.MAX_VALUE;
        int last = shape instanceof Group group ? group.number() : 0;
        for (Term child : children) {
            mixed |= child.isMixed || found.conflictsWith(child.greed);
            found = found.orElse(child.greed);
            references |= child.hasBackReferences;
            first = Math.min(first, child.firstGroup);
            last = Math.max(last, child.lastGroup);
        }
        this.shape = shape;
        this.greed = found;
        this.isMixed = mixed;
        this.hasBackReferences = references;
        this.firstGroup = first;
        this.lastGroup = last;
        this.size = Math.min(size, SIZE_MAX);
    }

    static Term chars(CharSet set) {
        return new Term(new Chars(set), List.of(), Greed.NONE, 1);
    }

    static Term position(Anchor anchor) {
        return new Term(new Position(anchor), List.of(), Greed.NONE, 1);
    }

    static Term lookaround(Lookaround look) {
        List<Term> children = look.body().isPlain() ? List.of() : List.of(look.body());
        return new Term(look, children, Greed.NONE, 1 + look.body().size);
    }

    static Term atomic(Term body) {
        return new Term(new Atomic(body), List.of(body), Greed.NONE, body.size);
    }

    static Term group(int number, Term body) {
        return new Term(new Group(number, body), List.of(body), Greed.NONE, body.size);
    }

    static Term choice(List<Term> branches) {
        return branches.size() == 1
                ? branches.getFirst()
                : new Term(
                        new Choice(List.copyOf(branches)),
                        branches,
                        Greed.LONGEST,
                        sizeOf(branches) + branches.size());
    }

    static Term repeat(Term body, int min, int max, Greed greed) {
        return max == 0
                ? EMPTY
                : new Term(
                        new Repeat(body, min, max), List.of(body), greed, sizeOf(body, min, max));
    }

    static Term backReference(BackReference reference, Greed greed) {
        long size = sizeOf(reference.outline(), reference.min(), reference.max());
        return reference.max() == 0 ? EMPTY : new Term(reference, List.of(), greed, size);
    }

    /// Adjacent terms without groups whose greediness agrees form one part, which is as long or as short as possible
    /// as a whole.
    static Term branch(List<Term> terms) {
        List<Term> parts = new ArrayList<>();
        int runStart = 0;
        Greed runGreed = Greed.NONE;
        for (int i = 0; i < terms.size(); i++) {
            Term term = terms.get(i);
            if (term.isPlain() && !term.isMixed && !runGreed.conflictsWith(term.greed)) {
                runGreed = runGreed.orElse(term.greed);
                continue;
            }
            if (runStart < i) {
                parts.add(sequence(terms.subList(runStart, i)));
            }
            parts.add(i == terms.size() - 1 ? asLastPart(term) : term);
            runStart = i + 1;
            runGreed = Greed.NONE;
        }
        if (runStart < terms.size()) {
            parts.add(sequence(terms.subList(runStart, terms.size())));
        }
        return sequence(parts);
    }

    /// PostgreSQL, unlike its manual, ignores the greediness of a final `{1,1}` on a group that has none of its own.
    private static Term asLastPart(Term term) {
        return term.shape instanceof Repeat(Term body, int min, int max)
                        && min == 1
                        && max == 1
                        && body.greed == Greed.NONE
                        && !body.isPlain()
                ? body
                : term;
    }

    static Term sequence(List<Term> parts) {
        return switch (parts.size()) {
            case 0 -> EMPTY;
            case 1 -> parts.getFirst();
            default -> new Term(new Sequence(List.copyOf(parts)), parts, Greed.NONE, sizeOf(parts));
        };
    }

    /// Whether an automaton says all there is to know about a match: it has no groups and no back references.
    boolean isPlain() {
        return lastGroup == 0 && !hasBackReferences;
    }

    /// True only if every match begins where the text does.
    boolean isAnchoredAtStart() {
        return switch (shape) {
            case Position position -> position.anchor() == Anchor.TEXT_START;
            case Sequence(List<Term> parts) ->
                    !parts.isEmpty() && parts.getFirst().isAnchoredAtStart();
            case Choice choice -> choice.branches().stream().allMatch(Term::isAnchoredAtStart);
            case Group group -> group.body().isAnchoredAtStart();
            case Chars _, Lookaround _, Repeat _, Atomic _, BackReference _ -> false;
        };
    }

    private static long sizeOf(List<Term> terms) {
        long size = 0;
        for (Term term : terms) {
            size += term.size;
        }
        return size;
    }

    private static long sizeOf(Term body, int min, int max) {
        return max == UNBOUNDED ? Math.max(min, 1) * body.size + 1 : max * body.size + max - min;
    }
}
