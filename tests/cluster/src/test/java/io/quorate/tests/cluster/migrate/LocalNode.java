package io.quorate.tests.cluster.migrate;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Assertions;

/// A cluster of one node in the test's process.
final class LocalNode implements AutoCloseable {
    private final LocalCluster cluster;
    private final int port;

    LocalNode(Path data) throws IOException {
        cluster =
                LocalCluster.start(
                        1,
                        data,
                        1,
                        NodeFaults.NONE,
                        (_, reason, cause) -> Assertions.fail(reason, cause));
        port = cluster.listen("127.0.0.1", 0, false).getFirst();
    }

    QuorateNode node() {
        return cluster.nodes().getFirst();
    }

    String url(String database) {
        return "jdbc:postgresql://127.0.0.1:%d/%s?user=quorate".formatted(port, database);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
