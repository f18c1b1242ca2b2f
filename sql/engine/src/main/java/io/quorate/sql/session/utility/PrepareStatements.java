package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.resolve.TypeBinder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.session.prepared.NamedStatements;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypmodCoercion;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// PREPARE, EXECUTE and DEALLOCATE.
final class PrepareStatements {
    private final SessionScope session;
    private final StatementPlanner planner;
    private final StatementRunner runner;
    private final NamedStatements named;

    PrepareStatements(
            SessionScope session,
            StatementPlanner planner,
            StatementRunner runner,
            NamedStatements named) {
        this.session = session;
        this.planner = planner;
        this.runner = runner;
        this.named = named;
    }

    /// @param text what was sent
    /// @param types the base types of those that were written
    /// @param preparing prepares the statement inside
    String prepare(
            UtilityStatement.Prepare prepare,
            String text,
            List<@Nullable SqlType> types,
            Function<DeclaredParameters, StatementHandle> preparing) {
        String name = prepare.name().text();
        named.requireFree(name);
        List<Long> domains = prepare.parameterTypes().stream().map(this::domainOf).toList();

        named.add(
                name,
                session.transactions()
                        .analysis()
                        .lockPrepared(
                                () -> preparing.apply(new DeclaredParameters(types, domains)),
                                StatementHandle::lastPlan),
                text,
                session.transactions().clock().nowMicros(),
                true);
        return "PREPARE";
    }

    private long domainOf(TypeName written) {
        BindContext context =
                new BindContext(session.schema(), session.searchPath(), session.format());
        return DeclaredDomains.oidOf(TypeBinder.made(written, context), written.isArray());
    }

    String deallocate(UtilityStatement.Deallocate deallocate) {
        var name = deallocate.name();
        if (name == null) {
            named.clear();
            return "DEALLOCATE ALL";
        }
        named.require(name.text());
        named.remove(name.text());
        return "DEALLOCATE";
    }

    StatementHandle statementOf(UtilityStatement.Execute execute) {
        return named.require(execute.name().text());
    }

    /// The values of the statement's parameters.
    @Nullable Object[] valuesOf(
            UtilityStatement.Execute execute, StatementHandle handle, StatementContext context) {
        List<Expression> arguments = execute.arguments();
        if (arguments.size() != handle.parameters().size()) {
            throw new QuorateException(
                            ErrorCode.SYNTAX_ERROR,
                            "wrong number of parameters for prepared statement \""
                                    + execute.name().text()
                                    + "\"")
                    .withDetail(
                            "Expected "
                                    + handle.parameters().size()
                                    + " parameters but got "
                                    + arguments.size()
                                    + ".");
        }
        @Nullable Object[] values = new Object[arguments.size()];
        DeclaredParameters declared = handle.settledTypes();
        for (int i = 0; i < values.length; i++) {
            SqlType type = handle.parameters().get(i);
            // A cast would cut a value that is too long for the domain.
            values[i] =
                    evaluate(
                            arguments.get(i),
                            declared.domainOf(i) == 0 ? type : type.withTypmod(-1),
                            context);
        }
        if (handle.hasDomains(session.schema())) {
            RowStatement checks = domainChecks(handle, values);
            firstRow(checks, values, runner.inner().admitChild(context, checks, false));
        }
        return handle.values(values);
    }

    /// Fits the values of a Bind message to their domains, and throws if one is refused, whether or not the statement uses it.
    void checkDomains(StatementHandle handle, @Nullable Object[] values) {
        RowStatement checks = domainChecks(handle, values);
        runner.inner().runBeforeStatement(checks, context -> firstRow(checks, values, context));
    }

    /// Fits the values to their domains, and returns the query that checks them.
    private RowStatement domainChecks(StatementHandle handle, @Nullable Object[] values) {
        DeclaredParameters declared = handle.settledTypes();
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            if (value != null && declared.domainOf(i) != 0) {
                values[i] = TypmodCoercion.coerceToTypmod(handle.parameters().get(i), value, false);
            }
        }
        return new RowStatement(schema -> planner.parameterChecksOf(handle, schema), values, null);
    }

    private @Nullable Object evaluate(Expression argument, SqlType type, StatementContext parent) {
        RowStatement query =
                RowStatement.of(schema ->
                        planner.plan(
                                Statements.valueOf(
                                        argument, Deparser.typeName(type, schema, List.of())),
                                schema,
                                DeclaredParameters.NONE));
        StatementContext context = runner.inner().admitChild(parent, query, false);
        CompiledPlan plan = query.planFor(context.schema());
        if (plan.mayRunVolatileRoutine() || !plan.physical().access().scanned().isEmpty()) {
            session.transactions().settlement().noteCarriedValue();
        }
        @Nullable Object[] row = firstRow(query, new Object[0], context);
        return row == null ? null : row[0];
    }

    private @Nullable Object @Nullable [] firstRow(
            RowStatement query, @Nullable Object[] values, StatementContext context) {
        try (Execution execution =
                query.planFor(context.schema()).start(context.execution(values))) {
            return execution.next();
        }
    }
}
