package io.quorate.sql.history;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.usage.ThreadTimes;
import io.quorate.common.metrics.Latency;
import io.quorate.sql.internal.NodeHistory.CpuStep;
import io.quorate.sql.internal.NodeHistory.StorageStep;
import io.quorate.sql.monitor.StatementMonitor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the main metrics of a node into one entry. Its sums are the milliseconds covered, the number of readings, the buckets of
/// [#HISTOGRAMS], [#COUNTERS], [#GAUGES], the microseconds that its threads ran and waited, and [#STORAGE_COUNTERS].
/// These positions are stored, so a new metric must follow all others. For one thread at a time.
final class MetricSeries {
    static final String LOCK_WAITS = "quorate_sql_lock_waits_total";
    static final String LOCK_WAIT_MICROS = "quorate_sql_lock_wait_micros_total";

    private static final List<String> HISTOGRAMS =
            List.of(
                    StatementMonitor.LATENCY,
                    "quorate_txn_commit_seconds",
                    "quorate_raftstore_fsync_seconds");

    private static final List<String> COUNTERS =
            List.of(
                    StatementMonitor.ERRORS,
                    "quorate_txn_aborted_total",
                    "quorate_txn_deadlocks_total",
                    LOCK_WAITS,
                    LOCK_WAIT_MICROS,
                    "quorate_region_write_conflicts_total",
                    "quorate_region_reads_total",
                    "quorate_region_commands_total",
                    "quorate_raftstore_log_written_bytes_total",
                    "quorate_raftstore_leader_changes_total");

    private static final List<Gauge> GAUGES =
            List.of(
                    new Gauge("quorate_pgwire_connections_open", 1, 1),
                    new Gauge("quorate_raftstore_cpu_percent", 1, 1),
                    new Gauge("quorate_sql_total_memory_bytes", 1024, 1),
                    new Gauge("quorate_server_disk_free_bytes", 1024, 1),
                    new Gauge("quorate_raftstore_pause_millis", 1, 1),
                    new Gauge("quorate_raftstore_majority_round_trip_micros", 1, 1000));

    /// In the order of [StorageStep].
    private static final List<String> STORAGE_COUNTERS =
            List.of(
                    "quorate_region_disk_reads_total",
                    "quorate_region_disk_read_micros_total",
                    "quorate_region_block_cache_hits_total",
                    "quorate_region_compacted_bytes_total");

    private static final Codec<NodeId> NODE = Codecs.of(NodeId.class);

    private static final int MILLIS = 0;
    private static final int READINGS = 1;
    private static final int FIRST_BUCKET = 2;
    private static final int FIRST_COUNTER = FIRST_BUCKET + HISTOGRAMS.size() * Latency.BUCKETS;
    private static final int FIRST_GAUGE = FIRST_COUNTER + COUNTERS.size();
    private static final int RUN_MICROS = FIRST_GAUGE + GAUGES.size();
    private static final int WAIT_MICROS = RUN_MICROS + 1;
    private static final int FIRST_STORAGE = WAIT_MICROS + 1;

    /// Weeks of such readings add up without overflow.
    private static final long READING_MAX = 1L << 40;

    private final Env env;
    private final Entry nothing;
    private long readings;
    private List<Long> taken;
    private ThreadTimes takenTimes;
    private List<Long> takenStorage;

    /// The units are multiples of the metric's own.
    private record Gauge(String name, long storedUnit, long shownUnit) {}

    MetricSeries(Env env) {
        this.env = env;
        nothing = Entry.of(Codecs.encode(NODE, env.node()), 0);
        taken = totals();
        takenTimes = env.tasks().threadTimes();
        takenStorage = storageTotals();
    }

    /// An entry that covers no time.
    Entry nothing() {
        return nothing;
    }

    /// What has changed since the last call.
    Entry take() {
        List<Long> totals = totals();
        List<Long> sums = new ArrayList<>(FIRST_GAUGE + GAUGES.size());
        for (int i = 0; i < totals.size(); i++) {
            sums.add(Math.max(0, totals.get(i) - taken.get(i)));
        }
        taken = totals;
        for (Gauge gauge : GAUGES) {
            sums.add(
                    Math.clamp(
                            env.metrics().value(gauge.name()) / gauge.storedUnit(),
                            0,
                            READING_MAX));
        }
        return nothing.withSums(sums);
    }

    /// Returns the growth of the threads' times since the last call, which [#take] leaves out
    /// because they cost more to read.
    Entry takeThreadTimes() {
        ThreadTimes times = env.tasks().threadTimes();
        if (times.equals(takenTimes)) {
            return nothing;
        }
        List<Long> sums = new ArrayList<>(Collections.nCopies(RUN_MICROS, 0L));
        sums.add((times.runNanos() - takenTimes.runNanos()) / 1000);
        sums.add((times.waitNanos() - takenTimes.waitNanos()) / 1000);
        takenTimes = times;
        return nothing.withSums(sums);
    }

    /// Returns the growth of the storage engine's counters since the last call.
    Entry takeStorage() {
        List<Long> totals = storageTotals();
        if (totals.equals(takenStorage)) {
            return nothing;
        }
        List<Long> sums = new ArrayList<>(Collections.nCopies(FIRST_STORAGE, 0L));
        for (int i = 0; i < totals.size(); i++) {
            sums.add(totals.get(i) - takenStorage.get(i));
        }
        takenStorage = totals;
        return nothing.withSums(sums);
    }

    private List<Long> storageTotals() {
        return STORAGE_COUNTERS.stream().map(env.metrics()::value).toList();
    }

    /// Returns the work of each node's storage engine in a step.
    static Stream<StorageStep> storageSteps(Step step) {
        return step.entries().stream()
                .filter(entry -> entry.sum(MILLIS) > 0)
                .map(entry ->
                        new StorageStep(
                                step.startMillis(),
                                Codecs.decode(NODE, entry.key()).value(),
                                entry.sum(MILLIS),
                                entry.sum(FIRST_STORAGE),
                                entry.sum(FIRST_STORAGE + 1),
                                entry.sum(FIRST_STORAGE + 2),
                                entry.sum(FIRST_STORAGE + 3)));
    }

    /// Returns the threads' times in a step, for the nodes that have measured them.
    static Stream<CpuStep> cpuSteps(Step step) {
        return step.entries().stream()
                .filter(entry -> entry.sum(RUN_MICROS) > 0 && entry.sum(MILLIS) > 0)
                .map(entry ->
                        new CpuStep(
                                step.startMillis(),
                                Codecs.decode(NODE, entry.key()).value(),
                                entry.sum(MILLIS),
                                entry.sum(RUN_MICROS),
                                entry.sum(WAIT_MICROS)));
    }

    private List<Long> totals() {
        List<Long> totals = new ArrayList<>(FIRST_GAUGE);
        totals.add(env.clock().nanos() / 1_000_000);
        totals.add(readings++);
        for (String name : HISTOGRAMS) {
            Arrays.stream(env.metrics().latency(name).counts()).forEach(totals::add);
        }
        COUNTERS.forEach(name -> totals.add(env.metrics().value(name)));
        return totals;
    }

    static void fill(Entry entry, HistoryRow row) {
        row.add((long) Codecs.decode(NODE, entry.key()).value(), (double) entry.sum(MILLIS) / 1000);
        for (String name : HISTOGRAMS) {
            long[] buckets = buckets(entry, name);
            row.add(
                    Arrays.stream(buckets).sum(),
                    quantileMillis(buckets, 0.5),
                    quantileMillis(buckets, 0.99));
        }
        for (String name : COUNTERS) {
            if (name.equals(LOCK_WAIT_MICROS)) {
                row.addMicros(count(entry, name));
            } else {
                row.add(count(entry, name));
            }
        }
        for (int i = 0; i < GAUGES.size(); i++) {
            double mean = (double) entry.sum(FIRST_GAUGE + i) / (double) entry.sum(READINGS);
            row.add(
                    mean
                            * (double) GAUGES.get(i).storedUnit()
                            / (double) GAUGES.get(i).shownUnit());
        }
    }

    static long[] buckets(Entry entry, String histogram) {
        int first = FIRST_BUCKET + HISTOGRAMS.indexOf(histogram) * Latency.BUCKETS;
        return IntStream.range(first, first + Latency.BUCKETS).mapToLong(entry::sum).toArray();
    }

    static long count(Entry entry, String counter) {
        return entry.sum(FIRST_COUNTER + COUNTERS.indexOf(counter));
    }

    private static @Nullable Double quantileMillis(long[] buckets, double fraction) {
        double seconds = Latency.quantile(buckets, fraction);
        return Double.isNaN(seconds) ? null : seconds * 1000;
    }
}
