package io.quorate.region.expiry;

import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Tasks;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.layout.Generation;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.replica.state.StoreData;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Begins the generations of a store's history, and deletes those that have expired, on one thread.
public final class HistoryExpiry {
    /// A replica that is removed may let a generation expire, and sends no notice.
    private static final long IDLE_NANOS = 60_000_000_000L;

    /// The pause after a failure.
    private static final long RETRY_NANOS = 1_000_000_000L;

    private static final long INSTALL_WAIT_NANOS = 50_000_000L;

    /// A rest lasts this many times as long as the page before it, to leave the CPU to statements.
    private static final int REST_SHARE = 4;

    /// About the size of a deletion in a memtable.
    private static final int DELETE_BYTES = 64;

    private final ReplicaContext context;
    private final Env env;
    private final StoreData store;
    private final VersionEngine engine;
    private final Collection<RegionReplica> replicas;
    private final ObjLongConsumer<KeyRange> shrunk;
    private final Mailbox<Boolean> notices = new Mailbox<>();
    private volatile Tasks.@Nullable Task task;
    private volatile boolean isStopped;

    /// How far all regions of the cluster are collected; zero until the collector reports that.
    private final AtomicLong announced = new AtomicLong();

    /// When each generation that is due became so, oldest first.
    private volatile List<Long> dueSinceNanos = List.of();

    /// Since when an announcement has waited for the thread, which a full engine blocks; null if none does.
    private volatile @Nullable Long unreviewedSinceNanos;

    // Owned by the thread.
    private boolean needsReview = true;
    private @Nullable GenerationPurge purge;

    /// @param replicas a live view
    /// @param shrunk is told the ranges of user keys that have lost versions, and their bytes
    public HistoryExpiry(
            ReplicaContext context,
            Collection<RegionReplica> replicas,
            ObjLongConsumer<KeyRange> shrunk) {
        this.replicas = replicas;
        this.context = context;
        this.shrunk = shrunk;
        env = context.env();
        store = context.data();
        engine = context.engine();
    }

    /// Starts a thread of its own, which is within RocksDB most of the time.
    public void start() {
        task = env.tasks().startLoop("region-expire", () -> Priority.BULK.run(this::run));
    }

    /// Ends the thread, after the page that is under way.
    public void stop() {
        isStopped = true;
        notices.post(true);
        Tasks.Task started = task;
        if (started != null) {
            started.join();
        }
    }

    /// Reports that a replica has been collected further. Does not block.
    public void collected() {
        notices.post(true);
    }

    /// Reports that every region of the cluster with older history has logged its collection up to a
    /// timestamp. This store may not have those entries. Does not block.
    public void announce(Timestamp collected) {
        Timestamp before = new Timestamp(announced.getAndAccumulate(collected.value(), Math::max));
        if (collected.isAfter(before) && unreviewedSinceNanos == null) {
            unreviewedSinceNanos = env.clock().nanos();
        }
        if (collected.isAfter(before) || isDiskLow()) {
            notices.post(true);
        }
    }

    /// Returns for how long the oldest generation has been due for deletion.
    public long lagSeconds() {
        List<Long> due = dueSinceNanos;
        Long sinceNanos = due.isEmpty() ? unreviewedSinceNanos : due.getFirst();
        return sinceNanos == null
                ? 0
                : TimeUnit.NANOSECONDS.toSeconds(env.clock().nanos() - sinceNanos);
    }

    private void run() {
        while (!isStopped) {
            AtomicLong waitNanos = new AtomicLong(RETRY_NANOS);
            env.tasks().attempt("region-expire", () -> waitNanos.set(step()));
            List<Boolean> received = new ArrayList<>();
            notices.drain(env, received, Integer.MAX_VALUE, waitNanos.get());
            needsReview |= !received.isEmpty();
        }
    }

    /// Does the next piece of work, and returns how long to wait afterwards.
    private long step() {
        if (!store.installs().tryBeginPage()) {
            return INSTALL_WAIT_NANOS;
        }
        long beganNanos = env.clock().nanos();
        boolean hasMore;
        try {
            if (needsReview || purge == null) {
                review();
            }
            hasMore = purge != null;
            if (purge != null) {
                advance(purge);
            }
        } finally {
            store.installs().endPage();
        }
        boolean isBehind = dueSinceNanos.size() > 1;
        long restNanos = isBehind ? 0 : REST_SHARE * (env.clock().nanos() - beganNanos);
        // A page takes no simulated time, but other work must run between pages there too. A round
        // of collection sends a notice for each region, which must not cause a review each.
        env.tasks().sleepNanos(Math.clamp(restNanos, 1, RETRY_NANOS));
        return hasMore ? 0 : IDLE_NANOS;
    }

    /// Trims the change indexes, begins a generation if it is time, and begins a purge if the oldest
    /// generation has expired.
    private void review() {
        StoreProgress progress;
        try (EngineSnapshot now = engine.snapshot()) {
            replicas.forEach(replica -> replica.trimChanges(now));
            progress = progressIn(now);
        }
        if (!engine.usesGenerations()
                || (progress.wantsNewGeneration(engine.closedGenerations())
                        && !engine.isOpenGenerationEmpty())) {
            engine.beginGeneration(progress.newest());
            // Records may have been written since, to a region that had none.
            try (EngineSnapshot now = engine.snapshot()) {
                progress = progressIn(now);
            }
        }
        List<Generation> closed = engine.closedGenerations();
        noteDue((int) closed.stream().filter(progress::isDue).count());
        unreviewedSinceNanos = null;
        if (purge == null && !closed.isEmpty() && expire(closed.getFirst(), progress)) {
            awaitAppliers();
            purge = new GenerationPurge(engine, progress.ranges());
        }
        needsReview = false;
    }

    private StoreProgress progressIn(EngineSnapshot now) {
        return new StoreProgress(RegionRecords.readProgress(now), new Timestamp(announced.get()));
    }

    /// Returns whether a generation may be deleted. A full store does not wait for its replicas,
    /// since they need that room to apply the entries that collect them. It refuses older reads instead.
    private boolean expire(Generation oldest, StoreProgress progress) {
        if (progress.hasExpired(oldest) || engine.forgottenBefore().isAfter(oldest.newest())) {
            return true;
        }
        if (!isDiskLow() || !progress.announced().isAfter(oldest.newest())) {
            return false;
        }
        // A checksum from before a region's collection covers the history that is about to go.
        replicas.forEach(RegionReplica::forgetChecksums);
        awaitAppliers();
        engine.forgetBefore(progress.announced());
        return true;
    }

    private boolean isDiskLow() {
        return context.groups().diskReserve().isLow();
    }

    private void noteDue(int generations) {
        List<Long> due = new ArrayList<>(dueSinceNanos);
        while (due.size() < generations) {
            due.add(env.clock().nanos());
        }
        dueSinceNanos = List.copyOf(due.subList(0, generations));
    }

    /// Waits until the replicas have published what the engine shows of them. Only then do they
    /// refuse the reads that need the generation.
    private void awaitAppliers() {
        store.merged().exclusive().lock();
        store.merged().exclusive().unlock();
    }

    private void advance(GenerationPurge current) {
        if (!current.isDone()) {
            context.metrics().sweptVersions().add(current.purgePage());
            return;
        }
        purge = null;
        engine.dropOldestGeneration();
        context.written().add(DELETE_BYTES);
        dueSinceNanos = dueSinceNanos.stream().skip(1).toList();
        current.purged().forEach(region -> shrunk.accept(region.keys(), region.bytes()));
    }
}
