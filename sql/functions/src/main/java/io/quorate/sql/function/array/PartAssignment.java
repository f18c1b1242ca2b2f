package io.quorate.sql.function.array;

import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.json.JsonFunctions;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonAssignment;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `SET column[i] = value`: what the column becomes. Arguments are the column, the value and the
/// subscripts.
public final class PartAssignment {
    private PartAssignment() {}

    /// @param elementType of the array
    public static Implementation ofArray(SqlType elementType) {
        return (context, a) -> {
            long[] subscripts = new long[a.length - 2];
            for (int i = 0; i < subscripts.length; i++) {
                if (a[i + 2] == null) {
                    throw noSubscript("array");
                }
                subscripts[i] = Args.longAt(a, i + 2);
            }
            SqlArray array = (SqlArray) a[0];
            return array == null || array.dimensions() == 0
                    ? created(elementType, subscripts, a[1])
                    : array.dimensions() == 1 && subscripts.length == 1
                            ? extended(array, subscripts[0], a[1])
                            : replaced(array, subscripts, a[1]);
        };
    }

    private static RuntimeException noSubscript(String kind) {
        return FunctionErrors.nullNotAllowed(kind + " subscript in assignment must not be null");
    }

    private static SqlArray created(
            SqlType elementType, long[] subscripts, @Nullable Object value) {
        int[] lengths = new int[subscripts.length];
        Arrays.fill(lengths, 1);
        int[] lows = Arrays.stream(subscripts).mapToInt(Math::toIntExact).toArray();
        return new SqlArray(elementType, lengths, lows, new @Nullable Object[] {value});
    }

    /// An array of one dimension grows on either side, with nulls in between.
    private static SqlArray extended(SqlArray array, long subscript, @Nullable Object value) {
        long low = Math.min(array.lowerBound(0), subscript);
        long high = Math.max(array.lowerBound(0) + array.length(0) - 1L, subscript);
        if (high - low >= ArrayFunctions.SIZE_MAX) {
            throw ArrayFunctions.tooLarge();
        }
        @Nullable Object[] elements = new Object[(int) (high - low + 1)];
        System.arraycopy(
                array.toArray(), 0, elements, (int) (array.lowerBound(0) - low), array.size());
        elements[(int) (subscript - low)] = value;
        return new SqlArray(
                array.elementType(), new int[] {elements.length}, new int[] {(int) low}, elements);
    }

    private static SqlArray replaced(SqlArray array, long[] subscripts, @Nullable Object value) {
        if (array.dimensions() != subscripts.length) {
            throw FunctionErrors.subscripts("wrong number of array subscripts");
        }
        int index = 0;
        for (int i = 0; i < subscripts.length; i++) {
            long offset = subscripts[i] - array.lowerBound(i);
            if (offset < 0 || offset >= array.length(i)) {
                throw FunctionErrors.subscripts("array subscript out of range");
            }
            index = index * array.length(i) + (int) offset;
        }
        @Nullable Object[] elements = array.toArray();
        elements[index] = value;
        return array.withElements(array.elementType(), elements);
    }

    /// @param byNumber the first subscript is one of an array, which a null column then becomes
    public static Implementation ofJson(boolean byNumber) {
        return (context, a) -> {
            List<String> path = new ArrayList<>();
            for (Object step : Args.arrayAt(a, 2).toArray()) {
                if (step == null) {
                    throw noSubscript("jsonb");
                }
                path.add((String) step);
            }
            Json column =
                    a[0] != null
                            ? JsonFunctions.jsonAt(a, 0)
                            : byNumber ? Json.of(List.of()) : Json.of(Map.of());
            Json value = a[1] == null ? Json.Null.INSTANCE : JsonFunctions.jsonAt(a, 1);
            return JsonAssignment.assign(column, path, value);
        };
    }
}
