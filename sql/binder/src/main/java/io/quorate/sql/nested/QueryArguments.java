package io.quorate.sql.nested;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the queries that built-in functions such as `ts_stat` take as text.
public final class QueryArguments {
    private QueryArguments() {}

    /// See [io.quorate.sql.function.CallContext#forEachRow].
    public static void forEachRow(
            RoutineHost host,
            String query,
            List<SqlType> columns,
            String mismatch,
            Consumer<@Nullable Object[]> action) {
        try (BodyRunner runner = host.enter(Volatility.STABLE);
                BodyRows rows = runner.open(only(runner, query), Variables.NONE)) {
            if (!rows.columns().stream().map(OutputColumn::type).toList().equals(columns)) {
                throw TypeErrors.invalidParameter(mismatch);
            }
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                action.accept(row);
            }
        } catch (QuorateException error) {
            throw located(error, query);
        }
    }

    /// Replaces an error's position, which would point into the client's statement, by the query.
    public static QuorateException located(QuorateException error, String query) {
        return error.position() > 0
                ? BodyRunner.within(error, "SQL statement \"" + query + "\"")
                : error;
    }

    /// Parses a query. Throws 42P11 unless the text is one statement.
    public static BodyStatement only(BodyRunner runner, String query) {
        List<BodyStatement> statements = new ArrayList<>();
        runner.forEachStatement(query, statements::add);
        if (statements.size() != 1) {
            throw new QuorateException(
                    ErrorCode.INVALID_CURSOR_DEFINITION, "cannot open multi-query plan as cursor");
        }
        return statements.getFirst();
    }
}
