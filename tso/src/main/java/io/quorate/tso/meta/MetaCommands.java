package io.quorate.tso.meta;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.NodeId;
import io.quorate.tso.api.LockAuthority.Lease;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.nodes.NodeChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The bytes of a [MetaCommand] in the log: a version, the kind, the fields. Described in
/// `docs/internals/storage-format.md`.
public final class MetaCommands {
    private static final int VERSION = 1;

    private MetaCommands() {}

    public static ByteSlice encode(MetaCommand command) {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        switch (command) {
            case MetaCommand.RaiseLimit(long limitMillis) -> {
                out.putByte(1);
                out.putVarLong(limitMillis);
            }
            case MetaCommand.RaiseLimitAt(long limitMillis, ClockHistory.Sample sample) -> {
                out.putByte(21);
                out.putVarLong(limitMillis);
                out.putVarLong(sample.oracleMillis());
                out.putLong(sample.wallMillis());
                out.putBoolean(sample.isDisputed());
            }
            case MetaCommand.AllocateIds(int count) -> {
                out.putByte(2);
                out.putVarInt(count);
            }
            case MetaCommand.GrantLease(NodeId node, long version, Timestamp until) -> {
                out.putByte(3);
                out.putVarInt(node.value());
                out.putVarLong(version);
                out.putLong(until.value());
            }
            case MetaCommand.RaiseMinimumVersion(long version, Timestamp now) -> {
                out.putByte(4);
                out.putVarLong(version);
                out.putLong(now.value());
            }
            case MetaCommand.ReleaseLeases(NodeId node, long belowVersion) -> {
                out.putByte(5);
                out.putVarInt(node.value());
                out.putVarLong(belowVersion);
            }
            case MetaCommand.TransferLeases(List<NodeId> nodes, long version) -> {
                out.putByte(22);
                out.putVarInt(nodes.size());
                nodes.forEach(node -> out.putVarInt(node.value()));
                out.putVarLong(version);
            }
            case MetaCommand.ChangeNodes(NodeChange change) -> {
                out.putByte(6);
                change.write(out);
            }
            case MetaCommand.ChangeLockLeases(List<Lease> added, List<Long> removed) -> {
                out.putByte(20);
                writeLeases(added, out);
                out.putVarInt(removed.size());
                removed.forEach(out::putLong);
            }
        }
        return out.toSlice();
    }

    public static MetaCommand decode(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("an entry of the oracle has version 1, not " + version);
        }
        int kind = in.getByte();
        MetaCommand command =
                switch (kind) {
                    case 1 -> new MetaCommand.RaiseLimit(in.getVarLong());
                    case 2 -> new MetaCommand.AllocateIds(in.getVarInt());
                    case 3 ->
                            new MetaCommand.GrantLease(
                                    new NodeId(in.getVarInt()),
                                    in.getVarLong(),
                                    new Timestamp(in.getLong()));
                    case 4 ->
                            new MetaCommand.RaiseMinimumVersion(
                                    in.getVarLong(), new Timestamp(in.getLong()));
                    case 5 ->
                            new MetaCommand.ReleaseLeases(
                                    new NodeId(in.getVarInt()), in.getVarLong());
                    case 6 -> new MetaCommand.ChangeNodes(NodeChange.read(in));
                    case 20 -> new MetaCommand.ChangeLockLeases(readLeases(in), readIds(in));
                    case 21 ->
                            new MetaCommand.RaiseLimitAt(
                                    in.getVarLong(),
                                    new ClockHistory.Sample(
                                            in.getVarLong(), in.getLong(), in.getBoolean()));
                    case 22 -> new MetaCommand.TransferLeases(readNodes(in), in.getVarLong());
                    default -> throw new CorruptBytes("no entry of the oracle has kind " + kind);
                };
        in.expectEnd();
        return command;
    }

    /// A count, and as many nodes.
    public static List<NodeId> readNodes(ByteReader in) {
        List<NodeId> nodes = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            nodes.add(new NodeId(in.getVarInt()));
        }
        return nodes;
    }

    static void writeLeases(Collection<Lease> leases, ByteWriter out) {
        out.putVarInt(leases.size());
        for (Lease lease : leases) {
            out.putLong(lease.id());
            out.putVarInt(lease.node().value());
            out.putByte(lease.space());
        }
    }

    static List<Lease> readLeases(ByteReader in) {
        List<Lease> leases = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            leases.add(new Lease(in.getLong(), new NodeId(in.getVarInt()), in.getByte()));
        }
        return leases;
    }

    private static List<Long> readIds(ByteReader in) {
        List<Long> ids = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            ids.add(in.getLong());
        }
        return ids;
    }
}
