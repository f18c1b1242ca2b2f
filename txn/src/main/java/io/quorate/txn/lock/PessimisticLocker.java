package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Answer;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.call.Backoff;
import io.quorate.txn.call.Fanout;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.call.ValueBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes pessimistic locks, region by region.
///
/// The primary's region is first and alone: its lock stands for the transaction, and other locks
/// without it would be taken for those of a dead one. Then all regions are asked at once, without
/// waiting; those where somebody else holds a key are waited for one after the other, in slices, since
/// a transaction waits for one other at a time.
public final class PessimisticLocker {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// A request that was not answered is sent again that often: it is harmless to repeat.
    private static final int UNANSWERED_MAX = 2;

    private static final long GIVE_BACK_NANOS = 1_000 * NANOS_PER_MILLI;

    private final RegionCalls calls;
    private final LockResolver resolver;
    private final DetectorNode detector;

    public PessimisticLocker(RegionCalls calls, LockResolver resolver, DetectorNode detector) {
        this.calls = calls;
        this.resolver = resolver;
        this.detector = detector;
    }

    /// Locks keys, given in ascending order. Returns a row for
    /// each, with its value as a [ValueBudget] keeps it. What was locked before an error is thrown is in the table; a key without a value of which
    /// the newest was asked for is not locked.
    public SortedMap<ByteSlice, LockedRow> lock(
            LockTable table, List<ByteSlice> keys, LockRequest request) {
        Check.that(
                !request.newest() || keys.size() == 1,
                "the newest version is asked for one key at a time, else the primary may be absent");
        try (LockWait wait =
                new LockWait(
                        calls.env(),
                        detector,
                        request.waiter(),
                        request.timeoutMillis(),
                        !table.isEmpty() || keys.size() > 1)) {
            Locking locking = new Locking(table, request, wait);
            locking.enqueue(keys);
            while (!locking.open.isEmpty()) {
                locking.round();
            }
            return locking.rows;
        }
    }

    /// Gives back, or weakens to what is held, the locks that the transaction may have without holding them: it goes on,
    /// and does not know that it is in anybody's way. False if no region answers soon; they are then left to its end.
    public boolean giveBackUnheld(LockTable table, Timestamp start) {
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
        });
        return table.perhaps().isEmpty();
    }

    private boolean giveBack(List<ByteSlice> keys, Timestamp start, @Nullable RowLock keep) {
        return calls.deliver(
                        keys,
                        GIVE_BACK_NANOS,
                        (header, batch) ->
                                new RegionRequest.PessimisticRollback(
                                        header, batch, start, Timestamp.MAX, keep))
                instanceof RegionCalls.Delivery.Done;
    }

    /// Keys of one region, to be locked with one request that waits up to `waitMillis`.
    private record Part(List<ByteSlice> keys, long waitMillis, int unanswered) {}

    private final class Locking {
        final LockTable table;
        final LockRequest request;
        final LockWait wait;
        final Deque<Part> open = new ArrayDeque<>();
        final SortedMap<ByteSlice, LockedRow> rows = new TreeMap<>();
        final ValueBudget budget = ValueBudget.ofLocks();

        /// Keys that an unanswered request may have locked at a newer version. A plain request would find that lock
        /// and not tell.
        final Set<ByteSlice> maybeAhead = new HashSet<>();

        /// Keys without a row. A request for their newest version would neither wait nor lock.
        final Set<ByteSlice> absent = new HashSet<>();

        final Backoff backoff =
                new Backoff(calls.env(), 2 * NANOS_PER_MILLI, 200 * NANOS_PER_MILLI);

        Locking(LockTable table, LockRequest request, LockWait wait) {
            this.table = table;
            this.request = request;
            this.wait = wait;
        }

        /// Every lock stores the primary key, so that counts towards a batch. While there is none, any key may
        /// become it.
        void enqueue(List<ByteSlice> keys) {
            ByteSlice primary = table.primary();
            int primaryBytes =
                    primary != null
                            ? primary.length()
                            : keys.stream().mapToInt(ByteSlice::length).max().orElse(0);
            calls.batches(keys, key -> key, key -> key.length() + primaryBytes)
                    .forEach(batch -> open.add(new Part(batch, 0, 0)));
        }

        void round() {
            List<Part> parts = new ArrayList<>();
            boolean alone =
                    table.primary() == null
                            || open.stream().anyMatch(part -> part.waitMillis() > 0);
            do {
                parts.add(open.removeFirst());
            } while (!alone && !open.isEmpty());
            List<Supplier<SendResult>> requests = new ArrayList<>();
            parts.forEach(part -> requests.add(() -> withinBudget(ask(part))));
            List<SendResult> results = Fanout.all(calls.env(), "lock", requests);
            // What was locked is noted before any failure is thrown.
            for (int i = 0; i < parts.size(); i++) {
                note(parts.get(i), results.get(i));
            }
            for (int i = 0; i < parts.size(); i++) {
                handle(parts.get(i), results.get(i));
            }
        }

        private SendResult withinBudget(SendResult result) {
            return result instanceof SendResult.Answered(RegionReply.Locked locked)
                            && locked.error() == null
                    ? new SendResult.Answered(
                            new RegionReply.Locked(
                                    null, budget.keepAll(locked.values()), locked.forUpdate()))
                    : result;
        }

        private ByteSlice primaryFor(Part part) {
            ByteSlice primary = table.primary();
            return primary == null ? part.keys().getFirst() : primary;
        }

        /// Whether a key that was waited for is locked even if its holder changed it. The statement runs again then, and
        /// would otherwise go to the end of the line each time. PostgreSQL keeps such a lock too.
        private boolean keepsTurn(Part part) {
            return (part.waitMillis() > 0 || maybeAhead.contains(part.keys().getFirst()))
                    && part.keys().size() == 1
                    && !absent.contains(part.keys().getFirst())
                    && request.rerunHelps()
                    && !request.newest()
                    && request.upgraded() == null
                    && request.duplicate() == null;
        }

        private SendResult ask(Part part) {
            ByteSlice primary = primaryFor(part);
            return calls.send(
                    part.keys().getFirst(),
                    RegionCalls.TIMEOUT_NANOS + part.waitMillis() * NANOS_PER_MILLI,
                    header ->
                            new RegionRequest.PessimisticLock(
                                    header,
                                    part.keys(),
                                    primary,
                                    request.start(),
                                    request.forUpdate(),
                                    request.ttlMillis().getAsLong(),
                                    part.waitMillis(),
                                    request.duplicate() != null,
                                    request.newest() || keepsTurn(part),
                                    true,
                                    request.mode(),
                                    request.upgraded()));
        }

        private void note(Part part, SendResult result) {
            if (result instanceof SendResult.Unknown) {
                table.addPerhaps(part.keys());
                if (keepsTurn(part)) {
                    maybeAhead.addAll(part.keys());
                }
            }
            if (result instanceof SendResult.Answered(Answer answer)) {
                RegionReply.Locked locked = RegionCalls.as(RegionReply.Locked.class, answer);
                if (locked.error() == null) {
                    int count = locked.values().size();
                    Check.that(
                            count > 0 && count <= part.keys().size(),
                            "a reply has the values of the first keys");
                    if (keepsTurn(part) && locked.values().getFirst() == null) {
                        // A key without a row was not locked.
                        absent.add(part.keys().getFirst());
                        open.addFirst(new Part(part.keys(), 0, part.unanswered()));
                        return;
                    }
                    if (!request.newest() || locked.values().getFirst() != null) {
                        table.add(
                                part.keys().subList(0, count),
                                primaryFor(part),
                                new HeldLock(request.mode(), locked.forUpdate()));
                    }
                    for (int i = 0; i < count; i++) {
                        rows.put(part.keys().get(i), new LockedRow(false, locked.values().get(i)));
                    }
                    if (count < part.keys().size()) {
                        open.addFirst(
                                new Part(part.keys().subList(count, part.keys().size()), 0, 0));
                    }
                }
            }
        }

        private void handle(Part part, SendResult result) {
            switch (result) {
                case SendResult.Answered(Answer answer) -> {
                    KeyError error = answer.error();
                    if (error != null) {
                        refused(part, error);
                    } else if (keepsTurn(part)
                            && isChanged(RegionCalls.as(RegionReply.Locked.class, answer))) {
                        throw Conflicts.newerRow(true);
                    }
                }
                case SendResult.Regroup() -> {
                    backoff.pause();
                    enqueue(part.keys());
                }
                case SendResult.Unavailable(String why) ->
                        throw RegionCalls.unavailable(part.keys().getFirst(), why);
                case SendResult.Unknown(String why) -> {
                    if (part.unanswered() >= UNANSWERED_MAX) {
                        throw RegionCalls.unavailable(part.keys().getFirst(), why);
                    }
                    backoff.pause();
                    open.addFirst(new Part(part.keys(), 0, part.unanswered() + 1));
                }
            }
        }

        private boolean isChanged(RegionReply.Locked locked) {
            return locked.forUpdate().isAfter(request.forUpdate());
        }

        private void refused(Part part, KeyError error) {
            switch (error) {
                case KeyError.Locked(LockInfo lock) -> blocked(part, lock);
                case KeyError.WaitTimeout(LockInfo lock) -> blocked(part, lock);
                case KeyError.WriteConflict(ByteSlice key, _, _) -> {
                    if (request.waitPolicy() != WaitPolicy.SKIP_LOCKED || !request.rerunHelps()) {
                        throw Conflicts.newerRow(request.rerunHelps());
                    }
                    // Its writer held it during this statement. Restarting instead
                    // would let busy queue workers starve each other.
                    skip(part, key);
                }
                case KeyError.AlreadyExists(ByteSlice key) ->
                        throw Check.present(request.duplicate(), "only an insert finds what exists")
                                .apply(key);
                case KeyError.RolledBack _ ->
                        throw Conflicts.rolledBack("it was silent for too long", false);
                case KeyError.TooOld _ -> throw Conflicts.rolledBack("it is too old", false);
                case KeyError.PessimisticLockNotFound _ -> throw Conflicts.lostLock();
                case KeyError.Committed _ -> throw impossible(error);
                case KeyError.CommitTooEarly _ -> throw impossible(error);
                case KeyError.CommitTooLate _ -> throw impossible(error);
                case KeyError.LockNotFound _ -> throw impossible(error);
            }
        }

        private void blocked(Part part, LockInfo lock) {
            Check.that(!lock.start().equals(request.start()), "nobody waits for his own lock");
            if (mayBeOver(lock)
                    && resolver.settleForWrite(lock, part.keys()) instanceof Settlement.Cleared) {
                open.addFirst(new Part(part.keys(), 0, part.unanswered()));
                return;
            }
            switch (request.waitPolicy()) {
                case NOWAIT -> throw LockWait.notAvailable(lock, "NOWAIT was asked for");
                case SKIP_LOCKED -> skip(part, lock.key());
                case WAIT ->
                        open.addFirst(
                                new Part(
                                        part.keys(),
                                        wait.nextSliceMillis(lock),
                                        part.unanswered()));
            }
        }

        /// Whether it is worth asking if the lock's transaction has ended.
        private boolean mayBeOver(LockInfo lock) {
            long ageMillis = request.ttlMillis().getAsLong() - KeepAlive.FIRST_TTL_MILLIS;
            long nowMillis = request.start().millis() + ageMillis;
            return resolver.isLeftOver(lock)
                    || switch (request.waitPolicy()) {
                        case WAIT -> wait.suspects(lock, nowMillis);
                        case SKIP_LOCKED ->
                                lock.kind() != LockKind.PESSIMISTIC
                                        || LockWait.isExpired(lock, nowMillis);
                        case NOWAIT -> true;
                    };
        }

        private void skip(Part part, ByteSlice key) {
            rows.put(key, new LockedRow(true, null));
            List<ByteSlice> rest = new ArrayList<>(part.keys());
            boolean removed = rest.remove(key);
            Check.that(removed, "a region names one of the keys it was asked to lock");
            if (!rest.isEmpty()) {
                open.addFirst(new Part(rest, 0, part.unanswered()));
            }
        }

        private Error impossible(@Nullable KeyError error) {
            return Check.unreachable("a request for locks is never answered by " + error);
        }
    }
}
