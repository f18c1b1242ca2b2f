package io.quorate.sql.ddl.restore;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.largeobject.LargeObject;
import io.quorate.sql.largeobject.LargeObjectStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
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

    /// Throws unless the session has the privileges of the owner that the object had.
    void requireFormerOwner(Securable object) {
        Principal principal = session.principal();
        long owner = Acls.owner(source.schema(), object.oid());
        if (!principal.isSuperuser() && !(source.isOwnPast() && principal.hasPrivilegesOf(owner))) {
            throw Principal.refusal("must be owner of " + object.noun() + " " + object.name());
        }
    }

    /// Whether one of the objects still exists, with another owner, other grants or other policies. If so, warns that the
    /// copy is private.
    boolean warnIfAccessChanged(Stream<CatalogObject> objects) {
        boolean hasChanged = source.isOwnPast() && objects.anyMatch(this::hasOtherAccessNow);
        if (hasChanged) {
            session.warn(
                    "01000",
                    "the owner, privileges or policies have changed since, so the copy has no grants");
        }
        return hasChanged;
    }

    /// Whether an object still exists, and has been given to another role.
    boolean hasOtherOwnerNow(Securable old) {
        return live.holderOf(old.oid()) != null
                && Acls.owner(live, old.oid()) != Acls.owner(source.schema(), old.oid());
    }

    private boolean hasOtherAccessNow(CatalogObject old) {
        Schema past = source.schema();
        Schema present = live.catalog().schema(past.databaseOid());
        CatalogObject now =
                old instanceof DatabaseDescriptor
                        ? live.catalog().database(old.oid())
                        : present.object(old.oid());
        return now != null && !accessTo(old, past).equals(accessTo(now, present));
    }

    private static List<Object> accessTo(CatalogObject object, Schema schema) {
        return List.of(
                Acls.owner(schema, object.oid()),
                Acls.grants(schema, Securable.of(object, schema)),
                object instanceof TableDescriptor table ? table.rowSecurity() : RowSecurity.NONE);
    }

    /// Restores the entries of ALTER DEFAULT PRIVILEGES. They replace those that a DROP has left behind.
    ///
    /// @param schemas the new oids of the restored schemas, by old oid; 0 stands for the whole database
    void putDefaultRights(long database, Map<Long, Long> schemas) {
        changeEach((old, role) -> {
            List<RoleDescriptor.DefaultRights> all = new ArrayList<>(role.defaultRights());
            all.removeIf(
                    each -> each.database() == database && schemas.containsValue(each.namespace()));
            for (RoleDescriptor.DefaultRights each : old.defaultRights()) {
                Long schema = schemas.get(each.namespace());
                if (schema != null && each.database() == source.schema().databaseOid()) {
                    all.add(
                            new RoleDescriptor.DefaultRights(
                                    session.newId(),
                                    database,
                                    schema,
                                    each.kind(),
                                    grants(each.grants())));
                }
            }
            return role.withDefaultRights(all);
        });
    }

    /// Restores the settings that roles had in the source's database.
    void putSettings(long database) {
        changeEach((old, role) -> {
            Map<String, String> settings = old.settingsIn(source.schema().databaseOid());
            return settings.isEmpty() ? role : role.withSettings(database, settings);
        });
    }

    /// @param change takes a role of the source and its live counterpart
    private void changeEach(BinaryOperator<RoleDescriptor> change) {
        for (RoleDescriptor old : source.schema().roles()) {
            Long oid = find(old.oid());
            RoleDescriptor role =
                    oid == null ? null : RoleDirectory.find(session.changes().known(), oid);
            if (role != null) {
                RoleDescriptor changed = change.apply(old, role);
                if (!changed.equals(role)) {
                    session.changes().put(changed);
                }
            }
        }
    }

    /// Gives the large objects of a restored database their live roles.
    void translateLargeObjects(long database) {
        LargeObjectStore store = new LargeObjectStore(session.changes().transaction(), database);
        store.changeAll(
                old -> {
                    LargeObject restored = withLiveRoles(old);
                    session.changes().locks().keepRolesOf(restored);
                    return !restored.equals(old);
                },
                old -> store.put(withLiveRoles(old)));
    }

    private LargeObject withLiveRoles(LargeObject old) {
        return new LargeObject(
                old.oid(),
                requireOwner(old.owner()),
                old.explicitGrants() == null ? null : grants(old.grants()));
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
