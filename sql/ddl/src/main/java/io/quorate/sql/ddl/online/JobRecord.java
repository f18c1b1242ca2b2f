package io.quorate.sql.ddl.online;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.internal.InternalTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/// The stored progress of an index build, under `mj` and the index's oid.
///
/// @param replaces the oid of the index that REINDEX exchanges it for; 0 for a new index
/// @param nextKey rows below this key have their entries; empty at the start
record JobRecord(long replaces, ByteSlice nextKey, long rowsDone) {
    private static final ByteSlice PREFIX = ByteSlice.utf8("mj");
    private static final Codec<JobRecord> CODEC = Codecs.versioned(1, JobRecord.class);

    static JobRecord begun(long replaces) {
        return new JobRecord(replaces, ByteSlice.EMPTY, 0);
    }

    /// A build without a record starts from the first row.
    static JobRecord read(InternalTransaction transaction, long index) {
        ByteSlice value = transaction.statement().get(key(index));
        if (value == null) {
            return begun(0);
        }
        return Codecs.decode(CODEC, value);
    }

    void write(InternalTransaction transaction, long index) {
        transaction.statement().put(key(index), Codecs.encode(CODEC, this));
    }

    /// Deletes the records of the indexes that are not being built.
    static void deleteUnless(InternalTransaction transaction, LongPredicate isBeingBuilt) {
        List<ByteSlice> keys = new ArrayList<>();
        try (Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(PREFIX), false, 0)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                if (!isBeingBuilt.test(
                        new ByteReader(row.key().slice(PREFIX.length())).getLong())) {
                    keys.add(row.key());
                }
            }
        }
        keys.forEach(transaction.statement()::delete);
    }

    private static ByteSlice key(long index) {
        ByteWriter out = new ByteWriter(16);
        out.putRaw(PREFIX);
        out.putLong(index);
        return out.toSlice();
    }
}
