package io.quorate.region.replica;

import io.quorate.region.api.KeyRange;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.HeldLocks;
import org.jspecify.annotations.Nullable;

/// Whether this replica leads, and whether it may already read and commit in one phase: it may once
/// it took a timestamp from the oracle in this very term, for only then it is past every read that an
/// earlier leader served.
final class Leadership {
    private volatile @Nullable Term current;

    /// A Raft term in which this replica is the leader.
    static final class Term {
        private final long number;
        private final HeldLocks held;
        private final RegionTail tail;
        private final DecidedTable decided = new DecidedTable();
        private final PendingLocks pendingLocks = new PendingLocks();
        private volatile boolean synced;

        private Term(long number, HeldLocks held, RegionTail tail) {
            this.number = number;
            this.tail = tail;
            this.held = held;
        }

        long number() {
            return number;
        }

        /// Locks that are gone when it ends.
        HeldLocks held() {
            return held;
        }

        RegionTail tail() {
            return tail;
        }

        PendingLocks pendingLocks() {
            return pendingLocks;
        }

        DecidedTable decided() {
            return decided;
        }

        /// Forgets the locks and decisions of keys that have left the region, and returns the decisions.
        DecidedLocks keepOnly(KeyRange range) {
            held.keepOnly(range);
            return decided.keepOnly(range);
        }

        boolean isSynced() {
            return synced;
        }

        void markSynced() {
            synced = true;
        }
    }

    @Nullable Term current() {
        return current;
    }

    boolean isCurrent(Term term) {
        return current == term;
    }

    Term begin(long number, HeldLocks held, RegionTail tail) {
        Term term = new Term(number, held, tail);
        current = term;
        return term;
    }

    void end() {
        current = null;
    }
}
