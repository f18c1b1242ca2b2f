package io.quorate.sql.exec.runtime;

import org.jspecify.annotations.Nullable;

/// A step of a plan while it runs. `open` once, `next` until it gives null, `close` at any time, also
/// where `open` failed or was never called; nothing is called after `close`. The rows it gives are
/// never changed afterwards, by neither side.
public interface Operator {
    void open();

    /// Tells before `open` that rows without one of these numbers in a column will not be used: whoever can
    /// leaves them out early.
    default void restrict(int slot, JoinKeys keys) {}

    /// Hints before `open` that probably no more than this many rows, at least one, will be pulled. It sizes
    /// pages and batches, and never changes the result.
    default void expect(int rows) {}

    @Nullable Object @Nullable [] next();

    void close();
}
