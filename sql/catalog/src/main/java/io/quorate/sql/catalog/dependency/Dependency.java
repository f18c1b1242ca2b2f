package io.quorate.sql.catalog.dependency;

import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.reference.Reference;

/// An edge of the [DependencyGraph]: a resolved reference, and a row of `pg_depend`.
///
/// @param holder the object that `from` is, or is a part of
public record Dependency(
        CatalogObject holder, CommentTarget from, CommentTarget to, Reference.Type type) {}
