package io.quorate.sql.function;

import io.quorate.sql.type.SqlType;
import java.util.List;

/// A function over the rows of a group.
///
/// @param directArguments of an ordered-set aggregate, `f(direct) WITHIN GROUP (ORDER BY …)`: how many
///     stand before the ordered one; -1 for an ordinary aggregate
/// @param factory makes the accumulator of one group
public record AggregateFunction(
        int oid,
        String name,
        List<SqlType> argumentTypes,
        boolean variadic,
        SqlType resultType,
        int directArguments,
        Factory factory)
        implements Routine {

    public boolean isOrderedSet() {
        return directArguments >= 0;
    }

    /// Whether it ranks a row of its direct arguments, which are as many as its ordered ones.
    public boolean isHypothetical() {
        return isOrderedSet() && variadic;
    }

    /// Makes accumulators once the types are known, for use by the session of the context.
    @FunctionalInterface
    public interface Factory {
        Accumulator create(Signature signature, CallContext context);
    }
}
