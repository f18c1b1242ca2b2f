package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import org.jspecify.annotations.Nullable;

/// The key that every search reads and every step of maintenance writes.
///
/// @param version grows with each step, and is at least the id of every partition. Both are counted up from the step's start
///     timestamp, so they do not recur after a restore
/// @param hasWork whether another step is due even if the queue is empty
/// @param unassignedFrom the reference from which on entries have no postings yet; null if all were assigned

record Head(long version, boolean hasWork, @Nullable ByteSlice unassignedFrom) {
    /// Stands for the missing head of an index that was never maintained.
    static final Head ABSENT = new Head(0, false, ByteSlice.EMPTY);

    /// Also the format of the directory, centroids, postings and locations.
    private static final int FORMAT = 1;

    boolean isAssigned(ByteSlice reference) {
        return unassignedFrom == null || reference.compareTo(unassignedFrom) < 0;
    }

    ByteSlice encode() {
        ByteWriter out = new ByteWriter();
        out.putByte(FORMAT);
        out.putLong(version);
        out.putBoolean(hasWork);
        if (unassignedFrom != null) {
            out.putBytes(unassignedFrom);
        }
        return out.toSlice();
    }

    static Head decode(ByteSlice value) {
        ByteReader in = new ByteReader(ByteSlice.wrap(value.toByteArray()));
        if (in.getByte() != FORMAT) {
            throw new CorruptBytes("a vector index has an unknown format");
        }
        return new Head(in.getLong(), in.getBoolean(), in.remaining() == 0 ? null : in.getBytes());
    }
}
