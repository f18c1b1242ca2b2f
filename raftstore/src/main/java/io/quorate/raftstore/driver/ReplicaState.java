package io.quorate.raftstore.driver;

import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.util.ArrayList;
import java.util.List;

/// The lifecycle of a [Replica]. Owned by the loop.
///
/// ```
///            the core accepts a snapshot
/// Running ─────────────────────────────────► Installing
///    │    ◄─────────────────────────────────     │
///    │        the snapshot is installed          │ has lost acknowledged entries
///    │                                           ▼
///    └─────────────────────────────────────► Leaving
///      is removed or dropped, or has lost acknowledged entries
/// ```
sealed interface ReplicaState {
    /// The replica follows or leads its group, or it [waits for its first snapshot][io.quorate.raftstore.member.Joining].
    record Running() implements ReplicaState {}

    /// A snapshot replaces the state machine:
    ///
    /// 1. The log writer records the beginning of the installation. If the node crashes after that, [Opening] installs the
    ///    snapshot again.
    /// 2. A worker replaces the state machine. Meanwhile the core goes on receiving messages and appending entries.
    /// 3. The replica is [Running] again, and sends the messages that it has held back.
    /// 4. The log writer records the end of the installation, and the snapshot's file is deleted.
    final class Installing implements ReplicaState {
        final Key snapshot;

        /// Acknowledgements and votes. The core wrote them as if it had the snapshot's state, so they wait until it has.
        final List<Message> held = new ArrayList<>();

        /// Whether step 2 has begun.
        boolean hasWorker;

        /// Whether the replica leaves after step 3.
        boolean isDropWanted;

        Installing(Key snapshot) {
            this.snapshot = snapshot;
        }
    }

    /// The replica takes no part in its group any more, refuses all requests, and deletes its data. The state machine goes
    /// before the log. After a crash between the two the node finds no state, and joins as a new member if it is still wanted.
    ///
    /// @param index the entry as of which this node is no member; the log keeps it as a tombstone
    record Leaving(long index, Step step) implements ReplicaState {
        enum Step {
            /// A worker still installs a snapshot. It would write its data after the deletion, so the deletion waits.
            AWAITING_INSTALL,

            /// A worker deletes the state machine's data.
            DESTROYING_MACHINE,

            /// That data is durably gone. The loop's current round writes the tombstone.
            MACHINE_DESTROYED,

            /// The loop forgets the replica once the tombstone is durable.
            WRITING_TOMBSTONE
        }
    }
}
