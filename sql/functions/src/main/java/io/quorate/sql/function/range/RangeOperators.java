package io.quorate.sql.function.range;

import static io.quorate.sql.function.range.RangeFunctions.multirangeAt;
import static io.quorate.sql.function.range.RangeFunctions.rangeAt;

import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;

/// The operators of ranges and of sets of ranges, among themselves and with each other. Where one side is
/// before the other only the ends of a set count.
public final class RangeOperators {
    private RangeOperators() {}

    public static void register(Registry registry) {
        Comparisons.all(registry, "range_%s", RangeTypes.INT4RANGE);
        Comparisons.all(registry, "multirange_%s", RangeTypes.multirangeOf(RangeTypes.INT4RANGE));
        registry.function(
                "range_cmp",
                (c, a) -> (long) Integer.signum(rangeAt(a, 0).compareTo(rangeAt(a, 1))));
        registry.function(
                "multirange_cmp",
                (c, a) -> (long) Integer.signum(multirangeAt(a, 0).compareTo(multirangeAt(a, 1))));
        containment(registry);
        positions(registry, "before", Range::isBefore);
        positions(registry, "after", (left, right) -> right.isBefore(left));
        positions(registry, "overleft", Range::endsWithin);
        positions(registry, "overright", Range::beginsWithin);
        positions(registry, "adjacent", Range::isAdjacentTo);
        combination(registry, "union", Range::union, Multirange::union);
        combination(registry, "minus", Range::minus, Multirange::minus);
        combination(registry, "intersect", Range::intersection, Multirange::intersection);
    }

    private static void containment(Registry registry) {
        registry.function("range_contains", (c, a) -> rangeAt(a, 0).contains(rangeAt(a, 1)));
        registry.function("range_contained_by", (c, a) -> rangeAt(a, 1).contains(rangeAt(a, 0)));
        registry.function("range_contains_elem", (c, a) -> rangeAt(a, 0).holds(Args.present(a, 1)));
        registry.function(
                "elem_contained_by_range", (c, a) -> rangeAt(a, 1).holds(Args.present(a, 0)));
        registry.function(
                "multirange_contains_elem", (c, a) -> multirangeAt(a, 0).holds(Args.present(a, 1)));
        registry.function(
                "elem_contained_by_multirange",
                (c, a) -> multirangeAt(a, 1).holds(Args.present(a, 0)));
        registry.function(
                "multirange_contains_range", (c, a) -> multirangeAt(a, 0).contains(rangeAt(a, 1)));
        registry.function(
                "range_contained_by_multirange",
                (c, a) -> multirangeAt(a, 1).contains(rangeAt(a, 0)));
        registry.function(
                "range_contains_multirange",
                (c, a) -> rangeAt(a, 0).contains(multirangeAt(a, 1).span()));
        registry.function(
                "multirange_contained_by_range",
                (c, a) -> rangeAt(a, 1).contains(multirangeAt(a, 0).span()));
        registry.function(
                "multirange_contains_multirange",
                (c, a) -> multirangeAt(a, 0).contains(multirangeAt(a, 1)));
        registry.function(
                "multirange_contained_by_multirange",
                (c, a) -> multirangeAt(a, 1).contains(multirangeAt(a, 0)));
        registry.function("range_overlaps", (c, a) -> rangeAt(a, 0).overlaps(rangeAt(a, 1)));
        registry.function(
                "range_overlaps_multirange", (c, a) -> multirangeAt(a, 1).overlaps(rangeAt(a, 0)));
        registry.function(
                "multirange_overlaps_range", (c, a) -> multirangeAt(a, 0).overlaps(rangeAt(a, 1)));
        registry.function(
                "multirange_overlaps_multirange",
                (c, a) -> multirangeAt(a, 0).overlaps(multirangeAt(a, 1)));
    }

    private static void positions(
            Registry registry, String name, BiPredicate<Range, Range> position) {
        registry.function("range_" + name, (c, a) -> position.test(rangeAt(a, 0), rangeAt(a, 1)));
        registry.function(
                "range_" + name + "_multirange",
                (c, a) -> position.test(rangeAt(a, 0), multirangeAt(a, 1).span()));
        registry.function(
                "multirange_" + name + "_range",
                (c, a) -> position.test(multirangeAt(a, 0).span(), rangeAt(a, 1)));
        registry.function(
                "multirange_" + name + "_multirange",
                (c, a) -> position.test(multirangeAt(a, 0).span(), multirangeAt(a, 1).span()));
    }

    private static void combination(
            Registry registry,
            String name,
            BinaryOperator<Range> ofRanges,
            BinaryOperator<Multirange> ofSets) {
        registry.function("range_" + name, (c, a) -> ofRanges.apply(rangeAt(a, 0), rangeAt(a, 1)));
        registry.function(
                "multirange_" + name,
                (c, a) -> ofSets.apply(multirangeAt(a, 0), multirangeAt(a, 1)));
    }
}
