package io.quorate.sql.ddl;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.ddl.collation.CollationChanges;
import io.quorate.sql.ddl.extension.Extensions;
import io.quorate.sql.ddl.publication.PublicationChanges;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.ddl.subscription.SubscriptionChanges;
import io.quorate.sql.ddl.textsearch.ConfigurationChanges;
import io.quorate.sql.ddl.type.TypeAlterations;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.ObjectStatement.AlterObject;
import io.quorate.sql.parse.ast.ObjectStatement.CreateObject;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The statements that kinds of objects have in common: CREATE of a [generic][ObjectKind#isGeneric] kind, RENAME TO, SET SCHEMA
/// and OWNER TO. Relations and routines have statements of their own.
record ObjectChanges(DdlSession session) {
    /// Builds the descriptor of a new object from the statement's options. Each generic kind has a case.
    private CatalogObject.InSchema define(CreateObject statement, String namespace) {
        return switch (statement.kind()) {
            case COLLATION -> new CollationChanges(session).define(statement, namespace);
            default -> throw Check.unreachable(statement.kind() + " has no definition");
        };
    }

    void create(CreateObject statement) {
        String namespace = ObjectNames.creationSchema(statement.name(), session);
        CatalogKind kind = CatalogKind.valueOf(statement.kind().name());
        refuseTemporary(kind, namespace);
        CatalogObject.InSchema object = define(statement, namespace);
        if (!isTaken(object)) {
            session.changes().put(object);
            return;
        }
        String message = "%s \"%s\" already exists".formatted(kind.noun(), object.name());
        if (!statement.ifNotExists()) {
            throw new QuorateException(ErrorCode.DUPLICATE_OBJECT, message);
        }
        RunningScript.requireMember(
                session.changes().known().findObject(kind, namespace, object.name(), List.of()),
                session);
        session.notice("42710", message + ", skipping");
    }

    void alter(AlterObject statement) {
        ObjectKind kind = statement.kind();
        QualifiedName name = statement.name();
        switch (statement.action()) {
            case AlterAction.RenameTo rename -> move(kind, name, null, rename.name().text());
            case AlterAction.SetSchema _
                    when kind == ObjectKind.SCHEMA || kind == ObjectKind.DATABASE ->
                    throw DdlErrors.unsupported(
                            "this form of ALTER " + kind.sql(), statement.position());
            case AlterAction.SetSchema set -> move(kind, name, set.schema().text(), name.last());
            // These may be temporary or the system's, which the lookup of GRANT refuses.
            case AlterAction.OwnerTo change
                    when kind == ObjectKind.SCHEMA
                            || kind == ObjectKind.TYPE
                            || kind == ObjectKind.DOMAIN ->
                    Ownership.change(kind, name, change.owner(), session);
            case AlterAction.OwnerTo change ->
                    Ownership.change(require(kind, name).oid(), change.owner(), session);
        }
    }

    /// Finds the object that a statement is to change, and throws if there is none. Not for relations, types and routines.
    CatalogObject require(ObjectKind kind, QualifiedName name) {
        Schema schema = session.changes().known();
        String namespace = kind.isGeneric() ? ObjectNames.schemaOf(name) : null;
        CatalogObject found =
                switch (kind) {
                    case DATABASE -> schema.catalog().requireDatabase(name.last());
                    case SCHEMA -> schema.namespace(name.last());
                    case COLLATION -> new CollationChanges(session).changeable(name);
                    case EXTENSION -> Extensions.require(name.last(), schema);
                    case TEXT_SEARCH_CONFIGURATION ->
                            new ConfigurationChanges(session).require(name);
                    case SUBSCRIPTION ->
                            SubscriptionChanges.owned(
                                    name.last(), session.changes().known(), session.principal());
                    case PUBLICATION -> new PublicationChanges(session).owned(name.last());
                    default ->
                            schema.findObject(
                                    CatalogKind.valueOf(kind.name()),
                                    namespace,
                                    name.last(),
                                    session.searchPath());
                };
        if (found != null) {
            return found;
        }
        if (namespace != null) {
            DdlErrors.requireSchema(namespace, schema, 0);
        }
        throw kind == ObjectKind.SCHEMA
                ? DdlErrors.missingSchema(name.last())
                : new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT,
                        "%s \"%s\" does not exist"
                                .formatted(
                                        kind.sql().toLowerCase(Locale.ROOT),
                                        String.join(".", name.parts())));
    }

    /// Gives an object another name, or another schema unless `namespace` is null.
    private void move(
            ObjectKind kind, QualifiedName name, @Nullable String namespace, String newName) {
        switch (kind) {
            case SUBSCRIPTION -> SubscriptionChanges.rename(name.last(), newName, session);
            case SCHEMA -> Namespaces.rename(name.last(), newName, session);
            case TYPE, DOMAIN -> TypeAlterations.move(name, namespace, newName, session);
            case TEXT_SEARCH_CONFIGURATION ->
                    new ConfigurationChanges(session).move(name, namespace, newName);
            default -> move((CatalogObject.InSchema) require(kind, name), namespace, newName);
        }
    }

    private void move(CatalogObject.InSchema object, @Nullable String namespace, String newName) {
        String target = namespace == null ? object.schema() : namespace;
        refuseTemporary(object.catalogKind(), target);
        DdlErrors.requireSchema(target, session.changes().known(), 0);
        if (object.schema().equals(namespace)) {
            return;
        }
        CatalogObject.InSchema moved = object.withName(target, newName);
        if (isTaken(moved)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT,
                    "%s \"%s\" already exists in schema \"%s\""
                            .formatted(object.noun(), newName, target));
        }
        session.changes().put(moved);
    }

    /// Whether an object of the same kind has the name. Predefined collations count.
    private boolean isTaken(CatalogObject.InSchema object) {
        Schema schema = session.changes().known();
        return object instanceof CollationDescriptor
                ? Collations.find(object.schema(), object.name(), schema, List.of()) != null
                : schema.findObject(object.catalogKind(), object.schema(), object.name(), List.of())
                        != null;
    }

    private static void refuseTemporary(CatalogKind kind, String namespace) {
        if (Schema.isTemporary(namespace)) {
            throw DdlErrors.unsupported("a temporary " + kind.noun(), 0);
        }
    }
}
