package io.quorate.sql.bind.scope;

import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parameter types that a client has declared for a statement.
///
/// @param types base types, null where the statement decides; may be shorter than the list of parameters
/// @param domains the oid of a domain or of its array type, or 0; may be shorter than `types`
public record DeclaredParameters(List<@Nullable SqlType> types, List<Long> domains) {
    public static final DeclaredParameters NONE = of(List.of());

    public static DeclaredParameters of(List<@Nullable SqlType> types) {
        return new DeclaredParameters(types, List.of());
    }

    public DeclaredParameters withTypes(List<? extends @Nullable SqlType> newTypes) {
        return new DeclaredParameters(new ArrayList<>(newTypes), domains);
    }

    /// @param index from 0
    public long domainOf(int index) {
        return index < domains.size() ? domains.get(index) : 0;
    }
}
