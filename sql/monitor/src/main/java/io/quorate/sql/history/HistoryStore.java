package io.quorate.sql.history;

import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.common.internal.Deadline;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes and reads a node's history on a thread of its own, in the order of the calls. No caller waits for the disk. While steps cannot
/// be written, the latest stay in memory, where queries find them too.
final class HistoryStore {
    private static final Logger log = LoggerFactory.getLogger(HistoryStore.class);
    private static final long UNWRITTEN_BYTES_MAX = 1 << 20;
    private static final long IDLE_NANOS = 3_600_000_000_000L;

    /// For appends and for reads each, so that readers cannot crowd out the recording.
    private static final int QUEUED_MAX = 64;

    private final Env env;
    private final BooleanSupplier mayWrite;
    private final Mailbox<Runnable> queue = new Mailbox<>();
    private final AtomicInteger queuedAppends = new AtomicInteger();
    private final AtomicInteger queuedReads = new AtomicInteger();
    private final Tasks.Task thread;

    // Owned by the thread.
    private final HistoryFiles files;
    private final Deque<List<Step>> unwritten = new ArrayDeque<>();
    private long unwrittenBytes;
    private boolean isFailing;
    private boolean isClosed;

    HistoryStore(Env env, BooleanSupplier mayWrite) {
        this.env = env;
        this.mayWrite = mayWrite;
        files = new HistoryFiles(env.disk());
        thread = env.tasks().startLoop("history-files", this::run);
    }

    /// The steps are lost if the disk has hung for minutes.
    ///
    /// @param steps with the same start; at least one
    void append(List<Step> steps) {
        submit(queuedAppends, () -> write(steps));
    }

    /// The reply may never come if it would be late.
    ///
    /// @param running the step that follows those appended so far
    Promise<HistoryQuery.Reply> read(HistoryQuery query, Step running, Deadline deadline) {
        Promise<HistoryQuery.Reply> reply = new Promise<>();
        submit(
                queuedReads,
                () -> {
                    if (deadline.leftNanos() > 0) {
                        reply.complete(answer(query, running));
                    }
                });
        return reply;
    }

    /// Erases from the steps appended so far, and replies whether that succeeded. No reply comes if too
    /// many reads are queued.
    Promise<Boolean> erase(Erasure erasure) {
        Promise<Boolean> reply = new Promise<>();
        submit(queuedReads, () -> reply.complete(tryErase(erasure)));
        return reply;
    }

    /// Waits for the appends so far.
    void close() {
        queue.post(() -> isClosed = true);
        thread.join();
    }

    private void submit(AtomicInteger queued, Runnable work) {
        if (queued.getAndUpdate(count -> Math.min(count + 1, QUEUED_MAX)) < QUEUED_MAX) {
            queue.post(() -> {
                queued.decrementAndGet();
                work.run();
            });
        }
    }

    private void run() {
        List<Runnable> next = new ArrayList<>();
        while (!isClosed) {
            if (queue.drain(env, next, 1, IDLE_NANOS) > 0) {
                env.tasks().attempt("history-files", next.removeFirst());
            }
        }
    }

    private void write(List<Step> steps) {
        unwritten.addLast(steps);
        unwrittenBytes += bytesOf(steps);
        while (unwrittenBytes > UNWRITTEN_BYTES_MAX) {
            takeOldest();
        }
        try {
            while (!unwritten.isEmpty() && mayWrite.getAsBoolean()) {
                // A write that fails is not repeated: a part of it may be in the file, and would
                // count twice.
                files.append(takeOldest());
                isFailing = false;
            }
        } catch (IOException unwritable) {
            if (!isFailing) {
                log.warn("history is not saved reason=\"{}\"", unwritable.toString());
            }
            isFailing = true;
        }
    }

    private boolean tryErase(Erasure erasure) {
        for (int left = unwritten.size(); left > 0; left--) {
            List<Step> kept = takeOldest().stream().map(erasure::applyTo).toList();
            unwritten.addLast(kept);
            unwrittenBytes += bytesOf(kept);
        }
        try {
            files.replaceSteps(erasure::applyTo);
            return true;
        } catch (IOException unwritable) {
            log.warn("history is not erased reason=\"{}\"", unwritable.toString());
            return false;
        }
    }

    private List<Step> takeOldest() {
        List<Step> oldest = unwritten.removeFirst();
        unwrittenBytes -= bytesOf(oldest);
        return oldest;
    }

    private static long bytesOf(List<Step> steps) {
        return steps.stream().mapToLong(Step::bytes).sum();
    }

    private HistoryQuery.Reply answer(HistoryQuery query, Step running) {
        Rollup rollup = new Rollup(query, query.stepBytesMax());
        boolean isComplete = true;
        try {
            files.read(query, rollup::add);
        } catch (IOException unreadable) {
            log.warn("history cannot be read reason=\"{}\"", unreadable.toString());
            isComplete = false;
        }
        unwritten.forEach(steps -> steps.forEach(rollup::add));
        rollup.add(running);
        return new HistoryQuery.Reply(rollup.steps(), isComplete);
    }
}
