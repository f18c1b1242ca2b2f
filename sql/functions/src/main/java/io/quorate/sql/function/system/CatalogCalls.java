package io.quorate.sql.function.system;

import static io.quorate.sql.function.registry.Args.arrayAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Functions that clients use to read the catalog: most are answered by the catalog itself.
public final class CatalogCalls {
    private static final int NAME_BYTES_MAX = 63;

    /// Answered by the catalog under their own names, less the types that tell some of them apart.
    private static final List<String> ANSWERED_BY_CATALOG =
            List.of(
                    "acldefault",
                    "aclexplode",
                    "makeaclitem",
                    "inet_client_addr",
                    "inet_client_port",
                    "inet_server_addr",
                    "inet_server_port",
                    "pg_show_all_settings",
                    "pg_relation_is_updatable",
                    "pg_column_is_updatable",
                    "pg_indexam_has_property",
                    "pg_index_has_property",
                    "pg_index_column_has_property",
                    "has_parameter_privilege",
                    "pg_postmaster_start_time",
                    "has_any_column_privilege",
                    "has_column_privilege",
                    "has_database_privilege",
                    "has_function_privilege",
                    "has_language_privilege",
                    "has_schema_privilege",
                    "has_sequence_privilege",
                    "has_table_privilege",
                    "has_tablespace_privilege",
                    "has_type_privilege",
                    "pg_has_role",
                    "pg_describe_object",
                    "pg_identify_object",
                    "row_security_active",
                    "pg_my_temp_schema",
                    "pg_table_is_visible",
                    "pg_type_is_visible",
                    "pg_function_is_visible",
                    "pg_operator_is_visible",
                    "pg_get_userbyid",
                    "pg_get_expr",
                    "pg_get_expr_ext",
                    "pg_get_indexdef",
                    "pg_get_indexdef_ext",
                    "pg_get_constraintdef",
                    "pg_get_constraintdef_ext",
                    "pg_get_viewdef",
                    "pg_get_viewdef_ext",
                    "pg_get_viewdef_name",
                    "pg_get_viewdef_name_ext",
                    "pg_get_viewdef_wrap",
                    "pg_get_sequence_data",
                    "pg_get_serial_sequence",
                    "pg_get_function_result",
                    "pg_get_function_arguments",
                    "pg_get_function_identity_arguments",
                    "pg_relation_filenode",
                    "pg_relation_size",
                    "pg_relation_size(regclass)",
                    "pg_total_relation_size",
                    "pg_table_size",
                    "pg_indexes_size",
                    "obj_description(oid,name)",
                    "obj_description(oid)",
                    "col_description(oid,int4)",
                    "shobj_description(oid,name)",
                    "pg_collation_actual_version",
                    "pg_collation_is_visible",
                    "pg_conversion_is_visible",
                    "pg_database_size_name",
                    "pg_database_size_oid",
                    "pg_get_function_sqlbody",
                    "pg_get_functiondef",
                    "pg_get_keywords",
                    "pg_available_extensions",
                    "pg_extension_config_dump",
                    "pg_get_partition_constraintdef",
                    "pg_get_partkeydef",
                    "pg_get_ruledef",
                    "pg_get_ruledef_ext",
                    "pg_get_statisticsobjdef",
                    "pg_get_statisticsobjdef_columns",
                    "pg_get_statisticsobjdef_expressions",
                    "pg_get_triggerdef",
                    "pg_get_triggerdef_ext",
                    "pg_opclass_is_visible",
                    "pg_opfamily_is_visible",
                    "pg_partition_ancestors",
                    "pg_partition_root",
                    "pg_partition_tree",
                    "pg_relation_is_publishable",
                    "pg_reload_conf",
                    "pg_sequence_last_value",
                    "pg_stat_clear_snapshot",
                    "pg_stat_force_next_flush",
                    "pg_stat_reset",
                    "pg_stat_reset_single_table_counters",
                    "pg_stat_statements_reset",
                    "pg_statistics_obj_is_visible",
                    "pg_tablespace_location",
                    "pg_tablespace_size_name",
                    "pg_tablespace_size_oid",
                    "pg_ts_config_is_visible",
                    "pg_ts_dict_is_visible",
                    "pg_ts_parser_is_visible",
                    "pg_ts_template_is_visible",
                    "quorate_read_lag",
                    "quorate_txn_status");

    private CatalogCalls() {}

    public static void register(Registry registry) {
        for (String name : ANSWERED_BY_CATALOG) {
            int open = name.indexOf('(');
            String plain = open < 0 ? name : name.substring(0, open);
            registry.function(name, (c, a) -> c.catalog().describe(plain, a));
        }
        registry.function("pg_is_other_temp_schema", (c, a) -> false);
        registry.function("nameconcatoid", (c, a) -> nameWithOid(textAt(a, 0), longAt(a, 1)));
        registry.function("oidvectortypes", (c, a) -> typeNames(c, arrayAt(a, 0)));
        registry.function("pg_options_to_table", (c, a) -> options(arrayAt(a, 0)));
        registry.function("_pg_expandarray", (c, a) -> expanded(arrayAt(a, 0)));
    }

    /// The name gives way where both do not fit.
    private static String nameWithOid(String name, long oid) {
        String suffix = "_" + oid;
        int kept = Math.min(name.length(), NAME_BYTES_MAX - suffix.length());
        return name.substring(0, kept) + suffix;
    }

    private static String typeNames(CallContext context, SqlArray oids) {
        List<String> names = new ArrayList<>();
        for (Object oid : oids.toArray()) {
            SqlType type = oid instanceof Long number ? typeOf(context, number) : null;
            names.add(type == null ? "???" : type.format());
        }
        return String.join(", ", names);
    }

    private static @Nullable SqlType typeOf(CallContext context, long oid) {
        return context.catalog().typeByOid((int) oid);
    }

    /// Records of [io.quorate.sql.type.RowTypes#EXPANDED_ELEMENT].
    private static Iterator<?> expanded(SqlArray array) {
        List<List<TypedDatum>> rows = new ArrayList<>();
        for (int i = 0; i < array.size(); i++) {
            rows.add(
                    List.of(
                            new TypedDatum(SqlType.INT2, array.get(i)),
                            new TypedDatum(SqlType.INT4, i + 1L)));
        }
        return rows.iterator();
    }

    /// Records of name and value, from texts such as `fillfactor=70`.
    private static Iterator<?> options(SqlArray options) {
        List<List<TypedDatum>> rows = new ArrayList<>();
        for (Object option : options.toArray()) {
            if (option instanceof String text) {
                String[] parts = text.split("=", 2);
                rows.add(
                        List.of(
                                new TypedDatum(SqlType.TEXT, parts[0]),
                                new TypedDatum(SqlType.TEXT, parts.length == 2 ? parts[1] : null)));
            }
        }
        return rows.iterator();
    }
}
