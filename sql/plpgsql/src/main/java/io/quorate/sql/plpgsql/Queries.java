package io.quorate.sql.plpgsql;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.nested.BodyRows;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyRunner.Result;
import io.quorate.sql.nested.BodyStatement;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.plpgsql.syntax.Command;
import io.quorate.sql.plpgsql.syntax.Fragment;
import io.quorate.sql.plpgsql.syntax.Names;
import io.quorate.sql.plpgsql.syntax.Slot;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands that run SQL statements and use cursors.
final class Queries {
    private static final String STATEMENT = "SQL statement";

    private final Activation activation;
    private final BodyRunner runner;

    /// A statement with what its names and parameters stand for.
    private record Ready(BodyStatement statement, Variables variables) {}

    /// Keeps the first row.
    private static final class FirstRow implements BodyRunner.RowSink {
        private @Nullable Object @Nullable [] values;

        @Override
        public void row(List<OutputColumn> columns, @Nullable Object[] row) {
            if (values == null) {
                values = row;
            }
        }
    }

    Queries(Activation activation) {
        this.activation = activation;
        runner = activation.runner();
    }

    void run(Command.Run command) {
        BodyStatement statement = activation.statement(command.statement());
        Statement tree = statement.tree();
        refuseClientCommand(tree, "unsupported transaction command in PL/pgSQL");
        Command.Into into =
                tree instanceof UtilityStatement.Call
                        ? outputsOf(statement, command)
                        : command.into();
        boolean changesRows = tree instanceof DataStatement;
        FirstRow first = new FirstRow();
        int rowsMax = into == null ? 0 : into.isStrict() || changesRows ? 2 : 1;
        Result result = run(new Ready(statement, activation), rowsMax, first);
        if (changesRows || tree instanceof Query) {
            activation.setFound(result.rowCount() > 0);
        }
        if (into != null) {
            if (result.rowCount() > 1
                    && result.columns() != null
                    && (into.isStrict() || changesRows)) {
                throw tooManyRows()
                        .withHint("Make sure the query returns a single row, or use LIMIT 1.");
            }
            if (tree instanceof UtilityStatement.Call && result.columns() != null) {
                activation.assignEach(
                        into.targets(),
                        result.columns(),
                        Check.present(first.values, "it has a row"));
            } else {
                assign(into, result, first);
            }
        } else if (result.columns() != null) {
            QuorateException error =
                    new QuorateException(
                            ErrorCode.SYNTAX_ERROR, "query has no destination for result data");
            throw tree instanceof Query
                    ? error.withHint(
                            "If you want to discard the results of a SELECT, use PERFORM instead.")
                    : error;
        }
    }

    /// The variables that a CALL passes for output parameters; null if it has none.
    private Command.@Nullable Into outputsOf(BodyStatement call, Command.Run command) {
        List<Names.Found> targets = new ArrayList<>();
        for (Expression argument : runner.outputArguments(call, activation)) {
            Names.Found target =
                    command.statement()
                            .names()
                            .find(
                                    switch (argument) {
                                        case Expression.ColumnReference name -> name.parts();
                                        case Expression.Parameter number ->
                                                List.of("$" + number.number());
                                        case null, default -> List.of();
                                    });
            if (target == null || target.slot().isConstant()) {
                throw new QuorateException(
                        ErrorCode.SYNTAX_ERROR,
                        "procedure output parameter "
                                + (targets.size() + 1)
                                + " has no writable argument");
            }
            targets.add(target);
        }
        return targets.isEmpty() ? command.into() : new Command.Into(targets, false);
    }

    void perform(Command.Perform command) {
        Ready query = new Ready(activation.statement(command.query()), activation);
        activation.setFound(run(query, 0, BodyRunner.RowSink.DISCARD).rowCount() > 0);
    }

    void execute(Command.Execute command) {
        String text = textOf(command.statement());
        Variables parameters = parametersOf(command.statement());
        Command.Into into = command.into();
        FirstRow first = new FirstRow();
        Result[] last = {new Result(null, 0)};
        activation.setRowCount(0);
        runner.forEachStatement(
                text,
                statement -> {
                    refuseClientCommand(
                            statement.tree(), "EXECUTE of transaction commands is not implemented");
                    first.values = null;
                    try {
                        last[0] = runner.run(statement, parameters, 0, first);
                    } catch (QuorateException error) {
                        throw BodyRunner.inStatement(error, STATEMENT, text);
                    }
                    activation.setRowCount(last[0].rowCount());
                });
        if (into != null) {
            if (into.isStrict() && last[0].columns() != null && last[0].rowCount() > 1) {
                throw tooManyRows();
            }
            assign(into, last[0], first);
        }
    }

    void returnQuery(Command.ReturnQuery command, Results results) {
        Ready query = ready(command.rows());
        boolean[] isChecked = new boolean[1];
        Result result =
                run(
                        query,
                        0,
                        (columns, row) -> {
                            if (!isChecked[0]) {
                                results.requireStructure(columns);
                                isChecked[0] = true;
                            }
                            results.takeRow(columns, row);
                        });
        if (result.columns() == null) {
            throw new QuorateException(ErrorCode.SYNTAX_ERROR, "query does not return rows")
                    .withContext("query: " + query.statement().text());
        }
        results.requireStructure(result.columns());
        activation.setFound(result.rowCount() > 0);
    }

    BodyRows rowsOf(Command.Rows rows) {
        Ready query = ready(rows);
        return runner.open(query.statement(), query.variables());
    }

    private Result run(Ready ready, int rowsMax, BodyRunner.RowSink sink) {
        try {
            Result result = runner.run(ready.statement(), ready.variables(), rowsMax, sink);
            activation.setRowCount(result.rowCount());
            return result;
        } catch (QuorateException error) {
            throw BodyRunner.inStatement(error, STATEMENT, ready.statement().text());
        }
    }

    private void assign(Command.Into into, Result result, FirstRow first) {
        if (result.columns() == null) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "INTO used with a command that cannot return data");
        }
        if (into.isStrict() && first.values == null) {
            throw new QuorateException(ErrorCode.NO_DATA_FOUND, "query returned no rows");
        }
        activation.assignRow(into.targets(), result.columns(), first.values);
    }

    private static QuorateException tooManyRows() {
        return new QuorateException(ErrorCode.TOO_MANY_ROWS, "query returned more than one row");
    }

    private static void refuseClientCommand(Statement tree, String ofTransactionControl) {
        if (tree instanceof UtilityStatement.Copy) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "cannot COPY to/from client in PL/pgSQL");
        }
        if (tree instanceof TransactionStatement
                && !(tree instanceof TransactionStatement.SetTransaction
                        || tree instanceof TransactionStatement.SetConstraints)) {
            throw new QuorateException(ErrorCode.FEATURE_NOT_SUPPORTED, ofTransactionControl);
        }
    }

    private Ready ready(Command.Rows rows) {
        return switch (rows) {
            case Command.Written written ->
                    new Ready(activation.statement(written.query()), activation);
            case Command.Dynamic dynamic -> {
                String text = textOf(dynamic);
                Variables parameters = parametersOf(dynamic);
                List<BodyStatement> statements = new ArrayList<>();
                runner.forEachStatement(text, statements::add);
                if (statements.size() != 1) {
                    throw new QuorateException(
                            ErrorCode.INVALID_CURSOR_DEFINITION,
                            "cannot open "
                                    + (statements.isEmpty() ? "empty query" : "multi-query plan")
                                    + " as cursor");
                }
                yield new Ready(statements.getFirst(), parameters);
            }
        };
    }

    private String textOf(Command.Dynamic dynamic) {
        String text = activation.text(dynamic.text());
        if (text == null) {
            throw new QuorateException(
                    ErrorCode.NULL_VALUE_NOT_ALLOWED, "query string argument of EXECUTE is null");
        }
        return text;
    }

    private Variables parametersOf(Command.Dynamic dynamic) {
        List<SqlType> types = new ArrayList<>();
        @Nullable Object[] values = new Object[dynamic.parameters().size()];
        for (Fragment parameter : dynamic.parameters()) {
            values[types.size()] = activation.evaluate(parameter);
            types.add(activation.lastType().type());
        }
        return activation.ofDynamicStatement(types, values);
    }

    // Cursors.

    void open(Command.Open command) {
        Slot cursor = command.cursor();
        String name = (String) activation.valueOf(cursor.index());
        if (name != null && runner.hasCursor(name)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_CURSOR, "cursor \"" + name + "\" already in use");
        }
        for (Command.Declaration argument : command.arguments()) {
            Object value = activation.evaluate(Check.present(argument.value(), "it is given"));
            activation.declare(argument.slot());
            activation.assign(argument.slot(), value, activation.lastType());
        }
        Ready query = ready(command.rows());
        activation.store(
                cursor.index(),
                runner.openCursor(name, query.statement(), query.variables(), command.scrolls()));
    }

    void fetch(Command.Fetch command) {
        String name = nameOf(command.cursor());
        Object count =
                command.count() == null
                        ? (Object) command.rows()
                        : activation.evaluate(command.count(), SqlType.INT4);
        if (!(count instanceof Long rows)) {
            throw new QuorateException(
                    ErrorCode.NULL_VALUE_NOT_ALLOWED,
                    "relative or absolute cursor position is null");
        }
        boolean moves = command.targets().isEmpty();
        FirstRow first = new FirstRow();
        Result result =
                runner.fetch(
                        new UtilityStatement.Fetch(
                                new Name(name, 0), moves, command.direction(), rows, 0),
                        first);
        if (!moves) {
            assign(new Command.Into(command.targets(), false), result, first);
        }
        activation.setRowCount(result.rowCount());
        activation.setFound(result.rowCount() > 0);
    }

    String nameOf(Slot cursor) {
        if (activation.valueOf(cursor.index()) instanceof String name) {
            return name;
        }
        throw new QuorateException(
                ErrorCode.NULL_VALUE_NOT_ALLOWED,
                "cursor variable \"" + cursor.name() + "\" is null");
    }
}
