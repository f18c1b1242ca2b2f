package io.quorate.sql.access;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RowSecurity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The row-level security policies that are part of a bound statement. Its plan serves every role for which they are the
/// same. Immutable.
public final class AppliedPolicies {
    static final AppliedPolicies NONE = new AppliedPolicies(List.of(), false, false);

    private final List<Use> uses;

    /// Whether some table has row-level security, so that another role may need another plan.
    private final boolean dependOnRole;

    /// Whether such a table was bound for no role, and so without its policies.
    private final boolean areLeftOut;

    /// A table that the statement names.
    ///
    /// @param by [RequiredPrivileges#INVOKER], or the view whose owner's policies count
    /// @param policies null if that role is not limited
    /// @param exemptsOwners whether FORCE ROW LEVEL SECURITY was suspended
    record Use(
            long by,
            TableDescriptor table,
            @Nullable List<PolicyDescriptor> policies,
            boolean exemptsOwners) {
        /// Returns the policies that the table had in the catalog of another principal.
        @Nullable List<PolicyDescriptor> policiesFor(TableDescriptor version, Principal invoker) {
            return policiesOf(version, by, invoker, exemptsOwners);
        }
    }

    private AppliedPolicies(List<Use> uses, boolean dependOnRole, boolean areLeftOut) {
        this.uses = uses;
        this.dependOnRole = dependOnRole;
        this.areLeftOut = areLeftOut;
    }

    public boolean dependOnRole() {
        return dependOnRole;
    }

    List<Use> uses() {
        return uses;
    }

    boolean areLeftOut() {
        return areLeftOut;
    }

    /// Whether binding the statement for this role would apply the same policies.
    ///
    /// @param bound a schema in which the statement's tables are as it found them
    /// @param exemptsOwners whether FORCE ROW LEVEL SECURITY is suspended
    public boolean holdFor(Principal invoker, Schema bound, boolean exemptsOwners) {
        if (!dependOnRole && invoker.schema().catalog() == bound.catalog()) {
            return true;
        }
        for (Use use : uses) {
            if (!Objects.equals(
                    use.policies(), policiesOf(use.table(), use.by(), invoker, exemptsOwners))) {
                return false;
            }
        }
        return true;
    }

    /// Whether they serve the same roles as those of another binding of the statement.
    public boolean areLike(AppliedPolicies other) {
        return withoutExemptions().equals(other.withoutExemptions());
    }

    private List<Use> withoutExemptions() {
        return uses.stream()
                .map(use -> new Use(use.by(), use.table(), use.policies(), false))
                .toList();
    }

    /// For `row_security = off`: throws INSUFFICIENT_PRIVILEGE if some table's rows are limited.
    public void requireNone(Principal invoker) {
        for (Use use : uses) {
            if (use.policies() != null) {
                QuorateException refusal =
                        Principal.refusal(
                                "query would be affected by row-level security policy for table \""
                                        + use.table().name()
                                        + "\"");
                throw readerOf(use.by(), invoker).owns(Securable.of(use.table()))
                        ? refusal.withHint(
                                "To disable the policy for the table's owner, use ALTER TABLE NO FORCE ROW LEVEL SECURITY.")
                        : refusal;
            }
        }
    }

    private static @Nullable List<PolicyDescriptor> policiesOf(
            TableDescriptor table, long by, Principal invoker, boolean exemptsOwners) {
        RowSecurity security = invoker.rowSecurityOf(table);
        if (!security.isEnabled()) {
            return null;
        }
        Principal reader = readerOf(by, invoker);
        if (!reader.isLimitedByPolicies(table)
                || (exemptsOwners && reader.owns(Securable.of(table)))) {
            return null;
        }
        List<PolicyDescriptor> policies = new ArrayList<>();
        for (PolicyDescriptor policy : security.policies()) {
            if (policy.roles().contains(RightsDescriptor.PUBLIC)
                    || !Collections.disjoint(reader.inherited(), policy.roles())) {
                policies.add(policy);
            }
        }
        return policies;
    }

    static Principal readerOf(long by, Principal invoker) {
        return by == RequiredPrivileges.INVOKER
                ? invoker
                : RequiredPrivileges.ownerOf(by, invoker.schema());
    }

    /// Collects them while one statement is bound.
    static final class Builder {
        private final Map<List<Long>, Use> uses = new LinkedHashMap<>();
        private boolean dependOnRole;
        private boolean areLeftOut;

        @Nullable List<PolicyDescriptor> use(
                TableDescriptor table,
                long by,
                @Nullable Principal invoker,
                boolean exemptsOwners) {
            boolean isEnabled = table.rowSecurity().isEnabled();
            if (invoker == null) {
                areLeftOut |= isEnabled;
                return null;
            }
            dependOnRole |= isEnabled || invoker.rowSecurityOf(table).isEnabled();
            return uses.computeIfAbsent(
                            List.of(by, table.oid()),
                            _ ->
                                    new Use(
                                            by,
                                            table,
                                            policiesOf(table, by, invoker, exemptsOwners),
                                            exemptsOwners))
                    .policies();
        }

        AppliedPolicies build() {
            return new AppliedPolicies(List.copyOf(uses.values()), dependOnRole, areLeftOut);
        }
    }
}
