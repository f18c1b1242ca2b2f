package io.quorate.sql.access;

import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.textsearch.catalog.TextSearchCatalog;
import io.quorate.sql.textsearch.catalog.TextSearchKind;
import io.quorate.sql.textsearch.catalog.TextSearchObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Looks up what a statement names, for a role: naming a schema takes USAGE of it. What does not exist is left to the
/// statement's own error.
record NamedObjects(Schema schema, List<String> searchPath, Principal principal) {
    /// The schema that a name is qualified with; null if none.
    static @Nullable String qualifier(QualifiedName name) {
        return name.qualifier().isEmpty() ? null : name.qualifier().getLast();
    }

    /// The name of the relation in that of a column or constraint; empty if it is missing.
    static Optional<QualifiedName> parent(QualifiedName name) {
        return name.qualifier().isEmpty()
                ? Optional.empty()
                : Optional.of(new QualifiedName(name.qualifier(), name.position()));
    }

    @Nullable Relation relation(QualifiedName name) {
        return schema.find(usable(name), name.last(), searchPath);
    }

    @Nullable TypeDescriptor type(QualifiedName name) {
        return schema.findType(usable(name), name.last(), searchPath);
    }

    /// Everything that a statement about a relation, sequence or index could take the name for. They are found
    /// separately along the search path, so there can be several. An index has its table's owner.
    List<Securable> candidates(QualifiedName name) {
        List<Securable> found = new ArrayList<>();
        Relation relation = relation(name);
        if (relation != null) {
            found.add(Securable.of(relation));
        }
        SequenceDescriptor sequence = schema.findSequence(qualifier(name), name.last(), searchPath);
        if (sequence != null) {
            found.add(Securable.of(sequence));
        }
        TableDescriptor indexed = schema.findTableOfIndex(qualifier(name), name.last(), searchPath);
        if (indexed != null) {
            found.add(
                    new Securable(
                            Kind.TABLE, indexed.oid(), "index", indexed.schema(), name.last()));
        }
        return found;
    }

    /// What a name means for a kind of object; null for a kind that has no rule.
    @Nullable List<Securable> of(ObjectKind kind, QualifiedName name) {
        return switch (kind) {
            case TABLE, VIEW, MATERIALIZED_VIEW, INDEX, SEQUENCE -> candidates(name);
            case COLUMN, CONSTRAINT ->
                    parent(name).map(this::candidates).orElse(List.of()).stream()
                            .map(each ->
                                    new Securable(
                                            each.kind(),
                                            each.oid(),
                                            "relation",
                                            each.namespace(),
                                            each.name()))
                            .toList();
            case TYPE, DOMAIN -> types(name);
            case COLLATION ->
                    Stream.ofNullable(
                                    Collations.find(usable(name), name.last(), schema, searchPath))
                            .map(each -> Securable.of(each, schema))
                            .toList();
            case DOMAIN_CONSTRAINT -> parent(name).map(this::types).orElse(List.of());
            case SCHEMA ->
                    Stream.ofNullable(schema.namespace(name.last())).map(Securable::of).toList();
            case DATABASE ->
                    Stream.ofNullable(schema.catalog().database(name.last()))
                            .map(Securable::of)
                            .toList();
            case TEXT_SEARCH_CONFIGURATION -> searchConfigurations(name);
            case EXTENSION -> List.of(extension(name.last()));
            default ->
                    kind.isGeneric()
                            ? Stream.ofNullable(
                                            schema.findObject(
                                                    CatalogKind.valueOf(kind.name()),
                                                    usable(name),
                                                    name.last(),
                                                    searchPath))
                                    .map(each -> Securable.of(each, schema))
                                    .toList()
                            : null;
        };
    }

    /// A built-in extension is dropped, moved and commented by the owner of its database.
    private Securable extension(String name) {
        DatabaseDescriptor.Extension found = schema.database().extension(name);
        return found != null && found.installation() != null
                ? Securable.of(found, schema)
                : new Securable(Kind.DATABASE, schema.databaseOid(), "extension", "", name);
    }

    private List<Securable> searchConfigurations(QualifiedName name) {
        String written = usable(name);
        TextSearchObject found =
                written != null && !schema.hasNamespace(written)
                        ? null
                        : new TextSearchCatalog(schema)
                                .find(TextSearchKind.CONFIGURATION, name.parts(), searchPath);
        return found == null
                ? List.of()
                : List.of(
                        new Securable(
                                Kind.TYPE,
                                found.oid(),
                                found.kind().noun(),
                                found.schema(),
                                found.name()));
    }

    /// A table is also the type of its rows.
    private List<Securable> types(QualifiedName name) {
        TypeDescriptor type = type(name);
        return type != null && schema.type(type.oid()) != null
                ? List.of(Securable.of(type))
                : candidates(name);
    }

    private @Nullable String usable(QualifiedName name) {
        String written = qualifier(name);
        if (written != null) {
            principal.requireOnSchema(Right.USAGE, written);
        }
        return written;
    }
}
