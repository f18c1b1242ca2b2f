package io.quorate.sql.row;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.zone.Zone;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Where an operand lies among the values of a key column, which may be of another type: `column <= operand`
/// is `column <= floor`, and `column >= operand` is `column >= ceiling`.
///
/// @param floor null if every value of the column's type is greater
/// @param ceiling null if every value of the column's type is less
public record KeyBracket(@Nullable Object floor, @Nullable Object ceiling) {
    /// Whether comparisons between the two types follow the order of the column's keys.
    public static boolean supports(SqlType column, SqlType operand) {
        return !operand.isPolymorphic() && family(column) == family(operand);
    }

    /// False where the bracket may admit too many keys, so that the comparison must be checked again: local
    /// times do not map to instants in order around a change of the zone's offset.
    public static boolean isExact(SqlType column, SqlType operand) {
        return operand.kind() != TypeKind.TIMESTAMPTZ || column.kind() == TypeKind.TIMESTAMPTZ;
    }

    /// @param zone the session's time zone
    public static KeyBracket of(
            SqlType column, SqlType operand, Object value, Supplier<Zone> zone) {
        return switch (column.kind()) {
            case INT2 -> integer((Long) value, Short.MIN_VALUE, Short.MAX_VALUE);
            case INT4 -> integer((Long) value, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case FLOAT4 -> float4(((Number) value).doubleValue());
            case FLOAT8 -> exactly(((Number) value).doubleValue());
            case DATE, TIMESTAMP, TIMESTAMPTZ ->
                    column.kind() == operand.kind()
                            ? exactly(value)
                            : time(column.kind(), operand.kind(), (Long) value, zone);
            default -> exactly(value);
        };
    }

    /// The column's value that equals the operand; null if there is none.
    public @Nullable Object equal() {
        return Objects.equals(floor, ceiling) ? floor : null;
    }

    private static TypeKind family(SqlType type) {
        return switch (type.kind()) {
            case INT2, INT4 -> TypeKind.INT8;
            case FLOAT4 -> TypeKind.FLOAT8;
            case VARCHAR, NAME -> TypeKind.TEXT;
            case DATE, TIMESTAMPTZ -> TypeKind.TIMESTAMP;
            default -> type.kind();
        };
    }

    private static KeyBracket exactly(Object value) {
        return new KeyBracket(value, value);
    }

    private static KeyBracket integer(long value, long min, long max) {
        return value < min
                ? new KeyBracket(null, min)
                : value > max ? new KeyBracket(max, null) : exactly(value);
    }

    private static KeyBracket float4(double value) {
        float nearest = (float) value;
        return new KeyBracket(
                nearest > value ? Math.nextDown(nearest) : nearest,
                nearest < value ? Math.nextUp(nearest) : nearest);
    }

    private static KeyBracket time(
            TypeKind column, TypeKind operand, long value, Supplier<Zone> zone) {
        long micros = operand == TypeKind.DATE ? DateTimes.comparedAsTimestamp(value) : value;
        if (column == TypeKind.TIMESTAMPTZ) {
            return exactly(DateTimes.comparedAsInstant(micros, zone.get()));
        }
        if (!DateTimes.isTimestampFinite(micros)) {
            long date = micros > 0 ? DateTimes.DATE_INFINITY : DateTimes.DATE_MINUS_INFINITY;
            return exactly(column == TypeKind.DATE ? date : micros);
        }
        long floor = micros;
        long ceiling = micros;
        if (operand == TypeKind.TIMESTAMPTZ) {
            LongSummaryStatistics offsets =
                    LongStream.rangeClosed(-2, 2)
                            .map(days ->
                                    DateTimes.offsetSeconds(
                                            micros + days * DateTimes.MICROS_PER_DAY, zone.get()))
                            .summaryStatistics();
            floor += offsets.getMax() * DateTimes.MICROS_PER_SECOND;
            ceiling += offsets.getMin() * DateTimes.MICROS_PER_SECOND;
        }
        return column == TypeKind.DATE
                ? new KeyBracket(
                        DateTimes.dayOf(floor), Math.ceilDiv(ceiling, DateTimes.MICROS_PER_DAY))
                : new KeyBracket(floor, ceiling);
    }
}
