package io.quorate.sql.function.extension;

import static io.quorate.sql.function.registry.Args.arrayAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.present;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.ltree.WordQuery;
import java.util.Arrays;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The functions and operators of `intarray`. They read an array of any shape as the list of its
/// elements, and refuse NULL among those.
public final class IntArrayFunctions {
    private IntArrayFunctions() {}

    public static void register(Registry registry) {
        registry.function("boolop", (_, a) -> satisfies(present(a, 0), present(a, 1)));
        registry.function("rboolop", (_, a) -> satisfies(present(a, 1), present(a, 0)));
        registry.function(
                "_int_contains", (_, a) -> stream(a, 1).allMatch(memberOf(present(a, 0))));
        registry.function(
                "_int_contained", (_, a) -> stream(a, 0).allMatch(memberOf(present(a, 1))));
        registry.function("_int_overlap", (_, a) -> stream(a, 0).anyMatch(memberOf(present(a, 1))));
        registry.function("_int_same", (_, a) -> areSame(a));
        registry.function("_int_different", (_, a) -> !areSame(a));

        registry.function(
                "_int_union", (_, a) -> setOf(LongStream.concat(stream(a, 0), stream(a, 1))));
        registry.function(
                "_int_inter", (_, a) -> setOf(stream(a, 0).filter(memberOf(present(a, 1)))));
        registry.function(
                "intset_subtract",
                (_, a) -> setOf(stream(a, 0).filter(memberOf(present(a, 1)).negate())));
        registry.function("intset", (_, a) -> arrayOf(stream(a, 0)));
        registry.function(
                "intarray_push", (_, a) -> arrayOf(LongStream.concat(stream(a, 0), stream(a, 1))));
        registry.function(
                "intarray_del_elem",
                (_, a) ->
                        shapedLike(
                                arrayAt(a, 0), stream(a, 0).filter(each -> each != longAt(a, 1))));

        registry.function("icount", (_, a) -> (long) arrayAt(a, 0).size());
        registry.function("idx", (_, a) -> position(elements(present(a, 0)), longAt(a, 1)));
        registry.function("sort_asc", (_, a) -> sorted(arrayAt(a, 0), "asc"));
        registry.function("sort_desc", (_, a) -> sorted(arrayAt(a, 0), "desc"));
        registry.function("intarray_sort", (_, a) -> sorted(arrayAt(a, 0), textAt(a, 1)));
        registry.function(
                "uniq",
                (_, a) -> shapedLike(arrayAt(a, 0), withoutRepeats(elements(present(a, 0)))));
        registry.function(
                "subarray",
                (_, a) ->
                        part(
                                elements(present(a, 0)),
                                longAt(a, 1),
                                a.length > 2 ? longAt(a, 2) : 0));
    }

    /// Returns the elements of an `integer[]`, or a single `integer`. Throws 22004 for NULL.
    private static long[] elements(Object value) {
        if (!(value instanceof SqlArray array)) {
            return new long[] {(Long) value};
        }
        long[] elements = new long[array.size()];
        for (int i = 0; i < elements.length; i++) {
            if (!(array.get(i) instanceof Long element)) {
                throw FunctionErrors.nullNotAllowed("array must not contain nulls");
            }
            elements[i] = element;
        }
        return elements;
    }

    private static LongStream stream(@Nullable Object[] arguments, int index) {
        return Arrays.stream(elements(present(arguments, index)));
    }

    private static LongPredicate memberOf(Object array) {
        long[] sorted = elements(array);
        Arrays.sort(sorted);
        return each -> Arrays.binarySearch(sorted, each) >= 0;
    }

    private static boolean satisfies(Object array, Object query) {
        LongPredicate isPresent = memberOf(array);
        return ((WordQuery<?>) query).matches(word -> isPresent.test((Long) word));
    }

    private static boolean areSame(@Nullable Object[] arguments) {
        return Arrays.equals(
                stream(arguments, 0).sorted().toArray(), stream(arguments, 1).sorted().toArray());
    }

    /// Counts from 1; 0 if the element is missing.
    private static long position(long[] elements, long wanted) {
        return IntStream.range(0, elements.length)
                        .filter(i -> elements[i] == wanted)
                        .findFirst()
                        .orElse(-1)
                + 1L;
    }

    private static SqlArray sorted(SqlArray array, String direction) {
        LongStream elements = Arrays.stream(elements(array));
        if (array.size() < 2 || direction.equalsIgnoreCase("asc")) {
            return shapedLike(array, elements.sorted());
        }
        if (!direction.equalsIgnoreCase("desc")) {
            throw FunctionErrors.invalidParameter("second parameter must be \"ASC\" or \"DESC\"");
        }
        return shapedLike(array, elements.map(each -> -each).sorted().map(each -> -each));
    }

    private static LongStream withoutRepeats(long[] elements) {
        return IntStream.range(0, elements.length)
                .filter(i -> i == 0 || elements[i] != elements[i - 1])
                .mapToLong(i -> elements[i]);
    }

    /// @param start counts from 1, or back from the end if it is negative
    /// @param length 0 for the rest; a negative one leaves out that many elements at the end
    private static SqlArray part(long[] elements, long start, long length) {
        long from = start < 0 ? elements.length + start : Math.max(0, start - 1);
        long to = length > 0 ? from + length : elements.length + length;
        int first = Math.clamp(from, 0, elements.length);
        return arrayOf(Arrays.stream(elements, first, Math.clamp(to, first, elements.length)));
    }

    private static SqlArray setOf(LongStream elements) {
        return arrayOf(withoutRepeats(elements.sorted().toArray()));
    }

    private static SqlArray arrayOf(LongStream elements) {
        long[] values = elements.toArray();
        ValueSize.checkElements(values.length);
        return SqlArray.of(SqlType.INT4, Arrays.stream(values).boxed().toArray());
    }

    /// Keeps the dimensions and lower bounds of an array. Fewer elements all lie along the first dimension.
    private static SqlArray shapedLike(SqlArray original, LongStream elements) {
        SqlArray flat = arrayOf(elements);
        if (flat.size() == 0) {
            return flat;
        }
        if (flat.size() == original.size()) {
            return original.withElements(SqlType.INT4, flat.toArray());
        }
        int[] lengths = new int[original.dimensions()];
        Arrays.setAll(lengths, dimension -> dimension == 0 ? flat.size() : 1);
        return new SqlArray(SqlType.INT4, lengths, original.lowerBounds(), flat.toArray());
    }
}
