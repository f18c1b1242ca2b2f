package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.within;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.GarbageConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What operators and clients see of outages and wrong clocks.
class ClocksTest {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final String REFUSED = "55000";

    private Clients clients;
    private SimWorld world;

    @AfterEach
    void close() {
        clients.close();
    }

    @Test
    void aWrongClockIsShownAndDoesNotMoveTheOracle() {
        open(VersionRange.SUPPORTED);
        NodeId leader = clients.cluster.node(Cluster.NODES.getFirst()).tso().leader();
        for (long offset : List.of(HOUR_MILLIS, -HOUR_MILLIS)) {
            world.machine(leader).clock().jumpMillis(offset);
            world.runFor(Duration.ofSeconds(10));
            for (String row : query("SHOW NODES")) {
                List<String> columns = List.of(row.split("\t", -1));
                boolean isLeader = columns.getFirst().equals(String.valueOf(leader.value()));
                assertThat(Long.parseLong(columns.get(10)))
                        .isCloseTo(isLeader ? offset : 0, within(10L));
                assertThat(columns.get(11)).matches(isLeader ? "-?\\d" : "null");
            }
            assertThat(
                            clients.cluster
                                    .node(leader)
                                    .env()
                                    .metrics()
                                    .snapshot()
                                    .get("quorate_tso_clock_offset_millis"))
                    .isCloseTo(offset, within(10L));
            world.machine(leader).clock().jumpMillis(-offset);
            assertThat(oracleOffsetMillis()).isCloseTo(0, within(20L));
        }
    }

    @Test
    void timesAreRefusedAfterAllClocksWereSetBack() {
        open(VersionRange.SUPPORTED);
        Cluster.NODES.forEach(node -> world.machine(node).clock().jumpMillis(-4_000));
        world.runFor(Duration.ofSeconds(3));
        Instant skewed = now();
        assertThat(asOf(skewed)).containsExactly(REFUSED);
        assertThat(asOf("-1 ms")).containsExactly("1");

        world.runFor(Duration.ofSeconds(40));
        assertThat(asOf(skewed)).containsExactly(REFUSED);
        assertThat(asOf(now().minusMillis(100))).containsExactly("1");
    }

    @Test
    void theFirstTransactionAfterAnUpgradeStartsAtTheWallTime() {
        open(new VersionRange(2, 2));
        Cluster.NODES.forEach(node -> world.machine(node).kill());
        world.runFor(Duration.ofHours(8));
        Cluster.NODES.forEach(node -> clients.cluster.restartAs(node, VersionRange.SUPPORTED));
        assertThat(world.runUntil(clients.cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        assertThat(Cluster.NODES.stream().map(clients.cluster::node))
                .as("the last node to register has raised the version")
                .anyMatch(each -> each.env().clusterVersion() == VersionRange.SUPPORTED.newest());

        Cluster.Node node = clients.cluster.node(Cluster.NODES.getFirst());
        Timestamp first = world.call(node.env(), () -> node.tso().oracle().next());
        assertThat(first.millis()).isCloseTo(now().toEpochMilli(), within(2_000L));
    }

    @Test
    void aTransactionCommitsAfterAllClocksSteppedAhead() {
        open(VersionRange.SUPPORTED);
        clients.alone(sql -> {
            sql.run("BEGIN; UPDATE t SET n = 2");
            Cluster.NODES.forEach(node -> world.machine(node).clock().jumpMillis(2 * HOUR_MILLIS));
            sql.env.tasks().sleepNanos(Duration.ofSeconds(30).toNanos());
            assertThatNoException().isThrownBy(() -> sql.run("UPDATE t SET n = n + 1; COMMIT"));
        });
        assertThat(query("SELECT n FROM t")).containsExactly("3");
    }

    @Test
    void anOutageDoesNotEndTheHistoryThatWasKept() {
        open(
                VersionRange.SUPPORTED,
                new Engines(
                        new GarbageConfig(GarbageConfig.STANDARD.keptMillis(), 1_000_000_000L)));
        Instant before = now();
        clients.alone(sql -> sql.run("DROP TABLE t"));
        stopFor(Duration.ofHours(8));
        world.runFor(Duration.ofSeconds(10));
        assertThat(asOf(before)).containsExactly("1");
    }

    private void open(VersionRange release) {
        open(release, new Engines());
    }

    private void open(VersionRange release, Engines engines) {
        clients = new Clients(1, release, engines);
        world = clients.world;
        query("CREATE TABLE t AS SELECT 1 AS n");
        world.runFor(Duration.ofSeconds(3));
    }

    private void stopFor(Duration time) {
        List<SimMachine> machines = Cluster.NODES.stream().map(world::machine).toList();
        machines.forEach(SimMachine::kill);
        world.runFor(time);
        machines.forEach(SimMachine::restart);
    }

    private long oracleOffsetMillis() {
        query("SELECT n FROM t");
        Timestamp drawn = new Timestamp(Long.parseLong(query("SELECT txid_current()").getFirst()));
        return drawn.millis() - now().toEpochMilli();
    }

    private Instant now() {
        return Instant.ofEpochMilli(world.machine(Cluster.NODES.getFirst()).clock().wallMillis());
    }

    private List<String> asOf(Object time) {
        return query("SELECT n FROM t AS OF SYSTEM TIME '" + time + "'");
    }

    /// The rows, or the code of an error other than a missing majority.
    private List<String> query(String text) {
        List<String> rows = new ArrayList<>();
        clients.alone(sql -> {
            try {
                rows.addAll(sql.run(text));
            } catch (QuorateException error) {
                if (error.code() == ErrorCode.CANNOT_CONNECT_NOW) {
                    throw error;
                }
                rows.add(error.code().sqlState());
            }
        });
        return rows;
    }
}
