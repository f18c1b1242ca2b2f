package io.quorate.sql.catalog.builtin;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeNames;
import io.quorate.sql.type.Types;
import io.quorate.sql.version.BuiltIn;
import java.util.List;

/// Tells which built-ins were added after users could create objects of their kind. An application may already use such
/// a name, so an unqualified name means a later built-in only if no user's object on the search path fits. The place of
/// `pg_catalog` in the path makes no difference. The functions that [once competed][#onceCompeted] keep some calls.
public final class LaterBuiltIns {
    /// PostgreSQL 16 to 18 number their new functions in this range. Quorate's own follow it.
    private static final long NEWER_OID_MIN = 6_273;

    private static final long NEWER_OID_MAX = 8_999;

    private LaterBuiltIns() {}

    /// Whether the catalogs show a function. A script may look there to decide whether it has to create its own. `pg_dump` fails
    /// if it does not find the function of a cast there.
    public static boolean isListed(long function, Schema schema) {
        return !postdatesPostgres15(function)
                || schema.has(Difference.NEWER_FUNCTIONS_LISTED)
                || schema.all(CatalogKind.CAST).stream()
                        .anyMatch(cast -> ((CastDescriptor) cast).function() == function);
    }

    public static boolean postdatesPostgres15(long function) {
        return function >= NEWER_OID_MIN && function <= NEWER_OID_MAX;
    }

    /// Whether a later function came with 0.4.0, which chose between it and users' overloads by their types alone.
    public static boolean onceCompeted(int function) {
        return isFunction(function) && BuiltIn.FUNCTION.since(function) == 4;
    }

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
