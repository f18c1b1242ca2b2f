package io.quorate.sql.exec;

import io.quorate.common.check.Check;
import io.quorate.sql.access.RequiredPrivileges;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor.Action;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.PlanNode.ChangedTable;
import io.quorate.sql.plan.PlanNode.MergeAction;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The table locks of a statement with a plan, in PostgreSQL's modes. Immutable.
///
/// @param named the locks on the tables and views that it names, in the order in which PostgreSQL takes them
/// @param implied those on the partitions and inheritors that it is known to use
/// @param ofForeignKeys those for every check or action that it could cause. Most runs take them on demand
/// @param sequences the arguments of the `nextval` calls that compute the new values of existing rows
/// @param views the oids of the views among `named`
/// @param routers the oids of the partitioned tables through which it may route rows
/// @param hasOnDemandMembers whether only its rows tell which partitions it needs
public record PlanLocks(
        List<Lock> named,
        List<Lock> implied,
        List<Lock> ofForeignKeys,
        List<Expr> sequences,
        List<Long> views,
        List<Long> routers,
        boolean hasOnDemandMembers) {

    static PlanLocks of(PhysicalPlan plan, RequiredPrivileges privileges) {
        Collector found = new Collector(null);
        found.changes(plan.root());
        boolean changesRows = !found.own.isEmpty();
        plan.access().locked().forEach(table -> found.lock(table, TableLockMode.ROW_SHARE));
        for (TableDescriptor table : plan.access().scanned()) {
            if (!changesRows
                    || !table.isPartitioned()
                    || (!found.branches.contains(table.oid())
                            && isNamedOrBelow(table, plan, privileges))) {
                found.reads(table.oid());
            }
        }

        List<Lock> named = new ArrayList<>();
        List<Long> views = new ArrayList<>();
        for (RequiredPrivileges.Named relation : privileges.named()) {
            long oid = relation.oid();
            if (relation.isView()) {
                views.add(oid);
                if (privileges.needsWriteAccessTo(oid)) {
                    found.own.add(
                            new Lock(
                                    oid,
                                    changesRows
                                            ? TableLockMode.ROW_EXCLUSIVE
                                            : TableLockMode.ROW_SHARE));
                }
                found.reads(oid);
            }
            for (TableLockMode mode :
                    List.of(
                            TableLockMode.ROW_EXCLUSIVE,
                            TableLockMode.ROW_SHARE,
                            TableLockMode.READ)) {
                Lock lock = new Lock(oid, mode);
                if (found.own.remove(lock)) {
                    named.add(lock);
                }
            }
        }
        return new PlanLocks(
                List.copyOf(named),
                List.copyOf(found.own),
                List.copyOf(found.ofForeignKeys),
                List.copyOf(found.sequences),
                List.copyOf(views),
                plan.access().scanned().stream()
                        .map(TableDescriptor::oid)
                        .filter(found.branches::contains)
                        .toList(),
                found.leavesMembers);
    }

    /// Whether the statement names a partitioned table or one of its ancestors. A plan also lists as scanned those that only route
    /// its rows or foreign key checks, and these are locked on demand.
    private static boolean isNamedOrBelow(
            TableDescriptor table, PhysicalPlan plan, RequiredPrivileges privileges) {
        return privileges.named().contains(new RequiredPrivileges.Named(table.oid(), false))
                || plan.access().scanned().stream()
                        .anyMatch(parent ->
                                table.inheritance().parents().contains(parent.oid())
                                        && isNamedOrBelow(parent, plan, privileges));
    }

    /// The locks of a statement that is bound but not planned: those on the tables and views that it names.
    public static List<Lock> ofNames(BoundStatement statement, RequiredPrivileges privileges) {
        TableLockMode writing =
                statement instanceof BoundStatement.BoundQuery
                        ? TableLockMode.ROW_SHARE
                        : TableLockMode.ROW_EXCLUSIVE;
        return privileges.named().stream()
                .map(RequiredPrivileges.Named::oid)
                .map(oid ->
                        new Lock(
                                oid,
                                privileges.needsWriteAccessTo(oid)
                                        ? writing
                                        : TableLockMode.ACCESS_SHARE))
                .toList();
    }

    /// The locks on the `sequences` that constants or parameters name. A cached plan has parameters in place of literals.
    public List<Lock> ofSequences(@Nullable Object[] parameters) {
        List<Lock> locks = new ArrayList<>();
        for (Expr sequence : sequences) {
            Object value =
                    switch (sequence) {
                        case Expr.Constant constant -> constant.value();
                        case Expr.Parameter parameter when parameter.index() < parameters.length ->
                                parameters[parameter.index()];
                        default -> null;
                    };
            if (value instanceof Long oid) {
                locks.add(new Lock(oid, TableLockMode.ROW_EXCLUSIVE));
            }
        }
        return locks;
    }

    /// For a run that cannot lock on demand.
    public List<Lock> all() {
        if (implied.isEmpty() && ofForeignKeys.isEmpty()) {
            return named;
        }
        List<Lock> all = new ArrayList<>(named);
        all.addAll(implied);
        all.addAll(ofForeignKeys);
        return all;
    }

    /// Those that a running statement needs for one of its on-demand members.
    public static List<Lock> ofMember(
            PhysicalPlan plan, PlanNode.Members members, int number, boolean withForeignKeys) {
        Collector found = new Collector(new Routed(members, number));
        found.changes(plan.root());
        if (withForeignKeys) {
            found.own.addAll(found.ofForeignKeys);
        }
        return List.copyOf(found.own);
    }

    /// The mode in which an action locks the referring table.
    public static TableLockMode modeOf(Action action) {
        return action == Action.NO_ACTION || action == Action.RESTRICT
                ? TableLockMode.ROW_SHARE
                : TableLockMode.ROW_EXCLUSIVE;
    }

    private record Routed(PlanNode.Members members, int number) {}

    private record Followed(long key, boolean isDelete) {}

    private static final class Collector {
        final Set<Lock> own = new LinkedHashSet<>();
        final Set<Lock> ofForeignKeys = new LinkedHashSet<>();
        final Set<Expr> sequences = new LinkedHashSet<>();

        /// The partitioned tables at and below the statement's targets.
        final Set<Long> branches = new HashSet<>();

        boolean leavesMembers;

        /// The actions followed so far; foreign keys may form cycles.
        private final Set<Followed> followed = new HashSet<>();

        /// The one on-demand member to lock; null for the locks that are taken up front.
        private final @Nullable Routed routed;

        private int actionDepth;

        Collector(@Nullable Routed routed) {
            this.routed = routed;
        }

        private void changes(PlanNode node) {
            switch (node) {
                case PlanNode.Insert insert -> {
                    inserts(insert.table());
                    if (insert.conflict() != null) {
                        updates(insert.table(), insert.conflict().positions());
                    }
                }
                case PlanNode.Update update -> {
                    updates(update.table(), update.positions());
                    update.values().forEach(value -> draws(value.expr()));
                }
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
                case MergeAction.Update update -> {
                    updates(table, update.positions());
                    update.values().forEach(value -> draws(value.expr()));
                }
                case MergeAction.Delete _ -> deletes(table);
                case MergeAction.Nothing _ -> {
                    writes(table);
                    membersOf(table).values().forEach(this::writes);
                }
            }
        }

        private void draws(Expr expr) {
            if (expr instanceof Expr.Call call
                    && call.callee().name().equals("nextval")
                    && call.children().size() == 1
                    && call.children().getFirst().type().equals(SqlType.REGCLASS)) {
                sequences.add(call.children().getFirst());
            }
            expr.children().forEach(this::draws);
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
                                            .map(
                                                    members.tree().members().get(number).slots()
                                                            ::indexOf)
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

        /// Those to lock now, by number. The partitioned tables above them are locked first.
        private Map<Integer, ChangedTable> membersOf(ChangedTable table) {
            PlanNode.Members members = table.members();
            if (members == null) {
                return Map.of();
            }
            Map<Integer, ChangedTable> chosen = choose(members);
            if (actionDepth == 0 && members.tree().isPartitioned()) {
                members.tree().branches().forEach(branch -> branches.add(branch.oid()));
                for (int number : chosen.keySet()) {
                    members.tree()
                            .pathTo(members.tree().members().get(number))
                            .forEach(step ->
                                    lock(step.branch().table(), TableLockMode.ROW_EXCLUSIVE));
                }
            }
            return chosen;
        }

        @SuppressWarnings("ReferenceEquality") // Each change of a statement has its own.
        private Map<Integer, ChangedTable> choose(PlanNode.Members members) {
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
            checks(reference.referenced().table());
            reference.tables().forEach(this::checks);
        }

        private void deletes(ChangedTable table) {
            writes(table);
            membersOf(table).values().forEach(this::deletes);
            for (TableKeys.Dependent dependent : table.keys().dependents()) {
                follow(dependent, dependent.key().onDelete(), true);
            }
        }

        private void follow(TableKeys.Dependent dependent, Action action, boolean isDelete) {
            if (!followed.add(new Followed(dependent.key().oid(), isDelete))) {
                return;
            }
            actionDepth++;
            if (modeOf(action) == TableLockMode.ROW_SHARE) {
                checks(dependent.table().keys().table());
                dependent.table().keys().tables().forEach(this::checks);
            } else if (action == Action.CASCADE && isDelete) {
                deletes(dependent.table());
            } else {
                updates(dependent.table(), dependent.positions());
            }
            actionDepth--;
        }

        private void writes(ChangedTable table) {
            lock(table.keys().table(), TableLockMode.ROW_EXCLUSIVE);
        }

        private void checks(TableDescriptor table) {
            ofForeignKeys.add(new Lock(table.oid(), TableLockMode.ROW_SHARE));
        }

        private void reads(long relation) {
            if (!own.contains(new Lock(relation, TableLockMode.ROW_EXCLUSIVE))
                    && !own.contains(new Lock(relation, TableLockMode.ROW_SHARE))) {
                own.add(new Lock(relation, TableLockMode.READ));
            }
        }

        private void lock(TableDescriptor table, TableLockMode mode) {
            (actionDepth == 0 ? own : ofForeignKeys).add(new Lock(table.oid(), mode));
        }

        /// @param changed null for all columns
        private static boolean overlap(int @Nullable [] changed, int[] columns) {
            return changed == null
                    || Arrays.stream(changed)
                            .anyMatch(each ->
                                    Arrays.stream(columns).anyMatch(other -> other == each));
        }
    }
}
