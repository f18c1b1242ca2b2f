package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.Catalog;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The catalog rows that one transaction changes, kept in memory until it commits.
public final class CatalogEdits {
    /// A node that missed more versions than this reads the whole catalog.
    static final int VERSIONS_NOTED = 1_000;

    private static final int FORM = 1;
    private static final long EDIT_BYTES = 128;

    private final List<Edit> log = new ArrayList<>();

    /// @param value null if the row is deleted
    public record Row(ByteSlice key, @Nullable ByteSlice value) {}

    /// @param value null to delete the row
    /// @param bytes of this edit and all before it
    record Edit(ByteSlice key, @Nullable ByteSlice value, long bytes) {}

    /// Writes the objects of a scope of the [Catalog].
    public CatalogWriter writer(long scope) {
        return new CatalogWriter(this, scope);
    }

    void add(ByteSlice key, @Nullable ByteSlice value) {
        long size = EDIT_BYTES + key.length() + (value == null ? 0 : value.length());
        log.add(new Edit(key, value, bytes() + size));
    }

    /// How many edits there are; a mark for [#truncate].
    public int size() {
        return log.size();
    }

    public long bytes() {
        return log.isEmpty() ? 0 : log.getLast().bytes();
    }

    public void truncate(int size) {
        log.subList(size, log.size()).clear();
    }

    /// The last edit of each row, in order of keys.
    public List<Row> rows() {
        return rows(size());
    }

    /// As [#rows()], of the first edits only.
    public List<Row> rows(int count) {
        return lastByKey(count).values().stream()
                .map(edit -> new Row(edit.key(), edit.value()))
                .toList();
    }

    private SortedMap<ByteSlice, Edit> lastByKey(int count) {
        SortedMap<ByteSlice, Edit> last = new TreeMap<>();
        log.subList(0, count).forEach(edit -> last.put(edit.key(), edit));
        return last;
    }

    /// Writes the rows as the given version, and notes their keys so that other nodes read those alone.
    ///
    /// @param readAt when the previous version was the newest; the commit fails if it no longer is
    public void writeTo(
            Transaction transaction, long version, Timestamp readAt, int clusterVersion) {
        SortedMap<ByteSlice, Edit> rows = lastByKey(size());
        rows.forEach((key, edit) -> transaction.statement().overwrite(key, edit.value(), readAt));
        transaction
                .statement()
                .overwrite(
                        CatalogStore.VERSION_KEY,
                        new VersionRow(version, clusterVersion).encode(),
                        readAt);
        transaction
                .statement()
                .overwrite(CatalogRow.CHANGES.key(version), writeKeys(rows.keySet()), readAt);
        if (version > VERSIONS_NOTED) {
            transaction
                    .statement()
                    .overwrite(CatalogRow.CHANGES.key(version - VERSIONS_NOTED), null, readAt);
        }
    }

    private static ByteSlice writeKeys(Set<ByteSlice> keys) {
        ByteWriter out = new ByteWriter();
        out.putByte(FORM);
        out.putVarInt(keys.size());
        keys.forEach(out::putBytes);
        return out.toSlice();
    }

    static List<ByteSlice> readKeys(ByteSlice value) {
        ByteReader in = new ByteReader(value);
        int form = in.getByte();
        if (form != FORM) {
            throw new CorruptBytes("changes of the catalog in the unknown form " + form);
        }
        List<ByteSlice> keys = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            keys.add(in.getBytes());
        }
        in.expectEnd();
        return keys;
    }
}
