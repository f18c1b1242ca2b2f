package io.quorate.sql.catalog;

import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.part.RightsDescriptor;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A role of the cluster. The built-in ones are not stored, but for the first superuser once it was altered.
///
/// @param connectionLimit -1 for none
/// @param validUntil of its password, as text of `timestamptz`; null for ever
/// @param memberships in other roles
/// @param password null if it has none
/// @param defaultRights for the objects that it creates
/// @param settings the defaults of its sessions by database oid, 0 for all databases
public record RoleDescriptor(
        long oid,
        String name,
        Set<Attribute> attributes,
        int connectionLimit,
        @Nullable String validUntil,
        List<Membership> memberships,
        @Nullable ScramVerifier password,
        List<DefaultRights> defaultRights,
        Map<Long, Map<String, String>> settings)
        implements CatalogObject {
    /// The oid of the first superuser.
    public static final long SUPERUSER = 10;

    /// The oid of `pg_database_owner`.
    public static final long DATABASE_OWNER = 6171;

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

    /// One grant of a role. A member has at most one from each grantor, and their options add up.
    ///
    /// @param admin whether the member may make others members
    /// @param inherit whether the member has the role's privileges; null to follow its attribute INHERIT
    /// @param maySet whether the member may SET ROLE to it
    /// @param grantor of GRANTED BY, or else the first superuser. It may have been dropped since
    public record Membership(
            long role, boolean admin, @Nullable Boolean inherit, boolean maySet, long grantor) {
        public Membership(long role, boolean admin) {
            this(role, admin, null, true, SUPERUSER);
        }
    }

    /// An entry of ALTER DEFAULT PRIVILEGES. It has no effect once its database or schema is gone.
    ///
    /// @param namespace 0 for the whole database; then `grants` replace the usual ones, else they add to them
    public record DefaultRights(
            long oid,
            long database,
            long namespace,
            RightsDescriptor.Kind kind,
            List<RightsDescriptor.Grant> grants) {
        public DefaultRights {
            grants = List.copyOf(grants);
        }

        public boolean appliesIn(Schema schema) {
            return database == schema.databaseOid()
                    && (namespace == 0 || schema.object(namespace) instanceof NamespaceDescriptor);
        }
    }

    public RoleDescriptor {
        attributes = Set.copyOf(attributes);
        memberships = List.copyOf(memberships);
        defaultRights = List.copyOf(defaultRights);
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    /// A role with nothing but attributes.
    public static RoleDescriptor of(long oid, String name, Set<Attribute> attributes) {
        return new RoleDescriptor(
                oid, name, attributes, -1, null, List.of(), null, List.of(), Map.of());
    }

    public boolean has(Attribute attribute) {
        return attributes.contains(attribute);
    }

    public boolean inherits(Membership membership) {
        return membership.inherit() == null ? has(Attribute.INHERIT) : membership.inherit();
    }

    /// Whether some membership has more than ADMIN.
    public boolean hasMembershipOptions() {
        return memberships.stream()
                .anyMatch(each -> !each.equals(new Membership(each.role(), each.admin())));
    }

    public RoleDescriptor withName(String newName) {
        return new RoleDescriptor(
                oid,
                newName,
                attributes,
                connectionLimit,
                validUntil,
                memberships,
                password,
                defaultRights,
                settings);
    }

    public RoleDescriptor withMemberships(List<Membership> newMemberships) {
        return new RoleDescriptor(
                oid,
                name,
                attributes,
                connectionLimit,
                validUntil,
                newMemberships,
                password,
                defaultRights,
                settings);
    }

    public RoleDescriptor withOptions(
            Set<Attribute> newAttributes, int newConnectionLimit, @Nullable String newValidUntil) {
        return new RoleDescriptor(
                oid,
                name,
                newAttributes,
                newConnectionLimit,
                newValidUntil,
                memberships,
                password,
                defaultRights,
                settings);
    }

    public RoleDescriptor withPassword(@Nullable ScramVerifier newPassword) {
        return new RoleDescriptor(
                oid,
                name,
                attributes,
                connectionLimit,
                validUntil,
                memberships,
                newPassword,
                defaultRights,
                settings);
    }

    public RoleDescriptor withDefaultRights(List<DefaultRights> newDefaults) {
        return new RoleDescriptor(
                oid,
                name,
                attributes,
                connectionLimit,
                validUntil,
                memberships,
                password,
                newDefaults,
                settings);
    }

    /// @param database 0 for all
    public Map<String, String> settingsIn(long database) {
        return settings.getOrDefault(database, Map.of());
    }

    public RoleDescriptor withSettings(long database, Map<String, String> values) {
        Map<Long, Map<String, String>> changed = new TreeMap<>(settings);
        if (values.isEmpty()) {
            changed.remove(database);
        } else {
            changed.put(database, Collections.unmodifiableMap(new LinkedHashMap<>(values)));
        }
        return new RoleDescriptor(
                oid,
                name,
                attributes,
                connectionLimit,
                validUntil,
                memberships,
                password,
                defaultRights,
                changed);
    }

    /// Returns the role itself: the copy of a database shares the roles of its original.
    @Override
    public RoleDescriptor renumbered(IdMap ids) {
        return this;
    }
}
