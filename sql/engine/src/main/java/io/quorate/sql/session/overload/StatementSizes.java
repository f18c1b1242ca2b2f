package io.quorate.sql.session.overload;

import io.quorate.sql.monitor.StatementKey;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Remembers how much memory the recent runs of each statement have needed. A larger run counts at
/// once, and each smaller one takes off a quarter. Thread-safe; of two updates at once, one may be lost.
final class StatementSizes {
    /// With more statements than these, all are forgotten.
    private static final int STATEMENTS_MAX = 10_000;

    /// Looked up by key only.
    private final Map<StatementKey, Long> sizes = new ConcurrentHashMap<>();

    /// Returns 0 for a statement that needs no claim, and null for an unknown one.
    @Nullable Long bytesOf(StatementKey statement) {
        return sizes.get(statement);
    }

    /// Records a run that has completed.
    void record(StatementKey statement, long bytes) {
        Long known = sizes.get(statement);
        long size = known == null ? bytes : Math.max(bytes, known - known / 4);
        long rounded = size <= SessionClaim.FREE_BYTES ? 0 : size;
        if (known == null || known != rounded) {
            put(statement, rounded);
        }
    }

    /// Records what a run has needed so far.
    void raise(StatementKey statement, long bytes) {
        if (bytes > Math.max(SessionClaim.FREE_BYTES, sizes.getOrDefault(statement, 0L))) {
            put(statement, bytes);
        }
    }

    private void put(StatementKey statement, long bytes) {
        if (sizes.size() >= STATEMENTS_MAX) {
            sizes.clear();
        }
        sizes.put(statement, bytes);
    }
}
