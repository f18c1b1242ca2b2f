package io.quorate.sql.statistics;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.internal.SizeEstimates;
import io.quorate.sql.exec.coprocessor.FragmentCodec;
import io.quorate.sql.exec.coprocessor.SampleRun;
import io.quorate.sql.exec.coprocessor.SampledRows;
import io.quorate.sql.internal.job.TaskType;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.Pushdown;
import io.quorate.sql.row.LongValueReader;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Samples and sketches some windows of one region.
///
/// @param code an encoded [Fragment]
/// @param tolerance of the windows' bounds, as a fraction of the range
/// @param bytesMax of the rows in the result of each half
record SampleTask(
        Timestamp snapshot,
        ByteSlice code,
        KeyRange range,
        List<Window> windows,
        double tolerance,
        long bytesMax) {
    /// Its output is a result for each half of a [TableSample].
    static final TaskType<SampleTask, List<ByteSlice>> TYPE =
            new TaskType<>(
                    "analyze-sample",
                    Codecs.versioned(1, SampleTask.class),
                    Codecs.list(ByteSlice.class));

    /// Sampled together where regions do not.
    private static final int PAGE_ROWS = 32_768;

    /// The rows between two fractions of the range's bytes.
    record Window(double from, double to, int half) {}

    List<ByteSlice> run(Env env, Fragment fragment, Transaction transaction, RegionClient regions) {
        RegionLocation location = regions.askLeadersOf(range).getFirst();
        NodeId store =
                Objects.requireNonNullElse(
                        location.leader(), location.region().replicas().getFirst());
        KeyQuantiles keys =
                new KeyQuantiles(range, part -> SizeEstimates.of(env, store, part), transaction);
        List<SampledRows> halves =
                Stream.generate(() -> new SampledRows(fragment, TableSample.ROWS_MAX, bytesMax))
                        .limit(2)
                        .toList();
        for (Window window : windows) {
            KeyRange part =
                    new KeyRange(
                            keys.keyAt(window.from(), tolerance),
                            keys.keyAt(window.to(), tolerance));
            if (!part.isEmpty()) {
                read(fragment, part, transaction, halves.get(window.half()));
            }
        }
        return halves.stream().map(SampledRows::toResult).toList();
    }

    /// Whether other nodes can decode the fragment.
    static boolean isPortable(Fragment fragment) {
        return fragment.keyTypes().stream().allMatch(Pushdown::isPortable);
    }

    /// Adds all rows of a range to a sample.
    static void read(
            Fragment fragment, KeyRange range, Transaction transaction, SampledRows sampled) {
        Transaction.ProgramCursor pages =
                isPortable(fragment)
                        ? transaction
                                .statement()
                                .run(
                                        List.of(range),
                                        new Transaction.Program(
                                                FragmentCodec.write(narrowed(fragment, sampled)),
                                                true))
                        : null;
        if (pages == null) {
            readHere(fragment, range, transaction, sampled);
            return;
        }
        try (pages) {
            for (Transaction.Piece page = pages.next(); page != null; page = pages.next()) {
                Cancellation.check();
                if (!sampled.add(page.result())) {
                    readHere(fragment, page.range(), transaction, sampled);
                }
                pages.continueWith(FragmentCodec.write(narrowed(fragment, sampled)));
            }
        }
    }

    /// Asks only for the rows that can still get into the sample.
    static Fragment narrowed(Fragment fragment, SampledRows sampled) {
        return new Fragment(
                fragment.keyTypes(),
                fragment.columns(),
                List.of(),
                new Fragment.Output.Sample(
                        ((Fragment.Output.Sample) fragment.output()).seed(), sampled.lotEnd()));
    }

    /// Rows that the regions do not know, or know no program for.
    private static void readHere(
            Fragment fragment, KeyRange range, Transaction transaction, SampledRows sampled) {
        SampleRun run = newRun(fragment, transaction, sampled);
        long rows = 0;
        try (Transaction.RowCursor cursor = transaction.statement().scan(range, false, PAGE_ROWS)) {
            for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                Cancellation.step();
                run.take(row.key(), row.value());
                if (++rows % PAGE_ROWS == 0) {
                    sampled.add(run.result());
                    run = newRun(fragment, transaction, sampled);
                }
            }
        }
        sampled.add(run.result());
    }

    private static SampleRun newRun(
            Fragment fragment, Transaction transaction, SampledRows sampled) {
        SampleRun run = new SampleRun(narrowed(fragment, sampled));
        run.readLongValuesWith(LongValueReader.of(transaction.statement()));
        return run;
    }
}
