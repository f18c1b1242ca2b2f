package io.quorate.sql.bind.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.json.JsonOperands.ResultType;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.SetFunctions;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.json.JsonTableRows;
import io.quorate.sql.function.json.JsonTableRows.RowPath;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.parse.ast.Compound.Json;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.kind.SqlJson;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Binds one JSON_TABLE: a function gives the items of the row paths, and each column searches the item of its path.
public final class JsonTableBinder {
    private static final int ROWS_OID = -994_000;

    private final JsonOperands operands;
    private final Json.Table table;
    private final Set<String> names = new HashSet<>();

    /// Names and values in turn, over the function's row.
    private final List<Expr> variables = new ArrayList<>();

    private final List<Expr> values = new ArrayList<>();
    private final List<OutputColumn> columns = new ArrayList<>();
    private int pathCount;

    public JsonTableBinder(JsonOperands operands, Json.Table table) {
        this.operands = operands;
        this.table = table;
    }

    public BoundRel bind(String alias) {
        boolean failsOnError = failsOnError();
        List<Expr> arguments = new ArrayList<>(List.of(operands.document(table.document())));
        List<Expr> passed = operands.variables(table.passing());
        for (int i = 0; i < passed.size(); i += 2) {
            variables.add(passed.get(i));
            variables.add(field(i / 2, "variable", passed.get(i + 1).type()));
        }
        RowPath root = rowPath(table.root());
        // Calls with equal arguments count as equal.
        arguments.add(JsonOperands.text(describe(root) + (failsOnError ? " ERROR ON ERROR" : "")));
        arguments.addAll(passed);
        if (arguments.stream().anyMatch(SetFunctions::occurIn)) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "set-returning functions must appear at top level of FROM",
                    table.position());
        }
        List<SqlType> types = JsonOperands.typesOf(arguments);
        Expr rows =
                new Expr.Call(
                        new Callee(
                                ROWS_OID,
                                "json_table",
                                null,
                                types,
                                SqlType.RECORD,
                                false,
                                true,
                                Volatility.STABLE,
                                new JsonTableRows(root, pathCount, failsOnError, types)),
                        arguments);
        operands.binding()
                .record(found -> {
                    found.bound(table, rows);
                    found.jsonCall(table, table);
                });
        return new BoundRel(
                new Rel.Project(new Rel.TableFunction(alias, List.of(rows), false), values),
                columns);
    }

    private boolean failsOnError() {
        Json.Fallback onError = table.onError();
        if (onError == null || onError.behavior() == SqlJson.Behavior.EMPTY_ARRAY) {
            return false;
        }
        if (onError.behavior() != SqlJson.Behavior.ERROR) {
            throw Errors.error(
                            ErrorCode.SYNTAX_ERROR, "invalid ON ERROR behavior", onError.position())
                    .withDetail(
                            "Only EMPTY [ ARRAY ] or ERROR is allowed in the top-level ON ERROR clause.");
        }
        return true;
    }

    /// Adds the columns of a path. As in PostgreSQL, its own come before those of nested paths.
    private RowPath rowPath(Json.Column.Nested path) {
        int field = table.passing().size() + 2 * pathCount++;
        if (path.name() != null) {
            claim(path.name());
        }
        List<Json.Column.Nested> nested = new ArrayList<>();
        for (Json.Column column : path.columns()) {
            switch (column) {
                case Json.Column.Ordinality(Name name) ->
                        add(name, field(field + 1, "ordinality", SqlType.INT4), DeclaredType.PLAIN);
                case Json.Column.Value value ->
                        addSearch(value, field(field, "item", SqlType.JSONB));
                case Json.Column.Nested inner -> nested.add(inner);
            }
        }
        return new RowPath(
                parse(path.path()).with(operands.classes()),
                field,
                nested.stream().map(this::rowPath).toList());
    }

    private void addSearch(Json.Column.Value column, Expr item) {
        Name name = column.name();
        ResultType type = operands.resultType(column.output());
        String path = column.path() != null ? column.path() : memberPath(name.text());
        Expr value =
                new SearchBinder(
                                operands,
                                functionOf(column, type.base()),
                                type,
                                column.handling(),
                                name.text(),
                                name.position())
                        .search(item, new Expr.Constant(parse(path), SqlType.JSONPATH), variables);
        // A domain does not refuse the NULL of a nested path without rows.
        add(
                name,
                value instanceof Expr.DomainValue ? SystemColumns.ifPresent(item, value) : value,
                operands.declared(type));
    }

    private static SqlJson functionOf(Json.Column.Value column, SqlType type) {
        if (column.exists()) {
            return SqlJson.JSON_EXISTS;
        }
        boolean isScalar =
                column.output().format() == SqlJson.Format.NONE
                        && column.handling().wrapper() == SqlJson.Wrapper.UNSPECIFIED
                        && column.handling().quotes() == SqlJson.Quotes.UNSPECIFIED
                        && !JsonOperands.isJson(type)
                        && !type.isArray()
                        && type.kind() != TypeKind.RECORD;
        return isScalar ? SqlJson.JSON_VALUE : SqlJson.JSON_QUERY;
    }

    private void add(Name name, Expr value, DeclaredType declared) {
        claim(name);
        values.add(value);
        columns.add(OutputColumn.computed(name.text(), value.type()).withDeclared(declared));
    }

    private void claim(Name name) {
        if (!names.add(name.text())) {
            throw Errors.error(
                    ErrorCode.DUPLICATE_ALIAS,
                    "duplicate JSON_TABLE column or path name: " + name.text(),
                    name.position());
        }
    }

    private JsonPath parse(String path) {
        return Errors.at(table.position(), () -> JsonPath.parse(path));
    }

    private static String memberPath(String name) {
        StringBuilder path = new StringBuilder("$.");
        JsonFormat.quote(name, path);
        return path.toString();
    }

    private static Expr field(int index, String name, SqlType type) {
        return FieldAccess.field(
                new Expr.ColumnRef(0, SqlType.RECORD), index, new RowTypes.Field(name, type));
    }

    private static String describe(RowPath path) {
        return path.path()
                + path.nested().stream()
                        .map(each -> " NESTED (" + describe(each) + ")")
                        .collect(Collectors.joining());
    }
}
