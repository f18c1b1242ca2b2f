package io.quorate.sql.system.informationschema;

import static io.quorate.sql.system.view.Oids.INFORMATION_SCHEMA;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.stored.Sources;
import io.quorate.sql.system.pgcatalog.ClassFamily;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.pgcatalog.Definitions;
import io.quorate.sql.system.pgcatalog.IndexFamily;
import io.quorate.sql.system.pgcatalog.RoleFamily;
import io.quorate.sql.system.view.CatalogListing;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.Shape;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// information_schema: tables, schemas, sequences and constraints. Columns are [InformationColumns]'.
public final class InformationSchema {
    private final List<Shape> systemRelations;

    public InformationSchema(List<Shape> systemRelations) {
        this.systemRelations = List.copyOf(systemRelations);
    }

    public void register(Contents contents) {
        contents.ofSchema(INFORMATION_SCHEMA, "tables", this::tables);
        contents.ofDefinitions(INFORMATION_SCHEMA, "views", this::views);
        contents.ofSchema(INFORMATION_SCHEMA, "schemata", this::schemata);
        contents.ofSchema(INFORMATION_SCHEMA, "sequences", this::sequences);
        contents.ofSchema(INFORMATION_SCHEMA, "table_constraints", this::tableConstraints);
        contents.ofDefinitions(INFORMATION_SCHEMA, "check_constraints", this::checkConstraints);
        contents.ofSchema(INFORMATION_SCHEMA, "key_column_usage", this::keyColumns);
        contents.ofSchema(INFORMATION_SCHEMA, "referential_constraints", this::references);
        contents.ofSchema(INFORMATION_SCHEMA, "constraint_column_usage", this::constraintColumns);
        contents.ofSchema(INFORMATION_SCHEMA, "constraint_table_usage", this::constraintTables);
        contents.ofSchema(INFORMATION_SCHEMA, "domain_constraints", this::domainConstraints);
        contents.ofSchema(INFORMATION_SCHEMA, "view_table_usage", InformationSchema::viewTables);
        contents.ofSchema(INFORMATION_SCHEMA, "view_column_usage", InformationSchema::viewColumns);
        contents.ofSchema(
                INFORMATION_SCHEMA,
                "information_schema_catalog_name",
                (schema, rows) -> rows.row().setDatabase("catalog_name"));

        contents.ofSchema(INFORMATION_SCHEMA, "character_sets", (schema, rows) -> utf8(rows));
    }

    private void tables(Schema schema, RowSet rows) {
        for (Shape shape : rows.subjects().among(systemRelations, Shape::oid)) {
            table(rows, shape.schema(), shape.name())
                    .visibleTo(Readers.of(shape))
                    .set("table_type", shape.table() ? "BASE TABLE" : "VIEW")
                    .setYesNo("is_insertable_into", false);
        }
        for (TableDescriptor table : rows.subjects().tables()) {
            if (table.query() != null) {
                continue;
            }
            table(rows, table.schema(), table.name())
                    .visibleTo(Readers.of(table))
                    .set("table_type", typeOf(table.schema(), "BASE TABLE"))
                    .setYesNo("is_insertable_into", true);
        }

        for (ViewDescriptor view : rows.subjects().views()) {
            table(rows, view.schema(), view.name())
                    .visibleTo(Readers.of(view))
                    .set("table_type", typeOf(view.schema(), "VIEW"))
                    .setYesNo("is_insertable_into", view.updatable());
        }
    }

    private static String typeOf(String schemaName, String lasting) {
        return Schema.isTemporary(schemaName) ? "LOCAL TEMPORARY" : lasting;
    }

    private RowSet.Row table(RowSet rows, String schemaName, String name) {
        return rows.row()
                .setDatabase("table_catalog")
                .set("table_schema", schemaName)
                .set("table_name", name)
                .setYesNo("is_typed", false);
    }

    private void views(Schema schema, Definitions definitions, RowSet rows) {
        for (Shape shape : rows.subjects().among(systemRelations, Shape::oid)) {
            if (!shape.table()) {
                view(rows, shape.schema(), shape.name()).visibleTo(Readers.of(shape));
            }
        }
        for (ViewDescriptor view : rows.subjects().views()) {
            Predicate<Principal> owners = Readers.owners(view);
            view(rows, view)
                    .visibleTo(owners)
                    .set("view_definition", definitions.view(view.oid(), false));
            view(rows, view).visibleTo(Readers.of(view).and(owners.negate()));
        }
    }

    private RowSet.Row view(RowSet rows, ViewDescriptor view) {
        return view(rows, view.schema(), view.name())
                .set("check_option", view.checkOption().name())
                .setYesNo(
                        "is_trigger_updatable",
                        view.hasInsteadTrigger(TriggerDescriptor.Event.UPDATE))
                .setYesNo(
                        "is_trigger_deletable",
                        view.hasInsteadTrigger(TriggerDescriptor.Event.DELETE))
                .setYesNo(
                        "is_trigger_insertable_into",
                        view.hasInsteadTrigger(TriggerDescriptor.Event.INSERT))
                .setYesNo("is_updatable", view.updatable())
                .setYesNo("is_insertable_into", view.updatable());
    }

    /// As one that takes no changes of rows.
    private RowSet.Row view(RowSet rows, String schemaName, String name) {
        return rows.row()
                .setDatabase("table_catalog")
                .set("table_schema", schemaName)
                .set("table_name", name)
                .set("check_option", "NONE")
                .setYesNo("is_updatable", false)
                .setYesNo("is_insertable_into", false)
                .setYesNo("is_trigger_updatable", false)
                .setYesNo("is_trigger_deletable", false)
                .setYesNo("is_trigger_insertable_into", false);
    }

    private void schemata(Schema schema, RowSet rows) {
        CatalogListing listing = new CatalogListing(schema, false);
        for (String name : Oids.listedSchemas(listing, rows.subjects()).keySet()) {
            rows.row()
                    .visibleTo(Readers.ofSchema(schema, name))
                    .setDatabase("catalog_name")
                    .set("schema_name", name)
                    .set("schema_owner", RoleFamily.ownerName(schema, Oids.schema(schema, name)));
        }
    }

    private void sequences(Schema schema, RowSet rows) {
        for (SequenceDescriptor sequence : schema.sequences()) {
            TableDescriptor owner = schema.table(sequence.ownerTable());
            if (owner != null && sequence.isIdentityOf(owner)) {
                continue;
            }
            rows.row()
                    .visibleTo(Readers.of(Securable.of(sequence)))
                    .setDatabase("sequence_catalog")
                    .set("sequence_schema", sequence.schema())
                    .set("sequence_name", sequence.name())
                    .set("data_type", sequence.type().format())
                    .set("numeric_precision", 8L * sequence.type().lengthBytes())
                    .set("numeric_precision_radix", 2)
                    .set("numeric_scale", 0)
                    .set("start_value", Long.toString(sequence.start()))
                    .set("minimum_value", Long.toString(sequence.minimum()))
                    .set("maximum_value", Long.toString(sequence.maximum()))
                    .set("increment", Long.toString(sequence.increment()))
                    .setYesNo("cycle_option", sequence.cycles());
        }
    }

    private void tableConstraints(Schema schema, RowSet rows) {
        for (TableDescriptor table : rows.subjects().tables()) {
            for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                String name = IndexFamily.constraintName(index);
                if (name != null && !index.isExclusion()) {
                    RowSet.Row row =
                            tableConstraint(
                                    rows,
                                    table,
                                    name,
                                    index.isPrimaryKey() ? "PRIMARY KEY" : "UNIQUE",
                                    index.deferral());
                    if (!index.isPrimaryKey()) {
                        row.setYesNo("nulls_distinct", !index.nullsNotDistinct());
                    }
                }
            }
            for (CheckDescriptor check : table.checks()) {
                tableConstraint(rows, table, check.name(), "CHECK", Deferral.NOT_DEFERRABLE)
                        .setYesNo("enforced", check.isEnforced());
            }
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                tableConstraint(rows, table, key.name(), "FOREIGN KEY", key.deferral())
                        .setYesNo("enforced", key.isEnforced());
            }
            for (ColumnDescriptor column : table.columns()) {
                if (table.rejectsNull(column)) {
                    tableConstraint(
                            rows,
                            table,
                            notNullName(schema, table, column),
                            "CHECK",
                            Deferral.NOT_DEFERRABLE);
                }
            }
        }
    }

    private RowSet.Row tableConstraint(
            RowSet rows, TableDescriptor table, String name, String type, Deferral deferral) {
        return constraint(rows, table, name)
                .visibleTo(Readers.ofConstraints(table))
                .setDatabase("table_catalog")
                .set("table_schema", table.schema())
                .set("table_name", table.name())
                .set("constraint_type", type)
                .setYesNo("is_deferrable", deferral.isDeferrable())
                .setYesNo("initially_deferred", deferral == Deferral.INITIALLY_DEFERRED)
                .setYesNo("enforced", true);
    }

    /// For the table's owner, unless the caller says otherwise.
    private RowSet.Row constraint(RowSet rows, TableDescriptor table, String name) {
        return rows.row()
                .visibleTo(Readers.owners(table))
                .setDatabase("constraint_catalog")
                .set("constraint_schema", table.schema())
                .set("constraint_name", name);
    }

    /// The standard counts NOT NULL among the checks; PostgreSQL makes up a name for one that has none.
    private static String notNullName(
            Schema schema, TableDescriptor table, ColumnDescriptor column) {
        NotNullDescriptor named = table.notNullOn(column.name());
        if (named != null) {
            return named.name();
        }
        return Oids.schema(schema, table.schema())
                + "_"
                + table.oid()
                + "_"
                + column.id()
                + "_not_null";
    }

    private void domainConstraints(Schema schema, RowSet rows) {
        forDomainChecks(
                schema,
                rows,
                (domain, check, row) ->
                        row.visibleTo(Readers.of(Securable.of(domain)))
                                .setDatabase("domain_catalog")
                                .set("domain_schema", domain.schema())
                                .set("domain_name", domain.name())
                                .setYesNo("is_deferrable", false)
                                .setYesNo("initially_deferred", false));
    }

    private interface DomainCheckRow {
        void fill(TypeDescriptor domain, CheckDescriptor check, RowSet.Row row);
    }

    private static void forDomainChecks(Schema schema, RowSet rows, DomainCheckRow rest) {
        for (TypeDescriptor type : schema.types()) {
            if (type instanceof TypeDescriptor.DomainType domain) {
                for (CheckDescriptor check : domain.checks()) {
                    rest.fill(
                            domain,
                            check,
                            rows.row()
                                    .setDatabase("constraint_catalog")
                                    .set("constraint_schema", domain.schema())
                                    .set("constraint_name", check.name()));
                }
            }
        }
    }

    private static void viewTables(Schema schema, RowSet rows) {
        for (ViewDescriptor view : schema.views()) {
            view.query().sources().stream()
                    .map(StoredQuery.Source::oid)
                    .distinct()
                    .map(schema::relation)
                    .filter(Objects::nonNull)
                    .forEach(table -> usage(rows, view, table));
        }
    }

    private static void viewColumns(Schema schema, RowSet rows) {
        for (ViewDescriptor view : schema.views()) {
            Set<List<Object>> seen = new HashSet<>();
            for (StoredQuery.Source source : view.query().sources()) {
                Relation table = schema.relation(source.oid());
                if (table == null || !Sources.exist(view.query(), schema)) {
                    continue;
                }
                int[] positions = Sources.positions(source, table);
                for (int i = 0; i < positions.length; i++) {
                    if (source.columns().get(i).used()
                            && seen.add(List.of(table.oid(), positions[i]))) {
                        usage(rows, view, table)
                                .set("column_name", table.columns().get(positions[i]).name());
                    }
                }
            }
        }
    }

    private static RowSet.Row usage(RowSet rows, ViewDescriptor view, Relation table) {
        return rows.row()
                .visibleTo(Readers.owners(table))
                .setDatabase("view_catalog")
                .set("view_schema", view.schema())
                .set("view_name", view.name())
                .setDatabase("table_catalog")
                .set("table_schema", table.schema())
                .set("table_name", table.name());
    }

    private static @Nullable String clauseOf(
            CheckDescriptor check, @Nullable TableDescriptor table, Definitions definitions) {
        String condition = definitions.expression(check.expressionSql(), table, false);
        return definitions.names().schema().has(Difference.BARE_CHECK_CLAUSE)
                ? condition
                : "(" + condition + ")";
    }

    private void checkConstraints(Schema schema, Definitions definitions, RowSet rows) {
        forDomainChecks(
                schema,
                rows,
                (domain, check, row) ->
                        row.visibleTo(Readers.owners(Securable.of(domain)))
                                .set("check_clause", clauseOf(check, null, definitions)));
        for (TableDescriptor table : rows.subjects().tables()) {
            for (CheckDescriptor check : table.checks()) {
                constraint(rows, table, check.name())
                        .set("check_clause", clauseOf(check, table, definitions));
            }
            for (ColumnDescriptor column : table.columns()) {
                if (table.rejectsNull(column)) {
                    constraint(rows, table, notNullName(schema, table, column))
                            .set("check_clause", column.name() + " IS NOT NULL");
                }
            }
        }
    }

    private void keyColumns(Schema schema, RowSet rows) {
        for (TableDescriptor table : rows.subjects().tables()) {
            for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                String name = IndexFamily.constraintName(index);
                if (name != null && !index.isExclusion()) {
                    int ordinal = 0;
                    for (ColumnDescriptor column : IndexFamily.columns(table, index)) {
                        columnOf(rows, table, column, name)
                                .visibleTo(Readers.ofColumn(table, column.id()))
                                .set("ordinal_position", ++ordinal);
                    }
                }
            }
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                foreignKeyColumns(schema, rows, table, key);
            }
        }
    }

    private void foreignKeyColumns(
            Schema schema, RowSet rows, TableDescriptor table, ForeignKeyDescriptor key) {
        TableDescriptor referenced = schema.table(key.referencedTable());
        IndexDescriptor index = referenced == null ? null : referenced.index(key.referencedIndex());
        for (int i = 0; i < key.columnIds().size(); i++) {
            int position = table.positionOf(key.columnIds().get(i));
            RowSet.Row row =
                    columnOf(rows, table, table.columns().get(position), key.name())
                            .visibleTo(Readers.ofColumn(table, key.columnIds().get(i)))
                            .set("ordinal_position", i + 1);
            if (index != null) {
                row.set(
                        "position_in_unique_constraint",
                        index.columnIds().indexOf(key.referencedColumnIds().get(i)) + 1);
            }
        }
    }

    private void references(Schema schema, RowSet rows) {
        for (TableDescriptor table : rows.subjects().tables()) {
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                TableDescriptor referenced = schema.table(key.referencedTable());
                IndexDescriptor index =
                        referenced == null ? null : referenced.index(key.referencedIndex());
                RowSet.Row row =
                        constraint(rows, table, key.name())
                                .visibleTo(Readers.ofConstraints(table))
                                .set("match_option", key.full() ? "FULL" : "NONE")
                                .set("update_rule", key.onUpdate().sql())
                                .set("delete_rule", key.onDelete().sql());
                if (referenced != null && index != null && index.constraint() != null) {
                    row.setDatabase("unique_constraint_catalog")
                            .set("unique_constraint_schema", referenced.schema())
                            .set("unique_constraint_name", index.constraint());
                }
            }
        }
    }

    private void constraintColumns(Schema schema, RowSet rows) {
        for (TableDescriptor table : rows.subjects().tables()) {
            for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                String name = IndexFamily.constraintName(index);
                if (name != null && !index.isExclusion()) {
                    for (ColumnDescriptor column : IndexFamily.columns(table, index)) {
                        columnOf(rows, table, column, name);
                    }
                }
            }
            for (CheckDescriptor check : table.checks()) {
                for (ColumnDescriptor column : IndexFamily.mentioned(table, check)) {
                    columnOf(rows, table, column, check.name());
                }
            }
            for (NotNullDescriptor each : table.notNulls()) {
                columnOf(rows, table, table.columnOf(each), each.name());
            }
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                TableDescriptor referenced = schema.table(key.referencedTable());
                if (referenced == null) {
                    continue;
                }
                for (int id : key.referencedColumnIds()) {
                    usedBy(rows, table, key.name())
                            .visibleTo(Readers.owners(referenced))
                            .set("table_schema", referenced.schema())
                            .set("table_name", referenced.name())
                            .set(
                                    "column_name",
                                    referenced.columns().get(referenced.positionOf(id)).name());
                }
            }
        }
    }

    private RowSet.Row usedBy(RowSet rows, TableDescriptor table, String constraint) {
        return constraint(rows, table, constraint).setDatabase("table_catalog");
    }

    private RowSet.Row columnOf(
            RowSet rows, TableDescriptor table, ColumnDescriptor column, String constraint) {
        return constraint(rows, table, constraint)
                .setDatabase("table_catalog")
                .set("table_schema", table.schema())
                .set("table_name", table.name())
                .set("column_name", column.name());
    }

    private void constraintTables(Schema schema, RowSet rows) {
        for (TableDescriptor table : rows.subjects().tables()) {
            for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                String name = IndexFamily.constraintName(index);
                if (name != null && !index.isExclusion()) {
                    constraint(rows, table, name)
                            .setDatabase("table_catalog")
                            .set("table_schema", table.schema())
                            .set("table_name", table.name());
                }
            }
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                TableDescriptor referenced = schema.table(key.referencedTable());
                if (referenced != null) {
                    usedBy(rows, table, key.name())
                            .visibleTo(Readers.owners(referenced))
                            .set("table_schema", referenced.schema())
                            .set("table_name", referenced.name());
                }
            }
        }
    }

    private void utf8(RowSet rows) {
        rows.row()
                .set("character_set_name", "UTF8")
                .set("character_repertoire", "UCS")
                .set("form_of_use", "UTF8")
                .setDatabase("default_collate_catalog")
                .set("default_collate_schema", Schema.PG_CATALOG)
                .set("default_collate_name", "C");
    }
}
