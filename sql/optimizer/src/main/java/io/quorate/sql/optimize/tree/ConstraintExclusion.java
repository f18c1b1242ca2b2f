package io.quorate.sql.optimize.tree;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Implication;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.optimize.normalize.ConditionForms;
import io.quorate.sql.optimize.normalize.ConstantFolding;
import io.quorate.sql.optimize.range.KnownValues;
import io.quorate.sql.optimize.range.PartitionFilter;
import io.quorate.sql.optimize.range.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds the members of a tree whose CHECK constraints contradict the conditions of a scan. A constraint also admits rows
/// for which it is NULL, so the conditions must imply that it is false. Immutable.
final class ConstraintExclusion {
    private final TableTree tree;

    /// By the number of a member, conditions over the root's row that are true for none of its rows.
    private final Map<Integer, List<Expr>> violations = new HashMap<>();

    /// Those that read a constrained column.
    private final List<Expr> conditions;

    /// @param conjuncts over a row of the tree's root
    ConstraintExclusion(TableTree tree, List<Expr> conjuncts) {
        this.tree = tree;
        BitSet read = Slots.of(conjuncts);
        BitSet constrained = new BitSet();
        for (TableTree.Member member : tree.members()) {
            for (Expr check : Exprs.conjuncts(Exprs.and(member.checks()))) {
                if (Exprs.slots(check).stream().anyMatch(slot -> member.slots().get(slot) < 0)) {
                    continue;
                }
                Expr violation =
                        normalized(new Expr.Not(Exprs.mapSlots(check, member.slots()::get)));
                if (Exprs.isImmutable(violation) && Exprs.slots(violation).intersects(read)) {
                    violations
                            .computeIfAbsent(member.number(), _ -> new ArrayList<>())
                            .add(violation);
                    constrained.or(Exprs.slots(violation));
                }
            }
        }
        conditions =
                conjuncts.stream()
                        .filter(each -> Exprs.slots(each).intersects(constrained))
                        .toList();
    }

    /// The members that remain.
    PartitionFilter.Choice choose(KnownValues known) {
        BitSet members = tree.allMembers();
        Expr condition = normalized(withValues(Exprs.and(conditions), known));
        boolean isNever = condition instanceof Expr.Constant && !Exprs.isTrue(condition);
        violations.forEach((member, all) -> {
            if (isNever || Implication.holds(List.of(condition), new Expr.Or(all))) {
                members.clear(member);
            }
        });
        return new PartitionFilter.Choice(members, Set.of());
    }

    private static Expr withValues(Expr expr, KnownValues known) {
        if (KnownValues.isKnowable(expr)) {
            Expr value = known.of(expr);
            return value == null ? expr : value;
        }
        return expr.withChildren(
                expr.children().stream().map(child -> withValues(child, known)).toList());
    }

    private static Expr normalized(Expr condition) {
        return ConditionForms.normalized(ConstantFolding.fold(condition));
    }
}
