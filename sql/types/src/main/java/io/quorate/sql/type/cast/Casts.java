package io.quorate.sql.type.cast;

import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.ResourceLines;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.encoding.TypmodCoercion;
import io.quorate.sql.type.value.Datums;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Which type goes to which, when, and how: `pg_cast` for the built-in types (the resource
/// `casts.tsv`), the conversions by way of text, and the fitting of values to type modifiers.
public final class Casts {
    /// A row of `pg_cast`.
    public record CastRow(SqlType source, SqlType target, CastContext context, char method) {}

    private record Pair(int source, int target) {}

    private static final Map<Pair, CastRow> ROWS = readRows();

    private Casts() {}

    /// Whether the type's length, precision or scale neither refuses nor rounds the value. Padding does not count.
    public static boolean fitsModifier(SqlType type, @Nullable Object value) {
        if (value == null || type.typmod() < 0) {
            return true;
        }
        try {
            return Datums.equal(type, value, TypmodCoercion.coerceToTypmod(type, value, false));
        } catch (QuorateException error) {
            if (!error.code().sqlState().startsWith("22")) {
                throw error;
            }
            return false;
        }
    }

    /// The way to `target`, its modifier included, or null where the context allows none. From
    /// `unknown` there is a way to every type.
    public static @Nullable Coercion find(SqlType source, SqlType target, CastContext context) {
        Coercion change = findType(source, target, context);
        if (change == null) {
            return null;
        }
        if (target.kind() == TypeKind.BIT && source.category() == TypeCategory.NUMERIC) {
            return Coercions.toBits(target);
        }
        boolean readWithModifier =
                source.kind() == TypeKind.UNKNOWN && target.kind() == TypeKind.INTERVAL;
        boolean fits = source.sameTypeAs(target) && source.typmod() == target.typmod();
        if (target.typmod() < 0 || fits || readWithModifier) {
            return change;
        }
        return new Coercions.ToTypmod(change, target, context == CastContext.EXPLICIT);
    }

    /// Whether [#find] has a way, disregarding modifiers (PostgreSQL's `can_coerce_type`). The
    /// polymorphic types and `any` take everything of their kind.
    public static boolean canCoerce(SqlType source, SqlType target, CastContext context) {
        if (target.kind() == TypeKind.PSEUDO) {
            return takesAny(target, source);
        }
        return findType(source, target, context) != null;
    }

    /// The conversion of a user's cast WITH INOUT. It ignores the target's modifier.
    public static Coercion inOut(SqlType source, SqlType target) {
        return Coercions.inOut(source, target.withTypmod(Typmods.NONE));
    }

    /// As [#inOut], for each element of an array.
    public static Coercion inOutOfElements(SqlType source, SqlType target) {
        SqlType element = TypeText.elementOf(target).withTypmod(Typmods.NONE);
        return new Coercions.OfElements(inOut(TypeText.elementOf(source), element), element);
    }

    /// Whether a value of `source` is as it stands one of `target` (PostgreSQL's
    /// `IsBinaryCoercible`).
    public static boolean isBinaryCoercible(SqlType source, SqlType target) {
        if (source.sameTypeAs(target)) {
            return true;
        }
        if (target.kind() == TypeKind.PSEUDO) {
            return source.kind() != TypeKind.UNKNOWN && takesAny(target, source);
        }
        CastRow row = ROWS.get(new Pair(source.oid(), target.oid()));
        return row != null && row.method() == 'b' && row.context() == CastContext.IMPLICIT;
    }

    /// Every row of `pg_cast`.
    public static List<CastRow> all() {
        return List.copyOf(ROWS.values());
    }

    private static boolean takesAny(SqlType pseudo, SqlType source) {
        if (source.kind() == TypeKind.UNKNOWN) {
            return true;
        }
        return switch (pseudo.name()) {
            case "anyarray", "anycompatiblearray" -> source.isArray();
            case "anynonarray", "anycompatiblenonarray" -> !source.isArray();
            case "anyrange", "anycompatiblerange" -> source.kind() == TypeKind.RANGE;
            case "anymultirange", "anycompatiblemultirange" -> source.kind() == TypeKind.MULTIRANGE;
            case "anyenum" -> source.kind() == TypeKind.ENUM;
            default -> true;
        };
    }

    private static @Nullable Coercion findType(
            SqlType source, SqlType target, CastContext context) {
        if (source.sameTypeAs(target)) {
            return Coercions.IDENTITY;
        }
        if (target.sameTypeAs(SqlType.RECORD) && source.kind() == TypeKind.RECORD) {
            return Coercions.IDENTITY;
        }
        if (target.kind() == TypeKind.PSEUDO) {
            return takesAny(target, source) ? Coercions.IDENTITY : null;
        }
        if (source.kind() == TypeKind.UNKNOWN) {
            return new Coercions.ByText(source, inputType(target));
        }
        CastRow row = ROWS.get(new Pair(source.oid(), target.oid()));
        if (row != null) {
            return row.context().compareTo(context) > 0 ? null : ofRow(row);
        }
        if (source.isArray() && target.kind() == TypeKind.ARRAY) {
            SqlType from = TypeText.elementOf(source).withTypmod(Typmods.NONE);
            SqlType to = TypeText.elementOf(target).withTypmod(Typmods.NONE);
            Coercion ofElement = findType(from, to, context);
            return ofElement == null ? null : new Coercions.OfElements(ofElement, to);
        }
        if (target.kind() == TypeKind.MULTIRANGE
                && RangeTypes.elementOf(target).sameTypeAs(source)) {
            return context == CastContext.EXPLICIT ? Coercions.between(source, target) : null;
        }
        boolean toString = target.category() == TypeCategory.STRING;
        boolean fromString = source.category() == TypeCategory.STRING;
        if (toString && context != CastContext.IMPLICIT
                || fromString && context == CastContext.EXPLICIT) {
            return new Coercions.ByText(source, inputType(target));
        }
        return null;
    }

    /// Input functions see no modifier (the step after them does), but that of intervals, which
    /// says what a bare number counts.
    private static SqlType inputType(SqlType target) {
        return target.kind() == TypeKind.INTERVAL ? target : target.withTypmod(Typmods.NONE);
    }

    private static Coercion ofRow(CastRow row) {
        if (row.method() == 'i') {
            return new Coercions.ByText(row.source(), row.target());
        }
        if (row.method() == 'b'
                && (row.source().kind() == TypeKind.CITEXT
                        || row.target().kind() == TypeKind.CITEXT
                        || row.source().sameTypeAs(SqlType.XML))) {
            return Coercions.RELABEL;
        }
        boolean sameClass = row.source().kind().isString() && row.method() == 'b';
        return sameClass ? Coercions.IDENTITY : Coercions.between(row.source(), row.target());
    }

    private static Map<Pair, CastRow> readRows() {
        Map<Pair, CastRow> rows = new LinkedHashMap<>();
        for (String line : ResourceLines.of(ResourceLines.class, "casts.tsv")) {
            String[] fields = line.split("\t");
            SqlType source =
                    Check.present(
                            Types.byNameWithExtensions(fields[0]), "casts.tsv knows its types");
            SqlType target =
                    Check.present(
                            Types.byNameWithExtensions(fields[1]), "casts.tsv knows its types");
            CastContext context =
                    switch (fields[2]) {
                        case "i" -> CastContext.IMPLICIT;
                        case "a" -> CastContext.ASSIGNMENT;
                        default -> CastContext.EXPLICIT;
                    };
            CastRow row = new CastRow(source, target, context, fields[3].charAt(0));
            rows.put(new Pair(source.oid(), target.oid()), row);
        }
        return Collections.unmodifiableMap(rows);
    }
}
