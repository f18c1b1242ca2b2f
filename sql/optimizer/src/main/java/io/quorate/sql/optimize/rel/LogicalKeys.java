package io.quorate.sql.optimize.rel;

import io.quorate.sql.type.SqlType;
import java.util.List;
import org.apache.calcite.rel.RelNode;

/// The distinct join keys of a batch of outer rows, as a relation that the inner side of that join reads.
public final class LogicalKeys extends QuorateRel {
    private final double rows;

    /// @param sibling any node of the query
    /// @param rows the estimated number of keys
    public LogicalKeys(RelNode sibling, List<SqlType> types, double rows) {
        super(
                sibling.getCluster(),
                sibling.getCluster().traitSet(),
                List.of(),
                RexTranslator.of(sibling).types().rowOf(types));
        this.rows = rows;
    }

    public double rows() {
        return rows;
    }
}
