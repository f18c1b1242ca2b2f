package io.quorate.sql.internal.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.row.KeyText;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SessionFormat;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Says which table and row a key belongs to, by the rows of a catalog.
public final class KeyNames {
    public static final KeyRange CATALOG = KeyRange.prefix(ByteSlice.utf8("m"));

    private static final ByteSlice SEQUENCE_COUNTERS = ByteSlice.utf8("mq");

    /// Each `database.schema.table`, by the prefix of its rows.
    private final Map<ByteSlice, String> tablesByRows = new HashMap<>();

    /// The same by the prefixes of all its indexes.
    private final SortedMap<ByteSlice, String> tablesByIndex = new TreeMap<>();

    private final Set<ByteSlice> receipts = new HashSet<>();
    private final KeyText keys;

    /// @param table `database.schema.table`, or in parentheses what else the key belongs to
    /// @param key as in SHOW REGIONS
    public record Row(String table, String key) {}

    /// @param rows those of [#CATALOG]
    public KeyNames(Map<ByteSlice, ByteSlice> rows) {
        Catalog catalog = new CatalogStore(new NoViews()).of(rows);
        for (DatabaseDescriptor database : catalog.databases()) {
            String largeObjects =
                    Identifiers.quote(
                            List.of(database.name(), Schema.PG_CATALOG, "pg_largeobject"));
            tablesByRows.put(Keys.ofLargeObjects(database.oid()), largeObjects);
            tablesByIndex.put(Keys.ofLargeObjects(database.oid()), largeObjects);
            for (TableDescriptor table : catalog.objects(database.oid()).tables().values()) {
                String name =
                        Identifiers.quote(List.of(database.name(), table.schema(), table.name()));
                tablesByRows.put(Keys.ofIndex(table, table.primary()).start(), name);
                Keys.prefixesOf(table).forEach(prefix -> tablesByIndex.put(prefix, name));
                receipts.add(Keys.receiptsOf(table));
            }
        }
        keys = new KeyText(catalog.tables(), SessionFormat.DEFAULT);
    }

    /// Null for a key that only follows from others, such as an index entry, or that holds no data of clients.
    public @Nullable Row rowOf(ByteSlice key) {
        if (CATALOG.contains(key)) {
            return new Row(
                    key.startsWith(SEQUENCE_COUNTERS) ? "(sequences)" : "(catalog)", keys.of(key));
        }
        if (!key.startsWith(Keys.ROWS) || key.length() < Keys.INDEX_PREFIX_BYTES) {
            return null;
        }
        ByteSlice prefix = key.slice(0, Keys.INDEX_PREFIX_BYTES);
        String table = tablesByRows.get(prefix);
        if (table == null
                ? tablesByIndex.containsKey(prefix) || receipts.contains(prefix)
                : keys.isMoveMarker(key) || AttachedKeys.isAttached(key)) {
            return null;
        }
        return new Row(table == null ? "(no table of the recovered catalog)" : table, keys.of(key));
    }

    /// The tables whose rows or index entries may lie in a range.
    public SortedSet<String> tablesIn(KeyRange range) {
        SortedSet<String> tables = new TreeSet<>();
        tablesByIndex.forEach((prefix, table) -> {
            if (!KeyRange.prefix(prefix).intersect(range).isEmpty()) {
                tables.add(table);
            }
        });
        return tables;
    }

    public String textOf(ByteSlice key) {
        return keys.of(key);
    }

    private static final class NoViews implements Schema.SystemViews {
        @Override
        public @Nullable SystemView find(String schema, String name) {
            return null;
        }

        @Override
        public Collection<SystemView> all() {
            return List.of();
        }
    }
}
