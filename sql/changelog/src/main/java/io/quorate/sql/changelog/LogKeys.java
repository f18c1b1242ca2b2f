package io.quorate.sql.changelog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.tso.api.Timestamp;

/// The keys of the change log (docs/internals/storage-format.md).
final class LogKeys {
    static final ByteSlice HEADS = ByteSlice.utf8("rh");
    static final ByteSlice CHUNKS = ByteSlice.utf8("rc");

    /// An epoch has about four minutes.
    private static final int EPOCH_BITS = 18;

    /// How far the epoch of a head can be ahead of its commit.
    static final int EPOCHS_AHEAD_MAX = 64;

    private LogKeys() {}

    static long epochOf(long millis) {
        return millis >>> EPOCH_BITS;
    }

    /// The last timestamp at which a head of the epoch may commit.
    static Timestamp deadlineOf(long epoch) {
        return Timestamp.of(((epoch + 1) << EPOCH_BITS) - 1, 0);
    }

    static ByteSlice head(long database, long epoch, long writer) {
        ByteWriter key = new ByteWriter(HEADS.length() + 2 * Integer.BYTES + Long.BYTES);
        key.putRaw(HEADS);
        key.putInt((int) database);
        key.putInt((int) epoch);
        key.putLong(writer);
        return key.intoSlice();
    }

    static long databaseOf(ByteSlice head) {
        return Integer.toUnsignedLong(new ByteReader(head.slice(HEADS.length())).getInt());
    }

    static ByteSlice chunk(Timestamp start, int number) {
        ByteWriter key = new ByteWriter(CHUNKS.length() + Long.BYTES + Integer.BYTES);
        key.putRaw(CHUNKS);
        key.putLong(start.value());
        key.putInt(number);
        return key.intoSlice();
    }
}
