package io.quorate.sql.function.range;

import io.quorate.sql.function.Accumulator;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `range_agg` and `range_intersect_agg`, over ranges and sets of ranges.
public final class RangeAggregates {
    private RangeAggregates() {}

    public static void register(Registry registry) {
        registry.aggregate("range_agg", signature -> new Union(signature.resultType()));
        registry.aggregate("range_intersect_agg", signature -> new Intersection());
    }

    /// Nulls are left out; null where nothing is left.
    private static final class Union implements Accumulator {
        private final SqlType type;
        private final List<Range> ranges = new ArrayList<>();
        private boolean any;

        Union(SqlType type) {
            this.type = type;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            any |= arguments[0] != null;
            if (arguments[0] instanceof Range range) {
                ranges.add(range);
            } else if (arguments[0] instanceof Multirange multirange) {
                ranges.addAll(multirange.ranges());
            }
        }

        @Override
        public boolean collects() {
            return true;
        }

        @Override
        public @Nullable Object result() {
            return any ? Multirange.of(type, ranges) : null;
        }
    }

    private static final class Intersection implements Accumulator {
        private @Nullable Object state;

        @Override
        public void add(@Nullable Object[] arguments) {
            Object value = arguments[0];
            if (state instanceof Range range && value != null) {
                state = range.intersection((Range) value);
            } else if (state instanceof Multirange multirange && value != null) {
                state = multirange.intersection((Multirange) value);
            } else if (value != null) {
                state = value;
            }
        }

        @Override
        public @Nullable Object keptValue() {
            return state;
        }

        @Override
        public @Nullable Object result() {
            return state;
        }
    }
}
