package io.quorate.sql.type;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The record types whose fields have names: the results of functions with several OUT parameters.
/// Values are records as of [SqlType#RECORD].
public final class RowTypes {
    /// An element of an array and its place, from 1.
    public static final SqlType EXPANDED_ELEMENT = rowType(13_902, "_pg_expandarray");

    /// A keyword of the grammar.
    public static final SqlType KEYWORD = rowType(13_903, "_pg_keyword");

    private static final Field KEY = new Field("key", SqlType.TEXT);

    /// The anonymous ones: type `record`, told apart by a modifier that only binding sees.
    private static final List<Anonymous> ANONYMOUS =
            List.of(
                    new Anonymous("json_pair", List.of(KEY, new Field("value", SqlType.JSON))),
                    new Anonymous("jsonb_pair", List.of(KEY, new Field("value", SqlType.JSONB))),
                    new Anonymous("text_pair", List.of(KEY, new Field("value", SqlType.TEXT))),
                    new Anonymous(
                            "partition",
                            List.of(
                                    new Field("relid", SqlType.REGCLASS),
                                    new Field("parentrelid", SqlType.REGCLASS),
                                    new Field("isleaf", SqlType.BOOL),
                                    new Field("level", SqlType.INT4))),
                    new Anonymous(
                            "privilege",
                            List.of(
                                    new Field("grantor", SqlType.OID),
                                    new Field("grantee", SqlType.OID),
                                    new Field("privilege_type", SqlType.TEXT),
                                    new Field("is_grantable", SqlType.BOOL))),
                    new Anonymous(
                            "option",
                            List.of(
                                    new Field("option_name", SqlType.TEXT),
                                    new Field("option_value", SqlType.TEXT))),
                    new Anonymous(
                            "object_identity",
                            List.of(
                                    new Field("type", SqlType.TEXT),
                                    new Field("schema", SqlType.TEXT),
                                    new Field("name", SqlType.TEXT),
                                    new Field("identity", SqlType.TEXT))),
                    new Anonymous(
                            "token_type",
                            List.of(
                                    new Field("tokid", SqlType.INT4),
                                    new Field("alias", SqlType.TEXT),
                                    new Field("description", SqlType.TEXT))),
                    new Anonymous(
                            "token",
                            List.of(
                                    new Field("tokid", SqlType.INT4),
                                    new Field("token", SqlType.TEXT))),
                    new Anonymous(
                            "lexized_token",
                            List.of(
                                    new Field("alias", SqlType.TEXT),
                                    new Field("description", SqlType.TEXT),
                                    new Field("token", SqlType.TEXT),
                                    new Field("dictionaries", arrayOf(SqlType.REGDICTIONARY)),
                                    new Field("dictionary", SqlType.REGDICTIONARY),
                                    new Field("lexemes", SqlType.TEXT_ARRAY))),
                    new Anonymous(
                            "file",
                            List.of(
                                    new Field("name", SqlType.TEXT),
                                    new Field("size", SqlType.INT8),
                                    new Field("modification", SqlType.TIMESTAMPTZ))),
                    new Anonymous(
                            "lexeme",
                            List.of(
                                    new Field("lexeme", SqlType.TEXT),
                                    new Field("positions", arrayOf(SqlType.INT2)),
                                    new Field("weights", arrayOf(SqlType.TEXT)))),
                    new Anonymous(
                            "word_statistics",
                            List.of(
                                    new Field("word", SqlType.TEXT),
                                    new Field("ndoc", SqlType.INT4),
                                    new Field("nentry", SqlType.INT4))),
                    new Anonymous(
                            "slot_position",
                            List.of(
                                    new Field("slot_name", SqlType.NAME),
                                    new Field("lsn", SqlType.PG_LSN))),
                    new Anonymous(
                            "slot_end",
                            List.of(
                                    new Field("slot_name", SqlType.NAME),
                                    new Field("end_lsn", SqlType.PG_LSN))),
                    new Anonymous(
                            "text_change",
                            List.of(
                                    new Field("lsn", SqlType.PG_LSN),
                                    new Field("xid", SqlType.XID),
                                    new Field("data", SqlType.TEXT))),
                    new Anonymous(
                            "binary_change",
                            List.of(
                                    new Field("lsn", SqlType.PG_LSN),
                                    new Field("xid", SqlType.XID),
                                    new Field("data", SqlType.BYTEA))),
                    new Anonymous(
                            "published_table",
                            List.of(
                                    new Field("relid", SqlType.OID),
                                    new Field("attrs", SqlType.INT2VECTOR),
                                    new Field("qual", SqlType.PG_NODE_TREE))),
                    new Anonymous(
                            "available_extension",
                            List.of(
                                    new Field("name", SqlType.NAME),
                                    new Field("default_version", SqlType.TEXT),
                                    new Field("comment", SqlType.TEXT))),
                    new Anonymous(
                            "setting",
                            List.of(
                                    new Field("name", SqlType.TEXT),
                                    new Field("setting", SqlType.TEXT),
                                    new Field("unit", SqlType.TEXT),
                                    new Field("category", SqlType.TEXT),
                                    new Field("short_desc", SqlType.TEXT),
                                    new Field("extra_desc", SqlType.TEXT),
                                    new Field("context", SqlType.TEXT),
                                    new Field("vartype", SqlType.TEXT),
                                    new Field("source", SqlType.TEXT),
                                    new Field("min_val", SqlType.TEXT),
                                    new Field("max_val", SqlType.TEXT),
                                    new Field("enumvals", SqlType.TEXT_ARRAY),
                                    new Field("boot_val", SqlType.TEXT),
                                    new Field("reset_val", SqlType.TEXT),
                                    new Field("sourcefile", SqlType.TEXT),
                                    new Field("sourceline", SqlType.INT4),
                                    new Field("pending_restart", SqlType.BOOL))),
                    new Anonymous(
                            "sequence_data",
                            List.of(
                                    new Field("last_value", SqlType.INT8),
                                    new Field("is_called", SqlType.BOOL))),
                    new Anonymous(
                            "control_system",
                            List.of(
                                    new Field("pg_control_version", SqlType.INT4),
                                    new Field("catalog_version_no", SqlType.INT4),
                                    new Field("system_identifier", SqlType.INT8),
                                    new Field("pg_control_last_modified", SqlType.TIMESTAMPTZ))),
                    new Anonymous("metric_history", HistoryColumns.METRICS),
                    new Anonymous("statement_history", HistoryColumns.STATEMENTS),
                    new Anonymous("slow_statement_history", HistoryColumns.SLOW_STATEMENTS),
                    new Anonymous("table_history", HistoryColumns.TABLES),
                    new Anonymous("contention_history", HistoryColumns.CONTENTION),
                    new Anonymous("key_range_history", HistoryColumns.KEY_RANGES),
                    new Anonymous("activity", ActivityColumns.ALL));

    private static final Map<Integer, List<Field>> FIELDS =
            Map.of(
                    EXPANDED_ELEMENT.oid(),
                    List.of(new Field("x", SqlType.INT2), new Field("n", SqlType.INT4)),
                    KEYWORD.oid(),
                    List.of(
                            new Field("word", SqlType.TEXT),
                            new Field("catcode", SqlType.CHAR),
                            new Field("barelabel", SqlType.BOOL),
                            new Field("catdesc", SqlType.TEXT),
                            new Field("baredesc", SqlType.TEXT)));

    private RowTypes() {}

    public record Field(String name, SqlType type) {}

    private record Anonymous(String name, List<Field> fields) {}

    /// The anonymous record type that the data files call so; null for other names.
    public static @Nullable SqlType named(String name) {
        for (int i = 0; i < ANONYMOUS.size(); i++) {
            if (ANONYMOUS.get(i).name().equals(name)) {
                return SqlType.RECORD.withTypmod(i);
            }
        }
        return null;
    }

    /// The fields of the type's records in order, or null where they have no names.
    public static @Nullable List<Field> fieldsOf(SqlType type) {
        if (type.hasKnownFields()) {
            return type.fields().stream()
                    .map(field -> new Field(field.name(), field.type()))
                    .toList();
        }
        return type.sameTypeAs(SqlType.RECORD) && type.typmod() >= 0
                ? ANONYMOUS.get(type.typmod()).fields()
                : FIELDS.get(type.oid());
    }

    private static SqlType arrayOf(SqlType element) {
        return Objects.requireNonNull(SqlType.arrayOf(element));
    }

    private static SqlType rowType(int oid, String name) {
        return new SqlType(
                oid, name, TypeKind.RECORD, TypeCategory.COMPOSITE, false, -1, 0, null, -1);
    }
}
