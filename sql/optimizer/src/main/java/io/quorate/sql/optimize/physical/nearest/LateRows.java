package io.quorate.sql.optimize.physical.nearest;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.optimize.physical.operator.Accuracy;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.plan.PlanNode;
import java.util.List;

/// Sorts the rows that a vector scan returns out of order into the page that holds them.
public final class LateRows {
    private LateRows() {}

    /// Whether a plan has a vector scan whose rows it does not sort again.
    public static boolean occurIn(PlanNode plan) {
        return switch (plan) {
            case PlanNode.IndexScan scan -> scan.access().nearest() != null;
            case PlanNode.Sort _, PlanNode.PageSort _ -> false;
            default -> plan.inputs().stream().anyMatch(LateRows::occurIn);
        };
    }

    /// Adds a sort of the accuracy's page to a plan, if there is a page and it may hold late rows.
    public static PlanOutput sorted(
            PlanOutput rows, List<Order> order, Accuracy accuracy, PlanBuilder builder) {
        Accuracy.Page page = accuracy.page();
        if (page == null || !occurIn(rows.node())) {
            return rows;
        }
        return new PlanOutput(
                new PlanNode.PageSort(
                        builder.asIs(rows),
                        builder.compileAll(rows.mapAll(order.stream().map(Order::key).toList())),
                        order,
                        builder.compile(page.limit()),
                        builder.compileOptional(page.offset()),
                        rows.node().rows()),
                rows.columns());
    }
}
