package io.quorate.sql.regex;

import io.quorate.common.check.Check;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.regex.Dfa.Mode;
import io.quorate.sql.regex.Term.Greed;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// Divides a match among the groups, from the outside in. Earlier parts choose first, each the longest or shortest
/// piece that leaves a match for the rest. A forward scan of the part and a backward scan of the rest find that piece.
///
/// Without back references the first choice always succeeds. With them the automata accept too much, so a choice may
/// fail and the next is tried.
final class Captures {
    private static final int UNSET = -1;

    private final Search search;
    private final Automata automata;

    /// The start and the end of each group.
    private final int[] bounds;

    Captures(Search search) {
        this.search = search;
        this.automata = search.automata;
        this.bounds = new int[2 * (automata.groupCount + 1)];
    }

    /// Sets the groups for a span that the pattern's automaton accepts. False if the back references rule it out.
    boolean assign(int start, int end) {
        Arrays.fill(bounds, UNSET);
        return divide(automata.root, start, end);
    }

    /// A matcher that sets these groups as it goes.
    Backtracker backtracker() {
        return new Backtracker(search, bounds);
    }

    int start(int group) {
        return bounds[2 * group];
    }

    int end(int group) {
        return bounds[2 * group + 1];
    }

    /// The term's automaton must accept the span. A failure leaves the term's groups unset.
    private boolean divide(Term term, int start, int end) {
        if (term.isPlain()) {
            return true;
        }
        search.spend(1);
        boolean fits =
                switch (term.shape) {
                    case Term.Chars _, Term.Position _, Term.Lookaround _ -> true;
                    case Term.Atomic _ -> throw Check.unreachable("the backtracker matches it");
                    case Term.Group group -> {
                        bounds[2 * group.number()] = start;
                        bounds[2 * group.number() + 1] = end;
                        yield divide(group.body(), start, end);
                    }
                    case Term.Choice choice -> choose(choice.branches(), start, end);
                    case Term.Sequence sequence -> sequence(term, sequence.parts(), 0, start, end);
                    case Term.Repeat repeat -> repeat(term, repeat, start, end);
                    case Term.BackReference reference -> isCopy(reference, start, end);
                };
        if (!fits) {
            unset(term);
        }
        return fits;
    }

    private boolean choose(List<Term> branches, int start, int end) {
        for (Term branch : branches) {
            if (accepts(branch, start, end) && divide(branch, start, end)) {
                return true;
            }
        }
        return false;
    }

    /// The parts from index `first` on.
    private boolean sequence(Term term, List<Term> parts, int first, int start, int end) {
        int at = start;
        for (int i = first; i < parts.size() - 1; i++) {
            Term part = parts.get(i);
            BitSet cuts = forward(part, at, end).all(at);
            if (cuts.cardinality() > 1) {
                cuts.and(
                        search.scan(automata.remainder(term, i + 1, Mode.BACKWARD), end, at)
                                .all(at));
            }
            int cut = takeBest(cuts, part.greed);
            // Only back references can reject the best cut.
            while (term.hasBackReferences && !cuts.isEmpty()) {
                if (divide(part, at, at + cut) && sequence(term, parts, i + 1, at + cut, end)) {
                    return true;
                }
                parts.subList(i, parts.size()).forEach(this::unset);
                cut = takeBest(cuts, part.greed);
            }
            if (!divide(part, at, at + cut)) {
                return false;
            }
            at += cut;
        }
        return divide(parts.getLast(), at, end);
    }

    /// A repeated group keeps what its last round captured.
    private boolean repeat(Term term, Term.Repeat repeat, int start, int end) {
        Term body = repeat.body();
        if (repeat.min() > 0 && !term.hasBackReferences) {
            // The earlier rounds choose together, by the greediness of the quantifier.
            int max = repeat.max() == Term.UNBOUNDED ? Term.UNBOUNDED : repeat.max() - 1;
            Dfa earlier = automata.remainder(term, max, Mode.FORWARD);
            BitSet cuts = search.scan(earlier, start, end).all(start);
            cuts.and(search.scan(automata.of(body, Mode.BACKWARD), end, start).all(start));
            return divide(body, start + takeBest(cuts, term.greed), end);
        }
        if (start == end && repeat.min() <= 1) {
            boolean skips = repeat.min() == 0 && body.greed == Greed.SHORTEST;
            return skips || matchesEmpty(body, start) || repeat.min() == 0;
        }
        if (repeat.max() == 1) {
            return divide(body, start, end);
        }
        return term.hasBackReferences
                ? tryRounds(repeat, start, end)
                : divide(body, lastRound(term, repeat, start, end), end);
    }

    /// Where the last round starts if each, by the greediness of the body, takes a piece that is not empty.
    private int lastRound(Term term, Term.Repeat repeat, int start, int end) {
        Scan scan = forward(repeat.body(), start, end);
        BitSet restStarts = new BitSet();
        int restMax = -1;
        int at = start;
        for (int round = 1; ; round++) {
            int left = repeat.max() >= end - start ? Term.UNBOUNDED : repeat.max() - round;
            if (left != restMax) {
                restMax = left;
                restStarts =
                        search.scan(automata.remainder(term, left, Mode.BACKWARD), end, at)
                                .all(start);
            }
            int cut = at;
            for (int found = scan.next(); found != Scan.NONE; found = scan.next()) {
                cut = restStarts.get(found - start) ? found : cut;
                if (cut > at && repeat.body().greed == Greed.SHORTEST) {
                    break;
                }
            }
            if (cut == end) {
                return at;
            }
            at = cut;
            scan.restart(at);
            if (left == Term.UNBOUNDED && scan.isRereading(end - start)) {
                scan.stopAtDeadEnds();
            }
        }
    }

    /// Backtracks over the ends of the rounds, with a stack of its own because there may be millions. As in
    /// PostgreSQL, a round is empty only where the characters left are too few for the rounds still required.
    private boolean tryRounds(Term.Repeat repeat, int start, int end) {
        Term body = repeat.body();
        // Rounds do not depend on each other, so where their number is free a failure holds for
        // good.
        boolean isCountFree = repeat.min() <= 1 && repeat.max() == Term.UNBOUNDED;
        BitSet failed = new BitSet();
        IntList roundStarts = new IntList();
        int at = start;
        int tried = Scan.NONE;
        while (true) {
            int round = roundStarts.size() + 1;
            int earliest = hasAtMost(repeat.min() - round, at, end) ? at : at + 1;
            int cut = nextCut(body, at, earliest, end, tried);
            if (cut == Scan.NONE) {
                if (round == 1) {
                    return false;
                }
                failed.set(at - start, isCountFree);
                tried = at;
                at = roundStarts.removeLast();
                continue;
            }
            unset(body);
            boolean isAllowed =
                    cut == end
                            ? round >= repeat.min()
                            : round < repeat.max() && !failed.get(cut - start);
            if (!isAllowed || !divide(body, at, cut)) {
                tried = cut;
            } else if (cut == end) {
                return true;
            } else {
                StatementMemory.need(2L * Integer.BYTES * round);
                roundStarts.add(at);
                at = cut;
                tried = Scan.NONE;
            }
        }
    }

    private boolean hasAtMost(int characters, int start, int end) {
        return end - start <= 2L * characters
                && search.text.codePointCount(start, end) <= characters;
    }

    /// The best end of a round from `earliest` on, after the one that was `tried`.
    private int nextCut(Term body, int at, int earliest, int end, int tried) {
        Scan scan = forward(body, at, end);
        int best = Scan.NONE;
        for (int found = scan.next(); found != Scan.NONE; found = scan.next()) {
            if (body.greed == Greed.SHORTEST) {
                if (found >= earliest && found > tried) {
                    return found;
                }
            } else if (found == tried) {
                break;
            } else if (found >= earliest) {
                best = found;
            }
        }
        return best;
    }

    private boolean isCopy(Term.BackReference reference, int start, int end) {
        int from = start(reference.group());
        int length = end(reference.group()) - from;
        if (from == UNSET || length == 0) {
            return from != UNSET && start == end;
        }
        int copies = (end - start) / length;
        if (copies * length != end - start
                || copies < reference.min()
                || copies > reference.max()) {
            return false;
        }
        search.spend(end - start);
        String text = search.text;
        for (int at = start; at < end; at += length) {
            if (!reference.isCopy(text, at, from, length)) {
                return false;
            }
        }
        return true;
    }

    private boolean matchesEmpty(Term term, int at) {
        return accepts(term, at, at) && divide(term, at, at);
    }

    private boolean accepts(Term term, int start, int end) {
        return forward(term, start, end).last() == end;
    }

    private Scan forward(Term term, int start, int end) {
        return search.scan(automata.of(term, Mode.FORWARD), start, end);
    }

    private void unset(Term term) {
        if (term.lastGroup > 0) {
            Arrays.fill(bounds, 2 * term.firstGroup, 2 * term.lastGroup + 2, UNSET);
        }
    }

    /// Removes and returns the preferred member of a set that is not empty.
    static int takeBest(BitSet cuts, Greed greed) {
        int best = greed == Greed.SHORTEST ? cuts.nextSetBit(0) : cuts.length() - 1;
        cuts.clear(best);
        return best;
    }
}
