package io.quorate.sql.regex;

import io.quorate.sql.regex.Dfa.Mode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A parsed pattern with the automata that searches have needed so far, for it and for its parts. For many threads.
final class Automata {
    private static final long CACHE_BYTES = 1 << 20;

    /// The term itself if `variant` is negative; otherwise what [#remainder] says.
    private record Key(Term term, int variant, Mode mode) {}

    final Term root;
    final Alphabet alphabet;
    final int groupCount;
    final int lookaroundCount;
    final boolean isAnchoredAtStart;

    /// The deepest nesting of parentheses.
    final int depth;

    /// Whether the [Backtracker] matches the pattern. Only its plain lookarounds then have automata.
    final boolean backtracks;

    private final Map<Key, Dfa> cache = new ConcurrentHashMap<>();
    private final CacheBudget budget;

    /// Saves each row a lookup.
    private volatile @Nullable Dfa lastOfRoot;

    Automata(
            Term root,
            Alphabet alphabet,
            int groupCount,
            int lookaroundCount,
            int depth,
            boolean backtracks) {
        this.depth = depth;
        this.backtracks = backtracks;
        this.root = root;
        this.alphabet = alphabet;
        this.groupCount = groupCount;
        this.lookaroundCount = lookaroundCount;
        this.isAnchoredAtStart = root.isAnchoredAtStart();
        this.budget =
                new CacheBudget(
                        CACHE_BYTES + 2 * root.size * Program.INSTRUCTION_BYTES, this::evictAll);
    }

    Dfa ofRoot(Mode mode) {
        Dfa dfa = lastOfRoot;
        if (dfa == null || dfa.mode != mode) {
            dfa = of(root, mode);
            lastOfRoot = dfa;
        }
        return dfa;
    }

    Dfa of(Term term, Mode mode) {
        return cached(new Key(term, -1, mode));
    }

    /// For what is left of a term: the parts of a sequence from index `variant` on, or a repetition with `variant` as
    /// its upper bound and one fewer as its lower.
    Dfa remainder(Term term, int variant, Mode mode) {
        return cached(new Key(term, variant, mode));
    }

    private Dfa cached(Key key) {
        Dfa dfa = cache.get(key);
        if (dfa == null) {
            dfa = new Dfa(termOf(key), key.mode(), alphabet, budget);
            cache.put(key, dfa);
        }
        return dfa;
    }

    private static Term termOf(Key key) {
        if (key.variant() < 0) {
            return key.term();
        }
        if (key.term().shape instanceof Term.Sequence(List<Term> parts)) {
            return Term.sequence(parts.subList(key.variant(), parts.size()));
        }
        Term.Repeat repeat = (Term.Repeat) key.term().shape;
        return Term.repeat(
                repeat.body(), Math.max(0, repeat.min() - 1), key.variant(), Term.Greed.NONE);
    }

    private void evictAll() {
        cache.values().forEach(Dfa::clear);
        cache.clear();
        lastOfRoot = null;
    }
}
