package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;

/// A schema in SQL's sense: a space of names for relations and types.
public record NamespaceDescriptor(long oid, String name) implements CatalogObject {
    @Override
    public NamespaceDescriptor renumbered(IdMap ids) {
        return new NamespaceDescriptor(ids.id(oid), name);
    }
}
