package io.quorate.raftstore.raft;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.message.Snapshot;
import io.quorate.raftstore.raft.progress.Allowance;
import io.quorate.raftstore.raft.progress.Progress;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The leader's side of the log: taking entries, sending them, counting acknowledgements.
final class Replication {
    private final RaftState replica;

    Replication(RaftState replica) {
        this.replica = replica;
    }

    /// Opens a new leader's term with an empty entry: committing it commits what came before
    /// (thesis, 3.6.2).
    void openTerm() {
        append(EntryKind.NORMAL, List.of(ByteSlice.EMPTY));
        broadcastAppend();
    }

    /// Takes an entry per payload into the leader's log.
    ///
    /// @return whether they were taken: not when too much is uncommitted
    boolean append(EntryKind kind, List<ByteSlice> payloads) {
        Check.that(replica.isLeader(), "only a leader appends");
        long payloadBytes = 0;
        for (ByteSlice payload : payloads) {
            payloadBytes += payload.length();
        }
        boolean over =
                replica.uncommittedBytes + payloadBytes > replica.config.maxUncommittedBytes();
        // One proposal always fits, and entries without payload do: leaving a joint configuration
        // and opening a term must not be held up.
        if (over && replica.uncommittedBytes > 0 && payloadBytes > 0) {
            return false;
        }
        replica.uncommittedBytes += payloadBytes;
        long next = replica.log.lastIndex() + 1;
        long last = next + payloads.size() - 1;
        replica.log.appendAsLeader(
                replica.term(), new EntryRun(replica.term(), next, kind, payloads));
        // The own acknowledgement counts once the entries are durable, like everybody's.
        replica.outbox.send(
                new Message.AppendReply(replica.id, replica.id, replica.term(), last, false, 0, 0));
        return true;
    }

    void sendBacklogs() {
        forEachFollower(this::sendBacklog);
    }

    void broadcastAppend() {
        forEachFollower(this::send);
    }

    /// Says that it leads to those who do not count on it by a promise, and asks for their promises.
    void heartbeat() {
        forEachFollower((peer, progress) -> {
            if (!replica.leases.isSettled(peer, progress)) {
                sendHeartbeat(peer, progress);
                Message.LeaseRequest request = replica.leases.requestTo(peer, progress);
                if (request != null) {
                    replica.outbox.send(request);
                }
            }
        });
    }

    /// Tells those what is committed who did not hear of it with an append.
    void tellCommits() {
        forEachFollower(this::announceCommit);
    }

    /// Says that it leads to everybody: who answers confirms a round of reads.
    void broadcastHeartbeat() {
        forEachFollower(this::sendHeartbeat);
    }

    /// The new quorum may already hold more of the log, and new members need theirs.
    void membersChanged() {
        if (!replica.tracker.isVoter(replica.transferee)) {
            replica.transferee = Raft.NONE;
        }
        forEachFollower(maybeCommit() ? this::send : this::sendBacklog);
    }

    /// Commits what a quorum of the active configuration holds, if it is of the own term: an older
    /// entry on a quorum may still be overwritten (Raft paper, figure 8).
    ///
    /// @return whether the commit index moved
    private boolean maybeCommit() {
        long index = replica.tracker.committedIndex();
        Progress own = replica.tracker.of(replica.id);
        if (replica.config.commitAfterOwnWrite() && own != null) {
            index = Math.min(index, own.match());
        }
        if (index <= replica.log.commit() || !replica.log.matches(index, replica.term())) {
            return false;
        }
        replica.log.commitTo(index);
        return true;
    }

    /// Whether this leader has committed an entry of its own term.
    boolean committedInTerm() {
        ReplicaLog log = replica.log;
        return replica.isLeader() && log.termOrZero(log.commit()) == replica.term();
    }

    void receiveReply(Message.AppendReply reply, Progress progress) {
        progress.markActive();
        if (!reply.rejected()) {
            checkOwnAcknowledgement(reply);
            if (progress.acknowledged(reply.index(), replica.log.firstIndex())) {
                commitAcknowledged();
                resume(reply.from(), progress);
            }
        } else if (progress.rejected(reply.index(), agreementBound(reply))) {
            send(reply.from(), progress);
        }
    }

    void receiveHeartbeatReply(Message.HeartbeatReply reply, Progress progress) {
        progress.markActive();
        progress.heartbeatAnswered();
        if (!progress.isCaughtUp(replica.log.lastIndex())) {
            send(reply.from(), progress);
        }
    }

    /// Begins to hand over to `transferee`, who campaigns once it has the whole log.
    void transferTo(long transferee) {
        if (transferee == replica.id) {
            replica.stay();
        }
        Progress progress = replica.tracker.of(transferee);
        if (progress == null
                || !replica.tracker.isVoter(transferee)
                || transferee == replica.id
                || transferee == replica.transferee) {
            return;
        }
        replica.electionElapsed = 0;
        replica.transferee = transferee;
        if (progress.match() == replica.log.lastIndex()) {
            sendTimeoutNow(transferee);
        } else {
            send(transferee, progress);
        }
    }

    /// The commit of a membership change is always announced at once: it may remove this leader.
    private void commitAcknowledged() {
        boolean changePending = replica.log.commit() < replica.pendingConfIndex;
        if (maybeCommit()
                && (replica.config.announceCommits()
                        || (changePending && replica.pendingConfIndex <= replica.log.commit()))) {
            broadcastAppend();
        }
    }

    /// Sends a follower what had to wait for its acknowledgement.
    private void resume(long peer, Progress progress) {
        if (peer == replica.id) {
            return;
        }
        if (replica.config.announceCommits()) {
            announceCommit(peer, progress);
        }
        sendBacklog(peer, progress);
        if (peer == replica.transferee && progress.match() == replica.log.lastIndex()) {
            sendTimeoutNow(peer);
        }
    }

    /// The last index at which the logs can agree. Up to its hint the follower has no term above the one it reports,
    /// which rules out the leader's entries of later terms.
    private long agreementBound(Message.AppendReply rejection) {
        return rejection.logTerm() == 0
                ? rejection.rejectHint()
                : replica.log.lastIndexNotAfterTerm(rejection.rejectHint(), rejection.logTerm());
    }

    private void checkOwnAcknowledgement(Message.AppendReply reply) {
        if (reply.index() > replica.log.lastIndex()) {
            throw Check.unreachable(
                    ("node %d has committed entry %d, but this leader's log ends at %d, so a node has voted with an older copy of its"
                                    + " data directory; stop all nodes, keep their directories, and run `quorate recover` on that of node %d")
                            .formatted(
                                    reply.from(),
                                    reply.index(),
                                    replica.log.lastIndex(),
                                    reply.from()));
        }
        Check.that(
                reply.from() != replica.id
                        || reply.index() <= replica.log.lastHandedOutForWriting(),
                "nothing is acknowledged that was not handed out for writing");
    }

    private void forEachFollower(BiConsumer<Long, Progress> action) {
        replica.tracker
                .progress()
                .forEach((peer, progress) -> {
                    if (peer != replica.id) {
                        action.accept(peer, progress);
                    }
                });
    }

    private void announceCommit(long peer, Progress progress) {
        if (progress.lacksCommit(replica.log.commit())) {
            send(peer, progress);
        }
    }

    /// Sends until the follower has been sent the whole log, or flow control stops it.
    private void sendBacklog(long peer, Progress progress) {
        if (needsSnapshot(progress)) {
            send(peer, progress);
            return;
        }
        while (progress.allowance() == Allowance.ENTRIES
                && progress.next() <= replica.log.lastIndex()
                && replica.log.prefetch(progress.next())) {
            send(peer, progress);
        }
    }

    /// Sends one message with as much as flow control allows. An append without entries still tests where the logs
    /// agree, and carries the commit index.
    private void send(long peer, Progress progress) {
        Allowance allowance = progress.allowance();
        if (needsSnapshot(progress) && allowance != Allowance.NOTHING) {
            offerSnapshot(peer, progress);
        } else if (allowance == Allowance.ENTRIES && replica.log.prefetch(progress.next())) {
            sendAppend(
                    peer,
                    progress,
                    replica.log.entriesFrom(progress.next(), replica.config.maxAppendBytes()));
        } else if (allowance == Allowance.EMPTY_APPEND) {
            sendAppend(peer, progress, List.of());
        }
    }

    private boolean needsSnapshot(Progress progress) {
        return progress.next() < replica.log.firstIndex();
    }

    private void sendAppend(long peer, Progress progress, List<Entry> entries) {
        ReplicaLog log = replica.log;
        long previous = progress.next() - 1;
        progress.appendSent(entries.size(), EntryRun.payloadBytes(entries), log.commit());
        replica.outbox.send(
                new Message.Append(
                        replica.id,
                        peer,
                        replica.term(),
                        log.term(previous),
                        previous,
                        entries,
                        log.commit()));
    }

    /// Snapshots are costly, so the storage is not asked for one on behalf of a silent follower.
    private void offerSnapshot(long peer, Progress progress) {
        @Nullable Snapshot snapshot = progress.isActive() ? replica.log.snapshotToSend() : null;
        if (snapshot != null) {
            Check.that(snapshot.index() > 0, "a snapshot covers something");
            progress.snapshotSent(snapshot.index());
            replica.outbox.send(
                    new Message.InstallSnapshot(replica.id, peer, replica.term(), snapshot));
        }
    }

    void sendHeartbeat(long peer, Progress progress) {
        // The member may not have what was committed; it surely has what it acknowledged.
        long commit = Math.min(progress.match(), replica.log.commit());
        replica.outbox.send(
                new Message.Heartbeat(
                        replica.id, peer, replica.term(), commit, replica.rounds.current()));
        progress.heartbeatSent(commit);
    }

    private void sendTimeoutNow(long peer) {
        replica.leases.handOver();
        replica.outbox.send(new Message.TimeoutNow(replica.id, peer, replica.term()));
    }
}
