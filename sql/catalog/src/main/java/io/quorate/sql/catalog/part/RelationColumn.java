package io.quorate.sql.catalog.part;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import org.jspecify.annotations.Nullable;

/// A column as the binder needs it.
public interface RelationColumn {
    String name();

    SqlType type();

    boolean notNull();

    /// Null for the default of its type.
    default @Nullable Collation collation() {
        return null;
    }

    /// The oid of its domain, or of the array type of its domain; 0 for none.
    default long domain() {
        return 0;
    }
}
