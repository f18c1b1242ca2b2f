package io.quorate.raftstore.health;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.placement.report.Greeting;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The services of [Heartbeats] and their bytes (docs/internals/rpc.md).
public final class HeartbeatWire {
    static final Network.Service<Heartbeat, Answer> HEARTBEAT =
            new Network.Service<>(
                    "store-heartbeat",
                    Codecs.versioned(1, Heartbeat.class),
                    Codecs.versioned(1, Answer.class));

    /// Has a node send heartbeats at once, and report which were answered.
    static final Network.Service<Boolean, Report> LINK_TEST =
            new Network.Service<>(
                    "store-link-test",
                    Codecs.versioned(1, Codecs.NOTHING),
                    Codecs.versioned(1, Report.class));

    /// @param missing the nodes that have not answered the sender, and whose reports it asks for
    record Heartbeat(Greeting greeting, Report report, List<NodeId> missing) {}

    /// @param oracleOffsetMillis null unless the node leads the oracle
    record Answer(
            Greeting greeting,
            Report report,
            List<Relayed> relayed,
            @Fixed long wallMillis,
            @Nullable @Fixed Long oracleOffsetMillis) {}

    /// The report of a third node.
    record Relayed(NodeId node, long ageNanos, Report report) {}

    private HeartbeatWire() {}
}
