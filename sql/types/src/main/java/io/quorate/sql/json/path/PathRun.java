package io.quorate.sql.json.path;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.path.PathNode.Expression;
import io.quorate.sql.json.path.PathNode.Step;
import io.quorate.sql.pattern.ParsedDateTime;
import io.quorate.sql.regex.CharClasses;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Follows a path through one value. In lax mode arrays are opened where the path does not, and what
/// is missing is passed over. It goes depth first, so that the items before an error are known.
final class PathRun {
    /// An object that `.keyvalue()` makes, with its entry among the ids.
    private static final long OBJECT_BYTES = 256;

    private final boolean strict;
    private final Json root;
    private final Json.@Nullable Object variables;
    private final JsonPath.Arithmetic arithmetic;
    private final PathConditions conditions;
    private final PathDateTimes dateTimes;

    /// The `id` that `.keyvalue()` gives each object; the root has 0.
    private @Nullable Map<Json, Integer> objectIds;

    PathRun(
            boolean strict,
            Json root,
            Json.@Nullable Object variables,
            JsonPath.Arithmetic arithmetic,
            ParsedDateTime.@Nullable LocalZone zone,
            CharClasses classes) {
        this.strict = strict;
        this.root = root;
        this.variables = variables;
        this.arithmetic = arithmetic;
        this.dateTimes = new PathDateTimes(zone);
        this.conditions = new PathConditions(this, strict, dateTimes, classes);
    }

    /// Where an expression stands.
    ///
    /// @param current what `@` means
    /// @param last what `last` means; -1 for an empty array
    /// @param isLenient whether what is missing is passed over: in lax mode, and after `.**`
    /// @param isSilent whether errors of the data are suppressed: on request, and in predicates
    record Place(Json current, int last, boolean isLenient, boolean isSilent) {
        Place silenced() {
            return isSilent ? this : new Place(current, last, isLenient, true);
        }
    }

    /// Takes the items of an expression. The methods that feed one return false once it has.
    @FunctionalInterface
    private interface Sink {
        /// False if no more items are wanted.
        boolean accept(Json item);

        default boolean acceptAll(Collection<Json> items) {
            for (Json item : items) {
                if (!accept(item)) {
                    return false;
                }
            }
            return true;
        }
    }

    PathDateTimes dateTimes() {
        return dateTimes;
    }

    /// A suppressed error ends the search, and leaves the items before it.
    List<Json> query(PathNode node, boolean silent) {
        List<Json> found = new ArrayList<>();
        Place place = new Place(root, -1, !strict, silent);
        attempt(place, () -> collect(node, place, found));
        return found;
    }

    /// Null after a suppressed error.
    @Nullable Boolean exists(PathNode node, boolean silent) {
        return exists(node, new Place(root, -1, !strict, silent));
    }

    @Nullable Boolean exists(PathNode node, Place place) {
        return attempt(place, () -> hasItems(node, place));
    }

    /// Null if the evaluation fails with an error that is suppressed in this place.
    static <T> @Nullable T attempt(Place place, Supplier<T> evaluation) {
        try {
            return evaluation.get();
        } catch (QuorateException failure) {
            ErrorCode code = failure.code();
            if (place.isSilent()
                    && code.isDataException()
                    && code != ErrorCode.INVALID_REGULAR_EXPRESSION) {
                return null;
            }
            throw failure;
        }
    }

    private boolean hasItems(PathNode node, Place place) {
        if (strict) {
            return !items(node, place).isEmpty();
        }
        if (node instanceof PathNode.Signed signed) {
            // Nothing is computed, so the other items are no error.
            return operands(signed.operand(), place).stream()
                    .anyMatch(Json.Number.class::isInstance);
        }
        return !evaluate(node, place, _ -> false);
    }

    List<Json> items(PathNode node, Place place) {
        return collect(node, place, new ArrayList<>());
    }

    private List<Json> collect(PathNode node, Place place, List<Json> found) {
        evaluate(
                node,
                place,
                item -> {
                    StatementMemory.need(2L * Long.BYTES * found.size());
                    return found.add(item);
                });
        return found;
    }

    private boolean evaluate(PathNode node, Place place, Sink out) {
        return switch (node) {
            case PathNode.Root _ -> out.accept(root);
            case PathNode.Current _ -> out.accept(place.current());
            case PathNode.Last _ -> out.accept(Json.of(BigDecimal.valueOf(place.last())));
            case PathNode.Variable variable -> out.accept(valueOf(variable));
            case PathNode.Literal literal -> out.accept(literal.value());
            case PathNode.Access access ->
                    evaluate(access.base(), place, following(access.steps(), 0, place, out));
            case PathNode.Arithmetic each -> out.accept(Json.of(computed(each, place)));
            case PathNode.Signed signed -> signed(signed, place, out);
            case PathNode.Predicate predicate -> {
                Boolean holds = conditions.holds(predicate, place.silenced());
                yield out.accept(holds == null ? Json.Null.INSTANCE : Json.of(holds));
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
                StatementMemory.need(2L * Long.BYTES * opened.size());
            } else {
                opened.add(item);
            }
        }
        return opened;
    }

    private BigDecimal computed(PathNode.Arithmetic node, Place place) {
        List<Json> lefts = operands(node.left(), place);
        List<Json> rights = operands(node.right(), place);
        return arithmetic.compute(
                node.operator().text().charAt(0),
                single(lefts, "left", node.operator()),
                single(rights, "right", node.operator()));
    }

    private static BigDecimal single(List<Json> items, String side, PathNode.Operator operator) {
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

    private boolean signed(PathNode.Signed node, Place place, Sink out) {
        for (Json item : operands(node.operand(), place)) {
            if (!(item instanceof Json.Number number)) {
                throw failure(
                        ErrorCode.SQL_JSON_NUMBER_NOT_FOUND,
                        "operand of unary jsonpath operator "
                                + (node.negative() ? "-" : "+")
                                + " is not a numeric value");
            }
            if (!out.accept(node.negative() ? Json.of(number.value().negate()) : number)) {
                return false;
            }
        }
        return true;
    }

    /// Applies the steps from an index on to each item that it is given.
    private Sink following(List<Step> steps, int index, Place place, Sink out) {
        if (index == steps.size()) {
            return out;
        }
        Step step = steps.get(index);
        Place after =
                step instanceof Step.AnyDepth
                        ? new Place(place.current(), place.last(), true, place.isSilent())
                        : place;
        Sink rest = following(steps, index + 1, after, out);
        Sink one = item -> take(step, item, place, rest);
        if (strict || !opensArrays(step)) {
            return one;
        }
        return item ->
                item instanceof Json.Array array
                        ? one.acceptAll(array.elements())
                        : one.accept(item);
    }

    private static boolean opensArrays(Step step) {
        return switch (step) {
            case Step.Member _, Step.AnyMember _, Step.Filter _, Step.DateTime _, Step.KeyValue _ ->
                    true;
            case Step.Call call -> PathMethods.opensArrays(call.method());
            case Step.AnyDepth _, Step.AnyElement _, Step.Elements _ -> false;
        };
    }

    private boolean take(Step step, Json item, Place place, Sink out) {
        Cancellation.step();
        boolean lacksArray = strict && !(item instanceof Json.Array);
        return switch (step) {
            case Step.Member member -> member(member, item, place, out);
            case Step.AnyMember _ ->
                    item instanceof Json.Object
                            ? out.acceptAll(partsOf(item))
                            : passOver(
                                    place,
                                    ErrorCode.SQL_JSON_OBJECT_NOT_FOUND,
                                    "jsonpath wildcard member accessor can only be applied to an"
                                            + " object");
            case Step.AnyDepth depth ->
                    (depth.from() > 0 || acceptOutermost(item, place, out))
                            && descend(depth, item, 1, out);
            case Step.AnyElement _ ->
                    lacksArray
                            ? noArray(place, "wildcard array accessor")
                            : out.acceptAll(elementsOf(item));
            case Step.Elements elements ->
                    lacksArray
                            ? noArray(place, "array accessor")
                            : elements(elements, elementsOf(item), place, out);
            case Step.Filter filter -> {
                Place inside = new Place(item, place.last(), place.isLenient(), true);
                yield !Boolean.TRUE.equals(conditions.holds(filter.condition(), inside))
                        || out.accept(item);
            }
            case Step.DateTime method -> out.accept(dateTimes.parse(item, method.template()));
            case Step.KeyValue _ -> keyValues(item, out);
            case Step.Call call ->
                    lacksArray && call.method() == PathNode.Method.SIZE
                            ? noArray(place, "item method .size()")
                            : out.accept(
                                    PathMethods.apply(
                                            call.method(), item, dateTimes.valueOf(item)));
        };
    }

    private boolean keyValues(Json item, Sink out) {
        if (!(item instanceof Json.Object object)) {
            throw failure(
                    ErrorCode.SQL_JSON_OBJECT_NOT_FOUND,
                    "jsonpath item method .keyvalue() can only be applied to an object");
        }
        if (objectIds == null) {
            objectIds = new IdentityHashMap<>();
            objectIds.put(root, 0);
        }
        int next = objectIds.size();
        StatementMemory.need(OBJECT_BYTES * next);
        Json id = Json.of(BigDecimal.valueOf(objectIds.computeIfAbsent(object, _ -> next)));
        for (Map.Entry<String, Json> member : object.members().entrySet()) {
            Cancellation.step();
            Json key = new Json.Text(member.getKey());
            if (!out.accept(Json.of(Map.of("id", id, "key", key, "value", member.getValue())))) {
                return false;
            }
        }
        return true;
    }

    private static boolean member(Step.Member member, Json item, Place place, Sink out) {
        Json value = item instanceof Json.Object object ? object.get(member.name()) : null;
        if (value != null) {
            return out.accept(value);
        }
        if (!place.isLenient()) {
            throw failure(
                    ErrorCode.SQL_JSON_MEMBER_NOT_FOUND,
                    item instanceof Json.Object
                            ? "JSON object does not contain key \"" + member.name() + "\""
                            : "jsonpath member accessor can only be applied to an object");
        }
        return true;
    }

    /// As in PostgreSQL, a suppressed error on the container at level 0 of `.**` does not end the search of its parts.
    private static boolean acceptOutermost(Json item, Place place, Sink out) {
        return item.isScalar()
                ? out.accept(item)
                : !Boolean.FALSE.equals(attempt(place, () -> out.accept(item)));
    }

    /// Each part comes before its own parts. `{last}` means the scalars.
    private static boolean descend(Step.AnyDepth depth, Json item, int level, Sink out) {
        if (level > depth.to()) {
            return true;
        }
        boolean leaves = depth.from() == Step.AnyDepth.LAST && depth.to() == Step.AnyDepth.LAST;
        for (Json part : partsOf(item)) {
            Cancellation.step();
            boolean isWanted = leaves ? part.isScalar() : level >= depth.from();
            if (isWanted && !out.accept(part) || !descend(depth, part, level + 1, out)) {
                return false;
            }
        }
        return true;
    }

    private static Collection<Json> partsOf(Json item) {
        return switch (item) {
            case Json.Array array -> array.elements();
            case Json.Object object -> object.members().values();
            default -> List.of();
        };
    }

    /// Any other item counts as an array of one element.
    private static List<Json> elementsOf(Json item) {
        return item instanceof Json.Array array ? array.elements() : List.of(item);
    }

    private boolean elements(Step.Elements step, List<Json> elements, Place place, Sink out) {
        Place inside =
                new Place(
                        place.current(), elements.size() - 1, place.isLenient(), place.isSilent());
        for (Step.Range range : step.ranges()) {
            int from = subscript(range.from(), inside);
            Expression end = range.to();
            int to = end == null ? from : subscript(end, inside);
            if (!place.isLenient() && (from < 0 || from > to || to >= elements.size())) {
                throw failure(
                        ErrorCode.INVALID_SQL_JSON_SUBSCRIPT,
                        "jsonpath array subscript is out of bounds");
            }
            for (int i = Math.max(from, 0); i <= Math.min(to, elements.size() - 1); i++) {
                if (!out.accept(elements.get(i))) {
                    return false;
                }
            }
        }
        return true;
    }

    private int subscript(Expression expression, Place place) {
        List<Json> items = items(expression, place);
        if (items.size() != 1 || !(items.getFirst() instanceof Json.Number number)) {
            throw failure(
                    ErrorCode.INVALID_SQL_JSON_SUBSCRIPT,
                    "jsonpath array subscript is not a single numeric value");
        }
        BigInteger value = number.value().toBigInteger();
        if (value.bitLength() >= Integer.SIZE) {
            throw failure(
                    ErrorCode.INVALID_SQL_JSON_SUBSCRIPT,
                    "jsonpath array subscript is out of integer range");
        }
        return value.intValue();
    }

    private static boolean noArray(Place place, String what) {
        return passOver(
                place,
                ErrorCode.SQL_JSON_ARRAY_NOT_FOUND,
                "jsonpath " + what + " can only be applied to an array");
    }

    /// Goes on without an item where that is allowed, and fails elsewhere.
    private static boolean passOver(Place place, ErrorCode code, String message) {
        if (!place.isLenient()) {
            throw failure(code, message);
        }
        return true;
    }

    static QuorateException failure(ErrorCode code, String message) {
        return new QuorateException(code, message);
    }
}
