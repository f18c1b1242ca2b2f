package io.quorate.sql.function.range;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import io.quorate.sql.type.value.RangeBound;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Making ranges and sets of ranges, and asking for their bounds; what compares and combines them are
/// [RangeOperators].
public final class RangeFunctions {
    private RangeFunctions() {}

    public static void register(Registry registry) {
        registry.binding(
                "range_constructor2",
                signature -> (c, a) -> range(signature.resultType(), a[0], a[1], "[)"));
        registry.binding(
                "range_constructor3",
                signature -> (c, a) -> range(signature.resultType(), a[0], a[1], (String) a[2]));
        registry.binding(
                "multirange_constructor0",
                signature -> (c, a) -> new Multirange(signature.resultType(), List.of()));
        registry.binding(
                "multirange_constructor1",
                signature ->
                        (c, a) -> Multirange.of(signature.resultType(), List.of(rangeAt(a, 0))));
        registry.binding(
                "multirange_constructor2",
                signature -> (c, a) -> multirange(signature.resultType(), Args.arrayAt(a, 0)));
        ofBounds(registry, "range_", argument -> (Range) argument);
        ofBounds(registry, "multirange_", argument -> ((Multirange) argument).span());
        registry.function("range_merge", (c, a) -> rangeAt(a, 0).merged(rangeAt(a, 1)));
        registry.function("range_merge_from_multirange", (c, a) -> multirangeAt(a, 0).span());
        registry.function("multirange_unnest", (c, a) -> multirangeAt(a, 0).ranges().iterator());
    }

    static Range rangeAt(@Nullable Object[] arguments, int index) {
        return (Range) Args.present(arguments, index);
    }

    static Multirange multirangeAt(@Nullable Object[] arguments, int index) {
        return (Multirange) Args.present(arguments, index);
    }

    private static void ofBounds(
            Registry registry, String prefix, Function<Object, Range> rangeOf) {
        ofRange(registry, prefix + "lower", rangeOf, range -> range.lower().value());
        ofRange(registry, prefix + "upper", rangeOf, range -> range.upper().value());
        ask(registry, prefix + "empty", rangeOf, Range::isEmpty);
        ask(registry, prefix + "lower_inc", rangeOf, range -> range.lower().inclusive());
        ask(registry, prefix + "upper_inc", rangeOf, range -> range.upper().inclusive());
        ask(
                registry,
                prefix + "lower_inf",
                rangeOf,
                range -> !range.isEmpty() && range.lower().isInfinite());
        ask(
                registry,
                prefix + "upper_inf",
                rangeOf,
                range -> !range.isEmpty() && range.upper().isInfinite());
    }

    private static void ask(
            Registry registry,
            String name,
            Function<Object, Range> rangeOf,
            Predicate<Range> question) {
        ofRange(registry, name, rangeOf, question::test);
    }

    private static void ofRange(
            Registry registry,
            String name,
            Function<Object, Range> rangeOf,
            Function<Range, @Nullable Object> function) {
        registry.function(name, (c, a) -> function.apply(rangeOf.apply(Args.present(a, 0))));
    }

    private static Range range(
            SqlType type, @Nullable Object lower, @Nullable Object upper, @Nullable String flags) {
        if (flags == null) {
            throw new QuorateException(
                    ErrorCode.DATA_EXCEPTION, "range constructor flags argument must not be null");
        }
        if (!flags.matches("[\\[(][])]")) {
            throw new QuorateException(ErrorCode.SYNTAX_ERROR, "invalid range bound flags")
                    .withHint("Valid values are \"[]\", \"[)\", \"(]\", and \"()\".");
        }
        return Range.of(
                type,
                new RangeBound(lower, flags.charAt(0) == '[', true),
                new RangeBound(upper, flags.charAt(1) == ']', false));
    }

    private static Multirange multirange(SqlType type, SqlArray members) {
        if (members.dimensions() > 1) {
            throw new QuorateException(
                    ErrorCode.CARDINALITY_VIOLATION,
                    "multiranges cannot be constructed from multidimensional arrays");
        }
        List<Range> ranges = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            Object member = members.get(i);
            if (member == null) {
                throw new QuorateException(
                        ErrorCode.NULL_VALUE_NOT_ALLOWED,
                        "multirange values cannot contain null members");
            }
            ranges.add((Range) member);
        }
        return Multirange.of(type, ranges);
    }
}
