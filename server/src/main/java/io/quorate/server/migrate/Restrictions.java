package io.quorate.server.migrate;

import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Recognizes the refused statements of a dump that may limit access to something that is moved.
final class Restrictions {
    private static final String QUALIFIED = "(?<name>%1$s(?:\\.%1$s)?)".formatted(Dump.NAME);

    private static final Pattern CREATION = pattern("CREATE (?:[A-Z]+ )+%2$s");

    /// A role's password, comment and ordinary settings limit nothing.
    private static final Pattern GENERAL =
            pattern(
                    "CREATE (?:ROLE|EVENT TRIGGER) |GRANT %1$s TO |ALTER ROLE %1$s WITH |SECURITY LABEL "
                            + "|ALTER (?:ROLE %1$s )?(?:IN )?(?:DATABASE %1$s )?SET \"?(?:role|session_authorization)\\b"
                            + "|ALTER DEFAULT PRIVILEGES FOR ROLE %1$s REVOKE ");

    private static final Pattern POLICY = pattern("CREATE POLICY %1$s ON %2$s AS RESTRICTIVE\\b");
    private static final Pattern ROW_SECURITY =
            pattern("ALTER TABLE (?:ONLY )?%2$s (?:ENABLE|FORCE) ROW LEVEL ");
    private static final Pattern TRIGGER_OR_RULE =
            pattern(
                    "CREATE (?:(?:CONSTRAINT )?TRIGGER (?:(?! ON )(?:%1$s|.))++ ON|RULE %1$s AS\\s+ON [A-Z]+ TO) %2$s");
    private static final Pattern REVOKE =
            pattern("REVOKE (?:(?! ON )(?:%1$s|.))++ ON (?:[A-Z]+ )+%2$s");

    /// The SQLSTATEs of an unknown relation and an unknown routine.
    private static final Set<String> UNDEFINED = Set.of("42P01", "42883");

    /// The names in refused CREATE statements.
    private final Set<String> leftBehind = new HashSet<>();

    private static Pattern pattern(String format) {
        return Pattern.compile(format.formatted(Dump.NAME, QUALIFIED));
    }

    /// Takes the refused statements in the order of the dump, and tells whether this one is a restriction.
    boolean noteRefused(String statement, SQLException failure, SqlClient target)
            throws SQLException {
        for (Pattern onTable : List.of(POLICY, ROW_SECURITY, TRIGGER_OR_RULE)) {
            Matcher table = onTable.matcher(statement);
            if (table.lookingAt()) {
                return target.hasRelation(table.group("name"));
            }
        }
        Matcher revoke = REVOKE.matcher(statement);
        if (revoke.lookingAt()) {
            String name = revoke.group("name");
            // An extension's view, such as pg_stat_statements, is a system view here.
            String builtIn = name.replaceFirst("^" + Dump.NAME + "\\.", "pg_catalog.");
            return !leftBehind.contains(name)
                    && (!UNDEFINED.contains(failure.getSQLState()) || target.hasRelation(builtIn));
        }
        Matcher creation = CREATION.matcher(statement);
        if (creation.lookingAt()) {
            leftBehind.add(creation.group("name"));
        }
        return GENERAL.matcher(statement).lookingAt();
    }
}
