package io.quorate.sql.history;

import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.internal.Deadline;
import io.quorate.common.internal.Periodic;
import io.quorate.common.trace.Wait;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.statistics.UsageTally.Count;
import io.quorate.sql.internal.NodeHistory;
import io.quorate.sql.monitor.StatementMonitor;
import io.quorate.sql.monitor.StatementTotals;
import io.quorate.sql.statistics.ClusterUsage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Records a node's history, and answers queries for it. It reads the metrics every second, and everything else when a step ends or is
/// asked for. A statement therefore pays nothing unless it waits, is slow or fails.
public final class HistoryRecorder implements NodeHistory {
    private static final long SECOND_NANOS = 1_000_000_000L;

    /// Regions report their sampled keys a second or so after the requests.
    private static final int LATE_SAMPLE_SECONDS = 10;

    private final Env env;
    private final Supplier<@Nullable Catalog> catalogs;
    private final ClusterUsage usage;
    private final StatementMonitor monitor;
    private final LongAdder lockWaits;
    private final LongAdder lockWaitMicros;
    private final KeySeries keys;
    private final HistoryStore store;
    private final Periodic sampler;
    private final long startNanos;
    private final long startSecond;

    /// The running step of each series.
    private final List<Tally> running =
            Arrays.stream(Series.values())
                    .map(series -> new Tally(series, series.heldBytesMax()))
                    .toList();

    private volatile boolean isClosed;

    // Guarded by this.
    private final MetricSeries metrics;
    private long runningSinceMillis;
    private Entry runningSecond;
    private long endedSeconds;

    /// The erasures that also apply to late samples, each with its last second.
    private final Map<Erasure, Long> recentErasures = new LinkedHashMap<>();

    /// The metrics of the latest seconds, newest first.
    private final Deque<Entry> seconds = new ArrayDeque<>();

    /// Starts to record.
    ///
    /// @param catalogs gives null until the node has loaded one
    /// @param isDiskLow whether only the disk's reserve is left
    public HistoryRecorder(
            Env env,
            Supplier<@Nullable Catalog> catalogs,
            ClusterUsage usage,
            StatementMonitor monitor,
            BooleanSupplier isDiskLow) {
        this.env = env;
        this.catalogs = catalogs;
        this.usage = usage;
        this.monitor = monitor;
        lockWaits = env.metrics().counter(MetricSeries.LOCK_WAITS);
        lockWaitMicros = env.metrics().counter(MetricSeries.LOCK_WAIT_MICROS);
        keys = new KeySeries(env.clock(), catalogs);
        metrics = new MetricSeries(env);
        store = new HistoryStore(env, () -> !isDiskLow.getAsBoolean());
        // Readings fall on whole seconds, when the node wakes for its other loops.
        long wallMillis = env.clock().wallMillis();
        startNanos = env.clock().nanos() - wallMillis % 1000 * 1_000_000;
        startSecond = wallMillis / 1000;
        runningSinceMillis = Step.startOf(wallMillis, Step.SHORTEST_MILLIS);
        runningSecond = metrics.nothing();
        env.metrics().observeKeys(keys);
        monitor.onSlowStatement(
                run -> tallyOf(Series.SLOW_STATEMENTS).add(SlowSeries.entryOf(run)));
        monitor.onWait(this::countWait);
        monitor.onChange(this::countStatement);
        env.network().serve(HistoryQuery.SERVICE, (_, query) -> answer(query));
        env.network().serve(Erasure.SERVICE, (_, erasure) -> erase(erasure));
        sampler = new Periodic(env, "history").start(this::nanosToNextSecond, this::endSecond);
    }

    @Override
    public synchronized long newestSecond() {
        return startSecond + endedSeconds;
    }

    @Override
    public synchronized <T> List<T> latestSeconds(int count, BiFunction<long[], Long, T> second) {
        return seconds.stream()
                .limit(count)
                .map(each ->
                        second.apply(
                                MetricSeries.buckets(each, StatementMonitor.LATENCY),
                                MetricSeries.count(each, StatementMonitor.ERRORS)))
                .toList();
    }

    @Override
    public void close() {
        isClosed = true;
        sampler.stop();
        try {
            endStep();
        } finally {
            store.close();
        }
    }

    private void countStatement(@Nullable StatementTotals before, StatementTotals now) {
        Catalog catalog = catalogs.get();
        if (catalog != null) {
            tallyOf(Series.STATEMENTS).add(StatementSeries.entryOf(before, now, catalog));
        }
    }

    private void countWait(Wait wait) {
        long micros = wait.nanos() / 1000;
        lockWaits.increment();
        lockWaitMicros.add(micros);
        if (wait.kind() == Wait.Kind.ROW || wait.kind() == Wait.Kind.LATCH) {
            keys.waited(wait.key(), micros);
        }
    }

    /// After a pause of the process, the missed seconds follow at once and are empty.
    private synchronized long nanosToNextSecond() {
        return startNanos + (endedSeconds + 1) * SECOND_NANOS - env.clock().nanos();
    }

    private synchronized void endSecond() {
        endedSeconds++;
        if (presentStepMillis() == runningSinceMillis) {
            collectMetrics();
        } else {
            endStep();
        }
        seconds.addFirst(runningSecond);
        runningSecond = metrics.nothing();
        if (seconds.size() > SECONDS_MAX) {
            seconds.removeLast();
        }
    }

    private long presentStepMillis() {
        return Step.startOf(env.clock().wallMillis(), Step.SHORTEST_MILLIS);
    }

    private synchronized void endStep() {
        collect();
        List<Step> steps = new ArrayList<>();
        for (Series series : Series.values()) {
            List<Entry> entries = tallyOf(series).take();
            if (!entries.isEmpty()) {
                steps.add(new Step(series, runningSinceMillis, Step.SHORTEST_MILLIS, entries));
            }
        }
        store.append(steps);
        runningSinceMillis = presentStepMillis();
    }

    private HistoryQuery.Reply answer(HistoryQuery query) {
        Deadline deadline = Deadline.in(env, HistoryQuery.TIMEOUT_NANOS);
        HistoryQuery.Reply reply =
                isClosed ? null : read(query, deadline).await(env, deadline.leftNanos());
        return reply == null ? new HistoryQuery.Reply(List.of(), false) : reply;
    }

    /// No step ends meanwhile, so the running one counts exactly once.
    private synchronized Promise<HistoryQuery.Reply> read(HistoryQuery query, Deadline deadline) {
        collect();
        Series series = query.series();
        List<Entry> entries = new ArrayList<>(tallyOf(series).entries());
        Catalog catalog = catalogs.get();
        if (series == Series.CONTENTION && catalog != null) {
            entries.addAll(keys.unfinishedWaits(catalog));
        }
        return store.read(
                query,
                new Step(series, runningSinceMillis, Step.SHORTEST_MILLIS, entries),
                deadline);
    }

    private boolean erase(Erasure erasure) {
        monitor.records().eraseKeys(erasure::covers);
        return Boolean.TRUE.equals(eraseSteps(erasure).await(env, Erasure.TIMEOUT_NANOS));
    }

    /// Erases from the running step and the stored ones. No step ends meanwhile, so none is missed.
    private synchronized Promise<Boolean> eraseSteps(Erasure erasure) {
        collect();
        for (Series series : Series.values()) {
            eraseRunning(series, erasure);
        }
        recentErasures.put(erasure, endedSeconds + LATE_SAMPLE_SECONDS);
        return store.erase(erasure);
    }

    private void eraseRunning(Series series, Erasure erasure) {
        Tally tally = tallyOf(series);
        erasure.applyTo(series, tally.take()).forEach(tally::add);
    }

    private void collect() {
        collectMetrics();
        tallyOf(Series.METRICS).add(metrics.takeThreadTimes());
        tallyOf(Series.METRICS).add(metrics.takeStorage());
        Catalog catalog = catalogs.get();
        if (catalog != null) {
            monitor.reportChanges();
            for (Count count : usage.takeUnrecorded()) {
                TableSeries.record(count, catalog, tallyOf(Series.TABLES));
            }
            keys.moveTo(tallyOf(Series.KEY_RANGES), tallyOf(Series.CONTENTION), catalog);
            recentErasures.keySet().forEach(erasure -> eraseRunning(Series.KEY_RANGES, erasure));
            recentErasures.values().removeIf(lastSecond -> lastSecond < endedSeconds);
        }
    }

    private void collectMetrics() {
        Entry change = metrics.take();
        tallyOf(Series.METRICS).add(change);
        runningSecond = runningSecond.plus(change);
    }

    private Tally tallyOf(Series series) {
        return running.get(series.ordinal());
    }
}
