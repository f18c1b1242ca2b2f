package io.quorate.sql.optimize.metadata;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexInputRef;

/// Tracks the classes of columns that equalities make equal, in a union-find structure. An equality
/// within one class removes no rows, so estimates leave it out. Columns that an outer join pads
/// together count as equal, so the classes must not be used to drop a condition.
public final class EqualColumns {
    /// Leads from a slot towards the root of its class. A root has no entry.
    private final Map<Integer, Integer> parents = new HashMap<>();

    private EqualColumns() {}

    /// Finds the classes within each input of a join, over the row that consists of its inputs.
    public static EqualColumns ofInputs(RelNode join) {
        EqualColumns equal = new EqualColumns();
        equal.addInputs(join, 0);
        return equal;
    }

    public EqualColumns copy() {
        EqualColumns copy = new EqualColumns();
        copy.parents.putAll(parents);
        return copy;
    }

    /// Adds the equalities among the conjuncts, and returns the conjuncts without those that
    /// followed from earlier ones.
    public List<Expr> add(List<Expr> conjuncts) {
        return add(conjuncts, 0);
    }

    private List<Expr> add(List<Expr> conjuncts, int firstSlot) {
        List<Expr> independent = new ArrayList<>(conjuncts.size());
        for (Expr conjunct : conjuncts) {
            Equality.Columns pair = Equality.columnsOf(conjunct);
            if (pair == null || unite(firstSlot + pair.first(), firstSlot + pair.second())) {
                independent.add(conjunct);
            }
        }
        return independent;
    }

    private void addInputs(RelNode node, int firstSlot) {
        int slot = firstSlot;
        for (RelNode input : node.getInputs()) {
            addOutputs(input, slot);
            slot += Nodes.width(input);
        }
    }

    private void addOutputs(RelNode node, int firstSlot) {
        switch (Nodes.logical(node)) {
            case MultiJoin join -> {
                addInputs(join, firstSlot);
                add(join.conjuncts(), firstSlot);
            }
            case Join join when !join.getJoinType().projectsRight() ->
                    addOutputs(join.getLeft(), firstSlot);
            case Join join -> {
                addInputs(join, firstSlot);
                if (Nodes.operator(join) instanceof Rel.Join inner
                        && inner.kind() == Rel.JoinKind.INNER) {
                    add(Exprs.conjuncts(inner.condition()), firstSlot);
                }
            }
            case Filter filter -> {
                addInputs(filter, firstSlot);
                add(Nodes.conjuncts(filter), firstSlot);
            }
            case Sort sort -> addInputs(sort, firstSlot);
            case Project project -> addProjected(project, firstSlot);
            default -> {}
        }
    }

    private void addProjected(Project project, int firstSlot) {
        EqualColumns below = ofInputs(project);
        Map<Integer, Integer> slotsByClass = new HashMap<>();
        for (int i = 0; i < project.getProjects().size(); i++) {
            if (project.getProjects().get(i) instanceof RexInputRef column) {
                Integer earlier = slotsByClass.putIfAbsent(below.root(column.getIndex()), i);
                if (earlier != null) {
                    unite(firstSlot + earlier, firstSlot + i);
                }
            }
        }
    }

    /// False if both slots were in one class already.
    private boolean unite(int one, int other) {
        int first = root(one);
        int second = root(other);
        if (first != second) {
            parents.put(Math.max(first, second), Math.min(first, second));
        }
        return first != second;
    }

    private int root(int slot) {
        int root = slot;
        for (Integer parent = parents.get(root); parent != null; parent = parents.get(root)) {
            root = parent;
        }
        return root;
    }
}
