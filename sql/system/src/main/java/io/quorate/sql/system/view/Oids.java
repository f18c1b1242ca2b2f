package io.quorate.sql.system.view;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.reference.Reference;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The oids of the objects that every database has, PostgreSQL's where it has them.
public final class Oids {
    public static final long SUPERUSER = 10;

    /// Lower oids are those of built-in objects.
    public static final long FIRST_ASSIGNED = 16_384;

    public static final long PG_ATTRDEF = Reference.DEFAULT;
    public static final long PG_REWRITE = Reference.RULE;
    public static final long PG_LANGUAGE = 2612;

    public static final long HEAP = 2;
    public static final long BTREE = 403;

    public static final long INTERNAL_LANGUAGE = 12;
    public static final long C_LANGUAGE = 13;
    public static final long SQL_LANGUAGE = 14;

    /// The highest built-in oid, as in PostgreSQL, where tools find that through `pg_depend`.
    public static final long PLPGSQL_LANGUAGE = FIRST_ASSIGNED - 1;

    public static final Map<Long, String> LANGUAGES =
            Map.of(
                    INTERNAL_LANGUAGE,
                    "internal",
                    C_LANGUAGE,
                    "c",
                    SQL_LANGUAGE,
                    "sql",
                    PLPGSQL_LANGUAGE,
                    "plpgsql");

    public static final long DEFAULT_TABLESPACE = 1663;
    public static final long GLOBAL_TABLESPACE = 1664;

    public static final long PG_CATALOG = 11;

    public static final String INFORMATION_SCHEMA = "information_schema";
    public static final String INTERNAL_SCHEMA = "quorate_internal";

    static final Map<String, Long> SCHEMAS =
            Map.of(
                    Schema.PG_CATALOG,
                    PG_CATALOG,
                    "pg_toast",
                    99L,
                    INFORMATION_SCHEMA,
                    13_207L,
                    INTERNAL_SCHEMA,
                    13_900L);

    /// More columns than a table can have.
    private static final int COLUMNS_MAX = 1 << 11;

    private Oids() {}

    /// The name of the schema with that oid; null if there is none.
    public static @Nullable String schemaName(Schema schema, long oid) {
        for (Map.Entry<String, Long> builtIn : SCHEMAS.entrySet()) {
            if (builtIn.getValue() == oid) {
                return builtIn.getKey();
            }
        }
        return schema.object(oid) instanceof NamespaceDescriptor namespace
                ? namespace.name()
                : null;
    }

    /// The schemas that catalogs list. Tools would take `quorate_internal` for a user's schema, and
    /// dump or clean it, so it is left out unless a user has put something there or the listing shows it.
    public static Map<String, Long> listedSchemas(CatalogListing listing, Subjects subjects) {
        Schema schema = listing.schema();
        Map<String, Long> listed = new TreeMap<>();
        subjects.among(SCHEMAS.entrySet(), Map.Entry::getValue)
                .forEach(each -> listed.put(each.getKey(), each.getValue()));
        subjects.select(
                        schema::namespaces,
                        oid ->
                                schema.object(oid) instanceof NamespaceDescriptor found
                                        ? found
                                        : null)
                .forEach(each -> listed.put(each.name(), each.oid()));
        Long internal = listed.get(INTERNAL_SCHEMA);
        if (internal != null
                && !listing.showsInternal()
                && !hasMembers(new NamespaceDescriptor(internal, INTERNAL_SCHEMA), schema)) {
            listed.remove(INTERNAL_SCHEMA);
        }
        return listed;
    }

    private static boolean hasMembers(NamespaceDescriptor namespace, Schema schema) {
        return schema.referrersOf(namespace, CatalogObject.InSchema.class).stream()
                .map(CatalogObject.InSchema::schema)
                .anyMatch(namespace.name()::equals);
    }

    public static long schema(Schema schema, String name) {
        NamespaceDescriptor namespace = schema.namespace(name);
        return namespace != null
                ? namespace.oid()
                : Check.present(SCHEMAS.get(name), "a schema that exists: " + name);
    }

    /// Of the DEFAULT of a column: descriptors give it no number of its own.
    public static long columnDefault(long table, int column) {
        return (table * COLUMNS_MAX + column) & 0xffff_ffffL;
    }
}
