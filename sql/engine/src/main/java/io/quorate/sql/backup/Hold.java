package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.internal.InternalTransaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A backup's limit on garbage collection, stored under `bh` and the backup's id. The record outlives the limit by a
/// week, as proof that the backup was taken from this cluster.
///
/// @param at the safe point stays at or below it
/// @param untilMillis in the oracle's time
record Hold(long backup, Timestamp at, long untilMillis) {
    private static final ByteSlice PREFIX = ByteSlice.utf8("bh");
    private static final int VERSION = 1;
    private static final long REMEMBERED_MILLIS = 7 * 24 * 3_600_000L;

    static @Nullable Hold read(InternalTransaction transaction, long backup) {
        ByteSlice value = transaction.statement().get(key(backup));
        return value == null ? null : decode(backup, value);
    }

    /// The lowest timestamp that is held at that time.
    static Timestamp lowest(InternalTransaction transaction, long nowMillis) {
        return all(transaction).stream()
                .filter(hold -> hold.untilMillis > nowMillis)
                .map(Hold::at)
                .reduce(Timestamp.MAX, Timestamp::min);
    }

    static void forgetOld(InternalTransaction transaction) {
        for (Hold hold : all(transaction)) {
            if (hold.untilMillis < transaction.start().millis() - REMEMBERED_MILLIS) {
                transaction.statement().delete(key(hold.backup));
            }
        }
    }

    void write(InternalTransaction transaction) {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putLong(at.value());
        out.putVarLong(untilMillis);
        transaction.statement().put(key(backup), out.toSlice());
    }

    private static List<Hold> all(InternalTransaction transaction) {
        List<Hold> holds = new ArrayList<>();
        try (Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(PREFIX), false, 0)) {
            for (RegionReply.KeyValue row = rows.next(); row != null; row = rows.next()) {
                holds.add(
                        decode(
                                new ByteReader(row.key().slice(PREFIX.length())).getLong(),
                                row.value()));
            }
        }
        return holds;
    }

    private static Hold decode(long backup, ByteSlice value) {
        ByteReader in = new ByteReader(value);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a backup's hold of version " + version);
        }
        return new Hold(backup, new Timestamp(in.getLong()), in.getVarLong());
    }

    private static ByteSlice key(long backup) {
        ByteWriter out = new ByteWriter();
        out.putRaw(PREFIX);
        out.putLong(backup);
        return out.toSlice();
    }
}
