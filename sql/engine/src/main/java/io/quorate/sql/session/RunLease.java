package io.quorate.sql.session;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.error.Restart;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.session.forward.ForwardReply.Notices;
import io.quorate.sql.session.forward.ForwardWire;
import io.quorate.sql.session.forward.ForwardWire.Progress;
import io.quorate.sql.session.service.Cancels;
import io.quorate.sql.session.state.NoticeQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Says how long a delegate may work on one request, and answers its polls. A brief request has fixed
/// time limits. A routine run goes on while it is polled, and its notices wait here until the gateway
/// has them. A poll can cancel either. Thread-safe.
final class RunLease {
    /// How long a routine run outlives its last poll.
    private static final long LEASE_NANOS = 2 * ForwardWire.SILENCE_NANOS;

    /// After this long, the gateway of a brief request may have gone on without the reply.
    private static final long LATE_NANOS = ForwardWire.SILENCE_NANOS * 3 / 4;

    /// How long a request waits for memory. A brief statement that begins then still ends in time.
    static final long QUEUE_NANOS = LATE_NANOS / 2;

    /// A brief commit that is still being refused then, as by full disks, is given up in time for the reply. Without one the
    /// gateway has to resolve the receipt, which needs a write too.
    private static final long COMMIT_NANOS = ForwardWire.SILENCE_NANOS * 7 / 8;

    /// With more notices than these, the run waits for a poll.
    private static final long NOTICE_BYTES_MAX = 2 << 20;

    private final Env env;
    private final Cancels cancels;
    private final boolean isRoutineRun;
    private final long arrivedNanos;

    // Guarded by this.
    private final Deque<Notice> notices = new ArrayDeque<>(0);
    private long noticeBytes;
    private long noticesDelivered;
    private @Nullable Promise<Boolean> nextPoll;
    private boolean isCancelled;
    private boolean hasEnded;

    RunLease(Env env, Cancels cancels, boolean isRoutineRun) {
        this.env = env;
        this.cancels = cancels;
        this.isRoutineRun = isRoutineRun;
        arrivedNanos = env.clock().nanos();
    }

    /// Does work that a cancel or the end of the lease interrupts. The delegate's session attends it.
    <T> T attend(Supplier<T> work) {
        renew(false);
        try {
            return work.get();
        } finally {
            // A brief statement that has reached its limit leaves those before it valid.
            if (isRoutineRun && Cancellation.isWanted()) {
                renew(true);
            }
        }
    }

    private synchronized void renew(boolean cancel) {
        isCancelled |= cancel;
        if (isCancelled) {
            cancels.cancel(false);
        } else if (isRoutineRun) {
            cancels.limit(Slack.stretch(env, LEASE_NANOS));
        }
    }

    /// Gives the next step of a brief request this much time; 0 for any.
    void limitStep(long nanos) {
        if (!isRoutineRun) {
            cancels.limit(nanos);
        }
    }

    void limitCommit() {
        limitStep(Math.max(1, Slack.stretch(env, COMMIT_NANOS) - elapsedNanos()));
    }

    long elapsedNanos() {
        return env.clock().nanos() - arrivedNanos;
    }

    /// Whether the gateway has cancelled the request, or may have gone on without its reply.
    synchronized boolean isGivenUp() {
        return isCancelled || (!isRoutineRun && elapsedNanos() > LATE_NANOS);
    }

    synchronized Progress poll(ForwardWire.Poll poll) {
        if (hasEnded) {
            return Progress.NONE;
        }
        renew(poll.cancels());
        while (noticesDelivered < poll.noticesReceived() && !notices.isEmpty()) {
            noticeBytes -= NoticeQueue.bytesOf(notices.removeFirst());
            noticesDelivered++;
        }
        if (nextPoll != null) {
            nextPoll.complete(true);
            nextPoll = null;
        }
        return new Progress(true, undelivered(Long.MAX_VALUE));
    }

    /// Queues a notice for the gateway, and waits while the queue is full.
    void add(Notice notice) {
        if (NoticeQueue.bytesOf(notice) > NOTICE_BYTES_MAX) {
            throw Restart.NEEDS_GATEWAY.error();
        }
        Promise<Boolean> poll = new Promise<>();
        while (!offer(notice, poll)) {
            Cancellation.await(poll);
            poll = new Promise<>();
        }
    }

    /// Returns false if the queue is full. The next poll then completes the promise.
    private synchronized boolean offer(Notice notice, Promise<Boolean> poll) {
        if (noticeBytes > NOTICE_BYTES_MAX) {
            nextPoll = poll;
            return false;
        }
        notices.add(notice);
        noticeBytes += NoticeQueue.bytesOf(notice);
        return true;
    }

    /// Returns the notices that the gateway may lack; none if they exceed a size.
    synchronized Notices undelivered(long bytesMax) {
        return notices.isEmpty() || noticeBytes > bytesMax
                ? Notices.NONE
                : new Notices(
                        noticesDelivered, List.copyOf(notices), noticeBytes > NOTICE_BYTES_MAX);
    }

    /// No later poll touches the delegate, which serves others next.
    synchronized void end() {
        hasEnded = true;
        if (isRoutineRun) {
            cancels.limit(0);
        }
    }
}
