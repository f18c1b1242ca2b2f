package io.quorate.sql.json.path;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonOrder;
import io.quorate.sql.json.path.PathRun.Place;
import io.quorate.sql.regex.CharClasses;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The predicates of paths: true, false, or null for unknown, which is what an error of the data
/// makes of them.
final class PathConditions {
    private final PathRun run;
    private final boolean strict;
    private final PathDateTimes dateTimes;
    private final CharClasses classes;

    PathConditions(PathRun run, boolean strict, PathDateTimes dateTimes, CharClasses classes) {
        this.classes = classes;
        this.dateTimes = dateTimes;
        this.run = run;
        this.strict = strict;
    }

    @Nullable Boolean holds(PathNode.Predicate predicate, Place place) {
        return switch (predicate) {
            case PathNode.And and -> {
                Boolean left = holds(and.left(), place);
                if (Boolean.FALSE.equals(left)) {
                    yield false;
                }
                Boolean right = holds(and.right(), place);
                yield Boolean.TRUE.equals(right) ? left : right;
            }
            case PathNode.Or or -> {
                Boolean left = holds(or.left(), place);
                if (Boolean.TRUE.equals(left)) {
                    yield true;
                }
                Boolean right = holds(or.right(), place);
                yield Boolean.FALSE.equals(right) ? left : right;
            }
            case PathNode.Not not -> {
                Boolean operand = holds(not.operand(), place);
                yield operand == null ? null : (Boolean) !operand;
            }
            case PathNode.IsUnknown unknown -> holds(unknown.operand(), place) == null;
            case PathNode.Exists exists -> run.exists(exists.operand(), place);
            case PathNode.Comparison comparison ->
                    any(
                            comparison.left(),
                            () -> run.operands(comparison.right(), place),
                            place,
                            (left, right) -> compare(comparison.comparator(), left, right));
            case PathNode.StartsWith starts ->
                    any(
                            starts.operand(),
                            () -> run.items(starts.prefix(), place),
                            place,
                            (left, right) ->
                                    left instanceof Json.Text(String text)
                                                    && dateTimes.valueOf(left) == null
                                                    && right instanceof Json.Text prefix
                                            ? (Boolean) text.startsWith(prefix.value())
                                            : null);
            case PathNode.LikeRegex like ->
                    any(
                            like.operand(),
                            () -> List.of(Json.Null.INSTANCE),
                            place,
                            (left, right) ->
                                    left instanceof Json.Text(String text)
                                                    && dateTimes.valueOf(left) == null
                                            ? (Boolean) like.pattern().with(classes).isIn(text)
                                            : null);
        };
    }

    /// Whether the test holds for any pair. In strict mode one unknown pair makes all unknown.
    private @Nullable Boolean any(
            PathNode.Expression left,
            Supplier<List<Json>> right,
            Place place,
            BiFunction<Json, Json, @Nullable Boolean> test) {
        List<Json> lefts = PathRun.attempt(place, () -> run.operands(left, place));
        List<Json> rights = lefts == null ? null : PathRun.attempt(place, right);
        if (lefts == null || rights == null) {
            return null;
        }
        boolean found = false;
        boolean unknown = false;
        for (Json one : lefts) {
            for (Json other : rights) {
                Cancellation.step();
                Boolean holds = test.apply(one, other);
                if (holds == null && strict) {
                    return null;
                }
                if (Boolean.TRUE.equals(holds) && !strict) {
                    return true;
                }
                unknown |= holds == null;
                found |= Boolean.TRUE.equals(holds);
            }
        }
        return found ? (Boolean) true : unknown ? null : (Boolean) false;
    }

    /// Null differs from everything else; other kinds cannot be compared with each other, nor can
    /// containers.
    private @Nullable Boolean compare(PathNode.Comparator comparator, Json left, Json right) {
        boolean mixed = JsonOrder.rank(left) != JsonOrder.rank(right);
        if (mixed && (left instanceof Json.Null || right instanceof Json.Null)) {
            return comparator == PathNode.Comparator.NOT_EQUAL;
        }
        if (mixed || !left.isScalar()) {
            return null;
        }
        if (dateTimes.valueOf(left) != null || dateTimes.valueOf(right) != null) {
            Integer order = dateTimes.compare(left, right);
            return order == null ? null : (Boolean) comparator.holds(order);
        }
        return comparator.holds(JsonOrder.compare(left, right));
    }
}
