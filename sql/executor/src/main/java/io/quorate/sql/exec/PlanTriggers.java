package io.quorate.sql.exec;

import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.List;

/// Which triggers the relations of a plan have.
///
/// @param exist whether there is any
/// @param likelyWrite whether one is an AFTER or INSTEAD OF trigger, which nearly always runs statements that write
public record PlanTriggers(boolean exist, boolean likelyWrite) {
    static PlanTriggers of(PhysicalPlan plan) {
        List<TriggerDescriptor> all = new ArrayList<>();
        plan.changedTables().forEach(table -> all.addAll(table.triggers()));
        addNamed(plan.root(), all);
        return new PlanTriggers(
                !all.isEmpty(), !all.stream().allMatch(TriggerDescriptor::isBefore));
    }

    /// Views and partitioned tables are not among the changed tables.
    private static void addNamed(PlanNode node, List<TriggerDescriptor> all) {
        switch (node) {
            case PlanNode.Insert insert -> all.addAll(insert.table().rows().table().triggers());
            case PlanNode.Update update -> all.addAll(update.table().rows().table().triggers());
            case PlanNode.Delete delete -> all.addAll(delete.table().rows().table().triggers());
            case PlanNode.Merge merge -> all.addAll(merge.table().rows().table().triggers());
            case PlanNode.With with ->
                    PhysicalPlan.partsOf(with).forEach(part -> addNamed(part, all));
            default -> {}
        }
    }
}
