package io.quorate.sql.regex;

import io.quorate.common.check.Check;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The members of `\w`, `[:punct:]` and the other classes, which depend on the collation.
public enum CharClasses {
    /// Only the classes of letters reach beyond ASCII, as under `"C"` without exact locales.
    DEFAULT,
    /// Under an ICU collation, the classes follow Unicode's general categories.
    UNICODE,
    /// As in the GNU C library, digits are ASCII, and whatever is visible but no letter or digit is punctuation.
    GLIBC,
    /// As `pg_c_utf8`: Unicode's properties, except that digits are ASCII and symbols are punctuation.
    C_UTF8,
    /// As `pg_unicode_fast`: Unicode's properties.
    UNICODE_FAST,
    /// As `"C"`: no other character is a letter or has a case.
    ASCII;

    private static final int ASCII_END = 0x80;

    /// Computed on first use.
    private static final class Unicode {
        static final Map<String, CharSet> BY_NAME =
                Map.of(
                        "alpha", categories("L"),
                        "alnum", categories("L", "Nd"),
                        "upper", categories("Lu"),
                        "lower", categories("Ll"),
                        "digit", categories("Nd"),
                        "punct", categories("P"),
                        "print", categories("C").complement(),
                        "graph", categories("Cc", "Cf", "Cs", "Cn", "Z").complement(),
                        "word", CharSet.union(List.of(categories("L", "Nd"), CharSet.WORD)),
                        "space",
                                CharSet.union(
                                        List.of(
                                                categories("Z"),
                                                CharSet.SPACE,
                                                CharSet.range(0x1c, 0x1f),
                                                CharSet.of(0x85))));

        private static CharSet categories(String... names) {
            return CharSet.union(
                    Stream.of(names)
                            .map(name ->
                                    Check.present(
                                            UnicodeProperties.named(name, false),
                                            "it is a category"))
                            .toList());
        }
    }

    /// Computed on first use.
    private static final class Glibc {
        static final Map<String, CharSet> BY_NAME = all();

        private static Map<String, CharSet> all() {
            CharSet alnum = CharSet.where(c -> Character.isAlphabetic(c) || Character.isDigit(c));
            CharSet noBreak =
                    CharSet.union(
                            List.of(CharSet.of(0xa0), CharSet.of(0x2007), CharSet.of(0x202f)));
            CharSet space =
                    CharSet.union(List.of(Unicode.categories("Z"), CharSet.SPACE)).without(noBreak);
            CharSet print = Unicode.categories("Cc", "Cs", "Cn", "Zl", "Zp").complement();
            return Map.of(
                    "alpha",
                    alnum.without(CharSet.DIGIT),
                    "alnum",
                    alnum,
                    "upper",
                    CharSet.where(c -> Character.isUpperCase(c) || Character.toLowerCase(c) != c),
                    "lower",
                    CharSet.where(c -> Character.isLowerCase(c) || Character.toUpperCase(c) != c),
                    "punct",
                    print.without(space).without(alnum),
                    "print",
                    print,
                    "graph",
                    print.without(space),
                    "word",
                    CharSet.union(List.of(alnum, CharSet.WORD)),
                    "space",
                    space);
        }
    }

    /// The classes of PostgreSQL's provider `builtin`. Computed on first use.
    private static final class Builtin {
        private static final CharSet ALPHA = CharSet.where(Character::isAlphabetic);
        private static final CharSet UPPER = CharSet.where(Character::isUpperCase);
        private static final CharSet LOWER = CharSet.where(Character::isLowerCase);

        static final Map<String, CharSet> POSIX =
                all(CharSet.DIGIT, Unicode.categories("P", "S").without(ALPHA));
        static final Map<String, CharSet> STANDARD =
                all(Unicode.categories("Nd"), Unicode.categories("P"));

        private static Map<String, CharSet> all(CharSet digit, CharSet punct) {
            return Map.of(
                    "alpha",
                    ALPHA,
                    "alnum",
                    CharSet.union(List.of(ALPHA, digit)),
                    "upper",
                    UPPER,
                    "lower",
                    LOWER,
                    "digit",
                    digit,
                    "punct",
                    punct,
                    "print",
                    Unicode.categories("Cc", "Cs", "Cn", "Zl", "Zp").complement(),
                    "graph",
                    Unicode.categories("Cc", "Cs", "Cn", "Z").complement(),
                    "word",
                    CharSet.union(List.of(ALPHA, digit, CharSet.WORD)),
                    "space",
                    CharSet.union(
                            List.of(Unicode.categories("Z"), CharSet.SPACE, CharSet.of(0x85))));
        }
    }

    /// False only if the pattern means the same under all classes.
    public static boolean mayAffect(String pattern) {
        for (int at = pattern.indexOf('\\');
                at >= 0 && at + 1 < pattern.length();
                at = pattern.indexOf('\\', at + 1)) {
            if ("dDsSwWmMyY<>".indexOf(pattern.charAt(at + 1)) >= 0) {
                return true;
            }
        }
        return pattern.contains("[:");
    }

    /// The class `[:name:]`; null if there is none.
    @Nullable CharSet named(String name, boolean ignoresCase) {
        boolean isAnyLetter = ignoresCase && (name.equals("upper") || name.equals("lower"));
        Map<String, CharSet> own =
                switch (this) {
                    case DEFAULT, ASCII -> Map.of();
                    case UNICODE -> Unicode.BY_NAME;
                    case GLIBC -> Glibc.BY_NAME;
                    case C_UTF8 -> Builtin.POSIX;
                    case UNICODE_FAST -> Builtin.STANDARD;
                };
        CharSet set = own.get(isAnyLetter ? "alpha" : name);
        CharSet found = set != null ? set : CharSet.named(name, ignoresCase);
        return this == ASCII && found != null
                ? found.without(CharSet.range(ASCII_END, CharSet.END - 1))
                : found;
    }

    /// Returns the range with the upper and lower case of each member.
    CharSet rangeOfAnyCase(int first, int last) {
        if (this != ASCII) {
            return CharSet.rangeOfAnyCase(first, last);
        }
        CharSet own = CharSet.range(first, last);
        return first >= ASCII_END
                ? own
                : CharSet.union(
                        List.of(own, CharSet.rangeOfAnyCase(first, Math.min(last, ASCII_END - 1))));
    }

    /// Whether two parts of a text differ at most in case.
    boolean equalIgnoringCase(String text, int one, int other, int length) {
        return text.regionMatches(true, one, text, other, length)
                && (this != ASCII
                        || IntStream.range(0, length)
                                .allMatch(i -> {
                                    char left = text.charAt(one + i);
                                    char right = text.charAt(other + i);
                                    return left == right || (left | right) < ASCII_END;
                                }));
    }

    CharSet word() {
        return Check.present(named("word", false), "it is a class");
    }
}
