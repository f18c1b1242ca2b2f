package io.quorate.sql.type.tid;

import io.quorate.common.bytes.ByteSlice;
import org.jspecify.annotations.Nullable;

/// Maps the `tid` of a row, which is as long as its key, to the 48 bits that clients expect, and back.
public interface RowPositions {
    RowPositions NONE =
            new RowPositions() {
                @Override
                public @Nullable Position positionOf(ByteSlice tid) {
                    return null;
                }

                @Override
                public @Nullable ByteSlice rowAt(Position position) {
                    return null;
                }
            };

    /// Assigns a position to a new `tid`. Null if there is no room. The answer stays the same within a transaction.
    @Nullable Position positionOf(ByteSlice tid);

    /// Null unless the position was assigned here and is still kept.
    @Nullable ByteSlice rowAt(Position position);

    /// Keeps all positions, also later ones, until the session ends.
    default void keepAll() {}

    /// Whether no table stores its rows where this row was.
    default boolean isOutdated(ByteSlice tid) {
        return false;
    }

    record Position(long block, int offset) {
        public static final int OFFSET_MAX = 0xffff;

        /// The blocks of assigned positions lie far from the page numbers and upper bounds that tools make up.
        public static final long RESERVED_START = 1L << 31;

        private static final long RESERVED_END = 0xffff_0000L;

        public boolean isReserved() {
            return block > RESERVED_START && block < RESERVED_END && offset > 0;
        }

        @Override
        public String toString() {
            return "(" + block + "," + offset + ")";
        }
    }
}
