package io.quorate.sql.exec.dml;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Recognizes plans that only scan and filter one table.
final class PlainScans {
    private PlainScans() {}

    /// Whether the plan is such a scan, and each row's own values decide whether it passes, at any snapshot. A user's function
    /// may read tables even if it is declared IMMUTABLE.
    static boolean isImmutable(PlanNode node) {
        return hasOnly(node, each -> Exprs.isImmutable(each) && !Exprs.callsRoutine(each));
    }

    /// Whether the plan is such a scan, without a subquery or volatile function in its conditions.
    static boolean isStable(PlanNode node) {
        return hasOnly(node, each -> !Exprs.containsSubquery(each) && !Exprs.isVolatile(each));
    }

    private static boolean hasOnly(PlanNode node, Predicate<Expr> isAllowed) {
        return switch (node) {
            case PlanNode.TableScan scan -> allows(isAllowed, scan.filter());
            case PlanNode.IndexScan scan ->
                    allows(isAllowed, scan.filter())
                            && scan.access().conditions().stream().allMatch(isAllowed);
            case PlanNode.Project project -> hasOnly(project.input(), isAllowed);
            default -> false;
        };
    }

    private static boolean allows(Predicate<Expr> isAllowed, @Nullable Scalar filter) {
        return filter == null || isAllowed.test(filter.expr());
    }
}
