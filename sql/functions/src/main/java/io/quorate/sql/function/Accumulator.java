package io.quorate.sql.function;

import io.quorate.sql.type.value.HeapSize;
import org.jspecify.annotations.Nullable;

/// The running state of one aggregate over one group. For one thread.
public interface Accumulator {
    /// Takes the arguments of one row, nulls included: what to leave out is the aggregate's own
    /// business. It must not keep the array.
    void add(@Nullable Object[] arguments);

    /// Whether it keeps every value it is given, so that its memory grows with each.
    default boolean collects() {
        return false;
    }

    /// What it keeps of one row, if it [#collects]: bytes of the heap.
    default long keptBytes(@Nullable Object[] arguments) {
        return HeapSize.of(arguments);
    }

    /// The value it keeps, if that is all it keeps but for a fixed size: for whoever counts memory.
    default @Nullable Object keptValue() {
        return null;
    }

    /// May be asked for more than once.
    @Nullable Object result();
}
