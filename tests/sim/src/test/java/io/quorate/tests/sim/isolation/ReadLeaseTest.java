package io.quorate.tests.sim.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.ReferencePrefixes;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The read leases of reference tables below SQL, whose own locks and leases would hide a fault.
class ReadLeaseTest {
    private static final ByteSlice KEY = ByteSlice.utf8("key");
    private static final TransactionOptions OPTIONS =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, false, false, 0);

    private final SimWorld world = new SimWorld(1);
    private final Cluster cluster = new Cluster(world, new ReferencePrefixes(List.of(KEY))::start);

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void aNodeThatIsCutOffStopsReadingBeforeAWriteCommits() {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        Cluster.Node any = cluster.node(Cluster.NODES.getFirst());
        write(any, "old");
        Cluster.Node host = cluster.node(any.tso().leader());
        Cluster.Node reader = cluster.node(new NodeId(host.id().value() % 3 + 1));
        world.runFor(Duration.ofSeconds(1));
        readNewest(reader);
        world.runFor(Duration.ofSeconds(1));

        world.network()
                .partition(
                        List.of(reader.id()),
                        Cluster.NODES.stream().filter(node -> !node.equals(reader.id())).toList());
        assertThat(readNewest(reader)).isEqualTo("old");
        write(host, "new");
        assertThat(readNewest(reader)).isEqualTo("57P03");
    }

    private void write(Cluster.Node node, String value) {
        world.run(
                node.env(),
                () -> {
                    Transaction writer = node.transactions().begin(OPTIONS);
                    writer.statement().put(KEY, ByteSlice.utf8(value));
                    writer.commit(Timestamp.MAX);
                });
    }

    /// The value, or the SQLSTATE.
    private String readNewest(Cluster.Node node) {
        return world.call(
                node.env(),
                () -> {
                    Transaction reader = node.transactions().begin(OPTIONS);
                    try {
                        reader.statement().chooseNewest(KEY, null);
                        return reader.statement().get(KEY).toUtf8();
                    } catch (QuorateException error) {
                        return error.sqlState();
                    } finally {
                        reader.rollback();
                    }
                });
    }
}
