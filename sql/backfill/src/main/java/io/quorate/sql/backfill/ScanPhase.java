package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.exec.spill.FileQuota;
import io.quorate.sql.internal.job.TaskQueue;
import io.quorate.sql.row.LongValueWriter;
import io.quorate.tso.api.Timestamp;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The first half of a round: has the leaders of the next regions scan them until the round is full, and keeps track of
/// their runs.
final class ScanPhase {
    /// A load task may hold a block from each scan, and the coordinator holds all samples.
    private static final long MERGE_BYTES_MAX = 32 << 20;

    private final BuildJob build;
    private final ByteSlice plan;
    private final Timestamp snapshot;
    private final Timestamp start;
    private final int regionsMax;

    /// By their first keys.
    private final Map<ByteSlice, Scanned> scans = new TreeMap<>();

    private final Map<NodeId, Long> runBytes = new TreeMap<>();
    private KeyRange rest;
    private int regions;
    private long mergeBytes;
    private boolean isFull;
    private boolean needsSession;

    private record Scanned(ScanTask task, NodeId node, ScanTask.Sorted output) {}

    ScanPhase(BuildJob build, Timestamp snapshot, Timestamp start, KeyRange rest, int regionsMax) {
        this.build = build;
        this.snapshot = snapshot;
        this.start = start;
        this.rest = rest;
        this.regionsMax = regionsMax;
        plan = build.plan().encode();
    }

    /// Returns the key at which the next round begins; null if only the session can compute some of the rows.
    @Nullable ByteSlice run() {
        build.progress().add(BuildProgress.SCANNING, 0);
        // The scans that are under way when the round gets full add to it.
        long window =
                Math.clamp(
                        build.sizes().roundBytesMax() / build.sizes().regionBytes() * build.nodes(),
                        1,
                        build.window());
        for (long i = 0; i < window; i++) {
            submitRegion();
        }
        build.job().tasks().awaitAll();
        return needsSession ? null : rest.start();
    }

    int regions() {
        return regions;
    }

    /// The runs that may have keys in a range, in the order of their rows.
    List<ScanTask.Run> runsIn(KeyRange range) {
        return scans.values().stream()
                .flatMap(scan -> scan.output().runs().stream())
                .filter(run -> run.meets(range))
                .toList();
    }

    /// Returns the samples of [#runsIn], in key order.
    List<ScanTask.Sample> samplesIn(KeyRange range) {
        return scans.values().stream()
                .flatMap(scan -> scan.output().samplesIn(range).stream())
                .sorted(Comparator.comparing(ScanTask.Sample::key))
                .toList();
    }

    /// Repeats the scans whose runs these nodes held.
    void repeat(Set<NodeId> lost, boolean isHere) {
        for (Scanned scan : scans.values()) {
            if (lost.contains(scan.node())) {
                submit(scan.task(), isHere, (_, _) -> {});
            }
        }
        build.job().tasks().awaitAll();
    }

    private void submitRegion() {
        if (isFull || needsSession || regions == regionsMax || rest.isEmpty()) {
            return;
        }
        KeyRange part = rest.intersect(build.locate(rest.start()));
        rest = new KeyRange(Check.present(part.end(), "an index has an end"), rest.end());
        regions++;
        submitRange(part);
    }

    private void submitRange(KeyRange range) {
        Timestamp rowIds =
                build.mapping().makesRowIds() ? build.node().timestamps().get() : Timestamp.ZERO;
        ScanTask task =
                new ScanTask(
                        plan,
                        range,
                        snapshot,
                        start,
                        rowIds,
                        build.sizes().scanBytes(),
                        build.sizes().sampleBytes(),
                        build.limits().quotaBytes(),
                        build.limits().fileQuota().bytesMax(),
                        build.owner() instanceof BuildOwner.Concurrent,
                        build.longValueBytesMin() == LongValueWriter.NEVER
                                ? null
                                : build.longValueBytesMin());
        submit(
                task,
                false,
                (node, output) -> {
                    count(node, output);
                    ByteSlice next = output.next();
                    if (next != null) {
                        submitRange(new KeyRange(next, range.end()));
                    } else {
                        build.progress().add(BuildProgress.SCANNING, 1);
                        submitRegion();
                    }
                });
    }

    private void submit(ScanTask task, boolean isHere, TaskQueue.Callback<ScanTask.Sorted> then) {
        build.job()
                .tasks()
                .submit(
                        ScanTask.TYPE,
                        build.place(task.range(), isHere),
                        () -> task,
                        (node, output) -> {
                            switch (output) {
                                case ScanTask.Sorted sorted -> {
                                    scans.put(
                                            task.range().start(), new Scanned(task, node, sorted));
                                    then.done(node, sorted);
                                }
                                case ScanTask.Duplicate() -> throwDuplicate(task);
                                case ScanTask.NeedsSession() -> needsSession = true;
                            }
                        });
    }

    private void throwDuplicate(ScanTask task) {
        task.run(
                build.node(),
                build.job().resources(),
                (index, row, _) -> build.owner().duplicate(index, row));
        throw Check.unreachable("a repeated scan finds the same duplicate");
    }

    private void count(NodeId node, ScanTask.Sorted output) {
        long held =
                runBytes.merge(
                        node,
                        output.runs().stream().mapToLong(ScanTask.Run::bytes).sum(),
                        Long::sum);
        mergeBytes += output.runs().stream().mapToInt(ScanTask.Run::blockBytesMax).max().orElse(0);
        for (ScanTask.Run run : output.runs()) {
            mergeBytes += run.samples().stream().mapToLong(ByteSlice::length).sum();
        }
        long fileBytesMax = build.limits().fileQuota().bytesMax();
        isFull |=
                held >= build.sizes().roundBytes(output.freeBytes())
                        || mergeBytes >= MERGE_BYTES_MAX
                        || (fileBytesMax != FileQuota.UNLIMITED && held >= fileBytesMax / 2);
        if (build.owner() instanceof BuildOwner.Concurrent concurrent) {
            concurrent.scanned(output.rows());
        }
    }
}
