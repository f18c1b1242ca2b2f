package io.quorate.txn.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// The cluster's deadlock detector, for waits other than those for row locks. Transactions report their own.
public interface WaitGraph {
    /// Tells how to find the session of a transaction that waits for a row lock. Called on the waiting thread.
    void identifyWaiters(Function<Timestamp, Waiter> waiterOf);

    /// Names a listener for this node's victims of deadlocks, except for commits that give way by design. Called on the waiting thread.
    void reportVictims(Consumer<Waiter> listener);

    /// Replaces what `waiter` waits for. It is forgotten unless repeated within `ttlMillis`.
    Verdict waits(Waiter waiter, List<Blocker> blockers, long ttlMillis);

    void waitsNoMore(Waiter waiter);

    /// The waits for row locks on this node that have lasted some milliseconds.
    List<RowWait> rowWaits();

    /// A session with the transactions that cannot end while it waits, or a transaction without a session.
    ///
    /// @param session its process id, or [#NO_SESSION]
    /// @param transactions their start timestamps; the first is the waiter's age
    record Waiter(@Fixed int session, List<Timestamp> transactions) {
        public static final int NO_SESSION = 0;

        public static Waiter of(Timestamp transaction) {
            return new Waiter(NO_SESSION, List.of(transaction));
        }
    }

    /// Whom a waiter waits for.
    sealed interface Blocker {
        /// A transaction that holds a row lock.
        @Tag(1)
        record RowHolder(Timestamp transaction) implements Blocker {}

        /// A session that holds a table lock or an advisory lock.
        @Tag(2)
        record Holder(@Fixed int session) implements Blocker {}

        /// A session that only stands ahead in the queue for such a lock.
        @Tag(3)
        record Queued(@Fixed int session) implements Blocker {}
    }

    sealed interface Verdict {
        @Tag(1)
        record KeepWaiting() implements Verdict {}

        /// The waiter is in a cycle only because of its place in a queue, and should pass those ahead.
        @Tag(3)
        record Overtake() implements Verdict {}

        /// The waiter has to give up.
        ///
        /// @param cycle begins with the waiter; each waits for the next
        record Deadlock(List<Waiter> cycle) implements Verdict {}
    }

    record RowWait(Waiter waiter, ByteSlice key, List<Timestamp> holders) {}
}
