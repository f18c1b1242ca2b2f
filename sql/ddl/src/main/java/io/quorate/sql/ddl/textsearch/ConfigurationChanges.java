package io.quorate.sql.ddl.textsearch;

import static io.quorate.sql.catalog.TextSearchDescriptor.NOUN;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.TextSearchDescriptor.Mapping;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement.AlterSearchMapping;
import io.quorate.sql.parse.ast.ObjectStatement.CreateSearchConfiguration;
import io.quorate.sql.parse.ast.ObjectStatement.MappingChange;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.textsearch.Dictionary;
import io.quorate.sql.textsearch.catalog.TextSearchCatalog;
import io.quorate.sql.textsearch.catalog.TextSearchKind;
import io.quorate.sql.textsearch.catalog.TextSearchObject;
import io.quorate.sql.textsearch.token.TokenType;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// CREATE and ALTER TEXT SEARCH CONFIGURATION, and the lookups for DROP and COMMENT.
public record ConfigurationChanges(DdlSession session) {
    private static final int DICTIONARIES_MAX = 100;

    public void create(CreateSearchConfiguration statement) {
        String written = ObjectNames.schemaOf(statement.name());
        NamespaceDescriptor namespace =
                namespace(written == null ? session.creationSchema() : written);
        long source =
                oidOf(
                        statement.isCopy() ? TextSearchKind.CONFIGURATION : TextSearchKind.PARSER,
                        statement.source());
        String name = statement.name().last();
        // PostgreSQL leaves this check to the unique index of its catalog.
        requireFree(namespace, name, ErrorCode.UNIQUE_VIOLATION);
        List<Mapping> mappings = statement.isCopy() ? stored(mappingsOf(source)) : List.of();
        session.changes()
                .put(
                        new TextSearchDescriptor(
                                session.newId(),
                                name,
                                namespace.oid(),
                                session.principal().oid(),
                                mappings));
    }

    public void alter(AlterSearchMapping statement) {
        TextSearchDescriptor configuration = require(statement.name());
        List<TokenType> types =
                statement.tokenTypes().stream()
                        .map(ConfigurationChanges::tokenType)
                        .distinct()
                        .toList();
        if (statement.dictionaries().size() > DICTIONARIES_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "a token type can have at most " + DICTIONARIES_MAX + " dictionaries");
        }
        List<Long> dictionaries =
                statement.dictionaries().stream()
                        .map(name -> oidOf(TextSearchKind.DICTIONARY, name))
                        .toList();
        Map<TokenType, List<Long>> mappings = mappingsOf(configuration.oid());
        for (TokenType type : types.isEmpty() ? List.copyOf(mappings.keySet()) : types) {
            List<Long> changed =
                    changed(
                            type,
                            mappings.getOrDefault(type, List.of()),
                            statement.change(),
                            dictionaries);
            mappings.compute(type, (_, _) -> changed.isEmpty() ? null : changed);
        }
        if (!stored(mappings).equals(configuration.mappings())) {
            session.changes().put(configuration.withMappings(stored(mappings)));
        }
    }

    /// RENAME TO and SET SCHEMA.
    ///
    /// @param newSchema null to stay in its schema
    public void move(QualifiedName name, @Nullable String newSchema, String newName) {
        TextSearchDescriptor configuration = require(name);
        NamespaceDescriptor namespace =
                namespace(Objects.requireNonNullElse(newSchema, configuration.schemaIn(schema())));
        if (newSchema == null || namespace.oid() != configuration.namespace()) {
            requireFree(namespace, newName, ErrorCode.DUPLICATE_OBJECT);
            session.changes().put(configuration.withName(namespace.oid(), newName));
        }
    }

    /// A user's configuration; null if the name stands for none at all.
    public @Nullable TextSearchDescriptor find(QualifiedName name) {
        String written = ObjectNames.schemaOf(name);
        boolean exists =
                (written == null || schema().hasNamespace(written))
                        && catalog()
                                        .find(
                                                TextSearchKind.CONFIGURATION,
                                                name.parts(),
                                                session.searchPath())
                                != null;
        return exists ? require(name) : null;
    }

    public TextSearchDescriptor require(QualifiedName name) {
        TextSearchDescriptor found =
                schema().searchConfiguration(oidOf(TextSearchKind.CONFIGURATION, name));
        if (found == null) {
            throw DdlErrors.unsupported("changing a built-in " + NOUN, name.position())
                    .withHint(
                            "Make a copy with CREATE TEXT SEARCH CONFIGURATION, and change that.");
        }
        return found;
    }

    private List<Long> changed(
            TokenType type, List<Long> old, MappingChange change, List<Long> given) {
        String mapping = "mapping for token type \"" + type.alias() + "\"";
        if (change == MappingChange.ADD && !old.isEmpty()) {
            throw new QuorateException(ErrorCode.UNIQUE_VIOLATION, mapping + " already exists");
        }
        if (change == MappingChange.DROP && old.isEmpty()) {
            throw new QuorateException(ErrorCode.UNDEFINED_OBJECT, mapping + " does not exist");
        }
        if (change == MappingChange.DROP_IF_EXISTS && old.isEmpty()) {
            session.notice("00000", mapping + " does not exist, skipping");
        }
        return switch (change) {
            case ADD, ALTER -> given;
            case REPLACE ->
                    old.stream()
                            .map(each -> each.equals(given.getFirst()) ? given.getLast() : each)
                            .toList();
            case DROP, DROP_IF_EXISTS -> List.of();
        };
    }

    private Map<TokenType, List<Long>> mappingsOf(long configuration) {
        Map<TokenType, List<Long>> mappings = new EnumMap<>(TokenType.class);
        Check.present(catalog().configuration(configuration), "it was found by name")
                .mappings()
                .forEach((type, dictionaries) ->
                        mappings.put(type, dictionaries.stream().map(Dictionary::oid).toList()));
        return mappings;
    }

    private static List<Mapping> stored(Map<TokenType, List<Long>> mappings) {
        return mappings.entrySet().stream()
                .map(each -> new Mapping(each.getKey().id(), each.getValue()))
                .toList();
    }

    private static TokenType tokenType(Name alias) {
        return Arrays.stream(TokenType.values())
                .filter(type -> type.alias().equals(alias.text()))
                .findAny()
                .orElseThrow(() ->
                        new QuorateException(
                                ErrorCode.INVALID_PARAMETER_VALUE,
                                "token type \"" + alias.text() + "\" does not exist"));
    }

    private NamespaceDescriptor namespace(String name) {
        if (Schema.isTemporary(name)) {
            throw DdlErrors.unsupported("a temporary " + NOUN, 0);
        }
        DdlErrors.requireSchema(name, schema(), 0);
        NamespaceDescriptor namespace = schema().namespace(name);
        if (namespace == null) {
            throw DdlErrors.unsupported("a " + NOUN + " in schema " + name, 0);
        }
        return namespace;
    }

    private void requireFree(NamespaceDescriptor namespace, String name, ErrorCode code) {
        if (catalog().find(TextSearchKind.CONFIGURATION, List.of(namespace.name(), name), List.of())
                != null) {
            throw new QuorateException(
                    code,
                    "%s \"%s\" already exists in schema \"%s\""
                            .formatted(NOUN, name, namespace.name()));
        }
    }

    private long oidOf(TextSearchKind kind, QualifiedName name) {
        TextSearchObject found = catalog().require(kind, name.parts(), session.searchPath());
        return found.oid();
    }

    private TextSearchCatalog catalog() {
        return new TextSearchCatalog(schema());
    }

    private Schema schema() {
        return session.changes().known();
    }
}
