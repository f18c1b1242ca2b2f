package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.optimize.normalize.Parameters;
import io.quorate.sql.row.KeyComparison;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.type.SqlArray;
import java.util.List;

/// A comparison of one index column with values that are known before the scan.
///
/// @param column its position in the index
/// @param source the same as a predicate, for estimates
record Atom(
        int column,
        KeyComparison comparison,
        List<Expr> operands,
        KeyConversion conversion,
        Expr source) {
    private static final int ASSUMED_ELEMENTS = 10;

    /// Whether it leaves the column one value at most.
    boolean fixesColumn() {
        return comparison.isDiscrete() && values() == 1;
    }

    /// About how many values it names.
    int values() {
        return operandCount() * conversion.equalValuesMax();
    }

    private int operandCount() {
        if (comparison != KeyComparison.ELEMENT) {
            return Math.max(1, operands.size());
        }
        // Only a constant is certain to have one element.
        Expr given = operands.getFirst();
        return Parameters.expected(given) instanceof Expr.Constant(SqlArray array, _)
                ? Math.max(given instanceof Expr.Constant ? 1 : 2, array.size())
                : ASSUMED_ELEMENTS;
    }
}
