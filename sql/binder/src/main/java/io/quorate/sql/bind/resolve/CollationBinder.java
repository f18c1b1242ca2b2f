package io.quorate.sql.bind.resolve;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.bind.resolve.ComparedLocales.Side;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.collation.CollationFunction;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Rewrites what depends on an ICU collation in terms of [CollatedExprs]: comparisons and sorts compare keys, and case
/// mappings take the locale. Expressions under other collations stay as they are.
public final class CollationBinder {
    private final Binding binding;
    private final Derivations derivations;

    private final ComparedLocales locales;

    public CollationBinder(Binding binding) {
        this.binding = binding;
        this.derivations = new Derivations(binding);
        this.locales = new ComparedLocales(binding);
    }

    /// Derives the collation of an expression that has just been bound, and returns what computes it.
    public static Expr finished(Expression written, Expr bound, Binding binding) {
        if (DeclaredType.isAnonymous(bound.type())) {
            new CollationBinder(binding).noteHiddenLocales(written, bound);
        }
        // A name has the collation "C", which its derivation notes.
        boolean isName = CollationFunction.scalar(bound.type()).kind() == TypeKind.NAME;
        if (!binding.hasCollations() && !isName && !usesNamedRows(written, bound)) {
            return isCall(written, bound) ? withClasses(Derivation.DEFAULT, bound, binding) : bound;
        }
        CollationBinder binder = new CollationBinder(binding);
        binder.derivations.derive(written, bound.type());
        Expr lowered = binder.lowered(written, bound);
        return isCall(written, lowered)
                ? withClasses(binder.inputOf(written), lowered, binding)
                : lowered;
    }

    /// Arrays and polymorphic functions pass records on without the collations of their fields.
    private void noteHiddenLocales(Expression written, Expr bound) {
        Schema schema = binding.context().schema();
        if (binding.declaredType(written).equals(DeclaredType.PLAIN)
                && (derivations.parts(written).stream().anyMatch(this::hasFieldLocale)
                        || bound.children().stream()
                                .anyMatch(child ->
                                        DeclaredType.PLAIN.hasLocale(
                                                ComparedLocales.uncast(child).type(), schema)))) {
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
            case Expr.Call call -> !call.children().isEmpty() && isRow(call.children().getFirst());
            case Expr.Extreme _, Expr.RowCompare _, Expr.QuantifiedArray _ ->
                    bound.children().stream().anyMatch(CollationBinder::isRow);
            case Expr.Subquery query -> query.left().stream().anyMatch(CollationBinder::isRow);
            case Expr.Cast cast -> isRow(cast);
            case Expr.InList _, Expr.IsDistinct _, Expr.NullIf _, Expr.CaseOf _ ->
                    isRow(bound.children().getFirst());
            case Expr.And _, Expr.Or _, Expr.Not _ ->
                    !(written instanceof Condition.And
                                    || written instanceof Condition.Or
                                    || written instanceof Condition.Not)
                            && bound.children().stream()
                                    .anyMatch(each -> usesNamedRows(written, each));
            default -> false;
        };
    }

    private static boolean isRow(Expr value) {
        return CollationFunction.scalar(ComparedLocales.uncast(value).type()).hasKnownFields();
    }

    private Expr lowered(Expression written, Expr bound) {
        int position = written.position();
        return switch (written) {
            case Expression.Cast cast -> cast(cast, bound);
            case Compound.Greatest _, Compound.Least _ ->
                    CollatedCalls.extreme(
                            (Expr.Extreme) bound,
                            locales.ofOrder(
                                    List.of(Side.of(bound, binding.declaredType(written))),
                                    position));
            case Expression.FunctionCall call when bound instanceof Expr.Call function ->
                    new CollatedCalls(binding).lowered(call, function);
            case Expression.FunctionCall call when bound instanceof Expr.PendingWindow window ->
                    window(call, window);
            default -> new CollatedComparisons(binding, position).lowered(written, bound);
        };
    }

    private static boolean isCall(Expression written, Expr bound) {
        return switch (written) {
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
    }

    /// Returns the collation that a call works with.
    private Derivation inputOf(Expression written) {
        return written instanceof Condition.QuantifiedQuery any
                ? Collations.combine(
                        binding.declaredType(any.left()).collation(),
                        binding.declaredType(any.query()).collation(),
                        binding.context().schema())
                : derivations.input(written);
    }

    /// Replaces a call that depends on character classes by its [variant][PatternClasses].
    private static Expr withClasses(Derivation input, Expr call, Binding binding) {
        if (!PatternClasses.mayApplyTo(call)) {
            return call;
        }
        Schema schema = binding.context().schema();
        Expr result = PatternClasses.OF_PATHS.under(PatternClasses.ofPaths(schema), call, binding);
        if (input.isDetermined()) {
            return PatternClasses.OF_TEXT.under(
                    PatternClasses.ofText(input.collation(), schema), result, binding);
        }
        if (schema.hasExactLocales()
                && !PatternClasses.OF_TEXT
                        .under(CharClasses.GLIBC, result, binding)
                        .equals(result)) {
            throw Derivation.undetermined("regular expression");
        }
        return result;
    }

    /// A cast to `record` keeps the collations of the fields.
    private Expr cast(Expression.Cast written, Expr bound) {
        if (bound.type().sameTypeAs(SqlType.RECORD)) {
            declareFields(
                    written,
                    binding.declaredType(written.operand())
                            .fieldsOf(
                                    ComparedLocales.uncast(bound).type(),
                                    binding.context().schema()),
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

    // Sorts and aggregates.

    /// What to sort by for an item of ORDER BY: its value, or its key.
    public Expr sortKey(Expr value, DeclaredType declared, int position) {
        derivations.requireNoConflict(declared.collation(), position);
        return CollatedExprs.key(
                value, locales.ofOrder(List.of(new Side(value.type(), declared)), position));
    }

    /// @param place makes the expression that stands for an aggregate's result
    public Expr aggregate(
            Expression.FunctionCall written,
            AggregateCall call,
            Function<AggregateCall, Expr> place) {
        if (call.function().isHypothetical()) {
            return place.apply(OrderedSets.ranking(written, call, binding));
        }
        ValueLocales by = localesOfExtreme(written, call.resolved());
        if (!by.isEmpty()) {
            Expr key = CollatedExprs.reversibleKey(call.arguments().getFirst(), by);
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
        List<Expr> arguments = call.arguments();
        if (call.distinct() && call.function().name().equals("count")) {
            arguments = equalityKeys(written, arguments);
        } else if (call.distinct()) {
            order.addAll(orderOfDistinct(written, arguments));
        } else if (call.function().name().equals("mode")) {
            new CollatedComparisons(binding, written.position())
                    .requireDeterministic(
                            List.of(
                                    new Side(
                                            call.type(),
                                            binding.declaredType(
                                                    written.withinGroup()
                                                            .getFirst()
                                                            .expression()))),
                            "mode");
        }
        return place.apply(
                new AggregateCall(
                        call.resolved(), arguments, call.distinct(), order, call.filter()));
    }

    private List<Expr> equalityKeys(Expression.FunctionCall written, List<Expr> arguments) {
        List<Expr> keys = new ArrayList<>(arguments);
        for (int i = 0; i < keys.size() && i < written.arguments().size(); i++) {
            keys.set(i, equalityKey(keys.get(i), written.arguments().get(i).value()));
        }
        return keys;
    }

    /// What is equal where the value is: itself, or its key under a nondeterministic collation.
    public Expr equalityKey(Expr value, Expression written) {
        return CollatedExprs.key(
                value,
                locales.ofEquality(
                        value.type(), binding.declaredType(written), written.position()));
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
        } else if (!equalityKeys(written, arguments).equals(arguments)) {
            throw Errors.unsupported(
                    "DISTINCT over volatile or variadic arguments with a nondeterministic collation",
                    written.position());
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
        ValueLocales by = localesOfExtreme(written, aggregate);
        if (by.isEmpty()) {
            return window;
        }
        Expr key = CollatedExprs.reversibleKey(call.arguments().getFirst(), by);
        return CollatedExprs.valueOf(
                new Expr.PendingWindow(
                        window.partition(),
                        window.order(),
                        new WindowCall(
                                over(aggregate, key), List.of(key), call.filter(), call.frame())),
                call.type());
    }

    /// Empty unless it is `min` or `max` under an ICU collation.
    private ValueLocales localesOfExtreme(
            Expression.FunctionCall written, ResolvedAggregate aggregate) {
        String name = aggregate.function().name();
        return name.equals("min") || name.equals("max")
                ? locales.ofOrder(
                        List.of(
                                new Side(
                                        aggregate.resultType(),
                                        binding.declaredType(
                                                written.arguments().getFirst().value()))),
                        written.position())
                : ValueLocales.NONE;
    }

    /// `min` and `max` work on any type that has an order.
    private static ResolvedAggregate over(ResolvedAggregate extreme, Expr key) {
        return new ResolvedAggregate(extreme.function(), List.of(key.type()), key.type());
    }
}
