package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.metadata.Column;
import io.quorate.sql.optimize.metadata.Equality;
import io.quorate.sql.optimize.normalize.Disjunctions;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalJoin;

/// Adds filters that a join condition implies for one input: `b.x = 5` from `a.x = b.x` and `a.x = 5`, and
/// from an OR over several tables what all its branches require of one.
///
/// It is one pass and no Hep rule, because a rule would add a filter again once it has been pushed down.
final class PredicateInference {
    private final Set<PlannerRule> rules;

    PredicateInference(Set<PlannerRule> rules) {
        this.rules = rules;
    }

    /// The same node if nothing was inferred.
    RelNode apply(RelNode node) {
        List<RelNode> inputs = new ArrayList<>(node.getInputs());
        inputs.replaceAll(this::apply);
        RelNode done =
                inputs.equals(node.getInputs()) ? node : node.copy(node.getTraitSet(), inputs);
        return switch (done) {
            case MultiJoin join -> innerJoin(join);
            case LogicalJoin join -> outerJoin(join);
            default -> done;
        };
    }

    private RelNode innerJoin(MultiJoin join) {
        List<Expr> inferred = transitive(join, join.conjuncts(), 0);
        if (rules.contains(PlannerRule.FACTOR_CONDITIONS)) {
            for (Expr conjunct : join.conjuncts()) {
                if (conjunct instanceof Expr.Or) {
                    restrict(join, conjunct, inferred);
                }
            }
        }
        return inferred.isEmpty()
                ? join
                : join.with(MultiJoinRule.filteredInputs(join, inferred), join.conjuncts());
    }

    private static void restrict(MultiJoin join, Expr or, List<Expr> inferred) {
        for (int input : join.inputsOf(or).stream().toArray()) {
            Expr restriction =
                    Disjunctions.restriction(
                            or,
                            slots -> slots.stream().allMatch(slot -> join.inputOf(slot) == input));
            if (restriction != null) {
                inferred.add(restriction);
            }
        }
    }

    /// Only a side whose unmatched rows are dropped is filtered: the right one of a left or anti-join, and both of a
    /// semi-join.
    private RelNode outerJoin(LogicalJoin node) {
        if (node.getJoinType().generatesNullsOnLeft()) {
            return node;
        }
        Rel.Join join = (Rel.Join) Nodes.requireOperator(node);
        int width = Nodes.width(node.getLeft());
        int firstTarget = join.kind() == Rel.JoinKind.SEMI ? 0 : width;
        List<Expr> left = new ArrayList<>();
        List<Expr> right = new ArrayList<>();
        for (Expr conjunct : transitive(node, Exprs.conjuncts(join.condition()), firstTarget)) {
            if (Exprs.slots(conjunct).length() <= width) {
                left.add(conjunct);
            } else {
                right.add(Exprs.shift(conjunct, -width));
            }
        }
        return left.isEmpty() && right.isEmpty()
                ? node
                : node.copy(
                        node.getTraitSet(),
                        List.of(
                                Nodes.filter(node.getLeft(), left),
                                Nodes.filter(node.getRight(), right)));
    }

    /// Equalities with constants for the columns from `firstTarget` on, over the joined row.
    private List<Expr> transitive(RelNode join, List<Expr> conjuncts, int firstTarget) {
        List<Expr> inferred = new ArrayList<>();
        if (!rules.contains(PlannerRule.TRANSITIVE_PREDICATES)) {
            return inferred;
        }
        Map<Integer, List<Equality>> edges = new TreeMap<>();
        for (Expr conjunct : conjuncts) {
            Equality one = Equality.of(conjunct);
            Equality other = one == null ? null : one.mirrored();
            if (one != null && other != null) {
                edges.computeIfAbsent(one.slot(), _ -> new ArrayList<>()).add(one);
                edges.computeIfAbsent(other.slot(), _ -> new ArrayList<>()).add(other);
            }
        }
        Map<Integer, Equality> constants = new TreeMap<>();
        for (int slot : edges.keySet()) {
            Equality constant = Column.ofInputs(join, slot).constant();
            if (constant != null) {
                constants.put(slot, constant);
            }
        }
        Deque<Map.Entry<Integer, Equality>> open = new ArrayDeque<>();
        constants.forEach((slot, constant) -> open.add(Map.entry(slot, constant)));
        while (!open.isEmpty()) {
            Map.Entry<Integer, Equality> known = open.remove();
            for (Equality edge : edges.getOrDefault(known.getKey(), List.of())) {
                Expr conjunct = edge.transfer(known.getValue());
                Equality derived = conjunct == null ? null : Equality.of(conjunct);
                if (derived != null
                        && derived.slot() >= firstTarget
                        && constants.putIfAbsent(derived.slot(), derived) == null) {
                    inferred.add(derived.call());
                    open.add(Map.entry(derived.slot(), derived));
                }
            }
        }
        return inferred;
    }
}
