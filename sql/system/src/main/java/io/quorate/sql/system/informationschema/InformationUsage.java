package io.quorate.sql.system.informationschema;

import static io.quorate.sql.system.view.Oids.INFORMATION_SCHEMA;

import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Dependency;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.RowSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// information_schema: what routines use, and which routines views and checks call. The rows follow
/// from the [DependencyGraph], and are for the owner of the object that is used.
public final class InformationUsage {
    private InformationUsage() {}

    public static void register(Contents contents) {
        contents.ofSchema(INFORMATION_SCHEMA, "routine_table_usage", InformationUsage::tables);
        contents.ofSchema(INFORMATION_SCHEMA, "routine_column_usage", InformationUsage::columns);
        contents.ofSchema(INFORMATION_SCHEMA, "routine_sequence_usage", InformationUsage::sequences);
        contents.ofSchema(INFORMATION_SCHEMA, "routine_routine_usage", InformationUsage::calls);
        contents.ofSchema(INFORMATION_SCHEMA, "view_routine_usage", InformationUsage::callsOfViews);
        contents.ofSchema(
                INFORMATION_SCHEMA, "check_constraint_routine_usage", InformationUsage::callsOfChecks);
    }

    private static void tables(Schema schema, RowSet rows) {
        DependencyGraph graph = new DependencyGraph(schema);
        for (RoutineDescriptor routine : schema.routines()) {
            relationsUsedBy(routine, graph)
                    .map(CommentTarget::objectOid)
                    .distinct()
                    .flatMap(oid -> tableOrView(oid, schema))
                    .forEach(table -> tableUsage(rows, routine, table));
        }
    }

    private static void columns(Schema schema, RowSet rows) {
        forEachRelationUse(
                schema,
                (routine, used) -> {
                    if (used.subId() != 0) {
                        tableOrView(used.objectOid(), schema)
                                .forEach(table ->
                                        tableUsage(rows, routine, table)
                                                .set("column_name", Acls.columns(table).get(used.subId())));
                    }
                });
    }

    private static void sequences(Schema schema, RowSet rows) {
        forEachRelationUse(
                schema,
                (routine, used) -> {
                    SequenceDescriptor sequence = schema.sequence(used.objectOid());
                    if (sequence != null) {
                        InformationRoutines.named(rows, routine)
                                .visibleTo(Readers.owners(Securable.of(sequence)))
                                .setDatabase("sequence_catalog")
                                .set("sequence_schema", sequence.schema())
                                .set("sequence_name", sequence.name());
                    }
                });
    }

    private static void calls(Schema schema, RowSet rows) {
        DependencyGraph graph = new DependencyGraph(schema);
        for (RoutineDescriptor caller : schema.routines()) {
            for (RoutineDescriptor called : routinesIn(graph.of(caller).stream(), schema)) {
                if (caller.kind() != RoutineDescriptor.Kind.AGGREGATE
                        && called.kind() != RoutineDescriptor.Kind.AGGREGATE) {
                    InformationRoutines.specific(rows, caller)
                            .visibleTo(Readers.owners(Securable.of(called)))
                            .setDatabase("routine_catalog")
                            .set("routine_schema", called.schema())
                            .set("routine_name", InformationRoutines.specificName(called));
                }
            }
        }
    }

    private static void callsOfViews(Schema schema, RowSet rows) {
        DependencyGraph graph = new DependencyGraph(schema);
        for (ViewDescriptor view : schema.views()) {
            CommentTarget query = new CommentTarget(Reference.RULE, view.oid(), 0);
            for (RoutineDescriptor called : routinesIn(graph.from(query).stream(), schema)) {
                call(rows, called)
                        .setDatabase("table_catalog")
                        .set("table_schema", view.schema())
                        .set("table_name", view.name());
            }
        }
    }

    private static void callsOfChecks(Schema schema, RowSet rows) {
        DependencyGraph graph = new DependencyGraph(schema);
        BiConsumer<String, CheckDescriptor> add =
                (namespace, check) -> {
                    CommentTarget address = new CommentTarget(CommentTarget.CONSTRAINT, check.oid(), 0);
                    for (RoutineDescriptor called : routinesIn(graph.from(address).stream(), schema)) {
                        call(rows, called)
                                .setDatabase("constraint_catalog")
                                .set("constraint_schema", namespace)
                                .set("constraint_name", check.name());
                    }
                };
        for (TableDescriptor table : schema.tables()) {
            table.checks().forEach(check -> add.accept(table.schema(), check));
        }
        for (TypeDescriptor type : schema.types()) {
            if (type instanceof TypeDescriptor.DomainType domain) {
                domain.checks().forEach(check -> add.accept(domain.schema(), check));
            }
        }
    }

    private static void forEachRelationUse(
            Schema schema, BiConsumer<RoutineDescriptor, CommentTarget> action) {
        DependencyGraph graph = new DependencyGraph(schema);
        for (RoutineDescriptor routine : schema.routines()) {
            relationsUsedBy(routine, graph).forEach(used -> action.accept(routine, used));
        }
    }

    /// Returns the relations, sequences and columns that a routine depends on.
    private static Stream<CommentTarget> relationsUsedBy(CatalogObject routine, DependencyGraph graph) {
        return graph.of(routine).stream()
                .map(Dependency::to)
                .filter(used -> used.classOid() == CommentTarget.RELATION)
                .distinct();
    }

    private static List<RoutineDescriptor> routinesIn(Stream<Dependency> edges, Schema schema) {
        return edges.map(Dependency::to)
                .filter(used -> used.classOid() == CommentTarget.ROUTINE)
                .distinct()
                .flatMap(used -> Stream.ofNullable(schema.routine(used.objectOid())))
                .toList();
    }

    /// Empty for a materialized view or any other object.
    private static Stream<Relation> tableOrView(long oid, Schema schema) {
        return Stream.ofNullable(schema.relation(oid))
                .filter(each -> !(each instanceof TableDescriptor table && table.query() != null));
    }

    private static RowSet.Row tableUsage(RowSet rows, RoutineDescriptor routine, Relation table) {
        return InformationRoutines.named(rows, routine)
                .visibleTo(Readers.owners(table))
                .setDatabase("table_catalog")
                .set("table_schema", table.schema())
                .set("table_name", table.name());
    }

    private static RowSet.Row call(RowSet rows, RoutineDescriptor called) {
        return InformationRoutines.specific(rows, called)
                .visibleTo(Readers.owners(Securable.of(called)));
    }
}
