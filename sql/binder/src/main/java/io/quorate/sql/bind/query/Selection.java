package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.bind.resolve.OutputNames;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SetFunctions;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.type.RowTypes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The columns of a select list or of RETURNING, with `*` spread out.
public final class Selection {
    private Selection() {}

    public record Output(Expr expr, OutputColumn column, int position) {}

    public static List<Output> bind(
            List<Query.SelectItem> items, ExpressionBinder expressions, boolean settled) {
        List<Output> outputs = new ArrayList<>();
        Coercer coercer = new Coercer(expressions.binding());
        for (Query.SelectItem item : items) {
            if (item.expression() instanceof Expression.Star star) {
                outputs.addAll(star(star, expressions));
                continue;
            }
            if (item.expression() instanceof Expression.Indirection fields
                    && fields.accessors().getLast() instanceof Expression.Accessor.AllFields) {
                outputs.addAll(fields(fields, expressions));
                continue;
            }
            Expr expr = expressions.bind(item.expression());
            int position = item.expression().position();
            if (settled) {
                expr = coercer.settled(expr, position);
            }
            outputs.add(new Output(expr, column(item, expr, expressions), position));
        }
        return outputs;
    }

    /// `(record).*`.
    private static List<Output> fields(
            Expression.Indirection written, ExpressionBinder expressions) {
        int position = written.position();
        if (written.accessors().size() > 1) {
            throw Errors.unsupported("the fields of such a value", position);
        }
        Expr value = expressions.bind(written.base());
        Scope.Table table = expressions.rows().tableOf(written.base());
        if (table != null) {
            return star(new Expression.Star(List.of(table.alias()), position), expressions);
        }
        Binding binding = expressions.binding();
        DeclaredType declared = binding.declaredType(written.base());
        if (value instanceof Expr.Row row) {
            Schema schema = binding.context().schema();
            return columns(row, declared.fieldsOf(row.type(), schema), schema, position);
        }
        List<OutputColumn> fields = RowBinder.fieldsOf(value, declared, binding, position);
        List<Output> outputs = new ArrayList<>();
        for (OutputColumn field : fields) {
            outputs.add(
                    new Output(
                            FieldAccess.at(
                                    value,
                                    outputs.size(),
                                    new RowTypes.Field(field.name(), field.type())),
                            field,
                            position));
        }
        return outputs;
    }

    private static List<Output> columns(
            Expr.Row row, List<OutputColumn> fields, Schema schema, int position) {
        List<Output> outputs = new ArrayList<>();
        for (int i = 0; i < row.fields().size(); i++) {
            Expr child = row.fields().get(i);
            String name = row.names().isEmpty() ? "f" + (i + 1) : row.names().get(i);
            DeclaredType declared =
                    fields.isEmpty()
                            ? DeclaredType.PLAIN
                            : fields.get(i)
                                    .declared()
                                    .ofColumn()
                                    .withoutStructure(child.type(), schema);
            outputs.add(
                    new Output(
                            child,
                            OutputColumn.computed(name, child.type()).withDeclared(declared),
                            position));
        }
        return outputs;
    }

    private static OutputColumn column(
            Query.SelectItem item, Expr expr, ExpressionBinder expressions) {
        String name = OutputNames.of(item);
        expressions.binding().record(found -> found.outputName(item, name));
        if (item.expression() instanceof Expression.ColumnReference reference) {
            Scope.Column column = expressions.lookup(reference);
            if (column != null) {
                return new OutputColumn(
                        name, expr.type(), column.tableOid(), column.number(), column.declared());
            }
        }
        return OutputColumn.computed(name, expr.type())
                .withDeclared(expressions.binding().declaredType(item.expression()));
    }

    private static List<Output> star(Expression.Star star, ExpressionBinder expressions) {
        List<Output> outputs = new ArrayList<>();
        List<Scope.Column> columns = expressions.columnsOf(star);
        expressions
                .binding()
                .record(found ->
                        found.columns(star, columns.stream().map(Scope.Column::resolved).toList()));
        for (Scope.Column column : columns) {
            StatementMemory.addToPlan(2 * StatementMemory.EXPRESSION_BYTES);
            Expr expr = expressions.placed(column, star.position());
            outputs.add(
                    new Output(
                            expr,
                            new OutputColumn(
                                    column.name(),
                                    expr.type(),
                                    column.tableOid(),
                                    column.number(),
                                    column.declared()),
                            star.position()));
        }
        return outputs;
    }

    static List<Scope.Column> columnsOf(Expression.Star star, Scope scope) {
        List<String> qualifier = star.qualifier();
        if (qualifier.isEmpty()) {
            if (scope.tables().isEmpty() && scope.columns().isEmpty()) {
                throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        "SELECT * with no tables specified is not valid",
                        star.position());
            }
            return scope.columns();
        }
        String schema = qualifier.size() > 1 ? qualifier.get(qualifier.size() - 2) : null;
        List<Scope.Column> columns = scope.findAll(schema, qualifier.getLast(), star.position());
        if (columns == null) {
            throw ExpressionBinder.missingTable(qualifier.getLast(), star.position());
        }
        return columns;
    }

    /// The output column that an item of ORDER BY or GROUP BY means by its number or name alone; -1
    /// where it means none.
    static int outputSlot(Expression expression, List<OutputColumn> columns, String clause) {
        int byNumber = outputNumber(expression, columns.size(), clause);
        if (byNumber >= 0) {
            return byNumber;
        }
        String name = bareName(expression);
        if (name == null) {
            return -1;
        }
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).name().equals(name)) {
                return i;
            }
        }
        return -1;
    }

    /// As [#outputSlot], by number only.
    static int outputNumber(Expression expression, int count, String clause) {
        if (!(expression instanceof Expression.NumberLiteral number)) {
            if (expression instanceof Expression.StringLiteral
                    || expression instanceof Expression.BooleanLiteral) {
                throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        "non-integer constant in " + clause,
                        expression.position());
            }
            return -1;
        }
        if (!number.isInteger()) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "non-integer constant in " + clause,
                    expression.position());
        }
        // More digits than any select list has columns.
        int position = number.text().length() > 6 ? -1 : Integer.parseInt(number.text());
        if (position < 1 || position > count) {
            throw Errors.error(
                    ErrorCode.INVALID_COLUMN_REFERENCE,
                    clause + " position " + number.text() + " is not in select list",
                    expression.position());
        }
        return position - 1;
    }

    static @Nullable String bareName(Expression expression) {
        return expression instanceof Expression.ColumnReference column && column.parts().size() == 1
                ? column.last()
                : null;
    }

    public static void refuseSets(List<List<Expr>> rows, String place, int position) {
        for (List<Expr> row : rows) {
            for (Expr expr : row) {
                if (SetFunctions.occurIn(expr)) {
                    throw Errors.error(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "set-returning functions are not allowed in " + place,
                            position);
                }
            }
        }
    }
}
