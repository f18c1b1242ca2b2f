package io.quorate.sql.exec.runtime;

import org.jspecify.annotations.Nullable;

/// A step of a plan while it runs. `open` once, `next` until it gives null, `close` at any time, also
/// where `open` failed or was never called; nothing is called after `close`. The rows it gives are
/// never changed afterwards, by neither side, unless [#reuseRows] allows it.
public interface Operator {
    void open();

    /// Tells before `open` that rows without one of these numbers in a column will not be used: whoever can
    /// leaves them out early.
    default void restrict(int slot, JoinKeys keys) {}

    /// Hints before `open` that probably no more than this many rows, at least one, will be pulled. It sizes
    /// pages and batches, and never changes the result.
    default void expect(int rows) {}

    /// Tells before `open` that the caller keeps no row beyond its next call, only values of it. The operator may then
    /// return the same array each time: a new one for each row and step would push a join's hash table out of the CPU's cache.
    default void reuseRows() {}

    @Nullable Object @Nullable [] next();

    void close();
}
