package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.calcite.rel.RelNode;

/// Merges nested inner joins that are not closed into one, and pushes each conjunct that reads a single input down to it.
final class MultiJoinRule extends NodeRule<MultiJoin> {
    MultiJoinRule() {
        super(MultiJoin.class);
    }

    @Override
    protected List<RelNode> apply(MultiJoin join) {
        if (join.getInputs().stream()
                .anyMatch(input ->
                        Nodes.logical(input) instanceof MultiJoin nested && !nested.isClosed())) {
            return List.of(merged(join));
        }
        List<Expr> shared = new ArrayList<>();
        List<Expr> single = new ArrayList<>();
        for (Expr conjunct : join.conjuncts()) {
            (join.inputsOf(conjunct).cardinality() == 1 ? single : shared).add(conjunct);
        }
        return single.isEmpty()
                ? List.of()
                : List.of(join.with(filteredInputs(join, single), shared));
    }

    /// The join's inputs under filters.
    ///
    /// @param conjuncts over the joined row; each reads exactly one input
    static List<RelNode> filteredInputs(MultiJoin join, List<Expr> conjuncts) {
        Map<Integer, List<Expr>> byInput = new TreeMap<>();
        for (Expr conjunct : conjuncts) {
            int input = join.inputsOf(conjunct).nextSetBit(0);
            byInput.computeIfAbsent(input, _ -> new ArrayList<>())
                    .add(Exprs.shift(conjunct, -join.firstSlot(input)));
        }
        List<RelNode> inputs = new ArrayList<>(join.getInputs());
        byInput.forEach((input, own) -> inputs.set(input, Nodes.filter(inputs.get(input), own)));
        return inputs;
    }

    private static MultiJoin merged(MultiJoin join) {
        List<RelNode> inputs = new ArrayList<>();
        List<Expr> conjuncts = new ArrayList<>();
        for (int i = 0; i < join.getInputs().size(); i++) {
            if (Nodes.logical(join.getInput(i)) instanceof MultiJoin nested && !nested.isClosed()) {
                inputs.addAll(nested.getInputs());
                for (Expr conjunct : nested.conjuncts()) {
                    conjuncts.add(Exprs.shift(conjunct, join.firstSlot(i)));
                }
            } else {
                inputs.add(join.getInput(i));
            }
        }
        conjuncts.addAll(join.conjuncts());
        return join.with(inputs, conjuncts);
    }
}
