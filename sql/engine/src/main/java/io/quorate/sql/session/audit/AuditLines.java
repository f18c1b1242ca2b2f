package io.quorate.sql.session.audit;

import io.quorate.common.internal.LogText;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.internal.login.HostRules;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.prepared.NamedStatements;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.setting.ClusterSettings;
import io.quorate.sql.session.state.SessionLogin;
import io.quorate.sql.session.state.SessionScope;
import java.util.HashSet;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the lines of a session's statements to the audit log, without secrets.
final class AuditLines {
    private static final Logger log = LoggerFactory.getLogger("io.quorate.audit");

    private final SessionScope session;
    private final NamedStatements named;
    private final String startFormat;
    private final String partFormat;
    private final String outcomeFormat;
    private final String failureFormat;

    /// @param kind the word that begins each line
    AuditLines(String kind, SessionScope session, NamedStatements named) {
        this.session = session;
        this.named = named;
        String head = kind + " pid={} number={} ";
        startFormat = head + "remote={} user={} role={} database={} in_routine={} statement={}";
        partFormat = head + "part={} statement={}";
        outcomeFormat = head + "outcome={}";
        failureFormat = outcomeFormat + " sqlstate={}";
    }

    /// Logs a statement in as many lines as it needs. An EXECUTE is followed by what it executes,
    /// which may be another one: what the protocol has prepared has no line of its own.
    ///
    /// @param statement null for one that reads or changes rows
    void start(long number, @Nullable Statement statement, String sql) {
        StringJoiner text = new StringJoiner("\n-> ").add(sql);
        Set<String> followed = new HashSet<>();
        Statement last = statement;
        for (String name = executedBy(last);
                name != null && followed.add(name);
                name = executedBy(last)) {
            StatementHandle target = named.find(name);
            if (target != null) {
                text.add(target.source());
                last = target.hasPlan() || target.isEmpty() ? null : target.statement();
            }
        }
        redact(number, last, text.toString());
    }

    /// Returns the name of the prepared statement that a statement runs or explains, if any.
    private static @Nullable String executedBy(@Nullable Statement statement) {
        return switch (statement) {
            case UtilityStatement.Execute execute -> execute.name().text();
            case UtilityStatement.Explain explain -> executedBy(explain.statement());
            case TableStatement.CreateTableAs create -> executedBy(create.source());
            case null, default -> null;
        };
    }

    /// Logs a text without the values that may be secrets in that kind of statement. Numbers are
    /// kept only in DDL, where they describe the schema and are no data.
    private void redact(long number, @Nullable Statement statement, String sql) {
        RedactedSql.Kept kept = RedactedSql.Kept.NO_LITERALS;
        if (statement != null && DdlAudit.isAudited(statement)) {
            kept =
                    setsPublicValue(statement)
                            ? RedactedSql.Kept.ALL_LITERALS
                            : RedactedSql.Kept.NUMBERS;
        }
        int[] parts = {0};
        RedactedSql.render(
                sql,
                kept,
                hasSettings(statement),
                text -> {
                    if (++parts[0] == 1) {
                        start(number, text);
                    } else {
                        log.info(partFormat, processId(), number, parts[0], new LogText(text));
                    }
                });
    }

    /// Logs a text that has no secret.
    void start(long number, String text) {
        SessionLogin login = session.login();
        Principal principal = session.principal();
        DatabaseDescriptor database = principal.schema().catalog().database(login.database());
        log.info(
                startFormat,
                processId(),
                number,
                LoginAudit.address(login.client().address()),
                new LogText(login.userName()),
                new LogText(RoleDirectory.name(principal.schema(), principal.oid())),
                new LogText(database == null ? "" : database.name()),
                session.transactions().block().isInRoutine(),
                new LogText(text));
    }

    void outcome(long number, String outcome) {
        log.info(outcomeFormat, processId(), number, outcome);
    }

    void failure(long number, String outcome, String sqlState) {
        log.info(failureFormat, processId(), number, outcome, sqlState);
    }

    private int processId() {
        return session.login().processId();
    }

    private static boolean hasSettings(@Nullable Statement statement) {
        return statement instanceof RoleStatement.AlterSetting
                || statement instanceof ObjectStatement.OnRoutines
                || statement instanceof UtilityStatement.AlterSystem
                || statement instanceof SessionStatement.Set;
    }

    /// Host rules that were copied from PostgreSQL may have the password of an LDAP or RADIUS server.
    private static boolean setsPublicValue(Statement statement) {
        SessionStatement change =
                switch (statement) {
                    case UtilityStatement.AlterSystem alter -> alter.change();
                    case RoleStatement.AlterSetting alter -> alter.setting();
                    default -> null;
                };
        return change instanceof SessionStatement.Set set
                && ClusterSettings.contains(set.name())
                && !set.name().equals(HostRules.SETTING);
    }
}
