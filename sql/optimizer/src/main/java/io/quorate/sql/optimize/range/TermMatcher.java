package io.quorate.sql.optimize.range;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Implication;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.plan.TermCondition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Translates predicates into conditions on the inverted indexes of a table. Their operator classes say which calls they can
/// narrow.
final class TermMatcher {
    /// A column of an inverted index.
    ///
    /// @param position in the index
    /// @param predicate of the index; TRUE unless it is partial
    record Column(
            IndexDescriptor index,
            int position,
            Expr value,
            OperatorClass operatorClass,
            Expr predicate) {
        /// Whether the operand has this column's values. If it has another type, the class decides what that means.
        boolean holds(Expr operand) {
            if (value instanceof Expr.ColumnRef own && operand instanceof Expr.ColumnRef other) {
                return own.slot() == other.slot();
            }
            return operand.equals(value)
                    || (operand instanceof Expr.Cast cast
                            && cast.coercion().isIdentity()
                            && holds(cast.operand()));
        }

        boolean holdsInLowerCase(Expr operand) {
            Expr original = CollatedExprs.lowerCased(operand);
            return original != null && holds(original);
        }
    }

    /// An index column that can narrow a call.
    record Candidate(Column column, TermCondition.Match<Expr> match, TermEstimate estimate) {}

    private static final Comparator<Candidate> CHEAPEST =
            Comparator.comparing((Candidate each) -> !each.column().index().isPartial())
                    .thenComparingDouble(each -> each.estimate().entries());

    private final TableDescriptor table;
    private final List<Column> columns;
    private final Predicate<Expr> isGiven;

    /// @param isGiven whether an expression can be computed before the table is read
    TermMatcher(TableDescriptor table, List<Column> columns, Predicate<Expr> isGiven) {
        this.table = table;
        this.columns = columns;
        this.isGiven = isGiven;
    }

    /// Null if no index narrows the predicate.
    ///
    /// @param facts conjuncts that hold wherever the predicate matters, and so may admit a partial index
    @Nullable TermCondition<Expr> match(Expr predicate, List<Expr> facts) {
        Cancellation.step();
        return switch (predicate) {
            case Expr _ when columns.isEmpty() -> null;
            case Expr.And and -> allOf(and.children(), facts);
            case Expr.Or or -> anyOf(or.children(), facts);
            case Expr.IsTruth test when test.truth() && !test.negated() ->
                    match(test.operand(), facts);
            default ->
                    candidates(predicate).stream()
                            .filter(each -> !each.estimate().isEverything())
                            .filter(each -> holdsAllRows(each.column(), predicate, facts))
                            .min(CHEAPEST)
                            .map(Candidate::match)
                            .orElse(null);
        };
    }

    private static boolean holdsAllRows(Column column, Expr predicate, List<Expr> facts) {
        return !column.index().isPartial()
                || Implication.holds(with(facts, List.of(predicate)), column.predicate());
    }

    private @Nullable TermCondition<Expr> allOf(List<Expr> predicates, List<Expr> facts) {
        List<Expr> allFacts = with(facts, predicates);
        List<TermCondition<Expr>> children = new ArrayList<>();
        for (Expr predicate : predicates) {
            TermCondition<Expr> child = match(predicate, allFacts);
            if (child != null) {
                children.add(child);
            }
        }
        if (children.isEmpty()) {
            return null;
        }
        if (children.size() < predicates.size()) {
            children.add(new TermCondition.Opaque<>());
        }
        return new TermCondition.AllOf<>(List.copyOf(children));
    }

    private @Nullable TermCondition<Expr> anyOf(List<Expr> predicates, List<Expr> facts) {
        List<TermCondition<Expr>> children = new ArrayList<>();
        for (Expr predicate : predicates) {
            TermCondition<Expr> child = match(predicate, facts);
            if (child == null) {
                return null;
            }
            children.add(child);
        }
        return new TermCondition.AnyOf<>(List.copyOf(children));
    }

    private static List<Expr> with(List<Expr> facts, List<Expr> more) {
        List<Expr> all = new ArrayList<>(facts);
        all.addAll(more);
        return all;
    }

    /// The columns whose class can narrow a call, whatever rows their index holds.
    List<Candidate> candidates(Expr call) {
        List<Candidate> candidates = new ArrayList<>();
        for (Column column : columns) {
            TermCondition.Match<Expr> match = match(call, column);
            if (match != null) {
                candidates.add(new Candidate(column, match, TermEstimate.of(table, match)));
            }
        }
        return candidates;
    }

    /// Whether a class can narrow the call on an indexed value that satisfies the test.
    boolean searches(Expr call, Predicate<Expr> indexed) {
        for (Column column : columns) {
            TermCondition.Match<Expr> match =
                    indexed.test(column.value()) ? match(call, column) : null;
            if (match != null && !TermCondition.isComparison(match.operator())) {
                return true;
            }
        }
        return false;
    }

    private TermCondition.@Nullable Match<Expr> match(Expr predicate, Column column) {
        return switch (predicate) {
            // ILIKE under an ICU collation. Trigrams ignore case.
            case Expr.Call call
                    when call.callee().isOperator("~~")
                            && column.holdsInLowerCase(call.children().getFirst()) ->
                    match(
                            predicate,
                            column,
                            call.callee(),
                            true,
                            List.of(call.children().getLast()));
            case Expr.Call call when call.children().size() == 2 -> {
                boolean onLeft = column.holds(call.children().getFirst());
                List<Expr> other = List.of(call.children().get(onLeft ? 1 : 0));
                yield onLeft || column.holds(call.children().getLast())
                        ? match(predicate, column, call.callee(), onLeft, other)
                        : null;
            }
            case Expr.QuantifiedArray any when !any.all() && column.holds(any.left()) ->
                    match(predicate, column, any.operator(), true, List.of(any.array()));
            case Expr.InList list when !list.negated() && column.holds(list.operand()) ->
                    match(predicate, column, list.equality(), true, list.values());
            default -> null;
        };
    }

    private TermCondition.@Nullable Match<Expr> match(
            Expr source, Column column, Callee callee, boolean onLeft, List<Expr> operands) {
        TermExtractor.Strategy strategy =
                TermCondition.strategyOf(
                        column.operatorClass(), column.value().type(), callee, onLeft);
        return strategy == null || !operands.stream().allMatch(isGiven)
                ? null
                : new TermCondition.Match<>(
                        column.index(), column.position(), callee, strategy, operands, source);
    }
}
