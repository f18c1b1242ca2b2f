package io.quorate.sql.exec.expression;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.plan.PlanNode;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;

/// Finds, from the root down, the nodes whose rows are certain to be read once the first is. FOR UPDATE may lock those
/// ahead.
final class Demands {
    enum Demand {
        ALL,
        /// As many as a LIMIT announces through [io.quorate.sql.exec.runtime.Operator#expect].
        EXPECTED,
        UNKNOWN
    }

    /// The common tables that some scan may read only in part.
    private final Set<Integer> partlyRead = new HashSet<>();

    /// Visits the parts of a node with their demands; a common table after all its readers.
    void forEachPart(PlanNode node, Demand demand, BiConsumer<PlanNode, Demand> visitor) {
        if (node instanceof PlanNode.CommonScan scan && demand != Demand.ALL) {
            partlyRead.add(scan.id());
        }
        for (PlanNode input : node.inputs()) {
            visitor.accept(input, ofInputs(node, demand));
        }
        if (node instanceof PlanNode.With with) {
            for (PlanNode.CommonPlan table : with.tables().reversed()) {
                visitor.accept(
                        table.plan(),
                        partlyRead.contains(table.id()) ? Demand.UNKNOWN : Demand.ALL);
            }
        }
    }

    static Demand of(Expr.Subquery subquery) {
        return switch (subquery.kind()) {
            case ARRAY, ANY, ALL -> Demand.ALL;
            case SCALAR, EXISTS -> Demand.UNKNOWN;
        };
    }

    private static Demand ofInputs(PlanNode node, Demand demand) {
        return switch (node) {
            case PlanNode.Project project ->
                    project.expressions().stream().anyMatch(each -> Exprs.isVolatile(each.expr()))
                            ? Demand.UNKNOWN
                            : demand;
            case PlanNode.Filter filter ->
                    Exprs.isVolatile(filter.condition().expr()) ? Demand.UNKNOWN : demand;
            case PlanNode.PageSort _ -> demand;
            case PlanNode.Limit _ -> demand == Demand.ALL ? Demand.EXPECTED : Demand.UNKNOWN;
            case PlanNode.Sort _,
                    PlanNode.TopRows _,
                    PlanNode.Aggregate _,
                    PlanNode.Update _,
                    PlanNode.Delete _ ->
                    Demand.ALL;
            case PlanNode.With _,
                    PlanNode.HashJoin _,
                    PlanNode.LookupJoin _,
                    PlanNode.BatchedJoin _,
                    PlanNode.Distinct _ ->
                    demand == Demand.ALL ? Demand.ALL : Demand.UNKNOWN;
            default -> Demand.UNKNOWN;
        };
    }
}
