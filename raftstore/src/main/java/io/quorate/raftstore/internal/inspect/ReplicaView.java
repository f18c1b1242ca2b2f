package io.quorate.raftstore.internal.inspect;

import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.driver.GroupHandle;
import io.quorate.raftstore.raft.Raft;
import java.util.Locale;

/// Reads the Raft core of a replica from outside its loop. That is safe only in a simulation, which runs one thread at a time.
public final class ReplicaView {
    private final Raft raft;

    public ReplicaView(RaftGroup group) {
        raft = ((GroupHandle) group).core();
    }

    public String role() {
        return raft.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public long term() {
        return raft.term();
    }

    public long commitIndex() {
        return raft.commitIndex();
    }

    public long lastIndex() {
        return raft.lastIndex();
    }

    /// Zero if the log has no such entry.
    public long termAt(long index) {
        return raft.termAt(index);
    }
}
