package io.quorate.sql.ddl.restore;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.ddl.schema.DdlSession;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the roles of a [RestoreSource] in the live catalog. A restore creates none.
final class RestoredRoles {
    private final RestoreSource source;
    private final DdlSession session;
    private final Schema live;
    private final Set<Long> reported = new HashSet<>();

    RestoredRoles(RestoreSource source, DdlSession session) {
        this.source = source;
        this.session = session;
        this.live = session.changes().known();
    }

    /// Null if the role is gone.
    @Nullable Long find(long oid) {
        if (oid == RightsDescriptor.PUBLIC
                || RoleDirectory.isBuiltIn(oid)
                || (source.isOwnPast() && live.role(oid) != null)) {
            return oid;
        }
        RoleDescriptor role = RoleDirectory.find(live, nameOf(oid));
        return role == null ? null : (Long) role.oid();
    }

    /// No other role may stand in for an owner: views and SECURITY DEFINER functions would run with its privileges.
    long requireOwner(long oid) {
        Long owner = find(oid);
        if (owner == null) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            "role \"" + nameOf(oid) + "\" does not exist")
                    .withDetail("It owns an object that is to be restored.")
                    .withHint("Create the role first.");
        }
        return owner;
    }

    /// The owner and the grants that an object had, for its restored successor.
    RightsDescriptor rightsOf(long object, long successor) {
        List<RightsDescriptor.Grant> grants = Acls.explicit(source.schema(), object);
        return new RightsDescriptor(
                successor,
                requireOwner(Acls.owner(source.schema(), object)),
                grants == null ? null : grants(grants));
    }

    List<RightsDescriptor.Grant> grants(List<RightsDescriptor.Grant> old) {
        List<RightsDescriptor.Grant> kept = new ArrayList<>();
        for (RightsDescriptor.Grant grant : old) {
            Long grantee = findOrWarn(grant.grantee());
            Long grantor = findOrWarn(grant.grantor());
            if (grantee != null && grantor != null) {
                kept.add(
                        new RightsDescriptor.Grant(
                                grantee,
                                grantor,
                                grant.column(),
                                grant.rights(),
                                grant.grantable()));
            }
        }
        return kept;
    }

    /// A policy that loses all its roles applies to nobody, and is left out.
    TableDescriptor withPolicyRoles(TableDescriptor table) {
        RowSecurity security = table.rowSecurity();
        for (PolicyDescriptor policy : table.rowSecurity().policies()) {
            List<Long> roles =
                    policy.roles().stream().map(this::findOrWarn).filter(Objects::nonNull).toList();
            security =
                    roles.isEmpty()
                            ? security.without(policy.oid())
                            : security.with(policy.withRoles(roles));
        }
        return table.withRowSecurity(security);
    }

    private @Nullable Long findOrWarn(long oid) {
        Long role = find(oid);
        if (role == null && reported.add(oid)) {
            session.warn(
                    "01000",
                    "role \"%s\" does not exist, so its privileges and policies are not restored"
                            .formatted(nameOf(oid)));
        }
        return role;
    }

    private String nameOf(long oid) {
        return RoleDirectory.name(source.schema(), oid);
    }
}
