package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionLocation;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.internal.job.JobPart;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.LongValueWriter;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Coordinates one build: chooses where it runs, and takes it through its rounds.
final class Build {
    /// A concurrent build has about this many rounds or more. More lose less when the coordinator dies; in fewer, the
    /// sorted entries lie closer together.
    private static final int CONCURRENT_ROUNDS = 5;

    private static final int ROUND_ROWS_MIN = 1_024;
    private static final int REPORT_ROWS = 16_384;

    private final BuildNode node;
    private final RowMapping mapping;
    private final BuildOwner owner;
    private final Workspace limits;
    private final long rowsTotal;
    private final BuildSizes sizes;
    private final ByteSlice end;

    /// Chosen once, so that every attempt of a task gives the same keys.
    private final int longValueBytesMin;

    /// The reader of the current round. This field and the next two change with each round.
    private Transaction reader;

    private KeyRange rest;
    private PeekedRows rows;
    private long rowsDone;

    /// Whether the coordinator could still do the current round by itself instead.
    private boolean isRepeatable;

    Build(BuildNode node, RowMapping mapping, BuildOwner owner, Workspace limits, long rowsTotal) {
        this.node = node;
        this.mapping = mapping;
        this.owner = owner;
        this.limits = limits;
        this.rowsTotal = rowsTotal;
        sizes = BuildSizes.of(node, owner instanceof BuildOwner.Concurrent);
        end = Check.present(mapping.sourceRange().end(), "an index has an end");
        beginRound(mapping.sourceRange().start());
        longValueBytesMin = LongValueWriter.bytesMin(node.env());
    }

    void run() {
        try {
            if (!rows.exceeds(sizes.smallBytes())) {
                runHere(null);
                return;
            }
            switch (owner) {
                case BuildOwner.Exclusive exclusive ->
                        node.jobs().runInParts(exclusive.spec(), this::runLarge);
                case BuildOwner.Concurrent concurrent -> runLarge(concurrent.job());
            }
        } finally {
            rows.close();
        }
    }

    private void runLarge(JobPart part) {
        BuildPlan plan = owner.plan();
        if (plan == null || !plan.isPortable() || !tryTasks(part, plan)) {
            node.jobs().runPart(part, this::runHere);
        }
    }

    /// False if the runs found no room. The coordinator needs none for what fits into memory or is in order already.
    private boolean tryTasks(JobPart part, BuildPlan plan) {
        KeySink sink =
                owner instanceof BuildOwner.Exclusive exclusive ? exclusive.newSink(limits) : null;
        try {
            node.jobs().runPart(part, job -> runTasks(job, plan));
        } catch (QuorateException error) {
            if (isRepeatable
                    && (error.code() == ErrorCode.CONFIGURATION_LIMIT_EXCEEDED
                            || error.code() == ErrorCode.DISK_FULL)) {
                restartRound();
                return false;
            }
            throw error;
        }
        if (sink != null) {
            sink.finish();
        }
        return true;
    }

    private void runTasks(Job job, BuildPlan plan) {
        List<RegionLocation> regions = node.regions().askLeadersOf(rest);
        int nodes = (int) regions.stream().map(RegionLocation::leader).distinct().count();
        boolean isConcurrent = owner instanceof BuildOwner.Concurrent;
        int regionsMax =
                isConcurrent
                        ? Math.max(
                                nodes * node.processors(),
                                Math.ceilDiv(regions.size(), CONCURRENT_ROUNDS))
                        : Integer.MAX_VALUE;
        BuildJob build =
                new BuildJob(
                        node,
                        job,
                        plan,
                        mapping,
                        owner,
                        limits,
                        sizes,
                        new BuildProgress(job, regions.size()),
                        nodes,
                        longValueBytesMin);
        boolean isTargetBusy = LoadPhase.isTargetBusy(build);
        ByteSlice next;
        do {
            Timestamp snapshot = reader.statement().readTimestamp();
            Timestamp start = isConcurrent ? snapshot : node.timestamps().get();
            ScanPhase scans = new ScanPhase(build, snapshot, start, rest, regionsMax);
            next = scans.run();
            if (next == null) {
                restartRound();
                runHere(job);
                return;
            }
            isRepeatable = isConcurrent;
            new LoadPhase(build, scans, snapshot, start).run(isTargetBusy);
        } while (advanceTo(next));
    }

    /// Runs each round as one scan whose sorted keys go straight into pages.
    ///
    /// @param job null for a small table
    private void runHere(@Nullable Job job) {
        ByteSlice next;
        do {
            try (Workspace workspace = node.newWorkspace(limits.quotaBytes(), limits.fileQuota())) {
                KeySink sink =
                        switch (owner) {
                            case BuildOwner.Exclusive exclusive -> exclusive.newSink(workspace);
                            case BuildOwner.Concurrent concurrent ->
                                    new RoundPages(
                                            node,
                                            reader.statement().readTimestamp(),
                                            true,
                                            sizes.pageBytes(),
                                            concurrent::repair);
                        };
                TableLoad load =
                        new TableLoad(
                                mapping.target(),
                                mapping.target().table().secondary(),
                                sink,
                                workspace,
                                (index, row, _) -> owner.duplicate(index, row),
                                node.timestamps(),
                                longValueBytesMin);
                if (owner instanceof BuildOwner.Concurrent concurrent) {
                    long rowsMax = Math.max(ROUND_ROWS_MIN, rowsTotal / CONCURRENT_ROUNDS + 1);
                    long bytesMax = sizes.roundBytes(node.env().disk().freeBytes());
                    concurrent.inSession(() -> scanHere(load, rowsMax, bytesMax, job));
                } else {
                    scanHere(load, Long.MAX_VALUE, Long.MAX_VALUE, job);
                }
                next = rows.nextKey();
                report(job, BuildProgress.LOADING);
                load.finish();
                rowsDone += rows.rows();
            }
        } while (advanceTo(next == null ? end : next));
    }

    private void scanHere(TableLoad load, long rowsMax, long bytesMax, @Nullable Job job) {
        LongValueReader longValues = LongValueReader.of(reader.statement());
        while (rows.rows() < rowsMax && rows.bytes() < bytesMax && rows.nextKey() != null) {
            report(job, BuildProgress.SCANNING);
            long before = rows.rows();
            rows.read(
                    Math.min(rowsMax, before + REPORT_ROWS),
                    bytesMax,
                    row -> mapping.addTo(load, row, longValues, reader.statement()));
            if (owner instanceof BuildOwner.Concurrent concurrent) {
                concurrent.scanned(rows.rows() - before);
            }
        }
    }

    /// A row counts once when it is scanned, and once when it is loaded.
    private void report(@Nullable Job job, String phase) {
        if (job != null) {
            job.report(
                    phase,
                    2 * rowsDone + rows.rows(),
                    rowsTotal == 0 ? 0 : 2 * Math.max(rowsTotal, rowsDone + rows.rows()));
        }
    }

    /// Ends a round, and begins the next if rows are left.
    private boolean advanceTo(ByteSlice next) {
        rows.close();
        if (owner instanceof BuildOwner.Concurrent concurrent) {
            concurrent.checkpoint(next);
        }
        if (next.equals(end)) {
            return false;
        }
        beginRound(next);
        return !rest.isEmpty();
    }

    /// Discards the progress that tasks have reported for the current round.
    private void restartRound() {
        rows.close();
        beginRound(rest.start());
    }

    private void beginRound(ByteSlice from) {
        isRepeatable = true;
        BuildOwner.Concurrent.Round round =
                switch (owner) {
                    case BuildOwner.Exclusive exclusive ->
                            new BuildOwner.Concurrent.Round(exclusive.reader(), from);
                    case BuildOwner.Concurrent concurrent -> concurrent.beginRound();
                };
        reader = round.reader();
        rest = new KeyRange(round.from(), end);
        rows = new PeekedRows(reader, rest);
    }
}
