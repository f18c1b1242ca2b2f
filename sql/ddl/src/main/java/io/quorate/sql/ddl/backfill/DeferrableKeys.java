package io.quorate.sql.ddl.backfill;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.schema.CatalogSession;
import java.util.List;
import java.util.stream.Stream;

/// Decides where a primary key is stored. An ordinary key addresses the rows. A deferrable key may
/// repeat until the commit, so it gets a secondary index, and the rows get hidden ids.
///
/// A deferrable key from before cluster version 6 addresses the rows too, and cannot be deferred. Such a
/// table keeps its form, its regions and its speed until REINDEX names the key.
public final class DeferrableKeys {
    private DeferrableKeys() {}

    /// Returns the index to store for a new key. Only a deferrable primary key differs from the
    /// declared index.
    public static IndexDescriptor indexFor(
            IndexDescriptor declared, List<ColumnDescriptor> columns, CatalogSession session) {
        if (!declared.isDeferrableRowKey()) {
            return declared;
        }

        return declared.asSecondaryKey()
                .withoutIcuVersion()
                .withOrders(
                        declared.columnIds().stream()
                                .flatMap(id -> columns.stream().filter(each -> each.id() == id))
                                .map(column -> IndexCollations.inKey(column, false, session))
                                .toList());
    }

    /// Returns the form in which REINDEX of the primary index writes a table.
    static TableDescriptor converted(TableDescriptor table, CatalogSession session) {
        IndexDescriptor key = indexFor(table.primary(), table.columns(), session);
        return key.primary()
                ? table
                : table.change()
                        .primary(IndexDescriptor.hiddenPrimary(1))
                        .secondary(
                                Stream.concat(Stream.of(key), table.secondary().stream()).toList())
                        .build();
    }
}
