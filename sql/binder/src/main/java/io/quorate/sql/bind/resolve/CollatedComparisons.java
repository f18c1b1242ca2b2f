package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.resolve.ComparedLocales.Side;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.SetFunctions;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.function.collation.CollationFunction;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Rewrites the forms of comparison so that they compare keys: order under any ICU collation, and equality under a
/// nondeterministic one.
public final class CollatedComparisons {
    private final Binding binding;
    private final ComparedLocales locales;
    private final int position;

    /// An operator to use in place of another, over operands that went through `operand`.
    private record Lowering(Callee operator, UnaryOperator<Expr> operand) {}

    public CollatedComparisons(Binding binding, int position) {
        this.binding = binding;
        this.locales = new ComparedLocales(binding);
        this.position = position;
    }

    /// The bound expression itself unless it is such a comparison.
    Expr lowered(Expression written, Expr bound) {
        return switch (written) {
            case Expression.BinaryOperator binary
                    when binary.left() instanceof Compound.Row
                            && (binary.right() instanceof Compound.Row
                                    || binary.right() instanceof Compound.ScalarQuery) ->
                    rows(bound, binary.left(), binary.right());
            case Expression.BinaryOperator binary -> operator(bound, binary.left(), binary.right());
            case Condition.Like like -> operator(bound, like.operand(), like.pattern());
            case Condition.IsDistinct distinct ->
                    operator(bound, distinct.left(), distinct.right());
            case Condition.Between between -> between(between, bound);
            case Condition.InList list -> inList(list, bound);
            case Condition.QuantifiedArray any -> operator(bound, any.left(), any.array());
            case Condition.QuantifiedQuery any -> subquery(bound, any.left(), any.query());
            case Condition.InQuery in -> subquery(bound, in.operand(), in.query());
            case Compound.NullIf call when bound instanceof Expr.NullIf nullIf ->
                    nullIf(call, nullIf);
            case Compound.Case branches when bound instanceof Expr.CaseOf of ->
                    caseOf(branches, of);
            default -> bound;
        };
    }

    private Expr operator(Expr bound, Node left, Node right) {
        return operator(bound, binding.declaredType(left), binding.declaredType(right));
    }

    /// Rewrites an expression that applies one operator to its first operand and each other.
    public Expr operator(Expr bound, DeclaredType left, DeclaredType right) {
        Callee operator =
                switch (bound) {
                    case Expr.Call call -> call.callee();
                    case Expr.IsDistinct distinct -> distinct.equality();
                    case Expr.InList list -> list.equality();
                    case Expr.QuantifiedArray any -> any.operator();
                    default -> null;
                };
        Lowering lowering =
                operator == null || bound.children().size() < 2
                        ? null
                        : lowering(
                                operator,
                                List.of(
                                        Side.of(bound.children().getFirst(), left),
                                        Side.of(bound.children().getLast(), right)));
        if (lowering == null) {
            return bound;
        }
        List<Expr> keys = bound.children().stream().map(lowering.operand()).toList();
        return switch (bound) {
            case Expr.IsDistinct distinct ->
                    new Expr.IsDistinct(
                            lowering.operator(),
                            keys.getFirst(),
                            keys.getLast(),
                            distinct.negated());
            case Expr.InList list -> new Expr.InList(lowering.operator(), keys, list.negated());
            case Expr.QuantifiedArray any ->
                    new Expr.QuantifiedArray(
                            lowering.operator(), any.all(), keys.getFirst(), keys.getLast());
            default -> new Expr.Call(lowering.operator(), keys);
        };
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
        return both.withChildren(
                List.of(
                        operator(both.children().get(0), between.operand(), low),
                        operator(both.children().get(1), between.operand(), high)));
    }

    private Expr inList(Condition.InList list, Expr bound) {
        if (bound instanceof Expr.Not not) {
            return new Expr.Not(inList(list, not.operand()));
        }
        if (list.operand() instanceof Compound.Row row) {
            return list.values().size() == 1
                    ? rows(bound, row, list.values().getFirst())
                    : eachPart(bound, (part, i) -> rows(part, row, list.values().get(i)));
        }
        DeclaredType operand = binding.declaredType(list.operand());
        List<DeclaredType> values = list.values().stream().map(binding::declaredType).toList();
        Schema schema = binding.context().schema();
        if (!(bound instanceof Expr.And || bound instanceof Expr.Or)
                || bound.children().size() != values.size()) {
            DeclaredType common = DeclaredType.common(values, schema);
            return eachPart(bound, (part, _) -> operator(part, operand, common));
        }
        // Only the values that read no column share a collation.
        List<DeclaredType> fixed =
                IntStream.range(0, values.size())
                        .filter(i -> hasFixedRight(bound.children().get(i)))
                        .mapToObj(values::get)
                        .toList();
        DeclaredType shared =
                fixed.isEmpty() ? DeclaredType.PLAIN : DeclaredType.common(fixed, schema);
        return eachPart(
                bound,
                (part, i) -> operator(part, operand, hasFixedRight(part) ? shared : values.get(i)));
    }

    private static boolean hasFixedRight(Expr comparison) {
        return comparison.children().size() == 2
                && Exprs.slots(comparison.children().getLast()).isEmpty();
    }

    /// Whether the values of an IN list may disagree on what is equal, so that each needs a comparison of its own.
    public boolean mixesEqualities(Condition.InList list, SqlType type) {
        if (!binding.hasCollations()) {
            return false;
        }
        Schema schema = binding.context().schema();
        List<DeclaredType> values =
                list.values().stream().map(binding::declaredType).distinct().toList();
        return values.size() > 1
                && (binding.declaredType(list.operand()).isNondeterministic(type, schema)
                        || values.stream().anyMatch(each -> each.isNondeterministic(type, schema)));
    }

    /// Maps the operands of an AND or OR, or else the condition itself.
    private static Expr eachPart(Expr condition, BiFunction<Expr, Integer, Expr> mapping) {
        return condition instanceof Expr.And || condition instanceof Expr.Or
                ? condition.withChildren(
                        IntStream.range(0, condition.children().size())
                                .mapToObj(i -> mapping.apply(condition.children().get(i), i))
                                .toList())
                : mapping.apply(condition, 0);
    }

    private Expr rows(Expr bound, Node left, Node right) {
        if (!(bound instanceof Expr.RowCompare rows)) {
            int pairs = bound instanceof Expr.Call ? 1 : bound.children().size();
            return eachPart(
                    bound,
                    (pair, i) -> operator(pair, element(left, i, pairs), element(right, i, pairs)));
        }
        int width = rows.operators().size();
        List<Callee> operators = new ArrayList<>(rows.operators());
        List<Callee> equalities = new ArrayList<>(rows.equalities());
        List<Expr> operands = new ArrayList<>(rows.children());
        for (int i = 0; i < width; i++) {
            Lowering lowering =
                    lowering(
                            operators.get(i),
                            List.of(
                                    Side.of(operands.get(i), element(left, i, width)),
                                    Side.of(operands.get(width + i), element(right, i, width))));
            if (lowering != null) {
                operators.set(i, lowering.operator());
                operands.set(i, lowering.operand().apply(operands.get(i)));
                operands.set(width + i, lowering.operand().apply(operands.get(width + i)));
                equalities.set(i, resolved("=", operands.get(i).type()));
            }
        }
        return new Expr.RowCompare(operators, equalities, operands);
    }

    /// Of one element of a row constructor, one column of a subquery, or a single value.
    private DeclaredType element(Node row, int index, int width) {
        Node written = row instanceof Compound.ScalarQuery query ? query.query() : row;
        DeclaredType whole = binding.declaredType(written);
        if (width == 1 && !(written instanceof Compound.Row)) {
            return whole;
        }
        return whole.fields().isEmpty() ? DeclaredType.PLAIN : whole.fields().get(index).declared();
    }

    private Expr subquery(Expr bound, Expression left, Query query) {
        if (bound instanceof Expr.Not not) {
            return new Expr.Not(subquery(not.operand(), left, query));
        }
        if (!(bound instanceof Expr.Subquery any)) {
            return bound;
        }
        List<Expr> operands = new ArrayList<>(any.left());
        List<Expr> columns = new ArrayList<>(BoundRel.references(any.query()));
        List<Callee> comparisons = new ArrayList<>(any.comparisons());
        int width = operands.size();
        for (int i = 0; i < width; i++) {
            Lowering lowering =
                    lowering(
                            comparisons.get(i),
                            List.of(
                                    Side.of(operands.get(i), element(left, i, width)),
                                    Side.of(columns.get(i), element(query, i, width))));
            if (lowering != null) {
                comparisons.set(i, lowering.operator());
                operands.set(i, lowering.operand().apply(operands.get(i)));
                columns.set(i, lowering.operand().apply(columns.get(i)));
            }
        }
        return operands.equals(any.left())
                ? any
                : new Expr.Subquery(
                        any.kind(),
                        new Rel.Project(any.query(), columns),
                        comparisons,
                        operands,
                        any.arguments(),
                        any.type(),
                        any.initPlan());
    }

    private Expr nullIf(Compound.NullIf written, Expr.NullIf bound) {
        Expr plain = new Expr.Call(bound.equality(), bound.children());
        Expr equal = operator(plain, written.left(), written.right());
        if (equal.equals(plain)) {
            return bound;
        }
        if (Exprs.isVolatile(bound.left()) || SetFunctions.occurIn(bound)) {
            throw Errors.unsupported(
                    "NULLIF of a volatile value or a set with a nondeterministic collation",
                    position);
        }
        return new Expr.Case(
                List.of(equal, Expr.Constant.nullOf(bound.type()), bound.left()), bound.type());
    }

    private Expr caseOf(Compound.Case written, Expr.CaseOf bound) {
        List<Expr> children = new ArrayList<>(bound.children());
        Expr value = children.getFirst();
        DeclaredType declared =
                binding.declaredType(Objects.requireNonNull(written.operand())).ofColumn();
        List<Expr> searched = new ArrayList<>(children.subList(1, children.size()));
        boolean isLowered = false;
        for (int i = 0; i < bound.equalities().size(); i++) {
            Callee equality = bound.equalities().get(i);
            Expr plain =
                    new Expr.Call(
                            equality,
                            List.of(
                                    new Coercer(binding)
                                            .toArgument(
                                                    value,
                                                    equality.argumentTypes().getFirst(),
                                                    position),
                                    searched.get(2 * i)));
            searched.set(
                    2 * i,
                    operator(
                            plain,
                            declared,
                            binding.declaredType(written.branches().get(i).condition())));
            isLowered |= !searched.get(2 * i).equals(plain);
        }
        if (!isLowered) {
            return bound;
        }
        if (!Exprs.isVolatile(value)) {
            return new Expr.Case(searched, bound.type());
        }
        // The operand is evaluated once, so all branches must compare the same key.
        List<Callee> equalities = new ArrayList<>();
        children.set(0, searched.getFirst().children().getFirst());
        for (int i = 0; i < bound.equalities().size(); i++) {
            Expr.Call equal = (Expr.Call) searched.get(2 * i);
            if (!equal.children().getFirst().equals(children.getFirst())) {
                throw Errors.unsupported(
                        "CASE of a volatile value under several collations", position);
            }
            equalities.add(equal.callee());
            children.set(1 + 2 * i, equal.children().getLast());
        }
        return new Expr.CaseOf(
                equalities, Arrays.asList(new Coercion[equalities.size()]), children, bound.type());
    }

    /// Null if the operator needs no locale.
    private @Nullable Lowering lowering(Callee operator, List<Side> sides) {
        String symbol = CollatedCalls.symbolOf(operator);
        return switch (symbol) {
            case "<", "<=", ">", ">=" -> overKeys(symbol, sides, locales.ofOrder(sides, position));
            case "=", "<>", "@>", "<@", "&&" ->
                    overKeys(symbol, sides, locales.ofEquality(sides, position));
            case "~~", "!~~" -> {
                requireDeterministic(sides, "LIKE");
                yield null;
            }
            case "~", "!~", "~*", "!~*" -> {
                requireDeterministic(sides, "regular expressions");
                yield null;
            }
            case "^@" -> {
                requireDeterministic(sides, "substring searches");
                yield null;
            }
            case "~~*", "!~~*" -> overLowerCase(symbol, sides);
            default -> null;
        };
    }

    private @Nullable Lowering overKeys(String symbol, List<Side> sides, ValueLocales by) {
        return by.isEmpty()
                ? null
                : new Lowering(
                        resolved(symbol, ValueLocales.keyType(sides.getFirst().type())),
                        value -> CollatedExprs.key(value, by));
    }

    private @Nullable Lowering overLowerCase(String symbol, List<Side> sides) {
        requireDeterministic(sides, "ILIKE");
        IcuLocale locale =
                new Derivations(binding)
                        .locale(
                                Collations.combine(
                                        sides.getFirst().declared().collation(),
                                        sides.getLast().declared().collation(),
                                        binding.context().schema()),
                                "ILIKE",
                                position);
        return locale == null || locale.hasSimpleCaseMapping()
                ? null
                : new Lowering(
                        resolved(symbol.replace("*", ""), SqlType.TEXT),
                        text -> CollatedExprs.caseMapped(CollationFunction.LOWER, text, locale));
    }

    void requireDeterministic(List<Side> sides, String purpose) {
        if (!locales.ofEquality(sides, position).isEmpty()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "nondeterministic collations are not supported for " + purpose);
        }
    }

    private Callee resolved(String symbol, SqlType type) {
        return Callee.of(binding.functions().operators().resolve(symbol, type, type));
    }
}
