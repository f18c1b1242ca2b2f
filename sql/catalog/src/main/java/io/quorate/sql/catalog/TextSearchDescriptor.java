package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.common.codec.OneByte;
import io.quorate.sql.catalog.copy.IdMap;
import java.util.List;

/// A user's text search configuration. Like an extension, it is part of its database's descriptor.
///
/// @param namespace the oid of its schema
/// @param mappings in the order of their token types
public record TextSearchDescriptor(
        long oid, String name, long namespace, long owner, List<Mapping> mappings)
        implements CatalogObject {
    public static final String NOUN = "text search configuration";

    /// @param tokenType the parser's id
    /// @param dictionaries their oids, which are the same in every database; at least one
    public record Mapping(@OneByte int tokenType, List<Long> dictionaries) {
        public Mapping {
            dictionaries = List.copyOf(dictionaries);
        }
    }

    public TextSearchDescriptor {
        mappings = List.copyOf(mappings);
    }

    @Override
    public String schemaIn(Schema schema) {
        return Check.present(schema.object(namespace), "a configuration has a schema").name();
    }

    public boolean uses(long dictionary) {
        return mappings.stream().anyMatch(each -> each.dictionaries().contains(dictionary));
    }

    public TextSearchDescriptor withName(long newNamespace, String newName) {
        return new TextSearchDescriptor(oid, newName, newNamespace, owner, mappings);
    }

    public TextSearchDescriptor withOwner(long newOwner) {
        return new TextSearchDescriptor(oid, name, namespace, newOwner, mappings);
    }

    public TextSearchDescriptor withMappings(List<Mapping> newMappings) {
        return new TextSearchDescriptor(oid, name, namespace, owner, newMappings);
    }

    @Override
    public TextSearchDescriptor renumbered(IdMap ids) {
        return new TextSearchDescriptor(ids.id(oid), name, ids.id(namespace), owner, mappings);
    }
}
