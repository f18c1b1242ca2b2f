package io.quorate.sql.exec.dml;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import org.jspecify.annotations.Nullable;

/// Recognizes plans that choose each row of one table by its own values. When such a statement runs again, it may keep to
/// the rows that an earlier run chose and locked, as PostgreSQL does.
final class PlainScans {
    private PlainScans() {}

    static boolean isPlain(PlanNode node) {
        return switch (node) {
            case PlanNode.TableScan scan -> isFixed(scan.filter());
            case PlanNode.IndexScan scan ->
                    isFixed(scan.filter())
                            && scan.access().conditions().stream().allMatch(PlainScans::isFixed);
            case PlanNode.Project _, PlanNode.Sort _ -> isPlain(node.inputs().getFirst());
            default -> false;
        };
    }

    /// Whether a query returns all rows of a plain scan that the node locks, so that none takes another's place.
    @SuppressWarnings("ReferenceEquality")
    static boolean returnsAllOf(@Nullable PlanNode root, PlanNode.LockRows node) {
        return root instanceof PlanNode.Project project
                ? returnsAllOf(project.input(), node)
                : root == node && isPlain(node.input());
    }

    private static boolean isFixed(@Nullable Scalar filter) {
        return filter == null || isFixed(filter.expr());
    }

    private static boolean isFixed(Expr condition) {
        return !Exprs.containsSubquery(condition) && !Exprs.isVolatile(condition);
    }
}
