package io.quorate.sql.system.informationschema;

import static io.quorate.sql.system.view.Oids.INFORMATION_SCHEMA;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.ViewColumn;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.system.pgcatalog.CollationFamily;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.pgcatalog.Definitions;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.Shape;
import io.quorate.sql.type.DeclaredSize;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// information_schema.columns.
public final class InformationColumns {

    private final List<Shape> systemRelations;

    public InformationColumns(List<Shape> systemRelations) {
        this.systemRelations = List.copyOf(systemRelations);
    }

    public void register(Contents contents) {
        contents.ofDefinitions(INFORMATION_SCHEMA, "columns", this::columns);
        contents.ofDefinitions(INFORMATION_SCHEMA, "domains", InformationColumns::domains);
        contents.ofSchema(INFORMATION_SCHEMA, "attributes", InformationColumns::attributes);
        contents.ofSchema(
                INFORMATION_SCHEMA, "column_domain_usage", InformationColumns::domainColumns);
        contents.ofSchema(
                INFORMATION_SCHEMA, "column_column_usage", InformationColumns::generationInputs);
    }

    private void columns(Schema schema, Definitions definitions, RowSet rows) {
        for (Shape shape : rows.subjects().among(systemRelations, Shape::oid)) {
            if (!admits(rows, shape.schema(), shape.name())) {
                continue;
            }
            Predicate<Principal> readers = Readers.of(shape);
            int number = 0;
            for (RelationColumn column : shape.columns()) {
                RowSet.Row row =
                        column(rows, shape.schema(), shape.name(), ++number, column)
                                .visibleTo(readers)
                                .setYesNo("is_identity", false)
                                .setYesNo("is_updatable", false);
                setDomain(row, schema.type(column.domain()));
            }
        }
        for (ViewDescriptor view : rows.subjects().views()) {
            if (!admits(rows, view.schema(), view.name())) {
                continue;
            }
            List<Long> domains = definitions.domains(view);
            int number = 0;
            for (ViewColumn column : view.columns()) {
                RowSet.Row row =
                        column(rows, view.schema(), view.name(), ++number, column)
                                .visibleTo(Readers.ofColumn(view, number))
                                .setYesNo("is_identity", false)
                                .setYesNo("is_updatable", column.updatable());
                setType(row, schema, column.type(), "udt");
                setDomain(row, schema.type(domains.get(number - 1)));
                CollationFamily.setName(row, column.collation(), schema);
                setDomainArray(row, schema, domains.get(number - 1), "udt");
            }
        }
        for (TableDescriptor table : rows.subjects().tables()) {
            if (table.query() != null || !admits(rows, table.schema(), table.name())) {
                continue;
            }
            for (ColumnDescriptor column : table.visibleColumns()) {
                RowSet.Row row =
                        column(rows, table.schema(), table.name(), column.id(), column)
                                .visibleTo(Readers.ofColumn(table, column.id()))
                                .setYesNo("is_nullable", !table.rejectsNull(column))
                                .setYesNo("is_updatable", true);
                setType(row, schema, column.type(), "udt");
                setDomain(row, schema.type(column.domain()));
                CollationFamily.setName(row, column.collation(), schema);
                setDomainArray(row, schema, column.domain(), "udt");
                if (column.isGenerated()) {
                    row.setYesNo("is_identity", false)
                            .set("is_generated", "ALWAYS")
                            .set(
                                    "generation_expression",
                                    definitions.expression(column.expressionSql(), table, false));
                } else if (column.identity() == Identity.NONE) {
                    row.set(
                                    "column_default",
                                    definitions.expression(column.expressionSql(), table, false))
                            .setYesNo("is_identity", false);
                } else {
                    setIdentity(row, schema, table, column);
                }
            }
        }
    }

    private static boolean admits(RowSet rows, String schemaName, String table) {
        return rows.admits("table_schema", schemaName) && rows.admits("table_name", table);
    }

    private RowSet.Row column(
            RowSet rows, String schemaName, String table, int number, RelationColumn column) {
        SqlType type = column.type();
        RowSet.Row row =
                rows.row()
                        .setDatabase("table_catalog")
                        .set("table_schema", schemaName)
                        .set("table_name", table)
                        .set("column_name", column.name())
                        .set("ordinal_position", number)
                        .setYesNo("is_nullable", !column.notNull())
                        .set("data_type", dataType(type))
                        .setDatabase("udt_catalog")
                        .set("udt_schema", Schema.PG_CATALOG)
                        .set("udt_name", type.name())
                        .set("dtd_identifier", Integer.toString(number))
                        .setYesNo("is_self_referencing", false)
                        .setYesNo("identity_cycle", false)
                        .set("is_generated", "NEVER");
        setSizes(row, type);
        return row;
    }

    /// What is said of columns of users' types.
    private static void domains(Schema schema, Definitions definitions, RowSet rows) {
        for (TypeDescriptor type : schema.types()) {
            if (type instanceof TypeDescriptor.DomainType domain) {
                RowSet.Row row =
                        rows.row()
                                .set(
                                        "domain_default",
                                        definitions.expression(domain.defaultSql(), null, false))
                                .visibleTo(Readers.of(Securable.of(domain)))
                                .set("dtd_identifier", "1");
                setDomain(row, domain);
                CollationFamily.setName(row, domain.collation(), schema);
                setSizes(setType(row, schema, domain.type(), "udt"), domain.type());
            }
        }
    }

    private static void attributes(Schema schema, RowSet rows) {
        for (TypeDescriptor type : schema.types()) {
            if (type instanceof TypeDescriptor.CompositeType composite) {
                for (SqlType.Field field : composite.fields()) {
                    RowSet.Row row =
                            rows.row()
                                    .visibleTo(Readers.of(Securable.of(type)))
                                    .setDatabase("udt_catalog")
                                    .set("udt_schema", type.schema())
                                    .set("udt_name", type.name())
                                    .set("attribute_name", field.name())
                                    .set("ordinal_position", field.number())
                                    .setYesNo("is_nullable", true)
                                    .set("dtd_identifier", Integer.toString(field.number()))
                                    .setYesNo("is_derived_reference_attribute", false);
                    setSizes(setType(row, schema, field.type(), "attribute_udt"), field.type());
                    long declared = composite.domainOf(field.number());
                    TypeDescriptor domain = schema.domain(declared);
                    if (domain != null) {
                        row.set("data_type", "USER-DEFINED")
                                .set("attribute_udt_schema", domain.schema())
                                .set("attribute_udt_name", domain.name());
                    }
                    setDomainArray(row, schema, declared, "attribute_udt");
                    CollationFamily.setName(
                            row, composite.collationOf(field.number(), schema), schema);
                }
            }
        }
    }

    private static void generationInputs(Schema schema, RowSet rows) {
        for (TableDescriptor table : schema.tables()) {
            for (ColumnDescriptor column : table.visibleColumns()) {
                String sql = column.expressionSql();
                if (!column.isGenerated() || sql == null) {
                    continue;
                }
                for (CommentTarget input :
                        DependencyGraph.columns(new Reference.Columns(sql, false), table)) {
                    rows.row()
                            .visibleTo(Readers.owners(table))
                            .setDatabase("table_catalog")
                            .set("table_schema", table.schema())
                            .set("table_name", table.name())
                            .set(
                                    "column_name",
                                    table.columns().get(table.positionOf(input.subId())).name())
                            .set("dependent_column", column.name());
                }
            }
        }
    }

    private static void domainColumns(Schema schema, RowSet rows) {
        for (TableDescriptor table : schema.tables()) {
            for (ColumnDescriptor column : table.visibleColumns()) {
                TypeDescriptor domain = schema.domain(column.domain());
                if (domain != null) {
                    setDomain(
                            rows.row()
                                    .visibleTo(Readers.owners(Securable.of(domain)))
                                    .setDatabase("table_catalog")
                                    .set("table_schema", table.schema())
                                    .set("table_name", table.name())
                                    .set("column_name", column.name()),
                            domain);
                }
            }
        }
    }

    private static void setDomain(RowSet.Row row, @Nullable TypeDescriptor domain) {
        if (domain != null) {
            row.setDatabase("domain_catalog")
                    .set("domain_schema", domain.schema())
                    .set("domain_name", domain.name());
        }
    }

    /// Names the type anew if it is an array of a domain.
    private static void setDomainArray(
            RowSet.Row row, Schema schema, long declared, String prefix) {
        TypeDescriptor element = DeclaredDomains.ofElements(declared, schema);
        if (element != null) {
            row.set(prefix + "_schema", element.schema())
                    .set(prefix + "_name", schema.arrayNameOf(element));
        }
    }

    /// @param prefix of the columns that name the type
    private static RowSet.Row setType(RowSet.Row row, Schema schema, SqlType type, String prefix) {
        TypeDescriptor element = schema.typeOfElements(type.oid());
        TypeDescriptor made = element == null ? schema.typeOrRowType(type.oid()) : element;
        return row.set(
                        "data_type",
                        made != null && element == null ? "USER-DEFINED" : dataType(type))
                .setDatabase(prefix + "_catalog")
                .set(prefix + "_schema", made == null ? Schema.PG_CATALOG : made.schema())
                .set(prefix + "_name", element == null ? type.name() : schema.arrayNameOf(element));
    }

    private static String dataType(SqlType type) {
        if (type.isArray()) {
            return "ARRAY";
        }
        return type.sameTypeAs(SqlType.BPCHAR) ? "character" : type.withTypmod(-1).format();
    }

    /// Lengths and precisions as far as the type has them.
    private static void setSizes(RowSet.Row row, SqlType type) {
        DeclaredSize size = DeclaredSize.of(type);
        row.set("character_maximum_length", size.characters())
                .set("character_octet_length", size.octets())
                .set("numeric_precision", size.precision())
                .set("numeric_precision_radix", size.radix())
                .set("numeric_scale", size.scale())
                .set("datetime_precision", size.fractionalDigits());
    }

    private static void setIdentity(
            RowSet.Row row, Schema schema, TableDescriptor table, ColumnDescriptor column) {
        row.setYesNo("is_identity", true)
                .set(
                        "identity_generation",
                        column.identity() == Identity.ALWAYS ? "ALWAYS" : "BY DEFAULT");
        for (SequenceDescriptor sequence : schema.sequencesOf(table.oid())) {
            if (sequence.ownerColumn() == column.id()) {
                row.set("identity_start", Long.toString(sequence.start()))
                        .set("identity_increment", Long.toString(sequence.increment()))
                        .set("identity_maximum", Long.toString(sequence.maximum()))
                        .set("identity_minimum", Long.toString(sequence.minimum()))
                        .setYesNo("identity_cycle", sequence.cycles());
            }
        }
    }
}
