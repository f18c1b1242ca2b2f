package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Locks whose transactions the leader knows to be committed. A read or command copies those of its keys from the leader's
/// table, so that they do not change while it runs. Its snapshot may already have the commit record in place of such a lock.
///
/// @param byKey a key has several transactions only if their lock modes are compatible
public record DecidedLocks(NavigableMap<ByteSlice, List<CommittedTxn>> byKey) {
    public static final DecidedLocks NONE = new DecidedLocks(Collections.emptyNavigableMap());

    public static DecidedLocks of(CommittedTxn txn, List<ByteSlice> keys) {
        NavigableMap<ByteSlice, List<CommittedTxn>> byKey = new TreeMap<>();
        keys.forEach(key -> byKey.put(key, List.of(txn)));
        return new DecidedLocks(byKey);
    }

    public boolean isEmpty() {
        return byKey.isEmpty();
    }

    /// The commit timestamp of a transaction's lock on a key; null if that lock is not decided.
    public @Nullable Timestamp commitOf(ByteSlice key, Timestamp start) {
        for (CommittedTxn txn : byKey.getOrDefault(key, List.of())) {
            if (txn.start().equals(start)) {
                return txn.commit();
            }
        }
        return null;
    }

    /// The keys in a range, in ascending order.
    public List<ByteSlice> keysIn(KeyRange range) {
        List<ByteSlice> keys = new ArrayList<>(0);
        for (ByteSlice key = byKey.ceilingKey(range.start());
                key != null && range.contains(key);
                key = byKey.higherKey(key)) {
            keys.add(key);
        }
        return keys;
    }
}
