package io.quorate.sql.session.audit;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.With;
import io.quorate.sql.session.portal.QueryPortal;
import io.quorate.sql.session.prepared.NamedStatements;
import io.quorate.sql.session.prepared.SelectInto;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.state.SessionScope;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes a client's statements to the audit log, if `log_statement` is `mod` or `all`. DDL that
/// runs is left to the [DdlAudit].
///
/// Each statement is logged once, by the gateway: when its portal first executes, or when it fails
/// to get a portal. Restarts and forwarding happen inside that execution. A statement that has run
/// ahead in a pipeline is logged in its turn, which is before its result is sent or committed.
public final class StatementAudit {
    private final SessionScope session;
    private final NamedStatements named;
    private final boolean hasUser;
    private final AuditLines lines;
    private long lastNumber;

    /// The number of the logged statement to which the next error belongs; 0 if there is none.
    private long runningNumber;

    /// @param hasUser false for a session whose statements are Quorate's own, which logs none
    public StatementAudit(SessionScope session, NamedStatements named, boolean hasUser) {
        this.session = session;
        this.named = named;
        this.hasUser = hasUser;
        lines = new AuditLines("statement", session, named);
    }

    /// Returns a portal that logs the statement, or the given portal if the log leaves the statement out.
    public Portal watch(Portal portal, StatementHandle handle) {
        runningNumber = 0;
        String level = level();
        if (!logsStatements(level)
                || handle.isEmpty()
                || (!handle.hasPlan() && DdlAudit.isAudited(handle.statement()))) {
            return portal;
        }
        return level.equals("all") || modifies(handle) ? new LoggedPortal(portal, handle) : portal;
    }

    /// Logs a statement that could not be prepared or bound. A text with a syntax error is left out:
    /// after a misplaced quote, its values look like names.
    public void refused(String sql) {
        runningNumber = 0;
        String level = level();
        if (logsStatements(level)) {
            Cancellation.ignore(() -> {
                Statement statement = onlyStatementOf(sql);
                if (statement != null && (level.equals("all") || modifies(statement))) {
                    runningNumber = log(statement, sql);
                }
            });
        }
    }

    /// Logs the error that the client gets as the outcome of its statement, if that was logged.
    public void failed(QuorateException error) {
        if (runningNumber != 0) {
            lines.failure(runningNumber, "failed", error.sqlState());
            runningNumber = 0;
        }
    }

    /// Notes that the client's statements have ended, so that a later error is not theirs.
    public void endStatements() {
        runningNumber = 0;
    }

    private String level() {
        return hasUser ? session.settings().loggedStatements() : "none";
    }

    private static boolean logsStatements(String level) {
        return level.equals("mod") || level.equals("all");
    }

    /// Logs a statement, and returns its number.
    ///
    /// @param statement null for one that reads or changes rows
    private long log(@Nullable Statement statement, String sql) {
        lines.start(++lastNumber, statement, sql);
        return lastNumber;
    }

    /// Returns null unless the text is one well-formed statement.
    private static @Nullable Statement onlyStatementOf(String sql) {
        try {
            var script = Parser.parseScript(sql);
            return script.size() == 1
                    ? SelectInto.asCreateTable(script.getFirst().statement())
                    : null;
        } catch (QuorateException malformed) {
            // The client is told why the text was refused.
            return null;
        }
    }

    /// Spares a cached query from being parsed.
    private boolean modifies(StatementHandle handle) {
        return !handle.isEmpty()
                && (!handle.hasPlan() || handle.writes())
                && modifies(handle.statement());
    }

    /// Whether `log_statement = mod` logs the statement.
    private boolean modifies(Statement statement) {
        return switch (statement) {
            case DataStatement _, UtilityStatement.Do _, UtilityStatement.Call _ -> true;
            case Query query -> {
                With with = query.with();
                yield with != null
                        && with.tables().stream().anyMatch(table -> modifies(table.statement()));
            }
            case UtilityStatement.Copy copy ->
                    copy.from()
                            || (copy.source() instanceof UtilityStatement.CopySource.Rows rows
                                    && modifies(rows.statement()));
            case UtilityStatement.Explain explain ->
                    explain.options().stream().anyMatch(option -> option.name().equals("analyze"))
                            && modifies(explain.statement());
            case UtilityStatement.Prepare prepare -> modifies(prepare.statement());
            case UtilityStatement.Execute execute -> {
                StatementHandle target = named.find(execute.name().text());
                // A statement without a plan may be another EXECUTE, so it is not followed.
                yield target != null && (!target.hasPlan() || modifies(target));
            }
            default -> DdlAudit.isAudited(statement);
        };
    }

    private final class LoggedPortal implements QueryPortal {
        private final Portal source;
        private final StatementHandle handle;

        /// 0 until the statement is logged.
        private long number;

        LoggedPortal(Portal source, StatementHandle handle) {
            this.source = source;
            this.handle = handle;
        }

        @Override
        public Outcome execute(int rowsMax, RowSink sink) {
            if (number == 0) {
                number = log(handle.hasPlan() ? null : handle.statement(), handle.text());
            }
            runningNumber = number;
            Outcome outcome = source.execute(rowsMax, sink);
            // A COPY can still fail.
            if (!(outcome instanceof Outcome.CopyIn || outcome instanceof Outcome.CopyOut)) {
                runningNumber = 0;
            }
            return outcome;
        }

        @Override
        public void declare() {
            ((QueryPortal) source).declare();
        }

        @Override
        public boolean isStable() {
            return source instanceof QueryPortal query && query.isStable();
        }

        @Override
        public List<ResultColumn> columns() {
            return source.columns();
        }

        @Override
        public boolean returnsRows() {
            return source.returnsRows();
        }

        @Override
        public boolean readsFromClient() {
            return source.readsFromClient();
        }

        @Override
        public void close() {
            source.close();
        }
    }
}
