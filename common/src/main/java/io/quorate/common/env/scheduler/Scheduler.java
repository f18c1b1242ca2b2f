package io.quorate.common.env.scheduler;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Runs the virtual threads and event loops of a process on [Shard]s, which share no queue, lock or poller. A small machine
/// has one for everything. A larger one has three per four processors for threads and clients, and one per two that only polls
/// peers: a few connections carry all their traffic, and must not wait for SQL.
///
/// A thread that becomes ready goes to the shard whose event loop woke it, or else to its last one. If that shard is
/// occupied, one other is probed, and takes the thread if it has less than half the load (the power of two choices).
public final class Scheduler {
    private static final int SHARDED_PROCESSORS_MIN = 4;

    private final JdkInternals jdk;
    private final Parallelism parallelism;
    private final boolean replacesCarriers;
    private final Watchdog watchdog;
    private final MaintenancePacer maintenance;
    private final List<Shard> shards;
    private final List<Shard> peerShards;
    private final Map<String, CpuMeter> eventLoops = new TreeMap<>();

    /// @param replacesCarriers false for tests of the order of threads, which need a single carrier
    Scheduler(JdkInternals jdk, Parallelism parallelism, int slotsMax, boolean replacesCarriers) {
        this.jdk = jdk;
        this.replacesCarriers = replacesCarriers;
        this.parallelism = parallelism;
        watchdog = new Watchdog(new Supervision(), parallelism);
        int processors = parallelism.processors();
        maintenance = new MaintenancePacer(processors, parallelism::idleNanos, System.nanoTime());
        if (processors < SHARDED_PROCESSORS_MIN) {
            shards = List.of(new Shard(1, parallelism, slotsMax, watchdog, null));
            peerShards = List.of();
        } else {
            shards = meteredShards("client", 3 * processors / 4, slotsMax);
            peerShards = meteredShards("peer", processors / 2, 0);
        }
    }

    private List<Shard> meteredShards(String kind, int count, int slotsMax) {
        List<Shard> made = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            CpuMeter meter = new CpuMeter();
            eventLoops.put(kind + "-io-" + i, meter);
            made.add(new Shard(count, parallelism, Math.ceilDiv(slotsMax, count), watchdog, meter));
        }
        return List.copyOf(made);
    }

    /// Null if the JVM does not allow a custom scheduler.
    ///
    /// @param slotsMax how many carriers may run ordinary threads at once
    public static @Nullable Scheduler create(int processors, int slotsMax) {
        JdkInternals jdk = JdkInternals.find();
        return jdk == null
                ? null
                : new Scheduler(jdk, Parallelism.ofThisMachine(processors), slotsMax, true);
    }

    /// The shards that run threads and poll clients.
    public List<Shard> shards() {
        return shards;
    }

    public List<Shard> peerShards() {
        return peerShards.isEmpty() ? shards : peerShards;
    }

    public MaintenancePacer maintenance() {
        return maintenance;
    }

    public int eventLoopCount() {
        return shards.size() + peerShards.size();
    }

    /// Whether the CPU time of event loops and urgent threads is worth its two system calls per step. With one shard, the
    /// processors are saturated before any one loop is.
    public boolean metersLoops() {
        return shards.size() > 1;
    }

    /// By name. Empty unless it [#metersLoops].
    public Map<String, CpuMeter> eventLoops() {
        return Collections.unmodifiableMap(eventLoops);
    }

    public Thread start(String name, Runnable body) {
        return start(new Strand(this, false, null), name, body);
    }

    /// Starts one of a few long-lived threads that run in every round in which they are ready.
    ///
    /// @param meter receives its CPU time
    public Thread startUrgent(String name, @Nullable CpuMeter meter, Runnable body) {
        return start(new Strand(this, true, meter), name, () -> watchdog.runWithAlarm(body));
    }

    private Thread start(Strand strand, String name, Runnable body) {
        return jdk.virtualThreads(strand).name(name).start(() -> strand.run(body));
    }

    /// A timed park for an urgent thread, which may end a few milliseconds late. False, at once, for any other thread.
    public boolean parkIfUrgent(long nanos) {
        return watchdog.park(nanos);
    }

    /// Whether a thread waits for a carrier of the caller's shard.
    public boolean hasReadyThreads() {
        return jdk.currentCarrier() instanceof Carrier carrier && carrier.shard.hasReadyThreads();
    }

    /// The calling thread will compute for a millisecond or so, which other threads and the sockets are not to wait for.
    public void beginLongTask() {
        if (jdk.currentCarrier() instanceof Carrier carrier) {
            carrier.shard.beginLongTask(carrier);
        }
    }

    /// Notes that the calling thread is about to wait for the disk, which makes it
    /// [disk-bound][Shard] for its next two steps.
    public void noteDiskWait() {
        Strand.noteDiskWait();
    }

    /// The shard for a thread that has become ready.
    ///
    /// @param last null for a new thread
    /// @param followsWaker false for loops, which would gather on the event loop of the busiest client
    Shard place(@Nullable Shard last, boolean followsWaker) {
        if (shards.size() == 1) {
            return shards.getFirst();
        }
        Shard near = last;
        if (followsWaker
                && Thread.currentThread() instanceof Carrier waker
                && shards.contains(waker.shard)) {
            near = waker.shard;
        }
        if (near == null) {
            near = anyShard();
        }
        int load = near.load();
        if (load == 0) {
            return near;
        }
        Shard other = anyShard();
        return 2 * other.load() < load ? other : near;
    }

    private Shard anyShard() {
        return shards.get(ThreadLocalRandom.current().nextInt(shards.size()));
    }

    private final class Supervision implements Watchdog.Carriers {
        @Override
        public boolean check(long nowNanos, long limitNanos) {
            if (!replacesCarriers) {
                return false;
            }
            boolean isBusy = false;
            for (Shard shard : shards) {
                isBusy |= shard.check(nowNanos, limitNanos);
            }
            for (Shard shard : peerShards) {
                isBusy |= shard.check(nowNanos, limitNanos);
            }
            return isBusy;
        }

        @Override
        public void sampleLoad(long nowNanos) {
            parallelism.adjust(nowNanos);
        }

        @Override
        public boolean exist() {
            return shards.stream().anyMatch(Shard::hasCarriers)
                    || peerShards.stream().anyMatch(Shard::hasCarriers);
        }
    }
}
