package io.quorate.txn.commit;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryClaim;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Answer;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.internal.NewKeys;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.internal.AgeLimit;
import io.quorate.txn.lock.DetectorNode;
import io.quorate.txn.lock.KeepAlive;
import io.quorate.txn.lock.LockHolders;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.lock.LockWait;
import io.quorate.txn.lock.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Prewrites the mutations of one region: resolves or waits for the locks in the way, and tries again.
final class Prewriter {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// A request that waits at its region does not hear that another region refused, and keeps its transaction's other
    /// locks meanwhile. So waits begin short, and double.
    private static final long FIRST_WAIT_MILLIS = 2;

    private static final long WAIT_MILLIS_MAX = 200;

    private final RegionCalls calls;
    private final LockResolver resolver;
    private final DetectorNode detector;
    private final LockHolders holders;
    private final TimestampOracle oracle;
    private final CommitPlan plan;

    /// Kept because other threads prewrite too.
    private final MemoryClaim claim = StatementMemory.claim();

    /// Set once a region refused: the others need not try any longer.
    private volatile boolean givenUp;

    /// Sent in place of [CommitPlan#NO_FLOOR], and raised past each version in the way. The commit lies after it.
    private final AtomicReference<Timestamp> blindFloor;

    Prewriter(
            RegionCalls calls,
            LockResolver resolver,
            DetectorNode detector,
            LockHolders holders,
            TimestampOracle oracle,
            CommitPlan plan) {
        this.oracle = oracle;
        this.calls = calls;
        this.resolver = resolver;
        this.detector = detector;
        this.holders = holders;
        this.plan = plan;
        blindFloor = new AtomicReference<>(plan.forUpdate());
    }

    boolean isGivenUp() {
        return givenUp;
    }

    void giveUp() {
        givenUp = true;
    }

    /// Prewrites, as long as it takes to get past others' locks.
    PrewriteResult prewrite(List<Mutation> mutations, boolean onePhase, CommitProtocol protocol) {
        return givenUp
                ? new PrewriteResult.GivenUp()
                : prewrite(
                        mutations,
                        onePhase,
                        protocol,
                        () -> send(mutations, onePhase, protocol, 0));
    }

    /// As above, after a first try that the caller has arranged.
    ///
    /// @param first gives the result of a [#request] that does not wait
    PrewriteResult prewrite(
            List<Mutation> mutations,
            boolean onePhase,
            CommitProtocol protocol,
            Supplier<SendResult> first) {
        try (LockWait wait =
                new LockWait(
                        calls.env(),
                        detector,
                        plan.start(),
                        LockWait.Limits.total(plan.lockTimeoutMillis()),
                        !onePhase || plan.locked(),
                        plan.optimistic())) {
            Waiting waiting = new Waiting(wait);
            PrewriteResult result = judge(first.get(), mutations, waiting);
            while (result == null && !givenUp) {
                result =
                        judge(
                                send(mutations, onePhase, protocol, waiting.takeMillis()),
                                mutations,
                                waiting);
            }
            return result == null ? new PrewriteResult.GivenUp() : result;
        } catch (QuorateException error) {
            return new PrewriteResult.Refused(new AbortReason.Failed(error));
        }
    }

    private SendResult send(
            List<Mutation> mutations, boolean onePhase, CommitProtocol protocol, long waitMillis) {
        return calls.call(
                mutations.getFirst().key(),
                RegionCalls.TIMEOUT_NANOS + waitMillis * NANOS_PER_MILLI,
                request(mutations, onePhase, protocol, waitMillis));
    }

    /// One try, which is the same for whatever region it is sent to.
    Function<RegionHeader, RegionCall> request(
            List<Mutation> mutations, boolean onePhase, CommitProtocol protocol, long waitMillis) {
        boolean hasPrimary = false;
        boolean hasDrawingKey = false;
        List<Mutation> withFloors = new ArrayList<>(mutations.size());
        for (Mutation mutation : mutations) {
            hasPrimary |= mutation.key().equals(plan.primary());
            hasDrawingKey |= mutation.key().equals(plan.drawingKey());
            withFloors.add(withFloor(mutation));
        }
        boolean isAsync = protocol == CommitProtocol.ASYNC;
        List<ByteSlice> secondaries = isAsync && hasPrimary ? plan.secondaries() : List.of();
        boolean drawsTimestamp = (onePhase || isAsync) && hasDrawingKey;
        ByteSlice newKeys = NewKeys.encode(plan.newKeysOf(mutations));
        Timestamp maxCommit = plan.limit().latest();
        return header ->
                RegionCall.prewrite(
                        new RegionRequest.Prewrite(
                                header,
                                withFloors,
                                plan.primary(),
                                plan.start(),
                                plan.forUpdate(),
                                KeepAlive.firstTtlMillis(calls.env(), plan.age()),
                                onePhase,
                                maxCommit,
                                protocol,
                                secondaries,
                                waitMillis),
                        drawsTimestamp,
                        newKeys,
                        plan.dependenciesOf(mutations));
    }

    /// Null where it has to be tried again.
    private @Nullable PrewriteResult judge(
            SendResult sent, List<Mutation> mutations, Waiting waiting) {
        return switch (sent) {
            case SendResult.Answered(Answer answer) ->
                    judge(RegionCalls.as(RegionReply.Prewritten.class, answer), mutations, waiting);
            case SendResult.Regroup() -> new PrewriteResult.Regroup();
            case SendResult.Unavailable _ when givenUp -> new PrewriteResult.GivenUp();
            case SendResult.Unavailable(String why) ->
                    new PrewriteResult.Refused(new AbortReason.Unreachable(why));
            case SendResult.Unknown(String why) -> new PrewriteResult.Unanswered(why);
        };
    }

    private Mutation withFloor(Mutation mutation) {
        return isBlind(mutation)
                ? new Mutation(
                        mutation.kind(),
                        mutation.key(),
                        mutation.value(),
                        mutation.mustNotExist(),
                        mutation.pessimistic(),
                        Check.present(blindFloor.get(), "it is always set"),
                        mutation.mode())
                : mutation;
    }

    private static boolean isBlind(Mutation mutation) {
        return mutation.conflictFloor().equals(CommitPlan.NO_FLOOR);
    }

    private @Nullable PrewriteResult judge(
            RegionReply.Prewritten answer, List<Mutation> mutations, Waiting waiting) {
        return switch (answer.error()) {
            case null ->
                    answer.committedAt() == null
                            ? new PrewriteResult.Done(answer.minCommit())
                            : new PrewriteResult.Decided(answer.committedAt());
            case KeyError.Locked(LockInfo lock) -> {
                Check.that(!lock.start().equals(plan.start()), "no own lock is in the way");
                if (mutations.stream()
                                .anyMatch(each ->
                                        each.mustNotExist() && each.key().equals(lock.key()))
                        && holders.isOnlyLocked(lock)) {
                    yield new PrewriteResult.Refused(new AbortReason.Exists(lock.key()));
                }
                waiting.meet(lock, mutations.stream().map(Mutation::key).toList());
                yield null;
            }
            case KeyError.WriteConflict(ByteSlice key, _, _)
                    when mutations.stream()
                            .anyMatch(each -> each.key().equals(key) && isBlind(each)) -> {
                blindFloor.accumulateAndGet(oracle.next(), Timestamp::max);
                yield null;
            }
            case KeyError.WriteConflict(ByteSlice key, _, _) ->
                    new PrewriteResult.Refused(new AbortReason.Conflict(key));
            case KeyError.AlreadyExists(ByteSlice key) ->
                    new PrewriteResult.Refused(new AbortReason.Exists(key));
            case KeyError.PessimisticLockNotFound _ ->
                    new PrewriteResult.Refused(
                            new AbortReason.RolledBack(
                                    "a row lock was lost and another transaction took it"));
            case KeyError.RolledBack _ ->
                    new PrewriteResult.Refused(new AbortReason.RolledBack("its time had run out"));
            case KeyError.TooOld _ ->
                    new PrewriteResult.Refused(new AbortReason.RolledBack(AgeLimit.COLLECTED));
            case KeyError.Committed(var commit) -> new PrewriteResult.Committed(commit);
            case KeyError.CommitTooLate(Timestamp refused) -> {
                // Leases are renewed by the last timestamp that this node has seen.
                oracle.next();
                yield plan.limit().extend().isAfter(refused)
                        ? null
                        : new PrewriteResult.Refused(new AbortReason.SchemaChanged());
            }
            case KeyError.CommitTooEarly error -> throw impossible(error);
            case KeyError.LockNotFound error -> throw impossible(error);
            case KeyError.WaitTimeout error -> throw impossible(error);
        };
    }

    /// The waits of one region's prewrite.
    private final class Waiting {
        private final LockWait wait;
        private long nextMillis;
        private long limitMillis = FIRST_WAIT_MILLIS;

        Waiting(LockWait wait) {
            this.wait = wait;
        }

        /// Resolves the lock, or has the next request wait for it.
        void meet(LockInfo lock, List<ByteSlice> keys) {
            long nowMillis = plan.start().millis() + plan.age().millis();
            boolean mayBeOver = resolver.isLeftOver(lock) || wait.suspects(lock, nowMillis);
            if (!mayBeOver
                    || !(resolver.resolveForWrite(lock, keys) instanceof Resolution.Cleared)) {
                if (limitMillis > FIRST_WAIT_MILLIS) {
                    // The holder may be waiting for memory.
                    claim.standAside();
                }
                nextMillis = Math.min(wait.nextSliceMillis(lock), limitMillis);
                limitMillis = Math.min(2 * limitMillis, WAIT_MILLIS_MAX);
            }
        }

        long takeMillis() {
            long millis = nextMillis;
            nextMillis = 0;
            return millis;
        }
    }

    private static Error impossible(KeyError error) {
        return Check.unreachable("a prewrite is never answered by " + error);
    }
}
