package io.quorate.server.migrate;

import io.quorate.server.migrate.consent.Difference;
import io.quorate.server.migrate.side.Baseline;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.Revocations;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Finds the differences between schemas that are [tolerable][Difference#isTolerable]: what the operator has added or rewritten in
/// the target, and statements that affect no result. A change of the source that the target has not followed is not among them,
/// except for a REVOKE, by which operators shut the application out.
///
/// @param copied has the statements that the target had after `start`
record SchemaTolerance(Baseline copied, boolean isSourceChanged, boolean skipsRefused) {
    private static final Pattern WITHOUT_EFFECT =
            Pattern.compile("(?:CREATE|ALTER) (?:INDEX|STATISTICS) |COMMENT ON ");

    private static final Pattern ROW_RULE =
            Pattern.compile(
                    "CREATE (?:(?:CONSTRAINT )?TRIGGER|UNIQUE INDEX|POLICY) |ALTER TABLE (?:ONLY )?%1$s\\.%1$s\\s+ADD CONSTRAINT "
                            .formatted(Dump.NAME));

    private static final Pattern RELATION =
            Pattern.compile("CREATE (?:UNLOGGED )?(?:TABLE|SEQUENCE|MATERIALIZED VIEW) ");

    /// Follows the part of a statement that says what it defines. A routine's parameters belong to that part.
    private static final Pattern BODY =
            Pattern.compile(" \\(| AS\\s| OWNER TO | SET DEFAULT |\\sRETURNS |\\sLANGUAGE ");

    /// The name of a column or check in CREATE TABLE.
    private static final Pattern COLUMN =
            Pattern.compile("(?m)^ {4}((?:CONSTRAINT )?%s) ".formatted(Dump.NAME));

    /// Whether a statement affects neither results nor access.
    static boolean isWithoutEffect(String statement) {
        return WITHOUT_EFFECT.matcher(statement).lookingAt();
    }

    /// Whether a statement adds a trigger, constraint, unique index or policy to a table, and so can
    /// do the work of a part that Quorate refuses.
    static boolean canReplacePart(String statement) {
        return ROW_RULE.matcher(statement).lookingAt();
    }

    /// Returns those of the statements that are tolerable.
    ///
    /// @param missing the statements that only the source has
    /// @param extra those that only the target has
    Set<String> among(Set<String> missing, Set<String> extra) {
        Set<String> tolerable = new HashSet<>();
        if (isSourceChanged) {
            tolerable.addAll(Revocations.among(missing, extra));
        }
        Map<String, String> byHead = new HashMap<>();
        for (String statement : extra) {
            byHead.put(headOf(statement), statement);
            if (!copied.has(statement) || isWithoutEffect(statement)) {
                tolerable.add(statement);
            }
        }
        Set<String> leftBehind = new HashSet<>();
        for (String statement : missing) {
            String other = byHead.get(headOf(statement));
            if (other == null && skipsRefused && RELATION.matcher(statement).lookingAt()) {
                leftBehind.add(Dump.subject(statement));
            }
            if (isWithoutEffect(statement)
                    || leftBehind.contains(Dump.subject(statement))
                    || (other != null && !copied.has(other) && keepsColumns(statement, other))) {
                tolerable.add(statement);
            }
        }
        return tolerable;
    }

    /// A further column of the target may be one that a changed source has dropped.
    private boolean keepsColumns(String source, String target) {
        if (!source.matches("(?s)CREATE (?:UNLOGGED )?TABLE .*")) {
            return true;
        }
        return isSourceChanged
                ? columnsOf(target).equals(columnsOf(source))
                : columnsOf(target).containsAll(columnsOf(source));
    }

    private static Set<String> columnsOf(String table) {
        return COLUMN.matcher(table)
                .results()
                .map(column -> column.group(1))
                .collect(Collectors.toSet());
    }

    private static String headOf(String statement) {
        return BODY.split(statement, 2)[0];
    }
}
