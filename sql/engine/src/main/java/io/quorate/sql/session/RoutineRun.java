package io.quorate.sql.session;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.error.Restart;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.session.forward.ForwardWire;
import io.quorate.sql.session.forward.RoutineWire;
import io.quorate.sql.session.service.Cancels;
import io.quorate.sql.session.state.NoticeQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The delegate's end of the polls of one [routine run][RoutineWire]. It keeps the notices until the gateway has them, and cancels the
/// run on request or when the polls cease. Thread-safe.
final class RoutineRun {
    /// How long the run outlives the last poll.
    private static final long LEASE_NANOS = 2 * ForwardWire.CALL_NANOS;

    /// With more notices than these, the run waits for a poll.
    private static final long NOTICE_BYTES_MAX = 2 << 20;

    private final Env env;
    private final Cancels timeout;
    private final Cancellation cancellation = new Cancellation();

    // Guarded by this.
    private final Deque<Notice> notices = new ArrayDeque<>();
    private long noticeBytes;
    private long noticesDelivered;
    private Promise<Boolean> nextPoll = new Promise<>();
    private boolean hasEnded;

    RoutineRun(Env env, Cancels timeout) {
        this.env = env;
        this.timeout = timeout;
    }

    /// Does work that the gateway can cancel.
    <T> T attend(Supplier<T> work) {
        renewLease();
        return cancellation.callNested(env, work);
    }

    boolean isCancelled() {
        return cancellation.isCancelled();
    }

    private void renewLease() {
        timeout.limit(Slack.stretch(env, LEASE_NANOS));
    }

    synchronized RoutineWire.Progress poll(RoutineWire.Poll poll) {
        if (hasEnded) {
            return new RoutineWire.Progress(null);
        }
        if (poll.cancels()) {
            cancellation.cancel("its gateway has cancelled the statement");
        }
        renewLease();
        for (;
                noticesDelivered < poll.noticesReceived() && !notices.isEmpty();
                noticesDelivered++) {
            noticeBytes -= NoticeQueue.bytesOf(notices.removeFirst());
        }
        nextPoll.complete(true);
        nextPoll = new Promise<>();
        return new RoutineWire.Progress(undelivered(Long.MAX_VALUE));
    }

    /// Waits while the queue is full.
    void add(Notice notice) {
        if (NoticeQueue.bytesOf(notice) > NOTICE_BYTES_MAX) {
            throw Restart.NEEDS_GATEWAY.error();
        }
        for (Promise<Boolean> poll = offer(notice); poll != null; poll = offer(notice)) {
            Cancellation.await(poll);
        }
    }

    /// Null if it was added; otherwise what to wait for.
    private synchronized @Nullable Promise<Boolean> offer(Notice notice) {
        if (noticeBytes > NOTICE_BYTES_MAX) {
            return nextPoll;
        }
        notices.add(notice);
        noticeBytes += NoticeQueue.bytesOf(notice);
        return null;
    }

    /// None if they exceed a size.
    synchronized RoutineWire.Notices undelivered(long bytesMax) {
        return noticeBytes > bytesMax
                ? RoutineWire.Notices.NONE
                : new RoutineWire.Notices(
                        noticesDelivered, List.copyOf(notices), noticeBytes > NOTICE_BYTES_MAX);
    }

    /// No later poll touches the delegate, which serves others next.
    synchronized void end() {
        hasEnded = true;
        timeout.limit(0);
    }
}
