package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Tasks;
import io.quorate.region.api.RegionId;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sweeps the regions of a store, on one thread for every four processors. A region always has the same thread.
final class SweepLoop implements ReplicaContext.Sweeps {
    private static final long IDLE_NANOS = 3_600_000_000_000L;
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final int PROCESSORS_PER_THREAD = 4;
    private static final int THREADS_MAX = 8;

    private final Env env;
    private final Function<RegionId, @Nullable RegionReplica> replicas;

    /// One for each thread. Empty: stop.
    private final List<Mailbox<Optional<RegionId>>> queues = new ArrayList<>();

    private volatile boolean stopped;
    private final List<Tasks.Task> tasks = new ArrayList<>();

    SweepLoop(Env env, int processors, Function<RegionId, @Nullable RegionReplica> replicas) {
        this.env = env;
        this.replicas = replicas;
        for (int i = 0; i < Math.clamp(processors / PROCESSORS_PER_THREAD, 1, THREADS_MAX); i++) {
            queues.add(new Mailbox<>());
        }
    }

    @Override
    public void wanted(RegionId region) {
        queues.get(Math.floorMod(region.value(), queues.size())).post(Optional.of(region));
    }

    /// On threads of their own, as they are within RocksDB most of the time.
    void start() {
        for (Mailbox<Optional<RegionId>> queue : queues) {
            tasks.add(
                    env.tasks()
                            .startLoop(
                                    "region-sweep-" + tasks.size(),
                                    () -> Priority.BULK.run(() -> run(queue))));
        }
    }

    /// Ends the loop; waits for a page under way.
    void stop() {
        stopped = true;
        queues.forEach(queue -> queue.post(Optional.empty()));
        tasks.forEach(Tasks.Task::join);
    }

    private void run(Mailbox<Optional<RegionId>> wanted) {
        List<Optional<RegionId>> asked = new ArrayList<>();
        TreeSet<RegionId> pending = new TreeSet<>();
        while (!stopped) {
            asked.clear();
            wanted.drain(
                    env, asked, Integer.MAX_VALUE, pending.isEmpty() ? IDLE_NANOS : RETRY_NANOS);
            asked.forEach(region -> region.ifPresent(pending::add));
            pending.removeIf(region -> env.tasks().attempt("region-sweep", () -> sweep(region)));
        }
    }

    private void sweep(RegionId region) {
        RegionReplica replica = replicas.apply(region);
        if (replica != null) {
            replica.sweep(() -> stopped);
        }
    }
}
