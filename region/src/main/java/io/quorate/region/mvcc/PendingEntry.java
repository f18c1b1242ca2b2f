package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineBatch.Write;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The writes of a log entry that the leader has appended and not yet applied. For any thread.
public final class PendingEntry {
    private final EngineBatch writes;
    private final Function<ByteSlice, @Nullable LockInfo> locks;
    private final Promise<Boolean> applied = new Promise<>();

    /// The writes by user key. The first reader groups them, since most entries never have one.
    private volatile @Nullable Map<ByteSlice, KeyWrites> byKey;

    /// @param locks implements [#lockOn]
    public PendingEntry(EngineBatch writes, Function<ByteSlice, @Nullable LockInfo> locks) {
        this.writes = writes;
        this.locks = locks;
    }

    /// Completes with true once the writes are in the engine, and with false if the entry is lost.
    public Promise<Boolean> applied() {
        return applied;
    }

    /// Returns the row lock under which the entry prewrites or commits a key; null if it does neither.
    public @Nullable LockInfo lockOn(ByteSlice key) {
        return locks.apply(key);
    }

    /// Returns the entry's writes to a user key.
    public KeyWrites writesOf(ByteSlice key) {
        Map<ByteSlice, KeyWrites> grouped = byKey;
        if (grouped == null) {
            grouped = new HashMap<>();
            for (Write write : writes.writes()) {
                ByteSlice userKey =
                        write.family() == Family.LOCK
                                ? write.key()
                                : VersionKey.userKey(write.key());
                grouped.computeIfAbsent(userKey, _ -> new KeyWrites(new ArrayList<>(2)))
                        .all()
                        .add(write);
            }
            byKey = grouped;
        }
        return grouped.getOrDefault(key, KeyWrites.NONE);
    }
}
