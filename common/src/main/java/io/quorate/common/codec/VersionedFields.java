package io.quorate.common.codec;

import java.util.function.BiConsumer;
import java.util.function.Function;

/// A codec of one version byte followed by fields.
///
/// @param what names the value in the error for another version
public record VersionedFields<T>(
        String what, int version, BiConsumer<T, ByteWriter> writer, Function<ByteReader, T> reader)
        implements Codec<T> {
    @Override
    public void write(T value, ByteWriter out) {
        out.putByte(version);
        writer.accept(value, out);
    }

    @Override
    public T read(ByteReader in) {
        int found = in.getByte();
        if (found != version) {
            throw new CorruptBytes(what + " has version " + found + ", not " + version);
        }
        return reader.apply(in);
    }
}
