package io.quorate.sql.optimize.join;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.optimize.cost.Cost;
import java.util.List;
import java.util.function.DoubleFunction;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// What join ordering needs to know of the physical operators that can read an input.
public interface InputCosts {
    /// The cost of reading all its rows.
    Cost ofReading(RelNode input);

    /// The cost of looking up the matches of a number of outer rows in it; null if no index serves the conjuncts.
    ///
    /// @param conjuncts over the outer row followed by the input's
    @Nullable DoubleFunction<Cost> ofLookups(RelNode input, int outerWidth, List<Expr> conjuncts);
}
