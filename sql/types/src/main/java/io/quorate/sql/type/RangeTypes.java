package io.quorate.sql.type;

import io.quorate.common.check.Check;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The range types, the types of sets of their ranges, and the types that stand for them in signatures.
/// The element of a range type is the type of its bounds, that of a multirange type its range type.
public final class RangeTypes {
    public static final SqlType INT4RANGE = range(3904, "int4range", 3905, SqlType.INT4);
    public static final SqlType NUMRANGE = range(3906, "numrange", 3907, SqlType.NUMERIC);
    public static final SqlType TSRANGE = range(3908, "tsrange", 3909, SqlType.TIMESTAMP);
    public static final SqlType TSTZRANGE = range(3910, "tstzrange", 3911, SqlType.TIMESTAMPTZ);
    public static final SqlType DATERANGE = range(3912, "daterange", 3913, SqlType.DATE);
    public static final SqlType INT8RANGE = range(3926, "int8range", 3927, SqlType.INT8);

    public static final SqlType ANYRANGE = pseudo(3831, "anyrange");
    public static final SqlType ANYMULTIRANGE = pseudo(4537, "anymultirange");
    public static final SqlType ANYCOMPATIBLERANGE = pseudo(5080, "anycompatiblerange");
    public static final SqlType ANYCOMPATIBLEMULTIRANGE = pseudo(4538, "anycompatiblemultirange");

    private static final List<SqlType> MULTIRANGES =
            List.of(
                    multirange(4451, "int4multirange", 6150, INT4RANGE),
                    multirange(4532, "nummultirange", 6151, NUMRANGE),
                    multirange(4533, "tsmultirange", 6152, TSRANGE),
                    multirange(4534, "tstzmultirange", 6153, TSTZRANGE),
                    multirange(4535, "datemultirange", 6155, DATERANGE),
                    multirange(4536, "int8multirange", 6157, INT8RANGE));

    private RangeTypes() {}

    public static boolean isRangeOrMultirange(SqlType type) {
        return type.kind() == TypeKind.RANGE || type.kind() == TypeKind.MULTIRANGE;
    }

    /// Whether a range type has a canonical form. A user's has none, whatever its subtype.
    public static boolean isDiscrete(SqlType range) {
        return range.sameTypeAs(INT4RANGE)
                || range.sameTypeAs(INT8RANGE)
                || range.sameTypeAs(DATERANGE);
    }

    /// Copies a range or multirange type with another element type.
    public static SqlType withElement(SqlType type, SqlType element) {
        return of(type.oid(), type.name(), type.kind(), type.category(), type.arrayOid(), element);
    }

    /// The multirange type of a built-in range type.
    public static SqlType multirangeOf(SqlType range) {
        for (SqlType multirange : MULTIRANGES) {
            if (elementOf(multirange).sameTypeAs(range)) {
                return multirange;
            }
        }
        throw Check.unreachable("every range type has its multirange type: " + range.name());
    }

    /// The type of the bounds of a range type, or of the ranges of a multirange type.
    public static SqlType elementOf(SqlType type) {
        return Check.present(type.element(), "ranges and multiranges are made of something");
    }

    static List<SqlType> ranges() {
        return List.of(INT4RANGE, NUMRANGE, TSRANGE, TSTZRANGE, DATERANGE, INT8RANGE);
    }

    static List<SqlType> multiranges() {
        return MULTIRANGES;
    }

    static List<SqlType> pseudoTypes() {
        return List.of(ANYRANGE, ANYMULTIRANGE, ANYCOMPATIBLERANGE, ANYCOMPATIBLEMULTIRANGE);
    }

    public static SqlType range(int oid, String name, int arrayOid, SqlType bounds) {
        return of(oid, name, TypeKind.RANGE, TypeCategory.RANGE, arrayOid, bounds);
    }

    public static SqlType multirange(int oid, String name, int arrayOid, SqlType range) {
        return of(oid, name, TypeKind.MULTIRANGE, TypeCategory.RANGE, arrayOid, range);
    }

    private static SqlType pseudo(int oid, String name) {
        return of(oid, name, TypeKind.PSEUDO, TypeCategory.PSEUDO, 0, null);
    }

    private static SqlType of(
            int oid,
            String name,
            TypeKind kind,
            TypeCategory category,
            int arrayOid,
            @Nullable SqlType element) {
        return new SqlType(oid, name, kind, category, false, -1, arrayOid, element, -1);
    }
}
