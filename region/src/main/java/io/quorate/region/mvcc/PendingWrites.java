package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.internal.Deadline;
import io.quorate.common.trace.Wait;
import io.quorate.region.api.LockInfo;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The entries of the log's tail that write some keys. A command copies them before it takes its
/// snapshot, so each earlier entry is in the copy, in the snapshot, or in both.
///
/// @param byKey one entry at least for each key, in the order of the log
public record PendingWrites(Map<ByteSlice, List<PendingEntry>> byKey) {
    public static final PendingWrites NONE = new PendingWrites(Map.of());

    public boolean isEmpty() {
        return byKey.isEmpty();
    }

    public List<PendingEntry> of(ByteSlice key) {
        return byKey.getOrDefault(key, List.of());
    }

    /// Waits for the entries. Returns true once all are applied, false if one is lost, and null if
    /// the time is up or the caller's work is cancelled.
    public @Nullable Boolean await(Env env, long timeoutNanos) {
        return await(env, timeoutNanos, null);
    }

    /// As [#await(Env, long)].
    ///
    /// @param released the lock for which the caller has just waited. A wait for the entries of its
    ///     key is traced as the rest of that wait
    public @Nullable Boolean await(Env env, long timeoutNanos, @Nullable LockInfo released) {
        Deadline deadline = Deadline.exactlyIn(env, timeoutNanos);
        for (Map.Entry<ByteSlice, List<PendingEntry>> each : byKey.entrySet()) {
            PendingEntry last = each.getValue().getLast();
            Boolean isApplied = last.applied().peek();
            if (isApplied == null) {
                Trace trace = Trace.current();
                long mark = trace.begin(env);
                isApplied = last.applied().await(env, deadline.leftNanos());
                ByteSlice key = each.getKey();
                trace.endWait(
                        env,
                        mark,
                        released != null && released.key().equals(key)
                                ? Wait.forRow(key, released.start().value(), 0)
                                : Wait.forLatch(key, each.getValue().size() - 1));
            }
            if (isApplied == null || !isApplied) {
                return isApplied;
            }
        }
        return true;
    }
}
