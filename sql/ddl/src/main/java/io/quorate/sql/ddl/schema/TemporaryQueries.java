package io.quorate.sql.ddl.schema;

import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.stored.Sources;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/// Keeps a session's temporary views and routines on the right columns when a partition leaves shared storage. That
/// renumbers the partition's columns, and may happen in another session, which cannot see these objects.
final class TemporaryQueries {
    /// The partitions in shared storage whose column numbers a query has.
    private final IdentityHashMap<StoredQuery, List<TablePart>> parts = new IdentityHashMap<>();

    /// Records the partitions that an object is bound against.
    void note(CatalogObject object, Supplier<Schema> bound) {
        for (StoredQuery query : queriesOf(object)) {
            List<TablePart> read =
                    query.sources().stream()
                            .map(StoredQuery.Source::oid)
                            .distinct()
                            .map(bound.get()::relation)
                            .filter(TablePart.class::isInstance)
                            .map(TablePart.class::cast)
                            .toList();
            if (!read.isEmpty()) {
                parts.put(query, read);
            }
        }
    }

    /// Forgets the queries of all other objects.
    void retain(SchemaObjects objects) {
        if (!parts.isEmpty()) {
            Set<StoredQuery> live = Collections.newSetFromMap(new IdentityHashMap<>());
            objects.all().forEach(each -> live.addAll(queriesOf(each)));
            parts.keySet().retainAll(live);
        }
    }

    /// Returns the schema with the column numbers of its temporary objects brought up to date.
    Schema redirected(Schema schema, SchemaObjects temporary) {
        if (parts.isEmpty()) {
            return schema;
        }
        SchemaObjects objects = temporary;
        for (CatalogObject object : temporary.all()) {
            List<StoredQuery> before = queriesOf(object);
            List<StoredQuery> after =
                    before.stream().map(each -> redirected(each, schema)).toList();
            if (after.equals(before)) {
                continue;
            }
            if (object instanceof ViewDescriptor view) {
                objects = objects.with(view.withQuery(after.getFirst()));
            } else if (object instanceof RoutineDescriptor routine
                    && routine.body() instanceof RoutineDescriptor.Standard body) {
                objects =
                        objects.with(routine.withBody(Uses.withStatements(body, after, 0, schema)));
            }
        }
        return schema.catalog().schemaWith(schema.databaseOid(), objects);
    }

    private StoredQuery redirected(StoredQuery query, Schema schema) {
        StoredQuery result = query;
        for (TablePart part : parts.getOrDefault(query, List.of())) {
            TableDescriptor successor = schema.table(part.oid());
            if (successor != null) {
                // The partitioned table keeps the old numbers, and has the current names.
                TableDescriptor root =
                        Objects.requireNonNullElse(schema.table(part.table().oid()), part.table());
                result =
                        Sources.redirected(
                                result,
                                new TablePart(
                                        root, part.partition(), part.parent(), part.condition()),
                                successor);
            }
        }
        return result;
    }

    private static List<StoredQuery> queriesOf(CatalogObject object) {
        if (object instanceof RoutineDescriptor routine
                && routine.body() instanceof RoutineDescriptor.Standard body) {
            return body.statements();
        }
        return object instanceof ViewDescriptor view ? List.of(view.query()) : List.of();
    }
}
