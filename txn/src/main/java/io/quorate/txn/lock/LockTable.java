package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.buffer.KeyNumbers;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The pessimistic locks of one transaction. Locks are only ever added: they stay until its end.
public final class LockTable {
    private static final long NOT_HELD = -1;

    /// The for-update timestamps of held locks.
    private final KeyNumbers held = new KeyNumbers();

    /// Keys whose locking was asked for without an answer.
    private final SortedSet<ByteSlice> perhaps = new TreeSet<>();

    private Timestamp latestForUpdate = Timestamp.ZERO;
    private @Nullable ByteSlice primary;

    /// The key whose lock stands for the transaction: the first one that was locked. Null before.
    public @Nullable ByteSlice primary() {
        return primary;
    }

    public boolean isEmpty() {
        return held.isEmpty();
    }

    /// The for-update timestamp that the key was locked at; null if this transaction has no lock on
    /// it.
    public @Nullable Timestamp forUpdate(ByteSlice key) {
        long at = held.get(key, NOT_HELD);
        return at == NOT_HELD ? null : new Timestamp(at);
    }

    /// The latest at which a key was locked; zero where none is.
    public Timestamp latestForUpdate() {
        return latestForUpdate;
    }

    /// The held keys, in their order.
    public List<ByteSlice> held() {
        return held.keys();
    }

    /// The keys whose locking was asked for without an answer, in their order.
    public List<ByteSlice> perhaps() {
        return List.copyOf(perhaps);
    }

    public boolean mayHaveIn(KeyRange range) {
        return held.hasKeysIn(range) || perhaps.stream().anyMatch(range::contains);
    }

    void add(List<ByteSlice> keys, ByteSlice withPrimary, Timestamp forUpdate) {
        Check.that(
                primary == null || primary.equals(withPrimary),
                "the primary of a transaction never changes");
        primary = withPrimary;
        for (ByteSlice key : keys) {
            if (held.get(key, NOT_HELD) < forUpdate.value()) {
                held.put(key, forUpdate.value());
            }
        }
        latestForUpdate = Timestamp.max(latestForUpdate, forUpdate);
        Check.that(held.get(withPrimary, NOT_HELD) != NOT_HELD, "the primary is locked first");
    }

    void clearPerhaps() {
        perhaps.clear();
    }

    void addPerhaps(List<ByteSlice> keys) {
        perhaps.addAll(keys);
    }
}
