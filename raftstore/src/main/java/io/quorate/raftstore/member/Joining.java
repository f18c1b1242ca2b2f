package io.quorate.raftstore.member;

import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.raft.message.Message;
import java.util.function.LongConsumer;

/// Filters the messages for a replica that waits for its first snapshot. Owned by the loop.
///
/// The node may have had a replica of the group before, and have lost it together with its votes and acknowledgements. So the
/// replica does not vote, since that could be its second vote in a term. It confirms no read, since it may have voted for a newer
/// leader. It is not filled from the beginning of the log either, because the log does not name the group's first members.
///
/// A *fresh* replica is known to be the first on its node, and does vote. Otherwise a region could never elect a leader if most
/// of its members had skipped its split.
public final class Joining {
    /// How often a replica tells the leader that it waits for a snapshot.
    private static final int TICKS_PER_CLAIM = 5;

    /// A leader sends something every few ticks to a member that waits for a snapshot.
    private static final int UNWANTED_TICKS = 600;

    /// After this silence, the replica no longer counts on a snapshot.
    private static final int SILENT_TICKS = 60;

    private final Raft raft;
    private final ReplicaMembers membership;
    private final LongConsumer onLoss;
    private volatile boolean isFresh;
    private int ticks;
    private int heardAtTick;
    private int refusedAtTick = -1;

    /// @param onLoss told the index that a replica which seemed fresh turns out to have acknowledged
    public Joining(Raft raft, ReplicaMembers membership, boolean isFresh, LongConsumer onLoss) {
        this.raft = raft;
        this.membership = membership;
        this.isFresh = isFresh;
        this.onLoss = onLoss;
    }

    /// For any thread.
    public boolean isFresh() {
        return isFresh;
    }

    public void tick() {
        ticks++;
        if (membership.isNewcomer()
                && !isFresh
                && ticks % TICKS_PER_CLAIM == 0
                && raft.leader() != Raft.NONE) {
            membership.claim(ReplicaMembers.nodeOf(raft.leader()));
        }
    }

    /// Notes that messages of the group have arrived.
    public void heard() {
        heardAtTick = ticks;
    }

    /// Whether a leader keeps in touch. The replica hears nothing once another node has taken its
    /// place, and never forgets its last leader by itself.
    public boolean isExpected() {
        return raft.leader() != Raft.NONE && ticks - heardAtTick < SILENT_TICKS;
    }

    /// Whether the replica still waits, and its group has been silent for long.
    public boolean isUnwanted() {
        return membership.isNewcomer() && ticks - heardAtTick >= UNWANTED_TICKS;
    }

    /// Gives the core as much of a message as is safe.
    public void receive(Message message) {
        if (isFresh && message instanceof Message.VoteRequest) {
            raft.step(message);
        } else if (message instanceof Message.Append append && append.index() > 0) {
            refuse(append);
        } else if (message instanceof Message.Heartbeat heartbeat) {
            answer(heartbeat);
        }
    }

    /// Lets the core refuse one append in each tick. A leader that counts on lost acknowledgements answers each refusal with
    /// the same entries, so the two would otherwise exchange messages without a pause.
    private void refuse(Message.Append append) {
        if (refusedAtTick != ticks) {
            refusedAtTick = ticks;
            raft.step(append);
        }
    }

    /// A heartbeat commits no more than its receiver has acknowledged. One that goes beyond the log thus proves that the replica
    /// is not fresh: the node runs on an older copy of its disk, which has no trace of later groups.
    private void answer(Message.Heartbeat heartbeat) {
        if (isFresh && heartbeat.commit() > raft.lastIndex()) {
            isFresh = false;
            onLoss.accept(heartbeat.commit());
        }
        long commit = Math.min(heartbeat.commit(), raft.lastIndex());
        raft.step(
                new Message.Heartbeat(
                        heartbeat.from(), heartbeat.to(), heartbeat.term(), commit, 0));
    }
}
