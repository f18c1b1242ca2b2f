package io.quorate.server.migrate;

import io.quorate.common.error.ErrorCode;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The statements that complete a database once it has its rows: those of [Dump#afterRows], and the refreshes of materialized views.
record LastStatements(List<String> statements) {
    private static final String REFRESH = "REFRESH MATERIALIZED VIEW ";
    private static final Pattern VIEW =
            Pattern.compile("CREATE MATERIALIZED VIEW (%1$s\\.%1$s)".formatted(Dump.NAME));

    /// The dump has the views in the order of their dependencies.
    static LastStatements of(Dump schema, Direction sides) throws SQLException {
        List<String> statements = new ArrayList<>(schema.afterRows());
        for (String statement : schema.statements()) {
            Matcher view = VIEW.matcher(statement);
            if (view.lookingAt()
                    && sides.source()
                            .exists(
                                    "SELECT 1 FROM pg_class WHERE oid = to_regclass(?) AND relispopulated",
                                    view.group(1))) {
                if (sides.target().hasRelation(view.group(1))) {
                    statements.add(REFRESH + view.group(1));
                } else {
                    sides.reportMissing(view.group(1));
                }
            }
        }
        return new LastStatements(statements);
    }

    /// Keeps them in the subscription's comment, which only a superuser can change.
    void store(SqlClient target, String subscription) throws SQLException {
        String script = statements.stream().map(each -> each + ";\n").collect(Collectors.joining());
        target.execute(
                "COMMENT ON SUBSCRIPTION %s IS %s"
                        .formatted(subscription, SqlClient.literal(script)));
    }

    static LastStatements stored(SqlClient target, String subscription) throws SQLException {
        return new LastStatements(
                Dump.parse(
                                target.value(
                                        "SELECT obj_description(oid, 'pg_subscription') FROM pg_subscription WHERE subname = ?",
                                        subscription))
                        .statements());
    }

    /// The views' queries run as their owners, under the database's settings. One that fails causes a warning.
    void refreshViews(SqlClient target, Consumer<String> out) throws SQLException {
        for (String statement :
                statements.stream().filter(each -> each.startsWith(REFRESH)).toList()) {
            String view = statement.substring(REFRESH.length());
            out.accept("Refreshing " + view);
            target.beginAsSubscriber();
            target.execute(
                    """
                    SELECT set_config(name, '', true) FROM pg_settings WHERE name = 'restrict_nonsystem_relation_kind';
                    SET LOCAL row_security = on; SET LOCAL search_path TO DEFAULT
                    """);
            SQLException failure = target.attempt(statement);
            target.execute("COMMIT");
            if (failure != null) {
                out.accept(
                        "WARNING: %s is stale or unreadable until you refresh it: %s"
                                .formatted(view, SqlClient.messageOf(failure)));
            }
        }
    }

    /// Runs the others in the caller's transaction.
    ///
    /// @param mayFail takes the name of an object
    void completeSchema(SqlClient target, Predicate<String> mayFail, Consumer<String> out)
            throws SQLException {
        for (String statement : statements) {
            SQLException failure = statement.startsWith(REFRESH) ? null : target.attempt(statement);
            // The user may have repeated a schema change of the source.
            if (failure == null
                    || ErrorCode.DUPLICATE_OBJECT.sqlState().equals(failure.getSQLState())) {
                continue;
            }
            if (!mayFail.test(Dump.subject(statement))) {
                throw failure;
            }
            out.accept("Skipped " + Dump.summary(statement) + ": " + SqlClient.messageOf(failure));
        }
    }
}
