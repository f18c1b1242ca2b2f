package io.quorate.raftstore.health;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.placement.report.Greeting;
import io.quorate.raftstore.placement.report.Usage;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The services of [Heartbeats] and their bytes (docs/internals/rpc.md).
public final class HeartbeatWire {
    private static final int VERSION = 3;

    /// Of a greeting that begins with the node's usage.
    private static final int USAGE_VERSION = 4;

    private static final Codec<Greeting> WITHOUT_USAGE =
            Codecs.record(Greeting.class)
                    .with(
                            "stats",
                            Codecs.record(Greeting.Stats.class)
                                    .without("usage", null)
                                    .without("isExhausted", false));

    private static final Codec<Greeting> GREETINGS =
            Codecs.tagged(Greeting.class)
                    .with(
                            VERSION,
                            Greeting.class,
                            greeting -> greeting.stats().usage() == null,
                            WITHOUT_USAGE)
                    .with(
                            USAGE_VERSION,
                            Greeting.class,
                            Codecs.of(HeartbeatWire::writeWithUsage, HeartbeatWire::readWithUsage));

    /// The heartbeat before cluster version 4.
    public static final Network.Service<Greeting, Greeting> GREETING =
            new Network.Service<>("store-greeting", GREETINGS, GREETINGS);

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

    private static void writeWithUsage(Greeting greeting, ByteWriter out) {
        Codecs.of(Usage.class).write(Objects.requireNonNull(greeting.stats().usage()), out);
        out.putBoolean(greeting.stats().isExhausted());
        WITHOUT_USAGE.write(greeting, out);
    }

    private static Greeting readWithUsage(ByteReader in) {
        Usage usage = Codecs.of(Usage.class).read(in);
        boolean isExhausted = in.getBoolean();
        Greeting rest = WITHOUT_USAGE.read(in);
        Greeting.Stats stats = rest.stats();
        return new Greeting(
                new Greeting.Stats(
                        stats.replicas(),
                        stats.leaders(),
                        stats.load(),
                        stats.votesInOracle(),
                        stats.hasRoom(),
                        stats.hasSpareRoom(),
                        stats.isStopping(),
                        stats.reportStamp(),
                        usage,
                        isExhausted),
                rest.revision(),
                rest.map());
    }
}
