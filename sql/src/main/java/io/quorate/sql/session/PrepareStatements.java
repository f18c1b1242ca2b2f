package io.quorate.sql.session;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// PREPARE, EXECUTE and DEALLOCATE.
final class PrepareStatements {
    private final SqlSession session;
    private final SchemaStatements schemaStatements;

    PrepareStatements(SqlSession session, SchemaStatements schemaStatements) {
        this.session = session;
        this.schemaStatements = schemaStatements;
    }

    /// @param text what was sent
    String prepare(UtilityStatement.Prepare prepare, String text) {
        String name = prepare.name().text();
        session.named().requireFree(name);
        List<@Nullable SqlType> types = new ArrayList<>();
        prepare.parameterTypes().forEach(type -> types.add(schemaStatements.typeOf(type)));
        StatementHandle handle = session.prepare(name, prepare.statement(), types);
        session.named().add(name, handle, text, session.calls().clockMicros(), true);
        return "PREPARE";
    }

    UtilityResult execute(UtilityStatement.Execute execute) {
        StatementHandle handle = statementOf(execute);
        return new UtilityResult.Delegated(session.portal(handle, valuesOf(execute, handle)));
    }

    String deallocate(UtilityStatement.Deallocate deallocate) {
        var name = deallocate.name();
        if (name == null) {
            session.named().clear();
            return "DEALLOCATE ALL";
        }
        session.named().require(name.text());
        session.named().remove(name.text());
        return "DEALLOCATE";
    }

    StatementHandle statementOf(UtilityStatement.Execute execute) {
        return session.named().require(execute.name().text());
    }

    /// The values of the statement's parameters.
    @Nullable Object[] valuesOf(UtilityStatement.Execute execute, StatementHandle handle) {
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
        for (int i = 0; i < values.length; i++) {
            values[i] = schemaStatements.evaluate(arguments.get(i), handle.parameters().get(i));
        }
        return values;
    }

    /// What EXECUTE returns; null for no rows.
    @Nullable List<OutputColumn> columnsOf(UtilityStatement.Execute execute) {
        return columnsOf((StatementHandle) session.revalidate(statementOf(execute)));
    }

    static @Nullable List<OutputColumn> columnsOf(StatementHandle handle) {
        if (!handle.returnsRows()) {
            return null;
        }
        List<OutputColumn> columns = new ArrayList<>();
        for (ResultColumn column : handle.columns()) {
            columns.add(
                    new OutputColumn(
                            column.name(),
                            ((Column) column).type(),
                            column.tableOid(),
                            column.columnNumber()));
        }
        return columns;
    }
}
