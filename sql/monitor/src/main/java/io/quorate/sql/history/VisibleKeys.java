package io.quorate.sql.history;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.monitor.RecordedKeys;
import io.quorate.sql.system.trace.Visibility;
import org.jspecify.annotations.Nullable;

/// Decides which recorded keys a role may see. Keys are values of rows, so the right to read all
/// statistics does not cover them.
final class VisibleKeys {
    private final Principal reader;
    private final Catalog catalog;
    private final RecordedKeys names;

    VisibleKeys(Principal reader) {
        this.reader = reader;
        catalog = reader.schema().catalog();
        names = new RecordedKeys(() -> catalog);
    }

    /// Returns the text of an entry's key, or null if it is hidden.
    @Nullable String textOf(Entry entry) {
        return reader.isSuperuser() || mayRead(entry) ? Place.of(entry).key() : null;
    }

    private boolean mayRead(Entry entry) {
        RecordedKeys.Named key = names.name(entry.key(), catalog);
        if (key != null) {
            return Visibility.seesKeys(reader, key.table(), key.index());
        }
        // The index was dropped or rewritten, so only the owner of that time is known.
        return entry.owner() != RoleDirectory.READ_ALL_STATS
                && reader.hasPrivilegesOf(entry.owner());
    }
}
