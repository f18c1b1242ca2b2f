package io.quorate.tests.sim.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.SplitConfig;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.BusyMerges;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Three simulated nodes on a local network, with clients that repeat a [HotWorkload]. One node
/// leads the oracle and all regions. Syncs take most of the time, and computing takes none.
final class HotCluster implements AutoCloseable {
    static final int CLIENTS = 32;

    private static final LinkQuality NETWORK = new LinkQuality(25_000, 75_000, 0, 0, 0, 0);
    private static final int FIRST_ACCOUNT = 1001;
    private static final int PARTS = 10;
    private static final int WARM_UP_COMMITS = 3 * CLIENTS;
    private static final int MEASURED_COMMITS_MAX = 20 * CLIENTS;
    private static final int MEASURED_SYNCS_MAX = 150;

    /// Large enough that no run pays the syncs of a new segment.
    private static final int SEGMENT_BYTES = 8 << 20;

    private final Sites sites;
    private final HotWorkload workload;
    private final long syncNanos;
    private final NodeId leader;
    private final SqlConversation operator;
    private final SimRandom random;
    private final List<SqlConversation> clients = new ArrayList<>();
    private NodeId gateway;
    private int commits;
    private int cancels;
    private int runningTasks;
    private boolean isStopping;

    /// The averages of a steady run.
    ///
    /// @param entries the Raft entries of a commit
    /// @param requests the reads and commands that regions serve for a commit
    /// @param calls the calls between nodes for a commit
    /// @param logBytes what the leader writes to its log for a commit
    record Measurement(
            double commitsPerSync, double entries, double requests, double calls, double logBytes) {
        /// Returns the syncs that pass while a client runs one transaction.
        double syncsPerTransaction() {
            return CLIENTS / commitsPerSync;
        }
    }

    HotCluster(HotWorkload workload, Duration sync, SplitConfig splits) {
        this.workload = workload;
        syncNanos = sync.toNanos();
        sites =
                new Sites(
                        3,
                        splits,
                        cluster -> {
                            cluster.logInSegmentsOf(SEGMENT_BYTES);
                            BusyMerges.allowIn(cluster);
                        });
        random = sites.world.random("clients");
        leader = sites.node(0);
        gateway = leader;
        operator = sites.converse(leader);
        Map<String, Integer> sizes = Map.of("hot_rows", CLIENTS, "accounts", CLIENTS);
        workload.schema().forEach(each -> execute(HotWorkload.bind(each, sizes).withLiterals()));
        sites.world.network().quality(NETWORK);
        // Syncs vary by a tenth, so that the clients do not run in lockstep.
        DiskSpeed disk = new DiskSpeed(syncNanos * 9 / 10, syncNanos * 11 / 10, 0);
        sites.nodes().forEach(node -> sites.world.machine(node).diskSpeed(disk));
    }

    NodeId leader() {
        return leader;
    }

    NodeId follower() {
        return sites.node(1);
    }

    void split() {
        workload.split().forEach(this::execute);
    }

    /// Connects the clients, once all leaders are on the oracle's node and keep row locks in memory.
    void connectTo(NodeId node) {
        await(
                "the leaders gather",
                () -> {
                    sites.world.runFor(Duration.ofMillis(500));
                    return leadsAll(leader, "SHOW REGIONS");
                });
        sites.settle();
        gateway = node;
        for (int client = 0; client < CLIENTS; client++) {
            clients.add(sites.converse(node));
        }
    }

    /// Measures a run in which each client has rows of its own.
    Measurement uncontended() {
        return measure(false);
    }

    /// Measures a run in which all clients share one hot row.
    Measurement contended() {
        return measure(true);
    }

    /// Starts the clients. Any error but a cancel fails the test.
    void start(boolean sharesRow) {
        for (int number = 0; number < CLIENTS; number++) {
            SqlConversation client = clients.get(number);
            int hot = sharesRow ? 1 : 1 + number;
            int account = FIRST_ACCOUNT + number;
            repeat(() -> transact(client, hot, account));
        }
    }

    /// Repeats a query until [#stop], and returns a list that receives the syncs that each takes.
    List<Double> startReader(String query) {
        SqlConversation reader = sites.converse(gateway);
        List<Double> syncs = new ArrayList<>();
        repeat(() -> {
            long beganNanos = sites.world.nowNanos();
            assertThat(reader.execute(query)).hasSize(1);
            syncs.add(syncsSince(beganNanos));
            pause();
        });
        return syncs;
    }

    /// Cancels the statement of a random client about once in two syncs, until [#stop].
    void startCancels() {
        repeat(() -> {
            clients.get(random.nextInt(CLIENTS)).cancel();
            pause();
        });
    }

    /// Returns the number of transactions that a cancel has ended.
    int cancels() {
        return cancels;
    }

    void awaitCommits(int count) {
        int target = commits + count;
        await("the clients commit", () -> commits >= target);
    }

    /// Lets the clients finish their transactions, and checks the books.
    void stop() {
        finishTasks();
        checkBooks();
    }

    void transferLeaders(String table, NodeId node) {
        execute("ALTER TABLE " + table + " TRANSFER LEADER TO " + node.value());
        await("the leaders move", () -> leadsAll(node, "SHOW REGIONS FROM TABLE " + table));
    }

    private List<@Nullable Object[]> execute(String statement) {
        return sites.world.call(sites.env(leader), () -> operator.execute(statement));
    }

    /// Returns the sum of a counter over all nodes.
    long count(String metric) {
        return sites.nodes().stream().mapToLong(node -> count(node, metric)).sum();
    }

    /// Runs the cluster until a condition holds. It is checked every tenth of a sync.
    void await(String what, BooleanSupplier condition) {
        long deadlineNanos = sites.world.nowNanos() + Duration.ofMinutes(1).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(sites.world.nowNanos()).as(what).isLessThan(deadlineNanos);
            sites.world.runFor(Duration.ofNanos(syncNanos / 10));
        }
    }

    @Override
    public void close() {
        sites.close();
    }

    /// Takes the rate from the steady part of a run, and the costs from all of it.
    private Measurement measure(boolean sharesRow) {
        int commitsAtStart = commits;
        long[] before = costs();
        start(sharesRow);
        awaitCommits(WARM_UP_COMMITS);
        long warmNanos = sites.world.nowNanos();
        int warmCommits = commits;
        await(
                "the run ends",
                () ->
                        commits - warmCommits >= MEASURED_COMMITS_MAX
                                || syncsSince(warmNanos) >= MEASURED_SYNCS_MAX);
        double commitsPerSync = (commits - warmCommits) / syncsSince(warmNanos);
        finishTasks();
        long[] after = costs();
        checkBooks();
        double all = commits - commitsAtStart;
        return new Measurement(
                commitsPerSync,
                (after[0] - before[0]) / all,
                (after[1] - before[1]) / all,
                (after[2] - before[2]) / all,
                (after[3] - before[3]) / all);
    }

    private double syncsSince(long nanos) {
        return (double) (sites.world.nowNanos() - nanos) / syncNanos;
    }

    private void finishTasks() {
        isStopping = true;
        await("the clients stop", () -> runningTasks == 0);
        isStopping = false;
    }

    private void checkBooks() {
        for (String check : workload.books()) {
            String query = HotWorkload.bind(check, Map.of("commits", commits)).withLiterals();
            assertThat(execute(query).getFirst()).as(query).containsExactly(true);
        }
    }

    /// Returns whether a node leads all regions that a SHOW REGIONS statement lists.
    private boolean leadsAll(NodeId node, String show) {
        return execute(show).stream()
                .allMatch(region -> String.valueOf(region[3]).equals("" + node.value()));
    }

    /// Returns the totals so far, in the order of the components of [Measurement].
    private long[] costs() {
        return new long[] {
            count("quorate_raftstore_proposals_total"),
            count("quorate_region_reads_total") + count("quorate_region_commands_total"),
            count("quorate_network_calls_total"),
            count(leader, "quorate_raftstore_log_written_bytes_total")
        };
    }

    private long count(NodeId node, String metric) {
        return NodeMeter.counterOf(sites.env(node), metric).sum();
    }

    private void transact(SqlConversation client, int hot, int account) {
        Map<String, Integer> variables =
                Map.of(
                        "hot",
                        hot,
                        "part",
                        (hot - 1) * PARTS + 1 + random.nextInt(PARTS),
                        "account",
                        account,
                        "amount",
                        1 + random.nextInt(100));
        try {
            for (String statement : workload.transaction()) {
                client.pipelinePrepared(List.of(HotWorkload.bind(statement, variables)));
            }
            commits++;
        } catch (QuorateException error) {
            requireCancel(error);
            cancels++;
            rollBack(client);
        }
    }

    private static void rollBack(SqlConversation client) {
        try {
            client.rollback();
        } catch (QuorateException error) {
            requireCancel(error);
            rollBack(client);
        }
    }

    private static void requireCancel(QuorateException error) {
        if (error.code() != ErrorCode.QUERY_CANCELED) {
            throw error;
        }
    }

    private void repeat(Runnable step) {
        runningTasks++;
        sites.env(gateway)
                .tasks()
                .start(
                        "client",
                        () -> {
                            while (!isStopping) {
                                step.run();
                            }
                            runningTasks--;
                        });
    }

    private void pause() {
        sites.env(gateway).tasks().sleepNanos(random.between(syncNanos, 3 * syncNanos));
    }
}
