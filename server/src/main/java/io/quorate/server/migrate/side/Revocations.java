package io.quorate.server.migrate.side;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Recognizes the differences between two dumps that a REVOKE in the source explains.
public final class Revocations {
    private static final Pattern STATEMENT =
            Pattern.compile(
                    ("(?<defaults>ALTER DEFAULT PRIVILEGES FOR ROLE %1$s (?:IN SCHEMA %1$s )?)?(?<verb>GRANT|REVOKE) "
                                    + "(?<rights>(?:(?! ON )(?:%1$s|.))++) ON (?<object>.+) (?:TO|FROM) (?<role>PUBLIC|%1$s)(?<option> WITH GRANT OPTION)?")
                            .formatted(Dump.NAME));

    /// A privilege, with its column if it has one.
    private static final Pattern RIGHT = Pattern.compile("[A-Z]+(\\(%s\\))?".formatted(Dump.NAME));

    private Revocations() {}

    /// Returns those of the statements that leave the source with no privilege that the target lacks.
    ///
    /// @param missing the statements that only the source has
    /// @param extra the statements that only the target has
    public static Set<String> among(Set<String> missing, Set<String> extra) {
        Set<String> explained = new HashSet<>();
        Map<String, Set<String>> inTarget = new HashMap<>();
        // A dump revokes only default privileges, which the target then still has.
        for (List<Matcher> statements : List.of(parse(extra, "GRANT"), parse(missing, "REVOKE"))) {
            for (Matcher statement : statements) {
                explained.add(statement.group());
                Set<String> rights =
                        inTarget.computeIfAbsent(holderOf(statement), _ -> new HashSet<>());
                for (MatchResult right : rightsOf(statement)) {
                    rights.add(right.group());
                    rights.add(right.group() + optionOf(statement));
                }
            }
        }
        // A partial REVOKE leaves a shorter GRANT.
        for (Matcher grant : parse(missing, "GRANT")) {
            Set<String> held = inTarget.getOrDefault(holderOf(grant), Set.of());
            if (rightsOf(grant).stream()
                    .map(right -> right.group() + optionOf(grant))
                    .allMatch(right ->
                            held.contains(right)
                                    || held.contains(right.replaceFirst("[A-Z]+", "ALL")))) {
                explained.add(grant.group());
            }
        }
        return explained;
    }

    private static List<Matcher> parse(Set<String> statements, String verb) {
        return statements.stream()
                .map(STATEMENT::matcher)
                .filter(each -> each.matches() && each.group("verb").equals(verb))
                .toList();
    }

    private static String holderOf(Matcher statement) {
        return statement.group("defaults")
                + statement.group("object")
                + " "
                + statement.group("role");
    }

    private static List<MatchResult> rightsOf(Matcher statement) {
        return RIGHT.matcher(statement.group("rights")).results().toList();
    }

    private static String optionOf(Matcher statement) {
        return statement.group("option") == null ? "" : "*";
    }
}
