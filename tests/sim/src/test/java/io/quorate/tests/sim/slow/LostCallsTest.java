package io.quorate.tests.sim.slow;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.metrics.Slowness;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A call that is lost while the slack is large delays its caller by a timeout that is stretched only once. All times are simulated.
class LostCallsTest {
    private static final ByteSlice KEY = ByteSlice.utf8("row");
    private static final Duration SLACK = Duration.ofSeconds(5);

    /// The router's two seconds for a try, stretched.
    private static final Duration TRY = SLACK.plusSeconds(1).multipliedBy(2);

    private final SimWorld world = new SimWorld(1);
    private final NodeId leader;
    private final Cluster.Node gateway;

    LostCallsTest() {
        Cluster cluster = new Cluster(world, _ -> {});
        assertThat(world.runUntil(cluster::isOpen, Duration.ofSeconds(30))).isTrue();
        world.runFor(Duration.ofSeconds(5));
        Cluster.Node first = cluster.node(Cluster.NODES.getFirst());
        world.run(first.env(), () -> withSnapshot(first).rollback());
        leader =
                Objects.requireNonNull(
                        Objects.requireNonNull(first.router().knownRoute(KEY)).leader());
        gateway = leader.equals(first.id()) ? cluster.node(Cluster.NODES.getLast()) : first;
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void aRequestForAFreeRowIsRepeatedAfterOneTry() {
        world.run(
                gateway.env(),
                () -> {
                    Transaction transaction = withSnapshot(gateway);

                    assertLossCosts(
                            TRY,
                            () ->
                                    transaction
                                            .statement()
                                            .lock(List.of(KEY), RowLock.UPDATE, WaitPolicy.WAIT));
                });
    }

    @Test
    void theWaitOfALockRequestIsNotStretched() {
        Duration wait = SLACK.multipliedBy(2);
        world.run(
                gateway.env(),
                () -> {
                    withSnapshot(gateway).rollback();
                    Timestamp start = gateway.tso().oracle().next();

                    assertLossCosts(TRY.plus(wait), () -> requestLock(start, wait));
                });
    }

    @Test
    void aFollowerLeavesAReadToTheLeaderAtItsDeadline() {
        world.run(
                gateway.env(),
                () -> {
                    Transaction transaction = withSnapshot(gateway);
                    transaction.statement().checkWrites();
                    transaction.setFollowerReads(true);
                    transaction.beginStatement();

                    assertLossCosts(SLACK.plusMillis(500), () -> transaction.statement().get(KEY));
                });
    }

    /// A transaction in a statement, whose node knows the leader.
    private static Transaction withSnapshot(Cluster.Node node) {
        Transaction transaction = node.transactions().begin(Statements.SNAPSHOT);
        transaction.beginStatement();
        assertThat(transaction.statement().get(KEY.successor())).isNull();
        return transaction;
    }

    private void requestLock(Timestamp start, Duration wait) {
        gateway.router()
                .send(
                        KEY,
                        TRY.toNanos(),
                        header ->
                                new RegionRequest.PessimisticLock(
                                        header,
                                        List.of(KEY),
                                        KEY,
                                        start,
                                        start,
                                        3_000,
                                        wait.toMillis(),
                                        false,
                                        false,
                                        true,
                                        RowLock.UPDATE,
                                        null));
    }

    /// Loses the first call of some work. The gateway's next measurement ends the slack.
    private void assertLossCosts(Duration expected, Runnable work) {
        Env env = gateway.env();
        env.tasks()
                .start(
                        "heal",
                        () -> {
                            env.tasks().sleepNanos(Duration.ofMillis(20).toNanos());
                            world.network().heal();
                        });
        world.network().loseRequestsSilently();
        world.network().cut(gateway.id(), leader);
        env.metrics().setSlowness(new Slowness(SLACK.toNanos(), Set.of()));
        long beganNanos = env.clock().nanos();

        work.run();

        assertThat(Duration.ofNanos(env.clock().nanos() - beganNanos))
                .isCloseTo(expected, Duration.ofMillis(300));
    }
}
