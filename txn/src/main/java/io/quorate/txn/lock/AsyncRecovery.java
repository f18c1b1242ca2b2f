package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.TxnStatus;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.Fanout;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.call.RegionCalls.Delivery;
import io.quorate.txn.lock.DecidedCache.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Decides an async commit without its coordinator, from the locks of the keys that its primary lists.
///
/// | Found | Then |
/// |---|---|
/// | Every key is prewritten | The primary is committed at the highest minimum commit timestamp. |
/// | A key is not, and the primary's time has run out | That key gets a rollback record, then the primary. |
/// | A key is not, and there is time left | The transaction is live, and that key's region commits it after the caller. |
/// | A lock is queued | The locks ahead of it are resolved, which promotes it or rolls it back. |
///
/// Nobody acts on a verdict before the primary has its record. That lets a coordinator that missed an answer, and has
/// told its client nothing yet, roll the primary back as in two-phase commit: whichever comes first there is the outcome.
/// A coordinator that has permitted its leader to decide the commit runs this recovery instead.
record AsyncRecovery(RegionCalls calls, LockQueues queues) {
    StatusAnswer decide(TxnStatus.Async status, Timestamp caller, Timestamp now) {
        LockInfo primary = status.lock();
        boolean isExpired = now.millis() - primary.start().millis() >= primary.ttlMillis();
        List<Supplier<SendResult>> checks = new ArrayList<>();
        for (List<ByteSlice> keys : calls.batches(status.secondaries())) {
            checks.add(() ->
                    calls.send(
                            keys.getFirst(),
                            RegionCalls.TIMEOUT_NANOS,
                            header ->
                                    new RegionRequest.CheckSecondaryLocks(
                                            header, keys, primary.start(), caller, isExpired)));
        }
        Timestamp least = primary.minCommit();
        boolean isComplete = true;
        StatusAnswer failure = null;
        List<SendResult> results = Fanout.all(calls.env(), "check-secondaries", checks);
        for (int i = 0; i < results.size(); i++) {
            // One queue after the other, since they mostly have the same transactions.
            SendResult sent = queues.follow(results.get(i), checks.get(i));
            StatusAnswer asked = StatusAnswer.of(sent, caller);
            if (asked instanceof StatusAnswer.Decided(Decision decision)) {
                return record(primary, decision);
            } else if (asked instanceof StatusAnswer.Live(Timestamp minCommit)) {
                least = Timestamp.max(least, minCommit);
                isComplete &=
                        sent
                                instanceof
                                SendResult.Answered(RegionReply.Status(_, TxnStatus.Live _));
            } else {
                failure = asked;
            }
        }
        if (!isComplete) {
            return new StatusAnswer.Live(least);
        }
        return failure != null ? failure : record(primary, new Decision.Committed(least));
    }

    private StatusAnswer record(LockInfo primary, Decision verdict) {
        Timestamp commit = verdict.commit();
        Delivery delivery =
                queues.deliver(() ->
                        calls.deliver(
                                List.of(primary.key()),
                                RegionCalls.TIMEOUT_NANOS,
                                (header, keys) ->
                                        commit == null
                                                ? new RegionRequest.Rollback(
                                                        header, keys, primary.start(), true)
                                                : new RegionRequest.Commit(
                                                        header, keys, primary.start(), commit)));
        return switch (delivery) {
            case Delivery.Done() -> new StatusAnswer.Decided(verdict);
            case Delivery.Unanswered(String why) -> new StatusAnswer.Unreachable(why);
            // The coordinator rolled it back, or its record is collected: the next question tells
            // which.
            case Delivery.Refused(KeyError.LockNotFound _) ->
                    new StatusAnswer.Unreachable("its primary was resolved meanwhile");
            case Delivery.Refused(KeyError.TooOld _) -> new StatusAnswer.Forgotten();
            case Delivery.Refused(KeyError error) ->
                    throw Check.unreachable("all keys of a transaction end alike: " + error);
        };
    }
}
