package io.quorate.sql.regex;

import io.quorate.sql.regex.Term.Greed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Matches the patterns that automata cannot: a back reference involves a lookaround, or [AtomicGroups] gives up.
/// PostgreSQL refuses them. They follow Perl's rules: the first match in order of preference wins, and groups inside
/// lookarounds capture.
///
/// The time may be exponential, and a cancel ends it. Untried alternatives are kept on the heap and counted as the
/// statement's memory. Only nested lookarounds and atomic groups use the thread's stack.
final class Backtracker {
    private static final int UNSET = -1;

    /// What an entry of the trail may keep alive in goals, for each level of parentheses.
    private static final int LEVEL_BYTES = 96;

    /// What is left to match, as a linked list.
    private sealed interface Goal {}

    private enum End implements Goal {
        SUCCESS,
        FAILURE
    }

    private record Match(Term term, Goal next) implements Goal {}

    /// The parts of a sequence from `index` on.
    private record Parts(List<Term> parts, int index, Goal next) implements Goal {}

    /// One of the branches from `index` on.
    private record Branches(List<Term> branches, int index, Goal next) implements Goal {}

    /// The rest of a repetition after `done` rounds, of which the last began at `lastStart`.
    private record Rounds(Term term, int done, int lastStart, Goal next) implements Goal {}

    /// Continues here, or else at each earlier position down to `earliest`.
    private record Retreat(int earliest, Goal next) implements Goal {}

    private record CloseGroup(int group, int start, Goal next) implements Goal {}

    /// The end of a lookbehind.
    private record EndAt(int position) implements Goal {}

    /// An entry of the trail, which a failure unwinds.
    private sealed interface Entry {}

    private record Alternative(Goal goal, int position) implements Entry {}

    private record OldCapture(int group, int start, int end) implements Entry {}

    private final Search search;
    private final int[] bounds;
    private final List<Entry> trail = new ArrayList<>();
    private int entriesCounted;
    private int at;

    /// @param bounds receives the start and the end of each group
    Backtracker(Search search, int[] bounds) {
        this.search = search;
        this.bounds = bounds;
    }

    /// The end of the match that starts at a position, or [Scan#NONE].
    int match(int start) {
        Arrays.fill(bounds, UNSET);
        trail.clear();
        at = start;
        return solve(new Match(search.automata.root, End.SUCCESS)) ? at : Scan.NONE;
    }

    /// Finds the first way to reach a goal, and discards the others.
    private boolean solve(Goal first) {
        int base = trail.size();
        Goal goal = first;
        while (goal != End.SUCCESS) {
            search.spend(1);
            if (goal == End.FAILURE && trail.size() == base) {
                return false;
            }
            goal = step(goal);
        }
        trail.subList(base, trail.size()).removeIf(Alternative.class::isInstance);
        return true;
    }

    private Goal step(Goal goal) {
        return switch (goal) {
            case End _ -> unwind();
            case Match(Term term, Goal next) -> enter(term, next);
            case Parts(List<Term> parts, int index, Goal next) ->
                    index == parts.size()
                            ? next
                            : enter(parts.get(index), new Parts(parts, index + 1, next));
            case Branches(List<Term> branches, int index, Goal next) -> {
                if (index + 1 < branches.size()) {
                    push(new Alternative(new Branches(branches, index + 1, next), at));
                }
                yield enter(branches.get(index), next);
            }
            case Rounds rounds -> nextRound(rounds);
            case Retreat(int earliest, Goal next) -> {
                if (at > earliest) {
                    push(new Alternative(goal, at - Character.charCount(search.before(at))));
                }
                yield next;
            }
            case CloseGroup(int group, int start, Goal next) -> {
                push(new OldCapture(group, bounds[2 * group], bounds[2 * group + 1]));
                capture(group, start, at);
                yield next;
            }
            case EndAt(int position) -> onlyIf(at == position, End.SUCCESS);
        };
    }

    private Goal unwind() {
        return switch (trail.removeLast()) {
            case Alternative(Goal goal, int position) -> {
                at = position;
                yield goal;
            }
            case OldCapture(int group, int start, int end) -> {
                capture(group, start, end);
                yield End.FAILURE;
            }
        };
    }

    private Goal enter(Term term, Goal next) {
        return switch (term.shape) {
            case Term.Chars(CharSet set) -> onlyIf(consume(set), next);
            case Term.Position(Anchor anchor) -> {
                Alphabet alphabet = search.automata.alphabet;
                yield onlyIf(
                        anchor.holds(
                                alphabet.neighbor(search.before(at)),
                                alphabet.neighbor(search.after(at))),
                        next);
            }
            case Term.Lookaround look -> onlyIf(holds(look), next);
            case Term.Atomic(Term body) -> onlyIf(solve(new Match(body, End.SUCCESS)), next);
            case Term.Sequence(List<Term> parts) -> new Parts(parts, 0, next);
            case Term.Choice(List<Term> branches) -> new Branches(branches, 0, next);
            case Term.Group(int number, Term body) ->
                    new Match(body, new CloseGroup(number, at, next));
            case Term.Repeat repeat
                    when term.greed != Greed.SHORTEST
                            && repeat.body().shape instanceof Term.Chars(CharSet set) ->
                    longestRun(set, repeat, next);
            case Term.Repeat _ -> new Rounds(term, 0, UNSET, next);
            case Term.BackReference reference -> onlyIf(consumeCopy(reference), next);
        };
    }

    /// An empty round ends the repetition.
    private Goal nextRound(Rounds rounds) {
        Term.Repeat repeat = (Term.Repeat) rounds.term().shape;
        if (at == rounds.lastStart() || rounds.done() == repeat.max()) {
            return rounds.next();
        }
        Goal more =
                new Match(
                        repeat.body(),
                        new Rounds(rounds.term(), rounds.done() + 1, at, rounds.next()));
        if (rounds.done() < repeat.min()) {
            return more;
        }
        boolean isLazy = rounds.term().greed == Greed.SHORTEST;
        push(new Alternative(isLazy ? more : rounds.next(), at));
        return isLazy ? rounds.next() : more;
    }

    /// A greedy repetition of single characters, which needs one entry of the trail whatever its length.
    private Goal longestRun(CharSet set, Term.Repeat repeat, Goal next) {
        int earliest = at;
        int count = 0;
        while (count < repeat.max() && consume(set)) {
            search.spend(1);
            earliest = ++count == repeat.min() ? at : earliest;
        }
        return onlyIf(count >= repeat.min(), new Retreat(earliest, next));
    }

    private boolean holds(Term.Lookaround look) {
        if (look.body().isPlain()) {
            return search.holds(look, at);
        }
        int position = at;
        boolean matches =
                solve(
                        look.isBehind()
                                ? new Retreat(
                                        (int) Math.max(0, at - lengthMax(look.body())),
                                        new Match(look.body(), new EndAt(position)))
                                : new Match(look.body(), End.SUCCESS));
        at = position;
        return matches != look.isNegated();
    }

    /// An upper bound on the UTF-16 length of a term's matches.
    private long lengthMax(Term term) {
        search.spend(1);
        long length =
                switch (term.shape) {
                    case Term.Chars _ -> 2;
                    case Term.Position _, Term.Lookaround _ -> 0;
                    case Term.Atomic atomic -> lengthMax(atomic.body());
                    case Term.Group group -> lengthMax(group.body());
                    case Term.Sequence sequence -> totalLengthMax(sequence.parts());
                    case Term.Choice choice -> totalLengthMax(choice.branches());
                    case Term.Repeat repeat -> repeat.max() * lengthMax(repeat.body());
                    case Term.BackReference _ -> Term.UNBOUNDED;
                };
        return Math.min(length, Term.UNBOUNDED);
    }

    private long totalLengthMax(List<Term> terms) {
        long total = 0;
        for (Term term : terms) {
            total += lengthMax(term);
        }
        return total;
    }

    private boolean consume(CharSet set) {
        int c = search.after(at);
        boolean matches = c >= 0 && set.contains(c);
        at += matches ? Character.charCount(c) : 0;
        return matches;
    }

    private boolean consumeCopy(Term.BackReference reference) {
        int from = bounds[2 * reference.group()];
        int length = bounds[2 * reference.group() + 1] - from;
        search.spend(length);
        boolean matches = from != UNSET && reference.isCopy(search.text, at, from, length);
        at += matches ? length : 0;
        return matches;
    }

    private void capture(int group, int start, int end) {
        bounds[2 * group] = start;
        bounds[2 * group + 1] = end;
    }

    private void push(Entry entry) {
        if (trail.size() == entriesCounted) {
            entriesCounted++;
            search.retain(LEVEL_BYTES * (search.automata.depth + 1L));
        }
        trail.add(entry);
    }

    private static Goal onlyIf(boolean condition, Goal next) {
        return condition ? next : End.FAILURE;
    }
}
