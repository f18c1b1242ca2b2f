package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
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

/// Sweeps the regions of a store, one after the other.
final class SweepLoop implements ReplicaContext.Sweeps {
    private static final long IDLE_NANOS = 3_600_000_000_000L;
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final Env env;
    private final Function<RegionId, @Nullable RegionReplica> replicas;

    /// Empty: stop.
    private final Mailbox<Optional<RegionId>> wanted = new Mailbox<>();

    private volatile boolean stopped;
    private Tasks.@Nullable Task task;

    SweepLoop(Env env, Function<RegionId, @Nullable RegionReplica> replicas) {
        this.env = env;
        this.replicas = replicas;
    }

    @Override
    public void wanted(RegionId region) {
        wanted.post(Optional.of(region));
    }

    /// On a thread of its own, as it is within RocksDB most of the time.
    void start() {
        task = env.tasks().startLoop("region-sweep", this::run);
    }

    /// Ends the loop; waits for a page under way.
    void stop() {
        stopped = true;
        wanted.post(Optional.empty());
        if (task != null) {
            task.join();
        }
    }

    private void run() {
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
