package io.quorate.server.cli;

import io.quorate.region.SplitConfig;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.StorageConfig;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options of the commands that store regions.
final class StorageOptions {
    private static final Pattern SIZE =
            Pattern.compile("(\\d{1,9}) ?([kmg])i?b", Pattern.CASE_INSENSITIVE);
    private static final Pattern TIME = Pattern.compile("([1-9]\\d{0,5}) ?(s|min|h)");
    private static final long REGION_BYTES_MIN = 4 << 10;
    private static final long MEMORY_BYTES_MIN = 32 << 20;
    private static final long DEFAULT_MEMORY_BYTES_MIN = 64 << 20;

    /// The JVM's own memory outside a small heap.
    private static final long JVM_BYTES = 512 << 20;

    @Option(
            names = "--region-size",
            paramLabel = "SIZE",
            description = "a larger region splits, such as 128MB (default: 512MB)")
    private @Nullable String regionSize;

    @Option(
            names = "--region-split-qps",
            paramLabel = "N",
            description =
                    "a region that gets more requests per second splits if its node is short of capacity; 0 for never"
                            + " (default: 3000 for node, 0 for start)")
    private @Nullable Long splitRequests;

    @Option(
            names = "--region-merge-after",
            paramLabel = "TIME",
            description =
                    "small neighbours merge when idle for so long, such as 30s or 2h; off for no merges, also of busy ones (default: 10min)")
    private @Nullable String mergeAfter;

    @Option(
            names = "--storage-memory",
            paramLabel = "SIZE",
            description =
                    "block cache and memtables of a node, outside the heap (default: 512MB, or for node a share of its machine)")
    private @Nullable String memory;

    @Option(
            names = "--check-replicas-every",
            paramLabel = "TIME",
            description =
                    "how often the replicas of each region are compared; off for never (default: 24h)")
    private String checkEvery = "24h";

    @Option(
            names = "--disk-stall-timeout",
            paramLabel = "TIME",
            description =
                    "a node ends when a write to its disk hangs for so long and a majority can take over; off for never (default: 20s)")
    private String stallTimeout = "20s";

    /// The defaults of a node with a process of its own, for the share of the machine that the launcher has found.
    static StorageConfig nodeDefaults() {
        Long shareMib = Long.getLong("quorate.memory.mib");
        return shareMib == null
                ? StorageConfig.STANDARD
                : new StorageConfig(
                        SplitConfig.STANDARD,
                        defaultMemoryBytes(shareMib << 20, Runtime.getRuntime().maxMemory()));
    }

    /// A quarter of the share if that leaves as much to the file cache, and at least the standard size if that fits.
    static long defaultMemoryBytes(long shareBytes, long heapBytes) {
        long leftBytes = shareBytes - heapBytes - Math.max(JVM_BYTES, heapBytes / 8);
        return Math.max(
                Math.min(shareBytes / 4, leftBytes / 2),
                Math.clamp(
                        leftBytes, DEFAULT_MEMORY_BYTES_MIN, StorageConfig.STANDARD.memoryBytes()));
    }

    /// Starts the background work that these options ask for.
    void configure(QuorateNode node) {
        node.haltAfterDiskStall(Duration.ofNanos(nanos("--disk-stall-timeout", stallTimeout)));
        long nanos = nanos("--check-replicas-every", checkEvery);
        if (nanos > 0) {
            node.checkReplicasEvery(Duration.ofNanos(nanos));
        }
    }

    /// @param defaults for the options that were not given
    StorageConfig config(StorageConfig defaults) {
        // Refused before the node opens anything.
        nanos("--disk-stall-timeout", stallTimeout);
        nanos("--check-replicas-every", checkEvery);
        SplitConfig split = defaults.split();
        long requests = splitRequests == null ? split.requestsPerSecondMax() : splitRequests;
        if (requests < 0) {
            throw new IllegalStateException("--region-split-qps is 0 or more, not " + requests);
        }
        long regionBytes =
                regionSize == null
                        ? split.regionBytesMax()
                        : bytes("--region-size", regionSize, REGION_BYTES_MIN, "4kB");
        long memoryBytes =
                memory == null
                        ? defaults.memoryBytes()
                        : bytes("--storage-memory", memory, MEMORY_BYTES_MIN, "32MB");
        return new StorageConfig(
                new SplitConfig(
                        regionBytes,
                        requests,
                        split.roundNanos(),
                        mergeAfter == null
                                ? split.mergeIdleNanos()
                                : nanos("--region-merge-after", mergeAfter)),
                memoryBytes);
    }

    /// 0 for `off`.
    private static long nanos(String option, String text) {
        if (text.equals("off")) {
            return 0;
        }
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            throw new IllegalStateException(
                    option + " is off or a positive whole number of s, min or h, not " + text);
        }
        TimeUnit unit =
                switch (time.group(2)) {
                    case "s" -> TimeUnit.SECONDS;
                    case "min" -> TimeUnit.MINUTES;
                    default -> TimeUnit.HOURS;
                };
        return unit.toNanos(Long.parseLong(time.group(1)));
    }

    private static long bytes(String option, String text, long min, String minText) {
        Matcher size = SIZE.matcher(text);
        if (size.matches()) {
            int unit = "kmg".indexOf(size.group(2).toLowerCase(Locale.ROOT));
            long bytes = Long.parseLong(size.group(1)) << (10 * (unit + 1));
            if (bytes >= min) {
                return bytes;
            }
        }
        throw new IllegalStateException(
                "%s is a whole number of kB, MB or GB, at least %s, not %s"
                        .formatted(option, minText, text));
    }
}
