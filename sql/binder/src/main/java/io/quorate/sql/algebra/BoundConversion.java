package io.quorate.sql.algebra;

import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.List;

/// How the rows of a table become those of its next version.
///
/// @param columns a value per column of `after`, over a row of `before`; NULL for what is computed
/// @param generated what is computed, over a row of `after`
/// @param checks over a row of `after`
public record BoundConversion(
        TableDescriptor before,
        TableDescriptor after,
        List<Expr> columns,
        List<Assignment> generated,
        List<BoundCheck> checks) {
    public BoundConversion {
        columns = List.copyOf(columns);
        generated = List.copyOf(generated);
        checks = List.copyOf(checks);
    }
}
