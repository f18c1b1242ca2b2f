package io.quorate.sql.function.regex;

import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.regex.Matches;
import io.quorate.sql.regex.Regex;
import org.jspecify.annotations.Nullable;

/// `regexp_count`, `regexp_instr` and `regexp_substr`: which match, from where on, and which group
/// of it.
public final class RegexSearches {
    private RegexSearches() {}

    public static void register(Registry registry) {
        for (String name : new String[] {"regexp_count_no_flags", "regexp_count"}) {
            PatternFunctions.ofPattern(registry, name, RegexSearches::count);
        }
        for (String name :
                new String[] {
                    "regexp_instr_no_start",
                    "regexp_instr_no_n",
                    "regexp_instr_no_endoption",
                    "regexp_instr_no_flags",
                    "regexp_instr_no_subexpr",
                    "regexp_instr"
                }) {
            PatternFunctions.ofPattern(registry, name, RegexSearches::position);
        }
        for (String name :
                new String[] {
                    "regexp_substr_no_start",
                    "regexp_substr_no_n",
                    "regexp_substr_no_flags",
                    "regexp_substr_no_subexpr",
                    "regexp_substr"
                }) {
            PatternFunctions.ofPattern(registry, name, RegexSearches::part);
        }
    }

    /// `text, pattern, start, flags`.
    private static Object count(PatternCache patterns, @Nullable Object[] a) {
        int start = from(a, 2, "start");
        Matches matches = pattern(patterns, a, 3, "regexp_count").in(textAt(a, 0), start);
        return PatternFunctions.count(matches);
    }

    /// `text, pattern, start, n, endoption, flags, subexpr`.
    private static Object position(PatternCache patterns, @Nullable Object[] a) {
        int start = from(a, 2, "start");
        int n = positive(a, 3, "n");
        int end = a.length > 4 ? intAt(a, 4) : 0;
        if (end != 0 && end != 1) {
            throw invalid("endoption", end);
        }
        int group = group(a, 6);
        Matches matches = pattern(patterns, a, 5, "regexp_instr").in(textAt(a, 0), start);
        if (!find(matches, n) || group > groups(matches)) {
            return 0L;
        }
        int of = matches.groupCount() == 0 ? 0 : group;
        int at = end == 0 ? matches.start(of) : matches.end(of);
        return at < 0 ? 0L : textAt(a, 0).codePointCount(0, at) + 1L;
    }

    /// `text, pattern, start, n, flags, subexpr`.
    private static @Nullable Object part(PatternCache patterns, @Nullable Object[] a) {
        int start = from(a, 2, "start");
        int n = positive(a, 3, "n");
        int group = group(a, 5);
        Matches matches = pattern(patterns, a, 4, "regexp_substr").in(textAt(a, 0), start);
        boolean found = find(matches, n) && group <= groups(matches);
        return found ? matches.group(matches.groupCount() == 0 ? 0 : group) : null;
    }

    /// A pattern without groups counts as one.
    private static int groups(Matches matches) {
        return Math.max(1, matches.groupCount());
    }

    private static boolean find(Matches matches, int n) {
        boolean found = matches.find();
        for (int i = 1; found && i < n; i++) {
            found = matches.find();
        }
        return found;
    }

    private static Regex pattern(
            PatternCache patterns, @Nullable Object[] a, int flagsAt, String function) {
        String flags = a.length > flagsAt ? textAt(a, flagsAt) : "";
        if (flags.indexOf('g') >= 0) {
            throw FunctionErrors.invalidParameter(
                    function + "() does not support the \"global\" option");
        }
        return patterns.of(textAt(a, 1), flags);
    }

    /// The index of a character given from 1 on.
    private static int from(@Nullable Object[] a, int index, String name) {
        int start = positive(a, index, name);
        String text = textAt(a, 0);
        int length = text.codePointCount(0, text.length());
        return start > length + 1 ? text.length() + 1 : text.offsetByCodePoints(0, start - 1);
    }

    private static int positive(@Nullable Object[] a, int index, String name) {
        int value = a.length > index ? intAt(a, index) : 1;
        if (value < 1) {
            throw invalid(name, value);
        }
        return value;
    }

    private static int group(@Nullable Object[] a, int index) {
        int group = a.length > index ? intAt(a, index) : 0;
        if (group < 0) {
            throw invalid("subexpr", group);
        }
        return group;
    }

    private static QuorateException invalid(String name, int value) {
        return FunctionErrors.invalidParameter(
                "invalid value for parameter \"" + name + "\": " + value);
    }
}
