package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.array.ArraySlice;
import io.quorate.sql.function.array.PartAssignment;
import io.quorate.sql.function.array.SliceAssignment;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.Accessor;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `array[i]`, `array[i:j]` and `jsonb['key']`.
public final class SubscriptBinder {
    /// Slices have no oid of their own; below this one each says which bounds are given.
    private static final int SLICE_OID = -1000;

    private static final int ASSIGNMENT_OID = -999;
    private static final int NAME_BYTE_OID = -998;
    private static final int NAME_BYTES = 64;

    private final ExpressionBinder expressions;
    private final Coercer coercer;

    public SubscriptBinder(ExpressionBinder expressions, Coercer coercer) {
        this.expressions = expressions;
        this.coercer = coercer;
    }

    Expr bind(Expr value, List<Accessor> accessors, int position) {
        for (Accessor accessor : accessors) {
            if (accessor instanceof Accessor.Field || accessor instanceof Accessor.AllFields) {
                throw Errors.unsupported("access to a field of a value", accessor.position());
            }
        }
        if (value.type().kind() == TypeKind.JSONB) {
            return path(value, accessors, position);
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

    /// What a column is after `SET column[…] = value`, or with a value given to a part of it.
    public Expr assigned(Expr column, DataStatement.Target target, Expr value) {
        return assigned(column, target.accessors(), target, value);
    }

    private Expr assigned(
            Expr whole, List<Accessor> accessors, DataStatement.Target target, Expr value) {
        SqlType type = whole.type();
        boolean isSlice = accessors.stream().anyMatch(Accessor.Slice.class::isInstance);
        if (accessors.getFirst() instanceof Accessor.Field field) {
            return withField(whole, field, accessors, target, value);
        }
        boolean json = type.kind() == TypeKind.JSONB;
        SqlType element = json ? type : type.elementWithTypmod();
        if (element == null || !json && !type.isArray()) {
            throw noSubscripts(type, target.position());
        }
        SqlType part = isSlice && !json ? type : element;
        Expr coerced = coercer.toOrNull(value, part, CastContext.ASSIGNMENT, target.position());
        if (coerced == null) {
            throw Errors.error(
                            ErrorCode.DATATYPE_MISMATCH,
                            "subscripted assignment to \""
                                    + target.column().text()
                                    + "\" requires type "
                                    + part.format()
                                    + " but expression is of type "
                                    + value.type().format(),
                            target.position())
                    .withHint("You will need to rewrite or cast the expression.");
        }
        List<Expr> children = new ArrayList<>(List.of(whole, coerced));
        Implementation implementation;
        if (json) {
            children.add(steps(accessors, target.position()));
            implementation = PartAssignment.ofJson(beginsWithNumber(target));
        } else if (isSlice) {
            int given = bounds(accessors, children);
            implementation = new SliceAssignment(element.withTypmod(-1), accessors.size(), given);
        } else {
            for (Accessor accessor : accessors) {
                if (!(accessor instanceof Accessor.Index index)) {
                    throw Errors.unsupported(
                            "an assignment to such a part of a column", accessor.position());
                }
                children.add(subscript(index.index()));
            }
            implementation = PartAssignment.ofArray(element.withTypmod(-1));
        }
        Callee callee =
                new Callee(
                        ASSIGNMENT_OID,
                        "assigned",
                        null,
                        children.stream().map(Expr::type).toList(),
                        type,
                        false,
                        false,
                        Volatility.IMMUTABLE,
                        implementation);
        return new Expr.Call(callee, children);
    }

    /// A record with another value in one field, or in a part of it.
    private Expr withField(
            Expr whole,
            Accessor.Field field,
            List<Accessor> accessors,
            DataStatement.Target target,
            Expr value) {
        SqlType type = whole.type();
        String shown = "cannot assign to field \"" + field.name() + "\" of column \"";
        if (type.fields().isEmpty()) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    shown
                            + target.column().text()
                            + "\" because its type "
                            + type.format()
                            + " is not a composite type",
                    target.position());
        }
        List<Accessor> rest = accessors.subList(1, accessors.size());
        List<Expr> children = new ArrayList<>();
        boolean found = false;
        for (SqlType.Field each : type.fields()) {
            Expr old = FieldAccess.of(whole, each.name(), target.position());
            if (!each.name().equals(field.name())) {
                children.add(old);
                continue;
            }
            found = true;
            children.add(
                    rest.isEmpty()
                            ? coercer.toColumn(value, each.type(), each.name(), target.position())
                            : assigned(old, rest, target, value));
        }
        if (!found) {
            throw Errors.error(
                    ErrorCode.UNDEFINED_COLUMN,
                    shown
                            + target.column().text()
                            + "\" because there is no such column in data type "
                            + type.format(),
                    target.position());
        }
        return new Expr.Row(children, type);
    }

    private boolean beginsWithNumber(DataStatement.Target target) {
        return target.accessors().getFirst() instanceof Accessor.Index index
                && expressions.bind(index.index()).type().category() == TypeCategory.NUMERIC;
    }

    private static QuorateException noSubscripts(SqlType type, int position) {
        return Errors.error(
                ErrorCode.DATATYPE_MISMATCH,
                "cannot subscript type "
                        + type.format()
                        + " because it does not support subscripting",
                position);
    }

    private Expr subscript(Expression written) {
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
    private int bounds(List<Accessor> accessors, List<Expr> children) {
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
    private Expr.ArrayOf steps(List<Accessor> accessors, int position) {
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
