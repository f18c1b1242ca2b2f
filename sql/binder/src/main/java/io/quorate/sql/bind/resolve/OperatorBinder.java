package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.function.ResolvedOperator;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.stored.BoundForms;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds operators and brings their operands to the types they want.
public final class OperatorBinder {
    private final Binding binding;
    private final Coercer coercer;

    public OperatorBinder(Binding binding, Coercer coercer) {
        this.binding = binding;
        this.coercer = coercer;
    }

    public Expr infix(OperatorName name, Expr left, Expr right, int position) {
        checkSchema(name);
        return infix(name.symbol(), left, right, position);
    }

    public Expr infix(String symbol, Expr left, Expr right, int position) {
        ResolvedOperator resolved = resolve(symbol, left.type(), right.type(), position);
        return new Expr.Call(
                Callee.of(resolved),
                coercer.toArguments(List.of(left, right), resolved.argumentTypes(), position));
    }

    public Expr prefix(OperatorName name, Expr operand, int position) {
        checkSchema(name);
        ResolvedOperator resolved =
                Errors.at(
                        position,
                        () ->
                                binding.functions()
                                        .operators()
                                        .resolve(
                                                name.symbol(), null, operand.type(), this::exists));
        return new Expr.Call(
                Callee.of(resolved),
                coercer.toArguments(List.of(operand), resolved.argumentTypes(), position));
    }

    public ResolvedOperator resolve(String symbol, SqlType left, SqlType right, int position) {
        return coercer.resolved(
                List.of(left, right),
                types ->
                        binding.functions()
                                .operators()
                                .resolve(symbol, types.get(0), types.get(1), this::exists),
                position);
    }

    private boolean exists(int operator) {
        return AvailableExtension.provides(operator, binding.context().schema());
    }

    /// The way from a type to what an operator wants; null where there is nothing to do.
    public static @Nullable Coercion operandCoercion(SqlType source, SqlType wanted) {
        if (source.sameTypeAs(wanted)) {
            return null;
        }
        Coercion coercion = Casts.find(source, wanted, CastContext.IMPLICIT);
        return coercion == null || coercion.isIdentity() ? null : coercion;
    }

    public void checkSchema(OperatorName name) {
        String namespace = String.join(".", name.schema());
        if (!name.schema().isEmpty()
                && !namespace.equals("pg_catalog")
                && BoundForms.extensionOf(name, binding.context().schema()) == null
                && !AvailableExtension.hasOperators(namespace, binding.context().schema())) {
            throw Errors.unsupported("an operator of schema " + namespace, name.position());
        }
    }

    public static void requireBoolean(SqlType result, int position) {
        if (!result.sameTypeAs(SqlType.BOOL)) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    "row comparison operator must yield type boolean, not type " + result.format(),
                    position);
        }
    }
}
