package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.KeyRange;
import org.jspecify.annotations.Nullable;

/// The progress of a store's conversion to two sections.
///
/// @param isStarted whether the store has seen a cluster version that allows the layout
/// @param key the first user key that is not converted; null if all are
record Frontier(boolean isStarted, @Nullable ByteSlice key) {
    /// Its key in STATE.
    static final ByteSlice RECORD = ByteSlice.of('f');

    private static final int VERSION = 1;

    static Frontier decode(@Nullable ByteSlice bytes) {
        if (bytes == null) {
            return new Frontier(false, ByteSlice.EMPTY);
        }
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("conversion frontier of version " + version);
        }
        Frontier frontier = new Frontier(true, in.getBoolean() ? in.getBytes() : null);
        in.expectEnd();
        return frontier;
    }

    ByteSlice encode() {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putBoolean(key != null);
        if (key != null) {
            out.putBytes(key);
        }
        return out.toSlice();
    }

    boolean covers(ByteSlice userKey) {
        return key == null || userKey.compareTo(key) < 0;
    }

    boolean covers(KeyRange range) {
        ByteSlice end = range.end();
        return key == null || (end != null && end.compareTo(key) <= 0);
    }
}
