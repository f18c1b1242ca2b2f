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

/// Lets readers wait for a stored lock to be removed.
final class LockRemovals {
    private final StorageEngine engine;
    private final DeferredProposals deferred;
    private final Map<ByteSlice, Promise<Boolean>> awaited = new ConcurrentHashMap<>();

    LockRemovals(StorageEngine engine, DeferredProposals deferred) {
        this.deferred = deferred;
        this.engine = engine;
    }

    /// Whether the lock may be gone; false once the time is up.
    boolean await(Env env, LockInfo lock, long timeoutNanos) {
        Promise<Boolean> removed = awaited.computeIfAbsent(lock.key(), _ -> new Promise<>());
        try {
            deferred.release();
            ByteSlice stored = engine.get(Family.LOCK, lock.key());
            return stored == null
                    || !LockRecord.decode(stored).belongsTo(lock.start())
                    || Boolean.TRUE.equals(removed.await(env, timeoutNanos));
        } finally {
            // Other readers of the key share the promise, and look again.
            awaited.remove(lock.key(), removed);
            removed.complete(true);
        }
    }

    boolean isAwaited(List<ByteSlice> keys) {
        return !awaited.isEmpty() && keys.stream().anyMatch(awaited::containsKey);
    }

    /// After the engine and the row cache have the removal.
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
