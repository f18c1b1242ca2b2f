package io.quorate.sql.system;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.EnumType;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.extension.ExtensionSource;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.parse.lex.Words;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.system.pgcatalog.CatalogNames;
import io.quorate.sql.system.pgcatalog.CollationFamily;
import io.quorate.sql.system.pgcatalog.Definitions;
import io.quorate.sql.system.pgcatalog.Descriptions;
import io.quorate.sql.system.pgcatalog.IndexProperties;
import io.quorate.sql.system.pgcatalog.ObjectIdentities;
import io.quorate.sql.system.pgcatalog.ObjectIndex;
import io.quorate.sql.system.pgcatalog.OperatorNames;
import io.quorate.sql.system.pgcatalog.PartitionFamily;
import io.quorate.sql.system.pgcatalog.TextSearchFamily;
import io.quorate.sql.system.pgcatalog.TriggerFamily;
import io.quorate.sql.system.replication.PublicationCatalogs;
import io.quorate.sql.system.routine.RoutineText;
import io.quorate.sql.textsearch.catalog.TextSearchKind;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions over the catalog, by the name of their implementation (`pg_proc.prosrc`). None is
/// called with a null argument.
record Answers(CatalogNames names, Definitions definitions) {
    @Nullable Object call(String function, @Nullable Object[] arguments) {
        RoutineDescriptor routine =
                function.startsWith("pg_get_function") || function.equals("pg_function_is_visible")
                        ? names.schema().routine(oid(arguments))
                        : null;
        if (routine != null) {
            return ofRoutine(function, routine);
        }
        return switch (function) {
            case "pg_my_temp_schema" -> temporarySchema();
            case "pg_table_is_visible" -> isTableVisible(oid(arguments));
            case "pg_type_is_visible" -> isTypeVisible((int) oid(arguments));
            case "enum_first", "enum_last", "enum_range" -> labels(function, arguments);
            case "pg_function_is_visible" ->
                    names.routines().exists(oid(arguments))
                            ? !names.isFunctionHidden(oid(arguments))
                            : null;
            case "pg_operator_is_visible" -> new OperatorNames(names).isVisible(oid(arguments));
            case "pg_ts_config_is_visible" -> isVisible(TextSearchKind.CONFIGURATION, arguments);
            case "pg_ts_dict_is_visible" -> isVisible(TextSearchKind.DICTIONARY, arguments);
            case "pg_ts_parser_is_visible" -> isVisible(TextSearchKind.PARSER, arguments);
            case "pg_ts_template_is_visible" -> isVisible(TextSearchKind.TEMPLATE, arguments);
            case "pg_collation_is_visible", "pg_collation_actual_version" ->
                    ofCollation(function, oid(arguments));
            case "pg_opclass_is_visible", "pg_opfamily_is_visible" -> true;
            case "pg_get_userbyid" -> userName(oid(arguments));
            case "pg_get_expr", "pg_get_expr_ext" ->
                    definitions()
                            .nodeTree(
                                    text(arguments, 0), number(arguments, 1), isPretty(arguments));
            case "pg_get_indexdef" -> definitions().index(oid(arguments), 0, false);
            case "pg_get_indexdef_ext" ->
                    definitions()
                            .index(
                                    oid(arguments),
                                    (int) number(arguments, 1),
                                    (Boolean) present(arguments, 2));
            case "pg_get_constraintdef" -> definitions().constraint(oid(arguments), false);
            case "pg_get_constraintdef_ext" ->
                    definitions().constraint(oid(arguments), (Boolean) present(arguments, 1));
            case "pg_get_viewdef", "pg_get_viewdef_ext", "pg_get_viewdef_wrap" ->
                    definitions()
                            .view(
                                    oid(arguments),
                                    isPretty(arguments) || function.equals("pg_get_viewdef_wrap"));
            case "pg_get_viewdef_name", "pg_get_viewdef_name_ext" ->
                    definitions().view(relation(text(arguments, 0)), isPretty(arguments));
            case "obj_description", "shobj_description" ->
                    comment(arguments.length == 1 ? null : text(arguments, 1), oid(arguments), 0);
            case "col_description" ->
                    comment("pg_class", oid(arguments), (int) number(arguments, 1));
            case "pg_get_serial_sequence" -> serialSequence(text(arguments, 0), text(arguments, 1));
            case "pg_get_function_result" ->
                    names.routines().result(oid(arguments), names::signatureType);
            case "pg_get_function_arguments", "pg_get_function_identity_arguments" ->
                    names.routines()
                            .arguments(
                                    oid(arguments),
                                    function.equals("pg_get_function_arguments"),
                                    names::signatureType);
            case "pg_relation_is_updatable" ->
                    new Updatability(definitions, oid(arguments), (Boolean) present(arguments, 1))
                            .commands();
            case "pg_column_is_updatable" ->
                    new Updatability(definitions, oid(arguments), (Boolean) present(arguments, 2))
                            .ofColumn(number(arguments, 1));
            case "pg_indexam_has_property" ->
                    IndexProperties.ofMethod(oid(arguments), text(arguments, 1));
            case "pg_index_has_property" ->
                    IndexProperties.ofIndex(names.objects(), oid(arguments), text(arguments, 1));
            case "pg_index_column_has_property" ->
                    IndexProperties.ofColumn(
                            names.objects(),
                            oid(arguments),
                            (int) number(arguments, 1),
                            text(arguments, 2));
            case "pg_relation_is_publishable" ->
                    PublicationCatalogs.isPublishable(names.schema(), oid(arguments));
            case "pg_get_publication_tables" ->
                    PublicationCatalogs.targets(
                            names.schema(),
                            arguments[0] instanceof SqlArray several
                                    ? Arrays.stream(several.toArray()).map(String::valueOf).toList()
                                    : List.of(text(arguments, 0)));
            case "pg_get_replica_identity_index" ->
                    PublicationCatalogs.identityIndex(names.schema(), oid(arguments));
            case "pg_get_partition_constraintdef" ->
                    PartitionFamily.constraint(definitions, oid(arguments));
            case "pg_get_ruledef", "pg_get_ruledef_ext" ->
                    definitions.rule(oid(arguments), isPretty(arguments));
            case "pg_get_triggerdef", "pg_get_triggerdef_ext" ->
                    TriggerFamily.definition(definitions, oid(arguments), isPretty(arguments));
            case "pg_get_partkeydef" -> PartitionFamily.keys(definitions, oid(arguments));
            case "pg_partition_ancestors" ->
                    PartitionFamily.ancestors(names.schema(), oid(arguments)).iterator();
            case "pg_partition_root" -> {
                List<Long> path = PartitionFamily.ancestors(names.schema(), oid(arguments));
                yield path.isEmpty() ? null : path.getLast();
            }
            case "pg_partition_tree" -> PartitionFamily.tree(names.schema(), oid(arguments));
            case "pg_identify_object" ->
                    new ObjectIdentities(names)
                            .identify(
                                    oid(arguments),
                                    number(arguments, 1),
                                    (int) number(arguments, 2));
            case "pg_describe_object" ->
                    new ObjectIdentities(names)
                            .describe(
                                    oid(arguments),
                                    number(arguments, 1),
                                    (int) number(arguments, 2));
            case "pg_tablespace_location" -> "";
            case "pg_available_extensions" ->
                    ExtensionSource.all(names.schema().catalog()).stream()
                            .map(Answers::available)
                            .iterator();
            case "pg_get_keywords" -> Words.all().stream().map(Answers::keyword).iterator();
            default -> absent(function);
        };
    }

    private @Nullable Object ofRoutine(String function, RoutineDescriptor routine) {
        RoutineText text = new RoutineText(routine, definitions);
        return switch (function) {
            case "pg_function_is_visible" ->
                    RoutineTypes.isVisible(routine, names.schema(), names.searchPath());
            case "pg_get_functiondef" -> text.definition();
            case "pg_get_function_sqlbody" -> text.standardBody();
            case "pg_get_function_result" -> text.result();
            case "pg_get_function_arguments" -> text.arguments(true);
            case "pg_get_function_identity_arguments" -> text.arguments(false);
            default -> absent(function);
        };
    }

    /// What is asked of kinds of objects that there are none of, and what nobody has told us: the
    /// answer is null, as PostgreSQL's for an object that does not exist.
    private static @Nullable Object absent(String function) {
        return switch (function) {
            case "pg_get_functiondef",
                    "pg_get_function_sqlbody",
                    "pg_get_statisticsobjdef",
                    "pg_get_statisticsobjdef_columns",
                    "pg_get_statisticsobjdef_expressions",
                    "pg_conversion_is_visible",
                    "pg_statistics_obj_is_visible" ->
                    null;

            default ->
                    throw new QuorateException(
                            ErrorCode.UNDEFINED_FUNCTION,
                            "function " + function + " does not exist");
        };
    }

    private static List<TypedDatum> available(ExtensionSource extension) {
        return List.of(
                new TypedDatum(SqlType.NAME, extension.name()),
                new TypedDatum(SqlType.TEXT, extension.control().defaultVersion()),
                new TypedDatum(SqlType.TEXT, extension.control().comment()));
    }

    /// A record of [io.quorate.sql.type.RowTypes#KEYWORD].
    private static List<TypedDatum> keyword(Words.Word word) {
        String meaning =
                switch (word.category()) {
                    case 'U' -> "unreserved";
                    case 'C' -> "unreserved (cannot be function or type name)";
                    case 'T' -> "reserved (can be function or type name)";
                    default -> "reserved";
                };
        return List.of(
                new TypedDatum(SqlType.TEXT, word.text()),
                new TypedDatum(SqlType.CHAR, String.valueOf(word.category())),
                new TypedDatum(SqlType.BOOL, word.bareLabel()),
                new TypedDatum(SqlType.TEXT, meaning),
                new TypedDatum(
                        SqlType.TEXT, word.bareLabel() ? "can be bare label" : "requires AS"));
    }

    /// @param catalog the system catalog that lists the object; null for whichever
    private @Nullable String comment(@Nullable String catalog, long oid, int subId) {
        return Descriptions.find(names.schema(), catalog, oid, subId);
    }

    private @Nullable Boolean isVisible(TextSearchKind kind, @Nullable Object[] arguments) {
        return TextSearchFamily.isVisible(names, kind, oid(arguments));
    }

    private @Nullable Boolean isTableVisible(long oid) {
        ObjectIndex.Named relation = names.objects().relation(oid);
        return relation == null ? null : names.objects().isVisible(relation, names.searchPath());
    }

    private @Nullable Object ofCollation(String function, long oid) {
        CollationDescriptor collation = Collations.byOid(oid, names.schema());
        if (function.equals("pg_collation_is_visible")) {
            return collation == null
                    ? null
                    : Collations.isVisible(collation, names.schema(), names.searchPath());
        }
        if (collation == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, "collation with OID " + oid + " does not exist");
        }
        return CollationFamily.version(collation);
    }

    private @Nullable Boolean isTypeVisible(int oid) {
        TypeDescriptor element = names.schema().typeOfElements(oid);
        TypeDescriptor made = element == null ? names.schema().typeOrRowType(oid) : element;
        if (made == null) {
            SqlType pseudo = RoutineTypes.withoutValues(oid);
            SqlType builtIn = pseudo != null ? pseudo : names.schema().typeByOid(oid);
            return builtIn == null
                    ? null
                    : !names.schema().hidesBuiltInType(builtIn, names.searchPath());
        }
        return names.isVisible(made);
    }

    /// @param arguments the enum's oid, then its values as they were given, which may be null
    private @Nullable Object labels(String function, @Nullable Object[] arguments) {
        if (!(names.schema().type(oid(arguments)) instanceof EnumType type)) {
            throw Check.unreachable("an enum is a type of the schema");
        }
        List<Long> orders = new ArrayList<>();
        type.labels().forEach(label -> orders.add(label.order()));
        if (!function.equals("enum_range")) {
            return orders.isEmpty()
                    ? null
                    : function.equals("enum_first") ? orders.getFirst() : orders.getLast();
        }
        boolean bounded = arguments.length == 3;
        if (bounded && arguments[1] instanceof Long from) {
            orders.removeIf(order -> order < from);
        }
        if (bounded && arguments[2] instanceof Long to) {
            orders.removeIf(order -> order > to);
        }
        return SqlArray.of(type.type(), orders);
    }

    private String userName(long oid) {
        String name = names.roleName(oid);
        return name == null ? "unknown (OID=" + oid + ")" : name;
    }

    /// The sequence that a column owns, with its schema.
    private @Nullable String serialSequence(String tableName, String columnName) {
        long oid = relation(tableName);
        TableDescriptor table = names.schema().table(oid);
        ColumnDescriptor column = table == null ? null : table.column(columnName);
        if (table == null || column == null) {
            requireColumn(oid, columnName);
            return null;
        }
        for (SequenceDescriptor sequence : names.schema().sequencesOf(table.oid())) {
            if (sequence.ownerColumn() == column.id()) {
                return Identifiers.quote(List.of(sequence.schema(), sequence.name()));
            }
        }
        return null;
    }

    /// Throws 42703 unless `pg_attribute` lists the column.
    private void requireColumn(long relation, String column) {
        ObjectIndex objects = names.objects();
        if (!objects.columnNames(relation).contains(column)) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column \"%s\" of relation \"%s\" does not exist"
                            .formatted(
                                    column,
                                    Check.present(objects.relation(relation), "it was found")
                                            .name()));
        }
    }

    private long relation(String name) {
        Long oid = names.oidOf(SqlType.REGCLASS, name);
        if (oid == null) {
            throw ObjectNames.undefined(SqlType.REGCLASS, name);
        }
        return oid;
    }

    private static boolean isPretty(@Nullable Object[] arguments) {
        return Boolean.TRUE.equals(arguments[arguments.length - 1]);
    }

    private static long oid(@Nullable Object[] arguments) {
        return number(arguments, 0);
    }

    private static long number(@Nullable Object[] arguments, int index) {
        return (Long) present(arguments, index);
    }

    private static String text(@Nullable Object[] arguments, int index) {
        return (String) present(arguments, index);
    }

    private static Object present(@Nullable Object[] arguments, int index) {
        return Check.present(arguments[index], "functions of the catalog are strict");
    }

    /// 0 if the session has none.
    private long temporarySchema() {
        String name = names.schema().temporaryNamespace();
        NamespaceDescriptor schema = name == null ? null : names.schema().namespace(name);
        return schema == null ? 0 : schema.oid();
    }
}
