package io.quorate.sql.exec.route;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.runtime.Evaluators;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import java.util.BitSet;
import java.util.Set;
import java.util.function.Predicate;

/// What the number in a statement's command tag depends on. That decides whether the tag may be sent
/// while a version that the transaction has locked is still pending.
///
/// A pending version never inserts or deletes its row, so the existence of a key is durable. A
/// statement that could compute a key from a pending value must not pass for one of the first two
/// kinds, since a later change by that key would reveal the value.
public enum CountBasis {
    /// The statement's text, and at most the existence of one key.
    KEYS,
    /// The rows that the statement finds at its snapshot.
    SNAPSHOT,
    /// Possibly the values of the rows that it locks.
    LOCKED_VALUES;

    /// The volatile functions whose calls no later statement can detect, and `nextval`, which
    /// never waits.
    private static final Set<String> HARMLESS_FUNCTIONS =
            Set.of(
                    "clock_timestamp",
                    "timeofday",
                    "gen_random_uuid",
                    "uuidv4",
                    "uuidv7",
                    "nextval");

    /// @param runsRoutines whether it can run a trigger, or a routine that is not immutable
    public static CountBasis of(PhysicalPlan plan, Evaluators evaluators, boolean runsRoutines) {
        // A pending value could choose the arguments of an effect, or whether it happens.
        boolean seesRows =
                !(plan.root() instanceof PlanNode.Insert plain && plain.conflict() == null);
        if (runsRoutines
                || plan.returnsRows()
                || (seesRows && evaluators.calls(CountBasis::mayHaveEffect))) {
            return LOCKED_VALUES;
        }
        return switch (plan.root()) {
            case PlanNode.Insert insert when isOfValues(plan, insert) -> KEYS;
            case PlanNode.Update update when !changesKey(update.table(), update.positions()) ->
                    SingleRequest.isOneKey(update.input()) ? KEYS : SNAPSHOT;
            // A second run could delete as many rows as the first, but other ones.
            case PlanNode.Delete delete
                    when delete.input() instanceof PlanNode.IndexScan scan
                            && scan.access().isSingleLookup()
                            && !isReferredTo(delete.table()) ->
                    SingleRequest.isOneKey(scan) ? KEYS : SNAPSHOT;
            default -> LOCKED_VALUES;
        };
    }

    private static boolean mayHaveEffect(Callee callee) {
        return callee.volatility() == Volatility.VOLATILE
                && !HARMLESS_FUNCTIONS.contains(callee.name());
    }

    /// Whether an INSERT reads no table, and inserts or updates one row for each that it is given.
    private static boolean isOfValues(PhysicalPlan plan, PlanNode.Insert insert) {
        PlanNode.OnConflict conflict = insert.conflict();
        return plan.access().scanned().isEmpty()
                && !plan.access().readsSystemViews()
                && (conflict == null
                        || (conflict.updates()
                                && conflict.filter() == null
                                && !changesKey(insert.table(), conflict.positions())));
    }

    /// Whether a deletion can reach other rows, which it finds by their values.
    private static boolean isReferredTo(PlanNode.ChangedTable table) {
        return table.stored().stream().anyMatch(stored -> !stored.keys().dependents().isEmpty());
    }

    /// Whether assigning columns can change a primary key, a unique key that a foreign key could pass
    /// on to one, or the partition in which a key is found.
    private static boolean changesKey(PlanNode.ChangedTable table, int[] positions) {
        Predicate<ColumnDescriptor> isAssigned = SingleRequest.isAssigned(table, positions);
        BitSet inRoot = SingleRequest.changedPositions(table, isAssigned);
        PlanNode.Members members = table.members();
        if (members != null
                && members.keys().stream()
                        .anyMatch(key -> Exprs.slots(key.expr()).intersects(inRoot))) {
            return true;
        }
        for (PlanNode.ChangedTable stored : table.stored()) {
            BitSet changed = SingleRequest.changedPositions(stored, isAssigned);
            for (IndexDescriptor index : stored.rows().table().indexes()) {
                if ((index.primary() || (index.isDistinct() && !index.isPartial()))
                        && SingleRequest.isKeyAmong(stored, index, changed::get)) {
                    return true;
                }
            }
        }
        return false;
    }
}
