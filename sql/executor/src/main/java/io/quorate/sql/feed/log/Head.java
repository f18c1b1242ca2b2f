package io.quorate.sql.feed.log;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.tso.api.Timestamp;

/// The record that a transaction with changes commits. Its [entries][Entry] are one stream of bytes: the chunks, then `tail`.
///
/// @param start of the transaction; it names the chunks
/// @param changes how many entries are not layouts
record Head(Timestamp start, long changes, int chunks, ByteSlice tail) {
    private static final int VERSION = 1;

    ByteSlice encode() {
        ByteWriter out = new ByteWriter(tail.length() + 24);
        out.putByte(VERSION);
        out.putLong(start.value());
        out.putVarLong(changes);
        out.putVarInt(chunks);
        out.putRaw(tail);
        return out.intoSlice();
    }

    static Head decode(ByteSlice value) {
        ByteReader in = new ByteReader(value);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("logged changes of version " + version);
        }
        return new Head(
                new Timestamp(in.getLong()),
                in.getVarLong(),
                in.getVarInt(),
                in.getRaw(in.remaining()));
    }
}
