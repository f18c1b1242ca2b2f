package io.quorate.tests.cluster.migrate;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assertions;

/// A cluster in the test's process, of one node by default.
final class LocalNode implements AutoCloseable {
    private final LocalCluster cluster;
    private final List<Integer> ports;

    LocalNode(Path data) throws IOException {
        this(data, 1);
    }

    LocalNode(Path data, int count) throws IOException {
        cluster =
                LocalCluster.start(
                        count,
                        data,
                        1,
                        NodeFaults.NONE,
                        (_, reason, cause) -> Assertions.fail(reason, cause));
        ports = cluster.listen("127.0.0.1", 0, false);
    }

    QuorateNode node() {
        return cluster.nodes().getFirst();
    }

    String url(String database) {
        return url(database, 0);
    }

    String url(String database, int nodeIndex) {
        return "jdbc:postgresql://127.0.0.1:%d/%s?user=quorate"
                .formatted(ports.get(nodeIndex), database);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
