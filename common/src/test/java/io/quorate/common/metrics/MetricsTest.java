package io.quorate.common.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetricsTest {
    private final Metrics metrics = new Metrics();

    @Test
    void aNameIsRegisteredOnceAndTheLastGaugeWins() {
        metrics.counter("a_total").increment();
        metrics.counter("a_total").increment();
        metrics.gauge("b", () -> 1);
        metrics.gauge("b", () -> 7);

        assertThat(metrics.snapshot()).isEqualTo(Map.of("a_total", 2L, "b", 7L));
        assertThat(metrics.scrape().size()).isEqualTo(2);
        GaugeSnapshot gauge = (GaugeSnapshot) metrics.scrape().get(1);
        assertThat(gauge.getDataPoints().getFirst().getValue()).isEqualTo(7);
    }

    @Test
    void boundsAreInclusiveAndNothingIsTooLong() {
        Latency latency = metrics.latency("c_seconds");
        latency.record(10_000);
        latency.record(10_001);
        latency.record(3_600_000_000_000L);

        assertThat(latency.counts()).startsWith(1, 1, 0).endsWith(0, 1);
        var point = ((HistogramSnapshot) metrics.scrape().get(0)).getDataPoints().getFirst();
        assertThat(point.getCount()).isEqualTo(3);
        assertThat(point.getSum()).isCloseTo(3600.000020001, within(1e-9));
        assertThat(point.getClassicBuckets().getUpperBound(0)).isEqualTo(0.00001);
    }

    @Test
    void quantilesInterpolateWithinTheirBucket() {
        Latency latency = metrics.latency("c_seconds");
        assertThat(Latency.quantile(latency.counts(), 0.5)).isNaN();
        for (int i = 0; i < 100; i++) {
            latency.record(i < 80 ? 1_500_000 : 70_000_000);
        }
        assertThat(Latency.quantile(latency.counts(), 0.4)).isCloseTo(0.0015, within(1e-9));
        assertThat(Latency.quantile(latency.counts(), 0.9)).isCloseTo(0.075, within(1e-9));
    }
}
