package io.quorate.sql.inverted;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.type.SqlType;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The behaviour of an operator class. Stateless.
///
/// If a condition is true for a value, then its [TermSearch#query] matches that value's terms. If the search is
/// exact, the reverse holds too. NULL has no terms, so only strict operators can be supported.
public interface TermExtractor {
    /// Gives the terms of a value in any order. The caller removes duplicates and enforces the limits.
    ///
    /// @param type of the indexed column or expression
    void extract(SqlType type, Object value, Consumer<ByteSlice> terms);

    /// Null if an index cannot narrow the condition.
    @Nullable Strategy strategy(Condition condition);

    /// A call of a binary operator on an indexed value and an argument that is known before the scan.
    ///
    /// @param operator its symbol, such as `@>` or `~~*`; or the name of a function of two arguments
    /// @param indexedOnLeft false for `argument OPERATOR indexed`
    /// @param indexedType of the indexed column or expression
    /// @param argumentType as the operator takes it, after coercion
    record Condition(
            String operator, boolean indexedOnLeft, SqlType indexedType, SqlType argumentType) {}

    /// Turns the argument of one kind of condition into a search.
    @FunctionalInterface
    interface Strategy {
        /// @param argument not NULL: the caller knows that NULL matches no row
        /// @param context for settings, such as a similarity threshold; null when the planner only estimates
        TermSearch search(Object argument, @Nullable CallContext context);
    }
}
