package io.quorate.sql.regex;

import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.regex.Dfa.Mode;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// One pattern on one text: what all scans of it share. Owned by one thread.
final class Search {
    /// A step is a character read or an NFA instruction visited.
    private static final int STEPS_PER_CHECK = 1 << 16;

    final Automata automata;
    final String text;

    /// The positions at which the body of each lookaround matches, once asked for.
    private @Nullable BitSet @Nullable [] lookarounds;

    /// Null while in use: a closure may start the scan of a lookaround, which needs its own.
    private @Nullable Closure idleClosure;

    private int stepsLeft = STEPS_PER_CHECK;
    private long bytes;

    Search(Automata automata, String text) {
        this.automata = automata;
        this.text = text;
    }

    /// @param limit the last position that is reported; below `from` for a backward automaton
    Scan scan(Dfa dfa, int from, int limit) {
        return new Scan(this, dfa, from, limit);
    }

    /// One scan of the whole text answers for all positions.
    boolean holds(Term.Lookaround look, int position) {
        if (lookarounds == null) {
            lookarounds = new BitSet[automata.lookaroundCount];
        }
        @Nullable BitSet[] known = lookarounds;
        BitSet matches = known[look.index()];
        if (matches == null) {
            matches = look.isBehind() ? allEnds(look.body()) : allStarts(look.body());
            known[look.index()] = matches;
        }
        return matches.get(position) != look.isNegated();
    }

    /// Every position at which a match of the term starts.
    BitSet allStarts(Term term) {
        retain(text.length() / Byte.SIZE);
        return scan(automata.of(term, Mode.BACKWARD_ANYWHERE), text.length(), 0).all(0);
    }

    private BitSet allEnds(Term term) {
        retain(text.length() / Byte.SIZE);
        return scan(automata.of(term, Mode.FORWARD_ANYWHERE), 0, text.length()).all(0);
    }

    Dfa.State transition(Dfa dfa, Dfa.State from, int c, int symbol, int position) {
        Closure closure = idleClosure == null ? new Closure(this) : idleClosure;
        idleClosure = null;
        Dfa.State to = dfa.transition(from, c, symbol, position, closure);
        idleClosure = closure;
        spend(closure.size());
        return to;
    }

    /// Counts work, and now and then lets a cancel end it.
    void spend(int steps) {
        stepsLeft -= steps;
        if (stepsLeft < 0) {
            stepsLeft = STEPS_PER_CHECK;
            Cancellation.check();
        }
    }

    /// Counts memory that may be kept until the search ends.
    void retain(long more) {
        bytes += more;
        StatementMemory.need(bytes);
    }

    /// The code point that starts at a position; -1 at the end of the text.
    int after(int position) {
        return position < text.length() ? text.codePointAt(position) : -1;
    }

    /// The code point that ends at a position; -1 at the start of the text.
    int before(int position) {
        return position > 0 ? text.codePointBefore(position) : -1;
    }
}
