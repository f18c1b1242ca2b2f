package io.quorate.sql.access;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.AppliedPolicies.Use;
import io.quorate.sql.access.RequiredPrivileges.Need;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks a statement that runs at a snapshot which the client has chosen. The statement has passed
/// the check of its present privileges, and this class adds the following rules.
///
/// | Way to old rows | Rule |
/// |---|---|
/// | A later grant or membership | Each privilege was held at the snapshot too |
/// | A policy, which would judge by old rows | Row security limits the reader neither then nor now |
/// | A view or routine that filters by old rows | It lends no right to read a table |
/// | An old view or routine with its owner's rights | No view or routine of the statement has changed |
/// | The old schema of a moved object | The role has USAGE of the present schema |
/// | The old parent of a detached table | The reader may read that table now |
///
/// A *shared* snapshot is one that its exporter still holds. It shows no more than a transaction
/// that began with the exporter's, so unchanged policies, views and routines work as usual there.
///
/// @param now the role in the newest catalog
/// @param then the role in the catalog of the snapshot
public record PastAccess(Principal now, Principal then, boolean isShared) {
    /// Throws INSUFFICIENT_PRIVILEGE.
    ///
    /// @param scanned the tables that the statement reads, with their inheritors
    /// @param borrower the role that has called the running SECURITY DEFINER routine, if any
    public void check(
            RequiredPrivileges required,
            List<TableDescriptor> scanned,
            @Nullable Principal borrower) {
        Securable changed = firstChanged(required);
        if (changed != null && borrower != null && !borrower.hasPrivilegesOf(now.oid())) {
            throw changed.denied()
                    .withDetail("A SECURITY DEFINER routine uses it, and it has changed since.");
        }
        if (!now.isSuperuser()) {
            checkRunner(required, scanned, changed);
        }
        if (!isShared) {
            (borrower == null ? this : of(borrower)).requireOwnReads(required, scanned);
        }
    }

    /// Checks the role that runs the statement, and the owners of its views.
    private void checkRunner(
            RequiredPrivileges required,
            List<TableDescriptor> scanned,
            @Nullable Securable changed) {
        required.namespaces().forEach(name -> then.requireOnSchema(Right.USAGE, name));
        for (Need need : required.needs()) {
            checkNeed(need, required.namespaces());
            if (changed != null && need.by() != RequiredPrivileges.INVOKER && !isOwn(need)) {
                throw need.object()
                        .denied()
                        .withDetail(
                                "It is read through a view, and %s %s has changed since that time."
                                        .formatted(changed.noun(), changed.name()));
            }
        }
        for (Use use : required.policies().uses()) {
            TableDescriptor table = then.schema().table(use.table().oid());
            if (table != null) {
                checkPolicies(use, table);
                checkDetached(use.by(), table, scanned);
            }
        }
    }

    /// Returns the rights of another role at the same snapshot.
    public PastAccess of(Principal role) {
        return new PastAccess(role, Principal.of(then.schema(), role.oid()), isShared);
    }

    /// Whether a routine of the snapshot still exists, and does the same with the same rights.
    public boolean isUnchanged(RoutineDescriptor old) {
        RoutineDescriptor routine = now.schema().routine(old.oid());
        return routine != null
                && routine.body().equals(old.body())
                && routine.attributes().settings().equals(old.attributes().settings())
                && routine.attributes().isSecurityDefiner() == old.attributes().isSecurityDefiner();
    }

    private boolean isUnchanged(ViewDescriptor old) {
        return now.schema().object(old.oid()) instanceof ViewDescriptor view
                && view.query().equals(old.query())
                && view.isSecurityInvoker() == old.isSecurityInvoker()
                && view.isSecurityBarrier() == old.isSecurityBarrier();
    }

    /// Returns a view or routine of the statement that has changed since the snapshot, if any.
    private @Nullable Securable firstChanged(RequiredPrivileges required) {
        for (Need need : required.needs()) {
            CatalogObject old = then.schema().object(need.object().oid());
            if ((old instanceof ViewDescriptor view && !isUnchanged(view))
                    || (old instanceof RoutineDescriptor routine && !isUnchanged(routine))) {
                return need.object();
            }
        }
        return null;
    }

    /// @param lookedUp the schemas in which the statement has found its names
    private void checkNeed(Need need, List<String> lookedUp) {
        long oid = need.object().oid();
        CatalogObject present = now.schema().object(oid);
        if (present != null && then.schema().holderOf(oid) == null) {
            // A temporary or newer object has no past.
            return;
        }
        if (!need.isMetBy(readerThen(need.by()))) {
            throw need.object().denied().withDetail("The privilege was missing at that time.");
        }
        if (present != null
                && need.by() == RequiredPrivileges.INVOKER
                && lookedUp.contains(need.object().namespace())) {
            now.requireOnSchema(Right.USAGE, present.schemaIn(now.schema()));
        }
    }

    /// Whether the role could do without the rights that a view lends it.
    private boolean isOwn(Need need) {
        return List.of(now, then).stream()
                .allMatch(role -> {
                    TableDescriptor table = role.schema().table(need.object().oid());
                    return need.isMetBy(role)
                            && (table == null || !role.isLimitedByPolicies(table));
                });
    }

    /// Throws unless the role itself may read the tables that views and routines read for it.
    private void requireOwnReads(RequiredPrivileges required, List<TableDescriptor> scanned) {
        if (now.isSuperuser()) {
            return;
        }
        for (Need need : required.needs()) {
            TableDescriptor table = then.schema().table(need.object().oid());
            if (table == null || need.right() != Right.SELECT) {
                continue;
            }
            if (!isOwn(need) || !maySeeSchemaOf(table)) {
                throw refusal(
                        "table " + table.name(),
                        "Role \"%s\" must be able to read it directly, then and now. A view or SECURITY DEFINER function lends no privileges here."
                                .formatted(RoleDirectory.name(now.schema(), now.oid())));
            }
            checkDetached(RequiredPrivileges.INVOKER, table, scanned);
        }
    }

    private boolean maySeeSchemaOf(TableDescriptor old) {
        TableDescriptor present = now.schema().table(old.oid());
        return then.hasOnSchema(Right.USAGE, old.schema())
                && (present == null || now.hasOnSchema(Right.USAGE, present.schema()));
    }

    private void checkPolicies(Use use, TableDescriptor table) {
        List<PolicyDescriptor> old = use.policiesFor(table, then);
        boolean isRefused =
                isShared
                        ? old != null && !old.equals(use.policies())
                        : old != null || use.policies() != null;
        if (isRefused) {
            throw refusal(
                    "table " + table.name(),
                    "Row-level security %s role \"%s\"%s."
                            .formatted(
                                    old == null ? "limits" : "limited",
                                    RoleDirectory.name(now.schema(), readerNow(use.by()).oid()),
                                    old == null ? "" : " at that time"));
        }
    }

    /// The privileges on a parent cover only the tables that are still below it.
    private void checkDetached(long by, TableDescriptor table, List<TableDescriptor> scanned) {
        Schema present = now.schema();
        TableDescriptor parent = present.table(table.oid());
        if (parent == null || present.version() == then.schema().version()) {
            return;
        }
        Set<Long> below = oidsOf(Hierarchy.tree(parent, present));
        Set<Long> read = oidsOf(scanned);
        for (TableDescriptor old : Hierarchy.tree(table, then.schema())) {
            TableDescriptor child = below.contains(old.oid()) ? null : present.table(old.oid());
            if (child != null
                    && (table.isPartitioned() || read.contains(child.oid()))
                    && !readerNow(by).mayRead(child)) {
                throw Securable.of(child)
                        .denied()
                        .withDetail("It is no longer a part of table " + parent.name() + ".");
            }
        }
    }

    private Principal readerNow(long by) {
        return AppliedPolicies.readerOf(by, now);
    }

    private Principal readerThen(long by) {
        return AppliedPolicies.readerOf(by, then);
    }

    private static Set<Long> oidsOf(List<TableDescriptor> tables) {
        return tables.stream().map(TableDescriptor::oid).collect(Collectors.toSet());
    }

    private static QuorateException refusal(String object, String reason) {
        return Principal.refusal("permission denied to read the past of " + object)
                .withDetail(reason)
                .withHint("Read the present rows, or use a role that may read all rows.");
    }
}
