package io.quorate.sql.exec.runtime;

import io.quorate.common.env.Cancellation;
import java.util.function.Predicate;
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
    /// pages and batches, and changes no result.
    default void expect(int rows) {}

    /// Tells before `open` that the caller keeps no row beyond its next call, only values of it. The operator may then
    /// return the same array each time: a new one for each row and step would push a join's hash table out of the CPU's cache.
    default void reuseRows() {}

    /// Tells before `open` that rows whose value in a column fails a test will not be used, so scans may drop them before
    /// they decode the other columns. The test may grow stricter. A slot beyond the operator's rows is ignored.
    default void cutOff(int slot, Predicate<@Nullable Object> isWanted) {}

    /// Passes over the first rows, and returns their number, which is less than `rows` only if the last is among them. Called
    /// at most once, right after `open`. Scans do it without fetching or decoding rows.
    default long skip(long rows) {
        long skipped = 0;
        while (skipped < rows && next() != null) {
            Cancellation.step();
            skipped++;
        }
        return skipped;
    }

    @Nullable Object @Nullable [] next();

    void close();
}
