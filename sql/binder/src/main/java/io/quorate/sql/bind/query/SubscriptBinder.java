package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.OperatorBinder;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.array.ArraySlice;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.Accessor;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.TypeKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `array[i]`, `array[i:j]`, `jsonb['key']` and `hstore['key']`.
public final class SubscriptBinder {
    /// Slices have no oid of their own; below this one each says which bounds are given.
    private static final int SLICE_OID = -1000;

    private static final int NAME_BYTE_OID = -998;
    private static final int NAME_BYTES = 64;

    private final ExpressionBinder expressions;
    private final Coercer coercer;

    public SubscriptBinder(ExpressionBinder expressions, Coercer coercer) {
        this.expressions = expressions;
        this.coercer = coercer;
    }

    Expr bind(Expr value, List<Accessor> accessors, int position) {
        if (value.type().kind() == TypeKind.JSONB) {
            return path(value, accessors, position);
        }
        if (value.type().sameTypeAs(ExtensionTypes.HSTORE)) {
            return new OperatorBinder(expressions.binding(), coercer)
                    .infix("->", value, key(accessors), position);
        }
        if (value.type().kind() == TypeKind.NAME
                && accessors.size() == 1
                && accessors.getFirst() instanceof Accessor.Index index) {
            return byteOfName(value, subscript(index.index()));
        }
        SqlType element = value.type().elementWithTypmod();
        if (element == null || !value.type().isArray()) {
            throw noSubscripts(value.type(), position);
        }
        if (accessors.stream().anyMatch(Accessor.Slice.class::isInstance)) {
            return slice(value, accessors);
        }
        List<Expr> children = new ArrayList<>();
        children.add(value);
        for (Accessor accessor : accessors) {
            if (accessor instanceof Accessor.Index index) {
                children.add(subscript(index.index()));
            }
        }
        return new Expr.Subscript(children, element);
    }

    /// A `name` is also an array of `"char"`, from 0 and padded with zeros. pg_dump reads it so.
    private static Expr byteOfName(Expr name, Expr index) {
        Implementation implementation =
                (_, arguments) -> {
                    if (arguments[0] == null || arguments[1] == null) {
                        return null;
                    }
                    byte[] bytes = Args.textAt(arguments, 0).getBytes(StandardCharsets.UTF_8);
                    long at = Args.longAt(arguments, 1);
                    if (at < 0 || at >= NAME_BYTES) {
                        return null;
                    }
                    return at >= bytes.length
                            ? ""
                            : StringTypes.fitChar("\\%03o".formatted(bytes[(int) at] & 0xff));
                };
        Callee callee =
                new Callee(
                        NAME_BYTE_OID,
                        "name_byte",
                        null,
                        List.of(name.type(), index.type()),
                        SqlType.CHAR,
                        true,
                        false,
                        Volatility.IMMUTABLE,
                        implementation);
        return new Expr.Call(callee, List.of(name, index));
    }

    /// How many subscripts stand before the next field. At least one must.
    public static int leadingSubscripts(List<Accessor> accessors) {
        int count = 0;
        while (count < accessors.size()
                && (accessors.get(count) instanceof Accessor.Index
                        || accessors.get(count) instanceof Accessor.Slice)) {
            count++;
        }
        if (count == 0) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "row expansion via \"*\" is not supported here",
                    accessors.getFirst().position());
        }
        return count;
    }

    public static QuorateException noSubscripts(SqlType type, int position) {
        return Errors.error(
                ErrorCode.DATATYPE_MISMATCH,
                "cannot subscript type "
                        + type.format()
                        + " because it does not support subscripting",
                position);
    }

    public Expr subscript(Expression written) {
        return coercer.to(
                expressions.bind(written),
                SqlType.INT4,
                CastContext.ASSIGNMENT,
                written.position());
    }

    /// A single subscript among slices stands for a slice from 1 on.
    private Expr slice(Expr value, List<Accessor> accessors) {
        List<Expr> children = new ArrayList<>();
        children.add(value);
        int given = bounds(accessors, children);
        Callee callee =
                new Callee(
                        SLICE_OID - given,
                        "slice",
                        null,
                        children.stream().map(Expr::type).toList(),
                        value.type(),
                        true,
                        false,
                        Volatility.IMMUTABLE,
                        new ArraySlice(accessors.size(), given));
        return new Expr.Call(callee, children);
    }

    /// Adds the bounds of slices that are written, and says which those are: two bits for each slice.
    public int bounds(List<Accessor> accessors, List<Expr> children) {
        int given = 0;
        for (int i = 0; i < accessors.size(); i++) {
            if (accessors.get(i) instanceof Accessor.Slice slice) {
                given |= bound(slice.lower(), children) ? 1 << 2 * i : 0;
                given |= bound(slice.upper(), children) ? 2 << 2 * i : 0;
            } else if (accessors.get(i) instanceof Accessor.Index index) {
                children.add(new Expr.Constant(1L, SqlType.INT4));
                children.add(subscript(index.index()));
                given |= 3 << 2 * i;
            }
        }
        return given;
    }

    private boolean bound(@Nullable Expression written, List<Expr> children) {
        if (written == null) {
            return false;
        }
        children.add(subscript(written));
        return true;
    }

    /// The subscript of an hstore.
    public Expr key(List<Accessor> accessors) {
        if (accessors.size() != 1 || !(accessors.getFirst() instanceof Accessor.Index index)) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "hstore allows only one subscript",
                    accessors.getFirst().position());
        }
        return coercer.to(
                expressions.bind(index.index()),
                SqlType.TEXT,
                CastContext.ASSIGNMENT,
                index.position());
    }

    private Expr path(Expr value, List<Accessor> accessors, int position) {
        ResolvedFunction function =
                (ResolvedFunction)
                        expressions
                                .binding()
                                .functions()
                                .resolve(
                                        "jsonb_extract_path",
                                        new WrittenArguments(
                                                List.of(SqlType.JSONB, SqlType.TEXT_ARRAY),
                                                List.of(),
                                                true));
        return new Expr.Call(Callee.of(function), List.of(value, steps(accessors, position)));
    }

    /// Each subscript is a key or the number of an element.
    public Expr.ArrayOf steps(List<Accessor> accessors, int position) {
        List<Expr> steps = new ArrayList<>();
        for (Accessor accessor : accessors) {
            if (!(accessor instanceof Accessor.Index index)) {
                throw Errors.error(
                        ErrorCode.DATATYPE_MISMATCH,
                        "jsonb subscript does not support slices",
                        accessor.position());
            }
            Expr step = expressions.bind(index.index());
            SqlType type = step.type();
            Expr number =
                    type.kind() == TypeKind.UNKNOWN
                            ? null
                            : coercer.toOrNull(step, SqlType.INT4, CastContext.IMPLICIT, position);
            boolean isText = number == null;
            Expr text =
                    coercer.toOrNull(
                            number == null ? step : number,
                            SqlType.TEXT,
                            isText ? CastContext.IMPLICIT : CastContext.EXPLICIT,
                            position);
            if (text == null) {
                throw Errors.error(
                                ErrorCode.DATATYPE_MISMATCH,
                                "subscript type " + type.format() + " is not supported",
                                index.index().position())
                        .withHint("jsonb subscript must be coercible to either integer or text.");
            }
            steps.add(text);
        }
        return new Expr.ArrayOf(steps, SqlType.TEXT_ARRAY);
    }
}
