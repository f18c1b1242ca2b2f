package io.quorate.raftstore.wire;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.Message;
import java.util.ArrayList;
import java.util.List;

/// All that one store has to say to another at one time, for any number of groups.
public record RaftBatch(List<GroupMessages> groups) {
    public static final Network.Topic<RaftBatch> TOPIC =
            new Network.Topic<>("raft", Codecs.versioned(1, RaftBatch.class));

    /// An upper estimate for a message without its entries.
    private static final int MESSAGE_BYTES = 128;

    public RaftBatch {
        groups = List.copyOf(groups);
    }

    /// The same messages in the same order, in batches of at most `bytesMax`. A larger message travels alone.
    public List<RaftBatch> split(long bytesMax) {
        List<RaftBatch> batches = new ArrayList<>(1);
        List<GroupMessages> batch = new ArrayList<>(groups.size());
        long bytes = 0;
        for (GroupMessages group : groups) {
            int from = 0;
            for (int at = 0; at < group.messages().size(); at++) {
                long size = sizeBytes(group.messages().get(at));
                if (bytes > 0 && bytes + size > bytesMax) {
                    if (at > from) {
                        batch.add(slice(group, from, at));
                    }
                    batches.add(new RaftBatch(batch));
                    batch.clear();
                    bytes = 0;
                    from = at;
                }
                bytes += size;
            }
            batch.add(from == 0 ? group : slice(group, from, group.messages().size()));
        }
        batches.add(batches.isEmpty() ? this : new RaftBatch(batch));
        return batches;
    }

    private static GroupMessages slice(GroupMessages group, int from, int to) {
        return new GroupMessages(
                group.group(), group.unneededIndex(), group.messages().subList(from, to));
    }

    private static long sizeBytes(Message message) {
        long bytes = MESSAGE_BYTES;
        if (message instanceof Message.Append append) {
            for (Entry entry : append.entries()) {
                bytes += entry.sizeBytes();
            }
        }
        return bytes;
    }
}
