package io.quorate.sql.optimize.rel;

import java.util.List;
import org.apache.calcite.plan.volcano.RelSubset;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;

/// A tree of joins whose order is not chosen yet. It has no inputs, so Volcano implements none of the joins as they
/// were written. [Nodes#logical] sees through it.
public final class JoinBlock extends QuorateRel {
    private final RelNode written;
    private final int orderSlot;

    /// @param written a join, or a filter over one
    /// @param orderSlot the column that the first key of a sort above reads; -1 if there is none
    public JoinBlock(RelNode written, int orderSlot) {
        super(
                written.getCluster(),
                written.getCluster().traitSet(),
                List.of(),
                written.getRowType());
        this.written = written;
        this.orderSlot = orderSlot;
    }

    /// Whether the node is a join, or a filter over one, that came from ordering a block.
    public static boolean isOrdered(RelNode node) {
        RelNode original = node instanceof RelSubset subset ? subset.getOriginal() : node;
        return original instanceof LogicalFilter filter
                ? isOrdered(filter.getInput())
                : original instanceof LogicalJoin;
    }

    public RelNode written() {
        return written;
    }

    public int orderSlot() {
        return orderSlot;
    }
}
