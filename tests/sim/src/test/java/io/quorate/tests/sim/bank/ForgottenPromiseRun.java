package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.List;

/// Two of three nodes take a write. One of them loses its disk while the other one is away: if it voted
/// now, it would elect the third node, which never heard of the write.
final class ForgottenPromiseRun implements AutoCloseable {
    private static final NodeId AWAY = Cluster.NODES.get(0);
    private static final NodeId FORGETFUL = Cluster.NODES.get(1);
    private static final NodeId UNKNOWING = Cluster.NODES.get(2);
    private static final ByteSlice KEY = BankKeys.register(0);

    private final SimWorld world;
    private final Cluster cluster;

    private ForgottenPromiseRun(long seed, Cluster.Switches switches) {
        world = new SimWorld(seed);
        cluster = new Cluster(world, switches, _ -> {});
    }

    /// Throws an AssertionError if the write is lost.
    static void run(long seed, Cluster.Switches switches) {
        try (ForgottenPromiseRun run = new ForgottenPromiseRun(seed, switches)) {
            run.run();
        }
    }

    private void run() {
        assertThat(world.runUntil(cluster::isWhole, Duration.ofMinutes(1)))
                .as("the nodes open")
                .isTrue();
        write(1);
        world.network().partition(List.of(UNKNOWING), List.of(AWAY, FORGETFUL));
        write(2);
        world.machine(AWAY).kill();
        world.network().heal();
        cluster.loseDisk(world.machine(FORGETFUL));
        world.runFor(Duration.ofSeconds(10));
        world.machine(AWAY).restart();
        assertThat(world.runUntil(cluster::isWhole, Duration.ofMinutes(1)))
                .as("every node votes again: %s", cluster)
                .isTrue();
        assertThat(read()).as("what was written last").isEqualTo(2);
    }

    @Override
    public void close() {
        world.close();
    }

    private void write(long number) {
        Cluster.Node node = cluster.node(AWAY);
        world.run(
                node.env(),
                () ->
                        Statements.patiently(
                                node.env(),
                                () -> {
                                    Transaction transaction = begin(node);
                                    transaction.statement().put(KEY, BankKeys.number(number));
                                    transaction.commit(Timestamp.MAX);
                                }));
    }

    private long read() {
        Cluster.Node node = cluster.node(UNKNOWING);
        return world.call(
                node.env(),
                () -> {
                    Transaction transaction = begin(node);
                    long number = BankKeys.numberOf(transaction.statement().get(KEY));
                    transaction.rollback();
                    return number;
                });
    }

    private static Transaction begin(Cluster.Node node) {
        Transaction transaction = node.transactions().begin(Statements.AUTOCOMMIT);
        transaction.beginStatement();
        return transaction;
    }
}
