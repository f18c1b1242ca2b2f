package io.quorate.raftstore.driver;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.message.Snapshot;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The snapshot by which a replica is being replaced. Owned by the loop.
///
/// The way in: a whole snapshot arrives; the core is told and hands it out to be installed, or not;
/// the log durably notes its beginning; the state machine is replaced; everything that promises
/// something of the new state is let go; the log notes the end; the file is deleted. A crash anywhere
/// between beginning and end begins the replacing again.
final class ReplicaSnapshots {

    /// What arrived whole and was told to the core, who has not said yet what becomes of it.
    private @Nullable Key arrived;

    /// What is being installed.
    private @Nullable Key installing;

    /// Messages that promise something of what is being installed.
    private final List<Message> held = new ArrayList<>();

    /// A snapshot arrived whole and is told to the core now. False if another one is on its way.
    boolean arrive(Key key) {
        if (installing != null || arrived != null) {
            return false;
        }
        arrived = key;
        return true;
    }

    /// What arrived and was not wanted by the core after all; null if there is no such thing.
    @Nullable Key takeUnwanted() {
        Key unwanted = arrived;
        arrived = null;
        return unwanted;
    }

    /// The core wants it installed.
    Key begin(Snapshot snapshot) {
        Key key = Check.present(arrived, "a snapshot is installed that arrived before");
        Check.that(
                key.index() == snapshot.index() && key.term() == snapshot.term(),
                "the snapshot at %d is installed as index %d",
                key.index(),
                snapshot.index());
        arrived = null;
        installing = key;
        return key;
    }

    boolean isInstalling() {
        return installing != null;
    }

    boolean isInstalling(Key key) {
        return key.equals(installing) || key.equals(arrived);
    }

    void hold(List<Message> messages) {
        held.addAll(messages);
    }

    /// It is installed: what was held may go.
    List<Message> end() {
        Check.that(installing != null, "what ends was begun");
        installing = null;
        List<Message> free = List.copyOf(held);
        held.clear();
        return free;
    }
}
