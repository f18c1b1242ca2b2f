package io.quorate.sql.catalog;

/// A schema in SQL's sense: a space of names for relations and types.
public record NamespaceDescriptor(long oid, String name) implements CatalogObject {}
