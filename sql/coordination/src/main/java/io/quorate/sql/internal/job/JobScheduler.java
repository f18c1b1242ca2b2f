package io.quorate.sql.internal.job;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Cadence;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the due work of one [JobSource] on this node.
///
/// A piece runs under a cluster lock on its key, so another node takes over when this node's lock lease ends. A node that
/// was paused or cut off stops a moment after that, so the lock avoids double work and is no fence: the work must fence its own writes.
/// Nodes of 0.3.0 host these locks but take none.
final class JobScheduler {
    private static final Logger log = LoggerFactory.getLogger(JobScheduler.class);
    private static final long WATCH_NANOS = 500_000_000L;
    private static final long RETRY_NANOS_MIN = 500_000_000L;
    private static final long RETRY_NANOS_MAX = 60_000_000_000L;
    private static final long STOP_NANOS = 5_000_000_000L;

    private final Env env;
    private final JobSource source;
    private final JobStore store;
    private final Supplier<SessionLocks> locks;
    private final Periodic loop;
    private final ReentrantLock lock = new ReentrantLock();

    /// By key, in the order of their turns. Guarded by `lock`, as are the next two fields.
    private final Map<String, JobSource.Due> waiting = new LinkedHashMap<>();

    private final Map<String, Promise<Boolean>> running = new TreeMap<>();
    private final Map<String, Delay> delays = new TreeMap<>();

    private record Delay(long sinceNanos, long nanos) {}

    JobScheduler(Env env, JobSource source, JobStore store, Supplier<SessionLocks> locks) {
        this.env = env;
        loop = new Periodic(env, "job-scheduler", Option.STARTS_AT_ONCE, Option.CANCELLABLE);
        this.source = source;
        this.store = store;
        this.locks = locks;
    }

    void start() {
        loop.start(() -> Cadence.pauseNanos(env.clock(), source.interval().toNanos()), this::poll);
    }

    /// Abandons the running work, and waits a few seconds for its end.
    void stop() {
        loop.requestStop();
        List<Promise<Boolean>> ends;
        lock.lock();
        try {
            ends = List.copyOf(running.values());
        } finally {
            lock.unlock();
        }
        long deadline = env.clock().nanos() + STOP_NANOS;
        ends.forEach(end -> end.await(env, deadline - env.clock().nanos()));
    }

    private void poll() {
        try {
            offer(source.due());
        } catch (QuorateException error) {
            log.debug("due jobs are not known reason=\"{}\"", error.message());
        }
    }

    private void offer(List<JobSource.Due> due) {
        long now = env.clock().nanos();
        lock.lock();
        try {
            Set<String> keys = due.stream().map(JobSource.Due::key).collect(Collectors.toSet());
            waiting.keySet().retainAll(keys);
            delays.entrySet()
                    .removeIf(each ->
                            !keys.contains(each.getKey())
                                    && now - each.getValue().sinceNanos()
                                            >= each.getValue().nanos());
            for (JobSource.Due piece : due) {
                Delay delay = delays.get(piece.key());
                if (!running.containsKey(piece.key())
                        && (delay == null || now - delay.sinceNanos() >= delay.nanos())) {
                    waiting.put(piece.key(), piece);
                }
            }
            dispatch();
        } finally {
            lock.unlock();
        }
    }

    private void dispatch() {
        Iterator<JobSource.Due> next = waiting.values().iterator();
        while (next.hasNext() && running.size() < source.parallelism() && !loop.isStopped()) {
            JobSource.Due piece = next.next();
            next.remove();
            Delay last = delays.remove(piece.key());
            long retryNanos =
                    Math.clamp(
                            last == null ? 0 : 2 * last.nanos(), RETRY_NANOS_MIN, RETRY_NANOS_MAX);
            Promise<Boolean> end = new Promise<>();
            running.put(piece.key(), end);
            env.tasks()
                    .start(
                            "job-lock",
                            () -> {
                                try {
                                    loop.cancellation().run(env, () -> attempt(piece, retryNanos));
                                } finally {
                                    end.complete(true);
                                }
                            });
        }
    }

    private void attempt(JobSource.Due piece, long retryNanos) {
        long delayNanos = 0;
        try (SessionLocks held = locks.get()) {
            if (held.tryLock(
                    LockTag.object("job " + piece.key()),
                    TableLockMode.EXCLUSIVE,
                    SessionLocks.Scope.SESSION)) {
                delayNanos = store.pauseLeft(piece.key()).toNanos();
                if (delayNanos == 0) {
                    DueRun run = runLocked(piece, held);
                    delayNanos = run.ended().await() ? 0 : retryNanos;
                    if (run.isCancelledByUser()) {
                        delayNanos = source.pauseAfterCancel().toNanos();
                        store.pause(piece.key(), source.pauseAfterCancel());
                    }
                }
            }
        } catch (QuorateException error) {
            log.debug("job is not scheduled key={} reason=\"{}\"", piece.key(), error.message());
        } finally {
            lock.lock();
            try {
                running.remove(piece.key());
                delays.put(piece.key(), new Delay(env.clock().nanos(), delayNanos));
                dispatch();
            } finally {
                lock.unlock();
            }
        }
    }

    /// Starts the work on another thread, and returns once it has ended or is abandoned.
    private DueRun runLocked(JobSource.Due piece, SessionLocks held) {
        DueRun run = new DueRun();
        env.tasks()
                .start(
                        "scheduled-job",
                        () -> {
                            try {
                                env.tasks().attempt("scheduled-job", () -> work(piece, run));
                            } finally {
                                run.ended().complete(false);
                            }
                        });
        try {
            while (run.ended().await(env, WATCH_NANOS) == null) {
                Cancellation.check();
                held.requireHeld();
            }
        } catch (QuorateException error) {
            run.abandon(loop.isStopped() ? error.message() : "the node has lost the job's lock");
        }
        return run;
    }

    private void work(JobSource.Due piece, DueRun run) {
        try {
            run.run(env, piece.work());
            run.ended().complete(true);
        } catch (QuorateException error) {
            log.warn(
                    "scheduled job failed key={} sqlstate={} reason=\"{}\" detail=\"{}\"",
                    piece.key(),
                    error.sqlState(),
                    error.message(),
                    error.detail());
        }
    }
}
