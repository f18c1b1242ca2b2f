package io.quorate.sql.ddl.schema;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.DefinitionFingerprint;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.upgrade.ComputedData.Entries;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps queries off a session's temporary indexes once a change of the database or of a type has
/// outdated them. Another session that makes the change cannot see these indexes, and so cannot
/// rebuild them.
final class TemporaryIndexes {
    /// A rebuild gives an index other entries, which ends its listing.
    private final Set<Entries> outdated = new HashSet<>();

    /// The schema in which the objects were last used; null while there are none.
    private @Nullable Schema last;

    /// Returns the objects for use in a schema that has them, with their outdated indexes listed.
    ///
    /// @param committed the objects that a rollback would bring back
    SchemaObjects withOutdatedListed(
            SchemaObjects objects, SchemaObjects committed, Schema schema) {
        Schema earlier = last;
        if (earlier != null && earlier.catalog() != schema.catalog()) {
            Cancellation.ignore(() ->
                    Stream.of(objects, committed)
                            .flatMap(each -> each.tables().values().stream())
                            .forEach(table -> listOutdated(table, earlier, schema)));
        }
        last = schema;
        if (outdated.isEmpty()) {
            return objects;
        }
        SchemaObjects listed = objects;
        for (TableDescriptor table : objects.tables().values()) {
            List<Entries> own =
                    table.secondary().stream().map(Entries::of).filter(outdated::contains).toList();
            if (!own.isEmpty()) {
                listed = listed.with(table.withComputed(table.computed().withOutdated(own)));
            }
        }
        return listed;
    }

    /// For a session that has no temporary objects any more.
    void clear() {
        outdated.clear();
        last = null;
    }

    private void listOutdated(TableDescriptor table, Schema earlier, Schema schema) {
        for (IndexDescriptor index : table.secondary()) {
            if (Computation.ofIndex(index, table).stream()
                    .anyMatch(each ->
                            !DefinitionFingerprint.liveChanges(each, earlier, schema).isEmpty())) {
                outdated.add(Entries.of(index));
            }
        }
    }
}
