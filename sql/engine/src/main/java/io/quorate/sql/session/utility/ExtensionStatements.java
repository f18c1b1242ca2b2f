package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.ddl.DdlStatements;
import io.quorate.sql.ddl.extension.ScriptRunner;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.session.runner.SessionFunctions;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.setting.SearchPath;
import io.quorate.sql.session.state.SessionScope;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Runs one CREATE EXTENSION or ALTER EXTENSION UPDATE. A script runs as the body of a DO block
/// does, except that it cannot end the transaction.
record ExtensionStatements(
        Statement statement,
        SchemaChange ddl,
        DdlStatements statements,
        SessionFunctions functions,
        StatementRunner runner,
        StatementContext context)
        implements ScriptRunner {

    @Override
    public <T> T step(Supplier<T> change) {
        T result = runner.ddl().changeSchema(() -> statements.runStep(statement, ddl, change));
        ddl.replanPendingChecks();
        return result;
    }

    @Override
    public void execute(String sql) {
        try (BodyRunner body = functions.bodies().get().enterProcedure(context, false)) {
            body.forEachStatement(
                    sql,
                    each -> {
                        refuseTransactionControl(each.tree());
                        body.run(each, Variables.NONE, 0, BodyRunner.RowSink.DISCARD);
                    });
        }
    }

    @Override
    public void execute(RunningScript script, String sql, String searchPath) {
        SessionScope session = functions.session();
        Map<String, String> values = new TreeMap<>();
        values.put(SearchPath.SETTING, searchPath);
        values.put("check_function_bodies", "off");
        values.put("standard_conforming_strings", "on");
        if (!session.settings().require("client_min_messages").equals("error")) {
            values.put("client_min_messages", "warning");
        }

        Supplier<String> work =
                () -> {
                    execute(sql);
                    return sql;
                };
        for (Map.Entry<String, String> setting : values.entrySet()) {
            Supplier<String> inner = work;
            work = () -> session.settings().during(setting.getKey(), setting.getValue(), inner);
        }
        session.runScript(script, work);
    }

    private static void refuseTransactionControl(Statement statement) {
        if (statement instanceof TransactionStatement
                && !(statement instanceof TransactionStatement.SetTransaction
                        || statement instanceof TransactionStatement.SetConstraints)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "transaction control statements are not allowed within an extension script");
        }
    }
}
