package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.mvcc.DecidedLocks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The locks that a leader knows from notices to be committed, until their commit records are applied. No method blocks.
///
/// Another transaction may lock such a key in [memory][io.quorate.region.mvcc.HeldLocks], and its prewrite then expects no
/// stored lock. So an unlogged decision is forgotten only together with those locks: with the term, or when its key leaves the
/// region.
final class DecidedTable {
    private static final int REWRITTEN_KEYS_MAX = 256;

    private final ConcurrentSkipListMap<ByteSlice, Row> rows = new ConcurrentSkipListMap<>();

    /// Keys that were written again before their last commit was logged. Only a hint.
    private final Set<ByteSlice> rewritten = new ConcurrentSkipListSet<>();

    /// @param sinceNanos when its notice arrived
    /// @param isHot whether the transaction wrote the key right after another one, so that a third is likely to follow
    record Decided(CommittedTxn txn, long sinceNanos, boolean isHot) {}

    /// @param locks one at least, the oldest first
    /// @param carrier the result of the last entry that wrote this key without holding its latch
    private record Row(List<Decided> locks, @Nullable Promise<ProposeResult> carrier) {
        List<CommittedTxn> commits() {
            List<CommittedTxn> commits = new ArrayList<>(locks.size());
            locks.forEach(lock -> commits.add(lock.txn()));
            return commits;
        }

        Row with(Decided lock) {
            if (commits().contains(lock.txn())) {
                return this;
            }
            List<Decided> all = new ArrayList<>(locks);
            all.add(lock);
            return new Row(all, carrier);
        }

        @Nullable Row without(List<CommittedTxn> logged) {
            List<Decided> rest = new ArrayList<>(locks);
            rest.removeIf(lock -> logged.contains(lock.txn()));
            return rest.isEmpty() ? null : new Row(rest, carrier);
        }

        boolean isBeingCarried() {
            return carrier != null && !carrier.isDone();
        }
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    void add(ByteSlice key, CommittedTxn txn, long nowNanos) {
        Decided lock = new Decided(txn, nowNanos, rewritten.remove(key));
        rows.merge(key, new Row(List.of(lock), null), (row, _) -> row.with(lock));
    }

    /// Notes that a prewrite has met these locks.
    void markRewritten(DecidedLocks met) {
        if (!met.isEmpty()) {
            if (rewritten.size() >= REWRITTEN_KEYS_MAX) {
                rewritten.clear();
            }
            rewritten.addAll(met.byKey().keySet());
        }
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
            Row row = rows.get(key);
            if (row != null) {
                found = found == null ? new TreeMap<>() : found;
                found.put(key, row.commits());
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
        Map<ByteSlice, Row> inside =
                end == null ? rows.tailMap(range.start()) : rows.subMap(range.start(), end);
        List<ByteSlice> keys = new ArrayList<>();
        inside.forEach((key, row) -> {
            for (Decided lock : row.locks()) {
                if (wanted.test(key, lock)) {
                    keys.add(key);
                    break;
                }
            }
        });
        return keys;
    }

    /// Notes the entry that carries these keys. Call it before releasing their latches.
    void setCarrier(List<ByteSlice> keys, Promise<ProposeResult> entry) {
        keys.forEach(key -> rows.computeIfPresent(key, (_, row) -> new Row(row.locks(), entry)));
    }

    /// An unfinished entry that carries one of these keys. If there is none, that holds as long as the caller has their latches.
    @Nullable Promise<ProposeResult> carrierOf(Collection<ByteSlice> keys) {
        for (ByteSlice key : keys) {
            Row row = rows.get(key);
            if (row != null && row.isBeingCarried()) {
                return row.carrier();
            }
        }
        return null;
    }

    /// Forgets locks that the engine no longer has.
    void remove(DecidedLocks logged) {
        logged.byKey()
                .forEach((key, commits) ->
                        rows.computeIfPresent(key, (_, row) -> row.without(commits)));
    }

    /// Forgets the locks outside a range, and returns them.
    DecidedLocks keepOnly(KeyRange range) {
        DecidedLocks outside = of(keysIn(KeyRange.ALL, (key, _) -> !range.contains(key)));
        remove(outside);
        return outside;
    }
}
