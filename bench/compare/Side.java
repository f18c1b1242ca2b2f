import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// One of the three clusters of a comparison. Its first node leads the oracle, and all tables that name no other zone.
final class Side {
    enum Counter {
        RAFT_ENTRIES("Raft entries", "quorate_raftstore_proposals_total"),
        LOG_BYTES("Log bytes", "quorate_raftstore_log_written_bytes_total"),
        REGION_READS("Region reads", "quorate_region_reads_total"),
        REGION_COMMANDS("Region commands", "quorate_region_commands_total"),
        CALLS("Calls", "quorate_network_calls_total"),
        MESSAGES("Messages", "quorate_network_messages_total"),
        PLANS("Plans", "quorate_sql_plans_total");

        final String title;
        private final String metric;

        Counter(String title, String metric) {
            this.title = title;
            this.metric = metric;
        }
    }

    private static final Duration PLACEMENT_TIMEOUT = Duration.ofMinutes(2);

    /// Followers learn of the last commit at the leader's next tick, within 100 ms.
    private static final Duration COMMIT_ANNOUNCEMENT = Duration.ofMillis(105);

    /// The cluster is quiet once it uses less than a fifth of a core for this long.
    private static final Duration QUIET_STEP = Duration.ofMillis(10);

    private static final int QUIET_STEPS_MAX = 50;

    final String name;
    final List<String> ports;
    final Server server;
    final CpuClock clock;
    private final List<String> metricsPorts;

    /// Connects to nodes that are each given as `PORT:METRICS_PORT:PID`, with commas between them.
    Side(String name, String addresses) throws SQLException {
        List<String[]> nodes =
                Arrays.stream(addresses.split(",")).map(node -> node.split(":")).toList();
        this.name = name;
        ports = nodes.stream().map(node -> node[0]).toList();
        metricsPorts = nodes.stream().map(node -> node[1]).toList();
        clock = new CpuClock(nodes.stream().map(node -> Integer.valueOf(node[2])).toList());
        server = new Server(ports);
        server.execute("ALTER SYSTEM SET leader_zone = 'zone1'");
    }

    boolean isPlaced() throws SQLException {
        return server.isLedInPreferredZones();
    }

    void awaitPlacement() throws SQLException, InterruptedException {
        long start = System.nanoTime();
        while (!isPlaced()) {
            if (System.nanoTime() - start > PLACEMENT_TIMEOUT.toNanos()) {
                throw new IllegalStateException(
                        "the leaders of the " + name + " do not move to their zones");
            }
            Thread.sleep(200);
        }
    }

    /// Waits until the followers have applied the last entry too, and returns the CPU clock's reading.
    long settleFollowers() throws IOException, InterruptedException {
        Thread.sleep(COMMIT_ANNOUNCEMENT);
        return settle();
    }

    /// Waits until the cluster is quiet, and returns the CPU clock's reading.
    long settle() throws IOException, InterruptedException {
        long nanos = clock.nanos();
        for (int step = 0; step < QUIET_STEPS_MAX; step++) {
            long before = nanos;
            Thread.sleep(QUIET_STEP);
            nanos = clock.nanos();
            if (nanos - before < QUIET_STEP.toNanos() / 5) {
                break;
            }
        }
        return nanos;
    }

    /// Sums the counters over the nodes. A counter that the build lacks has no entry. A query would count itself,
    /// so this reads `/metrics`.
    Map<Counter, Double> counters() throws IOException {
        Map<Counter, Double> sums = new EnumMap<>(Counter.class);
        for (String port : metricsPorts) {
            URI metrics = URI.create("http://127.0.0.1:" + port + "/metrics");
            try (InputStream reply =
                    metrics.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
                for (String line :
                        new String(reply.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
                    for (Counter counter : Counter.values()) {
                        if (line.startsWith(counter.metric)) {
                            sums.merge(
                                    counter,
                                    Double.valueOf(line.substring(line.lastIndexOf(' '))),
                                    Double::sum);
                        }
                    }
                }
            }
        }
        return sums;
    }
}
