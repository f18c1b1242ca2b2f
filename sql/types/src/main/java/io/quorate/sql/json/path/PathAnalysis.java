package io.quorate.sql.json.path;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.path.PathNode.Step;
import io.quorate.sql.json.path.PathRequirement.AllOf;
import io.quorate.sql.json.path.PathRequirement.AnyOf;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the [PathRequirement] of a path from its equalities with literals. Whatever it does not understand
/// requires nothing.
///
/// A list of keys says where an item lies in the document; null is an unknown place, or a computed item. `current`
/// is the place of `@`.
final class PathAnalysis {
    /// Deeper conditions and longer lists of keys are not followed.
    private static final int DEPTH_MAX = 200;

    private static final PathRequirement NOTHING = new AllOf(List.of());

    private PathAnalysis() {}

    /// For a predicate to be true.
    static PathRequirement toHold(
            PathNode.Predicate predicate, @Nullable List<String> current, int depth) {
        Cancellation.step();
        if (depth > DEPTH_MAX) {
            return NOTHING;
        }
        int next = depth + 1;
        return switch (predicate) {
            case PathNode.And(PathNode.Predicate left, PathNode.Predicate right) ->
                    new AllOf(List.of(toHold(left, current, next), toHold(right, current, next)));
            case PathNode.Or(PathNode.Predicate left, PathNode.Predicate right) ->
                    new AnyOf(List.of(toHold(left, current, next), toHold(right, current, next)));
            case PathNode.Exists exists -> toYield(exists.operand(), null, current, next);
            case PathNode.Comparison comparison
                    when comparison.comparator() == PathNode.Comparator.EQUAL ->
                    new AllOf(
                            List.of(
                                    toYield(
                                            comparison.left(),
                                            literal(comparison.right()),
                                            current,
                                            next),
                                    toYield(
                                            comparison.right(),
                                            literal(comparison.left()),
                                            current,
                                            next)));
            default -> NOTHING;
        };
    }

    private static @Nullable Json literal(PathNode.Expression operand) {
        return operand instanceof PathNode.Literal literal && literal.value().isScalar()
                ? literal.value()
                : null;
    }

    /// For a node to yield an item.
    ///
    /// @param scalar the item, or an element of it; null for any
    static PathRequirement toYield(
            PathNode node, @Nullable Json scalar, @Nullable List<String> current, int depth) {
        List<PathRequirement> parts = new ArrayList<>();
        List<String> keys = follow(node, current, depth, parts);
        if (keys != null && scalar != null) {
            parts.add(new PathRequirement.Scalar(keys, scalar));
        }
        return new AllOf(parts);
    }

    /// Returns the place of the node's items, and adds to `filters` what they have passed.
    private static @Nullable List<String> follow(
            PathNode node,
            @Nullable List<String> current,
            int depth,
            List<PathRequirement> filters) {
        if (!(node instanceof PathNode.Access access) || depth > DEPTH_MAX) {
            return node instanceof PathNode.Root
                    ? List.of()
                    : node instanceof PathNode.Current ? current : null;
        }
        List<String> keys = follow(access.base(), current, depth + 1, filters);
        for (Step step : access.steps()) {
            switch (step) {
                case Step.Member member ->
                        keys =
                                keys == null || keys.size() > DEPTH_MAX
                                        ? null
                                        : Stream.concat(keys.stream(), Stream.of(member.name()))
                                                .toList();
                case Step.Filter filter -> filters.add(toHold(filter.condition(), keys, depth + 1));
                case Step.AnyElement _, Step.Elements _ -> {}
                case Step.AnyMember _,
                        Step.AnyDepth _,
                        Step.Call _,
                        Step.DateTime _,
                        Step.KeyValue _ ->
                        keys = null;
            }
        }
        return keys;
    }
}
