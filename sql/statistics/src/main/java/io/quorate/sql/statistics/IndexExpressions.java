package io.quorate.sql.statistics;

import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.List;

/// Binds the expressions of a table's indexes, without a session.
@FunctionalInterface
public interface IndexExpressions {
    /// The values of the table's hidden columns, over its row.
    List<Assignment> of(TableDescriptor table, Schema schema);
}
