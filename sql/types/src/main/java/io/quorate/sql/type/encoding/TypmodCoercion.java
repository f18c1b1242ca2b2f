package io.quorate.sql.type.encoding;

import io.quorate.sql.type.BitString;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.IntervalText;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.numeric.NumericPrecision;
import io.quorate.sql.type.value.ValueForms;
import org.jspecify.annotations.Nullable;

/// Fits values to a type modifier: a length, a precision or a scale.
public final class TypmodCoercion {
    private TypmodCoercion() {}

    /// Fits a value of the type to the type's modifier. Not explicit (an assignment): what does not
    /// fit is 22001 or 22003. Explicit: strings are cut.
    public static Object coerceToTypmod(SqlType type, Object value, boolean explicit) {
        if (type.typmod() < 0) {
            return value;
        }
        return switch (type.kind()) {
            case VARCHAR -> StringTypes.fitVarchar(type, (String) value, explicit);
            case BPCHAR -> StringTypes.fitBpchar(type, (String) value, explicit);
            case NUMERIC -> NumericPrecision.fit(type.typmod(), (Numeric) value);
            case TIME -> DateTimes.roundMicros((Long) value, type.typmod());
            case BIT, VARBIT -> BitStrings.fit(type, (BitString) value, explicit);
            case TIMETZ ->
                    new ZonedTime(
                            DateTimes.roundMicros(((ZonedTime) value).micros(), type.typmod()),
                            ((ZonedTime) value).offsetSeconds());
            case TIMESTAMP, TIMESTAMPTZ ->
                    DateTimes.isTimestampFinite((Long) value)
                            ? (Object)
                                    DateTimes.checkTimestamp(
                                            DateTimes.roundMicros((Long) value, type.typmod()))
                            : value;
            case INTERVAL -> IntervalText.fit((Interval) value, type.typmod());
            case ARRAY -> fitElements(type, (SqlArray) value, explicit);
            case UNSIGNED8, MONEY -> value;
            case BOOL, INT2, INT4, INT8, OID, FLOAT4, FLOAT8, TEXT, CHAR, NAME, UNKNOWN -> value;
            case CUSTOM -> ValueForms.of(type).fit(value, type.typmod());
            case RANGE, MULTIRANGE -> value;
            case BYTEA,
                    DATE,
                    CITEXT,
                    UUID,
                    ENUM,
                    JSON,
                    JSONB,
                    JSONPATH,
                    VECTOR,
                    RECORD,
                    VOID,
                    PSEUDO ->
                    value;
        };
    }

    private static Object fitElements(SqlType type, SqlArray array, boolean explicit) {
        SqlType elementType = TypeText.elementOf(type);
        @Nullable Object[] elements = array.toArray();
        for (int i = 0; i < elements.length; i++) {
            Object element = elements[i];
            elements[i] = element == null ? null : coerceToTypmod(elementType, element, explicit);
        }
        return array.withElements(array.elementType(), elements);
    }
}
