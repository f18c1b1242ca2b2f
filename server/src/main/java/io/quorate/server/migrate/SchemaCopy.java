package io.quorate.server.migrate;

import io.quorate.server.migrate.Findings.Kind;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.OlderLocales;
import io.quorate.server.migrate.side.PresentedVersion;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.Target;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Replays the source's roles and schema, in the scratch cluster of a check as in the target.
final class SchemaCopy {
    /// The start of a statement that changes a role or makes it a member.
    private static final Pattern ON_ROLE =
            Pattern.compile(
                    "(?:(?:CREATE|ALTER|COMMENT ON) ROLE|GRANT %1$s TO) (?<role>%1$s)"
                            .formatted(Dump.NAME));

    private static final Pattern WITH_PASSWORD =
            Pattern.compile(
                    "(ALTER ROLE %s)( WITH [A-Z0-9 -]+)( PASSWORD '[^']*')(.*)"
                            .formatted(Dump.NAME));
    private static final String KEPT_ROLE =
            "the role exists in the target, and keeps its password, attributes, settings and memberships";
    private static final Pattern PARAMETER_GRANT = Pattern.compile("GRANT [A-Z, ]+ ON PARAMETER ");
    private static final int STATEMENTS_PER_REPORT = 500;

    private final Target target;
    private final Findings findings;
    private final Consumer<String> out;

    SchemaCopy(Target target, Findings findings, Consumer<String> out) {
        this.target = target;
        this.findings = findings;
        this.out = out;
    }

    /// Creates the missing roles, in one transaction: a role that exists is complete, and is never altered.
    ///
    /// @param commits is asked once the findings about the roles are recorded
    void roles(Dump roles, BooleanSupplier commits) throws SQLException {
        try (SqlClient client = target.connect()) {
            Set<String> existing = Set.copyOf(client.column("SELECT rolname FROM pg_roles"));
            client.execute("BEGIN");
            for (String statement :
                    roles.statements().stream().flatMap(SchemaCopy::withPasswordApart).toList()) {
                Matcher subject = ON_ROLE.matcher(statement);
                if (subject.lookingAt()
                        && existing.contains(Dump.unquoted(subject.group("role")))) {
                    findings.add(Kind.NOTE, KEPT_ROLE, subject.group("role"));
                } else if (PARAMETER_GRANT.matcher(statement).lookingAt()) {
                    findings.add(
                            Kind.NOTE,
                            "Quorate has no privileges on settings, so this is not moved",
                            Dump.summary(statement));
                } else {
                    client.execute("SAVEPOINT attempt");
                    client.execute(
                            findings.attempt(client, statement, statement)
                                    ? "RELEASE attempt"
                                    : "ROLLBACK TO attempt; RELEASE attempt");
                }
            }
            client.execute(commits.getAsBoolean() ? "COMMIT" : "ROLLBACK");
        }
    }

    /// A refused password must not cost a role its attributes.
    private static Stream<String> withPasswordApart(String statement) {
        Matcher parts = WITH_PASSWORD.matcher(statement);
        return parts.matches()
                ? Stream.of(parts.replaceFirst("$1$2$4"), parts.replaceFirst("$1$3"))
                : Stream.of(statement);
    }

    /// Creates the dumped database with the version of PostgreSQL that suits its source.
    void database(Dump schema, String name, Source source) throws SQLException, IOException {
        OlderLocales older;
        int values;
        try (SqlClient from = source.connect()) {
            older = OlderLocales.of(from);
            values = PresentedVersion.valuesOf(from);
        }
        schema.statements().stream()
                .filter(older::replacesProvider)
                .forEach(each ->
                        findings.add(
                                Kind.NOTE,
                                "ICU's order replaces that of Windows, so punctuation may sort differently",
                                Dump.summary(each)));
        database(
                older.keptIn(schema),
                name,
                PresentedVersion.choose(
                        source, note -> findings.add(Kind.NOTE, note, source.database())),
                values);
    }

    /// A cluster refuses an option until all its nodes know it, and then stays with the default.
    private void setVersion(
            SqlClient client, String database, String option, int major, String verb)
            throws SQLException {
        client.execute("BEGIN");
        SQLException refusal =
                client.attempt(
                        "ALTER DATABASE "
                                + SqlClient.identifier(database)
                                + " "
                                + option
                                + " "
                                + major);
        client.execute("COMMIT");
        if (refusal != null && major != PresentedVersion.DEFAULT) {
            findings.add(
                    Kind.NOTE,
                    "the target " + verb + " PostgreSQL 15",
                    SqlClient.messageOf(refusal));
        }
    }

    /// Creates the dumped database under the given name, in UTF-8, without the statements of [Dump#afterRows].
    ///
    /// @param values the version of PostgreSQL whose values the database is to compute
    void database(Dump schema, String name, int postgresVersion, int values) throws SQLException {
        Set<String> late = Set.copyOf(schema.afterRows());
        List<String> statements =
                schema.statements().stream()
                        .dropWhile(each -> !each.startsWith("CREATE DATABASE "))
                        .filter(each -> !late.contains(each))
                        .filter(each -> !Dump.isMigrationRecord(each))
                        .filter(each -> !each.startsWith("SET client_min_messages "))
                        .toList();
        try (SqlClient client = target.connect()) {
            String creation =
                    Dump.renamed(statements.getFirst(), name)
                            .replaceFirst(" ENCODING = '\\w+'", " ENCODING = 'UTF8'");
            if (!findings.attempt(client, creation, statements.getFirst())) {
                client.execute(
                        "CREATE DATABASE " + SqlClient.identifier(name) + " TEMPLATE template0");
            }
            // Also for the default version, since the target's template may have another.
            setVersion(client, name, "POSTGRES_VERSION", postgresVersion, "reports");
            setVersion(client, name, "POSTGRES_VALUES", values, "computes the values of");
        }
        try (SqlClient client = target.connect(name)) {
            client.allowViews();
            String user = client.value("SELECT session_user");
            for (int i = 1; i < statements.size(); i++) {
                Matcher setting = Dump.ON_DATABASE.matcher(statements.get(i));
                String role = setting.lookingAt() ? setting.group("role") : null;
                if (role != null && Dump.unquoted(role).equals(user)) {
                    findings.add(Kind.NOTE, KEPT_ROLE, role);
                } else {
                    findings.attempt(
                            client, Dump.renamed(statements.get(i), name), statements.get(i));
                }
                if (Dump.createsExtension(statements.get(i))) {
                    alterFunctions(schema, client);
                }
                if (i % STATEMENTS_PER_REPORT == 0) {
                    out.accept("Schema: %d of %d statements".formatted(i, statements.size()));
                }
            }
        }
    }

    /// Gives the installed extensions' functions the volatility that they have in the source. A
    /// refusal is only a note, since the objects that need the change are refused themselves.
    private void alterFunctions(Dump schema, SqlClient client) throws SQLException {
        for (String statement : schema.volatilities().changesFor(client)) {
            try {
                client.execute(statement);
                findings.add(
                        Kind.NOTE,
                        "an extension's function gets the volatility that it has in the source",
                        statement);
            } catch (SQLException failure) {
                findings.addStatement(Kind.NOTE, failure, statement);
            }
        }
    }
}
