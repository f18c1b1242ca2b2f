package io.quorate.common.codec;

import org.jspecify.annotations.Nullable;

/// Encodes a component of a record or an element of a collection. Unlike a whole message, it may be null if it is
/// declared so.
public interface ComponentCodec<T> {
    void write(T value, ByteWriter out);

    @Nullable T read(ByteReader in);
}
