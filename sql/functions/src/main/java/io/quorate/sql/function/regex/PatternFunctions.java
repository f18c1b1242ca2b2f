package io.quorate.sql.function.regex;

import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.function.text.Like;
import io.quorate.sql.function.text.TextFunctions;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.regex.Matches;
import io.quorate.sql.regex.Regex;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.collation.CaseMapping;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// LIKE, SIMILAR TO and the regular expressions.
public final class PatternFunctions {
    private PatternFunctions() {}

    public static void register(Registry registry) {
        for (String kind : List.of("text", "name")) {
            like(registry, kind);
        }
        registry.function("like_escape", (c, a) -> Like.withEscape(textAt(a, 0), textAt(a, 1)));
        registry.function(
                "similar_escape",
                (c, a) ->
                        a[0] == null
                                ? null
                                : SimilarPattern.regex(
                                        textAt(a, 0), a[1] == null ? "\\" : textAt(a, 1)));
        registry.function(
                "similar_to_escape_1", (c, a) -> SimilarPattern.regex(textAt(a, 0), "\\"));
        registry.function(
                "similar_to_escape_2", (c, a) -> SimilarPattern.regex(textAt(a, 0), textAt(a, 1)));
        matching(registry);
        replacing(registry);
        splitting(registry);
    }

    private static void like(Registry registry, String kind) {
        registry.function(kind + "like", (c, a) -> Like.matches(textAt(a, 0), textAt(a, 1)));
        registry.function(kind + "nlike", (c, a) -> !Like.matches(textAt(a, 0), textAt(a, 1)));
        registry.binding(kind + "iclike", signature -> likeIgnoringCase(signature, true));
        registry.binding(kind + "icnlike", signature -> likeIgnoringCase(signature, false));
        regex(registry, kind + "regexeq", "", true);
        regex(registry, kind + "regexne", "", false);
        regex(registry, kind + "icregexeq", "i", true);
        regex(registry, kind + "icregexne", "i", false);
    }

    private static Implementation likeIgnoringCase(Signature signature, boolean wanted) {
        if (signature.classes() != CharClasses.ASCII) {
            return (c, a) -> Like.matchesIgnoringCase(textAt(a, 0), textAt(a, 1)) == wanted;
        }
        return (c, a) ->
                Like.matches(
                                CaseMapping.asciiLower(textAt(a, 0)),
                                CaseMapping.asciiLower(textAt(a, 1)))
                        == wanted;
    }

    private static void regex(Registry registry, String name, String flags, boolean wanted) {
        registry.binding(
                name,
                signature -> {
                    PatternCache patterns = new PatternCache(signature);
                    return (c, a) -> patterns.of(textAt(a, 1), flags).isIn(textAt(a, 0)) == wanted;
                });
    }

    private static void matching(Registry registry) {
        ofPattern(registry, "regexp_match_no_flags", (p, a) -> match(p.of(textAt(a, 1), ""), a));
        ofPattern(
                registry,
                "regexp_match",
                (p, a) -> {
                    if (textAt(a, 2).indexOf('g') >= 0) {
                        throw FunctionErrors.invalidParameter(
                                        "regexp_match() does not support the \"global\" option")
                                .withHint("Use the regexp_matches function instead.");
                    }
                    return match(p.of(textAt(a, 1), textAt(a, 2)), a);
                });
        ofPattern(registry, "regexp_matches_no_flags", (p, a) -> matches(p, a, ""));
        ofPattern(registry, "regexp_matches", (p, a) -> matches(p, a, textAt(a, 2)));
        ofPattern(
                registry,
                "regexp_like_no_flags",
                (p, a) -> p.of(textAt(a, 1), "").isIn(textAt(a, 0)));
        ofPattern(
                registry,
                "regexp_like",
                (p, a) -> {
                    refuseGlobal("regexp_like", textAt(a, 2));
                    return p.of(textAt(a, 1), textAt(a, 2)).isIn(textAt(a, 0));
                });
        ofPattern(
                registry,
                "regexp_count_no_start",
                (p, a) -> count(p.of(textAt(a, 1), "").in(textAt(a, 0))));
        ofPattern(
                registry,
                "textregexsubstr",
                (p, a) -> firstGroup(p.of(textAt(a, 1), ""), textAt(a, 0)));
        ofPattern(
                registry,
                "substring(text,text,text)",
                (p, a) ->
                        firstGroup(
                                p.of(SimilarPattern.regex(textAt(a, 1), textAt(a, 2)), ""),
                                textAt(a, 0)));
    }

    static long count(Matches matches) {
        long count = 0;
        while (matches.find()) {
            count++;
        }
        return count;
    }

    private static @Nullable String firstGroup(Regex regex, String text) {
        Matches matches = regex.in(text);
        return matches.find() ? matches.group(matches.groupCount() > 0 ? 1 : 0) : null;
    }

    private static @Nullable Object match(Regex regex, @Nullable Object[] a) {
        Matches matches = regex.in(textAt(a, 0));
        return matches.find() ? groups(matches) : null;
    }

    /// The set of all matches with the flag `g`, else of the first.
    private static Object matches(PatternCache patterns, @Nullable Object[] a, String flags) {
        Matches matches = patterns.of(textAt(a, 1), flags).in(textAt(a, 0));
        List<SqlArray> rows = new ArrayList<>();
        while (matches.find()) {
            rows.add(groups(matches));
            ValueSize.checkElements(rows.size() * (3L + matches.groupCount()));
            if (flags.indexOf('g') < 0) {
                break;
            }
        }
        return rows.iterator();
    }

    /// What the groups matched, or the whole match of a pattern without groups.
    private static SqlArray groups(Matches matches) {
        int count = matches.groupCount();
        if (count == 0) {
            return SqlArray.of(SqlType.TEXT, new Object[] {matches.group(0)});
        }
        @Nullable Object[] groups = new Object[count];
        for (int i = 0; i < count; i++) {
            groups[i] = matches.group(i + 1);
        }
        return SqlArray.of(SqlType.TEXT, groups);
    }

    private static void replacing(Registry registry) {
        ofPattern(
                registry,
                "textregexreplace_noopt",
                (p, a) -> replace(p.of(textAt(a, 1), ""), a, 1, 1));
        ofPattern(
                registry,
                "textregexreplace",
                (p, a) -> {
                    String flags = textAt(a, 3);
                    if (!flags.isEmpty() && Character.isDigit(flags.charAt(0))) {
                        throw FunctionErrors.invalidParameter(
                                        "invalid regular expression option: \""
                                                + flags.charAt(0)
                                                + "\"")
                                .withHint(
                                        "If you meant to use regexp_replace() with a start"
                                                + " parameter, cast the fourth argument to integer"
                                                + " explicitly.");
                    }
                    int count = flags.indexOf('g') >= 0 ? 0 : 1;
                    return replace(p.of(textAt(a, 1), flags), a, 1, count);
                });
        ofPattern(
                registry,
                "textregexreplace_extended_no_n",
                (p, a) -> replace(p.of(textAt(a, 1), ""), a, intAt(a, 3), 1));
        ofPattern(
                registry,
                "textregexreplace_extended_no_flags",
                (p, a) -> replace(p.of(textAt(a, 1), ""), a, intAt(a, 3), intAt(a, 4)));
        ofPattern(
                registry,
                "textregexreplace_extended",
                (p, a) -> replace(p.of(textAt(a, 1), textAt(a, 5)), a, intAt(a, 3), intAt(a, 4)));
    }

    /// Replaces the `n`-th match from a position on, or all of them where `n` is 0.
    private static String replace(Regex regex, @Nullable Object[] a, int start, int n) {
        if (start < 1) {
            throw positive("start", start);
        }
        if (n < 0) {
            throw positive("n", n);
        }
        String text = textAt(a, 0);
        if (start > TextFunctions.length(text) + 1) {
            return text;
        }
        int from = text.offsetByCodePoints(0, start - 1);
        Matches matches = regex.in(text, from);
        StringBuilder out = new StringBuilder();
        int end = 0;
        int seen = 0;
        boolean found = matches.find();
        while (found) {
            seen++;
            if (n == 0 || seen == n) {
                out.append(text, /* start= */ end, /* end= */ matches.start(0));
                appendReplacement(out, textAt(a, 2), matches);
                ValueSize.check(out.length());
                end = matches.end(0);
                if (n != 0) {
                    break;
                }
            }
            found = matches.find();
        }
        return out.append(text, end, text.length()).toString();
    }

    private static QuorateException positive(String name, int value) {
        return FunctionErrors.invalidParameter(
                "invalid value for parameter \"" + name + "\": " + value);
    }

    /// `\1` to `\9` for the groups, `\&` for the whole match.
    private static void appendReplacement(StringBuilder out, String replacement, Matches matches) {
        for (int i = 0; i < replacement.length(); i++) {
            char c = replacement.charAt(i);
            if (c != '\\' || i + 1 == replacement.length()) {
                out.append(c);
                continue;
            }
            char next = replacement.charAt(++i);
            if (next == '&') {
                out.append(matches.group(0));
            } else if (next >= '1' && next <= '9') {
                int group = next - '0';
                String matched = group <= matches.groupCount() ? matches.group(group) : null;
                out.append(matched == null ? "" : matched);
            } else if (next == '\\') {
                out.append('\\');
            } else {
                out.append('\\').append(next);
            }
        }
    }

    private static void splitting(Registry registry) {
        ofPattern(
                registry,
                "regexp_split_to_array_no_flags",
                (p, a) -> SqlArray.of(SqlType.TEXT, split(p.of(textAt(a, 1), ""), a)));
        ofPattern(
                registry,
                "regexp_split_to_array",
                (p, a) -> {
                    refuseGlobal("regexp_split_to_array", textAt(a, 2));
                    return SqlArray.of(SqlType.TEXT, split(p.of(textAt(a, 1), textAt(a, 2)), a));
                });
        ofPattern(
                registry,
                "regexp_split_to_table_no_flags",
                (p, a) -> split(p.of(textAt(a, 1), ""), a).iterator());
        ofPattern(
                registry,
                "regexp_split_to_table",
                (p, a) -> {
                    refuseGlobal("regexp_split_to_table", textAt(a, 2));
                    return split(p.of(textAt(a, 1), textAt(a, 2)), a).iterator();
                });
    }

    private static void refuseGlobal(String function, String flags) {
        if (flags.indexOf('g') >= 0) {
            throw FunctionErrors.invalidParameter(
                    function + "() does not support the \"global\" option");
        }
    }

    /// An empty match at either end or right after another match splits nothing.
    private static List<String> split(Regex regex, @Nullable Object[] a) {
        String text = textAt(a, 0);
        Matches matches = regex.in(text);
        List<String> parts = new ArrayList<>();
        int end = 0;
        while (matches.find()) {
            boolean empty = matches.start(0) == matches.end(0);
            if (empty && (matches.start(0) == end || matches.start(0) == text.length())) {
                continue;
            }
            parts.add(text.substring(end, matches.start(0)));
            ValueSize.checkElements(parts.size());
            end = matches.end(0);
        }
        parts.add(text.substring(end));
        return parts;
    }

    @FunctionalInterface
    interface PatternCall {
        @Nullable Object call(PatternCache patterns, @Nullable Object[] arguments);
    }

    static void ofPattern(Registry registry, String name, PatternCall call) {
        registry.binding(
                name,
                signature -> {
                    PatternCache patterns = new PatternCache(signature);
                    return (c, a) -> call.call(patterns, a);
                });
    }
}
