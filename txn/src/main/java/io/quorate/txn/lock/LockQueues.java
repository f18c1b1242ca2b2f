package io.quorate.txn.lock;

import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.TxnStatus;
import io.quorate.txn.call.RegionCalls.Delivery;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Repeats a status check or a resolution until it meets no queued lock. Each reply that meets one
/// names the first lock of that key, which is resolved before the next try.
///
/// This ends, because no lock joins a queue ahead of another, and timestamps ascend along every
/// chain of queues.
///
/// @param resolveFirst decides the transaction of a first lock, and removes that lock
record LockQueues(Function<LockInfo, Resolution> resolveFirst) {
    SendResult send(Supplier<SendResult> request) {
        return follow(request.get(), request);
    }

    /// Goes on from the result of a request's first try.
    SendResult follow(SendResult sent, Supplier<SendResult> request) {
        return repeat(sent, request, LockQueues::firstIn, SendResult.Unavailable::new);
    }

    Delivery deliver(Supplier<Delivery> request) {
        return repeat(request.get(), request, LockQueues::firstIn, Delivery.Unanswered::new);
    }

    private <T> T repeat(
            T firstResult,
            Supplier<T> request,
            Function<T, @Nullable LockInfo> firstIn,
            Function<String, T> failure) {
        T result = firstResult;
        LockInfo resolved = null;
        for (LockInfo first = firstIn.apply(result); first != null; first = firstIn.apply(result)) {
            if (first.equals(resolved)) {
                return failure.apply("a lock ahead of it has not gone");
            }
            Resolution resolution = resolveFirst.apply(first);
            if (!(resolution instanceof Resolution.Cleared)) {
                return failure.apply(
                        resolution instanceof Resolution.Unreachable(String why)
                                ? why
                                : "a lock ahead of it is not decided yet");
            }
            resolved = first;
            result = request.get();
        }
        return result;
    }

    private static @Nullable LockInfo firstIn(SendResult sent) {
        if (sent instanceof SendResult.Answered(RegionReply.Status(_, TxnStatus.Queued queued))) {
            return queued.first();
        }
        return sent instanceof SendResult.Answered(RegionReply.Answer answer)
                        && answer.error() instanceof KeyError.Locked(LockInfo first)
                ? first
                : null;
    }

    private static @Nullable LockInfo firstIn(Delivery delivery) {
        return delivery instanceof Delivery.Refused(KeyError.Locked(LockInfo first)) ? first : null;
    }
}
