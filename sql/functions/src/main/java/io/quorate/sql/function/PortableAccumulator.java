package io.quorate.sql.function;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.SqlType;

/// An accumulator whose state can travel, so that the rows of a group may be looked at in several places.
/// Only where that gives exactly what one accumulator gives that sees all rows in order: sums of floats,
/// which depend on where one begins, are not such.
public interface PortableAccumulator extends Accumulator {
    /// As [#add] of one number, of a type whose values are `Long`.
    default void addNumber(long value) {
        add(new Object[] {value});
    }

    void writeState(ByteWriter out);

    /// Merges the state that another accumulator of this aggregate wrote, as if its rows followed
    /// the rows of this one.
    void mergeState(ByteReader in);

    /// Whether the aggregate has such accumulators.
    static boolean isMadeBy(ResolvedAggregate aggregate) {
        return switch (aggregate.function().name()) {
            case "count", "min", "max", "bool_and", "bool_or", "every" -> true;
            case "bit_and", "bit_or", "bit_xor" -> isExact(aggregate.argumentTypes().getFirst());
            case "sum", "avg" -> isExact(aggregate.argumentTypes().getFirst());
            default -> false;
        };
    }

    private static boolean isExact(SqlType type) {
        return switch (type.kind()) {
            case INT2, INT4, INT8, NUMERIC -> true;
            default -> false;
        };
    }
}
