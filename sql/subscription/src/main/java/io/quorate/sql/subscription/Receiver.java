package io.quorate.sql.subscription;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.type.datetime.DateTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads a stream ahead on a thread of its own, and keeps it alive while the [Applier] waits for a lock or a commit.
///
/// It disconnects if that wait is long. PostgreSQL does not shut down before a consumer that answers has confirmed all it was sent.
final class Receiver implements AutoCloseable {
    private static final long QUEUE_BYTES_MAX = 4 << 20;
    private static final int EVENTS_MAX = 256;
    private static final long POLL_NANOS = 10_000_000L;
    private static final long STATUS_NANOS = 500_000_000L;

    /// PostgreSQL's `wal_receiver_timeout`. A publisher that decodes a large transaction may be silent for half of it.
    private static final long SILENCE_NANOS_MAX = 60_000_000_000L;

    private final Env env;
    private final Publisher.Changes stream;
    private final PgOutputParser parser;
    private final Runnable disconnect;
    private final long backlogEnd;
    private final LongSupplier stallNanosMax;
    private final Mailbox<StreamEvent> events = new Mailbox<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final Tasks.Task task;
    private volatile long confirmed;
    private volatile long received;
    private volatile boolean isClosed;

    /// When the applier last applied an event, or asked for more.
    private volatile long progressNanos;

    private volatile boolean hasDisconnected;

    /// The longest time between two steps of the applier. Owned by its thread.
    private long longestGapNanos;

    /// @param backlogEnd the end of the publisher's log when the stream began. Before it, a pause does not mean that all is sent
    /// @param stallNanosMax how long the applier may make no progress before `disconnect` runs
    Receiver(
            Env env,
            Publisher.Changes stream,
            TemporaryFiles files,
            Runnable disconnect,
            long position,
            long backlogEnd,
            LongSupplier stallNanosMax) {
        this.disconnect = disconnect;
        this.stallNanosMax = stallNanosMax;
        progressNanos = env.clock().nanos();
        this.env = env;
        this.stream = stream;
        parser = new PgOutputParser(files);
        this.backlogEnd = backlogEnd;
        confirmed = position;
        task = env.tasks().start("subscription-receiver", Cancellation.shared(env, this::run));
    }

    /// The next events; none if the time passes first.
    List<StreamEvent> take(long waitNanos) {
        noteProgress();
        List<StreamEvent> taken = new ArrayList<>();
        events.drain(env, taken, EVENTS_MAX, waitNanos);
        queuedBytes.addAndGet(-taken.stream().mapToLong(StreamEvent::bytes).sum());
        return taken;
    }

    /// Notes that the applier has finished a step.
    void noteProgress() {
        long now = env.clock().nanos();
        longestGapNanos = Math.max(longestGapNanos, now - progressNanos);
        progressNanos = now;
    }

    boolean isEmpty() {
        return events.isEmpty();
    }

    /// Lets the slot advance to a position that is stored.
    void confirm(long position) {
        confirmed = position;
    }

    /// The end of the last transaction that was read.
    long received() {
        return received;
    }

    /// How long the applier has stalled, if that has ended the stream; otherwise 0.
    long stallNanos() {
        return hasDisconnected ? Math.max(longestGapNanos, env.clock().nanos() - progressNanos) : 0;
    }

    private void run() {
        try {
            receive();
        } catch (RuntimeException | InvariantBroken failure) {
            events.post(new StreamEvent.Failure(InternalErrors.ofStatement(failure)));
        }
    }

    private void receive() {
        long statusNanos = env.clock().nanos() - STATUS_NANOS;
        boolean isIdleDue = false;
        while (!isClosed) {
            Cancellation.step();
            if (env.clock().nanos() - progressNanos > stallNanosMax.getAsLong()) {
                hasDisconnected = true;
                disconnect.run();
                throw new QuorateException(
                        ErrorCode.CONNECTION_FAILURE,
                        "the subscription left its publisher while it made no progress");
            }
            if (env.clock().nanos() - statusNanos >= STATUS_NANOS) {
                stream.confirm(confirmed);
                statusNanos = env.clock().nanos();
                isIdleDue = true;
            }
            if (queuedBytes.get() < QUEUE_BYTES_MAX) {
                ByteSlice message = stream.poll();
                if (message != null) {
                    add(parser.parse(message));
                    continue;
                }
                long silenceNanos = stream.silenceNanos();
                if (silenceNanos > SILENCE_NANOS_MAX) {
                    throw new QuorateException(
                            ErrorCode.CONNECTION_FAILURE,
                            "the publisher has been silent for a minute");
                }
                // The publisher has been heard since the last status, and has nothing more.
                if (isIdleDue
                        && silenceNanos <= env.clock().nanos() - statusNanos
                        && stream.position() >= backlogEnd) {
                    add(
                            new StreamEvent.Idle(
                                    stream.position(),
                                    DateTimes.fromWallMillis(env.clock().wallMillis())
                                            - silenceNanos / 1_000));
                    isIdleDue = false;
                }
            }
            if (!events.isEmpty()) {
                events.wake();
            }
            Cancellation.sleep(env, POLL_NANOS);
        }
    }

    private void add(@Nullable StreamEvent event) {
        if (event instanceof StreamEvent.Commit commit) {
            received = commit.end();
        }
        if (event != null) {
            queuedBytes.addAndGet(event.bytes());
            events.leave(event);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        task.join();
        parser.close();
    }
}
