package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.cast.TypeRules;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds and applies users' casts at one place of a statement. A stored definition sees none: it has a
/// [BoundSql.UserCast] wherever one was applied, so a later cast cannot change its meaning.
public final class UserCasts implements TypeRules {
    private final Binding binding;
    private final Place place;
    private final Schema schema;

    /// The last type that was found to have no casts. Resolution asks for the same type once for each candidate.
    private int sourceWithoutCasts;

    UserCasts(Binding binding, Place place) {
        this.binding = binding;
        this.place = place;
        schema = binding.context().schema();
    }

    /// The rules of a database without its casts.
    public static TypeRules none(Schema schema) {
        return new TypeRules() {
            @Override
            public SqlType multirangeOf(SqlType range) {
                return schema.type(range.oid()) instanceof TypeDescriptor.RangeType own
                        ? RoutineTypes.of(own.multirangeOid(), schema)
                        : RangeTypes.multirangeOf(range);
            }
        };
    }

    @Override
    public SqlType multirangeOf(SqlType range) {
        return none(schema).multirangeOf(range);
    }

    @Override
    public boolean isImplicit(SqlType source, SqlType target) {
        CastDescriptor cast = find(source, target);
        return cast == null
                ? BUILT_IN.isImplicit(source, target) || isStoredRowKey(source, target)
                : cast.appliesIn(CastContext.IMPLICIT);
    }

    /// Whether the text comes from the catalog, and must bind as it did when it was stored.
    public boolean readsStoredText() {
        return !binding.findsRoutinesAt(place);
    }

    /// Whether a stored definition takes a `tid` as its row's key without a written cast.
    boolean isStoredRowKey(SqlType source, SqlType target) {
        return source.sameTypeAs(SqlType.TID)
                && target.sameTypeAs(SqlType.BYTEA)
                && readsStoredText();
    }

    /// The cast between the types, or else between the elements of two array types.
    @Nullable CastDescriptor find(SqlType source, SqlType target) {
        if (source.oid() == sourceWithoutCasts
                || source.kind() == TypeKind.UNKNOWN
                || source.sameTypeAs(target)
                || !binding.findsRoutinesAt(place)) {
            return null;
        }
        if (!source.isArray() && schema.castsFrom(source.oid()).isEmpty()) {
            sourceWithoutCasts = source.oid();
            return null;
        }
        CastDescriptor cast = schema.findCast(source.oid(), target.oid());
        return cast == null && source.isArray() && target.kind() == TypeKind.ARRAY
                ? find(TypeText.elementOf(source), TypeText.elementOf(target))
                : cast;
    }

    /// Applies a cast that [#find] gave.
    Expr apply(CastDescriptor cast, Expr value, SqlType target, boolean isExplicit, int position) {
        boolean isOfElements = cast.target() != target.oid();
        if (isOfElements && cast.function() != 0) {
            throw Errors.unsupported(
                            "applying a user-defined cast function to the elements of an array",
                            position)
                    .withHint("Create a cast between the array types.");
        }
        var conversion =
                new BoundSql.Conversion(
                        target.oid(),
                        target.typmod(),
                        (int) cast.function(),
                        isExplicit,
                        isOfElements);
        binding.record(found -> found.cast(binding.syntaxOf(value), conversion));
        return apply(conversion, value);
    }

    public Expr apply(BoundSql.Conversion conversion, Expr value) {
        SqlType target = RoutineTypes.of(conversion.typeOid(), schema);
        Expr converted =
                conversion.function() != 0
                        ? call(conversion, value)
                        : new Expr.Cast(
                                value,
                                target,
                                conversion.isOfElements()
                                        ? Casts.inOutOfElements(value.type(), target)
                                        : Casts.inOut(value.type(), target),
                                conversion.isExplicit());
        return builtInCast(
                converted, target.withTypmod(conversion.typmod()), conversion.isExplicit());
    }

    /// The function may also take the modifier, and whether the cast is explicit.
    private Expr call(BoundSql.Conversion conversion, Expr value) {
        List<Expr> arguments =
                new ArrayList<>(
                        List.of(
                                value,
                                new Expr.Constant((long) conversion.typmod(), SqlType.INT4),
                                new Expr.Constant(conversion.isExplicit(), SqlType.BOOL)));
        Callee callee =
                UserFunctions.callee(
                        conversion.function(),
                        arguments.stream().map(Expr::type).toList(),
                        null,
                        binding,
                        place);
        arguments.set(0, builtInCast(value, callee.argumentTypes().getFirst(), false));
        return new Expr.Call(
                callee, List.copyOf(arguments.subList(0, callee.argumentTypes().size())));
    }

    private static Expr builtInCast(Expr value, SqlType type, boolean isExplicit) {
        if (value.type().sameTypeAs(type) && type.typmod() < 0) {
            return value;
        }
        Coercion coercion =
                Casts.find(
                        value.type(),
                        type,
                        isExplicit ? CastContext.EXPLICIT : CastContext.ASSIGNMENT);
        if (coercion == null) {
            throw new QuorateException(
                    ErrorCode.CANNOT_COERCE,
                    "cannot cast type %s to %s".formatted(value.type(), type));
        }
        return new Expr.Cast(value, type, coercion, isExplicit);
    }
}
