package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.Accessor;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.type.TypeKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds attribute notation: `t.f` and `(value).f` call the function `f` if there is no column or field of that name.
record AttributeCalls(ExpressionBinder expressions) {

    /// Binds a qualified name that is no column. Returns null if its table is not visible, and throws 42703 if no function
    /// takes the table's row.
    @Nullable Expr ofTable(Expression.ColumnReference reference) {
        List<String> parts = reference.parts();
        int position = reference.position();
        String alias = parts.get(parts.size() - 2);
        String schema = parts.size() > 2 ? parts.getFirst() : null;
        Expression.Star row = new Expression.Star(List.of(alias), position);
        if (expressions.scope().findTable(schema, alias, position) == null) {
            VariableReferences variables = VariableReferences.of(expressions);
            boolean isParameter =
                    schema == null && variables != null && variables.whole(row) != null;
            return isParameter ? bind(reference, reference.last(), row, List.of()) : null;
        }
        Expr call = bind(reference, reference.last(), row, List.of());
        if (call == null) {
            throw Errors.error(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column " + alias + "." + reference.last() + " does not exist",
                    position);
        }
        return call;
    }

    /// Binds an indirection whose accessor at `index` is no field. Throws `noField` if it is no function either.
    Expr ofValue(Expression.Indirection access, int index, String name, QuorateException noField) {
        List<Accessor> path = access.accessors();
        Expr call =
                noField.code() == ErrorCode.AMBIGUOUS_COLUMN
                        ? null
                        : bind(
                                access,
                                name,
                                followed(access.base(), path.subList(0, index)),
                                path.subList(index + 1, path.size()));
        if (call == null) {
            throw noField;
        }
        return call;
    }

    private @Nullable Expr bind(
            Expression written, String name, Expression argument, List<Accessor> rest) {
        Expression spelled = followed(call(name, argument, written.position()), rest);
        Expr bound;
        try {
            bound = expressions.bind(spelled);
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.UNDEFINED_FUNCTION
                    && error.code() != ErrorCode.AMBIGUOUS_FUNCTION) {
                throw error;
            }
            return null;
        }
        // A mistaken t.name or t.text must not turn the row into a string.
        if (bound instanceof Expr.Cast cast
                && cast.operand().type().kind() == TypeKind.RECORD
                && cast.type().name().equals(name)) {
            return null;
        }
        Binding binding = expressions.binding();
        binding.record(found -> found.attributeCall(written, spelled));
        binding.declare(written, binding.declaredType(spelled));
        return bound;
    }

    private static Expression followed(Expression base, List<Accessor> path) {
        return path.isEmpty() ? base : new Expression.Indirection(base, path, base.position());
    }

    private static Expression call(String name, Expression argument, int position) {
        return new Expression.FunctionCall(
                new QualifiedName(List.of(name), position),
                List.of(new Expression.Argument(null, argument, false, position)),
                false,
                false,
                List.of(),
                List.of(),
                null,
                null,
                Expression.FunctionCall.Syntax.CALL,
                position);
    }
}
