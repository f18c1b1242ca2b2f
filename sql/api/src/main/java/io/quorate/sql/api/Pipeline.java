package io.quorate.sql.api;

import io.quorate.common.bytes.ByteSlice;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that a client has sent behind the one that runs.
///
/// The session may run them early. So each must be executed next, in this order and in the same transaction, unless
/// [Session#fail] or [Session#close] comes first.
public interface Pipeline {
    Pipeline NONE = _ -> Collections.emptyIterator();

    /// @param waitNanos how long to wait for a further message, while the client cannot be waiting for an answer
    Iterator<Upcoming> following(long waitNanos);

    /// @param prepared null if it is yet to be prepared from `sql` and `parameterTypes`
    /// @param rowsMax 0 for all
    @SuppressWarnings("ArrayRecordComponent") // As the methods of Session take them.
    record Upcoming(
            @Nullable Prepared prepared,
            String sql,
            int[] parameterTypes,
            List<@Nullable ByteSlice> values,
            boolean[] binary,
            int rowsMax) {
        /// For a statement of the simple protocol.
        public static Upcoming of(String sql) {
            return new Upcoming(null, sql, new int[0], List.of(), new boolean[0], 0);
        }
    }
}
