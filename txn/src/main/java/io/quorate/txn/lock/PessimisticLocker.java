package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Priority;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.BatchLimit;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.internal.ReferenceLocks.Shares;
import io.quorate.txn.internal.Transaction.LockedRow;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Takes pessimistic locks, and gives back those that a transaction does not need any more.
public final class PessimisticLocker {
    private static final long GIVE_BACK_NANOS = 1_000_000_000;

    /// A shorter request keeps its priority, even in a large transaction.
    private static final int BULK_KEYS_MIN = 128;

    private final RegionCalls calls;
    private final LockResolver resolver;
    private final DetectorNode detector;
    private final KeepAlive keepAlive;
    private final LockHolders holders;

    public PessimisticLocker(
            RegionCalls calls,
            LockResolver resolver,
            DetectorNode detector,
            KeepAlive keepAlive,
            LockHolders holders) {
        this.calls = calls;
        this.resolver = resolver;
        this.detector = detector;
        this.keepAlive = keepAlive;
        this.holders = holders;
    }

    /// What came of locking keys.
    ///
    /// @param rows one for each key, with its value as a [ValueBudget] keeps it; not all if `metNewer`
    /// @param metNewer whether a key was locked although it has a version after the request's timestamp
    public record Result(SortedMap<ByteSlice, LockedRow> rows, boolean metNewer) {}

    /// Locks keys, given in ascending order. What was locked before an error is thrown is in the table.
    public Result lock(LockTable table, List<ByteSlice> keys, LockRequest request) {
        try (LockWait wait =
                new LockWait(
                        calls.env(),
                        detector,
                        request.start(),
                        request.limits(),
                        !table.isEmpty() || keys.size() > 1,
                        false)) {
            LockAcquisition acquisition =
                    new LockAcquisition(
                            calls,
                            resolver,
                            keepAlive,
                            holders,
                            table,
                            request,
                            wait,
                            () -> releaseLeftovers(table, request.start()));
            return keys.size() >= BULK_KEYS_MIN && table.mark() >= BatchLimit.LARGE_KEYS
                    ? Priority.BULK.call(() -> acquisition.run(keys))
                    : acquisition.run(keys);
        }
    }

    /// Waits until no other transaction holds KEY SHARE from its own node on any of the keys, given in order. Returns the last commit
    /// of such a holder.
    ///
    /// @param stopSharing as in [LockRequest]
    /// @param yields as in [LockWait]
    public Timestamp awaitSharers(
            List<ByteSlice> keys,
            Function<List<ByteSlice>, Shares> stopSharing,
            Timestamp waiter,
            long timeoutMillis,
            boolean yields) {
        Timestamp lastCommit = Timestamp.ZERO;
        try (LockWait wait =
                new LockWait(
                        calls.env(),
                        detector,
                        waiter,
                        LockWait.Limits.total(timeoutMillis),
                        !yields,
                        yields)) {
            for (List<ByteSlice> batch : calls.batches(keys)) {
                Shares shares = stopSharing.apply(batch);
                while (shares.firstHeld() != null) {
                    wait.pauseFor(
                            Objects.requireNonNullElse(shares.firstHeld(), ByteSlice.EMPTY),
                            shares.holders());
                    shares = stopSharing.apply(batch);
                }
                lastCommit = Timestamp.max(lastCommit, shares.lastCommit());
            }
        }
        return lastCommit;
    }

    /// Releases the locks that only an earlier run of the statement took. A leaf that cannot tell them from its root's fails
    /// with LOCK_NOT_AVAILABLE, which leaves the statement to the root.
    public void releaseLeftovers(LockTable table, Timestamp start) {
        if (!table.hasSetAside()) {
            return;
        }
        if (table.leftovers().isEmpty()) {
            table.giveUpLeftovers();
            return;
        }
        if (!table.canRelease()) {
            throw Conflicts.leafCannotRelease();
        }
        giveBackUnheld(table, start);
        if (table.isEmpty() && !table.isPartial()) {
            keepAlive.forget(start);
        }
    }

    /// Gives back, or weakens to what is held, the locks that the transaction may have without holding them: it goes on,
    /// and does not know that it is in anybody's way. False if a region does not answer soon; they are then left to its end.
    public boolean giveBackUnheld(LockTable table, Timestamp start) {
        table.giveUpLeftovers();
        List<ByteSlice> removed = new ArrayList<>();
        Map<RowLock, List<ByteSlice>> weakened = new EnumMap<>(RowLock.class);
        for (ByteSlice key : table.perhaps()) {
            HeldLock held = table.get(key);
            (held == null ? removed : weakened.computeIfAbsent(held.mode(), _ -> new ArrayList<>()))
                    .add(key);
        }
        Cancellation.ignore(() -> {
            if (giveBack(removed, start, null)
                    && weakened.entrySet().stream()
                            .allMatch(each -> giveBack(each.getValue(), start, each.getKey()))) {
                table.clearPerhaps();
            }
            if (!removed.isEmpty() || !weakened.isEmpty()) {
                detector.released(start);
            }
        });
        return table.perhaps().isEmpty();
    }

    /// Tells the deadlock detector that a transaction has released KEY SHARE locks that its node had granted.
    public void reportUnshared(Timestamp start) {
        Cancellation.ignore(() -> detector.released(start));
    }

    /// Each batch has its own timeout, since a statement may have locked any number of rows and regions.
    private boolean giveBack(List<ByteSlice> keys, Timestamp start, @Nullable RowLock keep) {
        return calls.batches(keys).stream().allMatch(batch -> giveBackBatch(batch, start, keep));
    }

    private boolean giveBackBatch(List<ByteSlice> keys, Timestamp start, @Nullable RowLock keep) {
        return calls.deliver(
                        keys,
                        GIVE_BACK_NANOS,
                        (header, batch) ->
                                new RegionRequest.PessimisticRollback(
                                        header, batch, start, Timestamp.MAX, keep))
                instanceof RegionCalls.Delivery.Done;
    }
}
