package io.quorate.sql.type;

import io.quorate.common.bytes.ByteSlice;
import org.jspecify.annotations.Nullable;

/// Stands in a row or record for a value that is read from storage only when it is needed.
///
/// It occurs only between the operators of one plan, in the rows that a statement changes, in the
/// records of their triggers, and in the columns of a pushdown. Column references and
/// [TypedDatum#value] resolve it. Other code that takes a value out of such a row must call [#resolve].
public abstract class LazyValue implements ValueSize.Sized {
    protected LazyValue() {}

    /// Reads a lazy value, and returns any other value itself.
    public static @Nullable Object resolve(@Nullable Object value) {
        return value instanceof LazyValue lazy ? lazy.get() : value;
    }

    /// Reads the value, which is not NULL.
    public abstract Object get();

    /// Reads the value in its [stored encoding][io.quorate.sql.type.encoding.ValueEncoding].
    public abstract ByteSlice encoded();

    /// Returns a hash of the stored encoding, without reading the value.
    public abstract ByteSlice hash();
}
