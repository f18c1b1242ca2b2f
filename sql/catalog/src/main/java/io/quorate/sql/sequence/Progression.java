package io.quorate.sql.sequence;

import io.quorate.common.codec.Fixed;
import io.quorate.sql.catalog.SequenceDescriptor;

/// The arithmetic of a sequence.
///
/// @param start the first value of a counter that was never used
record Progression(
        @Fixed long start,
        @Fixed long increment,
        @Fixed long minimum,
        @Fixed long maximum,
        boolean cycles) {
    static Progression of(SequenceDescriptor sequence) {
        return new Progression(
                sequence.first(),
                sequence.increment(),
                sequence.minimum(),
                sequence.maximum(),
                sequence.cycles());
    }

    /// Up to `count` values that follow a position; they end at the bound. Empty if none is left.
    ValueRange after(Counter position, long count) {
        long first = position.value();
        if (position.called()) {
            if (stepsLeft(first) != 0) {
                first += increment;
            } else if (cycles) {
                first = increment > 0 ? minimum : maximum;
            } else {
                return new ValueRange(first, 0);
            }
        }
        long steps = stepsLeft(first);
        return new ValueRange(first, Long.compareUnsigned(steps, count) < 0 ? steps + 1 : count);
    }

    long last(ValueRange range) {
        return range.first() + (range.count() - 1) * increment;
    }

    /// One of so many equal parts of the values that follow a position, up to the bound. `parts` is at least 2.
    long partOfRest(Counter position, int parts) {
        return Long.divideUnsigned(stepsLeft(position.value()), parts);
    }

    /// Unsigned, since the bounds may be more than Long.MAX_VALUE apart.
    private long stepsLeft(long value) {
        if (increment > 0) {
            return value >= maximum ? 0 : Long.divideUnsigned(maximum - value, increment);
        }
        return value <= minimum ? 0 : Long.divideUnsigned(value - minimum, -increment);
    }
}
