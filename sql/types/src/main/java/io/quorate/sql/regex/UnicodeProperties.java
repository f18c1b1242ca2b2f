package io.quorate.sql.regex;

import java.lang.Character.UnicodeScript;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The sets that `\p{…}` names in Java's dialect: general categories, scripts and the ASCII classes.
final class UnicodeProperties {
    /// Indexed by [Character#getType(int)], which never returns 17.
    private static final List<String> CATEGORIES =
            List.of(
                    "Cn", "Lu", "Ll", "Lt", "Lm", "Lo", "Mn", "Me", "Mc", "Nd", "Nl", "No", "Zs",
                    "Zl", "Zp", "Cc", "Cf", "", "Co", "Cs", "Pd", "Ps", "Pe", "Pc", "Po", "Sm",
                    "Sc", "Sk", "So", "Pi", "Pf");

    private static final List<String> CASED = List.of("Lu", "Ll", "Lt");

    /// Computed on first use.
    private static final class Categories {
        static final Map<String, CharSet> BY_NAME =
                setsBy(c -> CATEGORIES.get(Character.getType(c)));

        static final Map<String, CharSet> BY_INITIAL =
                setsBy(c -> CATEGORIES.get(Character.getType(c)).substring(0, 1));
    }

    /// Computed on first use.
    private static final class Scripts {
        static final Map<String, CharSet> BY_NAME = setsBy(c -> UnicodeScript.of(c).name());
    }

    private UnicodeProperties() {}

    /// Null for an unknown name.
    static @Nullable CharSet named(String name, boolean ignoresCase) {
        boolean isUnicode = name.startsWith("Is");
        String bare = isUnicode ? name.substring(2) : name;
        if (ignoresCase && CASED.contains(bare)) {
            return CharSet.union(CASED.stream().map(Categories.BY_NAME::get).toList());
        }
        if (bare.length() <= 2) {
            return (bare.length() == 1 ? Categories.BY_INITIAL : Categories.BY_NAME).get(bare);
        }
        if (!isUnicode) {
            CharSet set = CharSet.named(name.toLowerCase(Locale.ROOT), ignoresCase);
            CharSet beyondAscii = CharSet.range(0x80, CharSet.END - 1);
            return set == null
                    ? null
                    : CharSet.union(List.of(set.complement(), beyondAscii)).complement();
        }
        return switch (bare) {
            case "Alphabetic" -> CharSet.named("alpha", ignoresCase);
            case "Uppercase" -> CharSet.named("upper", ignoresCase);
            case "Lowercase" -> CharSet.named("lower", ignoresCase);
            case "Letter" -> Categories.BY_INITIAL.get("L");
            default -> Scripts.BY_NAME.get(bare.toUpperCase(Locale.ROOT));
        };
    }

    private static Map<String, CharSet> setsBy(IntFunction<String> property) {
        Map<String, List<CharSet>> ranges = new HashMap<>();
        int start = 0;
        String value = property.apply(start);
        for (int c = 1; c <= CharSet.END; c++) {
            String next = c == CharSet.END ? "" : property.apply(c);
            if (!next.equals(value)) {
                ranges.computeIfAbsent(value, _ -> new ArrayList<>())
                        .add(CharSet.range(start, c - 1));
                start = c;
                value = next;
            }
        }
        Map<String, CharSet> sets = new HashMap<>();
        ranges.forEach((name, parts) -> sets.put(name, CharSet.union(parts)));
        return Map.copyOf(sets);
    }
}
