package io.quorate.common.env.scheduler;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/// How many carriers are worth waking for short tasks. While the machine has idle processors, another carrier cuts
/// latency. On a saturated machine it only adds context switches and shrinks batches.
final class Parallelism {
    private static final long SAMPLE_NANOS = 100_000_000;
    private static final double WIDEN_IDLE_PROCESSORS = 0.15;
    private static final double NARROW_IDLE_PROCESSORS = 0.05;

    private static final double SATURATED_IDLE_PROCESSORS = 0.5;

    /// A machine that is busy only because of the last carrier is idle without it, so narrowing is tried seldom.
    private static final int SATURATED_SAMPLES = 20;

    private static final String STAT = "/proc/stat";
    private static final int STAT_BYTES = 160;
    private static final long NANOS_PER_JIFFY = 10_000_000;

    private final int processors;
    private final LongSupplier idleNanos;
    private volatile int width;

    // Owned by the watchdog.
    private long sampledNanos;
    private long sampledIdleNanos;
    private int saturatedSamples;
    private double idleProcessors;

    /// @param idleNanos the idle time of all processors so far; negative if unknown
    Parallelism(int processors, LongSupplier idleNanos, long nowNanos) {
        this.processors = processors;
        this.idleNanos = idleNanos;
        width = processors;
        sampledNanos = nowNanos;
        idleProcessors = processors;
        sampledIdleNanos = idleNanos.getAsLong();
    }

    static Parallelism ofThisMachine(int processors) {
        return new Parallelism(processors, Parallelism::readIdleNanos, System.nanoTime());
    }

    /// Returns the idle time of all processors so far; negative if unknown.
    long idleNanos() {
        return idleNanos.getAsLong();
    }

    int processors() {
        return processors;
    }

    /// From 1 to the number of processors.
    int width() {
        return width;
    }

    /// Whether no other processor is to be had: there is only one, none has been idle for seconds, or less than half of one was
    /// idle in the last sample. For the watchdog.
    boolean isSaturated() {
        return processors == 1 || width < processors || idleProcessors < SATURATED_IDLE_PROCESSORS;
    }

    void adjust(long nowNanos) {
        if (nowNanos - sampledNanos < SAMPLE_NANOS || sampledIdleNanos < 0) {
            return;
        }
        long idle = idleNanos.getAsLong();
        idleProcessors =
                idle < 0
                        ? processors
                        : (double) (idle - sampledIdleNanos) / (nowNanos - sampledNanos);
        int before = width;
        saturatedSamples = idleProcessors < NARROW_IDLE_PROCESSORS ? saturatedSamples + 1 : 0;
        if (idle < 0) {
            width = processors;
        } else if (idleProcessors >= WIDEN_IDLE_PROCESSORS) {
            width = Math.min(processors, 2 * before);
        } else if (saturatedSamples == SATURATED_SAMPLES) {
            saturatedSamples = 0;
            width = Math.max(1, before - 1);
        }
        sampledNanos = nowNanos;
        sampledIdleNanos = idle;
    }

    /// Linux only. The first line is `cpu user nice system idle iowait ...`.
    private static long readIdleNanos() {
        try (InputStream stat = new FileInputStream(STAT)) {
            byte[] start = new byte[STAT_BYTES];
            String line = new String(start, 0, stat.read(start), StandardCharsets.ISO_8859_1);
            String[] fields = line.substring("cpu".length()).trim().split(" ", 6);
            return (Long.parseLong(fields[3]) + Long.parseLong(fields[4])) * NANOS_PER_JIFFY;
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException unknown) {
            LoggerFactory.getLogger(Parallelism.class)
                    .debug("idle time unknown, assuming idle processors", unknown);
            return -1;
        }
    }
}
