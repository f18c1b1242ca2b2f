package io.quorate.sql.optimize.rel;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.type.RelDataType;

/// An inner join of two or more inputs whose order is not chosen yet. Its rows have the columns of all
/// inputs, in order.
///
/// A *closed* join is ordered by itself, and is one input to the joins around it. It may have a single
/// input, such as an outer join.
public final class MultiJoin extends QuorateRel {
    private final List<Expr> conjuncts;

    private final boolean isClosed;
    private final int[] firstSlots;
    private final int[] inputOfSlot;

    /// @param conjuncts over the joined row; none is volatile
    public static MultiJoin of(List<RelNode> inputs, List<Expr> conjuncts) {
        return of(inputs, conjuncts, false);
    }

    /// Returns a closed join of the joins in a node.
    static MultiJoin closed(RelNode joins) {
        return of(List.of(joins), List.of(), true);
    }

    private static MultiJoin of(List<RelNode> inputs, List<Expr> conjuncts, boolean isClosed) {
        List<SqlType> types = new ArrayList<>();
        inputs.forEach(input -> types.addAll(Nodes.types(input)));
        RelDataType rowType = RexTranslator.of(inputs.getFirst()).types().rowOf(types);
        return new MultiJoin(inputs, conjuncts, isClosed, rowType);
    }

    private MultiJoin(
            List<RelNode> inputs, List<Expr> conjuncts, boolean isClosed, RelDataType rowType) {
        super(
                inputs.getFirst().getCluster(),
                inputs.getFirst().getCluster().traitSet(),
                inputs,
                rowType);
        this.conjuncts = List.copyOf(conjuncts);

        this.isClosed = isClosed;
        this.firstSlots = new int[inputs.size()];
        this.inputOfSlot = new int[rowType.getFieldCount()];
        int slot = 0;
        for (int i = 0; i < inputs.size(); i++) {
            firstSlots[i] = slot;
            slot += Nodes.width(inputs.get(i));
            Arrays.fill(inputOfSlot, firstSlots[i], slot, i);
        }
    }

    public List<Expr> conjuncts() {
        return conjuncts;
    }

    public boolean isClosed() {
        return isClosed;
    }

    public int firstSlot(int input) {
        return firstSlots[input];
    }

    public int inputOf(int slot) {
        return inputOfSlot[slot];
    }

    /// The inputs whose columns the expression reads.
    public BitSet inputsOf(Expr expr) {
        BitSet inputs = new BitSet();
        Exprs.slots(expr).stream().forEach(slot -> inputs.set(inputOfSlot[slot]));
        return inputs;
    }

    /// @param inputs with the same columns as the present ones
    public MultiJoin with(List<RelNode> inputs, List<Expr> newConjuncts) {
        return new MultiJoin(inputs, newConjuncts, isClosed, getRowType());
    }

    /// Returns this join over inputs with other columns.
    public MultiJoin over(List<RelNode> inputs, List<Expr> newConjuncts) {
        return of(inputs, newConjuncts, isClosed);
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return with(inputs, conjuncts);
    }
}
