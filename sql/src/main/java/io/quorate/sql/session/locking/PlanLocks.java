package io.quorate.sql.session.locking;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.ForeignKeyDescriptor.Action;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.PlanNode.ChangedTable;
import io.quorate.sql.plan.PlanNode.MergeAction;
import io.quorate.sql.plan.TableKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The table locks of a statement with a plan, in PostgreSQL's modes. Those for foreign keys are taken up front, for
/// every check or action that the statement could cause. A partition that rows may be routed to is locked with its first.
public final class PlanLocks {
    private final Locker locker;
    private final List<TableDescriptor> written = new ArrayList<>(2);

    /// The actions followed so far; foreign keys may form cycles.
    private final List<Followed> followed = new ArrayList<>(0);

    private record Followed(long key, boolean isDelete) {}

    private boolean isRefused;

    /// The one on-demand member to lock; null for the locks that are taken up front.
    private final @Nullable Routed routed;

    private boolean leavesMembers;

    private record Routed(PlanNode.Members members, int number) {}

    private interface Locker {
        /// False if the lock is refused.
        boolean lock(long table, TableLockMode mode);
    }

    private PlanLocks(Locker locker, @Nullable Routed routed) {
        this.routed = routed;
        this.locker = locker;
    }

    private static Locker waiting(SessionLocks locks) {
        return (table, mode) -> {
            locks.lock(LockTag.relation(table), mode, SessionLocks.Scope.TRANSACTION);
            return true;
        };
    }

    /// Takes them, before the statement's snapshot. False if it may have waited, so that the plan may be outdated.
    public static boolean take(PhysicalPlan plan, SessionLocks locks) {
        long waits = locks.waits();
        new PlanLocks(waiting(locks), null).takeAll(plan);
        return locks.waits() == waits;
    }

    /// Takes those that a running statement needs for one of its on-demand members.
    public static void take(
            PhysicalPlan plan, PlanNode.Members members, int number, SessionLocks locks) {
        new PlanLocks(waiting(locks), new Routed(members, number)).changes(plan.root());
    }

    /// Takes them unless that means waiting for another session, or only the run can tell which. After false the caller
    /// releases those that were taken.
    public static boolean tryTake(PhysicalPlan plan, SessionLocks locks) {
        return new PlanLocks((table, mode) -> tryLock(table, mode, locks), null).takeAll(plan);
    }

    /// The same for the statements that a forwarded statement is expected to run.
    public static boolean tryTake(NestedTables nested, SessionLocks locks) {
        for (NestedTables.Lock lock : nested.locks()) {
            if (!tryLock(lock.table(), lock.mode(), locks)) {
                return false;
            }
        }
        return !nested.locksOnDemand();
    }

    private static boolean tryLock(long table, TableLockMode mode, SessionLocks locks) {
        return locks.tryLock(LockTag.relation(table), mode, SessionLocks.Scope.TRANSACTION);
    }

    /// Names those that are taken up front. False if a run may take more.
    static boolean list(PhysicalPlan plan, BiConsumer<Long, TableLockMode> sink) {
        return new PlanLocks(
                        (table, mode) -> {
                            sink.accept(table, mode);
                            return true;
                        },
                        null)
                .takeAll(plan);
    }

    private boolean takeAll(PhysicalPlan plan) {
        changes(plan.root());
        for (TableDescriptor table : plan.access().locked()) {
            lock(table, TableLockMode.ROW_SHARE);
        }
        for (TableDescriptor table : plan.access().scanned()) {
            if (!has(written, table) && !has(plan.access().locked(), table)) {
                lock(table, TableLockMode.READ);
            }
        }
        return !isRefused && !leavesMembers;
    }

    private void changes(PlanNode node) {
        switch (node) {
            case PlanNode.Insert insert -> {
                inserts(insert.table());
                if (insert.conflict() != null) {
                    updates(insert.table(), insert.conflict().positions());
                }
            }
            case PlanNode.Update update -> updates(update.table(), update.positions());
            case PlanNode.Delete delete -> deletes(delete.table());
            case PlanNode.Merge merge ->
                    merge.branches().forEach(branch -> merges(merge.table(), branch.action()));
            case PlanNode.With with -> {
                changes(with.body());
                with.tables().forEach(table -> changes(table.plan()));
            }
            default -> {}
        }
    }

    private void merges(ChangedTable table, MergeAction action) {
        switch (action) {
            case MergeAction.Insert _ -> inserts(table);
            case MergeAction.Update update -> updates(table, update.positions());
            case MergeAction.Delete _ -> deletes(table);
            case MergeAction.Nothing _ -> {
                writes(table);
                membersOf(table).values().forEach(this::writes);
            }
        }
    }

    private void inserts(ChangedTable table) {
        writes(table);
        membersOf(table).values().forEach(this::inserts);
        for (TableKeys.Reference reference : table.keys().references()) {
            refers(reference);
        }
    }

    private void updates(ChangedTable table, int[] assigned) {
        writes(table);
        PlanNode.Members members = table.members();
        if (members != null) {
            boolean moves = members.tree().movesRowsBy(assigned);
            membersOf(table)
                    .forEach((number, member) -> {
                        updates(
                                member,
                                Arrays.stream(assigned)
                                        .map(members.tree().members().get(number).slots()::indexOf)
                                        .toArray());
                        if (moves) {
                            deletes(member);
                            inserts(member);
                        }
                    });
        }
        // A generated column may change with any other, and a trigger may set any.
        int[] changed =
                table.generated().isEmpty() && !table.rows().table().rewritesUpdates()
                        ? assigned
                        : null;
        for (TableKeys.Reference reference : table.keys().references()) {
            if (overlap(changed, reference.positions())) {
                refers(reference);
            }
        }
        for (TableKeys.Dependent dependent : table.keys().dependents()) {
            if (overlap(changed, dependent.referenced())) {
                follow(dependent, dependent.key().onUpdate(), false);
            }
        }
    }

    /// Those to lock now, by number.
    @SuppressWarnings("ReferenceEquality") // Each change of a statement has its own.
    private Map<Integer, ChangedTable> membersOf(ChangedTable table) {
        PlanNode.Members members = table.members();
        if (members == null) {
            return Map.of();
        }
        if (routed != null && routed.members() == members) {
            return Map.of(
                    routed.number(),
                    Check.present(
                            members.tables().get(routed.number()), "the plan has the member"));
        }
        if (members.onDemand().isEmpty()) {
            return members.tables();
        }
        leavesMembers = true;
        Map<Integer, ChangedTable> expected = new TreeMap<>(members.tables());
        expected.keySet().removeAll(members.onDemand());
        return expected;
    }

    private void refers(TableKeys.Reference reference) {
        if (reference.partitions() == null) {
            lock(reference.referenced().table(), TableLockMode.ROW_SHARE);
        } else {
            reference.tables().forEach(partition -> lock(partition, TableLockMode.ROW_SHARE));
        }
    }

    private void deletes(ChangedTable table) {
        writes(table);
        membersOf(table).values().forEach(this::deletes);
        for (TableKeys.Dependent dependent : table.keys().dependents()) {
            follow(dependent, dependent.key().onDelete(), true);
        }
    }

    private void follow(TableKeys.Dependent dependent, Action action, boolean isDelete) {
        Followed step = new Followed(dependent.key().oid(), isDelete);
        if (followed.contains(step)) {
            return;
        }
        followed.add(step);
        if (action == Action.NO_ACTION || action == Action.RESTRICT) {
            dependent
                    .table()
                    .keys()
                    .tables()
                    .forEach(table -> lock(table, TableLockMode.ROW_SHARE));
        } else if (action == Action.CASCADE && isDelete) {
            deletes(dependent.table());
        } else {
            updates(dependent.table(), dependent.positions());
        }
    }

    private void writes(ChangedTable table) {
        written.add(table.keys().table());
        lock(table.keys().table(), TableLockMode.ROW_EXCLUSIVE);
    }

    private void lock(TableDescriptor table, TableLockMode mode) {
        isRefused = isRefused || !locker.lock(table.oid(), mode);
    }

    /// @param changed null for all columns
    private static boolean overlap(int @Nullable [] changed, int[] columns) {
        return changed == null
                || Arrays.stream(changed)
                        .anyMatch(each -> Arrays.stream(columns).anyMatch(other -> other == each));
    }

    private static boolean has(List<TableDescriptor> tables, TableDescriptor wanted) {
        for (TableDescriptor table : tables) {
            if (table.oid() == wanted.oid()) {
                return true;
            }
        }
        return false;
    }
}
