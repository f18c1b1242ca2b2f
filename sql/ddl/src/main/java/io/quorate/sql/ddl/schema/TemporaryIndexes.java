package io.quorate.sql.ddl.schema;

import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import io.quorate.sql.catalog.upgrade.ComputedData.Entries;
import io.quorate.sql.row.IndexRecords;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps queries off a session's temporary indexes on expressions once the database has changed its
/// [ValuesVersion]. The session that changes it cannot see these indexes, and so cannot rebuild them.
final class TemporaryIndexes {
    /// A rebuild gives an index other entries, which ends its listing.
    private final Set<Entries> outdated = new HashSet<>();

    /// The version under which the objects were last used; null while there are none.
    private @Nullable ValuesVersion lastVersion;

    /// Returns the objects for use under a version, with their outdated indexes listed.
    ///
    /// @param committed the objects that a rollback would bring back
    SchemaObjects withOutdatedListed(
            SchemaObjects objects, SchemaObjects committed, ValuesVersion version) {
        if (lastVersion != null && lastVersion != version) {
            objects.tables().values().forEach(table -> outdated.addAll(computedIn(table)));
            committed.tables().values().forEach(table -> outdated.addAll(computedIn(table)));
        }
        lastVersion = version;
        if (outdated.isEmpty()) {
            return objects;
        }
        SchemaObjects listed = objects;
        for (TableDescriptor table : objects.tables().values()) {
            List<Entries> own = computedIn(table).stream().filter(outdated::contains).toList();
            if (!own.isEmpty()) {
                listed = listed.with(table.withComputed(table.computed().withOutdated(own)));
            }
        }
        return listed;
    }

    /// For a session that has no temporary objects any more.
    void clear() {
        outdated.clear();
        lastVersion = null;
    }

    private static List<Entries> computedIn(TableDescriptor table) {
        return table.secondary().stream()
                .filter(index -> IndexRecords.isComputed(table, index))
                .map(Entries::of)
                .toList();
    }
}
