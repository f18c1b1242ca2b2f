package io.quorate.sql.function.array;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// `array[i:j] = values`: the array, the values, then the bounds that are given.
///
/// @param dimensions how many slices are written
/// @param given two bits for each of them, the lower for its first bound and the higher for its last
public record SliceAssignment(SqlType elementType, int dimensions, int given)
        implements Implementation {
    @Override
    public @Nullable Object call(CallContext context, @Nullable Object[] a) {
        SqlArray array = (SqlArray) a[0];
        if (a[1] == null) {
            return array;
        }
        Object[] values = Args.arrayAt(a, 1).toArray();
        boolean isEmpty = array == null || array.dimensions() == 0;
        int count = isEmpty ? dimensions : array.dimensions();
        if (count < dimensions) {
            throw FunctionErrors.subscripts("wrong number of array subscripts");
        }
        long[] lows = new long[count];
        long[] highs = new long[count];
        int next = 2;
        for (int i = 0; i < count; i++) {
            boolean hasLow = i < dimensions && (given >> 2 * i & 1) != 0;
            boolean hasHigh = i < dimensions && (given >> 2 * i & 2) != 0;
            if (isEmpty && !(hasLow && hasHigh)) {
                throw new QuorateException(
                                ErrorCode.ARRAY_SUBSCRIPT_ERROR,
                                "array slice subscript must provide both boundaries")
                        .withDetail(
                                "When assigning to a slice of an empty array value, slice boundaries"
                                        + " must be fully specified.");
            }
            lows[i] = hasLow ? bound(a, next++) : array.lowerBound(i);
            highs[i] = hasHigh ? bound(a, next++) : array.lowerBound(i) + array.length(i) - 1L;
            if (lows[i] > highs[i]) {
                throw FunctionErrors.subscripts("upper bound cannot be less than lower bound");
            }
        }
        SqlArray target = isEmpty ? withNulls(lows, highs) : grown(array, lows, highs);
        return filled(target, lows, highs, values);
    }

    private static long bound(@Nullable Object[] a, int index) {
        if (a[index] == null) {
            throw FunctionErrors.nullNotAllowed("array subscript in assignment must not be null");
        }
        return Args.longAt(a, index);
    }

    private SqlArray withNulls(long[] lows, long[] highs) {
        int[] lengths = new int[lows.length];
        long size = 1;
        for (int i = 0; i < lengths.length; i++) {
            size *= highs[i] - lows[i] + 1;
            if (size >= ArrayFunctions.SIZE_MAX) {
                throw ArrayFunctions.tooLarge();
            }
            lengths[i] = (int) (highs[i] - lows[i] + 1);
        }
        int[] from = Arrays.stream(lows).mapToInt(Math::toIntExact).toArray();
        return new SqlArray(elementType, lengths, from, new @Nullable Object[(int) size]);
    }

    /// Only an array of one dimension grows.
    private SqlArray grown(SqlArray array, long[] lows, long[] highs) {
        long[] first = new long[lows.length];
        long[] last = new long[lows.length];
        boolean fits = true;
        for (int i = 0; i < lows.length; i++) {
            long end = array.lowerBound(i) + array.length(i) - 1L;
            first[i] = Math.min(lows[i], array.lowerBound(i));
            last[i] = Math.max(highs[i], end);
            fits &= first[i] == array.lowerBound(i) && last[i] == end;
        }
        if (fits) {
            return array;
        }
        if (lows.length > 1) {
            throw FunctionErrors.subscripts("array subscript out of range");
        }
        SqlArray wider = withNulls(first, last);
        @Nullable Object[] elements = wider.toArray();
        System.arraycopy(
                array.toArray(), 0, elements, (int) (array.lowerBound(0) - first[0]), array.size());
        return wider.withElements(elementType, elements);
    }

    private SqlArray filled(SqlArray target, long[] lows, long[] highs, @Nullable Object[] values) {
        @Nullable Object[] elements = target.toArray();
        long size = 1;
        for (int i = 0; i < lows.length; i++) {
            size *= highs[i] - lows[i] + 1;
        }
        if (size > values.length) {
            throw FunctionErrors.subscripts("source array too small");
        }
        for (int i = 0; i < size; i++) {
            int index = 0;
            int step = 1;
            long rest = i;
            for (int d = lows.length - 1; d >= 0; d--) {
                long length = highs[d] - lows[d] + 1;
                index += (int) (lows[d] - target.lowerBound(d) + rest % length) * step;
                rest /= length;
                step *= target.length(d);
            }
            elements[index] = values[i];
        }
        return target.withElements(elementType, elements);
    }
}
