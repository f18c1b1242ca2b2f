package io.quorate.sql.regex;

import io.quorate.common.check.Check;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The members of `\w`, `[:punct:]` and the other classes, which depend on the collation.
public enum CharClasses {
    /// Only the classes of letters reach beyond ASCII.
    DEFAULT,
    /// Under an ICU collation, the classes follow Unicode's general categories.
    UNICODE;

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
        CharSet set = this == UNICODE ? Unicode.BY_NAME.get(isAnyLetter ? "alpha" : name) : null;
        return set != null ? set : CharSet.named(name, ignoresCase);
    }

    CharSet word() {
        return Check.present(named("word", false), "it is a class");
    }
}
