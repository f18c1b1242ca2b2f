package io.quorate.sql.restore;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import java.util.Map;
import java.util.TreeMap;

/// Provides the schemas that restored objects go into.
///
/// @param live the database before the restore
record RestoredSchemas(Schema past, Schema live, RestoredRoles roles, DdlSession session) {
    /// Creates the selected schemas, and checks those that tables are to move to. Returns the oids of the former by old oid.
    ///
    /// @param isPrivate whether new schemas go to the current role, without grants
    Map<Long, Long> put(RestoreSet set, boolean keepsIds, boolean isPrivate) {
        Map<Long, Long> oids = new TreeMap<>();
        for (RestoreSet.WholeSchema schema : set.schemas()) {
            oids.put(schema.old().oid(), put(schema, keepsIds, isPrivate));
        }
        for (RestoreSet.Member member : set.members().values()) {
            String target = member.root().newSchema();
            if (target != null && session.changes().known().namespace(target) == null) {
                throw DdlErrors.missingSchema(target);
            }
            if (target != null && Schema.isTemporary(target)) {
                throw DdlErrors.unsupported("restoring into a temporary schema", 0);
            }
        }
        return oids;
    }

    private long put(RestoreSet.WholeSchema schema, boolean keepsIds, boolean isPrivate) {
        String name = schema.name();
        NamespaceDescriptor existing = live.namespace(name);
        if (existing != null && schema.newName() == null) {
            roles.requireFormerOwner(Securable.of(schema.old()));
            session.notice(
                    "00000",
                    "schema \"" + name + "\" exists, and keeps its present owner and privileges");
            return existing.oid();
        }
        DdlErrors.refuseReservedSchema(name);
        if (live.hasNamespace(name)) {
            throw RestoredNames.taken(ErrorCode.DUPLICATE_SCHEMA, "schema", name);
        }
        long oid = keepsIds ? schema.old().oid() : session.newId();
        create(schema.old(), new NamespaceDescriptor(oid, name));
        if (isPrivate) {
            session.changes().put(new RightsDescriptor(oid, session.principal().oid(), null));
        }
        return oid;
    }

    /// Makes sure that the session may create objects in a schema, and restores the schema if it is gone.
    String open(String schema) {
        if (live.namespace(schema) != null) {
            session.principal().requireOnSchema(RightsDescriptor.Right.CREATE, schema);
        } else if (session.changes().known().namespace(schema) == null) {
            create(
                    Check.present(past.namespace(schema), "it had the object"),
                    new NamespaceDescriptor(session.newId(), schema));
            session.notice("00000", "schema \"" + schema + "\" is restored too");
        }
        return schema;
    }

    private void create(NamespaceDescriptor old, NamespaceDescriptor restored) {
        session.principal().require(RightsDescriptor.Right.CREATE, Securable.of(live.database()));
        roles.requireFormerOwner(Securable.of(old));
        SchemaTransaction changes = session.changes();
        changes.put(restored);
        changes.put(roles.lastRightsOf(old.oid(), restored.oid()));
        changes.comment(restored.address(), past.comments().get(old.address()));
        roles.putDefaultRights(live.databaseOid(), Map.of(old.oid(), restored.oid()));
    }
}
