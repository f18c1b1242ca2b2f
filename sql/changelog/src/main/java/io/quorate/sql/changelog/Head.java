package io.quorate.sql.changelog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.tso.api.Timestamp;

/// The record that a transaction with changes commits. Its [entries][Entry] are one stream of bytes: the chunks, then `tail`.
///
/// @param start of the transaction; it names the chunks
/// @param id of the transaction; its start if it never asked for one
/// @param changes how many entries are not layouts
record Head(Timestamp start, Timestamp id, long changes, int chunks, ByteSlice tail) {
    private static final int VERSION = 1;

    /// For an id other than the start.
    private static final int VERSION_WITH_ID = 2;

    ByteSlice encode() {
        ByteWriter out = new ByteWriter(tail.length() + 24);
        out.putByte(id.equals(start) ? VERSION : VERSION_WITH_ID);
        out.putLong(start.value());
        if (!id.equals(start)) {
            out.putLong(id.value());
        }
        out.putVarLong(changes);
        out.putVarInt(chunks);
        out.putRaw(tail);
        return out.intoSlice();
    }

    static Head decode(ByteSlice value) {
        ByteReader in = new ByteReader(value);
        int version = in.getByte();
        if (version != VERSION && version != VERSION_WITH_ID) {
            throw new CorruptBytes("logged changes of version " + version);
        }
        Timestamp start = new Timestamp(in.getLong());
        return new Head(
                start,
                version == VERSION ? start : new Timestamp(in.getLong()),
                in.getVarLong(),
                in.getVarInt(),
                in.getRaw(in.remaining()));
    }
}
