package io.quorate.txn.lock;

import io.quorate.common.check.Check;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.TxnStatus;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.lock.DecidedCache.Decision;

/// A region's answer about the status of another transaction.
sealed interface StatusAnswer {
    record Decided(Decision decision) implements StatusAnswer {}

    /// It commits at `minCommit` or later, if at all.
    record Live(Timestamp minCommit) implements StatusAnswer {}

    record PessimisticLockGone() implements StatusAnswer {}

    /// It is so long ago that its locks, too, are gone by now.
    record Forgotten() implements StatusAnswer {}

    record Unreachable(String why) implements StatusAnswer {}

    /// A transaction with a key that is not prewritten yet gets its commit timestamp after that, so after this answer
    /// and after the caller's. A reader that waited for it instead might wait for someone who waits for the reader's own
    /// locks, and no detector would know.
    static StatusAnswer of(SendResult sent, Timestamp caller) {
        return switch (sent) {
            case SendResult.Answered(RegionReply.Answer answer)
                    when answer.error() instanceof KeyError.TooOld ->
                    new Forgotten();
            case SendResult.Answered(RegionReply.Answer answer) ->
                    switch (Check.present(
                            RegionCalls.as(RegionReply.Status.class, answer).status(),
                            "a question for a status is answered")) {
                        case TxnStatus.Live(_, Timestamp minCommit) -> new Live(minCommit);
                        case TxnStatus.Missing() -> new Live(new Timestamp(caller.value() + 1));
                        case TxnStatus.Committed(Timestamp commit) ->
                                new Decided(new Decision.Committed(commit));
                        case TxnStatus.RolledBack() -> new Decided(new Decision.RolledBack());
                        case TxnStatus.PessimisticLockGone() -> new PessimisticLockGone();
                        case TxnStatus.Async _ ->
                                throw Check.unreachable("an async commit is decided by its keys");
                        case TxnStatus.Queued _ ->
                                throw Check.unreachable("the locks ahead are resolved first");
                    };
            case SendResult.Regroup() -> new Unreachable("the region was split");
            case SendResult.Unavailable(String why) -> new Unreachable(why);
            case SendResult.Unknown(String why) -> new Unreachable(why);
        };
    }
}
