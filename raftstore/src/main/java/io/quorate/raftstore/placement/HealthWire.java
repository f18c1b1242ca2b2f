package io.quorate.raftstore.placement;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.VersionedFields;
import io.quorate.common.env.Network;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.raftstore.internal.NodeHealth.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The services of [HealthWatch] and their bytes (docs/internals/rpc.md).
final class HealthWire {
    static final Network.Service<Question, Answer> HEALTH =
            new Network.Service<>(
                    "store-health",
                    new VersionedFields<>("a health question", 1, Question::write, Question::read),
                    new VersionedFields<>("a health answer", 1, Answer::write, Answer::read));

    private static final VersionedFields<List<GroupId>> GROUPS =
            new VersionedFields<>(
                    "a list of groups", 1, HealthWire::writeGroups, HealthWire::readGroups);

    /// Answers with those of the given groups that the node leads with a majority.
    static final Network.Service<List<GroupId>, List<GroupId>> LED =
            new Network.Service<>("store-leads", GROUPS, GROUPS);

    private HealthWire() {}

    /// @param wantsState false from a recovering node, whose question must not cause further ones
    record Question(boolean wantsState) {
        void write(ByteWriter out) {
            out.putBoolean(wantsState);
        }

        static Question read(ByteReader in) {
            return new Question(in.getBoolean());
        }
    }

    /// @param callerLags whether a group that the answering node leads cannot count on the caller
    /// @param leaderless the groups in which the node votes and sees no leader with a majority
    record Answer(
            State state,
            int underReplicated,
            boolean callerLags,
            NodeHealth.Use use,
            List<GroupId> leaderless,
            NodeHealth.@Nullable Host host) {
        void write(ByteWriter out) {
            out.putByte(state.ordinal());
            out.putVarInt(underReplicated);
            out.putBoolean(callerLags);
            out.putByte(use.cpuPercent());
            out.putByte(use.diskPercent());
            writeGroups(leaderless, out);
            out.putBoolean(host != null);
            if (host != null) {
                out.putString(host.release());
                out.putVarInt(host.connections());
                out.putVarLong(host.memoryBytes());
                out.putVarLong(host.memoryBytesMax());
                out.putVarLong(host.diskFreeBytes());
            }
        }

        static Answer read(ByteReader in) {
            int state = in.getByte();
            if (state >= State.values().length) {
                throw new CorruptBytes("unknown node health " + state);
            }
            return new Answer(
                    State.values()[state],
                    in.getVarInt(),
                    in.getBoolean(),
                    new NodeHealth.Use(in.getByte(), in.getByte()),
                    readGroups(in),
                    in.getBoolean() ? readHost(in) : null);
        }
    }

    private static NodeHealth.Host readHost(ByteReader in) {
        return new NodeHealth.Host(
                in.getString(), in.getVarInt(), in.getVarLong(), in.getVarLong(), in.getVarLong());
    }

    private static void writeGroups(List<GroupId> groups, ByteWriter out) {
        out.putVarInt(groups.size());
        groups.forEach(group -> out.putVarLong(group.value()));
    }

    private static List<GroupId> readGroups(ByteReader in) {
        List<GroupId> groups = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            groups.add(new GroupId(in.getVarLong()));
        }
        return groups;
    }
}
