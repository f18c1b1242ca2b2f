package io.quorate.region.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.VersionRange;

/// Prefixes a message with the cluster version that introduced its layout. Readers accept every version up to the
/// newest that this release supports.
record VersionedCodec<T>(Codec<T> body) implements Codec<T> {
    static final int VERSION = 2;

    @Override
    public void write(T value, ByteWriter out) {
        out.putByte(VERSION);
        body.write(value, out);
    }

    @Override
    public T read(ByteReader in) {

        int version = in.getByte();
        if (version < VERSION || version > VersionRange.SUPPORTED.newest()) {
            throw new CorruptBytes("region message of version " + version);
        }
        return body.read(in);
    }
}
