package io.quorate.server.migrate;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The statements that `pg_dump` or `pg_dumpall` wrote, without comments and psql's commands. Those programs write keywords
/// in upper case, and quote any name that has upper case.
record Dump(List<String> statements) {
    /// A name as they write it.
    static final String NAME = "(?:(?:\"[^\"]*+\")++|[a-z0-9_$]++)";

    /// The start of a statement about the dumped database itself.
    static final Pattern ON_DATABASE =
            Pattern.compile(
                    "(?:CREATE|ALTER|ALTER ROLE (?<role>%1$s) IN|(?:COMMENT|(?:GRANT|REVOKE) [A-Z, ]+|SECURITY LABEL FOR %1$s) ON) DATABASE (?<name>%1$s)"
                            .formatted(NAME));

    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?:--|\\\\)[^\n]*+|'[^']*+'|\"[^\"]*+\"|(\\$(?:[A-Za-z_]\\w*+)?\\$).*?\\1|BEGIN ATOMIC|\\w[\\w$]*+|\\S",
                    Pattern.DOTALL);

    private static final Pattern UNVALIDATED_CHECK =
            Pattern.compile(
                    "ALTER (?:TABLE(?: ONLY)?|(DOMAIN)) (%1$s\\.%1$s)\\s+ADD CONSTRAINT (%1$s) (?:CHECK|NOT NULL) .* NOT VALID"
                            .formatted(NAME),
                    Pattern.DOTALL);

    private static final Pattern SCRAM_KEYS =
            Pattern.compile("( PASSWORD 'SCRAM-SHA-256\\$[^$']+\\$)[^:']+:[^']+");

    private static final int SUMMARY_CHARACTERS_MAX = 120;

    static Dump parse(String script) {
        List<String> statements = new ArrayList<>();
        Matcher tokens = TOKEN.matcher(script);
        int start = -1;
        int depth = 0;
        while (tokens.find()) {
            String token = tokens.group();
            if (token.startsWith("--") || token.startsWith("\\")) {
                continue;
            }
            start = start < 0 ? tokens.start() : start;
            depth +=
                    switch (token) {
                        case "(", "CASE", "BEGIN ATOMIC" -> 1;
                        case ")", "END" -> -1;
                        default -> 0;
                    };
            if (depth == 0 && token.equals(";")) {
                statements.add(script.substring(start, tokens.start()));
                start = -1;
            }
        }
        if (start >= 0) {
            throw new IllegalStateException(
                    "the dump ends inside " + summary(script.substring(start)));
        }
        return new Dump(List.copyOf(statements));
    }

    /// The statements that must follow the rows: NOT VALID checks, which old rows may violate, and their comments.
    List<String> afterRows() {
        List<String> late = new ArrayList<>();
        for (String statement : statements) {
            Matcher check = UNVALIDATED_CHECK.matcher(statement);
            if (check.matches()) {
                String comment =
                        "COMMENT ON CONSTRAINT %s ON %s%s IS "
                                .formatted(
                                        check.group(3),
                                        check.group(1) == null ? "" : "DOMAIN ",
                                        check.group(2));
                late.add(statement);
                statements.stream().filter(each -> each.startsWith(comment)).forEach(late::add);
            }
        }
        return late;
    }

    /// Replaces the keys of SCRAM verifiers by zeros, which no password matches.
    Dump withoutScramKeys() {
        String zeros = Base64.getEncoder().encodeToString(new byte[32]);
        return new Dump(
                statements.stream()
                        .map(each ->
                                SCRAM_KEYS.matcher(each).replaceAll("$1" + zeros + ":" + zeros))
                        .toList());
    }

    /// Leaves out the settings and privileges of the database, which operators change to stop its writers.
    String digest() {
        Checksum checksum = new Checksum();
        statements.stream()
                .filter(each ->
                        !each.startsWith("SET ")
                                && !each.startsWith("SELECT ")
                                && !ON_DATABASE.matcher(each).lookingAt())
                .forEach(each ->
                        checksum.add(
                                (each.replace('\n', ' ') + "\n").getBytes(StandardCharsets.UTF_8)));
        return checksum.total().hash();
    }

    /// The start of a statement, up to its first string, which may be a password.
    static String summary(String statement) {
        int end =
                TOKEN.matcher(statement)
                        .results()
                        .filter(token ->
                                token.start() > SUMMARY_CHARACTERS_MAX
                                        || token.group().startsWith("'")
                                        || token.group(1) != null)
                        .mapToInt(MatchResult::start)
                        .findFirst()
                        .orElse(statement.length());
        return statement.substring(0, end).strip().replaceAll("\\s+", " ")
                + (end < statement.length() ? " ..." : "");
    }

    static String unquoted(String name) {
        return name.startsWith("\"")
                ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
                : name;
    }

    @Override
    public String toString() {
        return statements.size() + " statements";
    }
}
