package io.quorate.sql.inverted;

import io.quorate.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// A row of `pg_opclass` for an inverted index. Descriptors store its method and name.
///
/// @param method [#GIN], or [#GIST] for a class that is accepted under that name and builds the same index
/// @param inputType the type that it indexes, or `anyarray` or `anyenum`
/// @param isDefault whether a column of that type gets it when CREATE INDEX names none
/// @param extension the extension that must be installed; null for a built-in class
public record OperatorClass(
        int oid,
        String method,
        String name,
        SqlType inputType,
        boolean isDefault,
        @Nullable String extension,
        TermExtractor extractor) {
    public static final String GIN = "gin";
    public static final String GIST = "gist";
}
