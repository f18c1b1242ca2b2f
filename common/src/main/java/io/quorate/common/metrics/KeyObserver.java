package io.quorate.common.metrics;

import io.quorate.common.bytes.ByteSlice;

/// Learns which keys the regions that a node leads are asked for, and which its transactions wait for. It is called on any thread, must not block, and copies the keys that
/// it keeps.
public interface KeyObserver {
    /// @param requests how many the sample stands for
    default void sampled(ByteSlice key, long requests) {}

    /// A write or a lock was refused because the key has a newer version.
    default void conflicted(ByteSlice key) {}

    /// A transaction of this node waits for the lock of a key. The result ends that wait.
    ///
    /// @param sinceNanos when the wait began, by this node's clock
    default Runnable waiting(ByteSlice key, long sinceNanos) {
        return () -> {};
    }
}
