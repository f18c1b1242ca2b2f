package io.quorate.sql.session.runner;

import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.exec.PlanLocks;
import io.quorate.sql.exec.constraint.CheckReplanner;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.runtime.OnDemandLocks;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.SchemaGuard;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.VisibleSchema;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Admits tables during a run, as [Admission] does before it: a partition with its first row, and the other table of a
/// foreign key with its first check or action.
final class RunLocks implements OnDemandLocks {
    private final ActiveTransaction active;
    private final SchemaGuard guard;
    private final SessionLocks locks;
    private final VisibleSchema visibleSchema;
    private final CheckReplanner.Planning planning;
    private final Schema schema;
    private final SchemaGuard.OwnDefinitions atStart;
    private final @Nullable CompiledPlan plan;
    private final boolean canRestart;
    private final Set<TableKeys> admittedMembers = new HashSet<>();

    /// A partitioned table stands for all its partitions.
    private final Set<Lock> admittedForKeys = new HashSet<>();

    /// The tables that replanned checks and actions may reach, by oid.
    private final Map<Long, TableDescriptor> replannedTables = new TreeMap<>();

    private @Nullable UnaryOperator<ConstraintChecks.Pending> replanning;

    /// The definitions that `replanning` goes by.
    private SchemaGuard.OwnDefinitions lastSeen;

    /// @param plan null for deferred checks
    /// @param canRestart see [RowStatement#canRestart]
    RunLocks(
            SessionTransaction transactions,
            CheckReplanner.Planning planning,
            Schema schema,
            @Nullable CompiledPlan plan,
            boolean canRestart) {
        active = transactions.active();
        guard = transactions.guard();
        locks = transactions.locks();
        visibleSchema = transactions.visibleSchema();
        this.planning = planning;
        this.schema = schema;
        atStart = guard.ownDefinitions();
        lastSeen = atStart;
        this.plan = plan;
        this.canRestart = canRestart;
    }

    @Override
    public void lock(PlanNode.Members members, int number) {
        TableKeys member =
                Check.present(members.tables().get(number), "the plan has the member").keys();
        if (!admittedMembers.contains(member)) {
            admit(
                    member.table(),
                    PlanLocks.ofMember(
                            Check.present(plan, "checks write no rows").physical(),
                            members,
                            number,
                            !canRestart),
                    member.reached());
            admittedMembers.add(member);
        }
    }

    @Override
    public void lock(ConstraintChecks.Pending check) {
        switch (check) {
            case ConstraintChecks.Referring row ->
                    lockForKey(
                            row.reference().referenced().table(),
                            row.reference()::tables,
                            TableLockMode.ROW_SHARE);
            case ConstraintChecks.Gone row -> {
                TableKeys referring = row.dependent().table().keys();
                lockForKey(referring.table(), referring::tables, PlanLocks.modeOf(row.action()));
            }
            case ConstraintChecks.Distinct _ -> {}
        }
    }

    @Override
    public @Nullable UnaryOperator<ConstraintChecks.Pending> replanning() {
        SchemaGuard.OwnDefinitions now = guard.ownDefinitions();
        if (!now.equals(lastSeen)) {
            replanning =
                    new CheckReplanner(visibleSchema.schema(), this::replan)::withNewPartitions;
        }
        lastSeen = now;
        return replanning;
    }

    @Override
    public boolean mayLackLockRecords() {
        return guard.isAheadOfSnapshot();
    }

    Collection<TableDescriptor> replannedTables() {
        return replannedTables.values();
    }

    private PlanNode.ChangedTable replan(long table, Schema changed) {
        PlanNode.ChangedTable planned = planning.constraintsOf(table, changed);
        planned.keys().reached().forEach(each -> replannedTables.put(each.oid(), each));
        // A partitioned table now stands for more partitions.
        admittedForKeys.clear();
        return planned;
    }

    private void lockForKey(
            TableDescriptor table, Supplier<List<TableDescriptor>> storing, TableLockMode mode) {
        Lock first = new Lock(table.oid(), mode);
        if (!canRestart || admittedForKeys.contains(first)) {
            return;
        }
        List<TableDescriptor> tables = new ArrayList<>();
        for (TableDescriptor each : storing.get()) {
            if (!replannedTables.isEmpty() && guard.isNewerThan(schema, each)) {
                throw outdated(each);
            }
            // The transaction already holds the partitions that the statement has created.
            if (schema.table(each.oid()) != null) {
                tables.add(each);
            }
        }
        List<Lock> wanted = new ArrayList<>(List.of(first));
        if (table.isPartitioned()) {
            tables.forEach(each -> wanted.add(new Lock(each.oid(), mode)));
        }
        long waits = locks.waits();
        admit(table, wanted, tables);
        Transaction running = active.current();
        if (locks.waits() != waits && running != null && running.isOptimistic()) {
            // Its check takes no row lock, and so would miss what the table's holder has committed.
            throw outdated(table);
        }
        admittedForKeys.add(first);
    }

    private void admit(TableDescriptor table, List<Lock> wanted, List<TableDescriptor> reached) {
        long waits = locks.waits();
        wanted.forEach(guard::lock);
        if ((guard.catchUpAfter(waits) && (plan == null || !guard.isCurrent(schema, plan, atStart)))
                || !guard.admitOnDemand(schema, reached)) {
            throw outdated(table);
        }
    }

    private QuorateException outdated(TableDescriptor table) {
        Restart reason = canRestart ? Restart.STALE_PLAN : Restart.STALE_PARTITION;
        return reason.error("table \"" + table.name() + "\" has changed while the statement ran");
    }
}
