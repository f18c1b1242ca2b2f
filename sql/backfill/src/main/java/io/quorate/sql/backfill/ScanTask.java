package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Added;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.internal.job.JobResources;
import io.quorate.sql.internal.job.TaskType;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.LongValueWriter;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads rows at a snapshot, and leaves their keys in sorted runs on its node. Each attempt gives the same keys.
///
/// @param plan a [BuildPlan]
/// @param round the start timestamp of its round; runs of earlier rounds are deleted
/// @param rowIds what new hidden row ids begin with
/// @param isShared whether writers go on during the build
/// @param longValueBytesMin the threshold for rewritten rows; null if all values stay in their rows
record ScanTask(
        ByteSlice plan,
        KeyRange range,
        Timestamp snapshot,
        Timestamp round,
        Timestamp rowIds,
        long bytesMax,
        int sampleBytes,
        long memoryBytes,
        long fileBytesMax,
        @Added(1) boolean isShared,
        @Added(2) @Nullable Integer longValueBytesMin) {
    static final TaskType<ScanTask, Output> TYPE =
            new TaskType<>(
                    "build-scan",
                    Codecs.versioned(1, ScanTask.class),
                    Codecs.versioned(1, Output.class));

    sealed interface Output {}

    /// @param next the first row that was not read; null if none is left
    /// @param freeBytes of the node's disk; nullable only because it is [Added]
    /// @param weights of each run's samples; null before [ClusterFeature#WEIGHTED_SAMPLES]
    @Tag(1)
    record Sorted(
            List<Run> runs,
            long rows,
            @Nullable ByteSlice next,
            @Added(1) @Nullable Long freeBytes,
            @Added(2) @Nullable List<List<Integer>> weights)
            implements Output {
        /// Returns the samples of the runs that may have keys in a range.
        List<Sample> samplesIn(KeyRange range) {
            List<Sample> samples = new ArrayList<>();
            for (int run = 0; run < runs.size(); run++) {
                List<ByteSlice> keys =
                        runs.get(run).meets(range) ? runs.get(run).samples() : List.of();
                for (int i = 0; i < keys.size(); i++) {
                    samples.add(
                            new Sample(keys.get(i), weights == null ? 1 : weights.get(run).get(i)));
                }
            }
            return samples;
        }
    }

    /// A point at which the keys of a run can be cut.
    ///
    /// @param weight how many times `sampleBytes` the sample stands for
    record Sample(ByteSlice key, int weight) {}

    /// It stopped at a duplicate, whose error only the session can word.
    @Tag(2)
    record Duplicate() implements Output {}

    /// A function asked for the session, as `to_tsvector` does for a user's configuration.
    @Tag(3)
    record NeedsSession() implements Output {}

    /// Keys of one index.
    ///
    /// @param range encloses the keys. Its ends and the samples are bounded prefixes of keys
    record Run(
            RunAddress address,
            KeyRange range,
            long bytes,
            int blockBytesMax,
            List<ByteSlice> samples) {
        boolean meets(KeyRange other) {
            return !range.intersect(other).isEmpty();
        }
    }

    Output run(BuildNode node, JobResources resources) {
        try {
            return run(
                    node,
                    resources,
                    (index, _, _) ->
                            new QuorateException(ErrorCode.UNIQUE_VIOLATION, index.name()));
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.UNIQUE_VIOLATION) {
                return new Duplicate();
            }
            if (Restart.of(error) == Restart.NEEDS_SESSION) {
                return new NeedsSession();
            }
            throw error;
        }
    }

    Output run(BuildNode node, JobResources resources, TableLoad.Duplicates duplicates) {
        RunStore store = resources.get(RunStore.class, () -> new RunStore(fileBytesMax));
        store.dropBefore(round);
        Transaction reader = node.transactions().readAt(snapshot);
        PeekedRows rows = new PeekedRows(reader, range);
        try (Workspace workspace = node.newWorkspace(memoryBytes, store.quota());
                RunWriter runs =
                        new RunWriter(node, store, round, sampleBytes, workspace.spillable())) {
            RowMapping mapping =
                    BuildPlan.decode(plan, node.expressions())
                            .mapping(ExecutionContext.ofPart(reader.statement(), workspace));
            TableLoad load =
                    new TableLoad(
                            mapping.target(),
                            mapping.target().table().secondary(),
                            runs,
                            workspace,
                            duplicates,
                            () -> rowIds,
                            Objects.requireNonNullElse(longValueBytesMin, LongValueWriter.NEVER));
            LongValueReader longValues = LongValueReader.of(reader.statement());
            rows.read(
                    Long.MAX_VALUE,
                    bytesMax,
                    row -> mapping.addTo(load, row, longValues, reader.statement()));
            load.finish();
            node.env().metrics().counter("quorate_sql_build_scanned_rows_total").add(rows.rows());
            return new Sorted(
                    runs.written(),
                    rows.rows(),
                    rows.nextKey(),
                    node.env().disk().freeBytes(),
                    ClusterFeature.WEIGHTED_SAMPLES.isActive(node.env()) ? runs.weights() : null);
        } finally {
            rows.close();
        }
    }
}
