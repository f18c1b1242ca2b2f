package io.quorate.sql.plan;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A predicate as far as the inverted indexes of one table can narrow it. Operands become terms only when it runs.
///
/// @param <T> an operand: an expression while it is planned, then a [Scalar]
public sealed interface TermCondition<T> {
    /// An index column compared with any of some operands.
    ///
    /// @param column its position in the index
    /// @param source the same as a predicate, for estimates
    record Match<T>(
            IndexDescriptor index,
            int column,
            Callee operator,
            TermExtractor.Strategy strategy,
            List<T> operands,
            Expr source)
            implements TermCondition<T> {
        /// What to search for: the value of an operand, or its elements after ANY. NULL matches no row.
        public List<Object> arguments(@Nullable Object operand) {
            if (!(source instanceof Expr.QuantifiedArray && operand instanceof SqlArray array)) {
                return operand == null ? List.of() : List.of(operand);
            }
            List<Object> elements = new ArrayList<>(array.size());
            for (Object element : array.toArray()) {
                if (element != null) {
                    elements.add(element);
                }
            }
            return elements;
        }
    }

    record AllOf<T>(List<TermCondition<T>> children) implements TermCondition<T> {}

    record AnyOf<T>(List<TermCondition<T>> children) implements TermCondition<T> {}

    /// A part of an [AllOf] that no index narrows.
    record Opaque<T>() implements TermCondition<T> {}

    /// Null if the class cannot narrow calls of the operator or function.
    static TermExtractor.@Nullable Strategy strategyOf(
            OperatorClass operatorClass,
            SqlType indexedType,
            Callee callee,
            boolean indexedOnLeft) {
        if (callee.isUserDefined() || callee.argumentTypes().size() != 2) {
            return null;
        }
        SqlOperator operator = callee.operator();
        return operatorClass
                .extractor()
                .strategy(
                        new TermExtractor.Condition(
                                operator == null ? callee.name() : operator.symbol(),
                                indexedOnLeft,
                                indexedType,
                                callee.argumentTypes().get(indexedOnLeft ? 1 : 0)));
    }

    /// Whether it compares whole values, so that the statistics of values tell more than those of terms.
    static boolean isComparison(Callee callee) {
        return Stream.of("=", "<", "<=", ">", ">=").anyMatch(callee::isOperator);
    }

    default <U> TermCondition<U> map(Function<T, U> mapping) {
        return switch (this) {
            case Match<T> match ->
                    new Match<>(
                            match.index(),
                            match.column(),
                            match.operator(),
                            match.strategy(),
                            match.operands().stream().map(mapping).toList(),
                            match.source());
            case AllOf<T> all ->
                    new AllOf<>(all.children().stream().map(each -> each.map(mapping)).toList());
            case AnyOf<T> any ->
                    new AnyOf<>(any.children().stream().map(each -> each.map(mapping)).toList());
            case Opaque<T> _ -> new Opaque<>();
        };
    }

    default Stream<Match<T>> matches() {
        return switch (this) {
            case Match<T> match -> Stream.of(match);
            case AllOf<T> all -> all.children().stream().flatMap(TermCondition::matches);
            case AnyOf<T> any -> any.children().stream().flatMap(TermCondition::matches);
            case Opaque<T> _ -> Stream.empty();
        };
    }
}
