package io.quorate.tests.cluster.soak;

import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.JdbcUrls;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;

/// What each node uses, minute by minute. The metrics and class histogram behind each sample are kept in files, to show
/// what grew.
final class Samples {
    /// In a shorter run the middle third begins before garbage collection does.
    private static final int LEVEL_MINUTES_MIN = 30;

    private static final long MIB = 1 << 20;
    private static final String ROW = "%6s %4s %8s %6s %6s %7s %5s %7s %8s %6s %8s %5s%n";

    private final NodeProcesses nodes;
    private final Path directory;
    private final Journal journal;
    private final List<Sample> samples = new ArrayList<>();

    /// Sizes are in bytes.
    ///
    /// @param heap what a full collection leaves
    /// @param caches the part of it that the row and column caches hold
    /// @param engine the data directory without the Raft log and the reserve
    /// @param inserted the text of the rows that the clients have inserted
    private record Sample(
            int minute,
            int node,
            long resident,
            long heap,
            long caches,
            long threads,
            long files,
            long regions,
            long raftLog,
            long engine,
            long inserted) {}

    Samples(NodeProcesses nodes, Path directory, Journal journal) throws IOException {
        this.nodes = nodes;
        this.directory = Files.createDirectories(directory);
        this.journal = journal;
        System.out.printf(
                "Sizes are in MiB.%n" + ROW,
                "minute",
                "node",
                "resident",
                "heap",
                "caches",
                "threads",
                "files",
                "regions",
                "raft log",
                "engine",
                "inserted",
                "cpu s");
    }

    void take(int minute, int node, long insertedBytes) throws IOException, InterruptedException {
        String pid = String.valueOf(nodes.pid(node));
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        journal.note("sampling node " + (node + 1));
        String histogram =
                Subprocess.run(
                        jcmd,
                        "-J-XX:TieredStopAtLevel=1",
                        "-J-XX:+UseSerialGC",
                        pid,
                        "GC.class_histogram");
        String metrics = metrics(node);
        String name = "node-%d-minute-%03d".formatted(node + 1, minute);
        Files.writeString(directory.resolve(name + ".classes"), histogram);
        Files.writeString(directory.resolve(name + ".metrics"), metrics);
        File data = nodes.directoryOf(node).toFile();
        long raftLog = size(new File(data, "raft"));
        Sample sample =
                new Sample(
                        minute,
                        node,
                        lastNumber(metrics, "process_resident_memory_bytes"),
                        lastNumber(histogram, "Total"),
                        lastNumber(metrics, "quorate_region_row_cache_bytes")
                                + lastNumber(metrics, "quorate_region_memo_bytes"),
                        lastNumber(Files.readString(Path.of("/proc", pid, "status")), "Threads:"),
                        lastNumber(metrics, "process_open_fds"),
                        lastNumber(metrics, "quorate_region_replicas_count"),
                        raftLog,
                        size(data) - raftLog - size(new File(data, "reserve")),
                        insertedBytes);
        samples.add(sample);
        System.out.printf(
                ROW,
                minute,
                node + 1,
                sample.resident / MIB,
                sample.heap / MIB,
                sample.caches / MIB,
                sample.threads,
                sample.files,
                sample.regions,
                sample.raftLog / MIB,
                sample.engine / MIB,
                sample.inserted / MIB,
                lastNumber(metrics, "process_cpu_seconds_total"));
    }

    /// Every sample keeps to the manual's limit on resident memory. From the middle third of the run to the last, no
    /// median grows by more than its noise.
    void checkLevels(int minutes, long residentBytesMax) {
        samples.stream()
                .filter(sample -> sample.resident > residentBytesMax)
                .findFirst()
                .ifPresent(sample -> journal.problem("too much resident memory: " + sample));
        if (minutes < LEVEL_MINUTES_MIN) {
            System.out.printf(
                    "Growth is only checked in runs of %d minutes or more.%n", LEVEL_MINUTES_MIN);
            return;
        }
        int survivor = Faults.SURVIVOR;
        checkLevel(minutes, survivor, "resident memory", Sample::resident, 48 * MIB);
        checkLevel(
                minutes,
                survivor,
                "heap without caches",
                sample -> sample.heap - sample.caches,
                12 * MIB);
        checkLevel(minutes, survivor, "threads", Sample::threads, 4);
        checkLevel(minutes, survivor, "open files", Sample::files, 20);
        for (int node = 0; node < SoakTest.NODES; node++) {
            checkLevel(minutes, node, "regions", Sample::regions, 15);
            // One segment, and a little for the small files.
            checkLevel(minutes, node, "Raft log", Sample::raftLog, 65 * MIB);
            // Keys, commit records and index entries make a stored row larger than its text.
            checkLevel(
                    minutes,
                    node,
                    "engine beyond new rows",
                    sample -> sample.engine - 2 * sample.inserted,
                    24 * MIB);
        }
    }

    private void checkLevel(
            int minutes, int node, String what, ToLongFunction<Sample> figure, long noise) {
        long middle = median(node, minutes / 3, 2 * minutes / 3, figure);
        long last = median(node, 2 * minutes / 3, minutes, figure);
        String text =
                "%s of node %d: %,d in the middle third, %,d in the last"
                        .formatted(what, node + 1, middle, last);
        System.out.println(text);
        if (last - middle > noise) {
            journal.problem("growth of " + text);
        }
    }

    private long median(int node, int afterMinute, int lastMinute, ToLongFunction<Sample> figure) {
        long[] sorted =
                samples.stream()
                        .filter(sample ->
                                sample.node == node
                                        && sample.minute > afterMinute
                                        && sample.minute <= lastMinute)
                        .mapToLong(figure)
                        .sorted()
                        .toArray();
        return sorted[sorted.length / 2];
    }

    private String metrics(int node) throws IOException, InterruptedException {
        URI page =
                URI.create(
                        "http://%s:%d/metrics".formatted(JdbcUrls.LOOPBACK, nodes.httpPort(node)));
        try (HttpClient client =
                HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
            return client.send(
                            HttpRequest.newBuilder(page).timeout(Duration.ofSeconds(30)).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    /// The number at the end of the line that begins so.
    private static long lastNumber(String text, String start) {
        String line =
                text.lines()
                        .filter(one -> one.startsWith(start))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no line begins with " + start));
        return (long) Double.parseDouble(line.strip().replaceFirst(".*\\s", ""));
    }

    /// Unlike `Files.walk`, this counts a file that is deleted meanwhile as empty.
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(Samples::size).sum();
    }
}
