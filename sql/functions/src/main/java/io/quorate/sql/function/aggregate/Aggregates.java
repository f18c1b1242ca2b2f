package io.quorate.sql.function.aggregate;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.function.PortableAccumulator;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.math.BitFunctions;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.embedding.DenseVector;
import io.quorate.sql.type.embedding.VectorMath;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.sql.type.value.Datums;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/// The aggregates that keep one value or a count; those that compute sums are [Sums] and
/// [Variances], those that collect are [Collecting].
public final class Aggregates {
    private Aggregates() {}

    public static void register(Registry registry) {
        registry.aggregate("count", signature -> new Count());
        registry.aggregate("min", signature -> new Extreme(type(signature), -1));
        registry.aggregate("max", signature -> new Extreme(type(signature), 1));
        for (String name : List.of("bool_and", "every")) {
            folding(registry, name, (a, b) -> (Boolean) a && (Boolean) b);
        }
        folding(registry, "any_value", (first, _) -> first);
        folding(registry, "bool_or", (a, b) -> (Boolean) a || (Boolean) b);
        bits(registry, "bit_and", (a, b) -> a & b, BitFunctions::and);
        bits(registry, "bit_or", (a, b) -> a | b, BitFunctions::or);
        bits(registry, "bit_xor", (a, b) -> a ^ b, BitFunctions::xor);
        registry.aggregate("sum", Aggregates::sum);
        registry.aggregate("avg", Aggregates::average);
        Variances.register(registry);
        OrderedSetAggregates.register(registry);
        registry.aggregate(
                "string_agg",
                signature ->
                        type(signature).kind() == TypeKind.BYTEA
                                ? new Collecting.Bytes()
                                : new Collecting.Text());
        registry.aggregate(
                "array_agg",
                signature ->
                        type(signature).isArray()
                                ? new Collecting.Arrays(type(signature))
                                : new Collecting.Elements(type(signature)));
    }

    public static SqlType type(Signature signature) {
        return signature.argumentTypes().getFirst();
    }

    private static Accumulator sum(Signature signature) {
        return ExtensionTypes.isVector(type(signature))
                ? new Folding(
                        type(signature), (a, b) -> VectorMath.add((DenseVector) a, (DenseVector) b))
                : Sums.sum(signature);
    }

    private static Accumulator average(Signature signature) {
        return ExtensionTypes.isVector(type(signature))
                ? new VectorAverage(type(signature))
                : Sums.average(signature);
    }

    private static void folding(Registry registry, String name, BinaryOperator<Object> operator) {
        registry.aggregate(name, signature -> new Folding(type(signature), operator));
    }

    /// Over integers and over bit strings.
    private static void bits(
            Registry registry,
            String name,
            LongBinaryOperator ofNumbers,
            BinaryOperator<BitString> ofStrings) {
        folding(
                registry,
                name,
                (a, b) ->
                        a instanceof BitString string
                                ? ofStrings.apply(string, (BitString) b)
                                : (Object) ofNumbers.applyAsLong((Long) a, (Long) b));
    }

    /// A value or nothing, as part of a state.
    static void writeValue(SqlType type, @Nullable Object value, ByteWriter out) {
        out.putBoolean(value != null);
        if (value != null) {
            ByteWriter bytes = new ByteWriter(16);
            ValueEncoding.encode(type, value, bytes);
            out.putBytes(bytes.toSlice());
        }
    }

    static @Nullable Object readValue(SqlType type, ByteReader in) {
        return in.getBoolean() ? ValueEncoding.decode(type, in.getBytes()) : null;
    }

    /// `count(*)` has no argument, `count(x)` leaves the nulls out.
    private static final class Count implements PortableAccumulator {
        private long count;

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments.length == 0 || arguments[0] != null) {
                count++;
            }
        }

        @Override
        public void addNumber(long value) {
            count++;
        }

        @Override
        public void writeState(ByteWriter out) {
            out.putVarLong(count);
        }

        @Override
        public void mergeState(ByteReader in) {
            count += in.getVarLong();
        }

        @Override
        public Object result() {
            return count;
        }
    }

    /// Combines the values that are not null two by two; null where there is none.
    private static final class Folding implements PortableAccumulator {
        private final SqlType type;
        private final BinaryOperator<Object> operator;
        private @Nullable Object state;

        Folding(SqlType type, BinaryOperator<Object> operator) {
            this.type = type;
            this.operator = operator;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            take(arguments[0]);
        }

        private void take(@Nullable Object value) {
            if (value != null) {
                state = state == null ? value : operator.apply(state, value);
            }
        }

        @Override
        public @Nullable Object keptValue() {
            return state;
        }

        @Override
        public void writeState(ByteWriter out) {
            writeValue(type, state, out);
        }

        @Override
        public void mergeState(ByteReader in) {
            take(readValue(type, in));
        }

        @Override
        public @Nullable Object result() {
            return state;
        }
    }

    /// The largest (direction 1) or the smallest (-1). Of equal values that look different the
    /// last is kept, but of bpchar the first.
    private static final class Extreme implements PortableAccumulator {
        private final SqlType type;
        private final int direction;
        private final boolean keepsFirst;
        private @Nullable Object state;

        Extreme(SqlType type, int direction) {
            this.type = type;
            this.direction = direction;
            this.keepsFirst = type.kind() == TypeKind.BPCHAR;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            take(arguments[0]);
        }

        private void take(@Nullable Object value) {
            if (value == null) {
                return;
            }
            if (state == null) {
                state = value;
                return;
            }
            int order = Integer.signum(Datums.compare(type, state, value)) * direction;
            if (order < 0 || order == 0 && !keepsFirst) {
                state = value;
            }
        }

        @Override
        public @Nullable Object keptValue() {
            return state;
        }

        @Override
        public void writeState(ByteWriter out) {
            writeValue(type, state, out);
        }

        @Override
        public void mergeState(ByteReader in) {
            take(readValue(type, in));
        }

        @Override
        public @Nullable Object result() {
            return state;
        }
    }
}
