package io.quorate.sql.optimize;

import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import java.util.List;

/// What plans of one statement are expected to cost beside each other. The unit is a row read in the order
/// of its table.
final class PlanCost {
    /// Making a plan costs as much as reading so many rows, for each table and once more.
    private static final double MAKING = 25;

    /// Beginning to read costs as much as this.
    private static final double BEGINNING = 50;

    private final Statistics statistics;

    PlanCost(Statistics statistics) {
        this.statistics = statistics;
    }

    double ofRunning(PhysicalPlan plan) {
        return of(plan.root());
    }

    /// Of a subquery, for some arguments.
    double ofRun(PlanNode subquery) {
        return BEGINNING + of(subquery);
    }

    double ofMaking(PhysicalPlan plan) {
        return MAKING * (tables(plan.root()) + 1);
    }

    private static int tables(PlanNode node) {
        int own =
                switch (node) {
                    case PlanNode.TableScan _, PlanNode.IndexScan _, PlanNode.LookupJoin _ -> 1;
                    default -> 0;
                };
        return own + PhysicalPlan.partsOf(node).stream().mapToInt(PlanCost::tables).sum();
    }

    double of(PlanNode node) {
        List<PlanNode> parts = PhysicalPlan.partsOf(node);
        return parts.stream().mapToDouble(this::of).sum()
                + switch (node) {
                    case PlanNode.TableScan scan -> statistics.rows(scan.table().table());
                    case PlanNode.IndexScan scan -> ofIndex(scan);
                    case PlanNode.LookupJoin join ->
                            join.input().rows() * AccessPaths.LOOKUP_COST + join.rows();
                    case PlanNode.NestedLoop join -> join.left().rows() * join.right().rows();
                    case PlanNode.LateralJoin join ->
                            Math.max(0, join.left().rows() - 1) * of(join.right());
                    default -> parts.stream().mapToDouble(PlanNode::rows).sum();
                };
    }

    private double ofIndex(PlanNode.IndexScan scan) {
        TableDescriptor table = scan.table().table();
        IndexAccess access = scan.access();
        double rows =
                access.isPoint()
                        ? 1
                        : statistics.rows(table)
                                * new Selectivity(KnownColumns.of(table, 0))
                                        .of(Exprs.and(access.conditions()))
                                * (access.index().isPartial() ? Selectivity.EQUAL : 1);
        return AccessPaths.costOf(access.index(), scan.isIndexOnly(), Math.max(1, rows));
    }
}
