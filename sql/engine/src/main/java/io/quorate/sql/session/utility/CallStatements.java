package io.quorate.sql.session.utility;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.ProcedureCall;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.function.Signature;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.plpgsql.PlFunction;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.SessionFunctions;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.setting.StringSyntax;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// DO and CALL. The arguments of a CALL are the row of a query. The procedure runs once that query has ended, so it may commit.
final class CallStatements {
    private final SessionScope session;
    private final SessionFunctions functions;
    private final StatementPlanner planner;
    private final StatementRunner runner;

    CallStatements(SessionFunctions functions, StatementPlanner planner, StatementRunner runner) {
        this.functions = functions;
        this.planner = planner;
        this.runner = runner;
        session = functions.session();
    }

    /// JDBC declares the parameters for outputs as `void`.
    StatementHandle prepare(
            String text, UtilityStatement.Call call, DeclaredParameters declaredTypes) {
        List<@Nullable SqlType> types = new ArrayList<>(declaredTypes.types());
        types.replaceAll(type -> SqlType.VOID.equals(type) ? null : type);
        StatementHandle query = planner.prepare(text, call, declaredTypes.withTypes(types));
        List<OutputColumn> outputs = outputsOf(Check.present(query.outputs(), "it is a query"));
        StatementHandle handle =
                StatementHandle.ofUtility(session, call, text, outputs.isEmpty() ? null : outputs);
        handle.inheritParameters(query);
        return handle;
    }

    private static List<OutputColumn> outputsOf(List<OutputColumn> query) {
        return query.get(ProcedureCall.RESULT).type().fields().stream()
                .map(field -> OutputColumn.computed(field.name(), field.type()))
                .toList();
    }

    /// Returns the row of the output parameters, if there are any.
    List<@Nullable Object[]> run(
            StatementHandle handle, @Nullable Object[] values, StatementContext context) {
        if (handle.statement() instanceof UtilityStatement.Call call) {
            return call(call, handle, values, context);
        }
        runBlock((UtilityStatement.Do) handle.statement(), context);
        return List.of();
    }

    static UtilityResult resultOf(StatementHandle handle, List<@Nullable Object[]> rows) {
        String tag = handle.statement() instanceof UtilityStatement.Call ? "CALL" : "DO";
        return handle.returnsRows()
                ? new UtilityResult.Rows(rows, tag)
                : new UtilityResult.Done(tag);
    }

    private void runBlock(UtilityStatement.Do block, StatementContext context) {
        String language = block.language() == null ? "plpgsql" : block.language().text();
        if (List.of("sql", "c", "internal").contains(language)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "language \"" + language + "\" does not support inline code execution");
        }
        if (!language.equals("plpgsql")) {
            throw DdlErrors.unsupported("language \"" + language + "\"", block.position());
        }
        try (BodyRunner body = functions.bodies().get().enterProcedure(context, true)) {
            PlFunction.runBlock(new StringSyntax(session.settings()).read(block.code()), body);
        }
    }

    private List<@Nullable Object[]> call(
            UtilityStatement.Call call,
            StatementHandle handle,
            @Nullable Object[] values,
            StatementContext parent) {
        RowStatement query =
                new RowStatement(
                        schema -> planner.plan(call, schema, handle.settledTypes()), values, null);
        StatementContext context = runner.inner().admitChild(parent, query, false);
        CompiledPlan plan = query.planFor(context.schema());
        List<OutputColumn> columns = plan.physical().columns();
        if (!handle.hasColumns(outputsOf(columns))) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cached plan must not change result type")
                    .withRoutine("RevalidateCachedQuery");
        }
        @Nullable Object[] row;
        try (Execution execution = plan.start(context.execution(values))) {
            row = Check.present(execution.next(), "it has one row");
        }
        Signature signature =
                new Signature(
                                columns.stream()
                                        .skip(ProcedureCall.ARGUMENTS)
                                        .map(OutputColumn::type)
                                        .toList(),
                                columns.get(ProcedureCall.RESULT).type(),
                                columns.get(ProcedureCall.RESULT).declared().collation().result(),
                                columns.stream()
                                        .skip(ProcedureCall.ARGUMENTS)
                                        .map(column -> column.declared().domain())
                                        .toList())
                        .hidingLocales(
                                columns.stream()
                                        .anyMatch(column -> column.declared().hidesLocale()));
        // The variables of a calling routine are not those of the procedure.
        Object result =
                planner.withVariables(
                        null,
                        () ->
                                functions
                                        .routines()
                                        .callProcedure(
                                                mayEndTransaction ->
                                                        functions
                                                                .bodies()
                                                                .get()
                                                                .enterProcedure(
                                                                        parent, mayEndTransaction),
                                                context.schema(),
                                                ((Long)
                                                                Check.present(
                                                                        row[ProcedureCall.OID],
                                                                        "it is a constant"))
                                                        .intValue(),
                                                signature,
                                                Arrays.copyOfRange(
                                                        row, ProcedureCall.ARGUMENTS, row.length)));
        if (!handle.returnsRows()) {
            return List.of();
        }
        if (!(result instanceof List<?> outputs)) {
            throw new QuorateException(
                    ErrorCode.NULL_VALUE_NOT_ALLOWED,
                    "procedure returned no row for its output parameters");
        }
        return Collections.singletonList(
                outputs.stream().map(each -> ((TypedDatum) each).value()).toArray());
    }
}
