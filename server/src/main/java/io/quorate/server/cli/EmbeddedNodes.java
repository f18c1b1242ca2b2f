package io.quorate.server.cli;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.tools.bank.cluster.BankCluster;
import io.quorate.tools.bank.cluster.JdbcUrls;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The bank demo's nodes in this process.
final class EmbeddedNodes implements BankCluster {
    private static final Logger log = LoggerFactory.getLogger(EmbeddedNodes.class);
    private static final long CLUSTER_ID = 1;

    private final LocalCluster cluster;
    private final List<String> urls;
    private final Queue<String> halts = new ConcurrentLinkedQueue<>();

    /// @param firstPort of the first node for clients; 0 for any
    EmbeddedNodes(int count, Path data, NodeFaults faults, int firstPort) {
        cluster =
                LocalCluster.start(
                        count,
                        data,
                        CLUSTER_ID,
                        faults,
                        (node, reason, cause) -> {
                            log.error("node halts node={} reason=\"{}\"", node, reason, cause);
                            halts.add(node + ": " + reason + ": " + cause.getMessage());
                        });
        urls =
                cluster.listen(JdbcUrls.LOOPBACK, firstPort, true).stream()
                        .map(JdbcUrls::ofLoopbackPort)
                        .toList();
    }

    @Override
    public List<String> urls() {
        return urls;
    }

    @Override
    public String description() {
        return urls.size() + " nodes in this process";
    }

    @Override
    public List<String> halts() {
        return List.copyOf(halts);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
