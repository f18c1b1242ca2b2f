package io.quorate.sql.regex;

import io.quorate.sql.regex.Term.Greed;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Rewrites an atomic group, which keeps the first match that a backtracking matcher finds, into lookaheads. Each
/// decision in it gets the condition that no preferred decision would let the rest of the group match.
final class AtomicGroups {
    /// The result can be quadratic in this.
    private static final int SIZE_MAX = 1_000;

    /// Nested non-greedy loops double the terms to rewrite at each level.
    private static final int STEPS_MAX = 10 * SIZE_MAX;

    private final UnaryOperator<Term> notAhead;
    private int steps;
    private boolean hasGivenUp;

    /// @param notAhead makes the negative lookahead of a term
    AtomicGroups(UnaryOperator<Term> notAhead) {
        this.notAhead = notAhead;
    }

    /// Null for a large body, and for one with a back reference, a counted group or a loop that can match nothing.
    @Nullable Term rewrite(Term body) {
        Term rewritten =
                body.size > SIZE_MAX || body.hasBackReferences ? giveUp() : first(body, Term.EMPTY);
        return hasGivenUp ? null : rewritten;
    }

    private Term giveUp() {
        hasGivenUp = true;
        return Term.EMPTY;
    }

    /// Of the matches of the term that `rest` can follow, only the first.
    private Term first(Term term, Term rest) {
        if (++steps > STEPS_MAX) {
            return giveUp();
        }
        return switch (term.shape) {
            case Term.Chars _,
                    Term.Position _,
                    Term.Lookaround _,
                    Term.Atomic _,
                    Term.BackReference _ ->
                    term;
            case Term.Group group -> Term.group(group.number(), first(group.body(), rest));
            case Term.Sequence(List<Term> parts) -> {
                List<Term> rewritten = new ArrayList<>();
                Term after = rest;
                for (Term part : parts.reversed()) {
                    rewritten.add(first(part, after));
                    after = concat(part, after);
                }
                yield Term.sequence(rewritten.reversed());
            }
            case Term.Choice(List<Term> branches) -> {
                List<Term> rewritten = new ArrayList<>();
                Term noneBefore = Term.EMPTY;
                for (Term branch : branches) {
                    rewritten.add(concat(noneBefore, first(branch, rest)));
                    noneBefore = concat(noneBefore, notAhead.apply(concat(branch, rest)));
                }
                yield Term.choice(rewritten);
            }
            case Term.Repeat repeat ->
                    repeat.max() == Term.UNBOUNDED && repeat.min() <= 1
                            ? loop(repeat, term.greed, rest)
                            : first(unrolled(repeat, term.greed), rest);
        };
    }

    private Term loop(Term.Repeat repeat, Greed greed, Term rest) {
        Term body = repeat.body();
        if (mayBeEmpty(body)) {
            return giveUp();
        }
        Term after = concat(Term.repeat(body, 0, Term.UNBOUNDED, greed), rest);
        if (greed != Greed.SHORTEST) {
            return concat(
                    Term.repeat(first(body, after), repeat.min(), Term.UNBOUNDED, greed),
                    notAhead.apply(concat(body, after)));
        }
        if (repeat.min() > 0) {
            return first(unrolled(repeat, greed), rest);
        }
        Term round = concat(notAhead.apply(rest), first(body, after));
        return Term.repeat(round, 0, Term.UNBOUNDED, greed);
    }

    /// The first round, and a repetition for the others.
    private Term unrolled(Term.Repeat repeat, Greed greed) {
        Term body = repeat.body();
        if (repeat.max() > 1 && !body.isPlain()) {
            return giveUp();
        }
        int max = repeat.max() == Term.UNBOUNDED ? Term.UNBOUNDED : repeat.max() - 1;
        Term rounds = concat(body, Term.repeat(body, Math.max(0, repeat.min() - 1), max, greed));
        if (repeat.min() > 0) {
            return rounds;
        }
        return Term.choice(
                greed == Greed.SHORTEST
                        ? List.of(Term.EMPTY, rounds)
                        : List.of(rounds, Term.EMPTY));
    }

    private static boolean mayBeEmpty(Term term) {
        return switch (term.shape) {
            case Term.Chars _ -> false;
            case Term.Position _, Term.Lookaround _, Term.Atomic _, Term.BackReference _ -> true;
            case Term.Group group -> mayBeEmpty(group.body());
            case Term.Sequence all -> all.parts().stream().allMatch(AtomicGroups::mayBeEmpty);
            case Term.Choice any -> any.branches().stream().anyMatch(AtomicGroups::mayBeEmpty);
            case Term.Repeat repeat -> repeat.min() == 0 || mayBeEmpty(repeat.body());
        };
    }

    private static Term concat(Term left, Term right) {
        return Term.sequence(List.of(left, right));
    }
}
