package io.quorate.sql.regex;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.regex.RegexOptions.Syntax;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A position in a pattern. Reads the pieces that stand for characters: escapes and bracket expressions.
final class PatternReader {
    static final int END = -1;

    private static final int MEMBERS_PER_UNION = 64;

    private final String source;
    private int at;

    PatternReader(String source) {
        this.source = source;
    }

    static QuorateException invalid(String reason) {
        return new QuorateException(
                ErrorCode.INVALID_REGULAR_EXPRESSION, "invalid regular expression: " + reason);
    }

    static QuorateException invalidEscape() {
        return invalid("invalid escape \\ sequence");
    }

    static QuorateException tooComplex() {
        return invalid("regular expression is too complex");
    }

    int position() {
        return at;
    }

    void moveTo(int position) {
        at = position;
    }

    int peek() {
        return at < source.length() ? source.codePointAt(at) : END;
    }

    int next() {
        int c = peek();
        at += c == END ? 0 : Character.charCount(c);
        return c;
    }

    boolean sees(String text) {
        return source.startsWith(text, at);
    }

    boolean skip(String text) {
        boolean there = sees(text);
        at += there ? text.length() : 0;
        return there;
    }

    /// Skips the next `end` too. Null, at the end of the pattern, if there is none.
    @Nullable String readUntil(String end) {
        int found = source.indexOf(end, at);
        String text = found < 0 ? null : source.substring(at, found);
        at = found < 0 ? source.length() : found + end.length();
        return text;
    }

    boolean seesDigit() {
        return peek() >= '0' && peek() <= '9';
    }

    /// Reads at most `digitsMax` digits; -1 if there are fewer than `digitsMin`. Saturates below the largest int.
    int number(int radix, int digitsMin, int digitsMax) {
        long value = 0;
        int digits = 0;
        while (digits < digitsMax && peek() < 0x80 && Character.digit(peek(), radix) >= 0) {
            value = Math.min(value * radix + Character.digit(next(), radix), Integer.MAX_VALUE - 1);
            digits++;
        }
        return digits < digitsMin ? -1 : (int) value;
    }

    /// After a backslash: reads an escape that stands for a class, and otherwise nothing.
    @Nullable CharSet classEscape(RegexOptions options) {
        if (options.hasJavaEscapes && (peek() == 'p' || peek() == 'P')) {
            return next() == 'p' ? property(options) : property(options).complement();
        }
        CharSet set =
                switch (peek()) {
                    case 'd', 'D' -> options.classes.named("digit", false);
                    case 's', 'S' -> options.classes.named("space", false);
                    case 'w', 'W' -> options.classes.word();
                    case 'h', 'H' -> options.hasJavaEscapes ? CharSet.HORIZONTAL_SPACE : null;
                    default -> null;
                };
        return set == null || Character.isLowerCase(next()) ? set : set.complement();
    }

    /// After `\p`: a name in braces, or one letter.
    private CharSet property(RegexOptions options) {
        String name =
                skip("{") ? readUntil("}") : peek() == END ? null : Character.toString(next());
        CharSet set = name == null ? null : UnicodeProperties.named(name, options.ignoresCase);
        if (set == null) {
            throw invalidEscape();
        }
        return set;
    }

    /// After a backslash: the one character that the escape stands for.
    int characterEscape() {
        int c = seesDigit() ? octal() : letterEscape(next());
        if (c < 0 || c == Integer.MAX_VALUE - 1) {
            throw invalidEscape();
        }
        return c;
    }

    private int octal() {
        int start = at;
        int value = number(8, 1, 3);
        if (at == start + 1 && value > 0 && !seesDigit()) {
            // A back reference, which brackets cannot hold.
            return END;
        }
        if (value > 0xff) {
            at--;
            return value / 8;
        }
        return value;
    }

    private int letterEscape(int c) {
        return switch (c) {
            case 'a' -> 0x07;
            case 'b' -> '\b';
            case 'B' -> '\\';
            case 'c' -> peek() == END ? END : next() & 0x1f;
            case 'e' -> 0x1b;
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'v' -> 0x0b;
            case 'u' -> number(16, 4, 4);
            case 'U' -> number(16, 8, 8);
            case 'x' -> {
                boolean isBraced = skip("{");
                int value = number(16, 1, Integer.MAX_VALUE);
                yield !isBraced || skip("}") ? value : END;
            }
            default -> c < 0x80 && Character.isLetter(c) ? END : c;
        };
    }

    /// An escape may name a number beyond Unicode, which no text contains.
    static CharSet range(int first, int last, RegexOptions options) {
        if (first >= CharSet.END) {
            return CharSet.ALL.complement();
        }
        int end = Math.min(last, CharSet.END - 1);
        return options.ignoresCase
                ? options.classes.rangeOfAnyCase(first, end)
                : CharSet.range(first, end);
    }

    /// After `[`: the rest of a bracket expression.
    CharSet bracket(RegexOptions options) {
        boolean isNegated = skip("^");
        List<CharSet> members = new ArrayList<>();
        do {
            members.add(member(options));
            if (members.size() == MEMBERS_PER_UNION) {
                Cancellation.check();
                members = new ArrayList<>(List.of(CharSet.union(members)));
            }
        } while (!skip("]"));
        if (isNegated && options.stopsAtNewline) {
            members.add(CharSet.NEWLINE);
        }
        CharSet set = CharSet.union(members);
        return isNegated ? set.complement() : set;
    }

    private CharSet member(RegexOptions options) {
        CharSet set = namedClass(options);
        if (set != null) {
            return set;
        }
        int first = endpoint(options);
        int last = first;
        if (!sees("-]") && skip("-")) {
            last = namedClass(options) == null ? endpoint(options) : END;
            if (last < first) {
                // PostgreSQL reads one token ahead, so a bad escape there is the first error.
                if (sees("\\") && namedClass(options) == null) {
                    endpoint(options);
                }
                throw invalid("invalid character range");
            }
        }
        return range(first, last, options);
    }

    private @Nullable CharSet namedClass(RegexOptions options) {
        if (skip("[:")) {
            CharSet set = options.classes.named(inBracketUntil(":]"), options.ignoresCase);
            if (set == null) {
                throw invalid("invalid character class");
            }
            return set;
        }
        if (skip("[=")) {
            int c = CharacterNames.resolve(inBracketUntil("=]"));
            return range(c, c, options);
        }
        int start = at;
        CharSet set = options.syntax == Syntax.ADVANCED && skip("\\") ? classEscape(options) : null;
        at = set == null ? start : at;
        return set;
    }

    private int endpoint(RegexOptions options) {
        if (skip("[.")) {
            return CharacterNames.resolve(inBracketUntil(".]"));
        }
        int c = next();
        if (c == END) {
            throw unbalancedBrackets();
        }
        return c == '\\' && options.syntax == Syntax.ADVANCED ? characterEscape() : c;
    }

    private String inBracketUntil(String end) {
        String text = readUntil(end);
        if (text == null || peek() == END) {
            throw unbalancedBrackets();
        }
        return text;
    }

    private static QuorateException unbalancedBrackets() {
        return invalid("brackets [] not balanced");
    }
}
