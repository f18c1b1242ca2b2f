package io.quorate.sql.function.aggregate;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `percentile_cont`, `percentile_disc` and `mode`. The rows come in the order of WITHIN GROUP, the direct
/// argument with each; nulls in the ordered one do not count.
final class OrderedSetAggregates {
    private OrderedSetAggregates() {}

    static void register(Registry registry) {
        registry.aggregate(
                "percentile_cont", signature -> new Percentile(signature, Percentile::between));
        registry.aggregate(
                "percentile_disc", signature -> new Percentile(signature, Percentile::at));
        HypotheticalRank.register(registry);
        registry.aggregate("mode", signature -> new Mode(signature.argumentTypes().getLast()));
    }

    /// Finds the value of one fraction among the values of a group, of which there is one at least.
    private interface Finder {
        Object find(double fraction, List<Object> values);
    }

    private static final class Percentile implements Accumulator {
        private final SqlType valueType;
        private final Finder finder;
        private final List<Object> values = new ArrayList<>();
        private @Nullable Object fractions;

        Percentile(Signature signature, Finder finder) {
            this.valueType = signature.argumentTypes().getLast();
            this.finder = finder;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            fractions = arguments[0];
            Object value = arguments[1];
            if (value != null) {
                values.add(value);
            }
        }

        @Override
        public boolean collects() {
            return true;
        }

        @Override
        public @Nullable Object result() {
            if (values.isEmpty() || fractions == null) {
                return null;
            }
            if (!(fractions instanceof SqlArray array)) {
                return find((Double) fractions);
            }
            @Nullable Object[] found = new Object[array.size()];
            for (int i = 0; i < found.length; i++) {
                Object fraction = array.get(i);
                found[i] = fraction == null ? null : find((Double) fraction);
            }
            return array.withElements(valueType.withTypmod(-1), found);
        }

        private Object find(double fraction) {
            if (!(fraction >= 0 && fraction <= 1)) {
                throw new QuorateException(
                        ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE,
                        "percentile value "
                                + TypeText.encode(SqlType.FLOAT8, fraction, SessionFormat.DEFAULT)
                                + " is not between 0 and 1");
            }
            return finder.find(fraction, values);
        }

        /// The first value whose place in the order is at least the fraction.
        static Object at(double fraction, List<Object> values) {
            int place = (int) Math.ceil(fraction * values.size());
            return values.get(Math.max(0, place - 1));
        }

        /// What a straight line between the two values around the fraction gives.
        static Object between(double fraction, List<Object> values) {
            double place = fraction * (values.size() - 1);
            int below = (int) Math.floor(place);
            Object first = values.get(below);
            Object second = values.get((int) Math.ceil(place));
            double part = place - below;
            if (first instanceof Interval from && second instanceof Interval to) {
                return part == 0 ? from : to.minus(from).times(part).plus(from);
            }
            double from = (Double) first;
            return part == 0 ? from : from + part * ((Double) second - from);
        }
    }

    /// The most frequent value, of several the first in order.
    private static final class Mode implements Accumulator {
        private final SqlType type;
        private @Nullable Object last;
        private long lastCount;
        private @Nullable Object most;
        private long mostCount;

        Mode(SqlType type) {
            this.type = type;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            Object value = arguments[0];
            if (value == null) {
                return;
            }
            if (last == null || !Datums.equal(type, last, value)) {
                last = value;
                lastCount = 0;
            }
            lastCount++;
            if (lastCount > mostCount) {
                most = last;
                mostCount = lastCount;
            }
        }

        @Override
        public @Nullable Object result() {
            return most;
        }
    }
}
