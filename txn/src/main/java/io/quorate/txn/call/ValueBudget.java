package io.quorate.txn.call;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Bounds the values that one request for many keys retains. Regions answer in parallel and the width of rows is not known
/// beforehand, so values past the budget are dropped as they arrive. Thread-safe.
public final class ValueBudget {
    /// Stands for a value that exists and was dropped. Compared by identity.
    private static final ByteSlice DROPPED = ByteSlice.of(0);

    private final long bytesMax;
    private final boolean stopsWhenExceeded;
    private final AtomicLong bytes = new AtomicLong();

    private ValueBudget(long bytesMax, boolean stopsWhenExceeded) {
        this.bytesMax = bytesMax;
        this.stopsWhenExceeded = stopsWhenExceeded;
    }

    public static ValueBudget unlimited() {
        return new ValueBudget(Long.MAX_VALUE, false);
    }

    /// For a request that has no use for a part of the values.
    public static ValueBudget stopping(long bytesMax) {
        return new ValueBudget(bytesMax, true);
    }

    /// For keys that are locked. All are looked at, since the caller must learn which exist.
    public static ValueBudget ofLocks() {
        return new ValueBudget(16 << 20, false);
    }

    /// The value, or a placeholder if the budget was exceeded before.
    public @Nullable ByteSlice keep(@Nullable ByteSlice value) {
        return value == null || bytes.getAndAdd(value.length()) <= bytesMax ? value : DROPPED;
    }

    public List<@Nullable ByteSlice> keepAll(List<@Nullable ByteSlice> values) {
        long sum = 0;
        for (ByteSlice value : values) {
            sum += value == null ? 0 : value.length();
        }
        long before = bytes.getAndAdd(sum);
        if (before + sum <= bytesMax) {
            return values;
        }
        List<@Nullable ByteSlice> kept = new ArrayList<>(values.size());
        for (ByteSlice value : values) {
            kept.add(value == null || before <= bytesMax ? value : DROPPED);
            before += value == null ? 0 : value.length();
        }
        return kept;
    }

    /// Returns the useful size of a reply: a larger one would be dropped, and end the request.
    public int replyBytes(int replyBytesMax) {
        return stopsWhenExceeded && bytesMax < replyBytesMax ? (int) bytesMax + 1 : replyBytesMax;
    }

    /// All that was counted, dropped values too.
    public long bytes() {
        return bytes.get();
    }

    public void count(long more) {
        bytes.addAndGet(more);
    }

    @SuppressWarnings("ReferenceEquality")
    public static boolean isDropped(@Nullable ByteSlice value) {
        return value == DROPPED;
    }

    /// Whether the request is to be given up.
    public boolean isStopped() {
        return stopsWhenExceeded && bytes.get() > bytesMax;
    }
}
