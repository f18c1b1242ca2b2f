package io.quorate.tests.sim.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tools.tpcc.Scale;
import io.quorate.tools.tpcc.Terminal;
import io.quorate.tools.tpcc.TransactionType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Counts the calls between nodes of two standard workloads, with leaders and clients on all nodes.
@Scaled
class CallBudgetsTest {
    private static final int CLIENTS_PER_NODE = 4;
    private static final long THINK_NANOS = 15_000_000;

    /// Its locks take 2 calls on average, and its prewrites 1.6. The history is not on the oracle's node, which is the worse case.
    @Test
    void aSpreadTpcbTransactionTakesFourCalls() {
        try (Sites sites = new Sites(3)) {
            sites.execute(
                    Tpcb.SCHEMA
                            + Tpcb.SPREAD
                            + "ALTER TABLE history TRANSFER LEADER TO "
                            + sites.node(1).value());
            sites.settle("accounts", "tellers", "branches", "history");
            runTpcb(sites, 2);
            int each = Tier.isLong() ? 200 : 40;

            Map<NodeId, Map<String, Long>> calls =
                    sites.callsOf(() -> runTpcb(sites, each), Sites.SENT);

            double all = calls.values().stream().mapToDouble(CallBudgetsTest::sum).sum();
            assertThat(all / (3 * CLIENTS_PER_NODE * each)).as("%s", calls).isBetween(3.4, 4.0);
        }
    }

    private static void runTpcb(Sites sites, int transactionsPerClient) {
        SimRandom random = sites.world.random("tpcb");
        List<Promise<Boolean>> ends = new ArrayList<>();
        for (int client = 0; client < 3 * CLIENTS_PER_NODE; client++) {
            NodeId node = sites.nodes().get(client % 3);
            SqlConversation sql = sites.converse(node);
            Tasks tasks = sites.env(node).tasks();
            Promise<Boolean> end = new Promise<>();
            ends.add(end);
            tasks.start(
                    "client",
                    () -> {
                        for (int i = 0; i < transactionsPerClient; i++) {
                            Tpcb.transaction(random).forEach(sql::execute);
                            tasks.sleepNanos(THINK_NANOS);
                        }
                        end.complete(true);
                    });
        }
        assertThat(
                        sites.world.runUntil(
                                () -> ends.stream().allMatch(Promise::isDone),
                                Duration.ofMinutes(1)))
                .isTrue();
    }

    /// An even spread gives 0.625: each node has half the share, and 5/6 of the clients are remote instead of 2/3.
    @Test
    void sixNodesRelieveTheBusiestOfThree() {
        assertThat(callsOfBusiestNode(6) / callsOfBusiestNode(3)).isBetween(0.5, 0.7);
    }

    /// Sent and served, per TPC-C transaction of the cluster, without those for timestamps.
    private static double callsOfBusiestNode(int nodes) {
        try (Sites sites = new Sites(nodes)) {
            Scale scale = new Scale(nodes, 50, 3);
            sites.loadTpcc(scale);
            String borders =
                    IntStream.rangeClosed(2, nodes)
                            .mapToObj("(%d)"::formatted)
                            .collect(Collectors.joining(", "));
            sites.execute("ALTER TABLE tpcc_warehouse SPLIT AT " + borders);
            sites.execute("ALTER TABLE tpcc_warehouse SCATTER");
            sites.settle("tpcc_item");
            sites.setRoundTrip(Duration.ofNanos(200_000));
            int each = Tier.isLong() ? 23 : 2;
            runTpcc(sites, scale, 2);

            Map<NodeId, Map<String, Long>> calls =
                    sites.callsOf(() -> runTpcc(sites, scale, each), Sites.SENT, Sites.SERVED);

            calls.values().forEach(byService -> byService.remove("tso"));
            return calls.values().stream().mapToDouble(CallBudgetsTest::sum).max().orElseThrow()
                    / (nodes * nodes * each);
        }
    }

    /// Each warehouse has a terminal on each node, as behind a load balancer. All have the same seed, so that no node is the
    /// busiest by chance. The long form plays a whole deck of 23.
    private static void runTpcc(Sites sites, Scale scale, int transactionsPerTerminal) {
        Set<TransactionType> types = EnumSet.noneOf(TransactionType.class);
        for (NodeId node : sites.nodes()) {
            sites.run(
                    node,
                    () -> {
                        SimClient client = sites.connect(node);
                        for (int number = 0; number < scale.warehouses(); number++) {
                            Terminal terminal =
                                    new Terminal(SimJdbc.connection(client), scale, number, 1);
                            for (int i = 0; i < transactionsPerTerminal; i++) {
                                types.add(terminal.runNext().type());
                            }
                        }
                        client.close();
                    });
        }
        assertThat(types).contains(TransactionType.NEW_ORDER, TransactionType.PAYMENT);
    }

    private static double sum(Map<String, Long> byService) {
        return byService.values().stream().mapToDouble(Long::doubleValue).sum();
    }
}
