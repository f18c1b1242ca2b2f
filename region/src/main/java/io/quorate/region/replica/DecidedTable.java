package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.mvcc.DecidedLocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The locks that a leader knows from notices to be committed, until their commit records are applied. No method blocks.
///
/// Another transaction may lock such a key in [memory][io.quorate.region.mvcc.HeldLocks], and its prewrite then expects no
/// stored lock. So an unlogged decision is forgotten only together with those locks: with the term, or when its key leaves the
/// region.
final class DecidedTable {
    /// Each key has one lock at least, the oldest first.
    private final ConcurrentSkipListMap<ByteSlice, List<Decided>> rows =
            new ConcurrentSkipListMap<>();

    /// @param sinceNanos when its notice arrived
    record Decided(CommittedTxn txn, long sinceNanos) {}

    boolean isEmpty() {
        return rows.isEmpty();
    }

    void add(ByteSlice key, CommittedTxn txn, long nowNanos) {
        rows.merge(
                key,
                List.of(new Decided(txn, nowNanos)),
                (locks, added) ->
                        commitsOf(locks).contains(txn)
                                ? locks
                                : Stream.concat(locks.stream(), added.stream()).toList());
    }

    private static List<CommittedTxn> commitsOf(List<Decided> locks) {
        List<CommittedTxn> commits = new ArrayList<>(locks.size());
        locks.forEach(lock -> commits.add(lock.txn()));
        return commits;
    }

    /// Whether this lock is decided.
    boolean has(LockInfo met) {
        return of(List.of(met.key())).commitOf(met.key(), met.start()) != null;
    }

    DecidedLocks of(List<ByteSlice> keys) {
        if (rows.isEmpty()) {
            return DecidedLocks.NONE;
        }
        TreeMap<ByteSlice, List<CommittedTxn>> found = null;
        for (ByteSlice key : keys) {
            List<Decided> locks = rows.get(key);
            if (locks != null) {
                found = found == null ? new TreeMap<>() : found;
                found.put(key, commitsOf(locks));
            }
        }
        return found == null ? DecidedLocks.NONE : new DecidedLocks(found);
    }

    DecidedLocks in(KeyRange range) {
        return of(keysIn(range, (_, _) -> true));
    }

    /// The keys of a range that have a wanted lock.
    List<ByteSlice> keysIn(KeyRange range, BiPredicate<ByteSlice, Decided> wanted) {
        if (rows.isEmpty() || range.isEmpty()) {
            return List.of();
        }
        ByteSlice end = range.end();
        Map<ByteSlice, List<Decided>> inside =
                end == null ? rows.tailMap(range.start()) : rows.subMap(range.start(), end);
        List<ByteSlice> keys = new ArrayList<>();
        inside.forEach((key, locks) -> {
            for (Decided lock : locks) {
                if (wanted.test(key, lock)) {
                    keys.add(key);
                    break;
                }
            }
        });
        return keys;
    }

    /// Forgets locks that the engine no longer has.
    void remove(DecidedLocks logged) {
        logged.byKey()
                .forEach((key, commits) ->
                        rows.computeIfPresent(key, (_, locks) -> without(locks, commits)));
    }

    /// Returns null if no lock is left.
    private static @Nullable List<Decided> without(List<Decided> locks, List<CommittedTxn> logged) {
        List<Decided> rest = new ArrayList<>(locks);
        rest.removeIf(lock -> logged.contains(lock.txn()));
        return rest.isEmpty() ? null : rest;
    }

    /// Forgets the locks outside a range, and returns them.
    DecidedLocks keepOnly(KeyRange range) {
        DecidedLocks outside = of(keysIn(KeyRange.ALL, (key, _) -> !range.contains(key)));
        remove(outside);
        return outside;
    }
}
