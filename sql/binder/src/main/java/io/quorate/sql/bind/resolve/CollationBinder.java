package io.quorate.sql.bind.resolve;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.collation.CollationFunction;
import io.quorate.sql.function.collation.UnicodePatterns;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rewrites what depends on an ICU collation in terms of [CollatedExprs]: comparisons and sorts compare keys, and case
/// mappings take the locale. Expressions under other collations stay as they are.
public final class CollationBinder {
    private static final String COMPARISON = "string comparison";
    private static final Set<String> ORDERINGS = Set.of("<", "<=", ">", ">=");

    /// The functions behind the operators of order and ILIKE, when they are called by name, and `width_bucket`.
    private static final Pattern ORDER_FUNCTIONS =
            Pattern.compile(
                    "(text|name|bpchar|citext|array)_?(lt|le|gt|ge|larger|smaller)(text|name)?"
                            + "|(text|name|bpchar)icn?like|width_bucket");

    private final Binding binding;
    private final Derivations derivations;

    /// An operator to use in place of another, over operands that went through `operand`.
    private record Lowering(Callee operator, UnaryOperator<Expr> operand) {}

    /// One side of a comparison.
    private record Side(SqlType type, DeclaredType declared) {}

    public CollationBinder(Binding binding) {
        this.binding = binding;
        this.derivations = new Derivations(binding);
    }

    /// Derives the collation of an expression that has just been bound, and returns what computes it.
    public static Expr finished(Expression written, Expr bound, Binding binding) {
        if (DeclaredType.isAnonymous(bound.type())) {
            new CollationBinder(binding).noteHiddenLocales(written, bound);
        }
        if (!binding.hasCollations() && !usesNamedRows(written, bound)) {
            return bound;
        }
        CollationBinder binder = new CollationBinder(binding);
        binder.derivations.derive(written, bound.type());
        return binder.lowered(written, binder.withUnicodeClasses(written, bound));
    }

    /// Arrays and polymorphic functions pass records on without the collations of their fields.
    private void noteHiddenLocales(Expression written, Expr bound) {
        Schema schema = binding.context().schema();
        if (binding.declaredType(written).equals(DeclaredType.PLAIN)
                && (derivations.parts(written).stream().anyMatch(this::hasFieldLocale)
                        || bound.children().stream()
                                .anyMatch(child ->
                                        DeclaredType.PLAIN.hasLocale(
                                                uncast(child).type(), schema)))) {
            binding.declare(written, DeclaredType.OPAQUE);
        }
    }

    private boolean hasFieldLocale(Expression part) {
        // A cast binds the elements of its array, but not the array itself.
        return part instanceof Compound.ArrayConstructor array
                ? array.elements().stream().anyMatch(this::hasFieldLocale)
                : binding.declaredType(part)
                        .withCollation(Derivation.DEFAULT)
                        .hasLocale(SqlType.RECORD, binding.context().schema());
    }

    /// Their collations are known from their type alone.
    private static boolean usesNamedRows(Expression written, Expr bound) {
        return switch (bound) {
            case Expr.Call call ->
                    call.callee().operator() != null && isRow(call.children().getFirst());
            case Expr.Extreme _, Expr.RowCompare _, Expr.QuantifiedArray _ ->
                    bound.children().stream().anyMatch(CollationBinder::isRow);
            case Expr.Subquery query -> query.left().stream().anyMatch(CollationBinder::isRow);
            case Expr.Cast cast -> isRow(cast);
            case Expr.And _, Expr.Or _ ->
                    written instanceof Condition.Between
                            && bound.children().stream()
                                    .anyMatch(each -> usesNamedRows(written, each));
            default -> false;
        };
    }

    private static boolean isRow(Expr value) {
        return CollationFunction.scalar(uncast(value).type()).hasKnownFields();
    }

    private Expr lowered(Expression written, Expr bound) {
        int position = written.position();
        return switch (written) {
            case Expression.BinaryOperator binary when bound instanceof Expr.RowCompare rows ->
                    rows(binary, rows);
            case Expression.BinaryOperator binary ->
                    operator(bound, binary.left(), binary.right(), position);
            case Condition.Like like -> operator(bound, like.operand(), like.pattern(), position);
            case Condition.Between between -> between(between, bound);
            case Expression.Cast cast -> cast(cast, bound);
            case Condition.QuantifiedArray any when bound instanceof Expr.QuantifiedArray array ->
                    quantified(any, array);
            case Condition.QuantifiedQuery any when bound instanceof Expr.Subquery query ->
                    quantified(any, query);
            case Compound.Greatest _, Compound.Least _ -> extreme(written, (Expr.Extreme) bound);
            case Expression.FunctionCall call when bound instanceof Expr.Call function ->
                    function(call, function);
            case Expression.FunctionCall call when bound instanceof Expr.PendingWindow window ->
                    window(call, window);
            default -> bound;
        };
    }

    /// Replaces a regular-expression call by its [variant][UnicodePatterns] under an ICU collation.
    private Expr withUnicodeClasses(Expression written, Expr bound) {
        boolean isCall =
                switch (written) {
                    case Expression.BinaryOperator _,
                            Condition.Like _,
                            Condition.QuantifiedArray _,
                            Condition.QuantifiedQuery _ ->
                            true;
                    // An inlined function has become some other call.
                    case Expression.FunctionCall call ->
                            bound instanceof Expr.Call function
                                    && function.callee().name().equals(call.name().last());
                    default -> false;
                };
        if (!isCall) {
            return bound;
        }
        Derivation input =
                written instanceof Condition.QuantifiedQuery any
                        ? binding.declaredType(any.left())
                                .collation()
                                .and(binding.declaredType(any.query()).collation())
                        : derivations.input(written);
        if (!input.isDetermined() || Collation.localeOf(input.collation()) == null) {
            return bound;
        }
        return switch (bound) {
            case Expr.Call call when mayUseClasses(call) ->
                    new Expr.Call(unicodeVariant(call.callee()), call.children(), call.type());
            case Expr.QuantifiedArray any ->
                    new Expr.QuantifiedArray(
                            unicodeVariant(any.operator()), any.all(), any.left(), any.array());
            case Expr.Subquery any ->
                    new Expr.Subquery(
                            any.kind(),
                            any.query(),
                            any.comparisons().stream().map(this::unicodeVariant).toList(),
                            any.left(),
                            any.arguments(),
                            any.type(),
                            any.initPlan());
            default -> bound;
        };
    }

    /// A constant pattern without classes keeps the original call, which nodes of every release can run.
    private static boolean mayUseClasses(Expr.Call call) {
        List<Expr> arguments = call.children();
        boolean hasOwnEscape = call.callee().name().equals("substring") && arguments.size() == 3;
        return arguments.size() > 1
                && (hasOwnEscape
                        || !(arguments.get(1) instanceof Expr.Constant(String pattern, _))
                        || CharClasses.mayAffect(pattern));
    }

    /// The callee itself if it has no variant.
    private Callee unicodeVariant(Callee callee) {
        Functions functions = binding.functions();
        if (!(functions.byOid(callee.oid()) instanceof SqlFunction function)
                || !UnicodePatterns.hasVariant(function)) {
            return callee;
        }
        return PatternClasses.rebound(callee, UnicodePatterns::variantOid, functions);
    }

    /// A cast to `record` keeps the collations of the fields.
    private Expr cast(Expression.Cast written, Expr bound) {
        if (bound.type().sameTypeAs(SqlType.RECORD)) {
            declareFields(
                    written,
                    binding.declaredType(written.operand())
                            .fieldsOf(uncast(bound).type(), binding.context().schema()),
                    binding);
        }
        return bound;
    }

    /// Notes the fields of a `record` if any has a collation or a domain.
    public static void declareFields(Node written, List<OutputColumn> fields, Binding binding) {
        DeclaredType record = DeclaredType.ofRecord(fields);
        if (record.hasCollations()
                || fields.stream().anyMatch(field -> field.declared().domain() != 0)) {
            binding.declare(written, record);
        }
    }

    // Operators.

    private Expr operator(Expr bound, Node left, Node right, int position) {
        if (!(bound instanceof Expr.Call call)) {
            return bound;
        }
        Lowering lowering =
                lowering(
                        call.callee(),
                        side(call.children().getFirst(), left),
                        side(call.children().getLast(), right),
                        position);
        return lowering == null
                ? call
                : new Expr.Call(
                        lowering.operator(),
                        call.children().stream().map(lowering.operand()).toList());
    }

    private Expr between(Condition.Between between, Expr bound) {
        if (!between.symmetric()) {
            return within(between, bound, between.low(), between.high());
        }
        return bound.withChildren(
                List.of(
                        within(between, bound.children().get(0), between.low(), between.high()),
                        within(between, bound.children().get(1), between.high(), between.low())));
    }

    private Expr within(Condition.Between between, Expr both, Expression low, Expression high) {
        int position = between.position();
        return both.withChildren(
                List.of(
                        operator(both.children().get(0), between.operand(), low, position),
                        operator(both.children().get(1), between.operand(), high, position)));
    }

    private Expr rows(Expression.BinaryOperator binary, Expr.RowCompare rows) {
        int width = rows.operators().size();
        List<Callee> operators = new ArrayList<>(rows.operators());
        List<Callee> equalities = new ArrayList<>(rows.equalities());
        List<Expr> operands = new ArrayList<>(rows.children());
        for (int i = 0; i < width; i++) {
            Lowering lowering =
                    lowering(
                            operators.get(i),
                            new Side(
                                    uncast(operands.get(i)).type(),
                                    element(binary.left(), i, width)),
                            new Side(
                                    uncast(operands.get(width + i)).type(),
                                    element(binary.right(), i, width)),
                            binary.position());
            if (lowering != null) {
                operators.set(i, lowering.operator());
                operands.set(i, lowering.operand().apply(operands.get(i)));
                operands.set(width + i, lowering.operand().apply(operands.get(width + i)));
                equalities.set(i, resolved("=", operands.get(i).type()));
            }
        }
        return new Expr.RowCompare(operators, equalities, operands);
    }

    /// Of one element of a row constructor, or one column of a subquery.
    private DeclaredType element(Expression row, int index, int width) {
        Node written = row instanceof Compound.ScalarQuery query ? query.query() : row;
        DeclaredType whole = binding.declaredType(written);
        if (width == 1 && written instanceof Query) {
            return whole;
        }
        return whole.fields().isEmpty() ? DeclaredType.PLAIN : whole.fields().get(index).declared();
    }

    private Expr quantified(Condition.QuantifiedArray written, Expr.QuantifiedArray bound) {
        Lowering lowering =
                lowering(
                        bound.operator(),
                        side(bound.left(), written.left()),
                        side(bound.array(), written.array()),
                        written.position());
        if (lowering != null && bound.left().type().kind() == TypeKind.RECORD) {
            throw Errors.unsupported(
                    "ANY or ALL over rows with an ICU collation", written.position());
        }
        return lowering == null
                ? bound
                : new Expr.QuantifiedArray(
                        lowering.operator(),
                        bound.all(),
                        lowering.operand().apply(bound.left()),
                        lowering.operand().apply(bound.array()));
    }

    /// Several columns are only compared for equality.
    private Expr quantified(Condition.QuantifiedQuery written, Expr.Subquery bound) {
        if (bound.left().size() != 1) {
            return bound;
        }
        Expr left = bound.left().getFirst();
        Expr column = BoundRel.references(bound.query()).getFirst();
        Lowering lowering =
                lowering(
                        bound.comparisons().getFirst(),
                        written.left() instanceof Compound.Row row
                                ? new Side(uncast(left).type(), element(row, 0, 1))
                                : side(left, written.left()),
                        side(column, written.query()),
                        written.position());
        return lowering == null
                ? bound
                : new Expr.Subquery(
                        bound.kind(),
                        new Rel.Project(bound.query(), List.of(lowering.operand().apply(column))),
                        List.of(lowering.operator()),
                        List.of(lowering.operand().apply(left)),
                        bound.arguments(),
                        bound.type(),
                        bound.initPlan());
    }

    private Side side(Expr bound, Node written) {
        return new Side(uncast(bound).type(), binding.declaredType(written));
    }

    /// An operator takes a row of a named type as a `record`, whose fields are not known.
    private static Expr uncast(Expr value) {
        return value instanceof Expr.Cast cast
                        && CollationFunction.scalar(cast.type()).sameTypeAs(SqlType.RECORD)
                ? cast.children().getFirst()
                : value;
    }

    /// Null if the operator needs no locale.
    private @Nullable Lowering lowering(Callee operator, Side left, Side right, int position) {
        String symbol = operator.toString();
        if (ORDERINGS.contains(symbol)) {
            UnaryOperator<Expr> key = keyFunction(List.of(left, right), position);
            return key == null
                    ? null
                    : new Lowering(resolved(symbol, CollationFunction.keyType(left.type())), key);
        }
        if (!operator.isOperator("~~*") && !operator.isOperator("!~~*")) {
            return null;
        }
        IcuLocale locale =
                derivations.locale(
                        left.declared().collation().and(right.declared().collation()),
                        "ILIKE",
                        position);
        return locale == null
                ? null
                : new Lowering(
                        resolved(symbol.replace("*", ""), SqlType.TEXT),
                        text -> CollatedExprs.caseMapped(CollationFunction.LOWER, text, locale));
    }

    private Callee resolved(String symbol, SqlType type) {
        return Callee.of(binding.functions().operators().resolve(symbol, type, type));
    }

    /// What makes the keys by which these values are compared; null if they are compared as they are.
    private @Nullable UnaryOperator<Expr> keyFunction(List<Side> sides, int position) {
        SqlType type = sides.getFirst().type();
        if (Collation.appliesTo(type)) {
            Derivation all =
                    sides.stream()
                            .map(side -> side.declared().collation())
                            .reduce(Derivation::and)
                            .orElseThrow();
            IcuLocale locale = derivations.locale(all, COMPARISON, position);
            return locale == null ? null : value -> CollatedExprs.key(value, locale);
        }
        List<@Nullable IcuLocale> locales = fieldLocales(sides, position);
        if (locales.stream().allMatch(Objects::isNull)) {
            return null;
        }
        if (type.isArray()) {
            throw nestedRows(position);
        }
        return record -> CollatedExprs.recordKey(record, locales);
    }

    /// Empty for values that are no rows.
    private List<@Nullable IcuLocale> fieldLocales(List<Side> sides, int position) {
        List<Derivation> merged = new ArrayList<>();
        for (Side side : sides) {
            if (side.declared().hidesLocale()) {
                throw Errors.unsupported(
                                "ordering records whose fields have unknown collations", position)
                        .withHint("Order by the fields, or cast the record to a composite type.");
            }
            List<OutputColumn> fields =
                    side.declared()
                            .fieldsOf(
                                    CollationFunction.scalar(side.type()),
                                    binding.context().schema());
            for (int i = 0; i < fields.size(); i++) {
                OutputColumn field = fields.get(i);
                if (!Collation.appliesTo(field.type())
                        && keyFunction(List.of(new Side(field.type(), field.declared())), position)
                                != null) {
                    throw nestedRows(position);
                }
                if (i == merged.size()) {
                    merged.add(Derivation.DEFAULT);
                }
                merged.set(i, merged.get(i).and(field.declared().collation().ofColumn()));
            }
        }
        List<@Nullable IcuLocale> locales = new ArrayList<>();
        merged.forEach(each -> locales.add(derivations.locale(each, COMPARISON, position)));
        return locales;
    }

    private static QuorateException nestedRows(int position) {
        return Errors.unsupported(
                "ordering rows with an ICU collation inside arrays or other rows", position);
    }

    // Functions.

    private Expr extreme(Expression written, Expr.Extreme extreme) {
        Side side = side(extreme, written);
        if (keyFunction(List.of(side), written.position()) == null) {
            return extreme;
        }
        IcuLocale locale = Collation.localeOf(side.declared().collation().result());
        if (locale == null) {
            throw Errors.unsupported(
                    "GREATEST or LEAST of rows with an ICU collation", written.position());
        }
        List<Expr> keys =
                extreme.children().stream()
                        .map(each -> CollatedExprs.reversibleKey(each, locale))
                        .toList();
        return CollatedExprs.valueOf(
                new Expr.Extreme(extreme.greatest(), keys, keys.getFirst().type()), extreme.type());
    }

    private Expr function(Expression.FunctionCall written, Expr.Call call) {
        String name = call.callee().name();
        // An inlined function has become some other call.
        if (!name.equals(written.name().last())
                || binding.functions().byOid(call.callee().oid()) == null
                || call.children().isEmpty()
                || !Collation.appliesTo(call.children().getFirst().type())) {
            return call;
        }
        Derivation input = derivations.input(written);
        return switch (name) {
            case "upper" -> caseMapped(CollationFunction.UPPER, written, call);
            case "lower" -> caseMapped(CollationFunction.LOWER, written, call);
            case "initcap" -> caseMapped(CollationFunction.INITCAP, written, call);
            case "pg_collation_for" ->
                    collationFor(
                            binding.declaredType(written.arguments().getFirst().value())
                                    .collation(),
                            call);
            default -> {
                refuseOrderFunction(name, input.collation(), written.position());
                yield call;
            }
        };
    }

    /// 0A000 if a built-in function would ignore the collation's order.
    public static void refuseOrderFunction(
            String name, @Nullable Collation collation, int position) {
        if (Collation.localeOf(collation) != null && ORDER_FUNCTIONS.matcher(name).matches()) {
            throw Errors.unsupported(name + " with an ICU collation", position);
        }
    }

    private Expr caseMapped(
            CollationFunction mapping, Expression.FunctionCall written, Expr.Call call) {
        IcuLocale locale =
                derivations.locale(
                        derivations.input(written),
                        call.callee().name() + "() function",
                        written.position());
        return locale == null
                ? call
                : CollatedExprs.caseMapped(mapping, call.children().getFirst(), locale);
    }

    private Expr collationFor(Derivation derivation, Expr.Call call) {
        Collation collation = derivation.collation();
        if (!derivation.isDetermined()) {
            return Expr.Constant.nullOf(SqlType.TEXT);
        }
        BindContext context = binding.context();
        return collation == null
                ? call
                : new Expr.Constant(
                        CollationNames.quoted(collation, context.schema(), context.searchPath()),
                        SqlType.TEXT);
    }

    // Sorts and aggregates.

    /// What to sort by for an item of ORDER BY: its value, or its key.
    public Expr sortKey(Expr value, DeclaredType declared, int position) {
        derivations.requireNoConflict(declared.collation(), position);
        UnaryOperator<Expr> key = keyFunction(List.of(new Side(value.type(), declared)), position);
        return key == null ? value : key.apply(value);
    }

    /// @param place makes the expression that stands for an aggregate's result
    public Expr aggregate(
            Expression.FunctionCall written,
            AggregateCall call,
            Function<AggregateCall, Expr> place) {
        IcuLocale locale = localeOfExtreme(written, call.resolved());
        if (locale != null) {
            Expr key = CollatedExprs.reversibleKey(call.arguments().getFirst(), locale);
            return CollatedExprs.valueOf(
                    place.apply(
                            new AggregateCall(
                                    over(call.resolved(), key),
                                    List.of(key),
                                    call.distinct(),
                                    call.order(),
                                    call.filter())),
                    call.type());
        }
        List<AggregateCall.Order> order = new ArrayList<>();
        for (AggregateCall.Order each : call.order()) {
            Expression item =
                    (written.withinGroup().isEmpty() ? written.orderBy() : written.withinGroup())
                            .get(order.size())
                            .expression();
            order.add(
                    new AggregateCall.Order(
                            sortKey(each.key(), binding.declaredType(item), item.position()),
                            each.descending(),
                            each.nullsFirst()));
        }
        if (call.distinct() && !call.function().name().equals("count")) {
            order.addAll(orderOfDistinct(written, call.arguments()));
        }
        return place.apply(
                new AggregateCall(
                        call.resolved(), call.arguments(), call.distinct(), order, call.filter()));
    }

    /// With DISTINCT, the arguments come sorted. The executor sorts them by type alone.
    private List<AggregateCall.Order> orderOfDistinct(
            Expression.FunctionCall written, List<Expr> arguments) {
        List<Expr> keys = new ArrayList<>(arguments);
        // A volatile argument would differ from its key.
        if (arguments.size() == written.arguments().size()
                && arguments.stream().noneMatch(Exprs::isVolatile)) {
            for (int i = 0; i < keys.size(); i++) {
                Expression argument = written.arguments().get(i).value();
                keys.set(
                        i,
                        sortKey(keys.get(i), binding.declaredType(argument), argument.position()));
            }
        }
        return keys.equals(arguments)
                ? List.of()
                : keys.stream().map(key -> new AggregateCall.Order(key, false, false)).toList();
    }

    private Expr window(Expression.FunctionCall written, Expr.PendingWindow window) {
        WindowCall call = window.call();
        if (!(call.resolved() instanceof ResolvedAggregate aggregate)) {
            return window;
        }
        IcuLocale locale = localeOfExtreme(written, aggregate);
        if (locale == null) {
            return window;
        }
        Expr key = CollatedExprs.reversibleKey(call.arguments().getFirst(), locale);
        return CollatedExprs.valueOf(
                new Expr.PendingWindow(
                        window.partition(),
                        window.order(),
                        new WindowCall(
                                over(aggregate, key), List.of(key), call.filter(), call.frame())),
                call.type());
    }

    /// Null unless it is `min` or `max` under an ICU collation.
    private @Nullable IcuLocale localeOfExtreme(
            Expression.FunctionCall written, ResolvedAggregate aggregate) {
        String name = aggregate.function().name();
        if (!name.equals("min") && !name.equals("max")) {
            return null;
        }
        SqlType type = aggregate.resultType();
        if (Collation.appliesTo(type)) {
            return derivations.locale(derivations.input(written), COMPARISON, written.position());
        }
        if (keyFunction(List.of(new Side(type, DeclaredType.PLAIN)), written.position()) != null) {
            throw nestedRows(written.position());
        }
        return null;
    }

    /// `min` and `max` work on any type that has an order.
    private static ResolvedAggregate over(ResolvedAggregate extreme, Expr key) {
        return new ResolvedAggregate(extreme.function(), List.of(key.type()), key.type());
    }
}
