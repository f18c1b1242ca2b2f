package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.dialect.MissingFeatures;
import io.quorate.sql.function.resolve.CommonType;
import io.quorate.sql.json.Json;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.cast.TypedLiteral;
import io.quorate.sql.type.value.AclItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Brings expressions to types.
public final class Coercer {
    private final Binding binding;

    private final UserCasts casts;

    /// For a place that is not part of a table's definition.
    public Coercer(Binding binding) {
        this(binding, Place.SELECT);
    }

    public Coercer(Binding binding, Place place) {
        this.binding = binding;
        casts = new UserCasts(binding, place);
    }

    public UserCasts rules() {
        return casts;
    }

    public static boolean isUnknown(Expr expr) {
        return expr.type().kind() == TypeKind.UNKNOWN;
    }

    /// To what a function or operator asks for, which was chosen so that there is a way. The
    /// pseudo-types take anything.
    public Expr toArgument(Expr expr, SqlType type, int position) {
        if (type.kind() == TypeKind.PSEUDO) {
            return expr instanceof Expr.Row ? settled(expr, position) : expr;
        }
        return to(expr, type, CastContext.IMPLICIT, position);
    }

    public List<Expr> toArguments(List<Expr> expressions, List<SqlType> types, int position) {
        List<Expr> coerced = new ArrayList<>();
        for (int i = 0; i < expressions.size(); i++) {
            coerced.add(toArgument(expressions.get(i), types.get(i), position));
        }
        return coerced;
    }

    /// 42846 where there is no way.
    public Expr to(Expr expr, SqlType type, CastContext context, int position) {
        Expr coerced = toOrNull(expr, type, context, position);
        if (coerced == null) {
            String types = expr.type().format() + " to " + type.format();
            MissingFeatures.CAST.refuse(
                    types, binding.context().schema().postgresVersion(), position);
            throw Errors.error(ErrorCode.CANNOT_COERCE, "cannot cast type " + types, position);
        }
        return coerced;
    }

    /// Null where the context allows no way.
    public @Nullable Expr toOrNull(Expr expr, SqlType type, CastContext context, int position) {
        if (context == CastContext.IMPLICIT && isStoredPrivilege(expr.type())) {
            return toOrNull(expr, type, CastContext.ASSIGNMENT, position);
        }
        SqlType source = expr.type();
        if (context == CastContext.IMPLICIT
                && source.sameTypeAs(SqlType.TEXT_ARRAY)
                && isStoredPrivilege(type)) {
            return toOrNull(expr, type, CastContext.EXPLICIT, position);
        }
        Coercion toParent = ParentRows.find(source, type, binding.context().schema());
        if (toParent != null) {
            return new Expr.Cast(expr, type, toParent, context == CastContext.EXPLICIT);
        }
        if (source.sameTypeAs(type) && (type.typmod() == -1 || type.typmod() == source.typmod())) {
            return expr instanceof Expr.Row ? settled(expr, position) : expr;
        }
        if (expr instanceof Expr.Row row && type.hasKnownFields()) {
            return record(row, type, context, position);
        }
        if (expr instanceof Expr.Parameter parameter
                && isUnknown(expr)
                && binding.literals().has(parameter)) {
            Coercion coercion = Errors.at(position, () -> Casts.find(source, type, context));
            return coercion == null ? null : binding.literals().settle(parameter, type, coercion);
        }
        if (expr instanceof Expr.Parameter parameter && isUnknown(expr)) {
            Expr settled = binding.parameters().settle(parameter.index(), type, position);
            return type.typmod() == -1 ? settled : toOrNull(settled, type, context, position);
        }
        if (expr instanceof Expr.ArrayOf array && context == CastContext.EXPLICIT) {
            Expr elements = arrayElements(array, type, position);
            if (elements != null) {
                return elements;
            }
        }
        if (expr instanceof Constant constant && isWidening(source, type)) {
            return new Constant(constant.value(), type);
        }
        if (expr instanceof Expr.Parameter parameter && isWidening(source, type)) {
            return new Expr.Parameter(parameter.index(), type);
        }
        if (casts.isStoredRowKey(source, type)) {
            binding.noteTidCast();
            return Exprs.rowKey(expr);
        }
        CastDescriptor own = casts.find(source, type);
        if (own != null) {
            return own.appliesIn(context)
                    ? casts.apply(own, expr, type, context == CastContext.EXPLICIT, position)
                    : null;
        }
        Coercion coercion = Errors.at(position, () -> Casts.find(source, type, context));
        if (coercion == null) {
            return null;
        }
        if (expr instanceof Constant constant && isUnknown(expr)) {
            Constant typed;
            try {
                typed =
                        new Constant(
                                Errors.at(
                                        position,
                                        () ->
                                                coercion.apply(
                                                        constant.value(),
                                                        binding.context().format())),
                                type);
            } catch (QuorateException error) {
                if (type.typmod() == -1 || type.kind() == TypeKind.INTERVAL) {
                    throw error;
                }
                // As in PostgreSQL, invalid text fails now, but a value that only exceeds the
                // modifier fails when it is evaluated. An interval is read under its modifier.
                return toOrNull(
                        to(expr, type.withTypmod(-1), context, position), type, context, position);
            }
            if (!binding.inlined().isEmpty()
                    && constant.value() != null
                    && (type.kind() == TypeKind.DATE
                            || type.kind() == TypeKind.TIMESTAMP
                            || type.kind() == TypeKind.TIMESTAMPTZ)
                    && !new TypedLiteral(constant.value(), coercion, typed.value())
                            .isFixed(binding.context().format())) {
                // Each call of a SQL function reads its literals again.
                return new Expr.Cast(expr, type, coercion, context == CastContext.EXPLICIT);
            }
            binding.literals().read(constant.value(), coercion, typed);
            binding.record(found -> found.typed(constant, typed));
            return typed;
        }
        if (expr instanceof Constant constant && constant.value() == null) {
            return Constant.nullOf(type);
        }
        if (source.sameTypeAs(SqlType.TID)
                || source.sameTypeAs(SqlType.XID)
                || type.sameTypeAs(SqlType.XID)) {
            binding.noteTidCast();
        }
        return new Expr.Cast(
                castsJsonNull(source, type) ? withoutJsonNull(expr) : expr,
                type,
                coercion,
                context == CastContext.EXPLICIT);
    }

    private boolean castsJsonNull(SqlType source, SqlType type) {
        return source.kind() == TypeKind.JSONB
                && (type.kind() == TypeKind.BOOL || type.category() == TypeCategory.NUMERIC)
                && binding.context().schema().has(Difference.JSON_NULL_CASTS);
    }

    /// `NULLIF(document, 'null')`. The cast itself stays strict, as the optimizer expects.
    private Expr withoutJsonNull(Expr document) {
        return new Expr.NullIf(
                Callee.of(
                        binding.functions().operators().resolve("=", SqlType.JSONB, SqlType.JSONB)),
                document,
                new Constant(Json.Null.INSTANCE, SqlType.JSONB));
    }

    /// Whether every integer of the first type is the same datum of the second.
    private static boolean isWidening(SqlType source, SqlType type) {
        return switch (source.kind()) {
            case INT2 -> type.kind() == TypeKind.INT4 || type.kind() == TypeKind.INT8;
            case INT4 -> type.kind() == TypeKind.INT8;
            default -> false;
        };
    }

    /// `ARRAY[…]::t[]` casts each element.
    private @Nullable Expr arrayElements(Expr.ArrayOf array, SqlType type, int position) {
        SqlType element = type.elementWithTypmod();
        if (type.kind() != TypeKind.ARRAY || element == null) {
            return null;
        }
        List<Expr> elements = new ArrayList<>();
        for (Expr each : array.children()) {
            Expr coerced =
                    toOrNull(
                            each,
                            each instanceof Expr.ArrayOf ? type : element,
                            CastContext.EXPLICIT,
                            position);
            if (coerced == null) {
                return null;
            }
            elements.add(coerced);
        }
        return new Expr.ArrayOf(elements, type);
    }

    /// For a place that takes a condition; 42804 where it is not one.
    ///
    /// @param place as the message names it, such as `WHERE`
    public Expr toBoolean(Expr expr, String place, int position) {
        Expr coerced = toOrNull(expr, SqlType.BOOL, CastContext.ASSIGNMENT, position);
        if (coerced == null) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    "argument of "
                            + place
                            + " must be type boolean, not type "
                            + expr.type().format(),
                    position);
        }
        return coerced;
    }

    /// For a value that goes into a column.
    public Expr toColumn(Expr expr, SqlType type, String column, int position) {
        Expr coerced = toOrNull(expr, type, CastContext.ASSIGNMENT, position);
        if (coerced == null) {
            throw Errors.error(
                            ErrorCode.DATATYPE_MISMATCH,
                            "column \""
                                    + column
                                    + "\" is of type "
                                    + type.withTypmod(-1).format()
                                    + " but expression is of type "
                                    + expr.type().withTypmod(-1).format(),
                            position)
                    .withHint("You will need to rewrite or cast the expression.");
        }
        return coerced;
    }

    /// `ROW(…)` as a value of a composite type: each field goes its own way.
    private Expr record(Expr.Row row, SqlType type, CastContext context, int position) {
        List<SqlType.Field> fields = type.fields();
        int given = row.fields().size();
        if (given != fields.size()) {
            throw noRecord(row, type, position)
                    .withDetail(
                            given < fields.size()
                                    ? "Input has too few columns."
                                    : "Input has too many columns.");
        }
        List<Expr> children = new ArrayList<>();
        for (int i = 0; i < given; i++) {
            Expr child = row.children().get(i);
            Expr coerced = toOrNull(child, fields.get(i).type(), context, position);
            if (coerced == null) {
                throw noRecord(row, type, position)
                        .withDetail(
                                "Cannot cast type "
                                        + child.type().format()
                                        + " to "
                                        + fields.get(i).type().format()
                                        + " in column "
                                        + (i + 1)
                                        + ".");
            }
            children.add(coerced);
        }
        binding.record(found -> found.composite(row, type));
        return new Expr.Row(children, type);
    }

    private static QuorateException noRecord(Expr.Row row, SqlType type, int position) {
        return Errors.error(
                ErrorCode.CANNOT_COERCE,
                "cannot cast type " + row.type().format() + " to " + type.format(),
                position);
    }

    /// What is unknown at the end of a select list is text, also in a row.
    public Expr settled(Expr expr, int position) {
        if (expr instanceof Expr.Row row) {
            return row.withChildren(
                    row.children().stream().map(each -> settled(each, position)).toList());
        }
        return isUnknown(expr) ? to(expr, SqlType.TEXT, CastContext.IMPLICIT, position) : expr;
    }

    /// As [CommonType#select], but the rows of different tables, or a table's and an anonymous one, meet as `record`.
    public SqlType commonType(List<SqlType> types, String context, int position) {
        SqlType common = commonTypeOrNull(types);
        return common != null
                ? common
                : Errors.at(position, () -> CommonType.select(types, context, casts));
    }

    public @Nullable SqlType commonTypeOrNull(List<SqlType> types) {
        SqlType common = CommonType.selectOrNull(types, casts);
        return common != null
                ? common
                : CommonType.selectOrNull(
                        types.stream().map(this::asInOlderReleases).toList(), casts);
    }

    /// Resolves a function or operator. If none takes the arguments, relations' rows count as anonymous records,
    /// as they did in older releases and still must in their views.
    public <T> T resolved(
            List<SqlType> arguments, Function<List<SqlType>, T> resolution, int position) {
        try {
            return Errors.at(position, () -> resolution.apply(arguments));
        } catch (QuorateException error) {
            // Older releases stored `aclexplode(text[])`.
            List<SqlType> anonymous =
                    binding.readsStoredQuery() && arguments.equals(List.of(SqlType.TEXT_ARRAY))
                            ? List.of(Objects.requireNonNull(SqlType.arrayOf(SqlType.ACLITEM)))
                            : arguments.stream().map(this::asInOlderReleases).toList();
            if (error.code() != ErrorCode.UNDEFINED_FUNCTION || anonymous.equals(arguments)) {
                throw error;
            }
            try {
                return resolution.apply(anonymous);
            } catch (QuorateException again) {
                // The first one names the types that were written.
                throw error;
            }
        }
    }

    /// Returns the type that a value had in older releases. Their stored queries also took privileges as text.
    private SqlType asInOlderReleases(SqlType type) {
        if (isStoredPrivilege(type)) {
            return type.isArray() ? SqlType.TEXT_ARRAY : SqlType.TEXT;
        }
        SqlType own = Objects.requireNonNullElse(type.element(), type);
        if (!own.hasKnownFields() || binding.context().schema().rowType(own.oid()) == null) {
            return type;
        }
        return type.isArray()
                ? Objects.requireNonNull(SqlType.arrayOf(SqlType.RECORD))
                : SqlType.RECORD;
    }

    boolean isStoredPrivilege(SqlType type) {
        return AclItem.isTypeOrArray(type) && binding.readsStoredQuery();
    }

    /// To the type that several expressions share; the message is [CommonType]'s kind.
    public Expr toCommon(Expr expr, SqlType type, String context, int position) {
        Expr coerced = toOrNull(expr, type, CastContext.IMPLICIT, position);
        if (coerced == null) {
            throw new QuorateException(
                            ErrorCode.CANNOT_COERCE,
                            context
                                    + " could not convert type "
                                    + expr.type().format()
                                    + " to "
                                    + type.format())
                    .withPosition(position);
        }
        return coerced;
    }
}
