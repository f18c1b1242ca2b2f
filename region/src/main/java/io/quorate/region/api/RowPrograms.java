package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What an upper layer can have done with rows at a replica of their region, so that the rows need not
/// travel. The region layer knows neither its programs nor what comes of them.
///
/// A program must give the same for the same rows wherever it runs, and it must end: errors are part of
/// its result.
public interface RowPrograms {
    /// Begins to run a program over some rows. Called by many threads.
    Run start(ByteSlice program);

    /// The data of a column cache entry: what a run decoded from consecutive rows. Later runs use it in their place until
    /// the rows change. Immutable.
    interface Memo {
        /// How much memory it takes.
        long bytes();
    }

    /// A run's answer when it is offered a memo.
    enum Recall {
        /// The memo lacks something: the run has taken nothing, and wants the rows.
        UNABLE,
        /// It took all rows, and no further one is wanted.
        ENOUGH,
        /// It took all rows.
        MORE
    }

    /// One run over the rows of one page. Used by one thread.
    interface Run {
        /// Gives the run a way to read the keys that are attached to its rows, before the first row and
        /// until [#result] returns. The function returns null for a key that it cannot read.
        default void readAttachedWith(Function<ByteSlice, @Nullable ByteSlice> reader) {}

        /// Takes the next row in the order of keys. False where no further one is wanted.
        boolean take(ByteSlice key, ByteSlice value);

        /// What came of the rows taken. Called once, after the last one.
        ByteSlice result();

        /// Takes the next rows from a memo of them.
        default Recall recall(Memo memo) {
            return Recall.UNABLE;
        }

        /// Takes rows `from` to `to`, exclusive, of a memo. Whether it is [Recall#UNABLE] depends on the memo alone.
        default Recall recall(Memo memo, int from, int to) {
            return Recall.UNABLE;
        }

        /// Processes the rows that are buffered. False where no further one is wanted.
        default boolean flush() {
            return true;
        }

        /// The rows from here on may be asked for as a [#memo].
        default void beginMemo() {}

        /// All rows taken since [#beginMemo]; null where the run cannot or need not cache them.
        ///
        /// @param earlier of the same rows; what it holds is in the new one, too
        default @Nullable Memo memo(@Nullable Memo earlier) {
            return null;
        }

        /// As [#memo], to replace a memo of rows that have changed since. It should serve the runs which that one served.
        default @Nullable Memo memoReplacing(Memo outdated) {
            return memo(null);
        }
    }
}
