package io.quorate.sql.optimize.rel;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.AbstractRelNode;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.type.RelDataType;
import org.jspecify.annotations.Nullable;

/// The base of Quorate's own Calcite nodes. They compare by identity: two occurrences of a relation are
/// planned separately, and no digest of their expressions is computed.
public abstract class QuorateRel extends AbstractRelNode {
    private final List<RelNode> inputs;

    protected QuorateRel(
            RelOptCluster cluster, RelTraitSet traits, List<RelNode> inputs, RelDataType rowType) {
        super(cluster, traits);
        this.inputs = new ArrayList<>(inputs);
        this.rowType = rowType;
    }

    @Override
    public List<RelNode> getInputs() {
        return Collections.unmodifiableList(inputs);
    }

    @Override
    public void replaceInput(int ordinal, RelNode input) {
        inputs.set(ordinal, input);
    }

    @Override
    public RelWriter explainTerms(RelWriter writer) {
        for (int i = 0; i < inputs.size(); i++) {
            writer.input("input" + i, inputs.get(i));
        }
        return writer;
    }

    @Override
    public boolean deepEquals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int deepHashCode() {
        return getId();
    }
}
