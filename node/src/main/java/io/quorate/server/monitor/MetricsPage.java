package io.quorate.server.monitor;

import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.quorate.common.metrics.MetricHelp;
import io.quorate.server.net.http.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// `/metrics`: those of a node and of its JVM, as Prometheus text or OpenMetrics.
public final class MetricsPage {
    private static final String READY = "quorate_server_ready";

    /// Made at the first scrape, since loading the JVM's management beans would delay the start. Guarded by this
    /// object's monitor.
    private @Nullable PrometheusRegistry process;

    /// @param node null while it starts
    /// @param accept the request's header
    public Response render(@Nullable NodeMonitor node, String accept) {
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        process().scrape().forEach(all::metricSnapshot);
        all.metricSnapshot(gauge(READY, node != null && node.appearsReady() ? 1 : 0));
        if (node != null) {
            node.metrics().forEach(all::metricSnapshot);
            node.healthGauges().forEach((name, value) -> all.metricSnapshot(gauge(name, value)));
        }
        ExpositionFormatWriter writer = OpenMetricsTextFormatWriter.create();
        if (!writer.accepts(accept)) {
            writer = PrometheusTextFormatWriter.create();
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            writer.write(out, all.build());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return Response.of(200, writer.getContentType(), out.toByteArray());
    }

    /// Makes a gauge that is not in the node's registry: readiness must exist while the node still
    /// waits for its cluster, and most nodes lack the gauges of the cluster's health.
    private static GaugeSnapshot gauge(String name, long value) {
        return GaugeSnapshot.builder()
                .name(name)
                .help(MetricHelp.of(name))
                .dataPoint(GaugeDataPointSnapshot.builder().value((double) value).build())
                .build();
    }

    private synchronized PrometheusRegistry process() {
        if (process == null) {
            process = new PrometheusRegistry();
            JvmMemoryMetrics.builder().register(process);
            JvmGarbageCollectorMetrics.builder().register(process);
            ProcessMetrics.builder().register(process);
        }
        return process;
    }
}
