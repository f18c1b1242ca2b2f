package io.quorate.tso.meta;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Disk;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.Membership;
import io.quorate.tso.internal.ClockHistory;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of the oracle's state that outlives the recovery of a cluster. Leases end with the old nodes, and the minimum
/// schema version may lie above that of the recovered catalog.
public record MetaSummary(
        long limitMillis, long nextId, ClusterMap map, ClockHistory clockHistory) {
    /// Above 0, so that a new member is filled by a snapshot and not from the log alone.
    private static final long FIRST_INDEX = 5;

    /// Gives the next few entries after the one with this index and term; none at the end.
    public interface Log {
        List<CommittedEntry> after(long index, long term);
    }

    /// Applies the log to the saved state, in memory. Null if the node has no replica of the oracle.
    public static @Nullable MetaSummary replay(Disk disk, Log log) throws IOException {
        MetaFile.Saved saved = new MetaFile(disk).load();
        MetaState state = saved == null ? new MetaState() : saved.state();
        long index = saved == null ? 0 : saved.index();
        List<CommittedEntry> page = log.after(index, saved == null ? 0 : saved.term());
        while (!page.isEmpty()) {
            for (CommittedEntry entry : page) {
                if (!entry.data().isEmpty()) {
                    state.apply(Codecs.decode(MetaCommand.CODEC, entry.data()));
                }
            }
            index = page.getLast().index();
            page = log.after(index, page.getLast().term());
        }
        return index == 0
                ? null
                : new MetaSummary(
                        state.limitMillis(), state.nextId(), state.map(), state.clockHistory());
    }

    /// As the state of a group whose only member is that node.
    public void save(Disk disk, NodeId node) throws IOException {
        new MetaFile(disk)
                .save(
                        new MetaFile.Saved(
                                FIRST_INDEX,
                                FIRST_INDEX,
                                Membership.ofVoters(List.of(node)),
                                MetaState.of(limitMillis, nextId, map, clockHistory)));
    }
}
