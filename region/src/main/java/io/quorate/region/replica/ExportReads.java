package io.quorate.region.replica;

import io.quorate.common.env.Cancellation;
import io.quorate.common.internal.Deadline;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.mvcc.ChangedKeys;
import io.quorate.region.mvcc.ReadView;
import io.quorate.region.mvcc.VersionScan;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Answers the requests for versions, in what of their range lies in this region. The range must begin here.
record ExportReads(ReplicaContext context, RegionMachine machine, ReadPipeline reads) {
    /// The most that one page reads of the list of changed keys. It scans if the list is longer.
    private static final long PAGE_LIST_BYTES_MAX = 2 << 20;

    /// The same for a backup, which reads the list once. A longer list has over 300,000 versions, and
    /// to export those takes about as long as to scan a region.
    private static final long BACKUP_LIST_BYTES_MAX = 16 << 20;

    /// A request begins no further page after this time.
    private static final long WORK_NANOS = 2_000_000_000L;

    /// The longest wait for a permit. With the work, it stays below the timeout of the caller.
    private static final long QUEUE_NANOS = 4_000_000_000L;

    RegionReply page(RegionRequest.Export request, Deadline deadline) {
        VersionQuery query = request.query();
        return reads.export(
                request.header(),
                query.range(),
                query.until(),
                context.engine()::snapshot,
                deadline,
                snapshot ->
                        ifRetained(
                                query,
                                here ->
                                        VersionScan.scan(
                                                snapshot,
                                                query,
                                                here,
                                                view(query, request.resolved()),
                                                () ->
                                                        list(
                                                                snapshot,
                                                                here,
                                                                query,
                                                                PAGE_LIST_BYTES_MAX))));
    }

    /// Reads for a backup, as maintenance of this node. It waits for the pending commits of the whole
    /// region, so that the list of changed keys serves all later queries of the backup.
    RegionReply pages(RegionRequest.ExportPages request, Deadline deadline) {
        if (!context.backupReads().acquire(false, QUEUE_NANOS)) {
            return new RegionError.ServerBusy("the store has too many reads for backups");
        }
        try {
            return readPages(request, deadline);
        } finally {
            context.backupReads().release();
        }
    }

    private RegionReply readPages(RegionRequest.ExportPages request, Deadline deadline) {
        VersionQuery query = request.query();
        List<ChangedKeysCache.Entry> listed = new ArrayList<>(1);
        Function<EngineSnapshot, RegionReply> answer =
                snapshot -> ifRetained(query, here -> pages(snapshot, request, here, listed));
        RegionReply reply =
                Cancellation.callAsOwnMaintenance(
                        context.env(),
                        () ->
                                reads.export(
                                        request.header(),
                                        KeyRange.ALL,
                                        query.until(),
                                        context.engine()::uncachedSnapshot,
                                        deadline,
                                        answer));
        // Only an answer has passed the check that its snapshot held the whole region.
        if (reply instanceof RegionReply.Answer) {
            listed.forEach(context.changedKeys()::add);
        }
        return reply;
    }

    /// @param listed takes the list of changed keys if it had to be read
    private RegionReply pages(
            EngineSnapshot snapshot,
            RegionRequest.ExportPages request,
            KeyRange here,
            List<ChangedKeysCache.Entry> listed) {
        VersionQuery query = request.query();
        ChangedKeys changed = knownChanges(here, query);
        if (changed == null) {
            if (reads.isOnFollower() && !machine.changes().isCompleteSince(query.since())) {
                return new RegionError.ServerBusy("its list of changed keys is incomplete");
            }
            KeyRange region = machine.descriptor().range();
            if (!here.equals(here.intersect(region))) {
                return new RegionError.ServerBusy("the region was split during the read");
            }
            changed = list(snapshot, region, query, BACKUP_LIST_BYTES_MAX);
            listed.add(new ChangedKeysCache.Entry(region, query.since(), query.until(), changed));
        }
        Deadline work = Deadline.exactlyIn(context.env(), WORK_NANOS);
        context.metrics().exportRequests().increment();
        RegionReply.Pages reply =
                VersionScan.scanPages(
                        snapshot,
                        query,
                        here,
                        view(query, request.resolved()),
                        changed,
                        request.roomBytes(),
                        () -> work.leftNanos() > 0);
        reply.pages()
                .pages()
                .forEach(page -> context.metrics().exportedBytes().add(page.pageBytes()));
        return reply;
    }

    /// Returns the changed keys if they need not be read, or else null. Called after the snapshot is taken.
    private @Nullable ChangedKeys knownChanges(KeyRange here, VersionQuery query) {
        if (query.withBase()) {
            return ChangedKeys.ALL;
        }
        return machine.recordTimes().areAllBefore(query.since())
                ? ChangedKeys.NONE
                : context.changedKeys().find(here, query);
    }

    /// Answers for the region's part of a query, unless versions of that may be gone. Called after the
    /// snapshot is taken.
    private RegionReply ifRetained(VersionQuery query, Function<KeyRange, RegionReply> answer) {
        Timestamp collected = machine.retention().collected();
        if (query.since().isBefore(collected)) {
            return new RegionError.Forgotten(collected);
        }
        KeyRange here = reads.here(query.range(), false);
        return here == null
                ? new RegionError.KeyNotInRegion(machine.descriptor())
                : answer.apply(here);
    }

    private ChangedKeys list(
            EngineSnapshot snapshot, KeyRange keys, VersionQuery query, long listBytesMax) {
        return machine.changes().read(snapshot, keys, query.since(), query.until(), listBytesMax);
    }

    private ReadView view(VersionQuery query, List<Timestamp> resolved) {
        return new ReadView(query.until(), resolved, List.of(), context.faults());
    }
}
