package io.quorate.sql.catalog.builtin;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeNames;
import io.quorate.sql.type.Types;
import io.quorate.sql.version.BuiltIn;
import java.util.List;

/// Tells which built-ins were added after users could create objects of their kind. An application may already use such
/// a name, so an unqualified name means a later built-in only if no user's object on the search path fits. The place of
/// `pg_catalog` in the path makes no difference.
public final class LaterBuiltIns {
    private LaterBuiltIns() {}

    /// Also for aggregates, window functions and trigger functions.
    public static boolean isFunction(int oid) {
        return isLater(BuiltIn.FUNCTION, oid);
    }

    public static boolean isOperator(int oid) {
        return isLater(BuiltIn.OPERATOR, oid);
    }

    /// @param name without a schema
    public static boolean isType(String name) {
        SqlType type = Types.byName(name);
        return type != null && BuiltIn.TYPE.postdatesUserObjects(type.oid());
    }

    /// The original members of an extension do not count: CREATE EXTENSION adds them, not an upgrade.
    private static boolean isLater(BuiltIn kind, int oid) {
        AvailableExtension extension = AvailableExtension.owning(oid);
        return kind.postdatesUserObjects(oid)
                && (extension == null
                        || kind.since(oid) > BuiltIn.EXTENSION.since(extension.sqlName()));
    }

    /// Whether an unqualified name means a built-in type.
    public static boolean meansBuiltInType(String name, Schema schema, List<String> searchPath) {
        return TypeNames.resolve(name, List.of()) != null
                && !schema.hidesBuiltInType(name, searchPath);
    }
}
