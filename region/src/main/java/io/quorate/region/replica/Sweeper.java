package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionId;
import io.quorate.region.mvcc.GarbageScan;
import io.quorate.region.mvcc.HeadUpdates;
import io.quorate.region.replica.state.ChangeIndex;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.split.RegionSize;
import io.quorate.tso.api.Timestamp;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Deletes what nobody can see any more from a replica's data, a page at a time. Each replica does so by
/// itself: what one has deleted and another one not yet, no read and no command can tell.
final class Sweeper {
    private static final int PAGE_RECORDS = 512;

    /// It rests so many times as long as it works, for the sake of those who wait for answers.
    private static final int REST_SHARE = 4;

    /// After a page that was mostly live, as after a load. Where the sweep falls behind, pages cease to be so.
    private static final int CLEAN_REST_SHARE = 48;

    /// A sweep is worth it when that part of a region's history was written anew, or so many records.
    private static final int GARBAGE_SHARE = 10;

    private static final long GARBAGE_ALWAYS_WORTH_IT = 50_000;

    /// From this size on a region is swept however few records it has.
    private static final long LARGE_BYTES = 1 << 20;

    private static final int DELETE_BYTES = 64;
    private static final long INSTALL_WAIT_NANOS = 50_000_000L;

    private final ReplicaContext context;
    private final RegionMachine machine;

    /// How many records the last sweep left; zero if there was none since the node started.
    private volatile long kept;

    Sweeper(ReplicaContext context, RegionMachine machine) {
        this.context = context;
        this.machine = machine;
    }

    /// Whether a sweep pays after so many records were written. A region of few large rows never reaches the minimum, nor
    /// does one of a small region size: unswept, it would neither free its space nor merge.
    boolean isWorthIt(long unswept) {
        if (unswept >= context.garbageMin()) {
            return unswept >= Math.min(kept / GARBAGE_SHARE, GARBAGE_ALWAYS_WORTH_IT);
        }
        KeyRange range = machine.descriptor().range();
        return unswept > 0
                && (!machine.mergeState().isManual()
                        || RegionSize.estimate(context.engine(), range) >= LARGE_BYTES)
                && machine.size().hasAtMost(range, unswept * GARBAGE_SHARE);
    }

    /// Whether there is something that an earlier sweep did not come to.
    boolean isBehind() {
        RegionId region = machine.descriptor().id();
        Timestamp swept = RegionRecords.swept(context.engine(), region);
        return swept.isBefore(machine.retention().collected());
    }

    /// Goes through the region's history, unless it is stopped.
    void run(BooleanSupplier stopped) {
        Env env = context.env();
        Timestamp until = machine.retention().collected();
        long left = 0;
        SweptKeys swept = new SweptKeys();
        ByteSlice from = machine.descriptor().range().start();
        ByteSlice unjudged = null;

        while (from != null) {
            // An installed snapshot is swept anew.
            if (stopped.getAsBoolean() || !machine.lifecycle().isActive()) {
                return;
            }
            if (!context.data().installs().tryBeginPage()) {
                env.tasks().sleepNanos(INSTALL_WAIT_NANOS);
                continue;
            }
            long began = env.clock().nanos();
            boolean isClean;
            try {
                KeyRange rest = new KeyRange(from, machine.descriptor().range().end());
                if (rest.isEmpty()) {
                    break;
                }
                GarbageScan.Page page = sweepPage(rest, until, unjudged);
                swept.add(page);
                left += page.records() - page.garbage().writes().size();
                isClean = page.garbage().writes().size() < page.records() / GARBAGE_SHARE;
                from = page.resumeAt();
                unjudged = page.unjudged();
            } finally {
                context.data().installs().endPage();
            }
            long restNanos =
                    (isClean ? CLEAN_REST_SHARE : REST_SHARE) * (env.clock().nanos() - began);
            // A page takes no simulated time, but other work must run between pages there too.
            env.tasks().sleepNanos(from == null ? restNanos : Math.max(1, restNanos));
        }
        swept.markIn(context.engine());
        ChangeIndex.trim(context.engine(), machine.descriptor().id(), until);
        kept = Math.max(0, left);
        swept.subtractFrom(machine.size());
        EngineBatch record = new EngineBatch();
        RegionRecords.putSwept(record, machine.descriptor().id(), until);
        context.engine().write(record);
    }

    private GarbageScan.Page sweepPage(
            KeyRange range, Timestamp until, @Nullable ByteSlice unjudged) {
        GarbageScan.Page page;
        try (EngineSnapshot snapshot = context.engine().snapshot()) {
            page = GarbageScan.page(snapshot, range, until, PAGE_RECORDS, unjudged);
        }
        int deletes = page.garbage().writes().size();
        context.engine().write(page.garbage());
        machine.cache().rows().update(() -> HeadUpdates.of(page.garbage()));
        context.written().add((long) DELETE_BYTES * deletes);
        context.metrics().sweptVersions().add(deletes);
        return page;
    }
}
