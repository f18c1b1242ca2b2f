package io.quorate.sql.history;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import org.jspecify.annotations.Nullable;

/// The names of a table, an index or a key when it was recorded. They outlast a DROP or a rewrite of the table.
///
/// @param index null for a table
/// @param key empty for a table or an index
record Place(String database, String schema, String table, @Nullable String index, String key) {
    private static final Codec<Place> CODEC = Codecs.of(Place.class);

    /// Gives an entry its place as its detail, and the table's owner as its own. The entry of a key that the table's policies may hide
    /// from that owner is left to the roles that read all statistics.
    static Entry describe(
            Entry entry,
            Catalog catalog,
            TableDescriptor table,
            @Nullable IndexDescriptor index,
            String key) {
        Schema schema = catalog.schema(catalog.databaseOfTable(table.oid(), Catalog.SHARED));
        Place place =
                new Place(
                        schema.database().name(),
                        table.schema(),
                        table.name(),
                        index == null ? null : index.name(),
                        key);
        boolean isHidden =
                !key.isEmpty() && table.rowSecurity().isEnabled() && table.rowSecurity().isForced();
        return new Entry(
                entry.key(),
                isHidden ? RoleDirectory.READ_ALL_STATS : table.ownerIn(schema),
                Codecs.encode(CODEC, place),
                entry.peak(),
                entry.sums());
    }

    static Place of(Entry entry) {
        return Codecs.decode(CODEC, entry.detail());
    }

    void addNamesTo(HistoryRow row) {
        row.add(database, schema, table, index);
    }
}
