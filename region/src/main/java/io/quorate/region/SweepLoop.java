package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Tasks;
import io.quorate.region.api.RegionId;
import io.quorate.region.mvcc.SweepStep;
import io.quorate.region.replica.RegionReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sweeps the regions of a store, on one thread for every four processors. A region always has the
/// same thread, on which the regions take turns of one page.
///
/// A thread rests after each page, except while one of its regions is written faster than it is
/// swept.
final class SweepLoop {
    private static final long IDLE_NANOS = 3_600_000_000_000L;
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long INSTALL_WAIT_NANOS = 50_000_000L;
    private static final int PROCESSORS_PER_THREAD = 4;
    private static final int THREADS_MAX = 8;

    /// A rest lasts this many times as long as the page before it, to leave the CPU to statements.
    private static final int REST_SHARE = 4;

    private final Env env;
    private final Function<RegionId, @Nullable RegionReplica> replicas;
    private final List<Worker> workers = new ArrayList<>();
    private final List<Tasks.Task> tasks = new ArrayList<>();
    private volatile boolean stopped;

    SweepLoop(Env env, int processors, Function<RegionId, @Nullable RegionReplica> replicas) {
        this.env = env;
        this.replicas = replicas;
        for (int i = 0; i < Math.clamp(processors / PROCESSORS_PER_THREAD, 1, THREADS_MAX); i++) {
            workers.add(new Worker());
        }
    }

    /// Has a region swept before long. Does not block.
    void wanted(RegionId region) {
        workers.get(Math.floorMod(region.value(), workers.size())).wanted.post(Optional.of(region));
    }

    /// On threads of their own, as they are within RocksDB most of the time.
    void start() {
        for (Worker worker : workers) {
            tasks.add(
                    env.tasks()
                            .startLoop(
                                    "region-sweep-" + tasks.size(),
                                    () -> Priority.BULK.run(worker::run)));
        }
    }

    /// Ends the loop; waits for a page under way.
    void stop() {
        stopped = true;
        workers.forEach(worker -> worker.wanted.post(Optional.empty()));
        tasks.forEach(Tasks.Task::join);
    }

    /// Returns for how long the oldest unfinished sweep has been due.
    long lagSeconds() {
        long nowNanos = env.clock().nanos();
        long lagNanos = 0;
        for (Worker worker : workers) {
            Long dueNanos = worker.oldestDueNanos;
            lagNanos = Math.max(lagNanos, dueNanos == null ? 0 : nowNanos - dueNanos);
        }
        return TimeUnit.NANOSECONDS.toSeconds(lagNanos);
    }

    /// One thread and its regions. Only `wanted` and `oldestDueNanos` are for other threads.
    private final class Worker {
        /// An empty element wakes the thread to stop.
        final Mailbox<Optional<RegionId>> wanted = new Mailbox<>();

        /// When the oldest sweep in `running` became due; null if there is none.
        volatile @Nullable Long oldestDueNanos;

        /// The sweeps under way, each with the time at which it became due.
        private final Map<RegionId, Long> running = new TreeMap<>();

        /// The sweeps that begin when their region's running one has ended.
        private final Map<RegionId, Long> queued = new TreeMap<>();

        /// When each region whose last page has failed is tried again.
        private final Map<RegionId, Long> retryAtNanos = new TreeMap<>();

        private boolean isBehind;

        void run() {
            long waitNanos = IDLE_NANOS;
            while (!stopped) {
                takeRequests(waitNanos);
                waitNanos = round();
                if (running.isEmpty()) {
                    oldestDueNanos = null;
                    waitNanos = IDLE_NANOS;
                }
            }
        }

        private void takeRequests(long waitNanos) {
            List<Optional<RegionId>> requests = new ArrayList<>();
            wanted.drain(env, requests, Integer.MAX_VALUE, waitNanos);
            long nowNanos = env.clock().nanos();
            for (Optional<RegionId> request : requests) {
                request.ifPresent(region ->
                        (running.containsKey(region) ? queued : running)
                                .putIfAbsent(region, nowNanos));
            }
            oldestDueNanos =
                    running.values().stream()
                            .min((one, other) -> Long.signum(one - other))
                            .orElse(null);
        }

        /// Sweeps a page of each region. Returns how long to wait before the next round.
        private long round() {
            long waitNanos = RETRY_NANOS;
            boolean mayRest = !isBehind;
            isBehind = false;
            for (RegionId region : List.copyOf(running.keySet())) {
                long beganNanos = env.clock().nanos();
                if (stopped || retryAtNanos.getOrDefault(region, beganNanos) - beganNanos > 0) {
                    continue;
                }
                SweepStep step = attemptPage(region);
                if (step == null) {
                    retryAtNanos.put(region, beganNanos + RETRY_NANOS);
                    continue;
                }
                retryAtNanos.remove(region);
                waitNanos = Math.min(waitNanos, step == SweepStep.BLOCKED ? INSTALL_WAIT_NANOS : 0);
                isBehind |= step == SweepStep.BEHIND_WRITES;
                if (step == SweepStep.ENDED) {
                    running.compute(region, (_, _) -> queued.remove(region));
                }
                long restNanos = mayRest ? REST_SHARE * (env.clock().nanos() - beganNanos) : 0;
                // A page takes no simulated time, but other work must run between pages there too.
                env.tasks().sleepNanos(Math.max(1, restNanos));
            }
            return waitNanos;
        }

        /// Sweeps a page of the region. Returns null after a failure, which is logged.
        private @Nullable SweepStep attemptPage(RegionId region) {
            AtomicReference<@Nullable SweepStep> step = new AtomicReference<>();
            env.tasks()
                    .attempt(
                            "region-sweep",
                            () -> {
                                RegionReplica replica = replicas.apply(region);
                                step.set(replica == null ? SweepStep.ENDED : replica.sweepPage());
                            });
            return step.get();
        }
    }
}
