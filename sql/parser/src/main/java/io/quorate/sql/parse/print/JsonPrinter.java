package io.quorate.sql.parse.print;

import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Compound.Json;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.kind.SqlJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions of SQL/JSON.
final class JsonPrinter {
    private static final int INDENT = 4;

    private final Printer out;

    JsonPrinter(Printer out) {
        this.out = out;
    }

    void print(Json call) {
        out.add(call.function().name()).add("(");
        switch (call) {
            case Json.Constructor constructor -> constructor(constructor);
            case Json.Search search -> search(search);
            case Json.Table table -> {
                out.indented(INDENT, () -> table(table));
                out.line(0).add(")");
            }
        }
    }

    private void constructor(Json.Constructor call) {
        for (int i = 0; i < call.inputs().size(); i++) {
            if (i > 0) {
                out.add(call.function().makesObject() && i % 2 == 1 ? " : " : ", ");
            }
            input(call.inputs().get(i));
        }
        if (call.query()
                instanceof Json.Input(Compound.ScalarQuery subquery, SqlJson.Format format)) {
            out.queries.print(subquery.query());
            format(format);
        }
        Json.Aggregation aggregation = call.aggregation();
        if (!aggregation.orderBy().isEmpty()) {
            out.add(" ORDER BY ").list(aggregation.orderBy(), out.queries::sortItem);
        }
        if (call.absentOnNull() != call.function().makesArray()) {
            out.add(call.absentOnNull() ? " ABSENT ON NULL" : " NULL ON NULL");
        }
        out.add(call.uniqueKeys() ? " WITH UNIQUE KEYS" : "");
        returning(call.output());
        out.add(")");
        out.expressions.filterAndWindow(aggregation.filter(), aggregation.over());
    }

    private void search(Json.Search call) {
        input(call.document());
        // PostgreSQL shows a constant path without its type.
        out.add(", ")
                .bare(
                        out.laidOut
                                        && call.path()
                                                instanceof
                                                Expression.Cast(
                                                        Expression.StringLiteral text,
                                                        TypeName type,
                                                        _)
                                        && type.name().last().equals("jsonpath")
                                ? text
                                : call.path());
        passing(call.passing());
        returning(call.output());
        handling(call.handling());
        out.add(")");
    }

    private void table(Json.Table table) {
        out.line(0);
        input(table.document());
        out.add(", ");
        path(table.root().path(), table.root().name());
        passing(table.passing());
        columns(table.root().columns());
        fallback(table.onError(), "ERROR");
    }

    private void columns(List<Json.Column> columns) {
        out.add(" ").line(0).add("COLUMNS (");
        out.indented(INDENT, () -> out.list(columns, this::column));
        out.line(0).add(")");
    }

    private void column(Json.Column column) {
        out.line(0);
        switch (column) {
            case Json.Column.Ordinality(Name name) -> out.name(name.text()).add(" FOR ORDINALITY");
            case Json.Column.Nested nested -> {
                out.add("NESTED PATH ");
                path(nested.path(), nested.name());
                columns(nested.columns());
            }
            case Json.Column.Value value -> {
                out.name(value.name().text()).add(" ");
                output(value.output());
                out.add(value.exists() ? " EXISTS" : "");
                if (value.path() != null) {
                    out.add(" PATH ");
                    path(value.path(), null);
                }
                handling(value.handling());
            }
        }
    }

    private void path(String path, @Nullable Name name) {
        out.expression(new Expression.StringLiteral(path, 0));
        if (name != null) {
            out.add(" AS ").name(name.text());
        }
    }

    private void passing(List<Json.Variable> variables) {
        out.add(variables.isEmpty() ? "" : " PASSING ");
        out.list(
                variables,
                variable -> {
                    input(variable.value());
                    out.add(" AS ").name(variable.name());
                });
    }

    private void handling(Json.Handling handling) {
        out.add(
                switch (handling.wrapper()) {
                    case UNSPECIFIED -> "";
                    case WITHOUT -> " WITHOUT WRAPPER";
                    case CONDITIONAL, UNCONDITIONAL -> " WITH " + handling.wrapper() + " WRAPPER";
                });
        if (handling.quotes() != SqlJson.Quotes.UNSPECIFIED) {
            out.add(" " + handling.quotes() + " QUOTES");
        }
        fallback(handling.onEmpty(), "EMPTY");
        fallback(handling.onError(), "ERROR");
    }

    private void fallback(Json.@Nullable Fallback fallback, String event) {
        if (fallback == null) {
            return;
        }
        out.add(" ").add(fallback.behavior().sql());
        if (fallback.value() != null) {
            out.add(" ").bare(fallback.value());
        }
        out.add(" ON ").add(event);
    }

    private void input(Json.Input input) {
        out.bare(input.value());
        format(input.format());
    }

    private void returning(Json.@Nullable Output output) {
        if (output != null) {
            out.add(" RETURNING ");
            output(output);
        }
    }

    private void output(Json.Output output) {
        out.add(TypePrinter.print(output.type()));
        format(output.format());
    }

    private void format(SqlJson.Format format) {
        out.add(
                switch (format) {
                    case NONE -> "";
                    case JSON -> " FORMAT JSON";
                    case UTF8, UTF16, UTF32 -> " FORMAT JSON ENCODING " + format;
                });
    }
}
