package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.internal.job.JobStatus;
import io.quorate.sql.internal.job.LoadJob;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The second half of a round: cuts each index into key ranges by the samples of its runs, splits regions there, and has
/// their leaders load them.
final class LoadPhase {
    private static final Logger log = LoggerFactory.getLogger(LoadPhase.class);

    /// After so many losses in a row the coordinator's node runs the tasks, since the others may not reach each other.
    private static final int REMOTE_LOSSES_MAX = 3;

    private static final int LOSSES_MAX = 10;

    private final BuildJob build;
    private final ScanPhase scans;
    private final Timestamp snapshot;
    private final Timestamp start;
    private final TableRows target;
    private final Deque<KeyRange> waiting = new ArrayDeque<>();
    private final Set<NodeId> lost = new TreeSet<>();

    /// Since the last range was loaded.
    private int losses;

    /// The progress that one range stands for.
    private double regionsPerRange;

    LoadPhase(BuildJob build, ScanPhase scans, Timestamp snapshot, Timestamp start) {
        this.build = build;
        this.scans = scans;
        this.snapshot = snapshot;
        this.start = start;
        target = build.mapping().target();
    }

    /// Whether the region that gets a build's first index is busy, so that its commits would wait for the pages in its log.
    /// Ask before the scans, whose requests would count.
    static boolean isTargetBusy(BuildJob build) {
        List<IndexDescriptor> indexes = indexesOf(build.mapping());
        if (indexes.isEmpty()) {
            return false;
        }
        ByteSlice key = Keys.ofIndex(build.mapping().target().table(), indexes.getFirst()).start();
        return build.node()
                        .regions()
                        .describe(new KeyRange(key, key.successor()))
                        .getFirst()
                        .requestsPerSecond()
                >= LoadJob.BUSY_PER_SECOND_MIN;
    }

    /// Lists the indexes to load. The rows come first: the error for a duplicate entry reads its row.
    private static List<IndexDescriptor> indexesOf(RowMapping mapping) {
        TableDescriptor table = mapping.target().table();
        List<IndexDescriptor> indexes = IndexRecords.withRecords(table, table.secondary());
        if (mapping.isRewrite()) {
            indexes.addFirst(table.primary());
        }
        return indexes;
    }

    /// @param wasTargetBusy the earlier result of [#isTargetBusy]
    void run(boolean wasTargetBusy) {
        build.progress().add(BuildProgress.LOADING, 0);
        List<IndexDescriptor> indexes = indexesOf(build.mapping());
        boolean staysInRegion = !wasTargetBusy && fitsItsRegion(indexes);
        List<List<KeyRange>> ranges =
                indexes.stream().map(index -> split(index, staysInRegion)).toList();
        regionsPerRange =
                (double) scans.regions() / Math.max(1, ranges.stream().mapToInt(List::size).sum());
        for (int i = 0; i < indexes.size(); i++) {
            load(indexes.get(i), ranges.get(i));
        }
    }

    /// Whether the indexes go to one region, which then has no more than a new one gets. Storage that a rewrite
    /// replaces does not count, since it is deleted after the history window.
    private boolean fitsItsRegion(List<IndexDescriptor> indexes) {
        List<KeyRange> keys =
                indexes.stream().map(index -> Keys.ofIndex(target.table(), index)).toList();
        long bytes = keys.stream().mapToLong(each -> bytesOf(scans.samplesIn(each))).sum();
        if (!isWorthSplitting(bytes) || bytes > build.sizes().regionBytes()) {
            return false;
        }
        try {
            KeyRange region = build.locate(keys.getFirst().start());
            if (!keys.stream().allMatch(each -> region.intersect(each).equals(each))) {
                return false;
            }
            return bytes + storedBytes(region) - replacedBytesIn(region)
                    <= build.sizes().regionBytes();
        } catch (QuorateException error) {
            Cancellation.check();
            log.info(
                    "a build is split ahead, since its region is not measured why={}",
                    error.message());
            return false;
        }
    }

    private long replacedBytesIn(KeyRange region) {
        if (!build.mapping().isRewrite()) {
            return 0;
        }
        return Keys.ofTable(build.mapping().source().table()).stream()
                .map(region::intersect)
                .filter(part -> !part.isEmpty())
                .mapToLong(this::storedBytes)
                .sum();
    }

    /// Estimates the size of a range. A region that does not answer counts as empty, and splits by size if it must.
    private long storedBytes(KeyRange range) {
        return build.node().regions().describe(range).stream()
                .mapToLong(status -> Objects.requireNonNullElse(status.bytes(), 0L))
                .sum();
    }

    private long bytesOf(List<ScanTask.Sample> samples) {
        return weightOf(samples) * build.sizes().sampleBytes();
    }

    private static long weightOf(List<ScanTask.Sample> samples) {
        return samples.stream().mapToLong(ScanTask.Sample::weight).sum();
    }

    /// Returns the keys that cut sorted samples into this many parts of equal weight.
    private static List<ByteSlice> quantiles(List<ScanTask.Sample> samples, int parts) {
        List<ByteSlice> keys = new ArrayList<>();
        long total = weightOf(samples);
        long passed = 0;
        for (ScanTask.Sample sample : samples) {
            passed += sample.weight();
            while (keys.size() + 1 < parts && (keys.size() + 1) * total / parts < passed) {
                keys.add(sample.key());
            }
        }
        return keys;
    }

    private boolean isWorthSplitting(long bytes) {
        return bytes >= build.sizes().regionBytes() / 4;
    }

    /// Splits regions for an index, and returns the ranges of its tasks, one from each region in turn.
    private List<KeyRange> split(IndexDescriptor index, boolean staysInRegion) {
        KeyRange whole = Keys.ofIndex(target.table(), index);
        List<ScanTask.Run> runs = scans.runsIn(whole);
        if (runs.isEmpty()) {
            return List.of();
        }
        List<ScanTask.Sample> samples = scans.samplesIn(whole);
        long bytes = bytesOf(samples);
        int regions = (int) Math.max(1, Math.ceilDiv(bytes, build.sizes().regionBytes()));
        int loads = build.sizes().loadsFor(bytes / regions, runs.size());
        List<ByteSlice> bounds = new ArrayList<>();
        bounds.add(Collections.min(runs.stream().map(run -> run.range().start()).toList()));
        int count = regions * loads;
        bounds.addAll(quantiles(samples, count));
        bounds.add(Check.present(whole.end(), "an index has an end"));
        // Also at the first key: a region that the load overfilled would be scanned for its split.
        for (int i = 0; i < count && !staysInRegion && isWorthSplitting(bytes); i += loads) {
            Cancellation.check();
            build.node().loader().splitAhead(bounds.get(i));
        }
        List<KeyRange> ranges = new ArrayList<>();
        for (int part = 0; part < loads; part++) {
            for (int i = part; i < count; i += loads) {
                ranges.add(new KeyRange(bounds.get(i), bounds.get(i + 1)));
            }
        }
        ranges.removeIf(KeyRange::isEmpty);
        return ranges;
    }

    private void load(IndexDescriptor index, List<KeyRange> ranges) {

        waiting.addAll(ranges);
        while (!waiting.isEmpty()) {
            for (int i = 0; i < build.window(); i++) {
                submitNext(index);
            }
            build.job().tasks().awaitAll();
            if (!lost.isEmpty()) {
                if (++losses == LOSSES_MAX) {
                    throw new QuorateException(
                            ErrorCode.IO_ERROR,
                            "could not read the temporary files of job "
                                    + JobStatus.numberOf(build.job().id())
                                    + " on node "
                                    + lost.iterator().next().value());
                }
                scans.repeat(lost, losses >= REMOTE_LOSSES_MAX);
                lost.clear();
            }
        }
    }

    private void submitNext(IndexDescriptor index) {
        KeyRange range = lost.isEmpty() ? waiting.poll() : null;
        if (range == null) {
            return;
        }
        KeyRange first = range.intersect(build.locate(range.start()));
        LoadTask task =
                new LoadTask(
                        build.job().id(),
                        range,
                        scans.runsIn(range).stream().map(ScanTask.Run::address).toList(),
                        start,
                        build.owner() instanceof BuildOwner.Concurrent,
                        build.sizes().pageBytes());
        build.job()
                .tasks()
                .submit(
                        LoadTask.TYPE,
                        build.place(first, losses >= REMOTE_LOSSES_MAX),
                        () -> task,
                        (_, output) -> {
                            finish(index, range, output);
                            submitNext(index);
                        });
    }

    private void finish(IndexDescriptor index, KeyRange range, LoadTask.Output output) {
        switch (output) {
            case LoadTask.Duplicate(KeyValue entry) ->
                    throw build.owner().duplicate(index, rowOf(index, entry));
            case LoadTask.Lost(NodeId node) -> {
                lost.add(node);
                waiting.add(range);
            }
            case LoadTask.Loaded loaded -> {
                losses = 0;
                if (build.owner() instanceof BuildOwner.Concurrent concurrent) {
                    concurrent.repair(loaded.refused());
                }
                ByteSlice next = loaded.next();
                if (next == null) {
                    build.progress().add(BuildProgress.LOADING, regionsPerRange);
                } else {
                    waiting.addFirst(new KeyRange(next, range.end()));
                }
            }
        }
    }

    private @Nullable Object[] rowOf(IndexDescriptor index, KeyValue entry) {
        if (index.equals(target.table().primary())) {
            return target.decodePrimaryKey(entry.key(), entry.value());
        }
        BuildNode node = build.node();
        Transaction reader =
                node.transactions()
                        .readAt(build.mapping().isRewrite() ? node.timestamps().get() : snapshot);
        ByteSlice key = target.rowKeyOf(index, entry.key(), entry.value());
        @Nullable Object[] row =
                target.decode(
                        key,
                        Check.present(reader.statement().get(key), "an entry has a row"),
                        LongValueReader.of(reader.statement()));
        build.plan()
                .hiddenColumns(ExecutionContext.ofPart(reader.statement(), build.limits()))
                .accept(row);
        return row;
    }
}
