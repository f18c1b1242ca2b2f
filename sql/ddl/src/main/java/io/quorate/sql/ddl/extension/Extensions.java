package io.quorate.sql.ddl.extension;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.routine.OperatorChanges;
import io.quorate.sql.ddl.routine.RoutineChanges;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.type.TypeAlterations;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.function.Consumer;

/// ALTER EXTENSION SET SCHEMA, and the lookups that the statements on extensions share.
public final class Extensions {
    private Extensions() {}

    static void requireFreeTypeNames(String extension, String namespace, Schema schema) {
        for (SqlType type : ExtensionTypes.ALL) {
            if (ExtensionTypes.extensionOf(type).equals(extension)) {
                UserTypes.free(new QualifiedName(List.of(type.name()), 0), namespace, schema);
            }
        }
    }

    /// Moves an extension and its members to another schema.
    ///
    /// @param runner runs a statement that moves one member
    public static void move(
            String name,
            AlterAction.SetSchema action,
            DdlSession session,
            Consumer<Statement> runner) {
        String namespace = action.schema().text();
        SchemaTransaction changes = session.changes();
        Extension extension = require(name, changes.known());
        long target = namespaceOid(namespace, changes.known());
        if (target == extension.namespace()) {
            return;
        }
        if (!extension.isRelocatable()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "extension \"" + name + "\" does not support SET SCHEMA");
        }
        if (namespace.equals(Schema.PG_CATALOG) && !extension.members().isEmpty()) {
            throw DdlErrors.unsupported("extension \"" + name + "\" in schema pg_catalog", 0);
        }
        requireFreeTypeNames(name, namespace, changes.known());
        if (extension.members().contains(target)) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "cannot move extension \"%s\" into schema \"%s\" because the extension contains the schema"
                            .formatted(name, namespace));
        }
        Schema before = changes.known();
        String home = AvailableExtension.schemaOf(extension, before);
        for (long oid : extension.members()) {
            CatalogObject member =
                    Check.present(before.object(oid), "members go with their extension");
            String current = member.schemaIn(before);
            if (!current.isEmpty() && !current.equals(home)) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "extension \"" + name + "\" does not support SET SCHEMA")
                        .withDetail(
                                "%s %s is not in the extension's schema \"%s\""
                                        .formatted(
                                                member.noun(),
                                                session.shown(current, member.name()),
                                                home));
            }
            // The owner of a trusted extension does not own its members.
            session.actAs(RoleDescriptor.SUPERUSER, () -> move(oid, home, action, session, runner));
        }
        changes.put(require(name, changes.known()).withNamespace(target));
    }

    private static void move(
            long oid,
            String from,
            AlterAction.SetSchema action,
            DdlSession session,
            Consumer<Statement> runner) {
        Schema known = session.changes().known();
        CatalogObject member = Check.present(known.object(oid), "members go with their extension");
        QualifiedName name = new QualifiedName(List.of(from, member.name()), 0);
        String to = action.schema().text();
        switch (member) {
            case RoutineDescriptor routine ->
                    RoutineChanges.rename(routine.withName(to, routine.name()), session);
            case OperatorDescriptor operator -> OperatorChanges.move(operator, to, session);
            case TypeDescriptor type -> TypeAlterations.move(name, to, type.name(), session);
            // A sequence of a column moves with its table.
            case SequenceDescriptor sequence when sequence.ownerTable() != 0 -> {}
            case TableDescriptor _, ViewDescriptor _, SequenceDescriptor _ ->
                    runner.accept(
                            new TableStatement.AlterTable(
                                    ObjectKind.TABLE, false, false, name, List.of(action), 0));
            case NamespaceDescriptor _, CastDescriptor _ -> {}
            default ->
                    runner.accept(
                            new ObjectStatement.AlterObject(
                                    ObjectKind.valueOf(member.catalogKind().name()),
                                    name,
                                    action,
                                    0));
        }
    }

    static long namespaceOid(String name, Schema schema) {
        if (name.equals(Schema.PG_CATALOG)) {
            return DatabaseDescriptor.PLPGSQL.namespace();
        }
        DdlErrors.requireSchema(name, schema, 0);
        NamespaceDescriptor namespace = schema.namespace(name);
        if (namespace == null || Schema.isTemporary(name)) {
            throw new QuorateException(
                    ErrorCode.INSUFFICIENT_PRIVILEGE, "permission denied for schema " + name);
        }
        return namespace.oid();
    }

    /// Throws UNDEFINED_OBJECT if it is not installed.
    public static Extension require(String name, Schema schema) {
        Extension extension = schema.database().extension(name);
        if (extension == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, "extension \"" + name + "\" does not exist");
        }
        return extension;
    }
}
