package io.quorate.tests.sim.hot;

import io.quorate.common.error.QuorateException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a client was told about one statement.
///
/// @param tag empty after an error
/// @param notices those of the whole request
record Reply(
        List<List<String>> rows,
        String tag,
        @Nullable QuorateException error,
        List<String> notices,
        long sentNanos,
        long toldNanos) {
    boolean failedWith(String sqlState) {
        return error != null && error.sqlState().equals(sqlState);
    }

    /// Whether the statement succeeded, and changed exactly this many rows.
    boolean counted(int count) {
        return tag.endsWith(" " + count);
    }
}
