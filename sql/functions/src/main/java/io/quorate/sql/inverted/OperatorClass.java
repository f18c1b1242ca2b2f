package io.quorate.sql.inverted;

import io.quorate.common.check.Check;
import io.quorate.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// A row of `pg_opclass` for an inverted or a vector index. Descriptors store its method and name.
///
/// @param method [#GIN], or [#GIST] for a class that is accepted under that name and builds the same index; or a
///     method of vector indexes
/// @param inputType the type that it indexes, or `anyarray` or `anyenum`
/// @param isDefault whether a column of that type gets it when CREATE INDEX names none
/// @param extension the extension that must be installed; null for a built-in class
/// @param terms null for a class of vector indexes
public record OperatorClass(
        int oid,
        String method,
        String name,
        SqlType inputType,
        boolean isDefault,
        @Nullable String extension,
        @Nullable TermExtractor terms) {
    public static final String GIN = "gin";
    public static final String GIST = "gist";

    public TermExtractor extractor() {
        return Check.present(terms, "the class is one of inverted indexes");
    }
}
