package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Answer;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.TxnStatus;
import io.quorate.region.internal.OverdueNotices;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.call.RegionCalls.Delivery;
import io.quorate.txn.internal.TransactionManager;
import io.quorate.txn.lock.DecidedCache.Decision;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves locks of other transactions by asking their primaries: any transaction that meets a lock can do so
/// alone, so a coordinator that dies at any point leaves nothing behind for good.
///
/// A resolver may push a transaction past a read, expire it by the oracle's time, or carry out what its
/// primary says. It never guesses.
public final class LockResolver {
    /// How long others wait for a transaction that validates its reads before they push it or give up.
    public static final long VALIDATION_GRACE_NANOS = 50_000_000L;

    private static final Logger log = LoggerFactory.getLogger(LockResolver.class);
    private static final long TIMEOUT_NANOS = RegionCalls.TIMEOUT_NANOS;

    /// For so long after a commit its coordinator is assumed to be resolving the locks itself.
    private static final long COORDINATOR_MILLIS = 10_000;

    /// Locks of an ended transaction that a statement resolves at once.
    private static final int RESOLVED_MAX = 2_048;

    /// For so long after a left-over lock, more are expected.
    private static final long LEFT_OVERS_NANOS = 1_000_000_000L;

    private final RegionCalls calls;
    private final TimestampOracle oracle;
    private final LockQueues queues = new LockQueues(this::resolvePredecessor);
    private final AsyncRecovery recovery;
    private final DecidedCache decided = new DecidedCache();
    private final StatusInquiries inquiries = new StatusInquiries(decided, this::askNow);
    private final OverdueNotices overdue = new OverdueNotices();
    private final LongAdder resolvedCounter;
    private final ReentrantLock lock = new ReentrantLock();

    /// The transactions whose locks are being resolved behind readers that did not wait. Guarded by `lock`.
    private final Set<Timestamp> resolvingBehind = new HashSet<>();

    private volatile long leftOversUntilNanos;

    public LockResolver(RegionCalls calls, TimestampOracle oracle) {
        this.calls = calls;
        this.oracle = oracle;
        this.leftOversUntilNanos = calls.env().clock().nanos();
        this.recovery = new AsyncRecovery(calls, queues);
        this.resolvedCounter = calls.env().metrics().counter("quorate_txn_settled_locks_total");
    }

    /// Tells of an async commit of this node, whose locks are still there: nobody here need ask about them.
    public void committed(Timestamp start, Timestamp commit) {
        decided.put(start, new Decision.Committed(commit));
    }

    /// Whether the lock's transaction validates its reads and is not known to have ended.
    public boolean isValidating(LockInfo met) {
        return met.protocol() == CommitProtocol.VALIDATED && decided.get(met.start()) == null;
    }

    /// Whether the lock's transaction is known to have ended, and a writer should not wait for its coordinator: it may have
    /// left very many locks, or its notice is overdue.
    public boolean isLeftOver(LockInfo met) {
        Decision known = decided.get(met.start());
        return known != null && (mayBeOneOfMany(met, known) || overdue.contains(met.start()));
    }

    /// An async commit has few locks. A row lock of a committed transaction was most likely seen just before its prewrite.
    private static boolean mayBeOneOfMany(LockInfo met, @Nullable Decision known) {
        return met.protocol() != CommitProtocol.ASYNC
                && !(met.kind() == LockKind.PESSIMISTIC && known instanceof Decision.Committed);
    }

    /// Records that a lock request had to resolve a lock.
    void noteCleared(LockInfo met) {
        if (mayBeOneOfMany(met, decided.get(met.start()))) {
            leftOversUntilNanos = calls.env().clock().nanos() + LEFT_OVERS_NANOS;
        }
    }

    /// Whether a request should learn who holds its row before it waits, because it would wait in vain for a left-over lock.
    boolean expectsLeftOvers() {
        return calls.env().clock().nanos() - leftOversUntilNanos < 0;
    }

    /// What became of a transaction; decides it where that is possible. Throws if that cannot be learned.
    ///
    /// @param isRunning whether its coordinator still runs it. Then nothing is changed
    public TransactionManager.Outcome outcome(
            ByteSlice primary, Timestamp start, BooleanSupplier isRunning) {
        // As of its start no lock has expired.
        StatusAnswer asked =
                askPrimary(new Question(primary, start, Timestamp.ZERO, start, false, false));
        if (asked instanceof StatusAnswer.Live && !isRunning.getAsBoolean()) {
            asked =
                    askPrimary(
                            new Question(
                                    primary, start, Timestamp.ZERO, oracle.next(), true, false));
        }
        return outcomeOf(primary, asked);
    }

    /// Decides a transaction as if its locks had expired, which is safe at any time. For the node on whose behalf it runs.
    public TransactionManager.Outcome forceOutcome(ByteSlice primary, Timestamp start) {
        return outcomeOf(primary, askAsIfExpired(primary, start));
    }

    /// Rolls back an async commit for its coordinator if a key is not prewritten, and commits it
    /// otherwise. The result is that of a rollback of its primary.
    public Delivery rollBackIfIncomplete(ByteSlice primary, Timestamp start) {
        return switch (askAsIfExpired(primary, start)) {
            case StatusAnswer.Decided(Decision.Committed(Timestamp commit)) ->
                    new Delivery.Refused(new KeyError.Committed(commit));
            case StatusAnswer.Decided(Decision.RolledBack()) -> new Delivery.Done();
            case StatusAnswer.Forgotten() -> new Delivery.Refused(new KeyError.TooOld(start));
            case StatusAnswer.Unreachable(String why) -> new Delivery.Unanswered(why);
            case StatusAnswer.Live _, StatusAnswer.PessimisticLockGone _ ->
                    new Delivery.Unanswered("it is not decided yet");
        };
    }

    private StatusAnswer askAsIfExpired(ByteSlice primary, Timestamp start) {
        return askPrimary(new Question(primary, start, Timestamp.ZERO, Timestamp.MAX, true, false));
    }

    private static TransactionManager.Outcome outcomeOf(ByteSlice primary, StatusAnswer asked) {
        return switch (asked) {
            case StatusAnswer.Decided(Decision.Committed _) -> TransactionManager.Outcome.COMMITTED;
            case StatusAnswer.Decided _, StatusAnswer.PessimisticLockGone() ->
                    TransactionManager.Outcome.ABORTED;
            case StatusAnswer.Live _ -> TransactionManager.Outcome.IN_PROGRESS;
            case StatusAnswer.Forgotten() ->
                    throw new QuorateException(
                            ErrorCode.SNAPSHOT_TOO_OLD,
                            "the status of that transaction is no longer available");
            case StatusAnswer.Unreachable(String why) ->
                    throw RegionCalls.unavailable(primary, why);
        };
    }

    /// For a reader: makes sure that the lock's transaction changes nothing that it sees, or carries out
    /// its end.
    ///
    /// @param mayReadThrough whether the reader can do with knowing that it is committed
    public Resolution resolveForRead(LockInfo met, Timestamp read, boolean mayReadThrough) {
        Decision known = decided.get(met.start());
        if (known == null) {
            return resolve(met, read, List.of(met.key()));
        }
        // A second lock of an ended transaction is seldom the last one: there may be a million.
        if (known instanceof Decision.Committed(Timestamp commit) && !commit.isAfter(read)) {
            // Such a reader has already waited at the leader for the notice, which may be lost.
            if ((mayReadThrough && met.protocol() == CommitProtocol.ASYNC)
                    || read.millis() - commit.millis() >= COORDINATOR_MILLIS) {
                resolveBehind(met, known);
            }
            return mayReadThrough
                    ? new Resolution.ReadThrough(commit)
                    : carryOut(met, known, keysOf(locksLike(met, null)));
        }
        resolveBehind(met, known);
        return new Resolution.PassOver();
    }

    /// For a writer, who can only wait for the lock's transaction to end. Its locks on other keys than the writer's stay:
    /// those between a row and its index entry may be a whole table.
    ///
    /// @param keys what the writer needs, in order; the lock's key is among them
    public Resolution resolveForWrite(LockInfo met, List<ByteSlice> keys) {
        List<ByteSlice> rest = keys.subList(keys.indexOf(met.key()), keys.size());
        Decision known = decided.get(met.start());
        Resolution resolution =
                known == null ? resolve(met, Timestamp.ZERO, rest) : carryOut(met, known, rest);
        if (resolution instanceof Resolution.Cleared) {
            overdue.add(met.start());
        }
        return resolution;
    }

    /// For garbage collection: as for a writer, but with the second lock of a transaction all behind it in the region go.
    public Resolution resolveInRegion(LockInfo met) {
        Decision known = decided.get(met.start());
        if (known != null) {
            return carryOutInRegion(met, known, met.key());
        }
        StatusAnswer asked = inquiries.ask(met, Timestamp.ZERO);
        return asked instanceof StatusAnswer.PessimisticLockGone
                ? giveBack(met, null)
                : act(met, asked, Timestamp.ZERO, List.of(met.key()));
    }

    /// Resolves the first lock of a queue or the lock of a dependency, without waiting for it to
    /// expire. All prewrites of its transaction were appended before anybody built on it, so a missing
    /// one was lost with a leader.
    ///
    /// 1. The transaction loses its prewrite of another key.
    /// 2. A successor locks that key, and then queues behind the given lock or settles.
    /// 3. The repeated prewrite waits for the successor, while heartbeats keep both alive.
    ///
    /// The deadlock detector does not see the successor's wait, so only this rollback ends the cycle.
    Resolution resolvePredecessor(LockInfo met) {
        Decision known = decided.get(met.start());
        StatusAnswer asked =
                known == null
                        ? askAsIfExpired(met.primary(), met.start())
                        : new StatusAnswer.Decided(known);
        if (asked instanceof StatusAnswer.Decided(Decision decision)) {
            decided.put(met.start(), decision);
        }
        return act(met, asked, Timestamp.ZERO, List.of(met.key()));
    }

    /// @param read the timestamp of a reader; zero for a writer
    private Resolution resolve(LockInfo met, Timestamp read, List<ByteSlice> keys) {
        return act(met, inquiries.ask(met, read), read, keys);
    }

    private Resolution act(LockInfo met, StatusAnswer asked, Timestamp read, List<ByteSlice> keys) {
        return switch (asked) {
            case StatusAnswer.Decided(Decision decision) -> carryOut(met, decision, keys);
            case StatusAnswer.Live(Timestamp minCommit) ->
                    !read.equals(Timestamp.ZERO) && minCommit.isAfter(read)
                            ? new Resolution.PassOver()
                            : new Resolution.Held();
            case StatusAnswer.PessimisticLockGone() -> giveBack(met, keys.getLast().successor());
            case StatusAnswer.Forgotten() -> new Resolution.Cleared();
            case StatusAnswer.Unreachable(String why) -> new Resolution.Unreachable(why);
        };
    }

    // Asking the primary.

    /// As in [RegionRequest.CheckTxnStatus].
    private record Question(
            ByteSlice primary,
            Timestamp start,
            Timestamp caller,
            Timestamp now,
            boolean rollbackIfMissing,
            boolean isPessimistic) {}

    private StatusAnswer askNow(LockInfo met, Timestamp caller) {
        Timestamp now = oracle.next();
        boolean pessimistic = met.kind() == LockKind.PESSIMISTIC;
        // A primary may be missing because its prewrite is still under way: only when the met
        // lock's own time ran out does that mean that the coordinator is dead.
        boolean expired = now.millis() >= met.start().millis() + met.ttlMillis();
        StatusAnswer asked =
                askPrimary(
                        new Question(
                                met.primary(), met.start(), caller, now, expired, pessimistic));
        if (asked instanceof StatusAnswer.Decided(Decision decision)) {
            // A pessimistic lock may be left of a statement that was given up, after which its
            // transaction chose another
            // primary. That the one it names was rolled back says nothing of the transaction, then.
            if (pessimistic && decision instanceof Decision.RolledBack) {
                return new StatusAnswer.PessimisticLockGone();
            }
            decided.put(met.start(), decision);
        }
        return asked;
    }

    private StatusAnswer askPrimary(Question question) {
        SendResult sent =
                queues.send(() ->
                        calls.send(
                                question.primary(),
                                TIMEOUT_NANOS,
                                header ->
                                        new RegionRequest.CheckTxnStatus(
                                                header,
                                                question.primary(),
                                                question.start(),
                                                question.caller(),
                                                question.now(),
                                                question.rollbackIfMissing(),
                                                question.isPessimistic())));
        return sent instanceof SendResult.Answered(RegionReply.Status(_, TxnStatus.Async async))
                ? recovery.decide(async, question.caller(), question.now())
                : StatusAnswer.of(sent, question.caller());
    }

    // Carrying out what the primary said.

    private Resolution carryOut(LockInfo met, Decision decision, List<ByteSlice> keys) {
        Delivery delivery =
                queues.deliver(() ->
                        calls.deliver(
                                keys,
                                TIMEOUT_NANOS,
                                (header, batch) ->
                                        new RegionRequest.ResolveLock(
                                                header, batch, met.start(), decision.commit())));
        return cleared(delivery);
    }

    /// Carries the decision to all locks of the transaction from a key to the end of its region,
    /// be they a million: the region finds them itself.
    private Resolution carryOutInRegion(LockInfo met, Decision decision, ByteSlice from) {
        ByteSlice at = from;
        while (at != null) {
            KeyRange wanted = new KeyRange(at, null);
            KeyRange range = calls.firstRegion(wanted, false).range().intersect(wanted);
            ByteSlice key = at;
            SendResult sent =
                    queues.send(() ->
                            calls.send(
                                    key,
                                    TIMEOUT_NANOS,
                                    header ->
                                            new RegionRequest.ResolveRange(
                                                    header,
                                                    range,
                                                    met.start(),
                                                    decision.commit())));
            switch (sent) {
                case SendResult.Answered(Answer answer) -> {
                    RegionReply.Resolved done = RegionCalls.as(RegionReply.Resolved.class, answer);
                    if (done.error() != null) {
                        throw refused(done.error());
                    }
                    resolvedCounter.add(done.settled());
                    at = done.resumeAt();
                }
                case SendResult.Regroup() -> {
                    return new Resolution.Unreachable("the region was split");
                }
                case SendResult.Unavailable(String why) -> {
                    return new Resolution.Unreachable(why);
                }
                case SendResult.Unknown(String why) -> {
                    return new Resolution.Unreachable(why);
                }
            }
        }
        return new Resolution.Cleared();
    }

    /// Resolves all locks of the transaction in the region, while the reader goes on.
    private void resolveBehind(LockInfo met, Decision decision) {
        if (beginBehind(met.start())) {
            calls.env()
                    .tasks()
                    .start(
                            "resolve-locks",
                            () -> {
                                try {
                                    carryOutInRegion(
                                            met,
                                            decision,
                                            calls.firstRegion(new KeyRange(met.key(), null), false)
                                                    .range()
                                                    .start());
                                } catch (QuorateException unreachable) {
                                    log.info("locks left to others", unreachable);
                                } finally {
                                    endBehind(met.start());
                                }
                            });
        }
    }

    private boolean beginBehind(Timestamp start) {
        lock.lock();
        try {
            return resolvingBehind.add(start);
        } finally {
            lock.unlock();
        }
    }

    private void endBehind(Timestamp start) {
        lock.lock();
        try {
            resolvingBehind.remove(start);
        } finally {
            lock.unlock();
        }
    }

    /// The primary's pessimistic lock is gone; so do those that name it, and leave no record.
    private Resolution giveBack(LockInfo met, @Nullable ByteSlice end) {
        Check.that(
                met.kind() == LockKind.PESSIMISTIC, "only pessimistic locks go without a record");
        List<LockInfo> locks = locksLike(met, end);
        Timestamp forUpdate =
                locks.stream().map(LockInfo::forUpdate).reduce(Timestamp.ZERO, Timestamp::max);
        Delivery delivery =
                calls.deliver(
                        keysOf(locks),
                        TIMEOUT_NANOS,
                        (header, batch) ->
                                new RegionRequest.PessimisticRollback(
                                        header, batch, met.start(), forUpdate, null));
        return cleared(delivery);
    }

    /// A lock, and some behind it that its transaction took under the same primary.
    private List<LockInfo> locksLike(LockInfo met, @Nullable ByteSlice end) {
        List<LockInfo> locks = new ArrayList<>(List.of(met));
        KeyRange wanted = new KeyRange(met.key().successor(), end);
        if (wanted.isEmpty()) {
            return locks;
        }
        KeyRange range = calls.firstRegion(wanted, false).range().intersect(wanted);
        SendResult sent =
                calls.send(
                        range.start(),
                        TIMEOUT_NANOS,
                        header ->
                                new RegionRequest.ScanLocks(
                                        header, range, met.start(), RESOLVED_MAX));
        if (sent instanceof SendResult.Answered(Answer answer)) {
            for (LockInfo lock : RegionCalls.as(RegionReply.Locks.class, answer).locks()) {
                if (lock.start().equals(met.start()) && lock.primary().equals(met.primary())) {
                    locks.add(lock);
                }
            }
        }
        return locks;
    }

    private static List<ByteSlice> keysOf(List<LockInfo> locks) {
        return locks.stream().map(LockInfo::key).toList();
    }

    private Resolution cleared(Delivery delivery) {
        return switch (delivery) {
            case Delivery.Done() -> {
                resolvedCounter.increment();
                yield new Resolution.Cleared();
            }
            case Delivery.Refused(KeyError error) -> throw refused(error);
            case Delivery.Unanswered(String why) -> new Resolution.Unreachable(why);
        };
    }

    private static Error refused(KeyError error) {
        return Check.unreachable("a decided transaction's lock is resolved: " + error);
    }
}
