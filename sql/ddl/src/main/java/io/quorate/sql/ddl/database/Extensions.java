package io.quorate.sql.ddl.database;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.routine.RoutineChanges;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.type.TypeAlterations;
import io.quorate.sql.parse.Workaround;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// CREATE and ALTER EXTENSION, and the lookups for DROP and COMMENT.
public final class Extensions {
    private Extensions() {}

    /// @param runner runs a statement of the extension's script
    public static void create(
            ObjectStatement.CreateExtension statement,
            DdlSession session,
            Consumer<Statement> runner) {
        String name = statement.name().text();
        SchemaTransaction changes = session.changes();
        if (changes.known().database().extension(name) != null) {
            String message = "extension \"" + name + "\" already exists";
            if (!statement.ifNotExists()) {
                throw new QuorateException(ErrorCode.DUPLICATE_OBJECT, message);
            }
            session.notice("42710", message + ", skipping");
            return;
        }
        AvailableExtension available = AvailableExtension.named(name);
        if (available == null) {
            QuorateException error =
                    new QuorateException(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "extension \"" + name + "\" is not available")
                            .withHint("The view pg_available_extensions lists those that are.");
            throw Workaround.suggest(error, "extension", name);
        }
        String namespace = null;
        for (Option option : statement.options()) {
            if (option.name().equals("schema")) {
                namespace = option.text();
            } else if (option.name().equals("version")
                    && !option.text().equals(available.version())) {
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "extension \"%s\" has no installation script nor update path for version \"%s\""
                                .formatted(name, option.text()));
            }
        }
        if (available == AvailableExtension.PG_CRON) {
            // Its members have their own schema, and dropping another must not remove the jobs.
            if (namespace != null && !namespace.equals(Schema.PG_CATALOG)) {
                session.notice(
                        "00000",
                        "extension \"pg_cron\" is always installed in schema \"pg_catalog\"");
            }
            namespace = Schema.PG_CATALOG;
        }
        Extension extension =
                available == AvailableExtension.PLPGSQL
                        ? language(namespace)
                        : new Extension(
                                session.newId(),
                                name,
                                namespaceOid(
                                        namespace == null ? session.creationSchema() : namespace,
                                        changes.known()));
        changes.requireKnownEverywhere(available);
        requireFreeTypeNames(
                name, AvailableExtension.schemaOf(extension, changes.known()), changes.known());
        changes.put(
                switch (available) {
                    case AMCHECK -> ExtensionScript.AMCHECK.run(extension, session, runner);
                    case LO -> ExtensionScript.LO.run(extension, session, runner);
                    case MODDATETIME -> ExtensionScript.MODDATETIME.run(extension, session, runner);
                    case TABLEFUNC -> ExtensionScript.TABLEFUNC.run(extension, session, runner);
                    case PG_CRON -> CronScript.run(extension, session, runner);
                    default -> extension;
                });
        long owner = session.principal().oid();
        if (owner != RoleDescriptor.SUPERUSER) {
            changes.put(new RightsDescriptor(extension.oid(), owner, null));
        }
    }

    private static void requireFreeTypeNames(String extension, String namespace, Schema schema) {
        for (SqlType type : ExtensionTypes.ALL) {
            if (ExtensionTypes.extensionOf(type).equals(extension)) {
                UserTypes.free(new QualifiedName(List.of(type.name()), 0), namespace, schema);
            }
        }
    }

    /// Moves an extension and its members to another schema.
    public static void move(String name, String namespace, DdlSession session) {
        SchemaTransaction changes = session.changes();
        Extension extension = require(name, changes.known());
        long target = namespaceOid(namespace, changes.known());
        if (target == extension.namespace()) {
            return;
        }
        if (!AvailableExtension.of(extension).isRelocatable()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "extension \"" + name + "\" does not support SET SCHEMA");
        }
        if (namespace.equals(Schema.PG_CATALOG) && !extension.members().isEmpty()) {
            throw DdlErrors.unsupported("extension \"" + name + "\" in schema pg_catalog", 0);
        }
        requireFreeTypeNames(name, namespace, changes.known());
        for (long oid : extension.members()) {
            CatalogObject member = changes.known().object(oid);
            if (member instanceof RoutineDescriptor routine) {
                RoutineChanges.rename(routine.withName(namespace, routine.name()), session);
            } else if (member instanceof TypeDescriptor type) {
                TypeAlterations.move(
                        new QualifiedName(List.of(type.schema(), type.name()), 0),
                        namespace,
                        type.name(),
                        session);
            }
        }
        changes.put(
                new Extension(
                        extension.oid(), name, target, extension.members(), extension.altered()));
    }

    /// Each extension has one version.
    public static void update(ObjectStatement.UpdateExtension statement, DdlSession session) {
        String name = statement.name().text();
        String version = AvailableExtension.of(require(name, session.changes().known())).version();
        if (statement.version() != null && !statement.version().equals(version)) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "extension \"%s\" has no update path from version \"%s\" to version \"%s\""
                            .formatted(name, version, statement.version()));
        }
        session.notice(
                "00000",
                "version \"%s\" of extension \"%s\" is already installed".formatted(version, name));
    }

    private static Extension language(@Nullable String namespace) {
        if (namespace != null && !namespace.equals(Schema.PG_CATALOG)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "extension \"plpgsql\" must be installed in schema \"pg_catalog\"");
        }
        return DatabaseDescriptor.PLPGSQL;
    }

    private static long namespaceOid(String name, Schema schema) {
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
