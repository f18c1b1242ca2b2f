package io.quorate.sql.exec.route;

import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.IndexRecords;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Recognizes changes that need one request to a region in a READ COMMITTED transaction that locks rows: the lock of one row by its
/// primary key, with no unique value or foreign key to check. That request costs less CPU time than forwarding the statement.
public final class SingleRequest {
    private SingleRequest() {}

    /// @param plan has no triggers
    public static boolean suffices(PhysicalPlan plan) {
        return switch (plan.root()) {
            case PlanNode.Update update -> {
                BitSet changed = new BitSet();
                Arrays.stream(update.positions()).forEach(changed::set);
                update.table().generated().forEach(column -> changed.set(column.position()));
                yield isOneKey(update.input())
                        && readNothing(update.values())
                        && readNothing(update.returning())
                        && !isKeyAmong(
                                update.table(),
                                update.table().rows().table().primary(),
                                changed::get)
                        && !probesIndex(update)
                        && !checksUnique(update.table(), changed::get)
                        && !checksParent(update.table(), changed::get);
            }
            case PlanNode.Delete delete ->
                    isOneKey(delete.input())
                            && readNothing(delete.returning())
                            && delete.table().keys().dependents().isEmpty()
                            && !probesIndex(delete.table(), _ -> true)
                            && !checksUnique(delete.table(), _ -> true);
            case PlanNode.Insert insert ->
                    isPlainInsert(plan)
                            && insert.input().rows() <= 1
                            && !checksUnique(insert.table(), _ -> true)
                            && hasOnlyReferenceParents(insert.table());
            default -> false;
        };
    }

    /// Whether it is an INSERT that reads no row, except by locking its own keys and those that it refers to.
    ///
    /// @param plan has no triggers
    public static boolean isPlainInsert(PhysicalPlan plan) {
        return plan.root() instanceof PlanNode.Insert insert
                && insert.conflict() == null
                && plan.access().scanned().isEmpty()
                && !plan.access().readsSystemViews()
                && insert.table().stored().stream().noneMatch(SingleRequest::searchesForConflicts);
    }

    private static boolean searchesForConflicts(PlanNode.ChangedTable stored) {
        return stored.rows().table().indexes().stream()
                .anyMatch(index ->
                        (index.isDistinct() && !index.unique())
                                || index.isExclusion()
                                || stored.hasOutdatedKeys(index));
    }

    static boolean isOneKey(PlanNode input) {
        return input instanceof PlanNode.IndexScan scan
                && scan.access().index().primary()
                && scan.access().isSingleLookup()
                && scan.filter() == null
                && readNothing(scan.access().operands().toList());
    }

    private static boolean readNothing(@Nullable List<Scalar> scalars) {
        return scalars == null
                || scalars.stream()
                        .allMatch(each ->
                                each.subplans().isEmpty() && !Exprs.callsRoutine(each.expr()));
    }

    private static boolean probesIndex(PlanNode.Update update) {
        return probesIndex(update.table(), isAssigned(update.table(), update.positions()));
    }

    /// Recognizes assigned columns by name, since a partition or inheritor may have another order.
    static Predicate<ColumnDescriptor> isAssigned(PlanNode.ChangedTable changed, int[] positions) {
        List<ColumnDescriptor> columns = changed.rows().table().columns();
        List<String> names =
                Arrays.stream(positions).mapToObj(at -> columns.get(at).name()).toList();
        return column -> names.contains(column.name());
    }

    /// Returns the positions of a table's chosen columns, and of those generated from them.
    static BitSet changedPositions(
            PlanNode.ChangedTable changed, Predicate<ColumnDescriptor> isChosen) {
        List<ColumnDescriptor> columns = changed.rows().table().columns();
        BitSet positions = new BitSet();
        for (int at = 0; at < columns.size(); at++) {
            positions.set(at, isChosen.test(columns.get(at)));
        }
        for (PlanNode.GeneratedColumn column : changed.generated()) {
            if (column.inputs().stream().anyMatch(positions::get)) {
                positions.set(column.position());
            }
        }
        return positions;
    }

    /// Whether a change of the chosen columns reads what a [computed][IndexRecords] index holds for
    /// the row.
    private static boolean probesIndex(
            PlanNode.ChangedTable changed, Predicate<ColumnDescriptor> isChosen) {
        for (PlanNode.ChangedTable stored : changed.stored()) {
            TableDescriptor table = stored.rows().table();
            BitSet positions = changedPositions(stored, isChosen);
            for (IndexDescriptor index : table.secondary()) {
                if (IndexRecords.isComputed(table, index)
                        && (IndexRecords.isRecorded(index)
                                || IndexRecords.isEntryItsRecord(table, index))
                        && positions.stream()
                                .anyMatch(at -> index.isAbout(table.columns().get(at).id()))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean checksUnique(PlanNode.ChangedTable changed, IntPredicate positions) {
        for (PlanNode.ChangedTable stored : changed.stored()) {
            for (IndexDescriptor index : stored.rows().table().secondary()) {
                if ((index.isDistinct() || index.isExclusion())
                        && (index.isPartial() || isKeyAmong(stored, index, positions))) {
                    return true;
                }
            }
        }
        return false;
    }

    static boolean isKeyAmong(
            PlanNode.ChangedTable changed, IndexDescriptor index, IntPredicate positions) {
        TableDescriptor table = changed.rows().table();
        return Arrays.stream(table.positionsOf(index)).anyMatch(positions);
    }

    /// The node checks those by itself, at a snapshot that an INSERT need not draw.
    private static boolean hasOnlyReferenceParents(PlanNode.ChangedTable changed) {
        return changed.stored().stream()
                .flatMap(stored -> stored.keys().references().stream())
                .allMatch(reference -> reference.referenced().table().isReference());
    }

    private static boolean checksParent(PlanNode.ChangedTable changed, IntPredicate positions) {
        return changed.stored().stream()
                .flatMap(stored -> stored.keys().references().stream())
                .anyMatch(reference -> Arrays.stream(reference.positions()).anyMatch(positions));
    }
}
