package io.quorate.sql.ddl;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.drop.ObjectDescriptions;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.textsearch.ConfigurationChanges;
import io.quorate.sql.parse.ast.ObjectStatement.Drop;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.stored.CollationNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One DROP statement: finds the objects that it names, and hands them to a [Cascade].
final class Drops {
    private final Drop statement;
    private final DdlSession session;
    private final SchemaTransaction changes;

    Drops(Drop statement, DdlSession session) {
        this.statement = statement;
        this.session = session;
        this.changes = session.changes();
    }

    void run() {
        List<CommentTarget> named = new ArrayList<>();
        for (QualifiedName name : statement.names()) {
            CommentTarget found = find(name);
            if (found == null) {
                missing(name);
            } else {
                named.add(found);
            }
        }
        drop(named, statement.cascade(), session);
    }

    /// Drops objects with their dependents.
    static void drop(List<CommentTarget> named, boolean cascades, DdlSession session) {

        new Cascade(named, session).drop(cascades);
    }

    private @Nullable CommentTarget find(QualifiedName name) {
        return switch (statement.kind()) {
            case TABLE, VIEW, MATERIALIZED_VIEW -> findRelation(name);
            case INDEX -> {
                Target found = findIndex(name);
                yield found == null ? null : relation(found.index().oid());
            }
            default -> {
                CatalogObject found = findObject(name);
                yield found == null ? null : found.address();
            }
        };
    }

    private @Nullable CatalogObject findObject(QualifiedName name) {
        return switch (statement.kind()) {
            case SCHEMA -> findNamespace(name.last());
            case TYPE, DOMAIN -> findType(name);
            case COLLATION -> findCollation(name);
            case EXTENSION -> changes.known().database().extension(name.last());
            case TEXT_SEARCH_CONFIGURATION -> new ConfigurationChanges(session).find(name);
            // The only rules are those that define views.
            case RULE -> {
                if (!statement.ifExists() || name.last().equals("_RETURN")) {
                    throw DdlErrors.unsupported("DROP RULE", statement.position());
                }
                yield null;
            }
            default -> {
                CatalogKind kind = CatalogKind.of(statement.kind());
                if (kind == null) {
                    throw DdlErrors.unsupported(
                            "DROP " + statement.kind().sql(), statement.position());
                }
                yield changes.known()
                        .findObject(
                                kind,
                                ObjectNames.schemaOf(name),
                                name.last(),
                                session.searchPath());
            }
        };
    }

    private @Nullable CatalogObject findNamespace(String name) {
        NamespaceDescriptor namespace = changes.known().namespace(name);
        if (namespace == null && changes.known().hasNamespace(name)) {
            throw requiredBySystem("schema " + name);
        }
        return namespace;
    }

    private @Nullable CatalogObject findType(QualifiedName name) {
        TypeDescriptor type =
                changes.known()
                        .findType(ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (type != null
                && statement.kind() == ObjectKind.DOMAIN
                && !(type instanceof TypeDescriptor.DomainType)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "\"" + name.last() + "\" is not a domain");
        }
        return type;
    }

    private @Nullable CatalogObject findCollation(QualifiedName name) {
        CollationDescriptor collation =
                CollationNames.find(name, changes.known(), session.searchPath());
        if (collation != null && collation.isPredefined()) {
            throw requiredBySystem(new ObjectDescriptions(changes.known(), session).of(collation));
        }
        return collation;
    }

    private static QuorateException requiredBySystem(String object) {
        return new QuorateException(
                ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                "cannot drop " + object + " because it is required by the database system");
    }

    private @Nullable Target findIndex(QualifiedName name) {
        Relations.NamedIndex found = Relations.findIndex(name, session);
        return found == null ? null : new Target(found.table().oid(), found.index());
    }

    static CommentTarget relation(long oid) {
        return new CommentTarget(CommentTarget.RELATION, oid, 0);
    }

    private @Nullable CommentTarget findRelation(QualifiedName name) {
        Relation found =
                changes.known().find(ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (found == null || isSkipped(found, name)) {
            return null;
        }
        String kind = statement.kind().sql().toLowerCase(Locale.ROOT);
        if (!(found instanceof SystemView) && !found.kind().equals(kind)) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE, "\"" + name.last() + "\" is not a " + kind)
                    .withHint(
                            "Use DROP "
                                    + found.kind().toUpperCase(Locale.ROOT)
                                    + " to remove a "
                                    + found.kind()
                                    + ".");
        }
        if (found instanceof SystemView view) {
            throw DdlErrors.systemCatalog(view);
        }
        return relation(found.oid());
    }

    /// Whether IF EXISTS passes over a system relation whose name a user's relation may have, as
    /// in a script that drops and creates its own.
    private boolean isSkipped(Relation found, QualifiedName name) {
        return statement.ifExists()
                && name.qualifier().isEmpty()
                && found instanceof SystemView view
                && view.traits().postdatesUserObjects();
    }

    /// The first step of DROP INDEX CONCURRENTLY; null if nothing is left to do.
    @Nullable Target beginIndexDrop() {
        QualifiedName name = statement.names().getFirst();
        Target found = findIndex(name);
        TableDescriptor table = found == null ? null : changes.known().table(found.table());
        if (found == null
                || table == null
                || changes.temporary().has(table)
                || table.isPartitioned()) {
            run();
            return null;
        }
        changes.lock(DdlLock.ONLINE, table);
        IndexDescriptor index = found.index();
        new Cascade(List.of(relation(index.oid())), session).check(false);
        if (index.isBeingBuilt()) {
            changes.put(table.withoutIndex(index.oid()).compatibleWith(table));
            return null;
        }
        changes.put(
                table.withIndex(index.withState(IndexDescriptor.State.DROPPING))
                        .compatibleWith(table));
        return found;
    }

    private void missing(QualifiedName name) {
        String namespace = ObjectNames.schemaOf(name);
        if (namespace != null && !changes.known().hasNamespace(namespace)) {
            if (!statement.ifExists()) {
                throw DdlErrors.missingSchema(namespace);
            }
            session.notice("00000", "schema \"" + namespace + "\" does not exist, skipping");
            return;
        }
        if (statement.kind() == ObjectKind.SCHEMA && !statement.ifExists()) {
            throw DdlErrors.missingSchema(name.last());
        }
        if (statement.kind() == ObjectKind.COLLATION && !statement.ifExists()) {
            throw CollationNames.undefined(name);
        }
        String kind = statement.kind().sql().toLowerCase(Locale.ROOT);
        String message = kind + " \"" + name.last() + "\" does not exist";
        if (!statement.ifExists()) {
            boolean isRelation =
                    Set.of(
                                    ObjectKind.TABLE,
                                    ObjectKind.VIEW,
                                    ObjectKind.MATERIALIZED_VIEW,
                                    ObjectKind.SEQUENCE)
                            .contains(statement.kind());
            throw new QuorateException(
                    isRelation ? ErrorCode.UNDEFINED_TABLE : ErrorCode.UNDEFINED_OBJECT, message);
        }
        session.notice("00000", message + ", skipping");
    }
}
