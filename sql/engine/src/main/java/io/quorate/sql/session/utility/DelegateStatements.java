package io.quorate.sql.session.utility;

import io.quorate.sql.api.Portal;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.body.ClientStatements;
import io.quorate.sql.session.portal.RowPortal;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.SessionFunctions;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.state.SessionScope;
import org.jspecify.annotations.Nullable;

/// The utility statements that a delegate can run: DO, CALL and NOTIFY.
public final class DelegateStatements implements ClientStatements {
    private final SessionScope session;
    private final StatementRunner runner;
    private final CallStatements calls;

    public DelegateStatements(
            SessionFunctions functions, StatementPlanner planner, StatementRunner runner) {
        this.runner = runner;
        session = functions.session();
        calls = new CallStatements(functions, planner, runner);
    }

    /// Prepares the statement of a client.
    public StatementHandle prepare(String text, int[] parameterTypes) {
        return prepare(
                text,
                Parser.parseScript(text).getFirst().statement(),
                session.typesOf(parameterTypes));
    }

    @Override
    public StatementHandle prepareUtility(String text, Statement statement) {
        return prepare(text, statement, DeclaredParameters.NONE);
    }

    private StatementHandle prepare(String text, Statement statement, DeclaredParameters types) {
        return statement instanceof UtilityStatement.Call call
                ? calls.prepare(text, call, types)
                : StatementHandle.ofUtility(session, statement, text, null);
    }

    @Override
    public Portal portal(StatementHandle handle, @Nullable Object[] values) {
        return new UtilityPortal(handle, () -> run(handle, values));
    }

    @Override
    public Portal portal(StatementHandle description, RowStatement statement) {
        return new RowPortal(runner, _ -> {}, description, statement, _ -> Forwarding.NONE);
    }

    private UtilityResult run(StatementHandle handle, @Nullable Object[] values) {
        session.authorize(handle.statement(), session.schema(), session.searchPath());
        if (handle.statement() instanceof SessionStatement.Notify notify) {
            session.transactions().channels().send(notify.channel().text(), notify.payload());
            return new UtilityResult.Done("NOTIFY");
        }
        return CallStatements.resultOf(
                handle, calls.run(handle, values, runner.contexts().beginUtility()));
    }
}
