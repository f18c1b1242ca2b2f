package io.quorate.sql.session.tablefunc;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.nested.BodyRows;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.QueryArguments;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the rows of queries as text, and returns rows of text as the result of one call. As in
/// PostgreSQL, `tablefunc` compares and converts all values by their text.
final class TextRows {
    private final BodyRunner runner;
    private final BodyType result;
    private final Consumer<@Nullable Object> results;

    TextRows(BodyRunner runner, BodyType result, Consumer<@Nullable Object> results) {
        this.runner = runner;
        this.result = result;
        this.results = results;
    }

    List<SqlType> resultTypes() {
        return result.fields().stream().map(OutputColumn::type).toList();
    }

    /// Runs a query.
    ///
    /// @param check gets the types of the columns before the first row, if there is one
    void read(String query, Consumer<List<SqlType>> check, Consumer<@Nullable String[]> action) {
        try (BodyRows rows = runner.open(QueryArguments.only(runner, query), Variables.NONE)) {
            List<SqlType> types = rows.columns().stream().map(OutputColumn::type).toList();
            @Nullable Object[] row = rows.next();
            if (row != null) {
                check.accept(types);
            }
            for (; row != null; row = rows.next()) {
                @Nullable String[] texts = new String[types.size()];
                for (int i = 0; i < texts.length; i++) {
                    Object value = LazyValue.resolve(row[i]);
                    texts[i] =
                            value == null
                                    ? null
                                    : TypeText.encode(types.get(i), value, runner.format());
                }
                action.accept(texts);
            }
        } catch (QuorateException error) {
            throw QueryArguments.located(error, query);
        }
    }

    /// Adds a row to the result.
    void emit(@Nullable String[] texts) {
        List<TypedDatum> row = new ArrayList<>();
        for (OutputColumn field : result.fields()) {
            String text = texts[row.size()];
            row.add(
                    new TypedDatum(
                            field.name(),
                            field.type(),
                            text == null
                                    ? null
                                    : TypeText.decode(field.type(), text, runner.format())));
        }
        runner.checkDomain(row, result);
        results.accept(row);
    }

    static QuorateException invalidResult(ErrorCode code, String detail) {
        return new QuorateException(code, "invalid return type").withDetail(detail);
    }
}
