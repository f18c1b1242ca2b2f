package io.quorate.sql.regex;

import io.quorate.sql.regex.Dfa.Mode;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/// A regular expression in PostgreSQL's dialect. For many threads.
public final class Regex {
    private final String pattern;
    private final String flags;
    private final CharClasses classes;
    private final boolean hasJavaEscapes;

    /// Weak, because cached plans and `jsonpath` values hold patterns and do not count their automata.
    private volatile WeakReference<Automata> compiled = new WeakReference<>(null);

    /// The last result of [#with].
    private volatile @Nullable Regex variant;

    private Regex(String pattern, String flags, CharClasses classes, boolean hasJavaEscapes) {
        this.classes = classes;
        this.hasJavaEscapes = hasJavaEscapes;
        this.pattern = pattern;
        this.flags = flags;
    }

    /// 2201B for an invalid or too complex pattern, 22023 for an unknown flag.
    ///
    /// @param flags the letters of the embedded options; `g` is allowed and left to the caller
    public static Regex compile(String pattern, String flags, CharClasses classes) {
        return new Regex(pattern, flags, classes, false).checked();
    }

    /// For `like_regex`, which released versions read in Java's dialect: the usual escapes that only Java has stay
    /// valid. Errors wait for [#checked] or the first search.
    public static Regex ofJsonPath(String pattern, String flags) {
        return new Regex(pattern, flags, CharClasses.DEFAULT, true);
    }

    /// Returns the same pattern with other character classes.
    public Regex with(CharClasses wanted) {
        Regex known = wanted == classes ? this : variant;
        if (known == null || known.classes != wanted) {
            known = new Regex(pattern, flags, wanted, hasJavaEscapes);
            variant = known;
        }
        return known;
    }

    /// Itself, or the errors of [#compile].
    public Regex checked() {
        automata();
        return this;
    }

    public boolean isOf(String otherPattern, String otherFlags) {
        return pattern.equals(otherPattern) && flags.equals(otherFlags);
    }

    /// Whether it matches anywhere in the text.
    public boolean isIn(String text) {
        Automata automata = automata();
        Search search = new Search(automata, text);
        if (automata.root.hasBackReferences || automata.backtracks) {
            return new Matches(search, 0).find();
        }
        Mode mode = automata.isAnchoredAtStart ? Mode.FORWARD : Mode.FORWARD_ANYWHERE;
        return search.scan(automata.ofRoot(mode), 0, text.length()).next() != Scan.NONE;
    }

    public Matches in(String text) {
        return in(text, 0);
    }

    /// The matches that start at an index or later. Anchors and lookbehinds still see the text before it.
    public Matches in(String text, int from) {
        return new Matches(new Search(automata(), text), from);
    }

    private Automata automata() {
        Automata automata = compiled.get();
        if (automata == null) {
            RegexOptions options = RegexOptions.of(flags, classes);
            options.hasJavaEscapes = hasJavaEscapes;
            automata = RegexParser.parse(pattern, options);
            compiled = new WeakReference<>(automata);
        }
        return automata;
    }
}
