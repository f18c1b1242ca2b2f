package io.quorate.sql.ddl.trigger;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.print.AstPrinter;
import java.util.List;
import java.util.function.BiConsumer;

/// Each partition has a clone of every row trigger of its parent. The caller has taken the partitions over.
public final class TriggerClones {
    private final CatalogSession session;
    private final TriggerStore store;

    public TriggerClones(CatalogSession session) {
        this.session = session;
        store = new TriggerStore(session);
    }

    /// A table becomes a partition.
    public void attach(TableDescriptor parent, TableDescriptor partition) {
        refuseTransitionTables(partition, "a partition", "on partitions");
        for (TriggerDescriptor trigger : parent.triggers()) {
            if (trigger.isForEachRow()) {
                give(trigger, parent, store.current(partition), false);
            }
        }
    }

    /// A table becomes an inheritor.
    public static void inherit(TableDescriptor child) {
        refuseTransitionTables(child, "an inheritance child", "in inheritance hierarchies");
    }

    private static void refuseTransitionTables(TableDescriptor table, String role, String place) {
        for (TriggerDescriptor trigger : table.triggers()) {
            if (trigger.isForEachRow() && trigger.hasTransitionTables()) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "trigger \"%s\" prevents table \"%s\" from becoming %s"
                                        .formatted(trigger.name(), table.name(), role))
                        .withDetail(
                                "ROW triggers with transition tables are not supported "
                                        + place
                                        + ".");
            }
        }
    }

    /// A table is no partition any more.
    public void detach(TableDescriptor partition) {
        for (TriggerDescriptor trigger : partition.triggers()) {
            if (trigger.isClone()) {
                remove(partition, trigger);
            }
        }
    }

    /// Gives the partitions of a table its new row trigger.
    ///
    /// @param replaces whether it takes the place of their triggers of the same name
    void handDown(TriggerDescriptor trigger, TableDescriptor table, boolean replaces) {
        for (TableDescriptor partition : partitionsOf(table)) {
            give(trigger, table, partition, replaces);
        }
    }

    private void give(
            TriggerDescriptor trigger,
            TableDescriptor parent,
            TableDescriptor partition,
            boolean replaces) {
        Cancellation.step();
        TriggerDescriptor old = partition.trigger(trigger.name());
        if (old != null) {
            TriggerRules.requireReplaceable(old, partition, replaces, true);
        }
        String condition = trigger.expressionSql();
        TriggerDescriptor clone =
                trigger.cloned(
                        old == null ? session.changes().newId() : old.oid(),
                        trigger.columnIds().stream()
                                .map(id -> Hierarchy.columnIn(partition, parent, id).id())
                                .toList(),
                        condition == null ? null : rebound(condition, parent, partition));
        store.put(partition, clone);
        handDown(clone, store.current(partition), replaces);
    }

    /// A stored condition names the fields of its own table's row type.
    private String rebound(String condition, TableDescriptor parent, TableDescriptor partition) {
        DefinitionBinder definitions = session.definitions();
        String text =
                AstPrinter.definition(
                        definitions.deparseTriggerCondition(condition, parent), false);
        return definitions.triggerCondition(Parser.parseExpression(text), partition);
    }

    /// Removes a trigger and its clones.
    void remove(TableDescriptor table, TriggerDescriptor trigger) {
        withClones(table, trigger, (each, clone) -> store.removeIfThere(each.oid(), clone));
    }

    /// Visits a trigger and then its clones at all levels.
    void withClones(
            TableDescriptor table,
            TriggerDescriptor trigger,
            BiConsumer<TableDescriptor, TriggerDescriptor> action) {
        action.accept(table, trigger);
        for (TableDescriptor partition : partitionsOf(table)) {
            for (TriggerDescriptor clone : partition.triggers()) {
                if (clone.origin() == trigger.oid()) {
                    withClones(partition, clone, action);
                }
            }
        }
    }

    private List<TableDescriptor> partitionsOf(TableDescriptor table) {
        return table.isPartitioned() ? session.changes().known().childrenOf(table) : List.of();
    }
}
