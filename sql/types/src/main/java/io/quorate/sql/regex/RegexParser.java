package io.quorate.sql.regex;

import static io.quorate.sql.regex.PatternReader.END;
import static io.quorate.sql.regex.PatternReader.invalid;
import static io.quorate.sql.regex.PatternReader.tooComplex;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.regex.RegexOptions.Syntax;
import io.quorate.sql.regex.Term.Greed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads a pattern by recursive descent. Errors are 2201B, in PostgreSQL's words.
///
/// Released versions accept some forms that PostgreSQL refuses, and stored constraints may use them. These stay
/// valid: counts above 255, options inside the pattern, named groups, a quantified anchor or count, possessive
/// quantifiers, atomic groups, `\x{…}`, and a hyphen after a class or range in brackets. A pattern in which a back
/// reference involves a lookaround, or with a complex atomic group, is read a second time, for the [Backtracker].
final class RegexParser {
    private static final int DEPTH_MAX = 1_000;

    /// How many instructions repetition may add to those that the pattern spells out.
    private static final int EXPANSION_MAX = 1_000_000;

    private static final int TERM_BYTES = 64;
    private static final int TERMS_PER_CHECK = 256;

    /// @param greed [Greed#NONE] for a fixed count
    private record Quantifier(int min, int max, Greed greed) {}

    private final PatternReader in;
    private final long sizeMax;
    private RegexOptions options;

    /// Each distinct set once.
    private final Map<CharSet, Term> sets = new LinkedHashMap<>();

    /// By number, once their closing parenthesis is read.
    private final Map<Integer, Term> closedGroups = new HashMap<>();

    private int groups;
    private int lookarounds;
    private int depth;
    private int lookaroundDepth;
    private int terms;
    private long bytes;
    private boolean hasInnerOptions;

    private int depthMax;

    /// Whether this is the reading for the [Backtracker], and whether the first has found that necessary.
    private final boolean backtracks;

    private boolean needsBacktracking;
    private boolean hasGroupInLookaround;
    private int referenceMax;

    private RegexParser(String pattern, RegexOptions options, boolean backtracks) {
        this.backtracks = backtracks;
        in = new PatternReader(pattern);
        sizeMax = EXPANSION_MAX + 2L * pattern.length();
        this.options = options;
    }

    static Automata parse(String pattern, RegexOptions options) {
        RegexParser parser = new RegexParser(pattern, options.copy(), false);
        Term root = parser.pattern();
        if (parser.needsBacktracking) {
            parser = new RegexParser(pattern, options, true);
            root = parser.pattern();
        }
        return new Automata(
                root,
                new Alphabet(parser.sets.keySet(), options.classes.word()),
                parser.groups,
                parser.lookarounds,
                parser.depthMax,
                parser.backtracks);
    }

    private Term pattern() {
        readPrefixes();
        Term root = choice();
        if (in.peek() != END) {
            throw unbalancedParentheses();
        }
        if (referenceMax > groups) {
            throw invalidReference();
        }
        if (root.size > sizeMax) {
            throw tooComplex();
        }
        return root;
    }

    private void readPrefixes() {
        if (options.syntax == Syntax.LITERAL || in.skip("***=")) {
            options.syntax = Syntax.LITERAL;
            return;
        }
        if (in.skip("***:")) {
            options.syntax = Syntax.ADVANCED;
        }
        int start = in.position();
        if (options.syntax == Syntax.ADVANCED && in.skip("(?") && Character.isLetter(in.peek())) {
            RegexOptions embedded = options.copy();
            int c = in.next();
            while (embedded.apply(c)) {
                c = in.next();
            }
            if (c == ')') {
                options = embedded;
                return;
            }
        }
        in.moveTo(start);
    }

    private Term choice() {
        List<Term> branches = new ArrayList<>();
        do {
            branches.add(branch());
        } while (isModern() && in.skip("|"));
        return Term.choice(branches);
    }

    private Term branch() {
        List<Term> branch = new ArrayList<>();
        for (skipIgnored(); !endsBranch(); skipIgnored()) {
            if (++terms % TERMS_PER_CHECK == 0) {
                Cancellation.check();
            }
            charge(TERM_BYTES);
            if (options.hasJavaEscapes && options.syntax == Syntax.ADVANCED && in.skip("\\Q")) {
                addQuoted(branch);
                continue;
            }
            branch.add(
                    switch (options.syntax) {
                        case LITERAL -> character(in.next());
                        case BASIC -> basicTerm(branch);
                        case EXTENDED, ADVANCED -> term();
                    });
        }
        return Term.branch(branch);
    }

    /// Up to `\E` or the end. A quantifier after it applies to the last character.
    private void addQuoted(List<Term> branch) {
        boolean isEnd = in.skip("\\E");
        while (!isEnd && in.peek() != END) {
            charge(TERM_BYTES);
            Term term = character(in.next());
            isEnd = in.skip("\\E");
            branch.add(isEnd ? quantified(term, false) : term);
        }
    }

    private boolean isModern() {
        return options.syntax == Syntax.ADVANCED || options.syntax == Syntax.EXTENDED;
    }

    private boolean endsBranch() {
        int c = in.peek();
        return c == END
                || switch (options.syntax) {
                    case LITERAL -> false;
                    case BASIC -> in.sees("\\)");
                    case EXTENDED -> c == '|' || c == ')' && depth > 0;
                    case ADVANCED -> c == '|' || c == ')';
                };
    }

    private void skipIgnored() {
        boolean isExpanded = options.isExpanded && options.syntax != Syntax.LITERAL;
        while (true) {
            if (options.syntax == Syntax.ADVANCED && in.skip("(?#")) {
                in.readUntil(")");
            } else if (isExpanded && in.skip("#")) {
                in.readUntil("\n");
            } else if (isExpanded && CharSet.SPACE.contains(in.peek())) {
                in.next();
            } else {
                return;
            }
        }
    }

    /// An atom with its quantifier.
    private Term term() {
        if (seesQuantifier()) {
            throw nothingToRepeat();
        }
        boolean isEscape = in.peek() == '\\';
        Term term = quantified(atom(), isEscape);
        while (in.peek() == '{' && seesQuantifier()) {
            term = quantified(term, false);
        }
        return term;
    }

    private Term atom() {
        int c = in.next();
        return switch (c) {
            case '(' -> parenthesized();
            case '[' -> bracket();
            case '.' -> chars(options.stopsAtNewline ? CharSet.NEWLINE.complement() : CharSet.ALL);
            case '^' -> anchor(options.anchorsAtNewline ? Anchor.LINE_START : Anchor.TEXT_START);
            case '$' -> anchor(options.anchorsAtNewline ? Anchor.LINE_END : Anchor.TEXT_END);
            case '\\' -> options.syntax == Syntax.ADVANCED ? escape() : escapedCharacter();
            default -> character(c);
        };
    }

    /// In the basic syntax most operators need a backslash, and `^`, `$` and `*` are special only in some places.
    private Term basicTerm(List<Term> before) {
        if (before.isEmpty() && in.peek() == '^') {
            return atom();
        }
        if (in.sees("\\{")) {
            throw nothingToRepeat();
        }
        if (in.skip("\\(")) {
            return quantified(capturingGroup(), false);
        }
        if (in.skip("\\")) {
            return quantified(basicEscape(), true);
        }
        if (in.peek() == '[' || in.peek() == '.') {
            return quantified(atom(), false);
        }
        int c = in.next();
        skipIgnored();
        return c == '$' && endsBranch()
                ? anchor(options.anchorsAtNewline ? Anchor.LINE_END : Anchor.TEXT_END)
                : quantified(character(c), false);
    }

    private Term basicEscape() {
        if (in.seesDigit() && in.peek() != '0') {
            return backReference(in.next() - '0');
        }
        if (in.peek() == '<' || in.peek() == '>') {
            return anchor(in.next() == '<' ? Anchor.WORD_START : Anchor.WORD_END);
        }
        return escapedCharacter();
    }

    private Term escapedCharacter() {
        if (in.peek() == END) {
            throw PatternReader.invalidEscape();
        }
        return character(in.next());
    }

    private Term escape() {
        Anchor anchor =
                switch (in.peek()) {
                    case 'A' -> Anchor.TEXT_START;
                    case 'Z' -> Anchor.TEXT_END;
                    case 'z' -> options.hasJavaEscapes ? Anchor.TEXT_END : null;
                    case 'm' -> Anchor.WORD_START;
                    case 'M' -> Anchor.WORD_END;
                    case 'y' -> Anchor.WORD_BOUNDARY;
                    case 'Y' -> Anchor.NO_WORD_BOUNDARY;
                    default -> null;
                };
        if (anchor != null) {
            in.next();
            return anchor(anchor);
        }
        if (in.seesDigit() && in.peek() != '0') {
            // Several digits are an octal character unless there are that many groups.
            int start = in.position();
            int number = in.number(10, 1, Integer.MAX_VALUE);
            if (number < 10 || number <= groups) {
                return backReference(number);
            }
            in.moveTo(start);
        }
        CharSet set = in.classEscape(options);
        return set != null ? chars(set) : character(in.characterEscape());
    }

    private Term backReference(int number) {
        if (backtracks) {
            referenceMax = Math.max(referenceMax, number);
            return Term.backReference(
                    new Term.BackReference(
                            number, anyText(), 1, 1, options.ignoresCase, options.classes),
                    Greed.NONE);
        }
        Term group = closedGroups.get(number);
        if (group == null || lookaroundDepth > 0) {
            needsBacktracking |= lookaroundDepth > 0 || hasGroupInLookaround;
            if (!needsBacktracking) {
                throw invalidReference();
            }
            return chars(CharSet.ALL);
        }
        // The group may have been read with another sensitivity to case.
        Term outline = hasInnerOptions ? anyText() : group;
        return Term.backReference(
                new Term.BackReference(number, outline, 1, 1, options.ignoresCase, options.classes),
                Greed.NONE);
    }

    private Term anyText() {
        return Term.repeat(chars(CharSet.ALL), 0, Term.UNBOUNDED, Greed.NONE);
    }

    private Term bracket() {
        if (in.skip("[:<:]]")) {
            return anchor(Anchor.WORD_START);
        }
        return in.skip("[:>:]]") ? anchor(Anchor.WORD_END) : chars(in.bracket(options));
    }

    private Term parenthesized() {
        if (options.syntax != Syntax.ADVANCED || !in.skip("?")) {
            return capturingGroup();
        }
        if (in.skip(":")) {
            return body(options);
        }
        if (in.skip(">")) {
            return atomic(body(options));
        }
        boolean isBehind = in.skip("<");
        if (in.peek() == '=' || in.peek() == '!') {
            boolean isNegated = in.next() == '!';
            lookaroundDepth++;
            Term body = body(options);
            lookaroundDepth--;
            return Term.lookaround(new Term.Lookaround(lookarounds++, body, isBehind, isNegated));
        }
        if (!Character.isLetter(in.peek()) && (isBehind || in.peek() != '-')) {
            throw nothingToRepeat();
        }
        if (!isBehind) {
            return innerOptions();
        }
        while (Character.isLetterOrDigit(in.peek())) {
            in.next();
        }
        if (!in.skip(">")) {
            throw nothingToRepeat();
        }
        return capturingGroup();
    }

    /// `(?i)` holds to the end of the enclosing group, `(?i:…)` inside its own; `-` turns options off.
    private Term innerOptions() {
        RegexOptions changed = options.copy();
        boolean on = true;
        hasInnerOptions = true;
        while (true) {
            switch (in.next()) {
                case '-' -> on = false;
                case 'i' -> changed.ignoresCase = on;
                case 'x' -> changed.isExpanded = on;
                case 's' -> changed.stopsAtNewline = !on;
                case 'm' -> changed.anchorsAtNewline = on;
                case 'u', 'd' -> {
                    // Java's Unicode case and Unix lines, which always hold here.
                }
                case ':' -> {
                    return body(changed);
                }
                case ')' -> {
                    options = changed;
                    return Term.EMPTY;
                }
                default -> throw invalid("invalid embedded option");
            }
        }
    }

    /// Parentheses inside a lookaround capture only for the [Backtracker].
    private Term capturingGroup() {
        if (lookaroundDepth > 0 && !backtracks) {
            hasGroupInLookaround = true;
            return body(options);
        }
        int number = ++groups;
        Term group = Term.group(number, body(options));
        closedGroups.put(number, group);
        return group;
    }

    /// Up to and including the closing parenthesis.
    private Term body(RegexOptions inside) {
        if (++depth > DEPTH_MAX) {
            throw tooComplex();
        }
        depthMax = Math.max(depthMax, depth);
        RegexOptions outside = options;
        options = inside;
        Term body = choice();
        options = outside;
        if (!in.skip(isModern() ? ")" : "\\)")) {
            throw unbalancedParentheses();
        }
        depth--;
        return body;
    }

    private boolean seesQuantifier() {
        int start = in.position();
        int c = in.next();
        if (c == '{') {
            skipIgnored();
        }
        boolean sees = c == '*' || c == '+' || c == '?' || c == '{' && in.seesDigit();
        in.moveTo(start);
        return sees;
    }

    /// @param isEscape a back reference that is written bare fails even zero times if its group is not set
    private Term quantified(Term atom, boolean isEscape) {
        Quantifier count = quantifier();
        if (count == null) {
            return atom;
        }
        Term term;
        if (options.syntax == Syntax.ADVANCED && in.skip("+")) {
            term =
                    atom.shape instanceof Term.Chars
                            ? possessive(atom, count)
                            : atomic(Term.repeat(atom, count.min(), count.max(), Greed.LONGEST));
        } else if (isEscape && !backtracks && atom.shape instanceof Term.BackReference one) {
            term =
                    Term.backReference(
                            new Term.BackReference(
                                    one.group(),
                                    one.outline(),
                                    count.min(),
                                    count.max(),
                                    one.ignoresCase(),
                                    one.classes()),
                            count.greed());
        } else {
            term = Term.repeat(atom, count.min(), count.max(), count.greed());
        }
        skipIgnored();
        return term;
    }

    /// All that the count allows, or fewer if no further one follows.
    private Term possessive(Term atom, Quantifier count) {
        Term some = Term.repeat(atom, count.min(), count.max(), Greed.LONGEST);
        Term exhausted = Term.sequence(List.of(some, notAhead(atom)));
        return count.max() == Term.UNBOUNDED
                ? exhausted
                : Term.choice(
                        List.of(
                                Term.repeat(atom, count.max(), count.max(), Greed.NONE),
                                exhausted));
    }

    private Term atomic(Term body) {
        Cancellation.check();
        Term term =
                backtracks || needsBacktracking
                        ? null
                        : new AtomicGroups(this::notAhead).rewrite(body);
        if (term == null) {
            needsBacktracking = true;
            return Term.atomic(body);
        }
        charge(TERM_BYTES * body.size);
        return term;
    }

    private Term notAhead(Term body) {
        charge(TERM_BYTES);
        return Term.lookaround(new Term.Lookaround(lookarounds++, body, false, true));
    }

    private @Nullable Quantifier quantifier() {
        skipIgnored();
        if (isModern() ? !seesQuantifier() : !in.sees("*") && !in.sees("\\{")) {
            return null;
        }
        in.skip("\\");
        return switch (in.next()) {
            case '*' -> new Quantifier(0, Term.UNBOUNDED, greed());
            case '+' -> new Quantifier(1, Term.UNBOUNDED, greed());
            case '?' -> new Quantifier(0, 1, greed());
            default -> bounds();
        };
    }

    private Quantifier bounds() {
        int min = Math.max(0, count());
        boolean isRange = in.skip(",");
        int max = isRange ? count() : min;
        if (in.peek() == END) {
            throw invalid("braces {} not balanced");
        }
        if (max >= 0 && max < min || !in.skip(isModern() ? "}" : "\\}")) {
            throw invalid("invalid repetition count(s)");
        }
        Greed greed = greed();
        return new Quantifier(min, max < 0 ? Term.UNBOUNDED : max, isRange ? greed : Greed.NONE);
    }

    private int count() {
        skipIgnored();
        int count = in.number(10, 1, Integer.MAX_VALUE);
        skipIgnored();
        return count;
    }

    private Greed greed() {
        return options.syntax == Syntax.ADVANCED && in.skip("?") ? Greed.SHORTEST : Greed.LONGEST;
    }

    private Term anchor(Anchor anchor) {
        // The alphabet must tell apart what anchors do.
        chars(options.classes.word());
        chars(CharSet.NEWLINE);
        return Term.position(anchor);
    }

    private Term character(int c) {
        return chars(PatternReader.range(c, c, options));
    }

    private Term chars(CharSet set) {
        return sets.computeIfAbsent(
                set,
                _ -> {
                    // The set, and the alphabet's arrays while it is built.
                    charge(2 * TERM_BYTES + 4L * Integer.BYTES * set.boundCount());
                    return Term.chars(set);
                });
    }

    private void charge(long more) {
        bytes += more;
        StatementMemory.need(bytes);
    }

    private static QuorateException invalidReference() {
        return invalid("invalid backreference number");
    }

    private static QuorateException nothingToRepeat() {
        return invalid("quantifier operand invalid");
    }

    private static QuorateException unbalancedParentheses() {
        return invalid("parentheses () not balanced");
    }
}
