package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.resolve.TypeBinder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Statements;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.prepared.NamedStatements;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SqlType;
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
    /// @param preparing prepares the statement inside, given its name
    String prepare(
            UtilityStatement.Prepare prepare,
            String text,
            Function<String, StatementHandle> preparing) {
        String name = prepare.name().text();
        named.requireFree(name);
        List<Long> domains = prepare.parameterTypes().stream().map(this::domainOf).toList();
        domains.forEach(session::requireUncollatedParameter);
        named.add(
                name,
                preparing.apply(name),
                text,
                session.transactions().clock().nowMicros(),
                domains);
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
        List<Long> domains = named.domainsOf(execute.name().text());
        for (int i = 0; i < values.length; i++) {
            long domain = i < domains.size() ? domains.get(i) : 0;
            values[i] = evaluate(arguments.get(i), handle.parameters().get(i), domain, context);
        }
        return values;
    }

    private static TypeName nameOf(SqlType type, long declared, Schema schema) {
        DomainType ofElements = DeclaredDomains.ofElements(declared, schema);
        DomainType domain = ofElements == null ? schema.domain(declared) : ofElements;
        return domain == null
                ? Deparser.typeName(type, schema, List.of())
                : Deparser.userType(domain.oid(), ofElements != null, schema, List.of());
    }

    private @Nullable Object evaluate(
            Expression argument, SqlType type, long domain, StatementContext parent) {
        RowStatement query =
                RowStatement.of(schema ->
                        planner.plan(
                                Statements.valueOf(argument, nameOf(type, domain, schema)),
                                schema,
                                List.of()));
        StatementContext context = runner.admitChild(parent, query, false);
        try (Execution execution =
                query.planFor(context.schema()).start(context.execution(new Object[0]))) {
            @Nullable Object[] row = execution.next();
            return row == null ? null : row[0];
        }
    }
}
