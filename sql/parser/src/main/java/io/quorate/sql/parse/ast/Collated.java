package io.quorate.sql.parse.ast;

import org.jspecify.annotations.Nullable;

/// A node that can have a COLLATE clause.
public interface Collated {
    @Nullable QualifiedName collation();
}
