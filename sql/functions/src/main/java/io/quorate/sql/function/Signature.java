package io.quorate.sql.function;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The types at one place of call, after resolution: nothing polymorphic is left.
///
/// @param collation that the arguments of a user's routine or a regular expression derive; null for the default
/// @param domains for each argument of a user's routine, the oid of its domain or 0; empty if none is known
public record Signature(
        List<SqlType> argumentTypes,
        SqlType resultType,
        @Nullable Collation collation,
        List<Long> domains) {
    public Signature(
            List<SqlType> argumentTypes, SqlType resultType, @Nullable Collation collation) {
        this(argumentTypes, resultType, collation, List.of());
    }

    public Signature(List<SqlType> argumentTypes, SqlType resultType) {
        this(argumentTypes, resultType, null);
    }
}
