package io.quorate.raftstore.raft;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.progress.Progress;
import io.quorate.raftstore.raft.ready.RaftRole;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Leases that cost an idle group nothing.
///
/// A leader asks each member for a promise: for as long as the member's store supports the leader's
/// store without a break, the member neither votes for anybody else nor campaigns. Stores renew their
/// support of each other for all groups at once, so that a leader that holds the promises of a quorum
/// leads for sure while those stores support its own, and need not say so again.
///
/// A promise ends with the epoch of support; when the leader says that it leads that term no more, or
/// campaigns for a later one; when another leader is heard of, who could not have been elected against
/// it; and for votes that the leader itself asked for by handing over, after which it never counts on
/// promises again in that term. It is not written down: a store that starts again keeps everybody from
/// voting until it cannot be bound any more ([StoreSupport#mayBeBound(long)]).
///
/// A member that is kept from voting or campaigning by a promise reminds the leader of it, who may have
/// forgotten to end it.
final class Leases {
    /// @param epoch at which the member's store supports this one
    /// @param commit what the member knew to be committed when it promised
    private record Promised(long epoch, long commit) {}

    private final RaftState replica;
    private final StoreSupport support;

    /// To whom this replica promised itself, in which term and for which epoch; [Raft#NONE] to nobody.
    private long promisedTo = Raft.NONE;

    private long promisedTerm;
    private long promisedEpoch;

    /// What members promised to this leader in its term.
    private final TreeMap<Long, Promised> promises = new TreeMap<>();

    /// This leader asked somebody else to take over.
    private boolean handedOver;

    /// The stores of a quorum have supported this leader's in its term.
    private boolean supported;

    /// This leader was elected although it is [outpaced][#isOutpaced], since the others could not elect one of their own.
    private boolean isLastResort;

    /// What this leader's lease rests on; another object whenever that changes.
    private @Nullable LeaseGrounds grounds;

    Leases(RaftState replica, StoreSupport support) {
        this.replica = replica;
        this.support = support;
    }

    /// A promise to somebody else, made now or maybe before this store started, forbids the vote.
    boolean forbidVoteFor(long candidate) {
        return (isPromised() && candidate != promisedTo) || mayBeBoundAgainst(candidate);
    }

    boolean forbidCampaign() {
        return !support.isHealthy() || isPromised() || mayBeBoundAgainst(replica.id);
    }

    /// Whether the voters that are better off than this one form a quorum. Only then does it leave the leadership to them.
    boolean isOutpaced() {
        return replica.tracker.isVoter(replica.id)
                && replica.tracker
                        .members()
                        .quorum()
                        .isMetBy(peer -> peer != replica.id && support.isBetterOff(peer));
    }

    /// Repeats the releases of a former leader that does not campaign. Its store is still supported, so a member that missed its
    /// release would stay bound.
    void releaseAgain() {
        if (replica.role() == RaftRole.FOLLOWER && replica.vote() == replica.id) {
            for (long peer : replica.tracker.progress().keySet()) {
                if (peer != replica.id) {
                    release(peer, replica.term());
                }
            }
        }
    }

    /// Asks the leader to whom this replica promised itself whether it still leads.
    void remind() {
        if (isPromised()) {
            replica.outbox.send(new Message.LeaseHeld(replica.id, promisedTo, 0, promisedTerm));
        }
    }

    /// The leader asks for a promise.
    void receive(Message.LeaseRequest request) {
        long epoch = support.given(request.from()) == request.epoch() ? request.epoch() : 0;
        if (epoch > 0) {
            promisedTo = request.from();
            promisedTerm = request.term();
            promisedEpoch = epoch;
        }
        replica.outbox.send(
                new Message.LeaseReply(
                        replica.id, request.from(), replica.term(), epoch, replica.log.commit()));
    }

    /// Somebody leads. If it is not the one to whom this replica promised itself, that one's time is
    /// over.
    void heardLeader(long leader) {
        if (promisedTo != leader) {
            promisedTo = Raft.NONE;
        }
    }

    /// Whoever campaigns for a later term does not lead the one in which it was promised something, even
    /// if nobody heard it say so.
    void heardCandidate(long candidate, long term) {
        if (promisedTo == candidate && promisedTerm < term) {
            endPromise();
        }
    }

    void receive(Message.LeaseReleased released) {
        if (promisedTo == released.from() && promisedTerm == released.promisedTerm()) {
            endPromise();
        }
    }

    private void endPromise() {
        if (replica.role() == RaftRole.FOLLOWER
                && replica.term() == promisedTerm
                && replica.leader() == promisedTo) {
            replica.loseLeader();
        }
        promisedTo = Raft.NONE;
    }

    void receive(Message.LeaseReply reply) {
        Promised promise = new Promised(reply.epoch(), reply.commit());
        Promised before = promises.put(reply.from(), promise);
        if (before == null || before.epoch() != promise.epoch()) {
            groundsChanged();
        }
    }

    /// Ends a promise that was made to this replica as the leader of `term`: whoever does not lead a term
    /// any more never will again.
    void release(long peer, long term) {
        Check.that(peer != replica.id, "nobody promises itself anything");
        replica.outbox.send(new Message.LeaseReleased(replica.id, peer, 0, term));
    }

    /// Leadership of the current term is about to end.
    void releaseAll() {
        promises.forEach((peer, promise) -> {
            if (promise.epoch() > 0) {
                release(peer, replica.term());
            }
        });
    }

    /// Another term or role begins.
    void reset() {
        promises.clear();
        handedOver = false;
        supported = false;
        grounds = null;
    }

    /// This replica leads. Whoever did before, and was promised something, does not any more.
    void lead() {
        promisedTo = Raft.NONE;
        isLastResort = isOutpaced();
        supported = isSupported();
        groundsChanged();
    }

    /// The members changed.
    void membersChanged() {
        promises.keySet().removeIf(peer -> replica.tracker.of(peer) == null);
        groundsChanged();
    }

    /// Somebody was asked to take over, and may do so at any time.
    void handOver() {
        handedOver = true;
        groundsChanged();
    }

    /// Whether this leader lacks a lease only because of a transfer that it has given up.
    boolean isLostToFailedTransfer() {
        return handedOver && supported && replica.transferee == Raft.NONE;
    }

    /// The support given to, or received from, another store began or ended, or this store's health
    /// changed.
    void supportChanged() {
        if (replica.isLeader()) {
            boolean enough = isSupported();
            boolean isOutpaced = isOutpaced();
            isLastResort &= isOutpaced;
            if (!support.isHealthy() || (supported && !enough) || (isOutpaced && !isLastResort)) {
                replica.becomeFollower(replica.term(), Raft.NONE);
                return;
            }
            supported = enough;
        } else if (promisedTo != Raft.NONE && !isPromised()) {
            endPromise();
        }
    }

    /// What to ask a member for at the next heartbeat; null if nothing.
    Message.@Nullable LeaseRequest requestTo(long peer, Progress progress) {
        long epoch = support.received(peer);
        if (epoch == 0 || handedOver) {
            return null;
        }
        Promised promise = promises.get(peer);
        boolean news =
                promise == null
                        || promise.epoch() != epoch
                        || (hasEverything(progress) && promise.commit() < replica.log.commit());
        long commit = Math.min(progress.match(), replica.log.commit());
        return news
                ? new Message.LeaseRequest(replica.id, peer, replica.term(), epoch, commit)
                : null;
    }

    /// Whether a member needs no heartbeats: it has everything, knows that all of it is committed, and
    /// keeps its promise.
    boolean isSettled(long peer, Progress progress) {
        Promised promise = promises.get(peer);
        return promise != null
                && isKept(peer, promise)
                && hasEverything(progress)
                && promise.commit() == replica.log.lastIndex();
    }

    /// Whether a member can be counted on without having been heard of.
    boolean isPromisedBy(long peer) {
        Promised promise = promises.get(peer);
        return promise != null && isKept(peer, promise);
    }

    /// Whether time may pass without this replica: nothing is under way, and whatever could need it
    /// comes as a message or as a change of support.
    boolean isQuiet() {
        ReplicaLog log = replica.log;
        if (log.commit() != log.lastIndex() || log.hasPendingSnapshot()) {
            return false;
        }
        return switch (replica.role()) {
            // A leader that is no voter any more is about to go, and its release may be lost.
            case FOLLOWER ->
                    isPromised()
                            && promisedTo == replica.leader()
                            && replica.tracker.isVoter(promisedTo);
            case LEADER -> isQuietLeader();
            case PRE_CANDIDATE, CANDIDATE -> false;
        };
    }

    /// Null while this replica has no lease, whatever the stores say.
    @Nullable LeaseGrounds grounds() {
        return grounds;
    }

    private void groundsChanged() {
        if (!replica.isLeader() || handedOver) {
            grounds = null;
            return;
        }
        TreeMap<Long, Long> epochs = new TreeMap<>();
        promises.forEach((peer, promise) -> {
            if (promise.epoch() > 0) {
                epochs.put(peer, promise.epoch());
            }
        });
        grounds =
                new LeaseGrounds(
                        replica.id, replica.term(), replica.tracker.members().quorum(), epochs);
    }

    private boolean isQuietLeader() {
        if (handedOver
                || replica.transferee != Raft.NONE
                || !replica.rounds.isIdle()
                || replica.tracker.members().quorum().isJoint()
                || !replica.tracker.members().quorum().isMetBy(this::promised)) {
            return false;
        }
        for (var member : replica.tracker.progress().entrySet()) {
            long peer = member.getKey();
            // A store that is away makes itself known when it comes back.
            if (peer != replica.id
                    && support.answers(peer)
                    && !isSettled(peer, member.getValue())) {
                return false;
            }
        }
        return true;
    }

    private boolean isPromised() {
        return promisedTo != Raft.NONE && support.given(promisedTo) == promisedEpoch;
    }

    private boolean mayBeBoundAgainst(long candidate) {
        for (long peer : replica.tracker.progress().keySet()) {
            if (peer != replica.id && peer != candidate && support.mayBeBound(peer)) {
                return true;
            }
        }
        return false;
    }

    private boolean isKept(long peer, Promised promise) {
        return promise.epoch() != 0 && promise.epoch() == support.received(peer);
    }

    private boolean hasEverything(Progress progress) {
        return progress.isCaughtUp(replica.log.lastIndex());
    }

    private boolean isSupported() {
        return replica.tracker.members().quorum().isMetBy(this::supports);
    }

    private boolean supports(long peer) {
        return peer == replica.id || support.answers(peer);
    }

    private boolean promised(long peer) {
        return peer == replica.id || isPromisedBy(peer);
    }
}
