package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.buffer.LockLog;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The pessimistic locks of one transaction.
public final class LockTable {
    /// The most entries that [#setAside] unpacks at a time.
    private static final int SET_ASIDE_MAX = 4_096;

    private final LockLog held = new LockLog();

    /// A cache of held locks that a region has found free of conflicts since an earlier timestamp than their own.
    private @Nullable LockLog confirmed;

    /// Keys that may have a stronger lock than `held` says: a request went unanswered, or a release is due.
    private final NavigableSet<ByteSlice> perhaps = new TreeSet<>();

    /// The locks of a statement's earlier runs, which the regions still have. A lock is a *leftover* until the current run
    /// requests it again. Null if there are none.
    private @Nullable LockLog earlier;

    /// The primary that the leftovers name, if it is one of them.
    private @Nullable ByteSlice earlierPrimary;

    private Timestamp latestForUpdate = Timestamp.ZERO;
    private Runnable waitCheck = () -> {};
    private @Nullable ByteSlice primary;
    private boolean isBorrowed;
    private boolean isPartial;
    private boolean hasRootLocks;

    /// The locks belong to a transaction that another object, perhaps on another node, keeps alive and ends.
    ///
    /// @param holdsAny whether that transaction holds a lock
    public void borrow(boolean holdsAny) {
        hasRootLocks = holdsAny;
        isBorrowed = true;
        isPartial = true;
    }

    /// Declares that a borrowed table has all locks of its transaction.
    public void markComplete() {
        isPartial = false;
    }

    /// Whether the transaction may hold locks that this table lacks.
    public boolean isPartial() {
        return isPartial;
    }

    /// Whether a lock that this table does not hold is certain not to be its root's.
    public boolean canRelease() {
        return !isPartial || !hasRootLocks;
    }

    public boolean isBorrowed() {
        return isBorrowed;
    }

    /// The key whose lock stands for the transaction: the first one that was locked. Null while there is none.
    public @Nullable ByteSlice primary() {
        return primary;
    }

    public boolean isEmpty() {
        return held.isEmpty();
    }

    /// Null if this transaction has no lock on the key.
    public @Nullable HeldLock get(ByteSlice key) {
        return held.get(key);
    }

    /// Whether the key is held in that mode, and is known to have no conflicting commit after a snapshot.
    public boolean covers(ByteSlice key, RowLock mode, Timestamp snapshot) {
        return held.covers(key, mode, snapshot)
                || (confirmed != null && confirmed.covers(key, mode, snapshot));
    }

    /// The latest at which a key was ever locked; zero where none was.
    public Timestamp latestForUpdate() {
        return latestForUpdate;
    }

    /// The held keys, in their order.
    public List<ByteSlice> held() {
        return held.keys();
    }

    /// The keys that may have a lock, or a stronger one, that is not held; in their order.
    public List<ByteSlice> perhaps() {
        if (earlier == null) {
            return List.copyOf(perhaps);
        }
        SortedSet<ByteSlice> all = new TreeSet<>(perhaps);
        all.addAll(leftovers());
        return List.copyOf(all);
    }

    /// Turns the locks and upgrades since a mark into leftovers. Nothing relies on them any more, but no other transaction
    /// gets them, so the statement's next run finds their rows unchanged.
    public void setAside(int mark) {
        if (held.mark() <= mark) {
            return;
        }
        if (earlier == null) {
            earlier = new LockLog();
        }
        for (int position = mark; position < held.mark(); position++) {
            LockLog.Entry entry = held.entryAt(position);
            if (!isSetAside(entry.key(), entry.lock().mode())) {
                earlier.put(entry.key(), entry.lock());
            }
        }
        while (held.mark() > mark) {
            held.rollbackTo(Math.max(mark, held.mark() - SET_ASIDE_MAX));
        }
        confirmed = null;
        if (held.isEmpty()) {
            earlierPrimary = primary;
            primary = null;
        }
    }

    /// Whether there may be leftovers.
    public boolean hasSetAside() {
        return earlier != null;
    }

    /// Whether an earlier run has locked the key in at least that mode.
    public boolean isSetAside(ByteSlice key, RowLock mode) {
        return earlier != null && earlier.covers(key, mode, Timestamp.MAX);
    }

    /// Whether the leftovers name another primary than the key would become, if it were locked next.
    boolean wouldReplacePrimary(ByteSlice key) {
        return primary == null && earlierPrimary != null && !earlierPrimary.equals(key);
    }

    /// The keys of the leftovers, in their order.
    List<ByteSlice> leftovers() {
        LockLog log = earlier;
        return log == null
                ? List.of()
                : log.keys().stream()
                        .filter(key ->
                                !held.covers(
                                        key,
                                        Check.present(log.get(key), "the key is listed").mode(),
                                        Timestamp.MAX))
                        .toList();
    }

    /// Makes the release of the leftovers due.
    void giveUpLeftovers() {
        perhaps.addAll(leftovers());
        earlier = null;
        earlierPrimary = null;
    }

    public boolean mayHaveIn(KeyRange range) {
        ByteSlice first = perhaps.ceiling(range.start());
        return held.hasKeysIn(range)
                || (first != null && range.contains(first))
                || (earlier != null && earlier.hasKeysIn(range));
    }

    public int mark() {
        return held.mark();
    }

    /// The lock or upgrade at a position before the [mark][#mark].
    public LockLog.Entry entryAt(int position) {
        return held.entryAt(position);
    }

    /// Of the last entry of a key that is held.
    public int positionOf(ByteSlice key) {
        return held.positionOf(key);
    }

    /// Forgets the locks and upgrades since a mark, and returns their keys, which are now among [#perhaps]. The primary
    /// goes last, so no remaining lock names a released one.
    public SortedSet<ByteSlice> rollbackTo(int mark) {
        SortedSet<ByteSlice> keys = held.rollbackTo(mark);
        if (!keys.isEmpty()) {
            confirmed = null;
        }
        perhaps.addAll(keys);
        if (held.isEmpty()) {
            primary = null;
        }
        return keys;
    }

    public void add(List<ByteSlice> keys, ByteSlice withPrimary, HeldLock lock) {
        Check.that(
                primary == null || primary.equals(withPrimary),
                "the primary stays while any lock names it");
        boolean hadPrimary = primary != null;
        primary = withPrimary;
        for (ByteSlice key : keys) {
            HeldLock before = held.get(key);
            if (before == null) {
                held.put(key, lock);
            } else if (!before.mode().covers(lock.mode())) {
                held.put(
                        key,
                        new HeldLock(lock.mode(), Timestamp.max(before.since(), lock.since())));
            }
            if (before != null && before.since().isAfter(lock.since())) {
                confirm(key, lock);
            }
        }
        latestForUpdate = Timestamp.max(latestForUpdate, lock.since());
        Check.that(hadPrimary || held.get(withPrimary) != null, "the primary is locked first");
    }

    private void confirm(ByteSlice key, HeldLock lock) {
        if (confirmed == null) {
            confirmed = new LockLog();
        }
        confirmed.put(key, lock);
    }

    /// See [io.quorate.txn.internal.LeafTransactions.Leaf#setWaitCheck].
    public void setWaitCheck(Runnable check) {
        waitCheck = check;
    }

    void checkWait() {
        waitCheck.run();
    }

    void clearPerhaps() {
        perhaps.clear();
    }

    public void addPerhaps(List<ByteSlice> keys) {
        perhaps.addAll(keys);
    }
}
