package io.quorate.sql.catalog;

import io.quorate.sql.function.Routine;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The extensions that need no registration. Their functions are built in; installing makes them callable.
public enum AvailableExtension {
    /// Only so that dumps and migrations that name it run: functions and DO are not supported.
    PLPGSQL("plpgsql", "1.0", "PL/pgSQL procedural language", Set.of()),
    AMCHECK("amcheck", "1.3", "functions for verifying relation integrity", Set.of()),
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
            Set.of(
                    "gen_random_uuid",
                    "gen_random_bytes",
                    "gen_salt",
                    "crypt",
                    "digest",
                    "hmac",
                    "encrypt",
                    "decrypt",
                    "encrypt_iv",
                    "decrypt_iv",
                    "pgp_sym_encrypt",
                    "pgp_sym_encrypt_bytea",
                    "pgp_pub_encrypt",
                    "pgp_pub_encrypt_bytea",
                    "pgp_sym_decrypt",
                    "pgp_sym_decrypt_bytea",
                    "pgp_pub_decrypt",
                    "pgp_pub_decrypt_bytea",
                    "pgp_key_id",
                    "armor",
                    "dearmor",
                    "pgp_armor_headers",
                    "fips_mode")),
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
                    "citext_pattern_lt",
                    "citext_pattern_le",
                    "citext_pattern_gt",
                    "citext_pattern_ge",
                    "citext_smaller",
                    "citext_larger")),
    BLOOM("bloom", "1.0", "bloom access method - signature file based index", Set.of()),
    BTREE_GIN("btree_gin", "1.3", "support for indexing common datatypes in GIN", Set.of()),
    BTREE_GIST("btree_gist", "1.7", "support for indexing common datatypes in GiST", Set.of()),
    FUZZYSTRMATCH(
            "fuzzystrmatch",
            "1.1",
            "determine similarities and distance between strings",
            Set.of(
                    "levenshtein",
                    "levenshtein_less_equal",
                    "metaphone",
                    "soundex",
                    "text_soundex",
                    "difference",
                    "dmetaphone",
                    "dmetaphone_alt")),
    HSTORE(
            "hstore",
            "1.8",
            "data type for storing sets of (key, value) pairs",
            Set.of(
                    "fetchval",
                    "slice_array",
                    "slice",
                    "isexists",
                    "exist",
                    "exists_any",
                    "exists_all",
                    "isdefined",
                    "defined",
                    "delete",
                    "hs_concat",
                    "hs_contains",
                    "hs_contained",
                    "tconvert",
                    "hstore",
                    "populate_record",
                    "hstore_to_json",
                    "hstore_to_json_loose",
                    "hstore_to_jsonb",
                    "hstore_to_jsonb_loose",
                    "hstore_to_array",
                    "hstore_to_matrix",
                    "akeys",
                    "avals",
                    "skeys",
                    "svals",
                    "each",
                    "hstore_eq",
                    "hstore_ne",
                    "hstore_gt",
                    "hstore_ge",
                    "hstore_lt",
                    "hstore_le",
                    "hstore_cmp",
                    "hstore_hash",
                    "hstore_hash_extended",
                    "hstore_send")),
    INTARRAY(
            "intarray",
            "1.5",
            "functions, operators, and index support for 1-D arrays of integers",
            Set.of(
                    "boolop",
                    "rboolop",
                    "_int_contains",
                    "_int_contained",
                    "_int_overlap",
                    "_int_same",
                    "_int_different",
                    "_int_union",
                    "_int_inter",
                    "intset",
                    "icount",
                    "sort",
                    "sort_asc",
                    "sort_desc",
                    "uniq",
                    "idx",
                    "subarray",
                    "intarray_push_elem",
                    "intarray_push_array",
                    "intarray_del_elem",
                    "intset_union_elem",
                    "intset_subtract")),
    LO("lo", "1.1", "Large Object maintenance", Set.of()),
    LTREE(
            "ltree",
            "1.2",
            "data type for hierarchical tree-like structures",
            Set.of(
                    "ltree_eq",
                    "ltree_ne",
                    "ltree_lt",
                    "ltree_le",
                    "ltree_gt",
                    "ltree_ge",
                    "ltree_cmp",
                    "nlevel",
                    "text2ltree",
                    "ltree2text",
                    "subltree",
                    "subpath",
                    "index",
                    "lca",
                    "ltree_addltree",
                    "ltree_addtext",
                    "ltree_textadd",
                    "ltree_send",
                    "lquery_send",
                    "ltxtq_send",
                    "ltree_isparent",
                    "ltree_risparent",
                    "ltq_regex",
                    "ltq_rregex",
                    "lt_q_regex",
                    "lt_q_rregex",
                    "ltxtq_exec",
                    "ltxtq_rexec",
                    "_ltree_isparent",
                    "_ltree_risparent",
                    "_ltq_regex",
                    "_ltq_rregex",
                    "_lt_q_regex",
                    "_lt_q_rregex",
                    "_ltxtq_exec",
                    "_ltxtq_rexec",
                    "_ltree_r_isparent",
                    "_ltree_r_risparent",
                    "_ltree_extract_isparent",
                    "_ltree_extract_risparent",
                    "_ltq_extract_regex",
                    "_ltxtq_extract_exec")),
    MODDATETIME("moddatetime", "1.0", "functions for tracking last modification time", Set.of()),
    PG_CRON("pg_cron", "1.4-1", "Job scheduler for PostgreSQL", Set.of()),
    PG_TRGM(
            "pg_trgm",
            "1.6",
            "text similarity measurement and index searching based on trigrams",
            Set.of(
                    "set_limit",
                    "show_limit",
                    "show_trgm",
                    "similarity",
                    "similarity_op",
                    "similarity_dist",
                    "word_similarity",
                    "word_similarity_op",
                    "word_similarity_commutator_op",
                    "word_similarity_dist_op",
                    "word_similarity_dist_commutator_op",
                    "strict_word_similarity",
                    "strict_word_similarity_op",
                    "strict_word_similarity_commutator_op",
                    "strict_word_similarity_dist_op",
                    "strict_word_similarity_dist_commutator_op")),
    TABLEFUNC(
            "tablefunc",
            "1.0",
            "functions that manipulate whole tables, including crosstab",
            Set.of()),
    UNACCENT("unaccent", "1.1", "text search dictionary that removes accents", Set.of("unaccent")),
    /// Its view and function work without it; monitoring tools look for it all the same.
    PG_STAT_STATEMENTS(
            "pg_stat_statements",
            "1.10",
            "track planning and execution statistics of all SQL statements executed",
            Set.of()),
    VECTOR(
            "vector",
            "0.8.1",
            "vector data type and ivfflat and hnsw access methods",
            Set.of(
                    "l2_distance",
                    "vector_negative_inner_product",
                    "cosine_distance",
                    "l1_distance",
                    "vector_add",
                    "vector_sub",
                    "vector_mul",
                    "vector_concat",
                    "vector_eq",
                    "vector_ne",
                    "vector_lt",
                    "vector_le",
                    "vector_gt",
                    "vector_ge",
                    "vector_cmp",
                    "inner_product",
                    "vector_l2_squared_distance",
                    "vector_dims",
                    "vector_norm",
                    "l2_normalize",
                    "binary_quantize",
                    "subvector",
                    "vector_send",
                    "vector",
                    "vector_to_halfvec",
                    "vector_to_float4",
                    "array_to_vector",
                    "halfvec_negative_inner_product",
                    "halfvec_add",
                    "halfvec_sub",
                    "halfvec_mul",
                    "halfvec_concat",
                    "halfvec_eq",
                    "halfvec_ne",
                    "halfvec_lt",
                    "halfvec_le",
                    "halfvec_gt",
                    "halfvec_ge",
                    "halfvec_cmp",
                    "halfvec_l2_squared_distance",
                    "l2_norm",
                    "halfvec_send",
                    "halfvec",
                    "halfvec_to_vector",
                    "halfvec_to_float4",
                    "array_to_halfvec",
                    "hamming_distance",
                    "jaccard_distance"));

    /// The functions and operators of each have a range of oids, which ends where the next begins.
    private static final int HSTORE_OIDS = 14_000;

    private static final int PG_TRGM_OIDS = 14_100;
    private static final int UNACCENT_OIDS = 14_150;
    private static final int LTREE_OIDS = 14_200;
    private static final int VECTOR_OIDS = 14_400;
    private static final int INTARRAY_OIDS = 14_700;
    private static final int FUZZYSTRMATCH_OIDS = 14_800;
    private static final int OIDS_END = 14_900;

    private static final int CITEXT_OIDS = 13_700;
    private static final int CITEXT_OIDS_END = 13_800;

    public static final int UNACCENT_TEMPLATE_OID = 14_153;

    /// `pg_stat_statements_reset(oid, oid, int8)`. Its privileges also count for the form without
    /// arguments.
    public static final int STATEMENTS_RESET_OID = 13_681;

    public static final String STATEMENTS_RESET = "pg_stat_statements_reset";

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
                    "texticlike",
                    "texticnlike",
                    "texticregexeq",
                    "texticregexne",
                    "translate");

    /// The built-in aggregates that `vector` overloads.
    public static final Set<String> VECTOR_OVERLOADS = Set.of("avg", "sum");

    private static final Map<String, AvailableExtension> BY_FUNCTION =
            Stream.of(values())
                    .flatMap(each -> each.functions.stream().map(name -> Map.entry(name, each)))
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    /// Holds the extension of each built-in member function, by oid. It is loaded on first use.
    private static final class Members {
        static final Map<Long, AvailableExtension> BY_OID = load();

        private static Map<Long, AvailableExtension> load() {
            Map<Long, AvailableExtension> members = new TreeMap<>();
            for (Routine routine : Functions.builtin().all()) {
                AvailableExtension extension = extensionOf(routine);
                if (extension != null) {
                    members.put((long) routine.oid(), extension);
                }
            }
            return Collections.unmodifiableMap(members);
        }

        private static @Nullable AvailableExtension extensionOf(Routine routine) {
            int oid = routine.oid();
            if (oid == STATEMENTS_RESET_OID) {
                return PG_STAT_STATEMENTS;
            }
            if (oid >= CITEXT_OIDS && oid < CITEXT_OIDS_END) {
                return CITEXT;
            }
            AvailableExtension owner = owning(oid);
            return owner != null ? owner : neededBy(List.of(routine.name()));
        }
    }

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

    /// Whether the members of the extension are not built in, but ordinary objects that a SQL script creates.
    public static boolean hasScript(String name) {
        return Stream.of(AMCHECK, LO, MODDATETIME, PG_CRON, TABLEFUNC)
                .anyMatch(each -> each.sqlName.equals(name));
    }

    /// Whether it can be moved to another schema.
    public boolean isRelocatable() {
        return this != PLPGSQL && this != PG_CRON;
    }

    public boolean needsSuperuser() {
        return this == AMCHECK || this == BLOOM || this == MODDATETIME || this == PG_CRON;
    }

    /// Names the member functions that PUBLIC may not execute when the extension is new.
    public Set<String> privateFunctions() {
        return switch (this) {
            case AMCHECK -> Set.of("bt_index_check", "bt_index_parent_check", "verify_heapam");
            case PG_CRON -> Set.of("alter_job", "schedule_in_database");
            case PG_STAT_STATEMENTS -> Set.of(STATEMENTS_RESET);
            default -> Set.of();
        };
    }

    /// Returns the oids of the built-in functions and aggregates among an extension's members, in order.
    public static List<Long> functionOids(DatabaseDescriptor.Extension installed) {
        AvailableExtension builtIn = of(installed);
        return Members.BY_OID.entrySet().stream()
                .filter(each -> each.getValue() == builtIn)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns the installed extension that has a built-in function or aggregate as a member.
    /// Returns null for every other oid.
    public static DatabaseDescriptor.@Nullable Extension withFunction(
            long oid, @Nullable DatabaseDescriptor database) {
        AvailableExtension owner = Members.BY_OID.get(oid);
        return owner == null || database == null ? null : database.extension(owner.sqlName);
    }

    /// Names the tables and sequences among its members whose contents `pg_dump` writes.
    public List<String> dumpedMembers() {
        return this == PG_CRON
                ? List.of("job", "jobid_seq", "job_run_details", "runid_seq")
                : List.of();
    }

    /// Null unless the extension of the wanted type is installed.
    static TypeDescriptor.@Nullable ExtensionType typeIn(
            Schema schema, Predicate<SqlType> isWanted) {
        for (SqlType type : ExtensionTypes.ALL) {
            DatabaseDescriptor.Extension extension =
                    isWanted.test(type)
                            ? schema.database().extension(ExtensionTypes.extensionOf(type))
                            : null;
            if (extension != null) {
                return new TypeDescriptor.ExtensionType(
                        type, schemaOf(extension, schema), extension);
            }
        }
        return null;
    }

    /// The types of the installed extensions.
    public static List<TypeDescriptor.ExtensionType> typesIn(Schema schema) {
        return ExtensionTypes.ALL.stream()
                .map(type -> typeIn(schema, type::equals))
                .filter(Objects::nonNull)
                .toList();
    }

    /// The extension without which the function or operator of this oid does not exist. Null for those of `citext`, which
    /// take its type, and of the extensions whose functions are checked by name alone.
    public static @Nullable AvailableExtension owning(int oid) {
        if (oid < HSTORE_OIDS || oid >= OIDS_END) {
            return null;
        }
        if (oid >= INTARRAY_OIDS) {
            return oid < FUZZYSTRMATCH_OIDS ? INTARRAY : FUZZYSTRMATCH;
        }
        if (oid >= LTREE_OIDS) {
            return oid < VECTOR_OIDS ? LTREE : VECTOR;
        }
        return oid < PG_TRGM_OIDS ? HSTORE : oid < UNACCENT_OIDS ? PG_TRGM : UNACCENT;
    }

    /// False for a function or operator of an extension that the database lacks.
    public static boolean provides(int oid, Schema schema) {
        AvailableExtension owner = owning(oid);
        return owner == null || schema.database().extension(owner.sqlName) != null;
    }

    /// Whether a function or operator belongs to an extension that is in no schema of the search path. Its bare name then means
    /// it only if no user's object fits.
    public static boolean isOffPath(int oid, Schema schema, List<String> path) {
        AvailableExtension owner = owning(oid);
        return owner != null
                && !owner.isIn(Schema.PG_CATALOG, schema)
                && path.stream().noneMatch(each -> owner.isIn(each, schema));
    }

    /// Whether an extension with operators is installed in that schema.
    public static boolean hasOperators(String namespace, Schema schema) {
        return Stream.of(CITEXT, HSTORE, INTARRAY, LTREE, PG_TRGM, VECTOR)
                .anyMatch(each -> each.isIn(namespace, schema));
    }

    /// Whether it is installed in that schema.
    public boolean isIn(String namespace, Schema schema) {
        DatabaseDescriptor.Extension extension = schema.database().extension(sqlName);
        return extension != null && schemaOf(extension, schema).equals(namespace);
    }

    /// Returns the extension that overloads a built-in function, if the name has a schema other than `pg_catalog`.
    public static @Nullable AvailableExtension overloading(List<String> name) {
        if (name.size() != 2 || name.getFirst().equals(Schema.PG_CATALOG)) {
            return null;
        }
        if (name.getLast().equals(STATEMENTS_RESET)) {
            return PG_STAT_STATEMENTS;
        }
        if (VECTOR_OVERLOADS.contains(name.getLast())) {
            return VECTOR;
        }
        return CITEXT_OVERLOADS.contains(name.getLast()) ? CITEXT : null;
    }

    public static @Nullable AvailableExtension named(String name) {
        return Stream.of(values()).filter(each -> each.sqlName.equals(name)).findAny().orElse(null);
    }

    /// Returns null for a registered extension.
    public static @Nullable AvailableExtension of(DatabaseDescriptor.Extension installed) {
        return installed.installation() == null ? named(installed.name()) : null;
    }

    /// The extension that a call needs; null for a built-in function.
    ///
    /// @param name of the function, with its schema if that was written
    public static @Nullable AvailableExtension neededBy(List<String> name) {
        String function = name.getLast();
        if (isAlsoBuiltIn(function) && (name.size() == 1 || name.contains(Schema.PG_CATALOG))) {
            return null;
        }
        return BY_FUNCTION.get(function);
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
        int start = 0;
        for (int end = 0; end <= sql.length(); end++) {
            if (end == sql.length() || !isOfFunctionName(sql.charAt(end))) {
                if (end > start && BY_FUNCTION.containsKey(sql.substring(start, end))) {
                    return true;
                }
                start = end + 1;
            }
        }
        return false;
    }

    private static boolean isOfFunctionName(char letter) {
        return letter == '_' || Character.isLetterOrDigit(letter);
    }

    /// The name of the schema that an extension is installed in.
    public static String schemaOf(DatabaseDescriptor.Extension extension, Schema schema) {
        return schema.object(extension.namespace()) instanceof NamespaceDescriptor home
                ? home.name()
                : Schema.PG_CATALOG;
    }
}
