package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.internal.InternalTransaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A restore of one database or table, stored under `bi` and its id. It is remembered for a week.
///
/// @param start the rows are committed just after it, however often they are sent
/// @param firstStorage the tables have this storage number and those that follow, in order of their old oids
/// @param tables how many numbers that are; a database's large objects count as its last table
record PartialRestoreState(
        long id, Timestamp start, long firstStorage, int tables, boolean isFinished) {
    private static final ByteSlice PREFIX = ByteSlice.utf8("bi");
    private static final int VERSION = 1;
    private static final long REMEMBERED_MILLIS = 7 * 24 * 3_600_000L;

    static @Nullable PartialRestoreState read(InternalTransaction transaction, long id) {
        ByteSlice value = transaction.statement().get(key(id));
        return value == null ? null : decode(id, value);
    }

    static void forgetOld(InternalTransaction transaction) {
        List<ByteSlice> old = new ArrayList<>();
        try (Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(PREFIX), false, 0)) {
            for (RegionReply.KeyValue row = rows.next(); row != null; row = rows.next()) {
                long id = new ByteReader(row.key().slice(PREFIX.length())).getLong();
                if (decode(id, row.value()).start().millis()
                        < transaction.start().millis() - REMEMBERED_MILLIS) {
                    old.add(row.key());
                }
            }
        }
        old.forEach(transaction.statement()::delete);
    }

    PartialRestoreState finished() {
        return new PartialRestoreState(id, start, firstStorage, tables, true);
    }

    /// Whether a key lies in the storage of its tables.
    boolean covers(ByteSlice key) {
        if (!key.startsWith(Keys.ROWS) || key.length() < Keys.INDEX_PREFIX_BYTES) {
            return false;
        }
        long storage =
                Integer.toUnsignedLong(new ByteReader(key.slice(Keys.ROWS.length())).getInt());
        return storage >= firstStorage && storage < firstStorage + tables;
    }

    /// @param readAt the commit fails if the state has been written since
    void write(InternalTransaction transaction, Timestamp readAt) {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putLong(start.value());
        out.putVarLong(firstStorage);
        out.putVarInt(tables);
        out.putBoolean(isFinished);
        transaction.statement().overwrite(key(id), out.toSlice(), readAt);
    }

    private static PartialRestoreState decode(long id, ByteSlice value) {
        ByteReader in = new ByteReader(value);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a restore's state of version " + version);
        }
        return new PartialRestoreState(
                id, new Timestamp(in.getLong()), in.getVarLong(), in.getVarInt(), in.getBoolean());
    }

    private static ByteSlice key(long id) {
        ByteWriter out = new ByteWriter();
        out.putRaw(PREFIX);
        out.putLong(id);
        return out.toSlice();
    }
}
