package io.quorate.sql.function.array;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// `array_reverse` and `array_sort`, which reorder the first dimension of an array and keep its bounds.
final class ArrayOrder {
    /// A boxed position, and the references to it and to the element.
    private static final long BYTES_PER_ELEMENT = 32;

    private ArrayOrder() {}

    static void register(Registry registry) {
        registry.function(
                "array_reverse",
                (_, a) -> reordered(Args.arrayAt(a, 0), Comparator.reverseOrder()));
        registry.function(
                "array_sort",
                (_, a) -> {
                    boolean descends = a.length > 1 && Args.booleanAt(a, 1);
                    return sorted(
                            Args.arrayAt(a, 0),
                            descends,
                            a.length > 2 ? Args.booleanAt(a, 2) : descends);
                });
    }

    private static SqlArray sorted(SqlArray array, boolean descends, boolean nullsFirst) {
        if (array.size() == 0 || array.length(0) == 1) {
            return array;
        }
        SqlType type = array.elementType();
        if (!Datums.isComparable(type)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "could not identify a comparison function for type " + type.format());
        }
        Comparator<Object> ascending = (left, right) -> Datums.compare(type, left, right);
        Comparator<Object> values = descends ? ascending.reversed() : ascending;
        // Inside a slice, a null is greater than any value.
        boolean nullsLead = array.dimensions() == 1 ? nullsFirst : descends;
        int width = array.size() / array.length(0);
        return reordered(
                array,
                (one, other) -> {
                    int order = 0;
                    for (int i = 0; i < width && order == 0; i++) {
                        Cancellation.step();
                        Object left = array.get(one * width + i);
                        Object right = array.get(other * width + i);
                        order =
                                left == null || right == null
                                        ? Boolean.compare(
                                                (left == null) != nullsLead,
                                                (right == null) != nullsLead)
                                        : values.compare(left, right);
                    }
                    return order;
                });
    }

    /// @param order compares the positions of slices
    private static SqlArray reordered(SqlArray array, Comparator<Integer> order) {
        if (array.size() == 0) {
            return array;
        }
        StatementMemory.need(BYTES_PER_ELEMENT * array.size());
        Integer[] slices = new Integer[array.length(0)];
        Arrays.setAll(slices, i -> i);
        Arrays.sort(slices, order);
        int width = array.size() / slices.length;
        @Nullable Object[] elements = new Object[array.size()];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = array.get(slices[i / width] * width + i % width);
        }
        return array.withElements(array.elementType(), elements);
    }
}
