package io.quorate.raftstore.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.VersionedFields;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.placement.report.Greeting;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.StoreReport;
import io.quorate.raftstore.placement.report.Usage;
import io.quorate.raftstore.placement.scheduler.Operator;
import io.quorate.raftstore.placement.scheduler.Operator.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The services of placement and their bytes: a version, then the fields. Described in
/// `docs/internals/rpc.md`.
final class PlacementWire {
    private static final int VERSION = 3;

    /// Of a greeting that begins with the node's usage.
    private static final int USAGE_VERSION = 4;

    private static final Codec<Greeting> GREETINGS = new Greetings();
    private static final Codec<Boolean> NOTHING = codec((_, _) -> {}, _ -> true);

    static final Network.Service<Greeting, Greeting> GREETING =
            new Network.Service<>("store-greeting", GREETINGS, GREETINGS);

    static final Network.Service<Boolean, StoreReport> REPORT =
            new Network.Service<>(
                    "store-report",
                    NOTHING,
                    codec(PlacementWire::writeReport, PlacementWire::readReport));

    static final Network.Service<List<Operator>, Boolean> OPERATORS =
            new Network.Service<>(
                    "store-operators",
                    codec(
                            (operators, out) ->
                                    writeList(operators, out, PlacementWire::writeOperator),
                            in -> readList(in, PlacementWire::readOperator)),
                    NOTHING);

    private PlacementWire() {}

    private static <T> Codec<T> codec(
            BiConsumer<T, ByteWriter> writer, Function<ByteReader, T> reader) {
        return new VersionedFields<>("a placement message", VERSION, writer, reader);
    }

    private static final class Greetings implements Codec<Greeting> {
        @Override
        public void write(Greeting greeting, ByteWriter out) {
            Usage usage = greeting.stats().usage();
            out.putByte(usage == null ? VERSION : USAGE_VERSION);
            if (usage != null) {
                writeUsage(usage, out);
                out.putBoolean(greeting.stats().isExhausted());
            }
            writeGreeting(greeting, out);
        }

        @Override
        public Greeting read(ByteReader in) {
            int version = in.getByte();
            if (version != VERSION && version != USAGE_VERSION) {
                throw new CorruptBytes("a greeting has the unknown version " + version);
            }
            return readGreeting(version == USAGE_VERSION ? readUsage(in) : null, in);
        }
    }

    private static void writeUsage(Usage usage, ByteWriter out) {
        out.putLong(usage.processorSet());
        out.putVarInt(usage.processors());
        out.putByte(usage.cpu());
        out.putByte(usage.disk());
        out.putByte(usage.recent());
        out.putByte(usage.sustained());
        out.putByte(usage.ofLeaders());
        out.putBoolean(usage.isShort());
        out.putBoolean(usage.hasAmpleRoom());
        out.putVarLong(usage.meanLoad());
        out.putVarLong(usage.pinnedLoad());
        out.putVarLong(usage.statements());
        out.putBoolean(usage.hasSteadyClients());
    }

    private static Usage readUsage(ByteReader in) {
        return new Usage(
                in.getLong(),
                in.getVarInt(),
                in.getByte(),
                in.getByte(),
                in.getByte(),
                in.getByte(),
                in.getByte(),
                in.getBoolean(),
                in.getBoolean(),
                in.getVarLong(),
                in.getVarLong(),
                in.getVarLong(),
                in.getBoolean());
    }

    private static void writeGreeting(Greeting greeting, ByteWriter out) {
        Greeting.Stats stats = greeting.stats();
        out.putVarInt(stats.replicas());
        out.putVarInt(stats.leaders());
        out.putVarLong(stats.load());
        out.putBoolean(stats.votesInOracle());
        out.putBoolean(stats.hasRoom());
        out.putBoolean(stats.hasSpareRoom());
        out.putBoolean(stats.isStopping());
        out.putLong(stats.reportStamp());
        out.putVarLong(greeting.revision());
        ClusterMap map = greeting.map();
        out.putBoolean(map != null);
        if (map != null) {
            map.write(out);
        }
    }

    private static Greeting readGreeting(@Nullable Usage usage, ByteReader in) {
        boolean isExhausted = usage != null && in.getBoolean();
        return new Greeting(
                new Greeting.Stats(
                        in.getVarInt(),
                        in.getVarInt(),
                        in.getVarLong(),
                        in.getBoolean(),
                        in.getBoolean(),
                        in.getBoolean(),
                        in.getBoolean(),
                        in.getLong(),
                        usage,
                        isExhausted),
                in.getVarLong(),
                in.getBoolean() ? ClusterMap.read(in) : null);
    }

    private static void writeReport(StoreReport report, ByteWriter out) {
        writeNode(report.node(), out);
        writeList(report.led(), out, PlacementWire::writeGroup);
        writeList(report.followed(), out, (group, _) -> out.putVarLong(group.value()));
        writeList(
                report.pins(),
                out,
                (pin, _) -> {
                    out.putVarLong(pin.group().value());
                    writeNode(pin.target(), out);
                    out.putVarLong(pin.ageMillis());
                });
        writeList(report.peers(), out, PlacementWire::writeNode);
    }

    private static StoreReport readReport(ByteReader in) {
        NodeId node = readNode(in);
        return new StoreReport(
                node,
                readList(in, _ -> readGroup(node, in)),
                readList(in, PlacementWire::readGroupId),
                readList(
                        in,
                        _ -> new StoreReport.Pin(readGroupId(in), readNode(in), in.getVarLong())),
                readList(in, PlacementWire::readNode));
    }

    private static void writeGroup(GroupReport group, ByteWriter out) {
        out.putVarLong(group.id().value());
        out.putVarLong(group.term());
        Membership.CODEC.write(group.members(), out);
        KeySpan keys = group.keys();
        out.putBoolean(keys != null);
        if (keys != null) {
            out.putBytes(keys.start());
            ByteSlice end = keys.end();
            out.putBoolean(end != null);
            if (end != null) {
                out.putBytes(end);
            }
        }
        out.putVarLong(group.load());
        out.putBoolean(group.isSettled());
        GroupId partner = group.mergePartner();
        out.putBoolean(partner != null);
        if (partner != null) {
            out.putVarLong(partner.value());
        }
    }

    private static GroupReport readGroup(NodeId leader, ByteReader in) {
        return new GroupReport(
                readGroupId(in),
                leader,
                in.getVarLong(),
                Membership.CODEC.read(in),
                in.getBoolean()
                        ? new KeySpan(in.getBytes(), in.getBoolean() ? in.getBytes() : null)
                        : null,
                in.getVarLong(),
                in.getBoolean(),
                in.getBoolean() ? readGroupId(in) : null);
    }

    private static void writeOperator(Operator operator, ByteWriter out) {
        out.putVarLong(operator.group().value());
        writeNode(operator.leader(), out);
        out.putVarLong(operator.term());
        Membership.CODEC.write(operator.members(), out);
        switch (operator.step()) {
            case Operator.ChangeMembers(MemberChange change) -> {
                out.putByte(1);
                writeList(change.parts(), out, PlacementWire::writePart);
            }
            case Operator.TransferLeader(NodeId target, Reason reason) -> {
                out.putByte(reason == Reason.UNSTATED ? 2 : 4);
                writeNode(target, out);
                if (reason != Reason.UNSTATED) {
                    out.putByte(reason.ordinal());
                }
            }
            case Operator.Evict(NodeId node) -> {
                out.putByte(3);
                writeNode(node, out);
            }
        }
    }

    private static Operator readOperator(ByteReader in) {
        return new Operator(
                readGroupId(in),
                readNode(in),
                in.getVarLong(),
                Membership.CODEC.read(in),
                switch (in.getByte()) {
                    case 1 ->
                            new Operator.ChangeMembers(
                                    new MemberChange(readList(in, PlacementWire::readPart)));
                    case 2 -> new Operator.TransferLeader(readNode(in), Reason.UNSTATED);
                    case 3 -> new Operator.Evict(readNode(in));
                    case 4 -> new Operator.TransferLeader(readNode(in), readReason(in));
                    default -> throw new CorruptBytes("unknown kind of operator");
                });
    }

    private static Reason readReason(ByteReader in) {
        int reason = in.getByte();
        if (reason >= Reason.values().length) {
            throw new CorruptBytes("unknown reason for a transfer " + reason);
        }
        return Reason.values()[reason];
    }

    private static void writePart(MemberChange.Part part, ByteWriter out) {
        out.putByte(
                switch (part.kind()) {
                    case ADD_LEARNER -> 1;
                    case ADD_VOTER -> 2;
                    case REMOVE -> 3;
                });
        writeNode(part.node(), out);
    }

    private static MemberChange.Part readPart(ByteReader in) {
        return new MemberChange.Part(
                switch (in.getByte()) {
                    case 1 -> MemberChange.Kind.ADD_LEARNER;
                    case 2 -> MemberChange.Kind.ADD_VOTER;
                    case 3 -> MemberChange.Kind.REMOVE;
                    default -> throw new CorruptBytes("unknown kind of member change");
                },
                readNode(in));
    }

    private static void writeNode(NodeId node, ByteWriter out) {
        out.putVarInt(node.value());
    }

    private static NodeId readNode(ByteReader in) {
        return new NodeId(in.getVarInt());
    }

    private static GroupId readGroupId(ByteReader in) {
        return new GroupId(in.getVarLong());
    }

    private static <T> void writeList(
            List<T> list, ByteWriter out, BiConsumer<T, ByteWriter> writer) {
        out.putVarInt(list.size());
        list.forEach(each -> writer.accept(each, out));
    }

    private static <T> List<T> readList(ByteReader in, Function<ByteReader, T> reader) {
        int count = in.getCount();
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(reader.apply(in));
        }
        return list;
    }
}
