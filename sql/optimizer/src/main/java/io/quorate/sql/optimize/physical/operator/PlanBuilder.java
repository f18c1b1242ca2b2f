package io.quorate.sql.optimize.physical.operator;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.distribute.RegionPushdown;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RecheckPlan;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ScalarCompiler;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What operators need to make plan nodes.
public record PlanBuilder(
        ScalarCompiler compiler,
        RegionPushdown pushdown,
        Distribution distribution,
        Function<BoundStatement, PlanNode> changes,
        Function<Rel.Recheck, RecheckPlan> rechecks,
        boolean batchesLocks) {
    public PlanNode lockRows(Rel.LockRows lock, PlanNode input, double rows) {
        Rel.Recheck recheck = lock.recheck();
        return new PlanNode.LockRows(
                input,
                lock.targets(),
                recheck == null ? null : rechecks.apply(recheck),
                batchesLocks,
                rows);
    }

    /// The plan as the input of an operator that adapts to its column order.
    public PlanNode asIs(PlanOutput output) {
        return distribution.spread(output.node());
    }

    /// The plan with its columns in logical order.
    public PlanNode inOrder(PlanOutput output) {
        PlanNode node = asIs(output);
        List<Expr> columns = output.columns();
        return columns == null || Slots.isIdentity(columns, columns.size())
                ? node
                : distribution.spread(new PlanNode.Project(node, compileAll(columns), node.rows()));
    }

    public Scalar compile(Expr expr) {
        return compiler.compile(expr);
    }

    public @Nullable Scalar compileOptional(@Nullable Expr expr) {
        return expr == null ? null : compiler.compile(expr);
    }

    public List<Scalar> compileAll(List<Expr> expressions) {
        return compiler.compileAll(expressions);
    }

    /// Null if there are no conjuncts.
    public @Nullable Scalar condition(List<Expr> conjuncts) {
        return compiler.condition(conjuncts);
    }
}
