package io.quorate.sql.ddl.role;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.largeobject.LargeObject;
import io.quorate.sql.largeobject.LargeObjectStore;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.RoleStatement.GrantRights;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.txn.internal.Transaction;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The statements on the owners, privileges and comments of large objects. They write rows, and no schema version.
public final class LargeObjectChanges {
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final Schema schema;
    private final Principal actor;
    private final LargeObjectStore store;

    public LargeObjectChanges(DdlSession session) {
        this.session = session;
        changes = session.changes();
        schema = changes.known();
        actor = session.principal();
        store = new LargeObjectStore(changes.transaction(), schema.databaseOid());
    }

    public void comment(QualifiedName oid, @Nullable String text) {
        LargeObject object = lock(oid);
        object.requireOwner(actor);
        store.comment(object.oid(), text);
    }

    public void changeOwner(QualifiedName oid, Name owner) {
        RoleDescriptor heir = Roles.resolve(owner, session);
        move(lock(oid), heir);
    }

    void grant(GrantRights statement) {
        List<LargeObject> objects = statement.objects().stream().map(this::lock).toList();
        List<Long> grantees = GrantTargets.grantees(statement, session);
        Set<Right> wanted = rightsOf(statement);
        for (LargeObject object : objects) {
            AclEditor acl = new AclEditor(object.grants(), object.owner(), schema);
            long grantor =
                    actor.hasPrivilegesOf(object.owner())
                            ? object.owner()
                            : acl.bestGrantor(actor, 0, wanted);
            Set<Right> rights = EnumSet.copyOf(wanted);
            rights.retainAll(acl.ownOptions(grantor, 0));
            if (rights.isEmpty() && !object.allows(actor, Right.UPDATE)) {
                object.require(actor, Right.SELECT);
            }
            if (rights.isEmpty() || !(statement.privileges().isEmpty() || rights.equals(wanted))) {
                warn(statement.revoke(), rights.isEmpty(), object);
            }
            grantees.forEach(grantee -> acl.apply(statement, grantor, grantee, 0, rights));
            put(object.withGrants(acl.grants()));
        }
    }

    private static Set<Right> rightsOf(GrantRights statement) {
        Set<Right> rights = EnumSet.noneOf(Right.class);
        for (RoleStatement.Privilege privilege : statement.privileges()) {
            if (!privilege.columns().isEmpty()) {
                throw new QuorateException(
                        ErrorCode.INVALID_GRANT_OPERATION,
                        "column privileges are only valid for relations");
            }
            rights.addAll(GrantTargets.rights(privilege, Kind.LARGE_OBJECT));
        }
        return rights.isEmpty() ? Kind.LARGE_OBJECT.rights() : rights;
    }

    void reassign(long role, RoleDescriptor heir) {
        store.changeAll(each -> each.owner() == role, each -> move(each, heir));
    }

    void dropOwned(long role) {
        store.changeAll(
                each -> each.roles().contains(role),
                each -> {
                    if (each.owner() == role) {
                        store.delete(each.oid());
                    } else if (actor.hasPrivilegesOf(each.owner())) {
                        AclEditor acl = new AclEditor(each.grants(), each.owner(), schema);
                        acl.revokeAll(role);
                        store.put(each.withGrants(acl.grants()));
                    } else {
                        warn(true, true, each);
                    }
                });
    }

    /// A line for each object of this database that keeps the role from being dropped.
    List<String> describeDependents(long role, int linesMax) {
        return readDependents(
                role,
                schema.databaseOid(),
                all ->
                        all.limit(linesMax)
                                .map(each ->
                                        (each.owner() == role ? "owner of" : "privileges for")
                                                + " large object "
                                                + each.oid())
                                .toList());
    }

    long countDependents(long role, long database) {
        return readDependents(role, database, Stream::count);
    }

    /// Reads all that has committed by now, at any isolation level.
    private <T> T readDependents(
            long role, long database, Function<Stream<LargeObject>, T> reader) {
        Transaction transaction = changes.transaction();
        Supplier<T> read =
                () -> {
                    try (Stream<LargeObject> all =
                            new LargeObjectStore(transaction, database).objects(null)) {
                        return reader.apply(all.filter(each -> each.roles().contains(role)));
                    }
                };
        return changes.keepsSnapshot()
                ? transaction.statement().constraints().atLatest(read)
                : store.inStatement(read);
    }

    private void move(LargeObject object, RoleDescriptor heir) {
        if (object.owner() != heir.oid()) {
            object.requireOwner(actor);
            actor.requireMemberOf(heir);
            put(
                    new LargeObject(
                            object.oid(),
                            heir.oid(),
                            Ownership.moved(
                                    object.explicitGrants(), object.owner(), heir.oid(), schema)));
        }
    }

    private LargeObject lock(QualifiedName written) {
        long oid = (Long) TypeText.decode(SqlType.OID, written.last(), session.format());
        return store.inStatement(() -> store.lock(oid));
    }

    private void put(LargeObject object) {
        changes.locks().keepRolesOf(object);
        store.put(object);
    }

    private void warn(boolean revokes, boolean isNone, LargeObject object) {
        Grants.warn(revokes, isNone, "\"large object " + object.oid() + "\"", session);
    }
}
