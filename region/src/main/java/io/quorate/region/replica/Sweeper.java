package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionId;
import io.quorate.region.layout.KeyedWrites;
import io.quorate.region.mvcc.GarbageScan;
import io.quorate.region.mvcc.HeadUpdates;
import io.quorate.region.mvcc.SweepStep;
import io.quorate.region.replica.state.ChangeIndex;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.split.RegionSize;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// Deletes what nobody can see any more from a replica's data, a page at a time. Each replica does so by
/// itself: what one has deleted and another one not yet, no read and no command can tell.
///
/// A store whose history is in generations deletes versions by [io.quorate.region.expiry] instead,
/// and its sweeps only trim the [ChangeIndex].
final class Sweeper {
    private static final int PAGE_RECORDS = 512;

    /// The records that a sweep examines for each record that is written meanwhile. Sweeps are half
    /// a history window apart, and each walks up to two windows, so four would only just suffice.
    private static final int RECORDS_PER_WRITE = 6;

    /// A sweep is worth it when that part of a region's history was written anew, or so many records.
    private static final int GARBAGE_SHARE = 10;

    private static final long GARBAGE_ALWAYS_WORTH_IT = 50_000;

    /// From this size on a region is swept however few records it has.
    private static final long LARGE_BYTES = 1 << 20;

    private static final int DELETE_BYTES = 64;

    private final ReplicaContext context;
    private final RegionMachine machine;

    /// How many records the last sweep left; zero if there was none since the node started.
    private volatile long kept;

    /// The sweep under way. Owned by the region's sweep thread.
    private @Nullable Pass pass;

    /// One walk through the region's history.
    private static final class Pass {
        /// The safe point of its first page. Later pages may have a later one.
        final Timestamp until;

        final long unsweptAtStart;
        final SweptKeys swept = new SweptKeys();
        ByteSlice from;
        @Nullable ByteSlice unjudged;
        long examined;
        long deleted;

        Pass(RegionMachine machine) {
            until = machine.retention().collected();
            unsweptAtStart = machine.unswept();
            from = machine.descriptor().range().start();
        }
    }

    Sweeper(ReplicaContext context, RegionMachine machine) {
        this.context = context;
        this.machine = machine;
    }

    /// Returns the number of records for which the region asks to be collected; zero if it need not be.
    long garbage() {
        long unswept = machine.unswept();
        if (ClusterFeature.HISTORY_GENERATIONS.isActive(context.env())) {
            return Math.max(unswept, machine.holdsGenerations() ? 1 : 0);
        }
        return isWorthIt(unswept) ? unswept : 0;
    }

    /// Whether a sweep pays after so many records were written. A region of few large rows never reaches the minimum, nor
    /// does one of a small region size: unswept, it would neither free its space nor merge.
    private boolean isWorthIt(long unswept) {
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

    /// Sweeps the next page of the region's history, or the first of a new sweep.
    SweepStep step() {
        // An installed snapshot is swept anew.
        if (!machine.lifecycle().isActive()) {
            pass = null;
            return SweepStep.ENDED;
        }
        if (!context.data().installs().tryBeginPage()) {
            return SweepStep.BLOCKED;
        }
        Pass current = pass == null ? new Pass(machine) : pass;
        // A page that fails ends its sweep.
        pass = null;
        boolean hasMore;
        try {
            hasMore = advance(current);
        } finally {
            context.data().installs().endPage();
        }
        if (!hasMore) {
            finish(current);
            return SweepStep.ENDED;
        }
        pass = current;
        long written = machine.unswept() - current.unsweptAtStart;
        return current.examined < RECORDS_PER_WRITE * written
                ? SweepStep.BEHIND_WRITES
                : SweepStep.ON_PACE;
    }

    /// Sweeps one page, and returns whether another follows.
    private boolean advance(Pass current) {
        KeyRange range = machine.descriptor().range();
        if (context.engine().usesGenerations() || !range.contains(current.from)) {
            return false;
        }
        GarbageScan.Page page =
                sweepPage(
                        new KeyRange(current.from, range.end()),
                        machine.retention().collected(),
                        current.unjudged);
        current.swept.add(page);
        current.examined += page.records();
        current.deleted += page.garbage().writes().size();
        current.unjudged = page.unjudged();
        ByteSlice next = page.resumeAt();
        if (next != null) {
            current.from = next;
        }
        return next != null;
    }

    private void finish(Pass ended) {
        RegionId region = machine.descriptor().id();
        ended.swept.markIn(context.engine());
        ChangeIndex.trim(context.engine(), region, ended.until);
        kept = Math.max(0, ended.examined - ended.deleted);
        ended.swept.subtractFrom(machine.size());
        EngineBatch record = new EngineBatch();
        RegionRecords.putSwept(record, region, ended.until);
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
        machine.cache().rows().update(() -> HeadUpdates.of(KeyedWrites.of(page.garbage())));
        context.written().add((long) DELETE_BYTES * deletes);
        context.metrics().sweptVersions().add(deletes);
        return page;
    }
}
