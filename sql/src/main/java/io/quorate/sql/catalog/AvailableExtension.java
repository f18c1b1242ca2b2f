package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What CREATE EXTENSION can install. Their functions are built in; installing makes them callable.
public enum AvailableExtension {
    /// Only so that dumps and migrations that name it run: functions and DO are not supported.
    PLPGSQL("plpgsql", "1.0", "PL/pgSQL procedural language", Set.of()),
    UUID_OSSP(
            "uuid-ossp",
            "1.1",
            "generate universally unique identifiers (UUIDs)",
            Set.of(
                    "uuid_generate_v1",
                    "uuid_generate_v1mc",
                    "uuid_generate_v3",
                    "uuid_generate_v4",
                    "uuid_generate_v5",
                    "uuid_nil",
                    "uuid_ns_dns",
                    "uuid_ns_oid",
                    "uuid_ns_url",
                    "uuid_ns_x500")),
    PGCRYPTO(
            "pgcrypto",
            "1.3",
            "cryptographic functions",
            Set.of("gen_random_uuid", "gen_random_bytes", "gen_salt", "crypt", "digest", "hmac")),
    CITEXT(
            "citext",
            "1.6",
            "data type for case-insensitive character strings",
            Set.of(
                    "citext_eq",
                    "citext_ne",
                    "citext_lt",
                    "citext_le",
                    "citext_gt",
                    "citext_ge",
                    "citext_smaller",
                    "citext_larger")),
    BTREE_GIN("btree_gin", "1.3", "support for indexing common datatypes in GIN", Set.of()),
    /// Its view and function work without it; monitoring tools look for it all the same.
    PG_STAT_STATEMENTS(
            "pg_stat_statements",
            "1.10",
            "track planning and execution statistics of all SQL statements executed",
            Set.of());

    /// Older nodes know no type of an extension.
    public static final int TYPES_CLUSTER_VERSION = 3;

    /// The built-in functions that `citext` overloads.
    private static final Set<String> CITEXT_OVERLOADS =
            Set.of(
                    "max",
                    "min",
                    "regexp_match",
                    "regexp_matches",
                    "regexp_replace",
                    "regexp_split_to_array",
                    "regexp_split_to_table",
                    "replace",
                    "split_part",
                    "strpos",
                    "translate");

    private final String sqlName;
    private final String version;
    private final String comment;

    @SuppressWarnings("ImmutableEnumChecker") // Made by Set.of.
    private final Set<String> functions;

    AvailableExtension(String sqlName, String version, String comment, Set<String> functions) {
        this.sqlName = sqlName;
        this.version = version;
        this.comment = comment;
        this.functions = functions;
    }

    public String sqlName() {
        return sqlName;
    }

    public String version() {
        return version;
    }

    public String comment() {
        return comment;
    }

    public static QuorateException clusterTooOld() {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "extension \"citext\" needs cluster version " + TYPES_CLUSTER_VERSION)
                .withHint("Upgrade all nodes first.");
    }

    /// The type `citext`; null unless the extension is installed.
    public static TypeDescriptor.@Nullable ExtensionType citextIn(Schema schema) {
        DatabaseDescriptor.Extension extension = schema.database().extension(CITEXT.sqlName);
        return extension == null
                ? null
                : new TypeDescriptor.ExtensionType(
                        SqlType.CITEXT, schemaOf(extension, schema), extension);
    }

    /// Whether the name is one that `citext` overloads, in a schema other than `pg_catalog`.
    public static boolean isCitextOverload(List<String> name) {
        return name.size() == 2
                && CITEXT_OVERLOADS.contains(name.getLast())
                && !name.getFirst().equals(Schema.PG_CATALOG);
    }

    /// Whether the type `citext` and its operators are in that schema.
    public static boolean hasCitext(String namespace, Schema schema) {
        TypeDescriptor citext = citextIn(schema);
        return citext != null && citext.schema().equals(namespace);
    }

    public static @Nullable AvailableExtension named(String name) {
        return Stream.of(values()).filter(each -> each.sqlName.equals(name)).findAny().orElse(null);
    }

    public static AvailableExtension of(DatabaseDescriptor.Extension installed) {
        return Check.present(named(installed.name()), "only what is available is installed");
    }

    /// The extension that a call needs; null for a built-in function.
    ///
    /// @param name of the function, with its schema if that was written
    public static @Nullable AvailableExtension neededBy(List<String> name) {
        String function = name.getLast();
        if (!mayBeCalledIn(function)
                || (isAlsoBuiltIn(function)
                        && (name.size() == 1 || name.contains(Schema.PG_CATALOG)))) {
            return null;
        }
        return Stream.of(values())
                .filter(each -> each.functions.contains(function))
                .findAny()
                .orElse(null);
    }

    /// As [#neededBy], if it is installed.
    public static DatabaseDescriptor.@Nullable Extension providing(
            List<String> name, Schema schema) {
        AvailableExtension needed = neededBy(name);
        return needed == null ? null : schema.database().extension(needed.sqlName);
    }

    /// Whether `pg_catalog` has a function of that name, which an unqualified call means.
    private static boolean isAlsoBuiltIn(String function) {
        return function.equals("gen_random_uuid");
    }

    /// False if the text certainly calls no function of an extension.
    public static boolean mayBeCalledIn(String sql) {
        return sql.contains("uuid")
                || sql.contains("citext_")
                || PGCRYPTO.functions.stream().anyMatch(sql::contains);
    }

    /// The name of the schema that an extension is installed in.
    public static String schemaOf(DatabaseDescriptor.Extension extension, Schema schema) {
        return schema.namespaces().stream()
                .filter(each -> each.oid() == extension.namespace())
                .map(NamespaceDescriptor::name)
                .findAny()
                .orElse(Schema.PG_CATALOG);
    }
}
