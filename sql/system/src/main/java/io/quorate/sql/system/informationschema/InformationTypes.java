package io.quorate.sql.system.informationschema;

import static io.quorate.sql.system.view.Oids.INFORMATION_SCHEMA;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.system.pgcatalog.CollationFamily;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.pgcatalog.Definitions;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// information_schema: the composite types, and the places where users' objects declare a type.
public final class InformationTypes {
    private InformationTypes() {}

    /// An object that declares types.
    ///
    /// @param kind the value of `object_type`
    private record Holder(String schema, String name, String kind) {}

    /// A column, attribute, parameter or result, or the base of a domain.
    ///
    /// @param number its `dtd_identifier`
    private record Declaration(
            Holder holder,
            int number,
            long typeOid,
            @Nullable Collation collation,
            Predicate<Principal> readers) {}

    @FunctionalInterface
    private interface ColumnAction {
        void accept(Relation relation, int number, RelationColumn column, long typeOid);
    }

    public static void register(Contents contents) {
        contents.ofSchema(INFORMATION_SCHEMA, "user_defined_types", InformationTypes::composites);
        contents.ofSchema(INFORMATION_SCHEMA, "domain_udt_usage", InformationTypes::domainBases);
        contents.ofDefinitions(
                INFORMATION_SCHEMA, "column_udt_usage", InformationTypes::columnTypes);
        contents.ofDefinitions(INFORMATION_SCHEMA, "element_types", InformationTypes::elements);
        contents.ofDefinitions(
                INFORMATION_SCHEMA,
                "data_type_privileges",
                (schema, definitions, rows) ->
                        forEachDeclaration(
                                schema,
                                definitions,
                                each ->
                                        rowOf(each, rows)
                                                .set(
                                                        "dtd_identifier",
                                                        String.valueOf(each.number()))));
    }

    private static void composites(Schema schema, RowSet rows) {
        for (TypeDescriptor type : schema.types()) {
            if (type instanceof TypeDescriptor.CompositeType) {
                rows.row()
                        .visibleTo(Readers.of(Securable.of(type)))
                        .setDatabase("user_defined_type_catalog")
                        .set("user_defined_type_schema", type.schema())
                        .set("user_defined_type_name", type.name())
                        .set("user_defined_type_category", "STRUCTURED")
                        .setYesNo("is_instantiable", true);
            }
        }
    }

    private static void domainBases(Schema schema, RowSet rows) {
        for (TypeDescriptor type : schema.types()) {
            if (type instanceof TypeDescriptor.DomainType domain) {
                usageOf(baseOf(domain), schema, rows)
                        .setDatabase("domain_catalog")
                        .set("domain_schema", domain.schema())
                        .set("domain_name", domain.name());
            }
        }
    }

    private static void columnTypes(Schema schema, Definitions definitions, RowSet rows) {
        forEachColumn(
                schema,
                definitions,
                (relation, _, column, typeOid) -> {
                    TypeDescriptor.DomainType domain = schema.domain(typeOid);
                    usageOf(domain == null ? typeOid : baseOf(domain), schema, rows)
                            .setDatabase("table_catalog")
                            .set("table_schema", relation.schema())
                            .set("table_name", relation.name())
                            .set("column_name", column.name());
                });
    }

    /// Begins a row that names a type, for the type's owner.
    private static RowSet.Row usageOf(long typeOid, Schema schema, RowSet rows) {
        TypeDescriptor element = schema.typeOfElements(typeOid);
        long owner = schema.ownerOf(element == null ? typeOid : element.oid());
        return setTypeName(rows.row(), "udt", typeOid, schema)
                .visibleTo(reader -> reader.hasPrivilegesOf(owner));
    }

    private static void elements(Schema schema, Definitions definitions, RowSet rows) {
        forEachDeclaration(
                schema,
                definitions,
                each -> {
                    Long element = elementOf(each.typeOid(), schema);
                    if (element != null) {
                        RowSet.Row row =
                                setType(rowOf(each, rows), "udt", element, schema)
                                        .set(
                                                "collection_type_identifier",
                                                String.valueOf(each.number()))
                                        .set("dtd_identifier", "a" + each.number());
                        CollationFamily.setName(row, each.collation(), schema);
                    }
                });
    }

    /// Returns the oid of the elements of an array type, and null for any other type.
    private static @Nullable Long elementOf(long typeOid, Schema schema) {
        TypeDescriptor made = schema.typeOfElements(typeOid);
        if (made != null) {
            return made.oid();
        }
        SqlType builtIn = Types.builtIn((int) typeOid);
        SqlType element = builtIn != null && builtIn.isArray() ? builtIn.element() : null;
        return element == null ? null : Long.valueOf(element.oid());
    }

    private static RowSet.Row rowOf(Declaration declaration, RowSet rows) {
        return rows.row()
                .visibleTo(declaration.readers())
                .setDatabase("object_catalog")
                .set("object_schema", declaration.holder().schema())
                .set("object_name", declaration.holder().name())
                .set("object_type", declaration.holder().kind());
    }

    private static void forEachDeclaration(
            Schema schema, Definitions definitions, Consumer<Declaration> action) {
        forEachColumn(
                schema,
                definitions,
                (relation, number, column, typeOid) ->
                        action.accept(
                                new Declaration(
                                        new Holder(relation.schema(), relation.name(), "TABLE"),
                                        number,
                                        typeOid,
                                        column.collation(),
                                        Readers.ofColumn(relation, number))));
        schema.types().forEach(type -> declarationsOf(type, schema).forEach(action));
        schema.routines().forEach(routine -> declarationsOf(routine).forEach(action));
    }

    private static List<Declaration> declarationsOf(TypeDescriptor type, Schema schema) {
        Predicate<Principal> readers = Readers.of(Securable.of(type));
        if (type instanceof TypeDescriptor.DomainType domain) {
            Holder holder = new Holder(type.schema(), type.name(), "DOMAIN");
            return List.of(new Declaration(holder, 1, baseOf(domain), domain.collation(), readers));
        }
        if (type instanceof TypeDescriptor.CompositeType composite) {
            Holder holder = new Holder(type.schema(), type.name(), "USER-DEFINED TYPE");
            return composite.fields().stream()
                    .map(field ->
                            new Declaration(
                                    holder,
                                    field.number(),
                                    declared(composite.domainOf(field.number()), field.type()),
                                    composite.collationOf(field.number(), schema),
                                    readers))
                    .toList();
        }
        return List.of();
    }

    /// The result has the number 0.
    private static List<Declaration> declarationsOf(RoutineDescriptor routine) {
        Holder holder =
                new Holder(routine.schema(), InformationRoutines.specificName(routine), "ROUTINE");
        Predicate<Principal> readers = Readers.of(Securable.of(routine));
        List<Declaration> all = new ArrayList<>();
        for (RoutineDescriptor.Parameter each : routine.parameters()) {
            all.add(new Declaration(holder, all.size() + 1, each.typeOid(), null, readers));
        }
        if (routine.kind() != RoutineDescriptor.Kind.PROCEDURE) {
            all.add(new Declaration(holder, 0, routine.typeOid(), null, readers));
        }
        return all;
    }

    /// Visits the columns of tables and views. The standard has no materialized views.
    private static void forEachColumn(Schema schema, Definitions definitions, ColumnAction action) {
        for (TableDescriptor table : schema.tables()) {
            if (table.query() == null) {
                for (ColumnDescriptor column : table.visibleColumns()) {
                    action.accept(
                            table, column.id(), column, declared(column.domain(), column.type()));
                }
            }
        }
        for (ViewDescriptor view : schema.views()) {
            List<Long> domains = definitions.domains(view);
            for (int i = 0; i < view.columns().size(); i++) {
                RelationColumn column = view.columns().get(i);
                action.accept(view, i + 1, column, declared(domains.get(i), column.type()));
            }
        }
    }

    private static long baseOf(TypeDescriptor.DomainType domain) {
        return declared(domain.domain(), domain.type());
    }

    /// @param domain the oid of a domain or of its array type; 0 if none was declared
    private static long declared(long domain, SqlType type) {
        return domain == 0 ? type.oid() : domain;
    }

    /// As [#setTypeName], and sets `data_type`.
    static RowSet.Row setType(RowSet.Row row, String prefix, long oid, Schema schema) {
        return setTypeName(row, prefix, oid, schema)
                .set(
                        "data_type",
                        schema.typeOrRowType(oid) == null && RoutineTypes.of(oid, schema).isArray()
                                ? "ARRAY"
                                : oid < Oids.FIRST_ASSIGNED
                                        ? RoutineTypes.format(oid, schema, List.of())
                                        : "USER-DEFINED");
    }

    /// @param prefix of the columns that name the type
    private static RowSet.Row setTypeName(RowSet.Row row, String prefix, long oid, Schema schema) {
        TypeDescriptor made = schema.typeOrRowType(oid);
        TypeDescriptor element = schema.typeOfElements(oid);
        Relation view = schema.relation(oid);
        String namespace =
                made != null
                        ? made.schema()
                        : element != null
                                ? element.schema()
                                : view != null ? view.schema() : Schema.PG_CATALOG;
        return row.setDatabase(prefix + "_catalog")
                .set(prefix + "_schema", namespace)
                .set(
                        prefix + "_name",
                        made != null
                                ? made.name()
                                : element != null
                                        ? schema.arrayNameOf(element)
                                        : RoutineTypes.of(oid, schema).name());
    }
}
