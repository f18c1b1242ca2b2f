package io.quorate.tests.sqllogic.cluster;

import io.quorate.common.env.NodeId;
import io.quorate.common.metrics.Metrics;
import io.quorate.server.node.QuorateNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Real nodes in this process.
public interface InProcessCluster extends Database {
    /// Returns the node that clients connect to.
    QuorateNode gateway();

    List<QuorateNode> nodes();

    Map<NodeId, Metrics> metrics();

    @Override
    default int port() {
        return gateway().port();
    }

    /// Returns the gateway's value of a counter or gauge.
    default long onGateway(String metric) {
        return Objects.requireNonNull(metrics().get(gateway().id())).value(metric);
    }

    /// Returns the sum of a counter or gauge over all nodes.
    default long onAllNodes(String metric) {
        return metrics().values().stream().mapToLong(node -> node.value(metric)).sum();
    }
}
