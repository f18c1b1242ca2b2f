package io.quorate.common.metrics;

import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/// The metrics of one node, in a Prometheus registry of its own.
///
/// Values are recorded in [LongAdder]s that the registry collects. The client's own histogram takes a lock for each
/// observation and waits by the machine's clock when it is read, which suits neither the Raft loops nor the simulator.
public final class Metrics {
    private static final String COUNTER_SUFFIX = "_total";

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Map<String, LongAdder> counters = new ConcurrentHashMap<>();
    private final Map<String, LongSupplier> gauges = new ConcurrentHashMap<>();
    private final Map<String, Latency> latencies = new ConcurrentHashMap<>();
    private final Map<String, Map<String, LongAdder>> labelled = new ConcurrentHashMap<>();
    private final Map<Limiter, WaitTime> waitTimes = new ConcurrentHashMap<>();
    private final AtomicBoolean hasWaitTimes = new AtomicBoolean();
    private final EventLog events = new EventLog();
    private volatile Slowness slowness = Slowness.NONE;
    private volatile KeyObserver keys = new KeyObserver() {};

    public Slowness slowness() {
        return slowness;
    }

    public void setSlowness(Slowness measured) {
        slowness = measured;
    }

    /// Where regions report the use of keys.
    public KeyObserver keys() {
        return keys;
    }

    public void observeKeys(KeyObserver observer) {
        keys = observer;
    }

    /// The node's recent events. They are recorded through [io.quorate.common.event.Events].
    public EventLog events() {
        return events;
    }

    /// The counter of that name, made at its first use. Keep it in a field: the look-up hashes.
    public LongAdder counter(String name) {
        return counters.computeIfAbsent(
                name,
                _ -> {
                    LongAdder counter = new LongAdder();
                    register(() -> counterSnapshot(name, counter.sum()));
                    return counter;
                });
    }

    /// A number read when someone looks. Replaces an earlier one of that name.
    public void gauge(String name, LongSupplier value) {
        if (gauges.put(name, value) == null) {
            register(() -> gaugeSnapshot(name, gauges.getOrDefault(name, value).getAsLong()));
        }
    }

    /// Counters of seconds, one for each value of a label, read in nanoseconds at each scrape. Only once per name.
    public void timeCounters(String name, String label, Supplier<Map<String, Long>> nanos) {
        register(() -> labelledSnapshot(name, label, nanos.get(), Unit::nanosToSeconds));
    }

    /// The counters of that name by the value of a label, in a concurrent map to which the caller adds them.
    public Map<String, LongAdder> countersBy(String name, String label) {
        return labelled.computeIfAbsent(
                name,
                _ -> {
                    Map<String, LongAdder> byValue = new ConcurrentHashMap<>();
                    register(() -> labelledSnapshot(name, label, byValue, LongAdder::doubleValue));
                    return byValue;
                });
    }

    /// The latency histogram of that name, which ends in `_seconds`, made at its first use.
    public Latency latency(String name) {
        return latencies.computeIfAbsent(
                name,
                _ -> {
                    Latency latency = new Latency();
                    register(() -> latency.snapshot(name));
                    return latency;
                });
    }

    /// Returns the time that threads wait at a limiter, and creates it at its first use.
    public WaitTime waitTime(Limiter limiter, LongSupplier clockNanos) {
        WaitTime known = waitTimes.get(limiter);
        if (known != null) {
            return known;
        }
        if (!hasWaitTimes.getAndSet(true)) {
            timeCounters("quorate_server_limiter_wait_seconds_total", "limiter", this::waitedNanos);
        }
        return waitTimes.computeIfAbsent(limiter, _ -> new WaitTime(clockNanos));
    }

    private Map<String, Long> waitedNanos() {
        Map<String, Long> nanos = new TreeMap<>();
        for (Limiter limiter : Limiter.values()) {
            WaitTime time = waitTimes.get(limiter);
            nanos.put(limiter.label(), time == null ? 0 : time.totalNanos());
        }
        return nanos;
    }

    /// One counter or gauge; 0 if there is none of that name yet.
    public long value(String name) {
        LongAdder counter = counters.get(name);
        return counter == null ? gauges.getOrDefault(name, () -> 0).getAsLong() : counter.sum();
    }

    /// The counters and gauges by name.
    public SortedMap<String, Long> snapshot() {
        SortedMap<String, Long> values = new TreeMap<>();
        counters.forEach((name, adder) -> values.put(name, adder.sum()));
        gauges.forEach((name, gauge) -> values.put(name, gauge.getAsLong()));
        return values;
    }

    /// All metrics, for Prometheus's exposition formats.
    public MetricSnapshots scrape() {
        return registry.scrape();
    }

    private void register(Collector collector) {
        registry.register(collector);
    }

    private static MetricSnapshot counterSnapshot(String name, long value) {
        return counterFamily(name)
                .dataPoint(CounterDataPointSnapshot.builder().value((double) value).build())
                .build();
    }

    private static <T> MetricSnapshot labelledSnapshot(
            String name, String label, Map<String, T> values, ToDoubleFunction<T> number) {
        CounterSnapshot.Builder family = counterFamily(name);
        for (Map.Entry<String, T> each : values.entrySet()) {
            family.dataPoint(
                    CounterDataPointSnapshot.builder()
                            .labels(Labels.of(label, each.getKey()))
                            .value(number.applyAsDouble(each.getValue()))
                            .build());
        }
        return family.build();
    }

    /// The exposition formats add the suffix.
    private static CounterSnapshot.Builder counterFamily(String name) {
        int end = name.length() - (name.endsWith(COUNTER_SUFFIX) ? COUNTER_SUFFIX.length() : 0);
        return CounterSnapshot.builder().name(name.substring(0, end)).help(MetricHelp.of(name));
    }

    private static MetricSnapshot gaugeSnapshot(String name, long value) {
        return GaugeSnapshot.builder()
                .name(name)
                .help(MetricHelp.of(name))
                .dataPoint(GaugeDataPointSnapshot.builder().value((double) value).build())
                .build();
    }
}
