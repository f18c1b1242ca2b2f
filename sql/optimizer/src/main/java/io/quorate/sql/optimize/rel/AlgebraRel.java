package io.quorate.sql.optimize.rel;

import io.quorate.sql.algebra.Rel;
import java.util.List;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.type.RelDataType;

/// An operator of the bound algebra that Calcite's rules must not match: an aggregate, window, lateral
/// join, lock, WITH or table function, or any operator with side effects.
public final class AlgebraRel extends QuorateRel {
    private final Rel operator;

    AlgebraRel(RelOptCluster cluster, Rel operator, List<RelNode> inputs, RelDataType rowType) {
        super(cluster, cluster.traitSet(), inputs, rowType);
        this.operator = operator;
    }

    /// Its inputs only give column types; the real ones are [#getInputs].
    public Rel operator() {
        return operator;
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new AlgebraRel(getCluster(), operator, inputs, getRowType());
    }
}
