package io.quorate.server.migrate.side;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The statements that `pg_dump` or `pg_dumpall` wrote, without comments and psql's commands. Those programs write keywords
/// in upper case, and quote any name that has upper case.
///
/// @param volatilities what the statements lack. No digest covers it
public record Dump(List<String> statements, ExtensionVolatilities volatilities) {
    /// A name as they write it.
    public static final String NAME = "(?:(?:\"[^\"]*+\")++|[a-z0-9_$]++)";

    /// The start of a statement about the dumped database itself.
    public static final Pattern ON_DATABASE =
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

    private static final Pattern TRIGGER_STATE =
            Pattern.compile(
                    "ALTER TABLE (?:ONLY )?%1$s\\.%1$s (?:DISABLE|ENABLE( ALWAYS| REPLICA)?) TRIGGER (%1$s)"
                            .formatted(NAME));

    /// A name that is no part of a keyword, with its schema if it has one.
    private static final Pattern SUBJECT =
            Pattern.compile("(?<!\\w)%1$s(\\.%1$s)?".formatted(NAME));

    private static final Pattern MIGRATION_RECORD =
            Pattern.compile("ALTER DATABASE %s SET \"?quorate_migrate\\.".formatted(NAME));

    private static final Pattern SCRAM_KEYS =
            Pattern.compile("( PASSWORD 'SCRAM-SHA-256\\$[^$']+\\$)[^:']+:[^']+");

    private static final Pattern PASSWORD = Pattern.compile("(?i)(password\"? )(?:'[^']*+')++");

    private static final int SUMMARY_CHARACTERS_MAX = 120;

    public Dump(List<String> statements) {
        this(statements, ExtensionVolatilities.NONE);
    }

    public static Dump parse(String script) {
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

    /// The statements that must follow the rows: NOT VALID checks, which old rows may violate, with their comments, and the
    /// states of triggers that would fire for streamed rows.
    public List<String> afterRows() {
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
        List<Matcher> states =
                statements.stream().map(TRIGGER_STATE::matcher).filter(Matcher::matches).toList();
        // The statement for a partition must still follow that for its parent.
        Set<String> firing =
                states.stream()
                        .filter(state -> state.group(1) != null)
                        .map(state -> state.group(2))
                        .collect(Collectors.toSet());
        states.stream()
                .filter(state -> firing.contains(state.group(2)))
                .forEach(state -> late.add(state.group()));
        return late;
    }

    /// Replaces the keys of SCRAM verifiers by zeros, which no password matches.
    public Dump withoutScramKeys() {
        String zeros = Base64.getEncoder().encodeToString(new byte[32]);
        return new Dump(
                statements.stream()
                        .map(each ->
                                SCRAM_KEYS.matcher(each).replaceAll("$1" + zeros + ":" + zeros))
                        .toList());
    }

    /// Leaves out the settings and privileges of the database, which operators change to stop its writers.
    public List<String> definitions() {
        return statements.stream()
                .filter(each ->
                        !each.startsWith("SET ")
                                && !each.startsWith("SELECT ")
                                && !ON_DATABASE.matcher(each).lookingAt())
                .toList();
    }

    public String digest() {
        return Checksum.of(definitions());
    }

    /// The settings and privileges of the database, as for one of another name.
    public List<String> databaseProperties(String database) {
        return statements.stream()
                .filter(each ->
                        ON_DATABASE.matcher(each).lookingAt()
                                && !each.startsWith("CREATE ")
                                && !isMigrationRecord(each))
                .map(each -> renamed(each, database))
                .toList();
    }

    public static boolean createsExtension(String statement) {
        return statement.startsWith("CREATE EXTENSION ");
    }

    /// Whether a statement sets a [DatabaseSetting] of the migration that made the dumped database.
    public static boolean isMigrationRecord(String statement) {
        return MIGRATION_RECORD.matcher(statement).lookingAt();
    }

    public static String renamed(String statement, String database) {
        Matcher subject = ON_DATABASE.matcher(statement);
        return subject.lookingAt()
                ? statement.substring(0, subject.start("name"))
                        + SqlClient.identifier(database)
                        + statement.substring(subject.end())
                : statement;
    }

    /// The object that a statement is about: its first name with a schema, or else its first name. So an index, a trigger or a grant
    /// counts as a part of its table.
    public static String subject(String statement) {
        String start = summary(statement);
        List<MatchResult> names = SUBJECT.matcher(start).results().toList();
        return Stream.concat(names.stream().filter(name -> name.group(1) != null), names.stream())
                .map(MatchResult::group)
                .findFirst()
                .orElse(start);
    }

    /// The start of a statement, up to its first string, which may be a password.
    public static String summary(String statement) {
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

    /// Empties the password of a role or a user mapping.
    public static String withoutPasswords(String statement) {
        return PASSWORD.matcher(statement).replaceAll("$1''");
    }

    public static String unquoted(String name) {
        return name.startsWith("\"")
                ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
                : name;
    }

    @Override
    public String toString() {
        return statements.size() + " statements";
    }
}
