package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RowLock;
import io.quorate.region.format.LockRecord;
import io.quorate.tso.api.Timestamp;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Pessimistic locks that a leader keeps in memory for as long as it leads. They are gone with it, which
/// is as good as a lock that never came into the log: the prewrite misses it, and checks again that nobody
/// wrote since the key was locked. The transaction fails only if somebody made use of that.
///
/// A transaction's lock on a key is here or in the engine. Who changes it holds the key's latch.
public final class HeldLocks {
    /// Some megabytes. Who locks more has the log keep it.
    private static final int KEYS_MAX = 16_384;

    /// Of a key and its primary key together.
    private static final int KEY_BYTES_MAX = 1 << 10;

    private final Map<ByteSlice, List<LockRecord>> locks = new ConcurrentHashMap<>();
    private final LongSupplier clock;
    private final boolean verifiesNewKeys;

    /// Until when nothing is taken, by the clock.
    private volatile long shutUntilNanos;

    /// @param clock in nanoseconds
    /// @param verifiesNewKeys whether commits check that the keys which are marked as new have no value
    public HeldLocks(LongSupplier clock, boolean verifiesNewKeys) {
        this.verifiesNewKeys = verifiesNewKeys;
        this.clock = clock;
        shutUntilNanos = clock.getAsLong();
    }

    /// Takes no new keys for a while: what is locked then is to outlive the leader.
    public void shutFor(long nanos) {
        shutUntilNanos = clock.getAsLong() + nanos;
    }

    /// The locks that a key has here from now on.
    public record Change(ByteSlice key, List<LockRecord> locks) {}

    private boolean isShut() {
        return shutUntilNanos - clock.getAsLong() > 0;
    }

    public boolean hasRoomFor(int keys) {
        return !isShut() && locks.size() + keys <= KEYS_MAX;
    }

    /// Whether a lock is short enough to be kept here.
    public static boolean takes(ByteSlice key, ByteSlice primary) {
        return key.length() + primary.length() <= KEY_BYTES_MAX;
    }

    public int keyCount() {
        return locks.size();
    }

    public List<LockRecord> get(ByteSlice key) {
        return locks.getOrDefault(key, List.of());
    }

    /// The lock on the first of the keys that another transaction holds here in a conflicting mode; null if there is none.
    public @Nullable LockInfo firstBlocking(List<ByteSlice> keys, Timestamp start, RowLock mode) {
        for (ByteSlice key : keys) {
            LockInfo blocking = new KeyLocks(key, List.of(), get(key)).blocking(start, mode);
            if (blocking != null) {
                return blocking;
            }
        }
        return null;
    }

    public void change(Change change) {
        if (change.locks().isEmpty()) {
            locks.remove(change.key());
        } else {
            locks.put(change.key(), change.locks());
        }
    }

    boolean verifiesNewKeys() {
        return verifiesNewKeys;
    }

    /// Forgets the locks that lie outside.
    public void keepOnly(KeyRange range) {
        locks.keySet().removeIf(key -> !range.contains(key));
    }

    /// The wanted locks of a range, in the order of their keys.
    public List<LockInfo> in(KeyRange range, Predicate<LockRecord> wanted) {
        return locks.entrySet().stream()
                .filter(held -> range.contains(held.getKey()))
                .flatMap(held ->
                        held.getValue().stream()
                                .filter(wanted)
                                .map(lock -> lock.info(held.getKey())))
                .sorted(Comparator.comparing(LockInfo::key))
                .toList();
    }
}
