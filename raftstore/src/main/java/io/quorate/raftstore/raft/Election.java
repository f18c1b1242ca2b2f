package io.quorate.raftstore.raft;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.quorum.VoteResult;
import io.quorate.raftstore.raft.ready.RaftRole;

/// Who leads: campaigns, votes, and hand-overs as the receiver sees them.
final class Election {
    /// How a campaign came about.
    private enum Campaign {
        PRE_VOTE,
        VOTE,
        /// The leader asked for it.
        TRANSFER
    }

    private static final long CONF_SCAN_PAGE_BYTES = 1 << 20;

    private final RaftState replica;
    private final Replication replication;

    Election(RaftState replica, Replication replication) {
        this.replica = replica;
        this.replication = replication;
    }

    /// Campaigns, first for pre-votes where these are on.
    void campaign() {
        tryCampaign(replica.config.preVote() ? Campaign.PRE_VOTE : Campaign.VOTE);
    }

    /// The leader wants this replica to take over. Its word makes a pre-vote needless.
    void campaignForTransfer() {
        tryCampaign(Campaign.TRANSFER);
    }

    void regainLease() {
        if (replica.leases.isLostToFailedTransfer() && isEligible()) {
            replica.becomeFollower(replica.term(), Raft.NONE);
            campaignForTransfer();
        }
    }

    /// Whether this replica may be elected: a voter whose log is not being replaced.
    boolean isPromotable() {
        return replica.tracker.isVoter(replica.id) && !replica.log.hasPendingSnapshot();
    }

    /// Whether a campaign of another replica is ignored, because the leader was heard of within the
    /// time in which it counts on its followers (thesis, 4.2.3).
    boolean leaderHoldsLease() {
        return replica.config.checkQuorum()
                && replica.leader() != Raft.NONE
                && (replica.isLeader() || replica.electionElapsed < replica.config.electionTicks());
    }

    /// Answers a request for a vote or a pre-vote. Only a vote binds this replica.
    void receiveRequest(Message.VoteRequest request) {
        boolean isUpToDate = replica.log.isUpToDate(request.logTerm(), request.index());
        boolean granted = isVoteAvailable(request.term(), request.from()) && isUpToDate;
        if (granted && !request.preVote()) {
            replica.castVote(request.from());
        }
        if (!isUpToDate) {
            replica.stopWaitingForHeir();
        }
        // A grant names the term it is for; a refusal tells the candidate of this replica's.
        reply(request, granted ? request.term() : replica.term(), !granted);
    }

    /// Past terms are closed and future ones open. The current one is open until it has a vote or a leader.
    private boolean isVoteAvailable(long term, long candidate) {
        if (term != replica.term()) {
            return term > replica.term();
        }
        return replica.vote() == Raft.NONE
                ? replica.leader() == Raft.NONE
                : replica.vote() == candidate;
    }

    /// Counts a vote; one that this replica does not campaign for any more is ignored.
    void receiveReply(Message.VoteReply reply) {
        if (reply.commit() > 0
                && !replica.isLeader()
                && replica.log.matches(reply.commit(), reply.commitTerm())) {
            replica.log.commitTo(reply.commit());
            if (replica.role() != RaftRole.FOLLOWER
                    && replica.log.hasUnappliedConfChange(CONF_SCAN_PAGE_BYTES)) {
                // Who has to be asked may have changed.
                replica.becomeFollower(replica.term(), Raft.NONE);
            }
        }
        RaftRole asking = reply.preVote() ? RaftRole.PRE_CANDIDATE : RaftRole.CANDIDATE;
        if (replica.role() != asking) {
            return;
        }
        replica.tally.record(reply.from(), !reply.rejected());
        VoteResult result = replica.tally.result(replica.tracker.members().quorum());
        switch (result) {
            case WON -> {
                if (reply.preVote()) {
                    run(Campaign.VOTE);
                } else {
                    replica.becomeLeader();
                    replication.openTerm();
                }
            }
            // A rejected pre-vote may carry a higher term, but that came with the message already.
            case LOST -> replica.becomeFollower(replica.term(), Raft.NONE);
            case PENDING -> {}
        }
    }

    private void tryCampaign(Campaign campaign) {
        // A committed change of membership that is not applied here may have moved the majority.
        if (campaign == Campaign.TRANSFER
                ? !replica.config.support().isHealthy()
                : replica.leases.forbidCampaign()) {
            replica.leases.remind();
            if (!replica.config.support().isHealthy()) {
                replica.leases.releaseAgain();
            }
            return;
        }
        // A slow replica accepts a transfer: the faster ones may not reach each other, and the
        // leader has given up its lease.
        if (campaign != Campaign.TRANSFER
                && replica.leases.isOutpaced()
                && !replica.hasWaitedForOthers()) {
            replica.leases.releaseAgain();
            return;
        }
        if (!replica.isLeader() && isEligible()) {
            run(campaign);
        }
    }

    private boolean isEligible() {
        return isPromotable() && !replica.log.hasUnappliedConfChange(CONF_SCAN_PAGE_BYTES);
    }

    private void run(Campaign campaign) {
        boolean preVote = campaign == Campaign.PRE_VOTE;
        Check.that(
                !replica.log.hasUnappliedConfChange(CONF_SCAN_PAGE_BYTES),
                "nobody campaigns while a committed membership change is not applied");
        if (preVote) {
            replica.becomePreCandidate();
        } else {
            replica.becomeCandidate();
        }
        if (campaign == Campaign.TRANSFER) {
            replica.stay();
        }
        long term = preVote ? replica.term() + 1 : replica.term();
        ReplicaLog log = replica.log;
        for (long voter : replica.tracker.members().quorum().voters()) {
            if (voter == replica.id) {
                // The own vote counts once it is durable, like everybody's.
                replica.outbox.send(
                        new Message.VoteReply(replica.id, replica.id, term, preVote, false));
            } else {
                replica.outbox.send(
                        new Message.VoteRequest(
                                replica.id,
                                voter,
                                term,
                                log.lastTerm(),
                                log.lastIndex(),
                                preVote,
                                campaign == Campaign.TRANSFER));
            }
        }
    }

    private void reply(Message.VoteRequest request, long term, boolean rejected) {
        // Where the members changed, the candidate may ask for this vote only because it does
        // not know that they did, and would ask in vain for ever.
        long commitTerm = rejected ? replica.log.termOrZero(replica.log.commit()) : 0;
        replica.outbox.send(
                new Message.VoteReply(
                        replica.id,
                        request.from(),
                        term,
                        request.preVote(),
                        rejected,
                        commitTerm == 0 ? 0 : replica.log.commit(),
                        commitTerm));
    }
}
