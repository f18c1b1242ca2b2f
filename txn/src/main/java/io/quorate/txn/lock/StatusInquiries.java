package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Promise;
import io.quorate.region.api.LockInfo;
import io.quorate.tso.api.Timestamp;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Batches a node's requests for the status of a transaction, as group commit batches writes.
///
/// One request per transaction is in flight. The next one pushes the transaction past the newest reader that waited
/// meanwhile, and its answer serves them all. So any number of concurrent readers cost two pushes.
final class StatusInquiries {
    private final DecidedCache decided;
    private final BiFunction<LockInfo, Timestamp, StatusAnswer> send;
    private final Map<Timestamp, Inquiry> inFlight = new ConcurrentHashMap<>();

    private static final class Inquiry {
        final ByteSlice primary;
        final Timestamp caller;
        final Promise<Boolean> ended = new Promise<>();

        /// The newest timestamp of a reader that waits for it.
        final AtomicLong newestWaiting = new AtomicLong();

        /// Written before it ends. Null if the request failed.
        @Nullable StatusAnswer answer;

        Inquiry(ByteSlice primary, Timestamp caller) {
            this.primary = primary;
            this.caller = caller;
        }
    }

    /// @param send asks the primary of a lock on behalf of a caller, and notes a decision in `decided`
    StatusInquiries(DecidedCache decided, BiFunction<LockInfo, Timestamp, StatusAnswer> send) {
        this.decided = decided;
        this.send = send;
    }

    /// @param caller the timestamp of a reader; zero for a writer
    StatusAnswer ask(LockInfo met, Timestamp caller) {
        Timestamp pushPast = caller;
        for (boolean hasWaited = false; true; hasWaited = true) {
            Inquiry mine = new Inquiry(met.primary(), pushPast);
            Inquiry other = inFlight.putIfAbsent(met.start(), mine);
            if (other == null) {
                return run(met, mine);
            }
            if (!caller.equals(Timestamp.MAX)) {
                other.newestWaiting.accumulateAndGet(pushPast.value(), Math::max);
            }
            Cancellation.await(other.ended);
            DecidedCache.Decision decision = decided.get(met.start());
            if (decision != null) {
                return new StatusAnswer.Decided(decision);
            }
            // The first inquiry may have been answered before this caller met the lock.
            if (hasWaited
                    && covers(other, met, caller)
                    && other.answer instanceof StatusAnswer.Live live) {
                return live;
            }
            pushPast = Timestamp.max(pushPast, new Timestamp(other.newestWaiting.get()));
        }
    }

    /// Whether an inquiry did all that the caller's own would do. [Timestamp#MAX] pushes nothing.
    private static boolean covers(Inquiry inquiry, LockInfo met, Timestamp caller) {
        return inquiry.primary.equals(met.primary())
                && !inquiry.caller.isBefore(caller)
                && !inquiry.caller.equals(Timestamp.MAX);
    }

    private StatusAnswer run(LockInfo met, Inquiry inquiry) {
        try {
            StatusAnswer answer = send.apply(met, inquiry.caller);
            inquiry.answer = answer;
            return answer;
        } finally {
            inFlight.remove(met.start());
            inquiry.ended.complete(true);
        }
    }
}
