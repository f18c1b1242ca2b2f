package io.quorate.common.codec;

import org.jspecify.annotations.Nullable;

/// Encodes a component of a record. Unlike the value of a [Codec], it may be null if it is declared so.
public interface ComponentCodec<T> {
    void write(T value, ByteWriter out);

    @Nullable T read(ByteReader in);
}
