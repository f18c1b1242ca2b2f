package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.Diagnosis;
import io.quorate.region.SplitConfig;
import io.quorate.sim.DiskSpeed;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// SHOW NODES, the view of links and errors name what is wrong.
class DiagnosisSimTest extends SqlOnNodes {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND = new NodeId(2);
    private static final NodeId THIRD = new NodeId(3);
    private static final String LINKS = "SELECT from_node, to_node FROM quorate_internal.links";

    DiagnosisSimTest() {
        super(SplitConfig.STANDARD);
    }

    @Test
    void aThirdNodeShowsTheStateOfALink() {
        await(
                "all links are up",
                () -> sql(1, LINKS + " WHERE round_trip_ms < 100").lines().count() == 6);
        assertThat(sql(1, "CREATE ROLE ann", "SET ROLE ann", LINKS)).startsWith("42501");
        assertThat(sql(1, "SET ROLE pg_monitor", LINKS)).hasLineCount(6);
        assertThat(sql(1, "SHOW NODES").lines()).allMatch(row -> row.endsWith("null null null"));

        world.network().partition(List.of(SECOND), List.of(THIRD));
        assertThat(sql(1, "SHOW NODES")).as("at once").containsPattern("the link .* is broken");
        awaitShown("the link between nodes 2 and 3 is broken");
        await("the view follows", () -> sql(1, LINKS + " WHERE NOT reachable").equals("2 3\n3 2"));

        world.network().heal();
        world.network().cut(THIRD, SECOND);
        awaitShown("the link from node 3 to node 2 is broken");

        world.network().heal();
        world.network().delay(SECOND, THIRD, Duration.ofMillis(200));
        await(
                "the delay is measured",
                () ->
                        sql(1, LINKS + " WHERE round_trip_ms BETWEEN 400 AND 450")
                                .equals("2 3\n3 2"));
        assertThat(sql(1, "SHOW NODES")).doesNotContain("is broken");
    }

    @Test
    void anErrorAdvisesRecoveryOnlyWithoutAMajority() {
        world.machine(SECOND).diskSpeed(DiskSpeed.syncing(Duration.ofMillis(700)));
        awaitShown("the disk of node 2 is slow");
        world.machine(THIRD).kill();
        world.runFor(Duration.ofSeconds(10));
        assertThat(explained().detail())
                .contains("node 3 does not answer; the disk of node 2 is slow");
        assertThat(explained().hint()).doesNotContain("recover");

        world.machine(SECOND).kill();
        world.runFor(Duration.ofSeconds(10));
        assertThat(explained().hint()).contains("reaches no majority", "quorate recover");
        assertThat(sql(1, "SHOW NODES")).hasLineCount(3).doesNotContain("is broken", "is slow");
    }

    @Test
    void withoutAMajorityEachClientIsRefusedAfterAboutTenSeconds() {
        Cluster.Node node = cluster.node(THIRD);
        assertThat(node.tso().leader()).isNotEqualTo(THIRD);
        List<Runnable> clients = new ArrayList<>();
        for (int round = 0; round < 8; round++) {
            for (String statement : List.of("SELECT count(*) FROM t", "DELETE FROM t")) {
                SqlConversation session = world.call(node.env(), () -> engines.converse(node));
                clients.add(() -> session.execute(statement));
            }
            clients.add(() -> engines.converse(node).execute("SELECT count(*) FROM t"));
        }
        world.machine(SECOND).kill();
        world.machine(FIRST).kill();
        assertRefusedAfterAboutTenSeconds(node, clients);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SELECT count(*) FROM t", "SELECT * FROM t", "SELECT * FROM t WHERE id = 7"})
    void aReadWhoseLeaderIsLostUnderWayIsRefusedAsSoon(String read) {
        run(3, "ALTER TABLE t SPLIT AT (30), (60)");
        sql(3, "ALTER TABLE t TRANSFER LEADER TO 2");
        Cluster.Node node = cluster.node(THIRD);
        SqlConversation session = world.call(node.env(), () -> engines.converse(node));
        assertThat(execute(node, session, "BEGIN ISOLATION LEVEL REPEATABLE READ", read))
                .matches("[\\d\n]+");

        world.network().cut(SECOND, THIRD);
        world.env()
                .tasks()
                .start(
                        "fault",
                        () -> {
                            world.env().tasks().sleepNanos(Duration.ofMillis(100).toNanos());
                            world.machine(SECOND).kill();
                            world.machine(FIRST).kill();
                            world.network().heal();
                        });
        assertRefusedAfterAboutTenSeconds(node, List.of(() -> session.execute(read)));
    }

    private void assertRefusedAfterAboutTenSeconds(Cluster.Node node, List<Runnable> clients) {
        List<Long> waitedSeconds = new ArrayList<>();
        for (Runnable client : clients) {
            node.env()
                    .tasks()
                    .start(
                            "client",
                            () -> {
                                long beganNanos = world.nowNanos();
                                assertThat(
                                                catchThrowableOfType(
                                                                QuorateException.class, client::run)
                                                        .code())
                                        .isEqualTo(ErrorCode.CANNOT_CONNECT_NOW);
                                waitedSeconds.add(
                                        Duration.ofNanos(world.nowNanos() - beganNanos)
                                                .toSeconds());
                            });
            world.runFor(Duration.ofMillis(150));
        }
        await("all clients are refused", () -> waitedSeconds.size() == clients.size());
        assertThat(waitedSeconds).allMatch(seconds -> seconds >= 9 && seconds <= 13);
    }

    private void awaitShown(String problem) {
        await(problem, () -> sql(1, "SHOW NODES").contains(problem));
    }

    private QuorateException explained() {
        return new Diagnosis(cluster.node(FIRST).raft().clusterHealth())
                .explain(new QuorateException(ErrorCode.CANNOT_CONNECT_NOW, "no answer"));
    }
}
