package io.quorate.sql.json.path;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.path.PathNode.Expression;
import io.quorate.sql.json.path.PathNode.Step;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Follows a path through one value. In lax mode arrays are opened where the path does not, and what
/// is missing is passed over.
final class PathRun {
    private final boolean strict;
    private final Json root;
    private final Json.@Nullable Object variables;
    private final JsonPath.Arithmetic arithmetic;
    private final PathConditions conditions;

    PathRun(
            boolean strict,
            Json root,
            Json.@Nullable Object variables,
            JsonPath.Arithmetic arithmetic) {
        this.strict = strict;
        this.root = root;
        this.variables = variables;
        this.arithmetic = arithmetic;
        this.conditions = new PathConditions(this, strict);
    }

    /// Where an expression stands.
    ///
    /// @param current what `@` means
    /// @param last what `last` means, -1 outside of subscripts
    record Place(Json current, int last) {}

    List<Json> run(PathNode node) {
        return items(node, new Place(root, -1));
    }

    List<Json> items(PathNode node, Place place) {
        return switch (node) {
            case PathNode.Root ignored -> List.of(root);
            case PathNode.Current ignored -> List.of(place.current());
            case PathNode.Last ignored -> {
                if (place.last() < 0) {
                    throw failure(
                            ErrorCode.SYNTAX_ERROR, "LAST is allowed only in array subscripts");
                }
                yield List.of(Json.of(BigDecimal.valueOf(place.last())));
            }
            case PathNode.Variable variable -> List.of(valueOf(variable));
            case PathNode.Literal literal -> List.of(literal.value());
            case PathNode.Access access -> access(access, place);
            case PathNode.Arithmetic each -> List.of(Json.of(computed(each, place)));
            case PathNode.Signed signed -> signed(signed, place);
            case PathNode.Predicate predicate -> {
                Boolean holds = conditions.holds(predicate, place);
                yield List.of(holds == null ? Json.Null.INSTANCE : Json.of(holds));
            }
        };
    }

    private Json valueOf(PathNode.Variable variable) {
        if (variables == null) {
            return Json.Null.INSTANCE;
        }
        Json value = variables.get(variable.name());
        if (value == null) {
            throw failure(
                    ErrorCode.UNDEFINED_OBJECT,
                    "could not find jsonpath variable \"" + variable.name() + "\"");
        }
        return value;
    }

    /// The items of an operand; in lax mode the elements of an array stand for it.
    List<Json> operands(Expression expression, Place place) {
        List<Json> items = items(expression, place);
        return strict ? items : opened(items);
    }

    private static List<Json> opened(List<Json> items) {
        List<Json> opened = new ArrayList<>();
        for (Json item : items) {
            if (item instanceof Json.Array array) {
                opened.addAll(array.elements());
            } else {
                opened.add(item);
            }
        }
        return opened;
    }

    private BigDecimal computed(PathNode.Arithmetic node, Place place) {
        BigDecimal left = operand(node.left(), "left", node.operator(), place);
        BigDecimal right = operand(node.right(), "right", node.operator(), place);
        return arithmetic.compute(node.operator().text().charAt(0), left, right);
    }

    private BigDecimal operand(
            Expression expression, String side, PathNode.Operator operator, Place place) {
        List<Json> items = operands(expression, place);
        if (items.size() == 1 && items.getFirst() instanceof Json.Number number) {
            return number.value();
        }
        throw failure(
                ErrorCode.SINGLETON_SQL_JSON_ITEM_REQUIRED,
                side
                        + " operand of jsonpath operator "
                        + operator.text()
                        + " is not a single numeric value");
    }

    private List<Json> signed(PathNode.Signed node, Place place) {
        List<Json> results = new ArrayList<>();
        for (Json item : operands(node.operand(), place)) {
            if (!(item instanceof Json.Number number)) {
                throw failure(
                        ErrorCode.SQL_JSON_NUMBER_NOT_FOUND,
                        "operand of unary jsonpath operator "
                                + (node.negative() ? "-" : "+")
                                + " is not a numeric value");
            }
            results.add(node.negative() ? Json.of(number.value().negate()) : number);
        }
        return results;
    }

    private List<Json> access(PathNode.Access access, Place place) {
        List<Json> items = items(access.base(), place);
        boolean lenient = !strict;
        for (Step step : access.steps()) {
            List<Json> next = new ArrayList<>();
            for (Json item : items) {
                follow(step, item, lenient, place, next);
            }
            // Many of the items at any depth will not have what follows.
            lenient |= step instanceof Step.AnyDepth;
            items = next;
        }
        return items;
    }

    private void follow(Step step, Json item, boolean lenient, Place place, List<Json> out) {
        boolean opens =
                !strict
                        && item instanceof Json.Array
                        && switch (step) {
                            case Step.Member ignored -> true;
                            case Step.AnyMember ignored -> true;
                            case Step.Filter ignored -> true;
                            case Step.Call call -> PathMethods.opensArrays(call.method());
                            case Step.AnyDepth ignored -> false;
                            case Step.AnyElement ignored -> false;
                            case Step.Elements ignored -> false;
                        };
        if (opens && item instanceof Json.Array array) {
            array.elements().forEach(element -> take(step, element, lenient, place, out));
        } else {
            take(step, item, lenient, place, out);
        }
    }

    private void take(Step step, Json item, boolean lenient, Place place, List<Json> out) {
        StatementMemory.need(2L * Long.BYTES * out.size());
        switch (step) {
            case Step.Member member -> member(member, item, lenient, out);
            case Step.AnyMember ignored -> {
                if (item instanceof Json.Object object) {
                    out.addAll(object.members().values());
                } else if (!lenient) {
                    throw failure(
                            ErrorCode.SQL_JSON_OBJECT_NOT_FOUND,
                            "jsonpath wildcard member accessor can only be applied to an object");
                }
            }
            case Step.AnyDepth depth -> {
                if (depth.from() == 0) {
                    out.add(item);
                }
                descend(depth, item, 1, out);
            }
            case Step.AnyElement ignored -> {
                if (item instanceof Json.Array array) {
                    out.addAll(array.elements());
                } else if (strict) {
                    throw noArray("wildcard array");
                } else {
                    out.add(item);
                }
            }
            case Step.Elements elements -> elements(elements, item, lenient, place, out);
            case Step.Filter filter -> {
                Place inside = new Place(item, place.last());
                if (Boolean.TRUE.equals(conditions.holds(filter.condition(), inside))) {
                    out.add(item);
                }
            }
            case Step.Call call -> out.add(PathMethods.apply(call.method(), item, strict));
        }
    }

    private static void member(Step.Member member, Json item, boolean lenient, List<Json> out) {
        Json value = item instanceof Json.Object object ? object.get(member.name()) : null;
        if (value != null) {
            out.add(value);
        } else if (!lenient) {
            throw failure(
                    ErrorCode.SQL_JSON_MEMBER_NOT_FOUND,
                    item instanceof Json.Object
                            ? "JSON object does not contain key \"" + member.name() + "\""
                            : "jsonpath member accessor can only be applied to an object");
        }
    }

    /// Each part comes before its own parts. `{last}` means those without parts.
    private static void descend(Step.AnyDepth depth, Json item, int level, List<Json> out) {
        List<Json> parts =
                switch (item) {
                    case Json.Array array -> array.elements();
                    case Json.Object object -> List.copyOf(object.members().values());
                    default -> List.of();
                };
        boolean leaves = depth.from() == Step.AnyDepth.LAST;
        for (Json part : parts) {
            if (leaves ? part.isScalar() : level >= depth.from() && level <= depth.to()) {
                out.add(part);
            }
            if (level < depth.to()) {
                descend(depth, part, level + 1, out);
            }
        }
    }

    private void elements(
            Step.Elements step, Json item, boolean lenient, Place place, List<Json> out) {
        if (!(item instanceof Json.Array) && strict) {
            throw noArray("array");
        }
        List<Json> elements = item instanceof Json.Array array ? array.elements() : List.of(item);
        Place inside = new Place(place.current(), elements.size() - 1);
        for (Step.Range range : step.ranges()) {
            int from = subscript(range.from(), inside);
            Expression end = range.to();
            int to = end == null ? from : subscript(end, inside);
            if (!lenient && (from < 0 || from > to || to >= elements.size())) {
                throw failure(
                        ErrorCode.INVALID_SQL_JSON_SUBSCRIPT,
                        "jsonpath array subscript is out of bounds");
            }
            for (int i = Math.max(from, 0); i <= Math.min(to, elements.size() - 1); i++) {
                out.add(elements.get(i));
            }
        }
    }

    private int subscript(Expression expression, Place place) {
        List<Json> items = items(expression, place);
        if (items.size() != 1 || !(items.getFirst() instanceof Json.Number number)) {
            throw failure(
                    ErrorCode.INVALID_SQL_JSON_SUBSCRIPT,
                    "jsonpath array subscript is not a single numeric value");
        }
        BigDecimal value = number.value();
        if (value.abs().compareTo(BigDecimal.valueOf(Integer.MAX_VALUE)) > 0) {
            throw failure(
                    ErrorCode.INVALID_SQL_JSON_SUBSCRIPT,
                    "jsonpath array subscript is out of integer range");
        }
        return value.intValue();
    }

    private static QuorateException noArray(String accessor) {
        return failure(
                ErrorCode.SQL_JSON_ARRAY_NOT_FOUND,
                "jsonpath " + accessor + " accessor can only be applied to an array");
    }

    static QuorateException failure(ErrorCode code, String message) {
        return new QuorateException(code, message);
    }
}
