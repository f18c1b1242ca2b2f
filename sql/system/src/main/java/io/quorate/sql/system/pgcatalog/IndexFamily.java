package io.quorate.sql.system.pgcatalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.builtin.InstalledClasses;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.function.resolve.Operators;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.TypeTable;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.ResourceLines;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// pg_index, pg_constraint and what indexes are made of: access methods, operator classes.
public final class IndexFamily {
    /// The B-tree operator class of an extension's type, and its family, have the oid after that of its array type.
    private static final long CLASS_OID_OFFSET = 2;

    private final TypeTable types;
    private final Operators operators;
    private final List<OrderedClass> classes =
            ResourceLines.table(TypeTable.class, "operator-classes.tsv").stream()
                    .map(OrderedClass::of)
                    .toList();

    /// The oids of the default classes, by method and type.
    private final Map<List<Object>, Long> defaultClasses = new LinkedHashMap<>();

    /// The oids of all classes, by method and name.
    private final Map<List<Object>, Long> classesByName = new LinkedHashMap<>();

    /// A row of `operator-classes.tsv`.
    private record OrderedClass(
            long oid,
            String name,
            long family,
            int type,
            boolean isDefault,
            ListedMethod method,
            String familyName) {
        static OrderedClass of(String[] row) {
            return new OrderedClass(
                    Long.parseLong(row[0]),
                    row[1],
                    Long.parseLong(row[2]),
                    Integer.parseInt(row[3]),
                    row[4].equals("t"),
                    ListedMethod.named(row[5]),
                    row[6]);
        }
    }

    public IndexFamily(TypeTable types, Operators operators) {
        this.types = types;
        this.operators = operators;
        ExtensionTypes.ALL.forEach(type ->
                defaultClasses.put(
                        List.of(ListedMethod.BTREE, type.oid()), type.oid() + CLASS_OID_OFFSET));
        for (OrderedClass each : classes) {
            classesByName.put(List.of(each.method(), each.name()), each.oid());
            if (each.isDefault()) {
                defaultClasses.put(List.of(each.method(), each.type()), each.oid());
            }
        }
    }

    public void register(Contents contents) {
        contents.ofSchema(
                Schema.PG_CATALOG,
                "pg_index",
                (schema, rows) -> rows.addTables(schema, this::indexes));
        contents.ofSchema(Schema.PG_CATALOG, "pg_constraint", this::constraints);
        contents.ofSchema(Schema.PG_CATALOG, "pg_am", IndexFamily::accessMethods);
        contents.ofSchema(Schema.PG_CATALOG, "pg_opclass", this::classes);
        contents.ofSchema(Schema.PG_CATALOG, "pg_opfamily", this::families);
    }

    private void indexes(Schema schema, TableDescriptor table, RowSet rows) {
        for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
            List<ColumnDescriptor> columns = columns(table, index);
            List<ColumnDescriptor> all = table.columnsOf(index);
            rows.row()
                    .set("indexrelid", index.oid())
                    .set("indrelid", table.oid())
                    .set("indnatts", all.size())
                    .set("indnkeyatts", columns.size())
                    .set("indisunique", index.isDistinct())
                    .set("indnullsnotdistinct", index.nullsNotDistinct())
                    .set("indisprimary", index.isPrimaryKey())
                    .set(
                            "indisreplident",
                            schema.replication().identityOf(table.oid()).index() == index.oid())
                    .set("indisexclusion", index.isExclusion())
                    .set("indimmediate", !index.deferral().isDeferrable())
                    .set("indisvalid", Hierarchy.isComplete(index, table, schema))
                    .set("indisready", index.state() != IndexDescriptor.State.DELETE_ONLY)
                    .set("indislive", true)
                    .set(
                            "indkey",
                            vector(
                                    SqlType.INT2,
                                    all,
                                    column -> column.isHidden() ? 0 : column.id()))
                    .set("indexprs", expressions(columns))
                    .set("indpred", predicate(table, index))
                    .set("indcollation", collations(index, columns))
                    .set("indclass", operatorClasses(index, columns))
                    .set(
                            "indoption",
                            SqlArray.vector(
                                    SqlType.INT2,
                                    index.orders().stream()
                                            .map(order -> (long) order.options())
                                            .toArray()));
        }
    }

    private static @Nullable String expressions(List<ColumnDescriptor> columns) {
        List<String> texts = new ArrayList<>();
        for (ColumnDescriptor column : columns) {
            if (column.isHidden() && column.expressionSql() != null) {
                texts.add(column.expressionSql());
            }
        }
        return texts.isEmpty() ? null : String.join(", ", texts);
    }

    /// The condition of a partial index.
    static @Nullable String predicate(TableDescriptor table, IndexDescriptor index) {
        int position = table.positionOf(index.predicateId());
        return position < 0 ? null : table.columns().get(position).expressionSql();
    }

    /// What an index goes by.
    public static List<ColumnDescriptor> columns(TableDescriptor table, IndexDescriptor index) {
        List<ColumnDescriptor> columns = new ArrayList<>();
        for (int position : table.positionsOf(index)) {
            columns.add(table.columns().get(position));
        }
        return columns;
    }

    private static SqlArray vector(
            SqlType element,
            List<ColumnDescriptor> columns,
            ToLongFunction<ColumnDescriptor> value) {
        @Nullable Object[] values = new Object[columns.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = value.applyAsLong(columns.get(i));
        }
        return SqlArray.vector(element, values);
    }

    private SqlArray collations(IndexDescriptor index, List<ColumnDescriptor> columns) {
        @Nullable Object[] oids = new Object[columns.size()];
        for (int i = 0; i < oids.length; i++) {
            ColumnDescriptor column = columns.get(i);
            oids[i] =
                    CollationFamily.oid(
                            index.orders().get(i).collation(),
                            CollationFamily.oid(
                                    column.collation(), types.of(column.type()).collation()));
        }
        return SqlArray.vector(SqlType.OID, oids);
    }

    private SqlArray operatorClasses(IndexDescriptor index, List<ColumnDescriptor> columns) {
        if (ExclusionCatalog.isGist(index)) {
            return vector(SqlType.OID, columns, ExclusionCatalog::gistClass);
        }
        List<OperatorClass> recorded = InstalledClasses.of(index);
        ListedMethod method = ListedMethod.of(index);
        @Nullable Object[] oids = new Object[columns.size()];
        for (int i = 0; i < oids.length; i++) {
            oids[i] =
                    i < recorded.size()
                            ? recorded.get(i).oid()
                            : classesByName.getOrDefault(
                                    List.of(method, index.btreeClass(i).name()),
                                    defaultClass(method, columns.get(i).type()));
        }
        return SqlArray.vector(SqlType.OID, oids);
    }

    long defaultClass(SqlType type) {
        return defaultClass(ListedMethod.BTREE, type);
    }

    /// A type without a class of its own is compared as text or as an array. If the method has no class for it, that of the B-tree is shown.
    private long defaultClass(ListedMethod method, SqlType type) {
        SqlType opened =
                switch (type.kind()) {
                    case VARCHAR -> SqlType.TEXT;
                    case ARRAY -> SqlType.ANYARRAY;
                    case OID -> SqlType.OID;
                    case CUSTOM -> type.sameTypeAs(NetworkTypes.CIDR) ? NetworkTypes.INET : type;
                    case RANGE -> RangeTypes.ANYRANGE;
                    case MULTIRANGE -> RangeTypes.ANYMULTIRANGE;
                    case ENUM -> SqlType.ANYENUM;
                    case BOOL, INT2, INT4, INT8, FLOAT4, FLOAT8, NUMERIC, TEXT, BPCHAR, CITEXT ->
                            type;
                    case CHAR, NAME, BYTEA, DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> type;
                    case TIMETZ, BIT, VARBIT, UNSIGNED8, MONEY -> type;
                    case INTERVAL,
                            UUID,
                            JSON,
                            JSONB,
                            JSONPATH,
                            VECTOR,
                            RECORD,
                            UNKNOWN,
                            VOID,
                            PSEUDO ->
                            type;
                };
        Long oid =
                defaultClasses.getOrDefault(
                        List.of(method, opened.oid()),
                        defaultClasses.get(List.of(ListedMethod.BTREE, opened.oid())));
        return Check.present(oid, "indexed types have an operator class: " + type.name());
    }

    private void constraints(Schema schema, RowSet rows) {
        for (TypeDescriptor type : rows.subjects().types()) {
            if (type instanceof TypeDescriptor.DomainType domain) {
                for (CheckDescriptor check : domain.checks()) {
                    constraint(
                                    rows,
                                    Oids.schema(schema, domain.schema()),
                                    check.oid(),
                                    check.name(),
                                    "c")
                            .set("contypid", domain.oid())
                            .set("convalidated", check.validated())
                            .set("conbin", check.expressionSql());
                }
            }
        }
        rows.addTables(schema, this::tableConstraints);
    }

    private void tableConstraints(Schema schema, TableDescriptor table, RowSet rows) {
        for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
            String name = constraintName(index);
            if (name != null) {
                List<ColumnDescriptor> columns = columns(table, index);
                String type = index.isPrimaryKey() ? "p" : index.isExclusion() ? "x" : "u";
                constraint(schema, rows, table, index.oid(), name, type)
                        .set("conindid", index.oid())
                        .set("condeferrable", index.deferral().isDeferrable())
                        .set("condeferred", index.deferral() == Deferral.INITIALLY_DEFERRED)
                        .set("conkey", numbers(columns))
                        .set("conexclop", ExclusionCatalog.operators(index, columns, operators))
                        .set("connoinherit", true);
            }
        }
        for (CheckDescriptor check : table.checks()) {
            constraint(schema, rows, table, check.oid(), check.name(), "c")
                    .set("conkey", numbers(mentioned(table, check)))
                    .set("coninhcount", Hierarchy.parentsWithCheck(check.name(), table, schema))
                    .set("connoinherit", table.inheritance().noInherit().contains(check.oid()))
                    .set("conenforced", check.isEnforced())
                    .set("convalidated", check.validated())
                    .set("conbin", check.expressionSql());
        }
        for (NotNullDescriptor each : table.notNulls()) {
            int parents =
                    Hierarchy.notNullsAbove(table.columnOf(each).name(), table, schema).size();
            constraint(schema, rows, table, each.oid(), each.name(), "n")
                    .set("conkey", numbersOf(List.of(each.columnId())))
                    .set("conislocal", each.isLocal() || parents == 0)
                    .set("coninhcount", parents)
                    .set("convalidated", each.validated())
                    .set("connoinherit", each.noInherit());
        }
        for (TriggerDescriptor trigger : table.triggers()) {
            if (trigger.constraint() != null) {
                constraint(schema, rows, table, trigger.oid(), trigger.name(), "t")
                        .set("connoinherit", true)
                        .set("condeferrable", trigger.deferral().isDeferrable())
                        .set("condeferred", trigger.deferral() == Deferral.INITIALLY_DEFERRED);
            }
        }
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            foreignKey(schema, rows, table, key);
        }
    }

    private static void foreignKey(
            Schema schema, RowSet rows, TableDescriptor table, ForeignKeyDescriptor key) {
        RowSet.Row row =
                constraint(schema, rows, table, key.oid(), key.name(), "f")
                        .set("convalidated", key.validated())
                        .set("conenforced", key.isEnforced())
                        .set("conindid", key.referencedIndex())
                        .set("confrelid", key.referencedTable())
                        .set("confupdtype", key.onUpdate().code())
                        .set("confdeltype", key.onDelete().code())
                        .set("confmatchtype", key.full() ? "f" : "s")
                        .set("conkey", numbersOf(key.columnIds()))
                        .set("confkey", numbersOf(key.referencedColumnIds()))
                        .set("condeferrable", key.deferral().isDeferrable())
                        .set("condeferred", key.deferral() == Deferral.INITIALLY_DEFERRED)
                        .set("connoinherit", true);
        if (!key.onDeleteColumnIds().isEmpty()) {
            row.set("confdelsetcols", numbersOf(key.onDeleteColumnIds()));
        }
    }

    private static SqlArray numbersOf(List<Integer> ids) {
        return SqlArray.of(SqlType.INT2, ids.stream().map(id -> (long) id).toList());
    }

    /// The constraint that an index serves, null for a plain index. It goes by the index's oid.
    public static @Nullable String constraintName(IndexDescriptor index) {
        if (index.constraint() != null) {
            return index.constraint();
        }
        return index.primary() ? index.name() : null;
    }

    private static RowSet.Row constraint(
            Schema schema, RowSet rows, TableDescriptor table, long oid, String name, String type) {
        long origin = table.inheritance().originOf(oid);
        return constraint(rows, Oids.schema(schema, table.schema()), oid, name, type)
                .set("conrelid", table.oid())
                .set("conislocal", origin == 0)
                .set("coninhcount", origin == 0 ? 0 : 1)
                .set("conparentid", type.equals("c") ? 0 : origin);
    }

    private static RowSet.Row constraint(
            RowSet rows, long namespace, long oid, String name, String type) {
        return rows.row()
                .set("oid", oid)
                .set("conname", name)
                .set("connamespace", namespace)
                .set("contype", type)
                .set("conenforced", true)
                .set("convalidated", true)
                .set("confupdtype", " ")
                .set("confdeltype", " ")
                .set("confmatchtype", " ")
                .set("conislocal", true);
    }

    private static SqlArray numbers(List<ColumnDescriptor> columns) {
        return SqlArray.of(
                SqlType.INT2,
                columns.stream().map(column -> column.isHidden() ? 0L : column.id()).toList());
    }

    /// The columns that a check speaks of.
    public static List<ColumnDescriptor> mentioned(TableDescriptor table, CheckDescriptor check) {
        return table.visibleColumns().stream()
                .filter(column ->
                        StoredExpressions.namesColumn(check.expressionSql(), column.name()))
                .toList();
    }

    private static void accessMethods(Schema schema, RowSet rows) {
        accessMethod(rows, Oids.HEAP, "heap", 3, "t");
        for (ListedMethod each : ListedMethod.values()) {
            if (each.isInstalled(schema)) {
                accessMethod(rows, each.oid(), each.sqlName(), each.handler(), "i");
            }
        }
    }

    private static void accessMethod(
            RowSet rows, long oid, String name, long handler, String type) {
        rows.row()
                .set("oid", oid)
                .set("amname", name)
                .set("amhandler", handler)
                .set("amtype", type);
    }

    private void classes(Schema schema, RowSet rows) {
        for (TypeDescriptor type : orderedTypes(schema)) {
            rows.row()
                    .set("oid", type.oid() + CLASS_OID_OFFSET)
                    .set("opcmethod", Oids.BTREE)
                    .set("opcname", className(type))
                    .set("opcnamespace", Oids.PG_CATALOG)
                    .set("opcowner", Oids.SUPERUSER)
                    .set("opcfamily", type.oid() + CLASS_OID_OFFSET)
                    .set("opcintype", type.oid())
                    .set("opcdefault", true);
        }
        for (OrderedClass each : installedClasses(schema)) {
            rows.row()
                    .set("oid", each.oid())
                    .set("opcmethod", each.method().oid())
                    .set("opcname", each.name())
                    .set("opcnamespace", Oids.PG_CATALOG)
                    .set("opcowner", Oids.SUPERUSER)
                    .set("opcfamily", each.family())
                    .set("opcintype", each.type())
                    .set("opcdefault", each.isDefault());
        }
        AccessMethods.classes(schema, rows);
    }

    private List<OrderedClass> installedClasses(Schema schema) {
        return classes.stream().filter(each -> each.method().isInstalled(schema)).toList();
    }

    private static List<TypeDescriptor.ExtensionType> orderedTypes(Schema schema) {
        return AvailableExtension.typesIn(schema).stream()
                .filter(each -> Datums.isComparable(each.type()))
                .toList();
    }

    private static String className(TypeDescriptor type) {
        return type.oid() == ExtensionTypes.HSTORE.oid()
                ? "btree_hstore_ops"
                : type.name() + "_ops";
    }

    private void families(Schema schema, RowSet rows) {
        for (TypeDescriptor type : orderedTypes(schema)) {
            rows.row()
                    .set("oid", type.oid() + CLASS_OID_OFFSET)
                    .set("opfmethod", Oids.BTREE)
                    .set("opfname", className(type))
                    .set("opfnamespace", Oids.PG_CATALOG)
                    .set("opfowner", Oids.SUPERUSER);
        }
        Set<Long> listed = new HashSet<>();
        for (OrderedClass each : installedClasses(schema)) {
            if (listed.add(each.family())) {
                rows.row()
                        .set("oid", each.family())
                        .set("opfmethod", each.method().oid())
                        .set("opfname", each.familyName())
                        .set("opfnamespace", Oids.PG_CATALOG)
                        .set("opfowner", Oids.SUPERUSER);
            }
        }
        AccessMethods.families(schema, rows);
    }
}
