package io.quorate.raftstore.raft;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.progress.Progress;
import io.quorate.raftstore.raft.ready.RaftRole;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What to do with a message: first by its term, then by what this replica is.
final class Steps {
    private final RaftState replica;
    private final Election election;
    private final Replication replication;
    private final Following following;
    private final Reads reads;
    private final Proposals proposals;

    Steps(
            RaftState replica,
            Election election,
            Replication replication,
            Following following,
            Reads reads,
            Proposals proposals) {
        this.replica = replica;
        this.election = election;
        this.replication = replication;
        this.following = following;
        this.reads = reads;
        this.proposals = proposals;
    }

    void step(Message message) {
        Check.that(message.to() == replica.id, "a message reached %s", replica.id);
        if (message instanceof Message.VoteRequest request && !admitCandidate(request)) {
            return;
        }
        if (carriesSendersTerm(message) && message.term() > replica.term()) {
            replica.becomeFollower(message.term(), Raft.NONE);
        }
        // Requests that are forwarded for clients have no term.
        boolean stale = message.term() != 0 && message.term() < replica.term();
        if (stale) {
            answerStale(message);
        } else {
            dispatch(message);
        }
    }

    /// Shields a working leader from campaigns that it did not ask for (thesis, 4.2.3).
    private boolean admitCandidate(Message.VoteRequest request) {
        replica.leases.heardCandidate(request.from(), request.term());
        if (request.transfer()) {
            return true;
        }
        if (replica.leases.forbidVoteFor(request.from())) {
            replica.leases.remind();
            return false;
        }
        return request.term() <= replica.term() || !election.leaderHoldsLease();
    }

    /// A pre-vote and its grant name a term that has not begun (thesis, 9.6).
    private static boolean carriesSendersTerm(Message message) {
        if (message instanceof Message.VoteRequest request) {
            return !request.preVote();
        }
        return !(message instanceof Message.VoteReply reply
                && reply.preVote()
                && !reply.rejected());
    }

    /// Tells a sender of the current term where no campaign would: with pre-votes or quorum checks, a replica that is
    /// ahead of its leader cannot depose it, and would be left out for good.
    private void answerStale(Message message) {
        boolean fromLeader =
                message instanceof Message.Append || message instanceof Message.Heartbeat;
        if (message instanceof Message.VoteRequest request && request.preVote()) {
            election.receiveRequest(request);
        } else if (fromLeader && (replica.config.checkQuorum() || replica.config.preVote())) {
            following.accept(message.from(), 0);
        }
    }

    private void dispatch(Message message) {
        switch (message) {
            case Message.VoteRequest request -> election.receiveRequest(request);
            case Message.VoteReply reply -> {
                if (isMember(reply.from())) {
                    election.receiveReply(reply);
                }
            }
            case Message.Append append -> {
                follow(append);
                following.receiveAppend(append);
            }
            case Message.Heartbeat heartbeat -> {
                follow(heartbeat);
                following.receiveHeartbeat(heartbeat);
            }
            case Message.LeaseRequest request -> {
                follow(request);
                following.commitTo(request.commit());
                replica.leases.receive(request);
            }
            case Message.LeaseReply reply ->
                    ifLeading(
                            reply.from(),
                            progress -> {
                                progress.markActive();
                                replica.leases.receive(reply);
                            });
            case Message.LeaseHeld held -> {
                if (replica.isLeader() && replica.term() == held.promisedTerm()) {
                    ifLeading(
                            held.from(),
                            progress -> replication.sendHeartbeat(held.from(), progress));
                } else {
                    replica.leases.release(held.from(), held.promisedTerm());
                }
            }
            case Message.LeaseReleased released -> replica.leases.receive(released);
            case Message.InstallSnapshot install -> {
                follow(install);
                following.receiveSnapshot(install);
            }
            case Message.AppendReply reply ->
                    ifLeading(reply.from(), progress -> replication.receiveReply(reply, progress));
            case Message.HeartbeatReply reply ->
                    ifLeading(
                            reply.from(),
                            progress -> {
                                replication.receiveHeartbeatReply(reply, progress);
                                reads.answered(reply);
                            });
            case Message.TimeoutNow _ -> {
                if (replica.role() == RaftRole.FOLLOWER) {
                    election.campaignForTransfer();
                }
            }
            case Message.TransferLeader transfer -> proposals.transferTo(transfer.transferee());
            case Message.Propose propose -> proposals.receive(propose);
            case Message.ReadIndex read -> reads.receive(read);
            case Message.ReadIndexReply reply -> {
                if (replica.role() == RaftRole.FOLLOWER) {
                    reads.receiveReply(reply);
                }
            }
        }
    }

    /// The sender leads the current term: whoever campaigned has lost.
    private void follow(Message message) {
        Check.that(!replica.isLeader(), "one leader in term %s", message.term());
        if (replica.role() != RaftRole.FOLLOWER) {
            replica.becomeFollower(message.term(), message.from());
        }
        replica.hearFrom(message.from());
        replica.leases.heardLeader(message.from());
    }

    private boolean isMember(long peer) {
        return replica.tracker.of(peer) != null;
    }

    private void ifLeading(long peer, Consumer<Progress> action) {
        @Nullable Progress progress = replica.tracker.of(peer);
        if (replica.isLeader() && progress != null) {
            action.accept(progress);
        }
    }
}
