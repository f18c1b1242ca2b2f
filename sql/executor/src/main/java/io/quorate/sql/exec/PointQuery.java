package io.quorate.sql.exec;

import io.quorate.region.api.RowLock;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.LockTarget;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.txn.api.WaitPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Recognizes queries that read a table by its primary key, and nothing else.
final class PointQuery {
    private PointQuery() {}

    record PointLock(PlanNode.IndexScan scan, RowLock mode) {}

    /// Null for any other statement.
    static PlanNode.@Nullable IndexScan scanOf(PhysicalPlan plan) {
        return plan.writes() ? null : scanOf(plan.root());
    }

    /// Of a query that locks the row of one primary key whatever it holds, and waits for it. Null for any other statement, and for
    /// KEY SHARE, under which the row may still change.
    static @Nullable PointLock lockOf(PhysicalPlan plan) {
        if (belowProjections(plan.root()) instanceof PlanNode.LockRows lock
                && lock.targets().size() == 1
                && belowProjections(lock.input()) instanceof PlanNode.IndexScan scan
                && scanOf(scan) != null
                && scan.access().isSingleLookup()
                && scan.filter() == null
                && scan.guard() == null) {
            LockTarget target = lock.targets().getFirst();
            if (target.waitPolicy() == WaitPolicy.WAIT && target.mode().covers(RowLock.SHARE)) {
                return new PointLock(scan, target.mode());
            }
        }
        return null;
    }

    private static PlanNode belowProjections(PlanNode node) {
        return node instanceof PlanNode.Project project && readNothing(project.expressions())
                ? belowProjections(project.input())
                : node;
    }

    private static PlanNode.@Nullable IndexScan scanOf(PlanNode node) {
        return switch (node) {
            case PlanNode.Project project when readNothing(project.expressions()) ->
                    scanOf(project.input());
            case PlanNode.Limit limit
                    when readsNothing(limit.limit()) && readsNothing(limit.offset()) ->
                    scanOf(limit.input());
            case PlanNode.IndexScan scan
                    when scan.access().isPoint()
                            && scan.access().index().primary()
                            && readsNothing(scan.filter())
                            && hasPlainOperands(scan.access()) ->
                    scan;
            default -> null;
        };
    }

    private static boolean readNothing(List<Scalar> scalars) {
        return scalars.stream().allMatch(PointQuery::readsNothing);
    }

    private static boolean readsNothing(@Nullable Scalar scalar) {
        return scalar == null
                || (scalar.subplans().isEmpty() && !Exprs.callsRoutine(scalar.expr()));
    }

    /// They are evaluated twice.
    private static boolean hasPlainOperands(IndexAccess access) {
        return access.spans().stream()
                .flatMap(span -> span.columns().stream())
                .flatMap(List::stream)
                .flatMap(constraint -> constraint.operands().stream())
                .noneMatch(operand -> Exprs.any(operand.expr(), each -> !isPlain(each)));
    }

    private static boolean isPlain(Expr expr) {
        return expr instanceof Expr.Constant
                || expr instanceof Expr.Parameter
                || (expr instanceof Expr.Cast && Exprs.isImmutable(expr));
    }
}
