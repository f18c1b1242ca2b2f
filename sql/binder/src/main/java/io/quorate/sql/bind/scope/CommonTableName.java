package io.quorate.sql.bind.scope;

import org.jspecify.annotations.Nullable;

/// A name that a WITH clause makes visible.
public interface CommonTableName {
    String name();

    /// Binds the query if that has not happened yet. Null while it is being bound.
    @Nullable CommonTableDefinition definition();
}
