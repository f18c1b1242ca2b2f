package io.quorate.sql.ddl.schema;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The script of an extension that a session is running.
///
/// @param isBuiltIn whether the extension comes with the server, and so may define native functions
/// @param role the oid of the role that the script begins as
/// @param dumped takes the arguments of its calls of `pg_extension_config_dump`
public record RunningScript(
        String extension, boolean isBuiltIn, long role, Map<Long, String> dumped) {
    public boolean hasMember(long oid, Schema schema) {
        DatabaseDescriptor.Extension installed = schema.database().extension(extension);
        return installed != null && installed.members().contains(oid);
    }

    /// Throws 55000 if a script's OR REPLACE or IF NOT EXISTS has met an object that is no member.
    /// The owner of that object could otherwise change what the extension does.
    public static void requireMember(@Nullable CatalogObject found, CatalogSession session) {
        RunningScript script = session.script();
        Schema schema = session.changes().known();
        if (script == null
                || found == null
                || script.hasMember(found.oid(), schema)
                || Schema.isTemporary(found.schemaIn(schema))) {
            return;
        }
        String described =
                switch (found) {
                    case RoutineDescriptor routine -> session.described(routine);
                    case CatalogObject.InSchema named ->
                            named.noun() + " " + session.shown(named.schema(), named.name());
                    default -> found.noun() + " " + found.name();
                };
        throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "%s is not a member of extension \"%s\""
                                .formatted(described, script.extension))
                .withDetail(
                        found instanceof RoutineDescriptor || found instanceof ViewDescriptor
                                ? "An extension is not allowed to replace an object that it does not own."
                                : "An extension may only use CREATE ... IF NOT EXISTS to skip object creation if the conflicting object is one that it already owns.");
    }

    /// Carries out `pg_extension_config_dump`. A condition is code that the role of a dump runs, so
    /// a routine with fewer privileges than the script cannot set one.
    public static void dump(
            @Nullable RunningScript script,
            long oid,
            String condition,
            Schema schema,
            Principal caller) {
        if (script == null || !caller.hasPrivilegesOf(script.role)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "pg_extension_config_dump() can only be called from an SQL script executed by CREATE EXTENSION");
        }
        CatalogObject table = schema.object(oid);
        if (!(table instanceof Relation || table instanceof SequenceDescriptor)) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE, "OID " + oid + " does not refer to a table");
        }
        if (!script.hasMember(oid, schema)) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "table \"%s\" is not a member of the extension being created"
                            .formatted(table.name()));
        }
        script.dumped.put(oid, condition);
    }
}
