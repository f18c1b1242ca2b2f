package io.quorate.sql.monitor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.InvariantBroken;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.placement.TableGroups;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.KeyText;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SessionFormat;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Names the keys of lock waits and of the history. For any thread.
public final class RecordedKeys {
    private static final Logger log = LoggerFactory.getLogger(RecordedKeys.class);

    private final TableGroups tables;

    /// @param text as in `accounts/42`
    public record Named(TableDescriptor table, IndexDescriptor index, String text) {}

    public RecordedKeys(Supplier<@Nullable Catalog> catalogs) {
        tables = new TableGroups(catalogs);
    }

    /// Null for a key that is in no index of the catalog, such as a temporary table's.
    public @Nullable Named name(ByteSlice key, Catalog catalog) {
        TableDescriptor table = tables.tableAtOrBefore(key, catalog);
        if (table != null) {
            for (IndexDescriptor index : IndexRecords.storedIndexes(table)) {
                if (Keys.ofIndex(table, index).contains(key)) {
                    return new Named(table, index, textOf(key, table));
                }
            }
        }
        return null;
    }

    /// Keys are cut short, or are the bounds of scans. A decoder that fails on one must not stop the node.
    private static String textOf(ByteSlice key, TableDescriptor table) {
        try {
            return new KeyText(List.of(table), SessionFormat.DEFAULT).ofNearest(key);
        } catch (RuntimeException | InvariantBroken failure) {
            log.error("cannot print a key table={}", table.oid(), failure);
            return table.name() + "/?";
        }
    }
}
