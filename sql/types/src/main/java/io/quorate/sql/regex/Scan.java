package io.quorate.sql.regex;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// A run of an automaton over part of a text, which reports the positions where it accepts.
final class Scan {
    static final int NONE = -1;

    private static final int READS_PER_CHAR_MAX = 3;

    private final Search search;
    private final Dfa dfa;
    private final int limit;
    private @Nullable DeadEnds deadEnds;

    /// Null once the scan has ended.
    private Dfa.@Nullable State state;

    private int position;
    private int runStart;

    /// By the runs before this one.
    private long charsRead;

    Scan(Search search, Dfa dfa, int from, int limit) {
        this.search = search;
        this.dfa = dfa;
        this.limit = limit;
        this.position = from;
        this.runStart = from;
        restart(from);
    }

    /// Begins another run.
    void restart(int from) {
        charsRead += Math.abs(position - runStart);
        position = from;
        runStart = from;
        state = dfa.start(dfa.mode.isBackward() ? search.after(from) : search.before(from));
    }

    /// From now on a run stops where it joins an earlier one. See [DeadEnds] for when that is right.
    void stopAtDeadEnds() {
        if (deadEnds == null) {
            deadEnds = new DeadEnds(search);
        }
    }

    /// Whether its runs have read the same characters again and again.
    boolean isRereading(int spanLength) {
        return charsRead > READS_PER_CHAR_MAX * (long) spanLength;
    }

    /// The next accepting position, or [#NONE].
    int next() {
        Alphabet alphabet = search.automata.alphabet;
        boolean isBackward = dfa.mode.isBackward();
        Dfa.State current = state;
        int at = position;
        int found = NONE;
        while (current != null && found == NONE) {
            if (deadEnds != null && at != runStart && deadEnds.isKnown(current, at)) {
                current = null;
                break;
            }
            search.spend(1);
            int c = isBackward ? search.before(at) : search.after(at);
            current = step(current, c, alphabet.symbol(c), at);
            if (current.followsMatch) {
                found = at;
            }
            if (at == limit || current.isDead) {
                current = null;
            } else {
                at += isBackward ? -Character.charCount(c) : Character.charCount(c);
            }
        }
        state = current;
        position = at;
        return found;
    }

    /// The last accepting position, or [#NONE].
    int last() {
        int last = NONE;
        for (int found = next(); found != NONE; found = next()) {
            last = found;
        }
        return last;
    }

    /// The remaining accepting positions, less `origin`.
    BitSet all(int origin) {
        BitSet all = new BitSet();
        for (int found = next(); found != NONE; found = next()) {
            all.set(found - origin);
        }
        return all;
    }

    private Dfa.State step(Dfa.State from, int c, int symbol, int at) {
        Dfa.Target target = symbol < from.table.length ? from.table[symbol] : null;
        while (target instanceof Dfa.Decision decision) {
            search.spend(1);
            target = decision.outcomes()[search.holds(decision.condition(), at) ? 1 : 0];
        }
        return target instanceof Dfa.State to ? to : search.transition(dfa, from, c, symbol, at);
    }
}
