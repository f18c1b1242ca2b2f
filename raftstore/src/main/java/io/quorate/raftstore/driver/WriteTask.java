package io.quorate.raftstore.driver;

import io.quorate.common.env.Promise;
import io.quorate.raftstore.log.EntriesItem;
import io.quorate.raftstore.log.LogBatch;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.ready.LogMark;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one round of a loop wants made durable, and what follows from it. Handed to the log writer
/// and back.
public final class WriteTask {
    private final RaftLoop loop;
    private final @Nullable Replica owner;
    private boolean isBarrier;
    private final LogBatch batch = new LogBatch();
    private final Mail promises = new Mail();
    private final List<Release> releases = new ArrayList<>();
    private final List<Promise<Boolean>> waiters = new ArrayList<>(0);

    /// What may be done for a group once the write, and all before it, are durable.
    ///
    /// @param gated what the core gave a promise in: of a replica to itself, or held back until a
    ///     snapshot is installed
    /// @param begun the snapshot whose beginning was written
    /// @param ended the snapshot whose end was written
    record Release(
            Replica replica,
            @Nullable Key begun,
            @Nullable EntriesItem entries,
            List<Message> gated,
            @Nullable LogMark mark,
            @Nullable Key ended,
            boolean destroyed) {
        static Release ofEnd(Replica replica, Key ended) {
            return new Release(replica, null, null, List.of(), null, ended, false);
        }

        /// Old entries lie elsewhere.
        static Release ofMove(Replica replica, EntriesItem moved) {
            return new Release(replica, null, moved, List.of(), null, null, false);
        }

        /// Nothing of the replica is left.
        static Release ofDestruction(Replica replica) {
            return new Release(replica, null, null, List.of(), null, null, true);
        }

        /// Whether all gated messages are a leader's acknowledgements to itself. Those commit nothing before the followers' arrive.
        private boolean hasOnlyOwnAcks() {
            for (Message message : gated) {
                if (!(message instanceof Message.AppendReply) || message.to() != message.from()) {
                    return false;
                }
            }
            return true;
        }
    }

    public WriteTask(RaftLoop loop) {
        this(loop, null);
    }

    WriteTask(RaftLoop loop, @Nullable Replica owner) {
        this.loop = loop;
        this.owner = owner;
    }

    /// The only replica that writes here, because it has [BulkTraffic]; null for the task that the others share.
    @Nullable Replica owner() {
        return owner;
    }

    /// No later task may become durable before this one.
    void makeBarrier() {
        isBarrier = true;
    }

    boolean isBarrier() {
        return isBarrier;
    }

    RaftLoop loop() {
        return loop;
    }

    public LogBatch batch() {
        return batch;
    }

    /// What other stores may be told, by the log writer itself, once the write is durable.
    Mail promises() {
        return promises;
    }

    /// Completed by the log writer once this write, and all before it, are durable.
    List<Promise<Boolean>> waiters() {
        return waiters;
    }

    List<Release> releases() {
        return releases;
    }

    /// Whether the loop has more to do than to note that entries are durable. For any thread.
    boolean isAwaited() {
        for (Release release : releases) {
            if (!release.hasOnlyOwnAcks()
                    || release.begun() != null
                    || release.ended() != null
                    || release.destroyed()
                    || release.replica().awaitsWrites()) {
                return true;
            }
        }
        return false;
    }

    public boolean isEmpty() {
        return batch.isEmpty() && releases.isEmpty() && promises.isEmpty() && waiters.isEmpty();
    }
}
