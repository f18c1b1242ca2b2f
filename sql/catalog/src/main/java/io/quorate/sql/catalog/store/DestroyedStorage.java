package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;

/// The highest safe point at which garbage collection has decided to delete storage that no catalog names.
///
/// The collector and a change that names existing storage both write this key, each on condition that it is unchanged since
/// they read it. So either the collector sees the new catalog, or the change sees the decision.
public final class DestroyedStorage {

    static final ByteSlice KEY = ByteSlice.utf8("mk");
    private static final int FORM = 1;

    private DestroyedStorage() {}

    /// Storage that lost its name, or got its first row, at or after this timestamp is whole.
    public static Timestamp read(Transaction reader) {
        ByteSlice value = reader.statement().get(KEY);
        if (value == null) {
            return Timestamp.ZERO;
        }
        ByteReader in = new ByteReader(value);
        int form = in.getByte();
        if (form != FORM) {
            throw new CorruptBytes("the safe point of deleted storage in the unknown form " + form);
        }
        return new Timestamp(in.getLong());
    }

    /// @param readAt the snapshot of [#read]
    public static void write(Transaction transaction, Timestamp safePoint, Timestamp readAt) {
        ByteWriter out = new ByteWriter(16);
        out.putByte(FORM);
        out.putLong(safePoint.value());
        transaction.statement().overwrite(KEY, out.toSlice(), readAt);
    }
}
