package io.quorate.sql.compare.text;

import io.quorate.sql.compare.Chance;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Generates calls with regular expressions, SIMILAR TO and LIKE patterns, and JSON paths. The alphabets are small so
/// that most patterns match, and in several ways.
final class Patterns {
    /// Longer ones can take PostgreSQL minutes.
    private static final int PATTERN_LENGTH_MAX = 80;

    private final Chance chance;
    private int closedGroups;
    private int groups;

    Patterns(long seed, long number) {
        chance = new Chance(seed, number);
    }

    String regexCall() {
        String pattern;
        do {
            groups = 0;
            closedGroups = 0;
            pattern = choice(3);
        } while (pattern.length() > PATTERN_LENGTH_MAX);
        // With back references PostgreSQL may overlook an empty match at the end of the text.
        pattern = literal(pattern.matches(".*\\\\\\d.*") ? "(?!\\Z)(?:" + pattern + ")" : pattern);
        String flags = literal(chance.oneOf("", "", "", "", "i", "n", "p", "w", "x"));
        String text = literal(text());
        return switch (chance.below(8)) {
            case 0 -> "regexp_like(%s, %s, %s)".formatted(text, pattern, flags);
            case 1 -> "regexp_split_to_array(%s, %s, %s)".formatted(text, pattern, flags);
            case 2 ->
                    "regexp_instr(%s, %s, 2, 1, 1, %s, %d)"
                            .formatted(text, pattern, flags, chance.below(3));
            case 3, 4 ->
                    "regexp_replace(%s, %s, '<\\&:\\1:\\2:\\3>', 1, 0, %s)"
                            .formatted(text, pattern, flags);
            default -> "regexp_matches(%s, %s, 'g' || %s)".formatted(text, pattern, flags);
        };
    }

    /// Mostly invalid patterns, in each of the three syntaxes.
    String scrambledCall() {
        String pattern =
                chance.oneOf("", "", "(?b)", "(?e)", "(?x)")
                        + join(
                                6,
                                "a",
                                "b",
                                "(",
                                ")",
                                "\\(",
                                "\\)",
                                "[",
                                "]",
                                "[^",
                                "-",
                                "^",
                                "$",
                                "*",
                                "?",
                                "|",
                                ".",
                                "{1",
                                ",",
                                "}",
                                "\\{1",
                                "\\}",
                                "\\",
                                "\\1",
                                " ",
                                "#",
                                "[:alpha:]",
                                "[.hyphen.]",
                                "[=a=]",
                                "\\141",
                                "\\x61",
                                "\\<");
        String text = join(6, "a", "a", "b", "(", ")", "-", "*", "^", "$", "]", "|", "{", "\\");
        return "regexp_match(%s, %s)".formatted(literal(text), literal(pattern));
    }

    String wildcardCall() {
        String text = literal(join(6, "a", "a", "b", "%", "😀", "A"));
        if (chance.in100(30)) {
            return "%s %s %s"
                    .formatted(
                            text,
                            chance.oneOf("LIKE", "ILIKE"),
                            literal(join(5, "a", "b", "%", "%", "_", "\\%", "😀")));
        }
        String pattern = similar() + "#\"" + similar() + chance.oneOf("", "#\"") + similar();
        return "substring(%s SIMILAR %s ESCAPE '#')".formatted(text, literal(pattern));
    }

    String pathCall() {
        return "jsonb_path_%s(%s, %s, '{\"x\": [\"a\"]}', %b)"
                .formatted(
                        chance.oneOf(
                                "query_array", "query_array", "query_first", "exists", "match"),
                        literal(json(3)),
                        literal(
                                chance.oneOf("", "strict ")
                                        + (chance.in100(15) ? condition("$", 2) : path("$", 2))),
                        chance.in100(50));
    }

    private String choice(int depth) {
        StringBuilder pattern = new StringBuilder();
        do {
            pattern.append(pattern.isEmpty() ? "" : "|");
            for (int i = chance.below(3); i >= 0; i--) {
                pattern.append(term(depth));
            }
        } while (chance.in100(25));
        return pattern.toString();
    }

    private String term(int depth) {
        if (chance.in100(8)) {
            return chance.oneOf(
                    "^",
                    "$",
                    "\\y",
                    "\\Y",
                    "\\m",
                    "\\M",
                    "\\A",
                    "\\Z",
                    "(?=a)",
                    "(?!b|ab)",
                    "(?<=a+)",
                    "(?<!^|b)",
                    "(?=.(?<!b))");
        }
        String atom = atom(depth);
        return chance.in100(50)
                ? atom
                : atom
                        + chance.oneOf("*", "*", "+", "?", "{2}", "{0,2}", "{1,3}", "{2,}", "{1,1}")
                        + (chance.in100(25) ? "?" : "");
    }

    private String atom(int depth) {
        if (depth > 0 && chance.in100(35)) {
            if (chance.in100(25)) {
                return "(?:" + choice(depth - 1) + ")";
            }
            int number = ++groups;
            String group = "(" + choice(depth - 1) + chance.oneOf("", "", "", "", "|") + ")";
            closedGroups = number;
            return group;
        }
        if (closedGroups > 0 && chance.in100(4)) {
            return "\\" + closedGroups;
        }
        return chance.oneOf(
                "a",
                "a",
                "a",
                "b",
                "b",
                ".",
                ".",
                "[ab]",
                "[^a]",
                "\\w",
                "\\W",
                "\\s",
                "😀",
                "[A-Z]",
                "[[:alpha:]]");
    }

    private String text() {
        return join(12, "a", "a", "a", "a", "b", "b", "b", "A", " ", "\n", "😀");
    }

    private String similar() {
        return join(
                2,
                "a",
                "b",
                "%",
                "%",
                "_",
                "a*",
                "(a|ab)",
                "(b|a)+",
                "[%a]",
                "[]%]",
                "[^]a]",
                "[[:alpha:]%]",
                "#%",
                "a{1,2}");
    }

    private String path(String start, int depth) {
        StringBuilder path = new StringBuilder(chance.in100(8) ? "-" : "").append(start);
        for (int i = chance.below(4); i > 0; i--) {
            path.append(
                    depth > 0 && chance.in100(20)
                            ? " ? (" + condition("@", depth - 1) + ")"
                            : chance.oneOf(
                                    ".a",
                                    ".a",
                                    ".b",
                                    ".*",
                                    "[*]",
                                    "[*]",
                                    "[0]",
                                    "[last]",
                                    "[1, 0 to last - 1]",
                                    ".**",
                                    ".**{1}",
                                    ".**{last}",
                                    ".size()",
                                    ".type()",
                                    ".abs()",
                                    ".double()"));
        }
        return path + (chance.in100(8) ? chance.oneOf(" + 1", " / 0") : "");
    }

    private String condition(String start, int depth) {
        String operand = path(start, depth);
        return switch (chance.below(6)) {
            case 0 -> "exists (" + operand + ")";
            case 1 -> operand + " starts with " + chance.oneOf("\"a\"", "$x");
            case 2 ->
                    operand
                            + " like_regex "
                            + chance.oneOf("\"^b\"", "\"A.b\"", "\"a$\"", "\"\\\\yb\"")
                            + chance.oneOf("", " flag \"i\"", " flag \"m\"", " flag \"is\"");
            case 3 -> "(" + operand + " > 0) is unknown";
            default -> operand + chance.oneOf(" == 1", " != null", " < 2", " == $x");
        };
    }

    private String json(int depth) {
        if (depth == 0 || chance.in100(20)) {
            return chance.oneOf("1", "-2.5", "null", "true", "\"a\\nb\"", "\"3\"", "[]", "{}");
        }
        return chance.in100(50)
                ? "[%s, %s]".formatted(json(depth - 1), json(depth - 1))
                : "{\"a\": %s, \"%s\": %s}"
                        .formatted(json(depth - 1), chance.oneOf("b", "c"), json(depth - 1));
    }

    private String join(int countMax, String... pieces) {
        return IntStream.range(0, chance.below(countMax + 1))
                .mapToObj(_ -> chance.oneOf(pieces))
                .collect(Collectors.joining());
    }

    private static String literal(String text) {
        return "'" + text + "'";
    }
}
