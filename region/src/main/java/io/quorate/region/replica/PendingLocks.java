package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.common.internal.Deadline;
import io.quorate.common.trace.Wait;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.LockInfo;
import io.quorate.region.format.LockRecord;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.HeldLocks;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The locks of a leader's keys whose [whole commits][WholeCommit] are pending. A row lock may be
/// granted on them, and the next whole commit may queue behind them. No method blocks.
///
/// A pending commit may lose its entry in another region, and this leader may not hear of that:
///
/// 1. A row lock is granted on the pending version, with that timestamp as its floor.
/// 2. The commit's gateway prewrites the lost key again, and commits at a later timestamp.
/// 3. The row lock's holder writes the key, and relies on its lock to have kept newer versions out.
///
/// So such a row lock is never stored, and each command first [drops it][#dropOutdatedLocks] if its
/// promise no longer holds. Its holder then goes on as after the loss of a leader.
final class PendingLocks {
    /// The lists are in the order of their queues, and are never changed.
    private final Map<ByteSlice, List<Pending>> byKey = new ConcurrentHashMap<>();

    /// Whether a row lock may have been granted on one of these locks. Set under that key's latch.
    private volatile boolean hasGrants;

    private record Pending(CommittedTxn txn, WholeCommit commit) {}

    /// The pending locks that some keys had at one moment. A command copies them before it copies
    /// the decided ones, so each lock that is being decided is in one copy at least.
    static final class Copy {
        static final Copy NONE = new Copy(Map.of(), DecidedLocks.NONE);

        private final Map<ByteSlice, List<Pending>> byKey;
        private final DecidedLocks commits;

        private Copy(Map<ByteSlice, List<Pending>> byKey, DecidedLocks commits) {
            this.byKey = byKey;
            this.commits = commits;
        }

        /// Returns the timestamps at which the locks commit unless an entry is lost.
        DecidedLocks commits() {
            return commits;
        }

        WholeCommit commitOf(Timestamp start) {
            for (List<Pending> locks : byKey.values()) {
                for (Pending lock : locks.reversed()) {
                    if (lock.txn().start().equals(start)) {
                        return lock.commit();
                    }
                }
            }
            throw Check.unreachable("a prewrite queues only behind pending locks");
        }

        List<Promise<Boolean>> decisions() {
            return byKey.values().stream()
                    .flatMap(List::stream)
                    .map(lock -> lock.commit().decided())
                    .toList();
        }

        /// Waits for the decisions, and returns whether all have come in time. The wait is traced as
        /// one for the rows.
        ///
        /// @param released the lock for which the caller has just waited; its holder is named for its key
        boolean await(Env env, Deadline deadline, @Nullable LockInfo released) {
            for (Map.Entry<ByteSlice, List<Pending>> each : byKey.entrySet()) {
                ByteSlice key = each.getKey();
                Timestamp holder =
                        released != null && released.key().equals(key)
                                ? released.start()
                                : each.getValue().getLast().txn().start();
                for (Pending lock : each.getValue()) {
                    Promise<Boolean> decision = lock.commit().decided();
                    if (!decision.isDone()) {
                        Trace trace = Trace.current();
                        long mark = trace.begin(env);
                        decision.await(env, deadline.leftNanos());
                        trace.endWait(env, mark, Wait.forRow(key, holder.value(), 0));
                    }
                    if (!Boolean.TRUE.equals(decision.peek())) {
                        return false;
                    }
                }
            }
            return true;
        }
    }

    void add(List<ByteSlice> keys, CommittedTxn txn, WholeCommit commit) {
        List<Pending> alone = List.of(new Pending(txn, commit));
        for (ByteSlice key : keys) {
            byKey.merge(
                    key,
                    alone,
                    (ahead, last) -> Stream.concat(ahead.stream(), last.stream()).toList());
        }
    }

    void remove(List<ByteSlice> keys, WholeCommit commit) {
        for (ByteSlice key : keys) {
            byKey.computeIfPresent(key, (_, locks) -> without(locks, commit));
        }
    }

    /// Returns null if no lock is left.
    private static @Nullable List<Pending> without(List<Pending> locks, WholeCommit commit) {
        List<Pending> rest = new ArrayList<>(locks);
        rest.removeIf(lock -> lock.commit() == commit);
        return rest.isEmpty() ? null : rest;
    }

    boolean has(LockInfo met) {
        return of(List.of(met.key())).commits().commitOf(met.key(), met.start()) != null;
    }

    Copy of(List<ByteSlice> keys) {
        if (byKey.isEmpty() || !hasAny(keys)) {
            return Copy.NONE;
        }
        Map<ByteSlice, List<Pending>> found = new TreeMap<>();
        TreeMap<ByteSlice, List<CommittedTxn>> commits = new TreeMap<>();
        for (ByteSlice key : keys) {
            List<Pending> locks = byKey.get(key);
            if (locks != null) {
                found.put(key, locks);
                commits.put(key, locks.stream().map(Pending::txn).toList());
            }
        }
        return new Copy(found, new DecidedLocks(commits));
    }

    private boolean hasAny(List<ByteSlice> keys) {
        for (ByteSlice key : keys) {
            if (byKey.containsKey(key)) {
                return true;
            }
        }
        return false;
    }

    void noteGrant() {
        hasGrants = true;
    }

    /// Drops the exclusive row locks in memory that have a later version of their key, or stand
    /// behind a lock that is no longer pending. Returns their keys.
    ///
    /// @param keys latched
    /// @param reader shows decided locks as their commit records
    List<ByteSlice> dropOutdatedLocks(List<ByteSlice> keys, MvccReader reader, Copy pending) {
        if (!hasGrants) {
            return List.of();
        }
        List<ByteSlice> freed = new ArrayList<>(0);
        HeldLocks held = reader.held();
        for (ByteSlice key : keys) {
            for (LockRecord lock : held.get(key)) {
                if (!lock.mode().isShared() && isOutdated(key, lock, reader, pending)) {
                    List<LockRecord> others = new ArrayList<>(held.get(key));
                    others.remove(lock);
                    held.change(new HeldLocks.Change(key, others));
                    freed.add(key);
                }
            }
        }
        return freed;
    }

    private static boolean isOutdated(
            ByteSlice key, LockRecord rowLock, MvccReader reader, Copy pending) {
        KeyLocks locks = reader.locks(key);
        for (LockRecord ahead : locks.queue()) {
            if (pending.commits().commitOf(key, ahead.start()) == null) {
                return true;
            }
        }
        return reader.conflictAfter(key, rowLock.forUpdate(), rowLock.mode()) != null;
    }
}
