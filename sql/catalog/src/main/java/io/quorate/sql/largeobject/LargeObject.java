package io.quorate.sql.largeobject;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The metadata of a large object.
///
/// @param explicitGrants null until the first GRANT or REVOKE
public record LargeObject(long oid, long owner, @Nullable List<Grant> explicitGrants) {
    /// The oid of `pg_largeobject`, which is their class in `pg_description`.
    public static final long CLASS_OID = 2613;

    public static QuorateException missing(long oid) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT, "large object " + oid + " does not exist");
    }

    public List<Grant> grants() {
        return explicitGrants != null ? explicitGrants : Acls.usual(Kind.LARGE_OBJECT, owner);
    }

    public LargeObject withGrants(List<Grant> grants) {
        return new LargeObject(oid, owner, List.copyOf(grants));
    }

    /// Its owner, grantors and grantees.
    public SortedSet<Long> roles() {
        SortedSet<Long> roles = new TreeSet<>(List.of(owner));
        for (Grant grant : grants()) {
            roles.add(grant.grantor());
            roles.add(grant.grantee());
        }
        roles.remove(RightsDescriptor.PUBLIC);
        return roles;
    }

    public boolean allows(Principal principal, Right right) {
        return principal.isSuperuser()
                || grants().stream().anyMatch(grant -> principal.gives(grant, right));
    }

    public void require(Principal principal, Right right) {
        if (!allows(principal, right)) {
            throw Principal.refusal("permission denied for large object " + oid);
        }
    }

    public void requireOwner(Principal principal) {
        if (!principal.hasPrivilegesOf(owner)) {
            throw Principal.refusal("must be owner of large object " + oid);
        }
    }
}
