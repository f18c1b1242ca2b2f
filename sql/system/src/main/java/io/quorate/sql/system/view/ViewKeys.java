package io.quorate.sql.system.view;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The columns by which a system view is searched. A view with keys computes its rows from [RowSet#subjects].
public final class ViewKeys {
    private final Map<SystemView.Key, Meaning> meanings = new LinkedHashMap<>();

    /// How the value of a column relates to the object that its row describes.
    enum Meaning {
        /// The oid of the object, or of one of its parts, such as an index or an array type.
        OID,
        /// As [#OID], or 0 in the rows of any object.
        OID_OR_ZERO,
        /// As [#OID_OR_ZERO], or the oid of something that the object refers to.
        REFERENCED_OID,
        /// The key of [SystemView.StoredRows]. Those are read for one value or for all, so a join does not search by it.
        STORED_OID,
        /// The name of the relation, or of one of its indexes.
        NAME,
        /// The name of the table, or of one that it refers to.
        REFERENCED_NAME,
        CONSTRAINT_NAME,
        SCHEMA_NAME,
        TYPE_NAME,
        /// `typtype`, by which clients list the domains or enums.
        TYPE_CLASS;

        private Declared in(String column) {
            return new Declared(this, column, null);
        }

        private Declared in(String column, String schemaColumn) {
            return new Declared(this, column, schemaColumn);
        }
    }

    private record Declared(Meaning meaning, String column, @Nullable String schemaColumn) {}

    public ViewKeys(Shape shape) {
        for (Declared key : declaredFor(shape.name())) {
            meanings.put(
                    new SystemView.Key(
                            shape.positionOf(key.column()),
                            key.schemaColumn() == null ? -1 : shape.positionOf(key.schemaColumn()),
                            key.meaning() != Meaning.TYPE_CLASS
                                    && key.meaning() != Meaning.STORED_OID),
                    key.meaning());
        }
    }

    /// The preferred one comes first.
    public List<SystemView.Key> all() {
        return List.copyOf(meanings.keySet());
    }

    /// The objects that a scan searches for; null if it needs the whole view.
    @Nullable Subjects subjectsOf(SystemView.Scan scan, Schema schema) {
        SystemView.Search search = scan.search();
        return search == null
                ? null
                : SubjectSearch.find(
                        schema,
                        Check.present(
                                meanings.get(search.key()), "a scan searches by a key of its view"),
                        search);
    }

    private static List<Declared> declaredFor(String view) {
        return switch (view) {
            case "pg_class" -> List.of(Meaning.OID.in("oid"), Meaning.NAME.in("relname"));
            case "pg_attribute" -> List.of(Meaning.OID.in("attrelid"));
            case "pg_attrdef" -> List.of(Meaning.OID.in("adrelid"));
            case "pg_index" -> List.of(Meaning.OID.in("indexrelid"), Meaning.OID.in("indrelid"));
            case "pg_constraint" ->
                    List.of(
                            Meaning.OID.in("oid"),
                            Meaning.OID_OR_ZERO.in("conrelid"),
                            Meaning.REFERENCED_OID.in("confrelid"),
                            Meaning.REFERENCED_OID.in("conindid"));
            case "pg_type" ->
                    List.of(
                            Meaning.OID.in("oid"),
                            Meaning.OID_OR_ZERO.in("typrelid"),
                            Meaning.TYPE_NAME.in("typname"),
                            Meaning.TYPE_CLASS.in("typtype"));
            case "pg_enum" -> List.of(Meaning.OID.in("enumtypid"));
            case "pg_namespace" ->
                    List.of(Meaning.OID.in("oid"), Meaning.SCHEMA_NAME.in("nspname"));
            case "pg_collation" -> List.of(Meaning.OID.in("oid"));
            case "pg_description" -> List.of(Meaning.OID.in("objoid"));
            case "pg_depend" -> List.of(Meaning.REFERENCED_OID.in("refobjid"));
            case "pg_rewrite" -> List.of(Meaning.OID.in("oid"), Meaning.OID.in("ev_class"));
            case "pg_inherits" ->
                    List.of(Meaning.OID.in("inhrelid"), Meaning.REFERENCED_OID.in("inhparent"));
            case "pg_partitioned_table" -> List.of(Meaning.OID.in("partrelid"));
            case "pg_policy" -> List.of(Meaning.OID.in("polrelid"));
            case "pg_trigger" -> List.of(Meaning.OID.in("tgrelid"));
            case "pg_sequence" -> List.of(Meaning.OID.in("seqrelid"));
            case "pg_largeobject" -> List.of(Meaning.STORED_OID.in("loid"));
            case "pg_largeobject_metadata" -> List.of(Meaning.STORED_OID.in("oid"));
            case "pg_tables", "pg_policies" -> List.of(Meaning.NAME.in("tablename", "schemaname"));
            case "pg_indexes" ->
                    List.of(
                            Meaning.NAME.in("tablename", "schemaname"),
                            Meaning.NAME.in("indexname", "schemaname"));
            case "pg_views" -> List.of(Meaning.NAME.in("viewname", "schemaname"));
            case "tables", "views", "columns" ->
                    List.of(Meaning.NAME.in("table_name", "table_schema"));
            case "table_constraints", "key_column_usage" ->
                    List.of(
                            Meaning.NAME.in("table_name", "table_schema"),
                            Meaning.CONSTRAINT_NAME.in("constraint_name", "table_schema"));
            case "referential_constraints", "check_constraints" ->
                    List.of(Meaning.CONSTRAINT_NAME.in("constraint_name", "constraint_schema"));
            case "constraint_column_usage", "constraint_table_usage" ->
                    List.of(
                            Meaning.CONSTRAINT_NAME.in("constraint_name", "constraint_schema"),
                            Meaning.REFERENCED_NAME.in("table_name", "table_schema"));
            default -> List.of();
        };
    }
}
