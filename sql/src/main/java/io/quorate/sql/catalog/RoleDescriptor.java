package io.quorate.sql.catalog;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A role beside the superuser: something to own objects and to be granted rights.
///
/// @param connectionLimit -1 for none
/// @param validUntil of its password, as text of `timestamptz`; null for ever
/// @param memberships in other roles
public record RoleDescriptor(
        long oid,
        String name,
        Set<Attribute> attributes,
        int connectionLimit,
        @Nullable String validUntil,
        List<Membership> memberships) {
    /// The order is that of the stored bits.
    public enum Attribute {
        SUPERUSER,
        INHERIT,
        CREATEROLE,
        CREATEDB,
        LOGIN,
        REPLICATION,
        BYPASSRLS
    }

    /// @param admin whether the member may make others members
    public record Membership(long role, boolean admin) {}

    public RoleDescriptor {
        attributes = Set.copyOf(attributes);
        memberships = List.copyOf(memberships);
    }

    public RoleDescriptor withName(String newName) {
        return RecordCopy.of(this).set(RoleDescriptor::name).to(newName).build();
    }

    public RoleDescriptor withMemberships(List<Membership> newMemberships) {
        return RecordCopy.of(this).set(RoleDescriptor::memberships).to(newMemberships).build();
    }

    public RoleDescriptor withOptions(
            Set<Attribute> newAttributes, int newConnectionLimit, @Nullable String newValidUntil) {
        return RecordCopy.of(this)
                .set(RoleDescriptor::attributes)
                .to(newAttributes)
                .set(RoleDescriptor::connectionLimit)
                .to(newConnectionLimit)
                .set(RoleDescriptor::validUntil)
                .to(newValidUntil)
                .build();
    }
}
