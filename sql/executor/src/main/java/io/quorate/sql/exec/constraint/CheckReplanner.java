package io.quorate.sql.exec.constraint;

import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor.Action;
import io.quorate.sql.exec.constraint.ConstraintChecks.Distinct;
import io.quorate.sql.exec.constraint.ConstraintChecks.Gone;
import io.quorate.sql.exec.constraint.ConstraintChecks.Pending;
import io.quorate.sql.exec.constraint.ConstraintChecks.Referring;
import io.quorate.sql.plan.PlanNode.ChangedTable;
import io.quorate.sql.plan.ReferencedPartitions;
import io.quorate.sql.plan.TableKeys;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Carries pending checks of foreign keys over to a changed schema that still has their constraints. A check's own table
/// keeps its row keys, because statements that would move them are refused while it is pending.
public final class CheckReplanner {
    /// Plans the constraints of a table.
    public interface Planning {
        ChangedTable constraintsOf(long table, Schema schema);
    }

    private final Schema schema;
    private final Planning planning;

    // These are looked up by key only.
    private final Map<Long, ChangedTable> planned = new HashMap<>();
    private final IdentityHashMap<TableDescriptor, Boolean> outdated = new IdentityHashMap<>();
    private final IdentityHashMap<ReferencedPartitions, Boolean> changed = new IdentityHashMap<>();
    private final IdentityHashMap<ChangedTable, Boolean> grown = new IdentityHashMap<>();
    private final IdentityHashMap<ChangedTable, Set<Long>> detached = new IdentityHashMap<>();

    public CheckReplanner(Schema schema, Planning planning) {
        this.schema = schema;
        this.planning = planning;
    }

    boolean isOutdated(Pending check) {
        return switch (check) {
            case Referring each ->
                    isOutdated(each.reference().referenced().table())
                            || haveChanged(each.reference().partitions());
            case Gone each ->
                    isOutdated(each.dependent().table().rows().table())
                            || each.dependent().table().keys().tables().stream()
                                    .anyMatch(this::isOutdated)
                            || !detachedKeys(each).isEmpty();
            case Distinct _ -> false;
        };
    }

    private boolean isOutdated(TableDescriptor table) {
        return outdated.computeIfAbsent(table, old -> !old.equals(schema.table(old.oid())));
    }

    private boolean haveChanged(@Nullable ReferencedPartitions partitions) {
        return partitions != null
                && changed.computeIfAbsent(partitions, old -> !old.isCurrent(schema));
    }

    public Pending current(Pending check) {
        return isOutdated(check) ? replanned(check) : check;
    }

    /// The check of a running statement, extended to the partitions that its triggers have added to the key's other table.
    public Pending withNewPartitions(Pending check) {
        boolean hasNewPartitions =
                switch (check) {
                    case Referring each -> haveChanged(each.reference().partitions());
                    case Gone each ->
                            grown.computeIfAbsent(each.dependent().table(), this::hasNewLeaves);
                    case Distinct _ -> false;
                };
        return hasNewPartitions && schema.tableWithPart(check.constraintOid()) != null
                ? replanned(check)
                : check;
    }

    private boolean hasNewLeaves(ChangedTable referring) {
        TableDescriptor root = schema.table(referring.rows().table().oid());
        if (root == null || !root.isPartitioned()) {
            return false;
        }
        Set<Long> known =
                referring.keys().tables().stream()
                        .map(TableDescriptor::oid)
                        .collect(Collectors.toSet());
        return Hierarchy.tree(root, schema).stream()
                .anyMatch(each -> !each.isPartitioned() && !known.contains(each.oid()));
    }

    private Pending replanned(Pending check) {
        TableDescriptor before = check.table().rows().table();
        ChangedTable table =
                planned.computeIfAbsent(before.oid(), oid -> planning.constraintsOf(oid, schema));
        TableDescriptor after = table.rows().table();
        return switch (check) {
            case Referring each ->
                    new Referring(
                            table,
                            reference(table, each.constraintOid()),
                            each.rowKey(),
                            moved(each.row(), before, after));
            case Gone each ->
                    new Gone(
                            table,
                            dependent(table, rootOf(each.constraintOid())),
                            moved(each.oldRow(), before, after),
                            each.newRow() == null ? null : moved(each.newRow(), before, after));
            case Distinct each -> each;
        };
    }

    /// The same check for the referring partitions that have been detached, which [#current] no longer searches.
    List<Gone> ofDetached(Gone check) {
        Set<Long> keys = detachedKeys(check);
        if (keys.isEmpty()) {
            return List.of();
        }
        Gone current = (Gone) current(check);
        return current.table().keys().dependents().stream()
                .filter(each -> keys.contains(each.key().oid()))
                .filter(each -> each.index().oid() == current.dependent().index().oid())
                .map(each -> new Gone(current.table(), each, current.oldRow(), current.newRow()))
                .filter(each -> each.action() == Action.NO_ACTION)
                .filter(each -> each.deferral() == current.deferral())
                .toList();
    }

    /// The oids of the foreign keys that now cover the partitions which have left the referring table.
    private Set<Long> detachedKeys(Gone check) {
        ChangedTable referring = check.dependent().table();
        return referring.rows().table().isPartitioned()
                ? detached.computeIfAbsent(referring, this::findDetachedKeys)
                : Set.of();
    }

    private Set<Long> findDetachedKeys(ChangedTable referring) {
        long root = referring.rows().table().oid();
        Set<Long> keys = new HashSet<>();
        for (TableDescriptor before : referring.keys().tables()) {
            TableDescriptor after = schema.table(before.oid());
            if (after != null
                    && Hierarchy.lineage(after, schema).stream()
                            .noneMatch(each -> each.oid() == root)) {
                before.foreignKeys().forEach(key -> keys.add(rootOf(key.oid())));
            }
        }
        return keys;
    }

    /// A partition's copy of a foreign key is checked through the topmost key that it derives from.
    private long rootOf(long key) {
        TableDescriptor table = schema.tableWithPart(key);
        long origin = table == null ? 0 : table.inheritance().originOf(key);
        return origin == 0 ? key : rootOf(origin);
    }

    static TableKeys.Reference reference(ChangedTable table, long constraint) {
        return table.keys().references().stream()
                .filter(each -> each.key().oid() == constraint)
                .findFirst()
                .orElseThrow();
    }

    static TableKeys.Dependent dependent(ChangedTable table, long constraint) {
        return table.keys().dependents().stream()
                .filter(each -> each.key().oid() == constraint)
                .findFirst()
                .orElseThrow();
    }

    /// The row with its values at their new positions. A cascade or an index on an expression may drop or add columns.
    private static @Nullable Object[] moved(
            @Nullable Object[] row, TableDescriptor before, TableDescriptor after) {
        @Nullable Object[] values = new Object[after.columns().size()];
        for (int i = 0; i < values.length; i++) {
            int position = before.positionOf(after.columns().get(i).id());
            values[i] = position < 0 ? null : row[position];
        }
        return values;
    }
}
