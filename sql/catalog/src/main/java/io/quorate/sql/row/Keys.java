package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The top of the key space: `m` is the catalog's, `t` the tables'.
public final class Keys {
    /// Bytes before the columns: the letter, the storage, the index.
    public static final int INDEX_PREFIX_BYTES = 7;

    /// What the keys of all tables begin with.
    public static final ByteSlice ROWS = ByteSlice.utf8("t");

    /// The first key after those of all tables.
    public static final ByteSlice ROWS_END = ByteSlice.utf8("u");

    private Keys() {}

    /// All keys of a table, whatever the index: a range for what was built together, each.
    public static List<KeyRange> ofTable(TableDescriptor table) {
        List<KeyRange> ranges = new ArrayList<>();
        for (long storage : storagesOf(table)) {
            ranges.add(ofStorage(storage));
        }
        return ranges;
    }

    /// Returns the storage numbers of a table and its indexes, as a new sorted set.
    public static Set<Long> storagesOf(TableDescriptor table) {
        Set<Long> storages = new TreeSet<>();
        for (IndexDescriptor index : table.indexes()) {
            storages.add(storageOf(table, index));
        }
        return storages;
    }

    /// Returns all keys under a storage number.
    public static KeyRange ofStorage(long storage) {
        return KeyRange.prefix(storagePrefix(storage).toSlice());
    }

    /// The keys of each index of a table, ascending. Unlike [#ofTable], they touch no region that ends where an index begins.
    public static List<KeyRange> ofIndexes(TableDescriptor table) {
        return prefixesOf(table).stream().sorted().map(KeyRange::prefix).toList();
    }

    /// What the keys of a table begin with, for each index: [#INDEX_PREFIX_BYTES] long.
    public static List<ByteSlice> prefixesOf(TableDescriptor table) {
        List<ByteSlice> prefixes = new ArrayList<>();
        for (IndexDescriptor index : IndexRecords.storedIndexes(table)) {
            prefixes.add(indexPrefix(table, index).toSlice());
        }
        return prefixes;
    }

    /// The key prefix of a database's large objects. It has the form of an index's prefix, with the database's oid as its storage.
    public static ByteSlice ofLargeObjects(long database) {
        ByteWriter out = storagePrefix(database);
        out.putShort(1);
        return out.toSlice();
    }

    /// The key prefixes of the large objects of all databases.
    public static List<ByteSlice> ofLargeObjects(Catalog catalog) {
        return catalog.databases().stream().map(each -> ofLargeObjects(each.oid())).toList();
    }

    /// What the receipts of forwarded changes near a key of a table begin with, so that they lie in its region: the index number 0,
    /// which precedes the rows, or else the region's first key.
    public static ByteSlice receiptsNear(ByteSlice key, KeyRange region) {
        ByteWriter out = new ByteWriter(INDEX_PREFIX_BYTES);
        out.putRaw(key.slice(0, Math.min(key.length(), INDEX_PREFIX_BYTES - Short.BYTES)));
        out.putShort(0);
        ByteSlice beforeRows = out.toSlice();
        return region.contains(beforeRows) ? beforeRows : region.start();
    }

    /// What the receipts that cluster version 3 stored as rows of a table begin with. No index has the number 0.
    public static ByteSlice receiptsOf(TableDescriptor table) {
        ByteWriter out = storagePrefix(storageOf(table, table.primary()));
        out.putShort(0);
        return out.toSlice();
    }

    /// All keys of one index.
    public static KeyRange ofIndex(TableDescriptor table, IndexDescriptor index) {
        return KeyRange.prefix(indexPrefix(table, index).toSlice());
    }

    /// Returns a key of any index with the prefix of this index instead.
    public static ByteSlice movedTo(TableDescriptor table, IndexDescriptor index, ByteSlice key) {
        ByteWriter out = indexPrefix(table, index);
        out.putRaw(withoutPrefix(key));
        return out.toSlice();
    }

    /// A writer that holds the prefix of an index, ready for columns.
    static ByteWriter indexPrefix(TableDescriptor table, IndexDescriptor index) {
        ByteWriter out = storagePrefix(storageOf(table, index));
        out.putShort(index.keyId());
        return out;
    }

    private static long storageOf(TableDescriptor table, IndexDescriptor index) {
        return index.storage() == 0 ? table.oid() : index.storage();
    }

    private static ByteWriter storagePrefix(long storage) {
        ByteWriter out = new ByteWriter(48);
        out.putByte('t');
        out.putInt((int) storage);
        return out;
    }

    /// What stands behind the prefix of an index.
    static ByteSlice withoutPrefix(ByteSlice key) {
        return key.slice(INDEX_PREFIX_BYTES);
    }
}
