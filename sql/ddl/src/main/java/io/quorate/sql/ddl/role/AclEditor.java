package io.quorate.sql.ddl.role;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.parse.ast.RoleStatement.GrantRights;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Applies GRANT and REVOKE to one access control list.
final class AclEditor {
    private final List<Grant> grants;
    private final long owner;
    private final Schema schema;

    AclEditor(List<Grant> grants, long owner, Schema schema) {
        this.grants = new ArrayList<>(grants);
        this.owner = owner;
        this.schema = schema;
    }

    List<Grant> grants() {
        return grants;
    }

    /// @param column 0 for the whole object
    void apply(GrantRights statement, long grantor, long grantee, int column, Set<Right> rights) {
        if (statement.revoke()) {
            revoke(grantor, grantee, column, rights, statement.optionOnly(), statement.cascade());
            return;
        }
        if (statement.withGrantOption() && grantor != owner) {
            refuseCycle(grantor, grantee, column, rights);
        }
        add(
                new Grant(
                        grantee,
                        grantor,
                        column,
                        rights,
                        statement.withGrantOption() ? rights : Set.of()));
    }

    /// Merges it into the entry of the same grantor, grantee and column.
    void add(Grant added) {
        int index = indexOf(added.grantor(), added.grantee(), added.column());
        if (index >= 0) {
            Grant old = grants.get(index);
            grants.set(
                    index,
                    new Grant(
                            old.grantee(),
                            old.grantor(),
                            old.column(),
                            union(old.rights(), added.rights()),
                            union(old.grantable(), added.grantable())));
        } else if (!added.rights().isEmpty()) {
            grants.add(added);
        }
    }

    /// Takes everything from a grantee, and what it has granted on.
    void revokeAll(long grantee) {
        for (Grant grant : List.copyOf(grants)) {
            if (grant.grantee() == grantee || grant.grantor() == grantee) {
                revoke(
                        grant.grantor(),
                        grant.grantee(),
                        grant.column(),
                        grant.rights(),
                        false,
                        true);
            }
        }
    }

    /// The role, or that of its groups which can grant most of the rights.
    long bestGrantor(Principal actor, int column, Set<Right> wanted) {
        long best = actor.oid();
        long most = 0;
        for (long role : actor.inherited()) {
            long count = ownOptions(role, column).stream().filter(wanted::contains).count();
            if (count > most) {
                best = role;
                most = count;
            }
        }
        return best;
    }

    /// The grant options that a role holds itself, not through others.
    Set<Right> ownOptions(long role, int column) {
        return options(Set.of(role), column);
    }

    private Set<Right> options(Set<Long> roles, int column) {
        if (roles.contains(owner)) {
            return EnumSet.allOf(Right.class);
        }
        Set<Right> options = EnumSet.noneOf(Right.class);
        for (Grant grant : grants) {
            if (roles.contains(grant.grantee())
                    && (grant.column() == 0 || grant.column() == column)) {
                options.addAll(grant.grantable());
            }
        }
        return options;
    }

    private void revoke(
            long grantor,
            long grantee,
            int column,
            Set<Right> rights,
            boolean optionOnly,
            boolean cascade) {
        int index = indexOf(grantor, grantee, column);
        if (index < 0) {
            return;
        }
        Grant old = grants.get(index);
        Grant rest =
                new Grant(
                        grantee,
                        grantor,
                        column,
                        optionOnly ? old.rights() : minus(old.rights(), rights),
                        minus(old.grantable(), rights));
        if (rest.rights().isEmpty()) {
            grants.remove(index);
        } else {
            grants.set(index, rest);
        }
        revokeDependents(grantee, column, minus(old.grantable(), rest.grantable()), cascade);
    }

    /// What a role granted by options that it now has from nobody.
    private void revokeDependents(
            long grantor, int column, Set<Right> lostOptions, boolean cascade) {
        Set<Long> roles = RoleDirectory.groups(schema, grantor, true);
        for (Grant grant : List.copyOf(grants)) {
            if (grant.grantor() != grantor || (column != 0 && grant.column() != column)) {
                continue;
            }
            Set<Right> lost = minus(lostOptions, options(roles, grant.column()));
            if (Collections.disjoint(lost, grant.rights())) {
                continue;
            }
            if (!cascade) {
                throw new QuorateException(
                                ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                                "dependent privileges exist")
                        .withHint("Use CASCADE to revoke them too.");
            }
            revoke(grantor, grant.grantee(), grant.column(), lost, false, true);
        }
    }

    /// Two roles that hold an option from each other could keep it for ever.
    private void refuseCycle(long grantor, long grantee, int column, Set<Right> rights) {
        AclEditor without = new AclEditor(grants, owner, schema);
        for (Grant grant : grants) {
            if (grant.grantee() == grantee) {
                without.revoke(
                        grant.grantor(), grantee, grant.column(), grant.grantable(), true, true);
            }
        }
        if (!without.options(RoleDirectory.groups(schema, grantor, true), column)
                .containsAll(rights)) {
            throw new QuorateException(
                    ErrorCode.INVALID_GRANT_OPERATION,
                    "grant options cannot be granted back to your own grantor");
        }
    }

    private int indexOf(long grantor, long grantee, int column) {
        for (int i = 0; i < grants.size(); i++) {
            Grant grant = grants.get(i);
            if (grant.grantor() == grantor
                    && grant.grantee() == grantee
                    && grant.column() == column) {
                return i;
            }
        }
        return -1;
    }

    private static Set<Right> union(Set<Right> some, Set<Right> others) {
        Set<Right> all = EnumSet.noneOf(Right.class);
        all.addAll(some);
        all.addAll(others);
        return all;
    }

    private static Set<Right> minus(Set<Right> some, Set<Right> others) {
        Set<Right> rest = union(some, Set.of());
        rest.removeAll(others);
        return rest;
    }
}
