package io.quorate.common.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/// A histogram of durations. Recording takes no lock and reads no clock.
public final class Latency {
    /// Inclusive upper bounds: 10 µs, 20 µs, 50 µs and so on to 50 s. One more bucket takes the rest.
    private static final long[] BOUNDS_NANOS =
            LongStream.iterate(10_000L, decade -> decade <= 10_000_000_000L, decade -> decade * 10)
                    .flatMap(decade -> LongStream.of(decade, 2 * decade, 5 * decade))
                    .toArray();

    public static final int BUCKETS = BOUNDS_NANOS.length + 1;

    private static final double NANOS_PER_SECOND = 1e9;

    private final LongAdder[] buckets = new LongAdder[BUCKETS];
    private final LongAdder sumNanos = new LongAdder();

    Latency() {
        Arrays.setAll(buckets, _ -> new LongAdder());
    }

    public void record(long nanos) {
        int bucket = 0;
        while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
            bucket++;
        }
        buckets[bucket].increment();
        sumNanos.add(nanos);
    }

    /// How many durations fell into each of the [#BUCKETS]; not cumulative.
    public long[] counts() {
        return Arrays.stream(buckets).mapToLong(LongAdder::sum).toArray();
    }

    /// Estimates a quantile in seconds by linear interpolation within its bucket, as Prometheus's
    /// `histogram_quantile` does. NaN if all counts are 0.
    ///
    /// @param fraction above 0, at most 1
    public static double quantile(long[] counts, double fraction) {
        double rank = fraction * Arrays.stream(counts).sum();
        if (rank == 0) {
            return Double.NaN;
        }
        long lowerNanos = 0;
        for (int bucket = 0; bucket < BOUNDS_NANOS.length; bucket++) {
            if (rank <= counts[bucket]) {
                long widthNanos = BOUNDS_NANOS[bucket] - lowerNanos;
                return (lowerNanos + widthNanos * rank / counts[bucket]) / NANOS_PER_SECOND;
            }
            rank -= counts[bucket];
            lowerNanos = BOUNDS_NANOS[bucket];
        }
        return lowerNanos / NANOS_PER_SECOND;
    }

    HistogramSnapshot snapshot(String name) {
        double[] bounds = new double[BUCKETS];
        Arrays.setAll(
                bounds,
                i ->
                        i < BOUNDS_NANOS.length
                                ? BOUNDS_NANOS[i] / NANOS_PER_SECOND
                                : Double.POSITIVE_INFINITY);
        return HistogramSnapshot.builder()
                .name(name)
                .help(MetricHelp.of(name))
                .dataPoint(
                        HistogramDataPointSnapshot.builder()
                                .classicHistogramBuckets(
                                        ClassicHistogramBuckets.of(bounds, counts()))
                                .sum(sumNanos.sum() / NANOS_PER_SECOND)
                                .build())
                .build();
    }
}
