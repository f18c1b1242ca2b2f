package io.quorate.sql.bind.dml;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.SubscriptBinder;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.array.PartAssignment;
import io.quorate.sql.function.array.SliceAssignment;
import io.quorate.sql.function.extension.HstoreFunctions;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression.Accessor;
import io.quorate.sql.stored.BoundForms;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Binds `SET column[i].field = value`: one call that takes the old column, the value and all subscripts, and
/// returns the new column.
final class PartAssignmentBinder {
    private static final int ASSIGNMENT_OID = -999;

    private final ExpressionBinder expressions;
    private final SubscriptBinder subscripts;
    private final Coercer coercer;

    /// Prepares the value for the type of the assigned part, ahead of the assignment cast.
    private final BiFunction<Expr, SqlType, Expr> conversion;

    /// Makes the new value of one part from its old one.
    private interface Step {
        @Nullable Object apply(
                CallContext context, @Nullable Object old, @Nullable Object[] arguments);
    }

    PartAssignmentBinder(ExpressionBinder expressions, Coercer coercer) {
        this(expressions, coercer, (value, _) -> value);
    }

    PartAssignmentBinder(
            ExpressionBinder expressions,
            Coercer coercer,
            BiFunction<Expr, SqlType, Expr> conversion) {
        this.conversion = conversion;
        this.expressions = expressions;
        this.subscripts = new SubscriptBinder(expressions, coercer);
        this.coercer = coercer;
    }

    /// What a column is after `value` is given to a part of it.
    Expr assigned(Expr column, DataStatement.Target target, Expr value) {
        List<Expr> children = new ArrayList<>(List.of(column, value));
        Step step = step(column.type(), target.accessors(), target, children);
        Callee callee =
                new Callee(
                        ASSIGNMENT_OID,
                        "assigned",
                        null,
                        children.stream().map(Expr::type).toList(),
                        column.type(),
                        false,
                        false,
                        Volatility.IMMUTABLE,
                        (context, arguments) -> step.apply(context, arguments[0], arguments));
        return new Expr.Call(callee, children);
    }

    /// Coerces the value, which is the second of `children`, and adds the path to them. Calls with equal
    /// children count as equal, so that includes what `Step`s hold themselves.
    private Step step(
            SqlType type, List<Accessor> path, DataStatement.Target target, List<Expr> children) {
        if (path.getFirst() instanceof Accessor.Field field) {
            return ofField(type, field, path.subList(1, path.size()), target, children);
        }
        List<Accessor> own = path.subList(0, SubscriptBinder.leadingSubscripts(path));
        List<Accessor> rest = path.subList(own.size(), path.size());
        boolean json = type.kind() == TypeKind.JSONB;
        boolean hstore = type.sameTypeAs(ExtensionTypes.HSTORE);
        SqlType element = json ? type : hstore ? SqlType.TEXT : type.elementWithTypmod();
        if (element == null || (!json && !hstore && !type.isArray())) {
            throw SubscriptBinder.noSubscripts(type, target.position());
        }
        boolean isSlice = type.isArray() && own.stream().anyMatch(Accessor.Slice.class::isInstance);
        SqlType part = isSlice ? type : element;
        Step inner = rest.isEmpty() ? null : step(part, rest, target, children);
        if (inner == null) {
            children.set(1, coerced(conversion.apply(children.get(1), part), part, target));
        }
        int first = children.size();
        int given = 0;
        Implementation assignment;
        if (json) {
            children.add(subscripts.steps(own, target.position()));
            assignment =
                    PartAssignment.ofJson(
                            own.getFirst() instanceof Accessor.Index index
                                    && expressions.bind(index.index()).type().category()
                                            == TypeCategory.NUMERIC);
        } else if (hstore) {
            children.add(subscripts.key(own));
            assignment = HstoreFunctions.ASSIGNMENT;
        } else if (isSlice) {
            given = subscripts.bounds(own, children);
            assignment = new SliceAssignment(element.withTypmod(-1), own.size(), given);
        } else {
            own.forEach(
                    index -> children.add(subscripts.subscript(((Accessor.Index) index).index())));
            assignment = PartAssignment.ofArray(element.withTypmod(-1));
        }
        int count = children.size() - first;
        children.add(new Expr.Constant((long) given, SqlType.INT4));
        return (context, old, arguments) -> {
            @Nullable Object[] operands = new Object[2 + count];
            System.arraycopy(arguments, first, operands, 2, count);
            operands[0] = old;
            operands[1] =
                    inner == null
                            ? arguments[1]
                            : inner.apply(context, elementOf(operands), arguments);
            return assignment.call(context, operands);
        };
    }

    private Expr coerced(Expr value, SqlType type, DataStatement.Target target) {
        Expr coerced = coercer.toOrNull(value, type, CastContext.ASSIGNMENT, target.position());
        if (coerced == null) {
            throw Errors.error(
                            ErrorCode.DATATYPE_MISMATCH,
                            "subscripted assignment to \""
                                    + target.column().text()
                                    + "\" requires type "
                                    + type.format()
                                    + " but expression is of type "
                                    + value.type().format(),
                            target.position())
                    .withHint("You will need to rewrite or cast the expression.");
        }
        return coerced;
    }

    /// The element that the operands of an array assignment are about; null if there is none yet.
    private static @Nullable Object elementOf(@Nullable Object[] operands) {
        if (!(operands[0] instanceof SqlArray array) || array.dimensions() != operands.length - 2) {
            return null;
        }
        int index = 0;
        for (int i = 0; i < array.dimensions(); i++) {
            long offset =
                    operands[i + 2] instanceof Long subscript
                            ? subscript - array.lowerBound(i)
                            : -1;
            if (offset < 0 || offset >= array.length(i)) {
                return null;
            }
            index = index * array.length(i) + (int) offset;
        }
        return array.get(index);
    }

    private Step ofField(
            SqlType type,
            Accessor.Field written,
            List<Accessor> rest,
            DataStatement.Target target,
            List<Expr> children) {
        List<SqlType.Field> fields = type.fields();
        Binding binding = expressions.binding();
        binding.record(found -> found.field(written, type));
        BoundSql.FieldId id = BoundSql.FieldId.parse(written.name());
        String name =
                id == null ? written.name() : BoundForms.fieldName(id, binding.context().schema());
        int index = fields.stream().map(SqlType.Field::name).toList().indexOf(name);
        if (index < 0) {
            String shown =
                    "cannot assign to field \""
                            + written.name()
                            + "\" of column \""
                            + target.column().text()
                            + "\" because ";
            throw !type.hasKnownFields()
                    ? Errors.error(
                            ErrorCode.DATATYPE_MISMATCH,
                            shown + "its type " + type.format() + " is not a composite type",
                            target.position())
                    : Errors.error(
                            ErrorCode.UNDEFINED_COLUMN,
                            shown + "there is no such column in data type " + type.format(),
                            target.position());
        }
        SqlType.Field field = fields.get(index);
        children.add(new Expr.Constant(field.name(), SqlType.TEXT));
        if (rest.isEmpty()) {
            children.set(
                    1,
                    coercer.toColumn(
                            conversion.apply(children.get(1), field.type()),
                            field.type(),
                            field.name(),
                            target.position()));
        }
        Step inner =
                rest.isEmpty()
                        ? (_, _, arguments) -> arguments[1]
                        : step(field.type(), rest, target, children);
        return (context, old, arguments) -> {
            List<TypedDatum> record = new ArrayList<>();
            for (SqlType.Field each : fields) {
                Object value =
                        old == null
                                ? null
                                : ((TypedDatum) ((List<?>) old).get(record.size())).value();
                record.add(
                        new TypedDatum(
                                each.name(),
                                each.type(),
                                record.size() == index
                                        ? inner.apply(context, value, arguments)
                                        : value));
            }
            return record;
        };
    }
}
