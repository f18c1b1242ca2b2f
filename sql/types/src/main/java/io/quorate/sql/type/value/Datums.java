package io.quorate.sql.type.value;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonOrder;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SnapshotTypes;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.numeric.Numeric;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Order, equality and hash of values, as the package comment says. Neither side may be null.
public final class Datums {
    private Datums() {}

    /// Whether values of the type can be compared at all.
    public static boolean isComparable(SqlType type) {
        SqlType element = type.element();
        return element != null
                ? isComparable(element)
                : type.kind() != TypeKind.JSON
                        && !ExtensionTypes.isQuery(type)
                        && type.kind() != TypeKind.JSONPATH
                        && !type.sameTypeAs(SqlType.XML)
                        && !type.sameTypeAs(SqlType.ACLITEM)
                        && !SnapshotTypes.contains(type);
    }

    /// Whether values of the type can be grouped. `aclitem` has equality but no order.
    public static boolean hasEquality(SqlType type) {
        return isComparable(type) || AclItem.isTypeOrArray(type);
    }

    /// Negative, zero or positive as PostgreSQL's default btree order has it.
    public static int compare(SqlType type, Object left, Object right) {
        return switch (type.kind()) {
            case BOOL -> Boolean.compare((Boolean) left, (Boolean) right);
            case INT2, INT4, INT8, MONEY, OID, ENUM, DATE, TIME, TIMESTAMP, TIMESTAMPTZ ->
                    Long.compare((Long) left, (Long) right);
            case UNSIGNED8 -> Long.compareUnsigned((Long) left, (Long) right);
            case FLOAT4 -> compareFloats((Float) left, (Float) right);
            case FLOAT8 -> compareFloats((Double) left, (Double) right);
            case NUMERIC -> ((Numeric) left).compareTo((Numeric) right);
            case TEXT, VARCHAR, CHAR, NAME, UNKNOWN, VOID ->
                    StringTypes.compare((String) left, (String) right);
            case CITEXT -> StringTypes.compareIgnoringCase((String) left, (String) right);
            case BPCHAR -> StringTypes.compareBpchar((String) left, (String) right);
            case BYTEA -> ((ByteSlice) left).compareTo((ByteSlice) right);
            case INTERVAL ->
                    ((Interval) left).lengthMicros().compareTo(((Interval) right).lengthMicros());
            case TIMETZ -> ((ZonedTime) left).compareTo((ZonedTime) right);
            case BIT, VARBIT -> ((BitString) left).compareTo((BitString) right);
            case JSONB -> JsonOrder.compare((Json) left, (Json) right);
            case UUID -> compareUuids((UUID) left, (UUID) right);
            case ARRAY, VECTOR -> compareArrays((SqlArray) left, (SqlArray) right);
            case CUSTOM -> ValueForms.of(type).compare(left, right);
            case RANGE -> ((Range) left).compareTo((Range) right);
            case MULTIRANGE -> ((Multirange) left).compareTo((Multirange) right);
            case RECORD -> compareRecords((List<?>) left, (List<?>) right);
            case JSON, JSONPATH, PSEUDO -> throw noOrder(type);
        };
    }

    public static boolean equal(SqlType type, Object left, Object right) {
        return compare(type, left, right) == 0;
    }

    /// The type by which values of both types can be hashed and compared for the operator `=`; null where
    /// they cannot.
    public static @Nullable SqlType commonHashType(SqlType left, SqlType right) {
        if (left.sameTypeAs(right)) {
            return left;
        }
        return left.kind().isInteger() && right.kind().isInteger() ? SqlType.INT8 : null;
    }

    /// Equal values (as [#equal]) have equal hashes, also across the types of a family: an int4 and
    /// an int8, a float4 and a float8. The same in every process.
    public static int hash(SqlType type, Object value) {
        return switch (type.kind()) {
            case BOOL, INT2, INT4, INT8, OID, DATE, TIME, TIMESTAMP, TIMESTAMPTZ ->
                    value.hashCode();
            case NUMERIC, BYTEA, UUID, ENUM -> value.hashCode();
            case TIMETZ, BIT, VARBIT, UNSIGNED8, MONEY -> value.hashCode();
            case FLOAT4 -> hashFloat((Float) value);
            case FLOAT8 -> hashFloat((Double) value);
            case TEXT, VARCHAR, CHAR, NAME, UNKNOWN, VOID -> value.hashCode();
            case CITEXT -> StringTypes.foldCase((String) value).hashCode();
            case BPCHAR -> StringTypes.trimBpchar((String) value).hashCode();
            case INTERVAL -> ((Interval) value).lengthMicros().hashCode();
            case JSONB -> JsonOrder.hash((Json) value);
            case ARRAY, VECTOR -> hashArray((SqlArray) value);
            case CUSTOM -> value.hashCode();
            case RANGE -> ((Range) value).hash();
            case MULTIRANGE -> ((Multirange) value).hash();
            case RECORD -> hashRecord((List<?>) value);
            case JSON, JSONPATH, PSEUDO -> throw noOrder(type);
        };
    }

    /// NaN is above infinity and equals itself; the zeros are equal.
    static int compareFloats(double left, double right) {
        if (left < right) {
            return -1;
        }
        if (left > right) {
            return 1;
        }
        return left == right ? 0 : Boolean.compare(Double.isNaN(left), Double.isNaN(right));
    }

    private static int hashFloat(double value) {
        return value == 0 ? 0 : Double.hashCode(value);
    }

    private static int compareUuids(UUID left, UUID right) {
        int high =
                Long.compareUnsigned(left.getMostSignificantBits(), right.getMostSignificantBits());
        return high != 0
                ? high
                : Long.compareUnsigned(
                        left.getLeastSignificantBits(), right.getLeastSignificantBits());
    }

    /// Element by element, then the number of elements, then the shape.
    private static int compareArrays(SqlArray left, SqlArray right) {
        int common = Math.min(left.size(), right.size());
        for (int i = 0; i < common; i++) {
            int order = compareNullLast(left.elementType(), left.get(i), right.get(i));
            if (order != 0) {
                return order;
            }
        }
        int order = Integer.compare(left.size(), right.size());
        if (order == 0) {
            order = Integer.compare(left.dimensions(), right.dimensions());
        }
        for (int i = 0; order == 0 && i < left.dimensions(); i++) {
            order = Integer.compare(left.length(i), right.length(i));
        }
        for (int i = 0; order == 0 && i < left.dimensions(); i++) {
            order = Integer.compare(left.lowerBound(i), right.lowerBound(i));
        }
        return order;
    }

    private static int compareRecords(List<?> left, List<?> right) {
        int common = Math.min(left.size(), right.size());
        for (int i = 0; i < common; i++) {
            TypedDatum a = (TypedDatum) left.get(i);
            TypedDatum b = (TypedDatum) right.get(i);
            boolean areStrings = a.value() instanceof String && b.value() instanceof String;
            if (a.value() != null
                    && b.value() != null
                    && !areStrings
                    && commonHashType(a.type(), b.type()) == null
                    && !(a.value() instanceof List && b.value() instanceof List)) {
                throw new QuorateException(
                        ErrorCode.DATATYPE_MISMATCH,
                        "cannot compare dissimilar column types "
                                + a.type().format()
                                + " and "
                                + b.type().format()
                                + " at record column "
                                + (i + 1));
            }
            int order = compareNullLast(a.type(), a.value(), b.value());
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(left.size(), right.size());
    }

    private static int compareNullLast(
            SqlType type, @Nullable Object left, @Nullable Object right) {
        if (left == null || right == null) {
            return Boolean.compare(left == null, right == null);
        }
        return compare(type, left, right);
    }

    private static int hashArray(SqlArray array) {
        int hash = 1;
        for (int i = 0; i < array.size(); i++) {
            Object element = array.get(i);
            hash = 31 * hash + (element == null ? 0 : hash(array.elementType(), element));
        }
        return hash;
    }

    private static int hashRecord(List<?> fields) {
        int hash = 1;
        for (Object each : fields) {
            TypedDatum field = (TypedDatum) each;
            hash = 31 * hash + (field.value() == null ? 0 : hash(field.type(), field.value()));
        }
        return hash;
    }

    private static RuntimeException noOrder(SqlType type) {
        return new QuorateException(
                ErrorCode.UNDEFINED_FUNCTION,
                "could not identify a comparison function for type " + type.format());
    }
}
