package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Parallel;
import io.quorate.common.env.Trace;
import io.quorate.common.internal.Backoff;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Answer;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.call.Fanout;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.internal.AgeLimit;
import io.quorate.txn.internal.ReferenceLocks.Shares;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.lock.LockRequest.OnNewer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes the locks of one [LockRequest], region by region.
///
/// The primary's region is first and alone: its lock stands for the transaction, and other locks without it would be
/// taken for those of a dead one. Then all regions are asked at once, without waiting for an open transaction.
///
/// Only a request that is [in order][LockRequest#inOrder] waits, in slices. It asks one region at a time, and waits for one
/// key at a time, since a region grants all keys of a request or none.
///
/// A key that has changed since the snapshot is locked anyway, if the statement can run again. That run then finds it
/// unchanged, so busy writers cannot starve a statement. The [leftovers][LockTable#setAside] of an earlier run are released
/// before a wait, which they could turn into a deadlock, and before the transaction takes another primary than they name.
final class LockAcquisition {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// A request that was not answered is sent again that often: it is harmless to repeat.
    private static final int UNANSWERED_MAX = 2;

    /// How long a request that is not in order waits for a commit. The deadlock detector is not told.
    private static final long COMMIT_WAIT_MILLIS = 20;

    private final RegionCalls calls;
    private final LockResolver resolver;
    private final KeepAlive keepAlive;
    private final LockHolders holders;
    private final LockTable table;
    private final LockRequest request;
    private final LockWait wait;
    private final Runnable releaseLeftovers;
    private final Deque<Part> open = new ArrayDeque<>(1);
    private final SortedMap<ByteSlice, LockedRow> rows = new TreeMap<>();
    private final ValueBudget budget = ValueBudget.ofLocks();

    private boolean metNewer;

    /// Null before the first pause.
    private @Nullable Backoff backoff;

    /// For NOWAIT: drawn when the request first finds that a holder has ended, and null before. A
    /// transaction that began later has held its lock during the request, whatever its status is now.
    /// On a hot row every holder may have committed by the time that its status is known.
    private @Nullable Timestamp firstClearedAt;

    /// Which version of its keys a part locks.
    private enum Aim {
        /// That at the part's timestamp; a newer one is refused.
        SEEN,
        /// The newest. The region neither locks nor waits for a key without a row.
        NEWEST,
        /// As SEEN, for keys that NEWEST found without a row.
        ABSENT
    }

    /// Keys of one region, to be locked with one request that waits up to `waitMillis`.
    private record Part(
            List<ByteSlice> keys, Aim aim, Timestamp forUpdate, long waitMillis, int unanswered) {
        Part of(List<ByteSlice> some) {
            return new Part(some, aim, forUpdate, 0, unanswered);
        }

        Part of(int from, int to) {
            return of(keys.subList(from, to));
        }

        Part with(Aim newAim, long newWaitMillis) {
            return new Part(keys, newAim, forUpdate, newWaitMillis, unanswered);
        }
    }

    LockAcquisition(
            RegionCalls calls,
            LockResolver resolver,
            KeepAlive keepAlive,
            LockHolders holders,
            LockTable table,
            LockRequest request,
            LockWait wait,
            Runnable releaseLeftovers) {
        this.releaseLeftovers = releaseLeftovers;
        this.calls = calls;
        this.resolver = resolver;
        this.keepAlive = keepAlive;
        this.holders = holders;
        this.table = table;
        this.request = request;
        this.wait = wait;
    }

    PessimisticLocker.Result run(List<ByteSlice> keys) {
        Aim aim = request.onNewer() == OnNewer.READ ? Aim.NEWEST : Aim.SEEN;
        Part all = new Part(keys, aim, request.forUpdate(), 0, 0);
        if (waitsAtOnce(all)) {
            open.add(all.with(aim, wait.firstSliceMillis()));
        } else {
            enqueue(all);
        }
        while (!open.isEmpty()) {
            round();
        }
        return new PessimisticLocker.Result(rows, metNewer);
    }

    /// Whether the first request waits at the leader, because a refusal would only have it sent again. An insert first asks
    /// whether the holder has changed the row.
    private boolean waitsAtOnce(Part part) {
        return part.keys().size() == 1
                && request.inOrder()
                && request.waitPolicy() == WaitPolicy.WAIT
                && !request.refusesRows()
                && aimOfWait(part) == part.aim()
                && !table.hasSetAside()
                && !resolver.expectsLeftOvers();
    }

    /// A request that the holder's commit refused would go to the end of the line each time, so a waiter asks for the newest
    /// version if it may.
    private Aim aimOfWait(Part part) {
        return part.aim() == Aim.SEEN && request.onNewer() != OnNewer.FAIL && !request.refusesRows()
                ? Aim.NEWEST
                : part.aim();
    }

    /// Every lock stores the primary key, so that counts towards a batch. While there is none, any key may become it.
    private void enqueue(Part part) {
        if (open.isEmpty() && part.keys().size() == 1) {
            open.add(part.of(part.keys()));
            return;
        }
        ByteSlice primary = table.primary();
        int primaryBytes =
                primary != null
                        ? primary.length()
                        : part.keys().stream().mapToInt(ByteSlice::length).max().orElse(0);
        List<List<ByteSlice>> batches =
                calls.batches(part.keys(), key -> key, key -> key.length() + primaryBytes);
        if (request.inOrder()) {
            batches.reversed().forEach(batch -> open.addFirst(part.of(batch)));
        } else {
            batches.forEach(batch -> open.add(part.of(batch)));
        }
    }

    private void retry(Part part) {
        if (!part.keys().isEmpty()) {
            open.addFirst(part);
        }
    }

    private void round() {
        List<Part> parts = nextParts();
        if (request.mode() == RowLock.UPDATE) {
            parts = passSharers(parts);
            if (parts.isEmpty()) {
                return;
            }
        }
        if (parts.size() == 1) {
            Part only = parts.getFirst();
            if ((request.inOrder() && only.waitMillis() > 0)
                    || (!isProbe() && table.wouldReplacePrimary(only.keys().getFirst()))) {
                releaseLeftovers.run();
            }
            SendResult result = withinBudget(ask(only));
            note(only, result);
            handle(only, result);
            return;
        }
        List<Supplier<SendResult>> requests = new ArrayList<>();
        parts.forEach(part -> requests.add(() -> withinBudget(ask(part))));
        List<SendResult> results = Parallel.all(calls.env(), "lock", widthOf(parts), requests);
        // What was locked is noted before any failure is thrown.
        for (int i = 0; i < parts.size(); i++) {
            note(parts.get(i), results.get(i));
        }
        for (int i = 0; i < parts.size(); i++) {
            handle(parts.get(i), results.get(i));
        }
    }

    private List<Part> passSharers(List<Part> parts) {
        List<Part> passed = new ArrayList<>(parts.size());
        for (Part part : parts) {
            Part next = passSharers(part);
            if (next != null) {
                passed.add(next);
            }
        }
        return passed;
    }

    /// Applies the KEY SHARE locks that nodes have granted on reference tables, as a region applies its own. This comes first, because
    /// their holders may still lock the row in its region.
    ///
    /// @return what to ask of the region; null if the part is back in the queue
    private @Nullable Part passSharers(Part part) {
        Shares shares = request.stopSharing().apply(part.keys());
        ByteSlice held = shares.firstHeld();
        if (held != null) {
            blockedBySharers(part, held, shares.holders());
            return null;
        }
        if (!shares.lastCommit().isAfter(part.forUpdate())) {
            return part;
        }
        if (request.onNewer() == OnNewer.FAIL) {
            throw Conflicts.newerRow(false);
        }
        retry(new Part(part.keys(), Aim.NEWEST, shares.lastCommit(), 0, part.unanswered()));
        return null;
    }

    private void blockedBySharers(Part part, ByteSlice key, List<Timestamp> sharers) {
        switch (request.waitPolicy()) {
            case NOWAIT -> throw LockWait.notAvailable(sharers.getFirst(), "NOWAIT was asked for");
            case SKIP_LOCKED -> skip(part, key);
            case WAIT -> {
                if (!request.inOrder()) {
                    throw LockWait.notAvailable(sharers.getFirst(), "it is not the next in order");
                }
                table.checkWait();
                int position = part.keys().indexOf(key);
                if (position == 0) {
                    releaseLeftovers.run();
                    wait.pauseFor(key, sharers);
                }
                retry(part.of(position, part.keys().size()));
                retry(part.of(0, position));
            }
        }
    }

    /// Returns how many parts to send at once. A large part has one key, or a long primary key.
    private int widthOf(List<Part> parts) {
        long bytesMax = 0;
        for (Part part : parts) {
            long keyBytes = part.keys().getFirst().length();
            bytesMax = Math.max(bytesMax, keyBytes + primaryFor(part).length());
        }
        return Fanout.widthFor(bytesMax);
    }

    private List<Part> nextParts() {
        if (open.size() > 1
                && (table.primary() != null || isProbe())
                && !request.inOrder()
                && open.stream().noneMatch(part -> part.waitMillis() > 0)) {
            List<Part> all = List.copyOf(open);
            open.clear();
            return all;
        }
        Part first = open.removeFirst();
        if (table.primary() != null || first.aim() != Aim.NEWEST || first.keys().size() == 1) {
            return List.of(first);
        }
        // The key that the others would name as their primary may turn out to have no row.
        retry(first.of(1, first.keys().size()));
        return List.of(first.of(0, 1));
    }

    private boolean isProbe() {
        return request.onNewer() == OnNewer.PROBE;
    }

    private ByteSlice primaryFor(Part part) {
        ByteSlice primary = table.primary();
        return primary == null ? part.keys().getFirst() : primary;
    }

    private SendResult ask(Part part) {
        boolean skipsLocked = request.waitPolicy() == WaitPolicy.SKIP_LOCKED;
        boolean renewsWait = request.inOrder() && wait.mayBeRenewed();
        boolean acceptsPending = request.acceptsPending(part.keys().size());
        return calls.call(
                part.keys().getFirst(),
                RegionCalls.TIMEOUT_NANOS + part.waitMillis() * NANOS_PER_MILLI,
                header ->
                        RegionCall.lock(
                                requestOf(part, header), skipsLocked, renewsWait, acceptsPending));
    }

    private RegionRequest.PessimisticLock requestOf(Part part, RegionHeader header) {
        return new RegionRequest.PessimisticLock(
                header,
                part.keys(),
                primaryFor(part),
                request.start(),
                part.forUpdate(),
                // The lock may be granted at the end of the wait.
                KeepAlive.firstTtlMillis(calls.env(), request.age()) + part.waitMillis(),
                part.waitMillis(),
                request.refusesRows(),
                part.aim() == Aim.NEWEST,
                true,
                request.mode(),
                request.upgraded());
    }

    private SendResult withinBudget(SendResult result) {
        return result instanceof SendResult.Answered(RegionReply.Locked locked)
                        && locked.error() == null
                ? new SendResult.Answered(
                        new RegionReply.Locked(
                                null,
                                budget.keepAll(locked.values()),
                                locked.forUpdate(),
                                locked.dependencies()))
                : result;
    }

    private void note(Part part, SendResult result) {
        if (result instanceof SendResult.Unknown && !isProbe()) {
            table.addPerhaps(part.keys());
        } else if (result instanceof SendResult.Answered(Answer answer) && answer.error() == null) {
            granted(part, RegionCalls.as(RegionReply.Locked.class, answer));
        }
    }

    private void granted(Part part, RegionReply.Locked reply) {
        int count = reply.values().size();
        Check.that(
                count > 0 && count <= part.keys().size(),
                "a reply has the values of the first keys");
        Trace.current().addKeysRead(count);
        List<Dependency> pending = reply.dependencies();
        if (pending != null) {
            request.dependencies().addAll(pending);
        }
        List<ByteSlice> locked = new ArrayList<>(count);
        List<ByteSlice> absent = new ArrayList<>(0);
        for (int i = 0; i < count; i++) {
            ByteSlice key = part.keys().get(i);
            ByteSlice value = reply.values().get(i);
            rows.put(key, new LockedRow(false, value));
            (value == null && part.aim() == Aim.NEWEST ? absent : locked).add(key);
        }
        if (!locked.isEmpty()) {
            ByteSlice primary = primaryFor(part);
            table.add(locked, primary, new HeldLock(request.mode(), reply.forUpdate()));
            // At once, because the wait for a later key may outlast the first time to live.
            if (!table.isPartial()) {
                keepAlive.watch(request.age(), primary);
            }
        }
        if (count < part.keys().size()) {
            retry(part.of(count, part.keys().size()));
        }
        if (request.onNewer() == OnNewer.READ) {
            return;
        }
        boolean isNewer = reply.forUpdate().isAfter(request.forUpdate());
        metNewer |= isNewer;
        if (!isNewer || request.onNewer() == OnNewer.LOCK_ALL || request.duplicate() != null) {
            retry(new Part(absent, Aim.ABSENT, reply.forUpdate(), 0, part.unanswered()));
        } else if (table.primary() == null && request.onNewer() == OnNewer.LOCK_ROWS) {
            // Looking for a primary among deleted rows would take a request for each.
            open.clear();
        }
    }

    private void handle(Part part, SendResult result) {
        switch (result) {
            case SendResult.Answered(Answer answer) -> {
                KeyError error = answer.error();
                if (error != null) {
                    refused(part, error);
                }
            }
            case SendResult.Regroup() -> {
                pause();
                enqueue(part);
            }
            case SendResult.Unavailable(String why) ->
                    throw RegionCalls.unavailable(part.keys().getFirst(), why);
            case SendResult.Unknown(String why) -> {
                if (part.unanswered() >= UNANSWERED_MAX) {
                    throw RegionCalls.unavailable(part.keys().getFirst(), why);
                }
                pause();
                // With the same aim: a lock that was taken at a newer version would not be refused.
                retry(
                        new Part(
                                part.keys(),
                                part.aim(),
                                part.forUpdate(),
                                0,
                                part.unanswered() + 1));
            }
        }
    }

    private void pause() {
        if (backoff == null) {
            backoff = new Backoff(calls.env(), 2 * NANOS_PER_MILLI, 200 * NANOS_PER_MILLI);
        }
        backoff.pause();
    }

    private void refused(Part part, KeyError error) {
        switch (error) {
            case KeyError.Locked(LockInfo lock) -> blocked(part, lock);
            case KeyError.WaitTimeout(LockInfo lock) -> {
                wait.noteSlice(part.waitMillis());
                blocked(part, lock);
            }
            case KeyError.WriteConflict(ByteSlice key, _, _) -> {
                if (request.onNewer() == OnNewer.FAIL) {
                    throw Conflicts.newerRow(false);
                }
                if (isProbe()) {
                    metNewer = true;
                    open.clear();
                } else if (request.onNewer() == OnNewer.SKIP) {
                    skip(part, key);
                } else {
                    retry(part.with(Aim.NEWEST, 0));
                }
            }
            case KeyError.AlreadyExists(ByteSlice key) -> refuseDuplicate(key);
            case KeyError.RolledBack _ ->
                    throw Conflicts.rolledBack("it was silent for too long", false);
            case KeyError.TooOld _ -> throw Conflicts.rolledBack(AgeLimit.COLLECTED, false);
            case KeyError.PessimisticLockNotFound _ -> throw Conflicts.lostLock();
            case KeyError.Committed _ when table.isBorrowed() ->
                    throw Conflicts.rolledBack("it has ended without this statement", false);
            case KeyError.Committed _,
                    KeyError.CommitTooEarly _,
                    KeyError.CommitTooLate _,
                    KeyError.LockNotFound _ ->
                    throw Check.unreachable("a request for locks is never answered by " + error);
        }
    }

    private void refuseDuplicate(ByteSlice key) {
        if (!isProbe()) {
            throw Check.present(request.duplicate(), "only an insert finds what exists").apply(key);
        }
    }

    private void blocked(Part part, LockInfo lock) {
        Check.that(!lock.start().equals(request.start()), "no transaction waits for its own lock");
        if (request.refusesRows() && holders.isOnlyLocked(lock)) {
            refuseDuplicate(lock.key());
            skip(part, lock.key());
            return;
        }
        if (mayBeOver(lock)
                && resolver.resolveForWrite(lock, part.keys()) instanceof Resolution.Cleared) {
            resolver.noteCleared(lock);
            if (request.waitPolicy() == WaitPolicy.NOWAIT && firstClearedAt == null) {
                firstClearedAt = request.age().oracle().next();
            }
            retry(part.of(part.keys()));
            return;
        }
        switch (request.waitPolicy()) {
            case NOWAIT -> throw LockWait.notAvailable(lock, "NOWAIT was asked for");
            case SKIP_LOCKED -> skip(part, lock.key());
            case WAIT -> await(part, lock);
        }
    }

    private void await(Part part, LockInfo lock) {
        if (!request.inOrder()) {
            if (lock.kind() == LockKind.PESSIMISTIC || part.waitMillis() > 0) {
                throw LockWait.notAvailable(lock, "it is not the next in order");
            }
            retry(part.with(part.aim(), COMMIT_WAIT_MILLIS));
            return;
        }
        table.checkWait();
        long waitMillis =
                table.hasSetAside() ? wait.unreportedSliceMillis(lock) : wait.nextSliceMillis(lock);
        int from = part.keys().indexOf(lock.key());
        int to = from + 1;
        retry(part.of(to, part.keys().size()));
        retry(part.of(from, to).with(aimOfWait(part), waitMillis));
        retry(part.of(0, from));
    }

    /// Whether it is worth asking if the lock's transaction has ended.
    private boolean mayBeOver(LockInfo lock) {
        long nowMillis = request.start().millis() + request.age().millis();
        return resolver.isLeftOver(lock)
                || switch (request.waitPolicy()) {
                    case WAIT -> wait.suspects(lock, nowMillis);
                    case SKIP_LOCKED ->
                            lock.kind() != LockKind.PESSIMISTIC
                                    || LockWait.isExpired(lock, nowMillis);
                    case NOWAIT -> firstClearedAt == null || lock.start().isBefore(firstClearedAt);
                };
    }

    private void skip(Part part, ByteSlice key) {
        rows.put(key, new LockedRow(true, null));
        List<ByteSlice> rest = new ArrayList<>(part.keys());
        boolean removed = rest.remove(key);
        Check.that(removed, "a region names one of the keys it was asked to lock");
        retry(part.of(rest));
    }
}
