package io.quorate.sql.row;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.type.zone.Zone;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Converts the operand of a comparison to values of a key column, whose type may be another one
/// of the same operator family. Index scans, joins, hashed lists and partition pruning all use it.
///
/// The conversion follows the comparison operators, so unlike a cast it never fails or rounds. An
/// operand may equal no value of the column, as 40000 for a `smallint`. An instant may equal two
/// local times: where the clock skips from 02:00 to 03:00, both 02:30 and 03:30 are one instant.
///
/// @param operand the type of the operands, or of the elements of an array
public record KeyConversion(SqlType column, SqlType operand) {
    /// Exceeds the largest offset of a zone.
    private static final int NEAR_DAYS = 2;

    /// One end of a range of the column's values.
    ///
    /// @param value null if the column's type has no value at or beyond the operand. An inclusive
    ///     bound then admits nothing, and an exclusive one everything
    public record Bound(@Nullable Object value, boolean lower, boolean inclusive) {}

    /// The column's values next to an operand. Each is null if the type has none on that side.
    private record Bracket(@Nullable Object floor, @Nullable Object ceiling) {
        static Bracket exactly(Object value) {
            return new Bracket(value, value);
        }

        @Nullable Object equal() {
            return Objects.equals(floor, ceiling) ? floor : null;
        }
    }

    /// Whether comparisons between the two types can search the column's keys.
    public static boolean supports(SqlType column, SqlType operand) {
        return !operand.isPolymorphic() && family(column) == family(operand);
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

    /// Returns the type to which both sides of `=` [widen][#widened], so that equal values hash
    /// alike; null if there is none.
    public static @Nullable SqlType widerOf(SqlType left, SqlType right) {
        SqlType common = Datums.commonHashType(left, right);
        if (common != null || left.kind() == right.kind() || !supports(left, right)) {
            return common;
        }
        boolean hasInstants =
                left.kind() == TypeKind.TIMESTAMPTZ || right.kind() == TypeKind.TIMESTAMPTZ;
        TypeKind wider = hasInstants ? TypeKind.TIMESTAMPTZ : family(left);
        return left.kind() == wider ? left : right.kind() == wider ? right : null;
    }

    /// Whether equal values of the two types are different Java objects.
    public boolean changesValues() {
        return column.kind() != operand.kind()
                && (family(column) == TypeKind.FLOAT8 || family(column) == TypeKind.TIMESTAMP);
    }

    public boolean needsZone() {
        return (column.kind() == TypeKind.TIMESTAMPTZ) != (operand.kind() == TypeKind.TIMESTAMPTZ);
    }

    /// Whether the column's order agrees with the comparison, which fails for local times around a
    /// change of the zone's offset. A [#bound] may then admit too much, so the rows need a recheck.
    public boolean keepsOrder() {
        return operand.kind() != TypeKind.TIMESTAMPTZ || column.kind() == TypeKind.TIMESTAMPTZ;
    }

    /// The most values of the column that one operand can equal.
    public int equalValuesMax() {
        return keepsOrder() ? 1 : 2;
    }

    /// Returns the value that equals the operand, or null if none does. The conversion must
    /// [keep the order][#keepsOrder].
    public @Nullable Object equalValue(Object value, Supplier<Zone> zone) {
        Check.that(keepsOrder(), "the operand equals one value at most");
        return bracket(value, zone).equal();
    }

    /// Converts an operand to a column of the [wider type][#widerOf], which has all its values.
    public Object widened(Object value, Supplier<Zone> zone) {
        return Check.present(equalValue(value, zone), "the wider type has every value");
    }

    /// Passes on the values that satisfy an [equality][KeyComparison#isEquality] with the operand.
    /// Some may come twice.
    public void forEachEqual(
            KeyComparison equality,
            @Nullable Object value,
            Supplier<Zone> zone,
            Consumer<Object> action) {
        if (value == null) {
            return;
        }
        if (equality == KeyComparison.ELEMENT && value instanceof SqlArray array) {
            for (int i = 0; i < array.size(); i++) {
                Cancellation.step();
                forEachEqual(KeyComparison.EQUAL, array.get(i), zone, action);
            }
        } else if (keepsOrder()) {
            acceptIfPresent(bracket(value, zone).equal(), action);
        } else {
            long instant = (Long) value;
            for (long local : localTimesNear(instant, zone.get())) {
                if (DateTimes.comparedAsInstant(local, zone.get()) == instant) {
                    acceptIfPresent(ofLocalTime(local).equal(), action);
                }
            }
        }
    }

    private static void acceptIfPresent(@Nullable Object value, Consumer<Object> action) {
        if (value != null) {
            action.accept(value);
        }
    }

    /// Returns the bound that `<`, `<=`, `>` or `>=` with the operand puts on the column.
    public Bound bound(KeyComparison comparison, Object value, Supplier<Zone> zone) {
        boolean lower = comparison == KeyComparison.GREATER || comparison == KeyComparison.AT_LEAST;
        boolean inclusive =
                comparison == KeyComparison.AT_MOST || comparison == KeyComparison.AT_LEAST;
        Bracket bracket;
        if (keepsOrder()) {
            bracket = bracket(value, zone);
        } else {
            long[] locals = localTimesNear((Long) value, zone.get());
            bracket = ofLocalTime(locals[lower ? 0 : locals.length - 1]);
        }
        return new Bound(
                lower == inclusive ? bracket.ceiling() : bracket.floor(), lower, inclusive);
    }

    /// Returns the local times of an instant by each offset that the zone has near it, ascending.
    private static long[] localTimesNear(long instant, Zone zone) {
        if (!DateTimes.isTimestampFinite(instant)) {
            return new long[] {instant};
        }
        int days = zone.isFixed() ? 0 : NEAR_DAYS;
        return LongStream.rangeClosed(-days, days)
                .map(day -> DateTimes.offsetSeconds(instant + day * DateTimes.MICROS_PER_DAY, zone))
                .map(seconds -> instant + seconds * DateTimes.MICROS_PER_SECOND)
                .sorted()
                .distinct()
                .toArray();
    }

    private Bracket bracket(Object value, Supplier<Zone> zone) {
        return switch (column.kind()) {
            case INT2 -> ofInteger((Long) value, Short.MIN_VALUE, Short.MAX_VALUE);
            case INT4 -> ofInteger((Long) value, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case FLOAT4 -> ofFloat(((Number) value).doubleValue());
            case FLOAT8 -> Bracket.exactly(((Number) value).doubleValue());
            case DATE, TIMESTAMP, TIMESTAMPTZ -> {
                if (column.kind() == operand.kind()) {
                    yield Bracket.exactly(value);
                }
                long local =
                        operand.kind() == TypeKind.DATE
                                ? DateTimes.comparedAsTimestamp((Long) value)
                                : (Long) value;
                yield column.kind() == TypeKind.TIMESTAMPTZ
                        ? Bracket.exactly(DateTimes.comparedAsInstant(local, zone.get()))
                        : ofLocalTime(local);
            }
            default -> Bracket.exactly(value);
        };
    }

    private static Bracket ofInteger(long value, long min, long max) {
        return value < min
                ? new Bracket(null, min)
                : value > max ? new Bracket(max, null) : Bracket.exactly(value);
    }

    private static Bracket ofFloat(double value) {
        float nearest = (float) value;
        return new Bracket(
                nearest > value ? Math.nextDown(nearest) : nearest,
                nearest < value ? Math.nextUp(nearest) : nearest);
    }

    /// Brackets a local time in a column of dates or timestamps.
    private Bracket ofLocalTime(long micros) {
        if (column.kind() != TypeKind.DATE) {
            return Bracket.exactly(micros);
        }
        if (!DateTimes.isTimestampFinite(micros)) {
            return Bracket.exactly(
                    micros > 0 ? DateTimes.DATE_INFINITY : DateTimes.DATE_MINUS_INFINITY);
        }
        return new Bracket(DateTimes.dayOf(micros), Math.ceilDiv(micros, DateTimes.MICROS_PER_DAY));
    }
}
