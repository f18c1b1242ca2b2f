package io.quorate.tests.sim.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tools.tpcc.Scale;
import io.quorate.tools.tpcc.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the round trips of "Zones and distant sites" in `docs/reference/performance/round-trips.md`.
class DistanceTest {
    private static final Duration FAR = Duration.ofMillis(50);

    /// The median counts. Other runs fill a cache, or meet the renewal of a lease.
    private static final int RUNS = 5;

    private final Sites sites = new Sites(3);

    @AfterEach
    void close() {
        sites.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 50})
    void eachLayoutCostsWhatTheManualSays(int roundTripMillis) {
        Duration roundTrip = Duration.ofMillis(roundTripMillis);
        sites.execute(Tpcb.SCHEMA);
        List<List<Long>> columns = new ArrayList<>();
        for (int leader = 0; leader < 2; leader++) {
            lead("accounts", sites.node(leader), roundTrip);
            columns.add(costsOn(sites.node(leader)));
            columns.add(costsOn(sites.node(2)));
        }

        assertThat(columns)
                .containsExactly(
                        List.of(0L, 0L, 1L, 1L),
                        List.of(1L, 1L, 2L, 5L),
                        List.of(0L, 1L, 2L, 3L),
                        List.of(1L, 2L, 3L, 7L));
    }

    private List<Long> costsOn(NodeId gateway) {
        SqlConversation sql = sites.converse(gateway);
        List<Long> costs = new ArrayList<>();
        for (List<String> statements :
                List.of(
                        List.of("SELECT balance FROM accounts WHERE aid = 1"),
                        List.of("SELECT sum(balance) FROM accounts WHERE aid < 10"),
                        List.of("UPDATE accounts SET balance = balance + 1 WHERE aid = 1"),
                        Tpcb.transaction(sites.world.random("tpcb")))) {
            List<Long> runs = new ArrayList<>();
            for (int run = 0; run < RUNS; run++) {
                // Spare timestamps expire, as for a lone client.
                sites.world.runFor(Duration.ofMillis(110));
                sites.run(
                        gateway,
                        () -> {
                            long before = sql.roundTrips();
                            statements.forEach(sql::execute);
                            runs.add(sql.roundTrips() - before);
                        });
            }
            costs.add(median(runs));
        }
        return costs;
    }

    @Test
    void aPointReadOnItsLeaderNeverWaitsForADistantOracle() {
        NodeId leader = sites.node(1);
        sites.execute(Tpcb.SCHEMA);
        lead("accounts", leader, FAR);
        SqlConversation sql = sites.converse(leader);
        Sites.Job read = () -> sql.execute("SELECT balance FROM accounts WHERE aid = 1");
        sites.run(leader, read);

        for (int run = 0; run < 60; run++) {
            sites.world.runFor(Duration.ofMillis(70));
            long beganNanos = sites.world.nowNanos();
            sites.run(leader, read);
            assertThat(roundTripsSince(beganNanos)).as("read %d", run).isZero();
        }
        assertThat(sites.node(0)).isNotEqualTo(leader);
    }

    /// A snapshot, the commit's timestamp and a Raft round. The items are led at a third site.
    @Test
    void aNewOrderOnItsLeaderTakesThreeRoundTrips() {
        NodeId leader = sites.node(1);
        // Enough items that an order seldom names one twice, which takes further snapshots.
        Scale scale = new Scale(1, 1_000, 3);
        sites.loadTpcc(scale);
        sites.execute("ALTER TABLE tpcc_warehouse SPLIT AT (2)");
        sites.execute("ALTER TABLE tpcc_item SPLIT AT (25)");
        for (String table :
                List.of(
                        "warehouse",
                        "district",
                        "customer",
                        "order",
                        "new_order",
                        "order_line",
                        "stock")) {
            sites.execute("ALTER TABLE tpcc_" + table + " TRANSFER LEADER TO " + leader.value());
        }
        lead("tpcc_item", sites.node(2), FAR);

        List<Long> waited = new ArrayList<>();
        sites.run(
                leader,
                () -> {
                    Terminal terminal =
                            new Terminal(SimJdbc.connection(sites.connect(leader)), scale, 0, 1);
                    while (waited.size() < 2 * RUNS) {
                        long beganNanos = sites.world.nowNanos();
                        if (terminal.runNext().order().isPresent()) {
                            waited.add(roundTripsSince(beganNanos));
                        }
                    }
                });

        assertThat(median(waited)).as("%s", waited).isEqualTo(3);
    }

    /// Moves the regions of a table, with any other tables that they hold.
    private void lead(String table, NodeId leader, Duration roundTrip) {
        sites.execute("ALTER TABLE " + table + " TRANSFER LEADER TO " + leader.value());
        sites.setRoundTrip(roundTrip);
        sites.settle(table);
    }

    private long roundTripsSince(long nanos) {
        return Math.round((double) (sites.world.nowNanos() - nanos) / (double) FAR.toNanos());
    }

    private static long median(List<Long> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
