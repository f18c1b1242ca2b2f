package io.quorate.sql.ddl.role;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.DefaultRights;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.Subscription;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.store.RemovalLog.OwnedChange;
import io.quorate.sql.ddl.policy.PolicyChanges;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.largeobject.RoleLocks;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Gives objects their owners: new ones, by OWNER TO, and by REASSIGN OWNED and DROP OWNED.
public final class Ownership {

    private Ownership() {}

    /// Makes a role the owner of what a statement has created, with its default privileges. A sequence of a column
    /// goes to the owner of the table.
    ///
    /// @param before what the transaction saw when the statement began
    /// @param committed the node's newest catalog, which tells what other transactions have created meanwhile
    public static void adopt(long creator, Schema before, Catalog committed, DdlSession session) {
        SchemaTransaction changes = session.changes();
        Schema after = changes.known();
        if (after == before
                || (creator == RoleDirectory.SUPERUSER && after.objects().roles().isEmpty())) {
            return;
        }
        Schema others = committed.schema(after.databaseOid());
        for (Securable object : Securable.changed(before, after)) {
            if (after.rights(object.oid()) != null
                    || (object.isTemporary() && object.kind() == Kind.SCHEMA)) {
                continue;
            }
            // Without its record an object would fall to the superuser, and a view run with those
            // privileges.
            RightsDescriptor lost = before.rights(object.oid());
            if (lost != null) {
                changes.put(lost);
            }
            if (exists(object, before) || exists(object, others)) {
                continue;
            }
            SequenceDescriptor sequence = after.sequence(object.oid());
            long owner =
                    sequence == null || sequence.ownerTable() == 0
                            ? creator
                            : Acls.owner(changes.known(), sequence.ownerTable());
            RoleDescriptor role = RoleDirectory.find(after, owner);
            if (role == null) {
                throw Principal.refusal("the session's role may no longer create objects");
            }
            CatalogObject made = after.object(object.oid());
            List<Grant> grants =
                    made != null && Securable.privilegesOf(made) == null
                            ? null
                            : DefaultPrivileges.of(object, role, after);
            // A function may create a temporary object inside another role's CREATE TABLE AS,
            // which would adopt an object without a record.
            if (owner != RoleDirectory.SUPERUSER || grants != null || object.isTemporary()) {
                changes.put(new RightsDescriptor(object.oid(), owner, grants));
            }
        }
    }

    private static boolean exists(Securable object, Schema schema) {
        long oid = object.oid();
        return schema.object(oid) != null || schema.catalog().database(oid) != null;
    }

    /// ALTER … OWNER TO.
    public static void change(ObjectKind kind, QualifiedName name, Name owner, DdlSession session) {
        change(GrantTargets.object(kind, name, session).oid(), owner, session);
    }

    /// For an object of any kind.
    public static void change(long object, Name owner, DdlSession session) {
        move(object, Roles.resolve(owner, session).oid(), session.changes());
    }

    /// The new owner takes the old one's place in the grants. A table's sequences go with it.
    private static void move(long object, long to, SchemaTransaction changes) {
        Schema schema = changes.known();
        TextSearchDescriptor configuration = schema.searchConfiguration(object);
        if (configuration != null) {
            changes.put(configuration.withOwner(to));
            return;
        }
        if (schema.object(object) instanceof Subscription subscription
                && !Principal.of(schema, to).isSuperuser()) {
            throw Principal.refusal(
                            "permission denied to change owner of subscription \""
                                    + subscription.name()
                                    + "\"")
                    .withHint("The owner of a subscription must be a superuser.");
        }
        Publication publication = schema.replication().publication(object);
        if (publication != null) {
            if ((publication.isForAllTables() || !publication.schemas().isEmpty())
                    && !Principal.of(schema, to).isSuperuser()) {
                throw Principal.refusal(
                                "permission denied to change owner of publication \""
                                        + publication.name()
                                        + "\"")
                        .withHint(
                                "The owner of a FOR ALL TABLES or FOR TABLES IN SCHEMA publication must be a superuser.");
            }
            changes.put(publication.withOwner(to));
            return;
        }
        for (SequenceDescriptor sequence : schema.sequencesOf(object)) {
            move(sequence.oid(), to, changes);
        }
        if (schema.object(object) instanceof TypeDescriptor type) {
            schema.companionsOf(type).forEach(each -> move(each.oid(), to, changes));
        }
        changes.put(
                new RightsDescriptor(
                        object,
                        to,
                        moved(
                                Acls.explicit(schema, object),
                                Acls.owner(schema, object),
                                to,
                                schema)));
    }

    /// The grants with a new owner in the old one's place.
    static @Nullable List<Grant> moved(
            @Nullable List<Grant> grants, long from, long to, Schema schema) {
        if (grants == null) {
            return null;
        }
        AclEditor acl = new AclEditor(List.of(), to, schema);
        for (Grant each : grants) {
            acl.add(
                    new Grant(
                            each.grantee() == from ? to : each.grantee(),
                            each.grantor() == from ? to : each.grantor(),
                            each.column(),
                            each.rights(),
                            each.grantable()));
        }
        return acl.grants();
    }

    /// REASSIGN OWNED and DROP OWNED, in the current database.
    static void owned(RoleStatement.Owned statement, OwnedDrops drops, DdlSession session) {
        Name receiver = statement.receiver();
        Principal actor = session.principal();
        String denial =
                "permission denied to " + (receiver == null ? "drop" : "reassign") + " objects";
        RoleDescriptor heir = receiver == null ? null : Roles.resolve(receiver, session);
        NavigableMap<Long, CommentTarget> dropped = new TreeMap<>();
        for (Name name : statement.roles()) {
            RoleDescriptor role = Roles.resolve(name, session);
            if (!actor.hasPrivilegesOf(role.oid())
                    || (heir != null && !actor.hasPrivilegesOf(heir.oid()))) {
                throw Principal.refusal(denial);
            }
            if (RoleDirectory.isBuiltIn(role.oid())) {
                throw new QuorateException(
                        ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                        "cannot %s objects owned by role %s because they are required by the database system"
                                .formatted(
                                        heir == null ? "drop" : "reassign ownership of",
                                        role.name()));
            }
            session.changes()
                    .log(
                            new OwnedChange(
                                    session.changes().known().databaseOid(),
                                    new OwnedChange.Role(role.oid(), role.name()),
                                    heir == null
                                            ? null
                                            : new OwnedChange.Role(heir.oid(), heir.name()),
                                    actor.isSuperuser()));
            if (heir == null) {
                Schema schema = session.changes().known();
                for (Securable object : ownedBy(role, schema)) {
                    if (object.kind() != Kind.DATABASE
                            && !(schema.object(object.oid()) instanceof Subscription)) {
                        dropped.put(object.oid(), object.address(schema));
                    }
                }
                revokeAll(role.oid(), session);
                new PolicyChanges(session).removeRole(role.oid());
                new LargeObjectChanges(session).dropOwned(role.oid());
                continue;
            }
            new LargeObjectChanges(session).reassign(role.oid(), heir);
            for (Securable object : ownedBy(role, session.changes().known())) {
                if (!(session.changes().known().object(object.oid())
                        instanceof DatabaseDescriptor.Extension)) {
                    new StatementPrivileges(session.changes().known(), session.searchPath(), actor)
                            .changeOwner(object, heir);
                }
                move(object.oid(), heir.oid(), session.changes());
            }
        }
        drops.drop(List.copyOf(dropped.descendingMap().values()), statement.cascade());
    }

    private static List<Securable> ownedBy(RoleDescriptor role, Schema schema) {
        return Securable.owned(schema).stream()
                .filter(object -> Acls.owner(schema, object.oid()) == role.oid())
                .toList();
    }

    private static void revokeAll(long role, DdlSession session) {
        SchemaTransaction changes = session.changes();
        Schema schema = changes.known();
        for (Securable object : Securable.all(schema)) {
            List<Grant> grants = Acls.explicit(schema, object.oid());
            long owner = Acls.owner(schema, object.oid());
            if (grants == null || owner == role || !mentions(grants, role)) {
                continue;
            }
            if (!session.principal().owns(object)) {
                session.warn(
                        "01006", "no privileges could be revoked for \"" + object.name() + "\"");
            } else {
                AclEditor acl = new AclEditor(grants, owner, schema);
                acl.revokeAll(role);
                changes.put(new RightsDescriptor(object.oid(), owner, acl.grants()));
            }
        }
        for (RoleDescriptor creator : schema.roles()) {
            List<DefaultRights> kept = new ArrayList<>();
            for (DefaultRights each : creator.defaultRights()) {
                List<Grant> rest =
                        each.grants().stream().filter(grant -> grant.grantee() != role).toList();
                if (each.database() != schema.databaseOid()) {
                    kept.add(each);
                } else if (creator.oid() != role
                        && !Set.copyOf(rest)
                                .equals(
                                        Set.copyOf(
                                                each.namespace() == 0
                                                        ? Acls.usual(each.kind(), creator.oid())
                                                        : List.of()))) {
                    kept.add(
                            new DefaultRights(
                                    each.oid(),
                                    each.database(),
                                    each.namespace(),
                                    each.kind(),
                                    rest));
                }
            }
            if (!kept.equals(creator.defaultRights())) {
                changes.put(creator.withDefaultRights(kept));
            }
        }
    }

    /// Gives a role's extensions, in all databases, to the superuser. They do not keep the role from being dropped.
    static void releaseExtensions(long role, SchemaTransaction changes) {
        for (Schema schema : changes.catalog().schemas()) {
            for (CatalogObject extension : schema.database().extensions()) {
                if (extension.ownerIn(schema) == role) {
                    changes.changeIn(
                            schema.databaseOid(), all -> all.withoutRights(extension.oid()));
                }
            }
        }
    }

    /// What keeps a role from being dropped, a line for each; objects of other databases are only counted.
    static List<String> dependents(long role, int linesMax, DdlSession session) {
        LargeObjectChanges largeObjects = new LargeObjectChanges(session);
        session.changes().locks().lockExclusively(RoleLocks.nameOf(role));
        Schema current = session.changes().known();
        List<String> lines = new ArrayList<>(dependentsIn(current, role, true, session));
        lines.addAll(largeObjects.describeDependents(role, linesMax));
        for (Schema other : current.catalog().schemas()) {
            long count =
                    other.databaseOid() == current.databaseOid()
                            ? 0
                            : dependentsIn(other, role, false, session).size()
                                    + largeObjects.countDependents(role, other.databaseOid());
            if (count > 0) {
                lines.add(
                        count
                                + (count == 1 ? " object" : " objects")
                                + " in database "
                                + other.database().name());
            }
        }
        return lines;
    }

    private static List<String> dependentsIn(
            Schema schema, long role, boolean withDatabases, DdlSession session) {
        Map<Long, String> lines = new TreeMap<>();
        for (Securable object : Securable.owned(schema)) {
            // Temporary objects keep no role, since those of other sessions cannot be seen.
            if ((object.kind() == Kind.DATABASE && !withDatabases) || object.isTemporary()) {
                continue;
            }
            String name =
                    object.noun()
                            + " "
                            + (object.namespace().isEmpty()
                                    ? object.name()
                                    : session.shown(object.namespace(), object.name()));
            if (Acls.owner(schema, object.oid()) == role) {
                lines.put(object.oid(), "owner of " + name);
            } else if (mentions(Acls.grants(schema, object), role)) {
                lines.put(object.oid(), "privileges for " + name);
            }
        }
        for (TableDescriptor table : schema.tables()) {
            for (PolicyDescriptor policy : table.rowSecurity().policies()) {
                if (policy.roles().contains(role)) {
                    lines.put(
                            policy.oid(),
                            "target of policy "
                                    + policy.name()
                                    + " on "
                                    + session.described(table));
                }
            }
        }
        for (RoleDescriptor creator : schema.roles()) {
            for (DefaultRights each : creator.defaultRights()) {
                if (each.appliesIn(schema)
                        && (creator.oid() == role || mentions(each.grants(), role))) {
                    String objects =
                            each.kind() == Kind.TABLE
                                    ? "relations"
                                    : each.kind().name().toLowerCase(Locale.ROOT) + "s";
                    String place =
                            schema.namespaces().stream()
                                    .filter(namespace -> namespace.oid() == each.namespace())
                                    .map(namespace -> " in schema " + namespace.name())
                                    .collect(Collectors.joining());
                    lines.put(
                            each.oid(),
                            (creator.oid() == role ? "owner of" : "privileges for")
                                    + " default privileges on new "
                                    + objects
                                    + " belonging to role "
                                    + creator.name()
                                    + place);
                }
            }
        }
        return List.copyOf(lines.values());
    }

    private static boolean mentions(List<Grant> grants, long role) {
        return grants.stream()
                .anyMatch(grant -> grant.grantee() == role || grant.grantor() == role);
    }
}
