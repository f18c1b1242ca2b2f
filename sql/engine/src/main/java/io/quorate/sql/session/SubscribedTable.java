package io.quorate.sql.session;

import io.quorate.sql.access.CodeRole;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.internal.replication.MigrationNames;
import java.util.List;

/// The facts about a local table that decide how a subscription writes it. If DDL changes one, the transaction begins again.
///
/// @param runsCode whether a write may fire a trigger, or check a constraint that sees other rows
/// @param isCaptured whether a replication slot may pass its changes on to a consumer that needs their order
/// @param root the oid of the table at the top of its partitions, or its own
public record SubscribedTable(
        long oid, long owner, boolean runsCode, boolean isCaptured, long root) {
    public static SubscribedTable of(TableDescriptor table, Schema schema) {
        List<TableDescriptor> members = Hierarchy.withPartitions(table, schema);
        return new SubscribedTable(
                table.oid(),
                CodeRole.of(table.oid(), schema),
                members.stream()
                        .anyMatch(each ->
                                checksByRoutine(each, schema)
                                        || each.triggers().stream()
                                                .anyMatch(SubscribedTable::fires)),
                schema.replication().isCapturing()
                        && members.stream()
                                .flatMap(each ->
                                        schema.replication().routesOf(each, schema).stream())
                                .anyMatch(route ->
                                        !route.publication()
                                                .name()
                                                .startsWith(MigrationNames.UNORDERED_PUBLICATION)),
                Hierarchy.lineage(table, schema).getLast().oid());
    }

    private static boolean checksByRoutine(TableDescriptor table, Schema schema) {
        return table.checks().stream()
                .flatMap(check -> Uses.of(check.expressionSql(), schema).stream())
                .anyMatch(use -> schema.routine(use.object()) != null);
    }

    private static boolean fires(TriggerDescriptor trigger) {
        return trigger.state() == TriggerDescriptor.State.ALWAYS
                || trigger.state() == TriggerDescriptor.State.REPLICA;
    }

    /// The table's descriptor. Throws 40001 unless the facts still hold.
    TableDescriptor in(Schema schema) {
        TableDescriptor table = schema.table(oid);
        if (table == null || !equals(of(table, schema))) {
            throw SchemaPin.schemaChanged();
        }
        return table;
    }
}
