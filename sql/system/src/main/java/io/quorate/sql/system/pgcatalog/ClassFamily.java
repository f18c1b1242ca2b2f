package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.ViewColumn;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.system.view.CatalogListing;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.Shape;
import io.quorate.sql.system.view.TypeTable;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// pg_class, pg_attribute, pg_attrdef and pg_description: relations of all kinds, their columns and
/// what was said about them.
public final class ClassFamily {
    private final List<Shape> systemRelations;
    private final List<Shape> withInternalViews;
    private final boolean hasNullTargets;
    private final TypeTable types;
    private final Function<Schema, Definitions> definitionsIn;

    /// @param systemRelations those that have rows here beside the tables of users
    /// @param internalViews those that only some listings show
    /// @param definitionsIn independent of any session
    public ClassFamily(
            List<Shape> systemRelations,
            List<Shape> internalViews,
            PostgresVersion version,
            TypeTable types,
            Function<Schema, Definitions> definitionsIn) {
        this.definitionsIn = definitionsIn;

        this.systemRelations = List.copyOf(systemRelations);
        withInternalViews =
                Stream.concat(systemRelations.stream(), internalViews.stream()).toList();
        this.types = types;
        hasNullTargets = version.has(Difference.NULL_STATISTICS_TARGET);
    }

    public void register(Contents contents) {
        contents.ofListing("pg_class", this::relations);
        contents.ofListing("pg_attribute", this::columns);
        contents.ofSchema(
                Schema.PG_CATALOG,
                "pg_attrdef",
                (schema, rows) -> rows.addTables(schema, ClassFamily::defaults));
        contents.ofSchema(Schema.PG_CATALOG, "pg_description", ClassFamily::comments);
    }

    private Collection<Shape> systemRelationsIn(CatalogListing listing, RowSet rows) {
        return rows.subjects()
                .among(listing.showsInternal() ? withInternalViews : systemRelations, Shape::oid);
    }

    private void relations(CatalogListing listing, RowSet rows) {
        Schema schema = listing.schema();
        for (Shape shape : systemRelationsIn(listing, rows)) {
            relation(
                            schema,
                            rows,
                            shape.oid(),
                            shape.schema(),
                            shape.name(),
                            shape.table() ? "r" : "v")
                    .set("relam", shape.table() ? Oids.HEAP : 0)
                    .set("reltype", shape.schema().equals(Oids.INTERNAL_SCHEMA) ? 0 : shape.oid())
                    .set("relnatts", shape.columns().size())
                    .set("relhasrules", !shape.table())
                    .set("relreplident", "n");
        }
        rows.addTables(schema, this::table);
        for (ViewDescriptor view : rows.subjects().views()) {
            relation(schema, rows, view.oid(), view.schema(), view.name(), "v")
                    .set("reloptions", options(view))
                    .set("reltype", view.oid())
                    .set("relnatts", view.columns().size())
                    .set("relhastriggers", !view.triggers().isEmpty())
                    .set("relhasrules", true)
                    .set("relreplident", "n");
        }
        for (TypeDescriptor type : rows.subjects().types()) {
            if (type instanceof TypeDescriptor.CompositeType made) {
                relation(schema, rows, made.relationOid(), made.schema(), made.name(), "c")
                        .set("relowner", RoleFamily.owner(schema, made.oid()))
                        .set("relnatts", made.fields().size())
                        .set("reltype", made.oid())
                        .set("relfilenode", 0)
                        .set("relreplident", "n");
            }
        }
        for (SequenceDescriptor sequence : rows.subjects().sequences()) {
            relation(schema, rows, sequence.oid(), sequence.schema(), sequence.name(), "S")
                    .set("relpersistence", persistence(sequence.schema(), sequence.isUnlogged()))
                    .set("relnatts", SequenceDescriptor.COLUMNS.size())
                    .set("relreplident", "n");
        }
    }

    private void table(Schema schema, TableDescriptor table, RowSet rows) {
        Inheritance.Key parts = table.inheritance().key();
        Partitioning.Bound bound = table.inheritance().bound();
        boolean hasChildren = !schema.childrenOf(table).isEmpty();
        RelationEstimate size = RelationEstimate.ofTable(table, schema);
        relation(
                        schema,
                        rows,
                        table.oid(),
                        table.schema(),
                        table.name(),
                        table.query() != null ? "m" : parts != null ? "p" : "r")
                .set("relpersistence", persistence(table.schema(), table.isUnlogged()))
                .set("reltype", table.oid())
                .set("relam", parts == null ? Oids.HEAP : 0)
                .set("reltuples", (Object) size.rows())
                .set("relpages", size.pages())
                .set("relfilenode", parts == null ? FileNodes.of(table.oid(), table.primary()) : 0)
                .set("relhasrules", table.query() != null)
                .set("relispopulated", table.query() == null || table.query().populated())
                .set("relnatts", table.nextColumnId() - 1)
                .set("reloptions", options(table))
                .set("relchecks", table.checks().size())
                .set("relhasindex", !visibleIndexes(table).isEmpty())
                .set("relhastriggers", !table.triggers().isEmpty() || hasForeignKeys(schema, table))
                .set("relrowsecurity", table.rowSecurity().isEnabled())
                .set("relforcerowsecurity", table.rowSecurity().isForced())
                .set("relhassubclass", hasChildren)
                .set("relispartition", bound != null)
                .set("relpartbound", bound == null ? null : PartitionFamily.storedBound(bound))
                .set(
                        "relreplident",
                        String.valueOf(schema.replication().identityOf(table.oid()).kind()));
        for (IndexDescriptor index : visibleIndexes(table)) {
            RelationEstimate indexSize = RelationEstimate.ofIndex(index, table);
            relation(
                            schema,
                            rows,
                            index.oid(),
                            table.schema(),
                            index.name(),
                            parts == null ? "i" : "I")
                    .set("relpersistence", persistence(table.schema(), table.isUnlogged()))
                    .set("relowner", RoleFamily.owner(schema, table.oid()))
                    .set("relam", ListedMethod.of(index).oid())
                    .set("relfilenode", parts == null ? FileNodes.of(index.oid(), index) : 0)
                    .set("reltuples", (Object) indexSize.rows())
                    .set("relpages", indexSize.pages())
                    .set("reloptions", AccessMethods.options(index))
                    .set("relnatts", table.columnsOf(index).size())
                    .set("relhassubclass", hasChildren && parts != null)
                    .set("relispartition", table.inheritance().originOf(index.oid()) != 0)
                    .set("relreplident", "n");
        }
    }

    private static @Nullable SqlArray options(TableDescriptor table) {
        List<String> options = new ArrayList<>(table.hints());
        if (table.replicas() != 0) {
            options.add("replicas=" + table.replicas());
        }
        options.addAll(table.placement().options());
        if (table.isReference()) {
            options.add("reference=true");
        }
        if (table.hasHiddenRowId()) {
            options.addAll(AccessMethods.optionsOf(table.primary()));
        }
        return options.isEmpty() ? null : SqlArray.of(SqlType.TEXT, options);
    }

    /// PostgreSQL keeps foreign keys by triggers on both tables; clients look for them where this says
    /// so.
    private static boolean hasForeignKeys(Schema schema, TableDescriptor table) {
        return !table.foreignKeys().isEmpty()
                || schema.isReferenced(table)
                || !Hierarchy.referencesAbove(table, schema).isEmpty();
    }

    /// The indexes that users know of: not the one over hidden row ids. Their columns are in the declared order.
    public static List<IndexDescriptor> visibleIndexes(TableDescriptor table) {
        List<IndexDescriptor> stored = table.hasHiddenRowId() ? table.secondary() : table.indexes();
        return stored.stream().map(IndexDescriptor::asDeclared).toList();
    }

    private static @Nullable SqlArray options(ViewDescriptor view) {
        List<String> options = new ArrayList<>();
        if (view.isSecurityBarrier()) {
            options.add("security_barrier=true");
        }
        if (view.isSecurityInvoker()) {
            options.add("security_invoker=true");
        }
        if (view.checkOption() != ViewDescriptor.CheckOption.NONE) {
            options.add("check_option=" + view.checkOption().name().toLowerCase(Locale.ROOT));
        }
        return options.isEmpty() ? null : SqlArray.of(SqlType.TEXT, options);
    }

    private static String persistence(String schemaName, boolean isUnlogged) {
        return Schema.isTemporary(schemaName) ? "t" : isUnlogged ? "u" : "p";
    }

    private RowSet.Row relation(
            Schema schema, RowSet rows, long oid, String schemaName, String name, String kind) {
        return rows.row()
                .set("oid", oid)
                .set("relname", name)
                .set("relnamespace", Oids.schema(schema, schemaName))
                .set("relowner", RoleFamily.owner(schema, oid))
                .set("relacl", RoleFamily.rights(schema, oid, 0))
                .set("relfilenode", kind.equals("v") ? 0 : oid)
                .set("reltuples", (Object) (-1f))
                .set("relpersistence", persistence(schemaName, false))
                .set("relkind", kind)
                .set("relispopulated", true);
    }

    private void columns(CatalogListing listing, RowSet rows) {
        Schema schema = listing.schema();
        Definitions definitions = definitionsIn.apply(schema);
        for (Shape shape : systemRelationsIn(listing, rows)) {
            columns(rows, shape.oid(), shape.columns());
        }
        rows.addTables(schema, this::tableColumns);
        for (ViewDescriptor view : rows.subjects().views()) {
            List<Long> domains = definitions.domains(view);
            for (int number = 1; number <= view.columns().size(); number++) {
                RowSet.Row row =
                        column(rows, view.oid(), number, view.columns().get(number - 1))
                                .set("attacl", RoleFamily.rights(schema, view.oid(), number));
                long domain = domains.get(number - 1);
                if (domain != 0) {
                    row.set("atttypid", domain).set("atttypmod", -1);
                }
            }
        }
        for (TypeDescriptor type : rows.subjects().types()) {
            if (type instanceof TypeDescriptor.CompositeType made) {
                for (SqlType.Field field : made.fields()) {
                    RowSet.Row row =
                            column(
                                    rows,
                                    made.relationOid(),
                                    field.number(),
                                    new ViewColumn(field.name(), field.type(), false));
                    long domain = made.domainOf(field.number());
                    if (domain != 0) {
                        row.set("atttypid", domain).set("atttypmod", -1);
                    }
                    row.set(
                            "attcollation",
                            CollationFamily.oid(
                                    made.collationOf(field.number(), schema),
                                    types.of(field.type()).collation()));
                }
            }
        }
        for (SequenceDescriptor sequence : rows.subjects().sequences()) {
            columns(rows, sequence.oid(), SequenceDescriptor.COLUMNS);
        }
    }

    private void tableColumns(Schema schema, TableDescriptor table, RowSet rows) {
        droppedColumns(rows, table);
        for (ColumnDescriptor column : table.visibleColumns()) {
            column(rows, table.oid(), column.id(), column)
                    .set(
                            "attislocal",
                            !table.inheritance().inheritedColumns().contains(column.id()))
                    .set("attinhcount", Hierarchy.parentsWithColumn(column.name(), table, schema))
                    .set("atttypmod", typmod(column))
                    .set("attacl", RoleFamily.rights(schema, table.oid(), column.id()))
                    .set("attnotnull", table.rejectsNull(column))
                    .set("atthasdef", hasDefault(column))
                    .set("attndims", column.dimensions())
                    .set("atthasmissing", column.missing() != null)
                    .set("attidentity", identity(column))
                    .set("attgenerated", column.isGenerated() ? "s" : "")
                    .set("atttypid", typeOid(column));
        }
        for (IndexDescriptor index : visibleIndexes(table)) {
            indexColumns(rows, table, index);
        }
    }

    private static long typeOid(RelationColumn column) {
        return column.domain() == 0 ? column.type().oid() : column.domain();
    }

    /// A domain has the modifier of its base type.
    private static long typmod(ColumnDescriptor column) {
        return column.domain() == 0 ? column.type().typmod() : -1;
    }

    /// pg_dump requires the numbers of a table's columns to have no gaps.
    private void droppedColumns(RowSet rows, TableDescriptor table) {
        BitSet used = new BitSet();
        table.visibleColumns().forEach(column -> used.set(column.id()));
        for (int id = used.nextClearBit(1); id < used.length(); id = used.nextClearBit(id + 1)) {
            String name = "........pg.dropped." + id + "........";
            column(rows, table.oid(), id, new ViewColumn(name, SqlType.INT4, false))
                    .set("atttypid", 0)
                    .set("attstattarget", hasNullTargets ? null : Long.valueOf(0))
                    .set("attisdropped", true);
        }
    }

    private void columns(RowSet rows, long relation, List<? extends RelationColumn> columns) {
        for (int i = 0; i < columns.size(); i++) {
            RelationColumn column = columns.get(i);
            column(rows, relation, i + 1, column).set("atttypid", typeOid(column));
        }
    }

    private void indexColumns(RowSet rows, TableDescriptor table, IndexDescriptor index) {
        List<ColumnDescriptor> columns = table.columnsOf(index);
        List<String> names =
                IndexDescriptor.columnNames(columns.stream().map(ColumnDescriptor::name).toList());
        for (int i = 0; i < names.size(); i++) {
            SqlType keyType = AccessMethods.keyType(index, i, columns.get(i).type());
            if (keyType != null) {
                column(rows, index.oid(), i + 1, new ViewColumn(names.get(i), keyType, false));
                continue;
            }
            column(rows, index.oid(), i + 1, columns.get(i))
                    .set("atttypid", typeOid(columns.get(i)))
                    .set("atttypmod", typmod(columns.get(i)))
                    .set("attname", names.get(i))
                    .set("attnotnull", false);
        }
    }

    private RowSet.Row column(RowSet rows, long relation, int number, RelationColumn column) {
        SqlType type = column.type();
        TypeTable.Entry entry = types.of(type);
        return rows.row()
                .set("attrelid", relation)
                .set("attname", column.name())
                .set("atttypid", type.oid())
                .set("attstattarget", hasNullTargets ? null : Long.valueOf(-1))
                .set("attlen", type.lengthBytes())
                .set("attnum", number)
                .set("attndims", type.isArray() ? 1 : 0)
                .set("attcacheoff", -1)
                .set("atttypmod", type.typmod())
                .set("attbyval", entry.byValue())
                .set("attalign", entry.align())
                .set("attstorage", entry.storage())
                .set("attnotnull", column.notNull())
                .set("attislocal", true)
                .set("attcollation", CollationFamily.oid(column.collation(), entry.collation()));
    }

    private static void defaults(Schema schema, TableDescriptor table, RowSet rows) {
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (hasDefault(column)) {
                rows.row()
                        .set("oid", Oids.columnDefault(table.oid(), column.id()))
                        .set("adrelid", table.oid())
                        .set("adnum", column.id())
                        .set("adbin", column.expressionSql());
            }
        }
    }

    private static void comments(Schema schema, RowSet rows) {
        Descriptions.of(schema, rows.subjects())
                .forEach((target, text) ->
                        rows.row()
                                .set("objoid", target.objectOid())
                                .set("classoid", target.classOid())
                                .set("objsubid", target.subId())
                                .set("description", text));
    }

    /// An identity column's next value is no default in PostgreSQL's sense.
    static boolean hasDefault(ColumnDescriptor column) {
        return column.expressionSql() != null && column.identity() == Identity.NONE;
    }

    private static String identity(ColumnDescriptor column) {
        return switch (column.identity()) {
            case NONE -> "";
            case ALWAYS -> "a";
            case BY_DEFAULT -> "d";
        };
    }
}
