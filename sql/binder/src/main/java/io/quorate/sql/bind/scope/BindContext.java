package io.quorate.sql.bind.scope;

import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.type.SessionFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What binding depends on besides the statement. A plan made under it is good for the same schema
/// version, search path and format.
///
/// @param searchPath the schemas to look in, in order; pg_catalog is found without being named
/// @param format how literals are read
/// @param role whose row-level security policies apply; null for definitions and for the system's own statements
/// @param onRelation is given each relation that the statement names, also if binding then fails
/// @param exemptsOwners whether FORCE ROW LEVEL SECURITY is suspended, as it is during the action of a foreign key
public record BindContext(
        Schema schema,
        List<String> searchPath,
        SessionFormat format,
        @Nullable Principal role,
        Consumer<Relation> onRelation,
        boolean exemptsOwners) {
    public BindContext(
            Schema schema,
            List<String> searchPath,
            SessionFormat format,
            @Nullable Principal role) {
        this(schema, searchPath, format, role, _ -> {}, false);
    }

    /// Returns the context of a stored definition that the statement uses.
    public BindContext withSearchPath(List<String> path) {
        return new BindContext(schema, path, format, role, _ -> {}, exemptsOwners);
    }

    public BindContext(Schema schema, List<String> searchPath, SessionFormat format) {
        this(schema, searchPath, format, null);
    }
}
