package io.quorate.sql.system.pgcatalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.InformationDomains;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.Subjects;
import io.quorate.sql.system.view.TypeTable;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.ResourceLines;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// pg_type, pg_enum and pg_range.
public final class TypeFamily {
    private static final int DOMAIN_IN = 2597;
    private static final int DOMAIN_RECEIVE = 2598;

    private final TypeTable types;
    private final IndexFamily indexes;

    public TypeFamily(TypeTable types, IndexFamily indexes) {
        this.indexes = indexes;
        this.types = types;
    }

    public void register(Contents contents) {
        contents.ofDefinitions(Schema.PG_CATALOG, "pg_type", this::types);
        contents.ofSchema(Schema.PG_CATALOG, "pg_enum", TypeFamily::labels);
        contents.ofSchema(Schema.PG_CATALOG, "pg_range", this::ranges);
    }

    private void types(Schema schema, Definitions definitions, RowSet rows) {
        Subjects subjects = rows.subjects();
        for (SqlType type : subjects.among(Types.all(), SqlType::oid)) {
            type(rows, type, types.of(type));
        }
        RoutineTypes.WITHOUT_VALUES.forEach(type -> type(rows, type, types.of(type)));
        subjects.among(AvailableExtension.typesIn(schema), TypeDescriptor::oid)
                .forEach(type -> userType(schema, type, rows));
        List<TypeDescriptor> described =
                new ArrayList<>(subjects.among(InformationDomains.ALL, TypeDescriptor::oid));
        for (SystemView view : subjects.select(schema::systemViews, schema::systemView)) {
            rows.addRelation(
                    schema,
                    view,
                    seen -> {
                        TypeDescriptor rowType = seen.rowTypeOf(view);
                        if (rowType != null) {
                            userType(seen, rowType, rows);
                        }
                    });
        }
        described.addAll(subjects.types());
        subjects.views()
                .forEach(view ->
                        rows.addRelation(
                                schema, view, seen -> userType(seen, view.rowType(), rows)));
        for (TypeDescriptor made : described) {
            RowSet.Row row = elementType(schema, made, rows);
            if (made instanceof TypeDescriptor.DomainType domain) {
                row.set("typtype", "d")
                        .set("typinput", DOMAIN_IN)
                        .set("typreceive", DOMAIN_RECEIVE)
                        .set("typispreferred", false)
                        .set("typarray", made.arrayOid())
                        .set(
                                "typbasetype",
                                domain.domain() == 0 ? domain.type().oid() : domain.domain())
                        .set("typtypmod", domain.domain() == 0 ? domain.type().typmod() : -1)
                        .set("typnotnull", domain.notNull())
                        .set(
                                "typcollation",
                                CollationFamily.oid(
                                        domain.collation(), types.of(domain.type()).collation()))
                        .set("typdefaultbin", domain.defaultSql())
                        .set(
                                "typdefault",
                                definitions.expression(domain.defaultSql(), null, false));
            }
            arrayType(schema, made, rows);
        }
        rows.addTables(schema, (seen, table, out) -> userType(seen, table.rowType(), out));
    }

    /// Adds the type and its array type.
    private void userType(Schema schema, TypeDescriptor made, RowSet rows) {
        elementType(schema, made, rows);
        arrayType(schema, made, rows);
    }

    private RowSet.Row elementType(Schema schema, TypeDescriptor made, RowSet rows) {
        long namespace = Oids.schema(schema, made.schema());
        TypeTable.Entry entry = types.of(made.type());
        RowSet.Row row =
                type(rows, made.type(), entry)
                        .set("oid", made.oid())
                        .set("typname", made.name())
                        .set("typnamespace", namespace)
                        .set("typowner", RoleFamily.owner(schema, made.oid()))
                        .set(
                                "typacl",
                                schema.type(made.oid()) == null
                                        ? null
                                        : RoleFamily.rights(schema, made.oid(), 0))
                        .set("typarray", made.arrayOid());
        if (made instanceof TypeDescriptor.CompositeType composite) {
            row.set("typrelid", composite.relationOid());
        }
        return row;
    }

    private void arrayType(Schema schema, TypeDescriptor made, RowSet rows) {
        SqlType array = SqlType.arrayOf(made.type());
        if (array != null) {
            type(rows, array, TypeTable.ofArray(made.oid()))
                    .set("oid", made.arrayOid())
                    .set("typowner", RoleFamily.owner(schema, made.oid()))
                    .set("typname", schema.arrayNameOf(made))
                    .set(
                            "typcollation",
                            CollationFamily.oid(
                                    DeclaredDomains.collationOf(made.oid(), schema),
                                    types.of(made.type()).collation()))
                    .set("typnamespace", Oids.schema(schema, made.schema()));
        }
    }

    private static RowSet.Row type(RowSet rows, SqlType type, TypeTable.Entry entry) {
        RowSet.Row row =
                rows.row()
                        .set("oid", type.oid())
                        .set("typname", type.name())
                        .set("typnamespace", Oids.PG_CATALOG)
                        .set("typowner", Oids.SUPERUSER)
                        .set("typlen", type.lengthBytes())
                        .set("typbyval", entry.byValue())
                        .set("typtype", entry.type())
                        .set("typcategory", String.valueOf(type.category().code()))
                        .set("typispreferred", type.preferred())
                        .set("typisdefined", true)
                        .set("typdelim", ",")
                        .set("typelem", entry.element())
                        .set("typarray", type.arrayOid())
                        .set("typalign", entry.align())
                        .set("typstorage", entry.storage())
                        .set("typtypmod", -1)
                        .set("typcollation", entry.collation());
        setSupport(row, entry.support());
        return row;
    }

    /// `enumsortorder` by stored value. Follows the labels in the order of their creation: a new one lies halfway
    /// between its neighbours, and all are numbered anew when a float has no room there.
    private static Map<Long, Float> sortOrders(TypeDescriptor.EnumType type) {
        TreeMap<Long, Float> orders = new TreeMap<>();
        for (TypeDescriptor.Label label :
                type.labels().stream()
                        .sorted(Comparator.comparingLong(TypeDescriptor.Label::oid))
                        .toList()) {
            Float order =
                    between(orders.lowerEntry(label.order()), orders.higherEntry(label.order()));
            if (order == null) {
                float number = 0;
                for (Map.Entry<Long, Float> entry : orders.entrySet()) {
                    entry.setValue(++number);
                }
                order =
                        between(
                                orders.lowerEntry(label.order()),
                                orders.higherEntry(label.order()));
            }
            orders.put(label.order(), Check.present(order, "there is room between whole numbers"));
        }
        return orders;
    }

    private static @Nullable Float between(
            Map.@Nullable Entry<Long, Float> below, Map.@Nullable Entry<Long, Float> above) {
        if (below == null) {
            return above == null ? 1 : above.getValue() - 1;
        }
        if (above == null) {
            return below.getValue() + 1;
        }
        float middle = (below.getValue() + above.getValue()) / 2;
        return middle > below.getValue() && middle < above.getValue() ? middle : null;
    }

    private static void labels(Schema schema, RowSet rows) {
        for (TypeDescriptor made : rows.subjects().types()) {
            if (made instanceof TypeDescriptor.EnumType type) {
                Map<Long, Float> sortOrders = sortOrders(type);
                for (TypeDescriptor.Label label : type.labels()) {
                    rows.row()
                            .set("oid", label.oid())
                            .set("enumtypid", type.oid())
                            .set("enumsortorder", sortOrders.get(label.order()))
                            .set("enumlabel", label.text());
                }
            }
        }
    }

    private void ranges(Schema schema, RowSet rows) {
        for (String[] row : ResourceLines.table(TypeTable.class, "ranges.tsv")) {
            SqlType type = Check.present(Types.byName(row[1]), "ranges.tsv names range types");
            rows.row()
                    .set("rngtypid", type.oid())
                    .set("rngsubtype", RangeTypes.elementOf(type).oid())
                    .set("rngmultitypid", RangeTypes.multirangeOf(type).oid())
                    .set("rngsubopc", Long.parseLong(row[2]))
                    .set("rngcanonical", Long.parseLong(row[3]))
                    .set("rngsubdiff", Long.parseLong(row[4]));
        }
        for (TypeDescriptor type : schema.types()) {
            if (type instanceof TypeDescriptor.RangeType range) {
                rows.row()
                        .set("rngtypid", range.oid())
                        .set("rngsubtype", range.subtype().oid())
                        .set("rngmultitypid", range.multirangeOid())
                        .set("rngcollation", range.collation())
                        .set("rngsubopc", indexes.defaultClass(range.subtype()))
                        .set("rngsubdiff", range.difference());
            }
        }
    }

    private static void setSupport(RowSet.Row row, TypeTable.Support support) {
        row.set("typinput", support.input())
                .set("typoutput", support.output())
                .set("typreceive", support.receive())
                .set("typsend", support.send())
                .set("typmodin", support.modifierIn())
                .set("typmodout", support.modifierOut())
                .set("typsubscript", support.subscript())
                .set("typanalyze", support.analyze());
    }
}
