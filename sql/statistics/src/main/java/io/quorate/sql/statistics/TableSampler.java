package io.quorate.sql.statistics;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.internal.SizeEstimates;
import io.quorate.sql.exec.coprocessor.FragmentCodec;
import io.quorate.sql.exec.coprocessor.SampledRows;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.internal.job.TaskQueue;
import io.quorate.sql.plan.Fragment;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads a table for ANALYZE: a small one by pushdown, a larger one by a task on each region's leader, and of a very
/// large one only some windows.
///
/// The table's estimated bytes are cut into equal strata, each with a window at a random offset. Every row is thus read
/// with the same probability. Errors in the size estimates add variance to the row count, but no bias.
public final class TableSampler {
    private static final String PHASE = "sampling rows";
    private static final long RESULT_BYTES_MIN = 256 << 10;
    private static final long RESULT_BYTES_MAX = 6 << 20;

    /// The bounds of a window are located to this fraction of its size.
    private static final double TOLERANCE = 0.5;

    private final Env env;
    private final RegionClient regions;
    private final Limits limits;

    /// @param directBytesMax a table up to this size needs no tasks
    /// @param wholeBytesMax a table up to this size is read whole; more than all windows together
    public record Limits(long directBytesMax, long wholeBytesMax, int windows, long windowBytes) {
        public static final Limits STANDARD = new Limits(64 << 20, 512 << 20, 128, 1 << 20);
    }

    /// A region's part of the table.
    private record Part(KeyRange range, long bytes) {}

    /// A window, by offsets in the table's bytes.
    private record Span(double from, double to, int half) {}

    public TableSampler(
            Env env,
            Jobs jobs,
            RegionClient regions,
            TransactionManager transactions,
            Functions functions,
            Limits limits) {
        this.env = env;
        this.regions = regions;
        this.limits = limits;
        FragmentCodec codec = new FragmentCodec(functions);
        jobs.serve(
                SampleTask.TYPE,
                (task, _) -> {
                    Transaction reader = transactions.readAt(task.snapshot());
                    try {
                        return Cancellation.callAsMaintenance(
                                env, () -> task.run(env, codec.read(task.code()), reader, regions));
                    } finally {
                        reader.rollback();
                    }
                });
    }

    /// @param fragment has a sample as its output
    public TableSample sample(Job job, Fragment fragment, KeyRange range, Transaction transaction) {
        job.report(PHASE, 0, 0);
        List<Part> parts = hasWritesIn(range, transaction) ? List.of() : partsOf(range);
        long bytes = parts.stream().mapToLong(Part::bytes).sum();
        if (bytes > limits.wholeBytesMax()) {
            TableSample sample =
                    new TableSample(
                            fragment,
                            (double) limits.windows() * limits.windowBytes() / bytes,
                            limits.windows());
            read(job, fragment, transaction, parts, drawSpans(bytes), sample);
            // Otherwise nearly all bytes are deleted rows, and the windows may have missed the
            // others.
            if (sample.read().rowsRead() >= limits.windows() / 4) {
                return sample;
            }
        }
        TableSample whole = new TableSample(fragment, 1, 1);
        if (bytes > limits.directBytesMax() && SampleTask.isPortable(fragment)) {
            read(job, fragment, transaction, parts, List.of(new Span(0, (double) bytes, 0)), whole);
        } else {
            SampleTask.read(fragment, range, transaction, whole.read());
        }
        return whole;
    }

    /// A transaction refuses a program over its own writes. The cursor sends nothing until it is read.
    private static boolean hasWritesIn(KeyRange range, Transaction transaction) {
        try (Transaction.ProgramCursor cursor =
                transaction
                        .statement()
                        .run(List.of(range), Transaction.Program.of(ByteSlice.EMPTY))) {
            return cursor == null;
        }
    }

    /// A region that does not answer counts as one of average size.
    private List<Part> partsOf(KeyRange range) {
        List<Part> parts = new ArrayList<>();
        ByteSlice start = range.start();
        for (RegionLocation location : regions.askLeadersOf(range)) {
            // Regions that merge during the survey overlap.
            KeyRange part = new KeyRange(start, location.region().range().end()).intersect(range);
            parts.add(new Part(part, bytesOf(part, location.leader())));
            start = Check.present(part.end(), "a table's range has an end");
        }
        long average =
                (long)
                        parts.stream()
                                .mapToLong(Part::bytes)
                                .filter(bytes -> bytes > 0)
                                .average()
                                .orElse(1);
        parts.replaceAll(part -> part.bytes() > 0 ? part : new Part(part.range(), average));
        return parts;
    }

    /// 0 if the leader does not answer.
    private long bytesOf(KeyRange part, @Nullable NodeId leader) {
        try {
            return leader == null ? 0 : Math.max(1, SizeEstimates.of(env, leader, part));
        } catch (QuorateException _) {
            Cancellation.check();
            return 0;
        }
    }

    /// A window that passes the end of its stratum continues at the start.
    private List<Span> drawSpans(long bytes) {
        double stratum = (double) bytes / limits.windows();
        List<Span> spans = new ArrayList<>();
        for (int i = 0; i < limits.windows(); i++) {
            double start = i * stratum;
            double from = start + env.random().nextDouble() * stratum;
            double to = from + limits.windowBytes();
            spans.add(new Span(from, Math.min(to, start + stratum), i % 2));
            if (to > start + stratum) {
                spans.add(new Span(start, to - stratum, i % 2));
            }
        }
        return spans;
    }

    private void read(
            Job job,
            Fragment fragment,
            Transaction transaction,
            List<Part> parts,
            List<Span> spans,
            TableSample sample) {
        long total = (long) spans.stream().mapToDouble(span -> span.to() - span.from()).sum();
        job.report(PHASE, 0, total);
        Timestamp snapshot = transaction.statement().readTimestamp();
        long offset = 0;
        for (Part part : parts) {
            List<SampleTask.Window> windows = windowsIn(spans, offset, part.bytes());
            offset += part.bytes();
            if (windows.isEmpty()) {
                continue;
            }
            long bytes =
                    (long)
                            (part.bytes()
                                    * windows.stream()
                                            .mapToDouble(window -> window.to() - window.from())
                                            .sum());
            // Twice its share of the sample, so that all results together are bounded.
            long resultBytes =
                    Math.clamp(
                            (long) (2.0 * SampledRows.BYTES_MAX * bytes / total),
                            RESULT_BYTES_MIN,
                            RESULT_BYTES_MAX);
            Function<ByteSlice, SampleTask> task =
                    code ->
                            new SampleTask(
                                    snapshot,
                                    code,
                                    part.range(),
                                    windows,
                                    TOLERANCE * limits.windowBytes() / part.bytes(),
                                    resultBytes);
            TaskQueue.Callback<List<ByteSlice>> merge =
                    (_, halves) -> {
                        for (int half = 0; half < halves.size(); half++) {
                            sample.add(half, halves.get(half));
                        }
                        job.report(PHASE, job.progress().done() + bytes, total);
                    };
            if (SampleTask.isPortable(fragment)) {
                job.tasks()
                        .submit(
                                SampleTask.TYPE,
                                () -> job.tasks().leaderOf(part.range()),
                                () ->
                                        task.apply(
                                                FragmentCodec.write(
                                                        SampleTask.narrowed(
                                                                fragment, sample.read()))),
                                merge);
            } else {
                merge.done(
                        env.node(),
                        task.apply(ByteSlice.EMPTY).run(env, fragment, transaction, regions));
            }
        }
        job.tasks().awaitAll();
    }

    private static List<SampleTask.Window> windowsIn(List<Span> spans, long offset, long bytes) {
        return spans.stream()
                .filter(span -> span.to() > offset && span.from() < offset + bytes)
                .map(span ->
                        new SampleTask.Window(
                                Math.max(0, (span.from() - offset) / bytes),
                                Math.min(1, (span.to() - offset) / bytes),
                                span.half()))
                .toList();
    }
}
