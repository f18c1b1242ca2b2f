package io.quorate.sql.function.array;

import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.type.SqlArray;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// `array[i:j]…`: the part within the bounds, counted from 1 again; empty where there is none.
/// Arguments are the array and the bounds that are given.
///
/// @param dimensions for which there are bounds
/// @param given two bits for each dimension: whether it has a lower and an upper bound
public record ArraySlice(int dimensions, int given) implements Implementation {
    @Override
    public @Nullable Object call(CallContext context, @Nullable Object[] arguments) {
        for (Object argument : arguments) {
            if (argument == null) {
                return null;
            }
        }
        SqlArray array = Args.arrayAt(arguments, 0);
        if (array.dimensions() < dimensions || array.dimensions() == 0) {
            return SqlArray.empty(array.elementType());
        }
        int[] first = new int[array.dimensions()];
        int[] lengths = new int[array.dimensions()];
        int next = 1;
        for (int i = 0; i < first.length; i++) {
            long low = array.lowerBound(i);
            long high = low + array.length(i) - 1;
            if ((given >> 2 * i & 1) != 0) {
                low = Math.max(low, Args.longAt(arguments, next++));
            }
            if ((given >> 2 * i & 2) != 0) {
                high = Math.min(high, Args.longAt(arguments, next++));
            }
            if (low > high) {
                return SqlArray.empty(array.elementType());
            }
            first[i] = (int) (low - array.lowerBound(i));
            lengths[i] = (int) (high - low + 1);
        }
        return cut(array, first, lengths);
    }

    private static SqlArray cut(SqlArray array, int[] first, int[] lengths) {
        int size = 1;
        int[] lows = new int[lengths.length];
        Arrays.fill(lows, 1);
        for (int length : lengths) {
            size *= length;
        }
        @Nullable Object[] elements = new Object[size];
        for (int i = 0; i < size; i++) {
            int index = 0;
            int rest = i;
            int step = 1;
            for (int d = lengths.length - 1; d >= 0; d--) {
                index += (first[d] + rest % lengths[d]) * step;
                rest /= lengths[d];
                step *= array.length(d);
            }
            elements[i] = array.get(index);
        }
        return new SqlArray(array.elementType(), lengths, lows, elements);
    }
}
