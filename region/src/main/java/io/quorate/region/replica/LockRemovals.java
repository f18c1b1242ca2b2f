package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Lets readers wait for a stored lock to be removed or decided.
final class LockRemovals {
    private final StorageEngine engine;
    private final Map<ByteSlice, Promise<Boolean>> awaited = new ConcurrentHashMap<>();

    LockRemovals(StorageEngine engine) {
        this.engine = engine;
    }

    /// Whether the lock may be gone or decided; false once the time is up.
    boolean await(Env env, LockInfo lock, DecidedTable decided, long timeoutNanos) {
        Promise<Boolean> removed = awaited.computeIfAbsent(lock.key(), _ -> new Promise<>());
        try {
            if (decided.has(lock)) {
                return true;
            }
            return !LockRecord.hasLockOf(engine.get(Family.LOCK, lock.key()), lock.start())
                    || Boolean.TRUE.equals(removed.await(env, timeoutNanos));
        } finally {
            // Other readers of the key share the promise, and look again.
            awaited.remove(lock.key(), removed);
            removed.complete(true);
        }
    }

    /// After the engine and the row cache have the removal, or the leader has the decision.
    void removed(List<ByteSlice> keys) {
        if (!awaited.isEmpty()) {
            for (ByteSlice key : keys) {
                Promise<Boolean> removed = awaited.remove(key);
                if (removed != null) {
                    removed.complete(true);
                }
            }
        }
    }
}
