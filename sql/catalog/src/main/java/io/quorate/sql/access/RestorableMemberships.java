package io.quorate.sql.access;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import io.quorate.sql.catalog.Schema;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Lists memberships in a form that PostgreSQL 16 and later can dump and restore. There a grantor must hold the role WITH ADMIN
/// OPTION, through a chain of grants that begins at the first superuser. Any other grant is listed as that superuser's.
public final class RestorableMemberships {
    private record Admin(long member, long role) {}

    private final Set<Admin> admins = new HashSet<>();

    public RestorableMemberships(Schema schema) {
        boolean hasGrown = true;
        while (hasGrown) {
            hasGrown = false;
            for (RoleDescriptor member : schema.roles()) {
                Cancellation.step();
                for (Membership each : member.memberships()) {
                    if (each.admin() && hasValidGrantor(each)) {
                        hasGrown |= admins.add(new Admin(member.oid(), each.role()));
                    }
                }
            }
        }
    }

    /// One for each role and grantor. Grants that fall together have the options of both.
    public Collection<Membership> of(RoleDescriptor member) {
        Map<List<Long>, Membership> listed = new LinkedHashMap<>();
        for (Membership each : member.memberships()) {
            long grantor = hasValidGrantor(each) ? each.grantor() : RoleDirectory.SUPERUSER;
            List<Long> key = List.of(each.role(), grantor);
            Membership other = listed.getOrDefault(key, each);
            listed.put(
                    key,
                    new Membership(
                            each.role(),
                            each.admin() || other.admin(),
                            member.inherits(each) || member.inherits(other),
                            each.maySet() || other.maySet(),
                            grantor));
        }
        return listed.values();
    }

    private boolean hasValidGrantor(Membership membership) {
        return membership.grantor() == RoleDirectory.SUPERUSER
                || admins.contains(new Admin(membership.grantor(), membership.role()));
    }
}
