package io.quorate.sql.restore;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.store.RemovalLog.OwnedChange;
import io.quorate.sql.ddl.role.FormerRights;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.largeobject.LargeObject;
import io.quorate.sql.largeobject.LargeObjectStore;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.restore.LaterChanges.LastSeen;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the roles of a [RestoreSource] in the live catalog, and the rights that they get back. A
/// restore creates no role. The roles of a backup are found by name. Those of the cluster's own past
/// are found by oid, and get nothing that DROP OWNED or REASSIGN OWNED has taken since.
final class RestoredRoles {
    private final RestoreSource source;
    private final CatalogSession session;
    private final Schema past;
    private final Schema live;
    private final Set<String> warnings = new HashSet<>();

    /// Null for a backup.
    private final @Nullable LaterChanges later;

    RestoredRoles(RestoreSource source, CatalogSession session) {
        this.source = source;
        this.session = session;
        past = source.schema();
        live = session.changes().known();
        RestoreSource.OwnPast own = source.ownPast();
        later =
                own == null
                        ? null
                        : new LaterChanges(own.history(), own.at(), past, session.changes());
    }

    /// Null if the role is gone.
    @Nullable Long find(long oid) {
        if (oid == RightsDescriptor.PUBLIC || RoleDirectory.isBuiltIn(oid)) {
            return oid;
        }
        RoleDescriptor role =
                source.isOwnPast() ? live.role(oid) : RoleDirectory.find(live, nameOf(oid));
        return role == null ? null : (Long) role.oid();
    }

    /// Throws unless the session had the privileges of the object's owner, and has those of the role
    /// that would own it now.
    void requireFormerOwner(Securable object) {
        Principal principal = session.principal();
        if (principal.isSuperuser()) {
            return;
        }
        long oid = object.oid();
        LastSeen seen = lastSeen(oid);
        FormerRights last =
                replayed(oid, seen.schema(), Acls.owner(seen.schema(), oid), null, seen);
        if (!source.isOwnPast()
                || !Principal.of(past, principal.oid()).owns(object)
                || last.isOwnerLost()
                || !principal.hasPrivilegesOf(last.owner().oid())) {
            throw Principal.refusal("must be owner of " + object.noun() + " " + object.name());
        }
        if (!seen.isComplete()) {
            throw Principal.refusal(
                            "must be superuser to restore " + object.noun() + " " + object.name())
                    .withDetail("It was dropped before the cluster recorded changes of ownership.");
        }
    }

    /// Whether a copy could show old rows to a role that may not read them, and so has to be private.
    /// If so, warns of that.
    boolean warnIfAccessChanged(Stream<CatalogObject> objects) {
        boolean hasChanged = source.isOwnPast() && objects.anyMatch(this::hasOtherAccessNow);
        if (hasChanged) {
            warnOfPrivateCopy();
        }
        return hasChanged;
    }

    void warnOfPrivateCopy() {
        warn(
                "the owner or privileges have changed since, or row-level security applies, so the copy has no grants");
    }

    /// Policies would judge by the old rows, so they count as a change. So does an unknown last state.
    private boolean hasOtherAccessNow(CatalogObject old) {
        LastSeen seen = later == null ? null : later.lastSeen(old.oid());
        if (seen == null) {
            return !(old instanceof RoleDescriptor);
        }
        CatalogObject last =
                old instanceof DatabaseDescriptor
                        ? seen.schema().database()
                        : seen.schema().object(old.oid());
        return last == null
                || hasPolicies(old)
                || hasPolicies(last)
                || !accessTo(old, past).equals(accessTo(last, seen.schema()));
    }

    private static boolean hasPolicies(CatalogObject object) {
        return object instanceof TableDescriptor table && table.rowSecurity().isEnabled();
    }

    private static List<Object> accessTo(CatalogObject object, Schema schema) {
        return List.of(
                Acls.owner(schema, object.oid()),
                Acls.grants(schema, Securable.of(object, schema)));
    }

    /// Returns the role that owns an object now, or would own it if it had not been dropped.
    long lastOwnerOf(long object) {
        SequenceDescriptor sequence = past.sequence(object);
        long oid = sequence == null || sequence.ownerTable() == 0 ? object : sequence.ownerTable();
        LastSeen seen = lastSeen(oid);
        return requireOwner(
                replayed(oid, seen.schema(), Acls.owner(seen.schema(), oid), null, seen));
    }

    /// Returns the live owner of an object that has no grants.
    long ownerOf(long object, long oldOwner) {
        return restored(object, oldOwner, null).owner();
    }

    /// The owner and the grants that an object had, for its restored successor.
    RightsDescriptor rightsOf(long object, long successor) {
        RightsDescriptor rights =
                restored(object, Acls.owner(past, object), Acls.explicit(past, object));
        return new RightsDescriptor(successor, rights.owner(), rights.grants());
    }

    /// As [#rightsOf], for a schema. It gets the rights that it had when it was last seen.
    RightsDescriptor lastRightsOf(long schema, long successor) {
        LastSeen seen = lastSeen(schema);
        Schema last = seen.schema();
        return withLiveRoles(
                successor,
                replayed(schema, last, Acls.owner(last, schema), Acls.explicit(last, schema), seen),
                seen);
    }

    /// As [#rightsOf], for an object that returns only because another needs it. A view or SECURITY
    /// DEFINER routine opens its owner's rows, so it loses grants that may have been revoked since.
    RightsDescriptor rightsOfPrerequisite(CatalogObject old, long successor) {
        RightsDescriptor rights = rightsOf(old.oid(), successor);
        boolean lends =
                old instanceof ViewDescriptor
                        || (old instanceof RoutineDescriptor routine
                                && routine.attributes().isSecurityDefiner());
        if (!lends || !source.isOwnPast() || !hasOtherAccessNow(old)) {
            return rights;
        }
        warn(
                "%s \"%s\" is restored without grants, since they may have been revoked"
                        .formatted(old.noun(), old.name()));
        List<Grant> own =
                Acls.usual(Securable.of(old, past).kind(), rights.owner()).stream()
                        .filter(grant -> grant.grantee() == rights.owner())
                        .toList();
        return new RightsDescriptor(successor, rights.owner(), own);
    }

    /// Returns what is left of an object's owner and grants, with live roles.
    RightsDescriptor restored(long object, long owner, @Nullable List<Grant> grants) {
        LastSeen seen = lastSeen(object);
        FormerRights rights = replayed(object, past, owner, grants, seen);
        if (source.isOwnPast()
                && find(rights.owner().oid()) == null
                && Acls.owner(past, object) == owner) {
            // The object may have had another owner by the time that this one was dropped.
            return withLiveRoles(
                    object, rights.givenTo(roleOf(live, lastOwnerOf(object)), live), seen);
        }
        return withLiveRoles(object, rights, seen);
    }

    private RightsDescriptor withLiveRoles(long object, FormerRights rights, LastSeen seen) {
        long owner = requireOwner(rights);
        List<Grant> grants = rights.grants();
        return new RightsDescriptor(
                object, owner, grants == null ? null : liveGrants(grants, owner, seen));
    }

    /// No other role may stand in for an owner: views and SECURITY DEFINER functions would run with its privileges.
    private long requireOwner(FormerRights rights) {
        Long owner = find(rights.owner().oid());
        String name = rights.owner().name();
        String reassign =
                "As a superuser, name the new owner with REASSIGN OWNED BY %s TO a role, which may be the same one."
                        .formatted(Identifiers.quote(name));
        if (owner == null) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            source.isOwnPast()
                                    ? "role \"" + name + "\" has been dropped"
                                    : "role \"" + name + "\" does not exist")
                    .withDetail("It owns an object that is to be restored.")
                    .withHint(
                            "Create the role first." + (source.isOwnPast() ? " " + reassign : ""));
        }
        if (rights.isOwnerLost()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "DROP OWNED has taken an object that is to be restored from role \""
                                    + name
                                    + "\"")
                    .withHint(reassign);
        }
        return owner;
    }

    /// Applies the changes that an object has missed.
    ///
    /// @param schema has the owner
    private FormerRights replayed(
            long object, Schema schema, long owner, @Nullable List<Grant> grants, LastSeen seen) {
        FormerRights rights = new FormerRights(roleOf(schema, owner), false, grants);
        for (OwnedChange change : seen.missed()) {
            if (later != null && later.reaches(change, object)) {
                rights = rights.after(change, object == past.databaseOid(), live);
            }
        }
        return rights;
    }

    private LastSeen lastSeen(long object) {
        LastSeen seen = later == null ? null : later.lastSeen(object);
        return seen == null ? atSnapshot() : seen;
    }

    private LastSeen atSnapshot() {
        return later == null ? new LastSeen(past, List.of(), true) : later.atSnapshot();
    }

    /// Whether DROP OWNED has removed a role from the source's database since the snapshot.
    private boolean isRemoved(long role) {
        return later != null
                && later.atSnapshot().missed().stream()
                        .anyMatch(change ->
                                change.heir() == null
                                        && change.role().oid() == role
                                        && later.reaches(change, 0));
    }

    private static OwnedChange.Role roleOf(Schema schema, long oid) {
        return new OwnedChange.Role(oid, RoleDirectory.name(schema, oid));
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
                if (schema != null
                        && each.database() == past.databaseOid()
                        && !isRemoved(old.oid())) {
                    List<Grant> grants =
                            liveGrants(
                                    each.grants().stream()
                                            .filter(grant -> !isRemoved(grant.grantee()))
                                            .toList(),
                                    role.oid(),
                                    lastSeen(
                                            each.namespace() == 0
                                                    ? past.databaseOid()
                                                    : each.namespace()));
                    if (grants.isEmpty() && each.namespace() != 0) {
                        continue;
                    }
                    all.add(
                            new RoleDescriptor.DefaultRights(
                                    session.newId(), database, schema, each.kind(), grants));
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

    /// Gives the large objects of a restored database their live roles. Returns whether the database
    /// is a copy, and one of its objects has other rights now or is gone.
    boolean translateLargeObjects(long database) {
        Transaction transaction = session.changes().transaction();
        LargeObjectStore store = new LargeObjectStore(transaction, database);
        LargeObjectStore original = new LargeObjectStore(transaction, past.databaseOid());
        boolean isCopy = source.isOwnPast() && database != past.databaseOid();
        boolean[] hasChanged = {false};
        store.changeAll(
                old -> {
                    hasChanged[0] =
                            hasChanged[0] || (isCopy && !old.equals(original.find(old.oid())));
                    LargeObject restored = withLiveRoles(old);
                    session.changes().locks().keepRolesOf(restored);
                    return !restored.equals(old);
                },
                old -> store.put(withLiveRoles(old)));
        return hasChanged[0];
    }

    private LargeObject withLiveRoles(LargeObject old) {
        LastSeen seen = atSnapshot();
        RightsDescriptor rights =
                withLiveRoles(0, replayed(0, past, old.owner(), old.explicitGrants(), seen), seen);
        return new LargeObject(old.oid(), rights.owner(), rights.grants());
    }

    /// @param owner a live role
    private List<Grant> liveGrants(List<Grant> old, long owner, LastSeen seen) {
        List<Grant> kept = new ArrayList<>();
        for (Grant grant : old) {
            Long grantee = findOrWarn(grant.grantee());
            Long grantor = findOrWarn(grant.grantor());
            if (grantee == null || grantor == null) {
                continue;
            }
            if (seen.isComplete() || grantee == owner || grantee == RightsDescriptor.PUBLIC) {
                kept.add(
                        new Grant(
                                grantee,
                                grantor,
                                grant.column(),
                                grant.rights(),
                                grant.grantable()));
            } else {
                warn(
                        "the privileges of role \"%s\" are not restored, since the cluster did not record DROP OWNED at that time"
                                .formatted(nameOf(grant.grantee())));
            }
        }
        return kept;
    }

    /// A policy that loses all its roles applies to nobody, and is left out.
    TableDescriptor withPolicyRoles(TableDescriptor table) {
        RowSecurity security = table.rowSecurity();
        for (PolicyDescriptor policy : table.rowSecurity().policies()) {
            List<Long> roles =
                    policy.roles().stream()
                            .filter(role -> !isRemoved(role))
                            .map(this::findOrWarn)
                            .filter(Objects::nonNull)
                            .toList();
            security =
                    roles.isEmpty()
                            ? security.without(policy.oid())
                            : security.with(policy.withRoles(roles));
        }
        return table.withRowSecurity(security);
    }

    private @Nullable Long findOrWarn(long oid) {
        Long role = find(oid);
        if (role == null) {
            warn(
                    "role \"%s\" does not exist, so its privileges and policies are not restored"
                            .formatted(nameOf(oid)));
        }
        return role;
    }

    private void warn(String message) {
        if (warnings.add(message)) {
            session.warn("01000", message);
        }
    }

    private String nameOf(long oid) {
        return RoleDirectory.name(source.schema(), oid);
    }
}
