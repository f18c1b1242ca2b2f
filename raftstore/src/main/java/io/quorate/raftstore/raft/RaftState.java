package io.quorate.raftstore.raft;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.progress.Progress;
import io.quorate.raftstore.raft.progress.ProgressTracker;
import io.quorate.raftstore.raft.quorum.Tally;
import io.quorate.raftstore.raft.ready.HardState;
import io.quorate.raftstore.raft.ready.RaftRole;
import io.quorate.raftstore.raft.ready.ReadState;
import io.quorate.raftstore.raft.ready.SoftState;
import java.util.ArrayList;
import java.util.List;

/// The state that all parts of the algorithm share, and the transitions between roles, which touch
/// all of it. The rules live in [Election], [Replication], [Reads] and [ConfChanges].
final class RaftState {
    /// For so long the others leave a lost leader's heir alone.
    private static final int HEIR_TICKS = 3;

    /// For so many election timeouts an outpaced replica leaves the campaigning to the others.
    private static final int OUTPACED_TIMEOUTS = 5;

    final RaftConfig config;
    final long id;
    final ReplicaLog log;
    final ProgressTracker tracker;
    final Outbox outbox = new Outbox();
    final List<ReadState> readStates = new ArrayList<>();

    private long term;
    private long vote;
    private long leader;
    private RaftRole role = RaftRole.FOLLOWER;
    private HardState hardState;
    private SoftState softState = new SoftState(Raft.NONE, RaftRole.FOLLOWER);

    /// Ticks since the election timeout was last put off; on a leader, since the last quorum check.
    int electionElapsed;

    /// Ticks since a leader's last heartbeat.
    int heartbeatElapsed;

    /// After how many ticks without a leader to campaign.
    private int randomElectionTicks;

    /// Ticks for which this replica has been outpaced and has heard of no leader or election.
    long outpacedElapsed;

    /// Whether the votes of this term may still be on their way to the disks.
    private boolean awaitsVotes;

    /// How often the slack is added to the timeout meanwhile: from once to twice, at random.
    private double slackFactor;

    /// The last leader, while it is known to be gone and there is no other: nobody has to be given time to
    /// make itself heard. Else [Raft#NONE].
    private long lost;

    /// The last other leader that was heard of, unless it handed over to this replica, or this one is to stay: then
    /// [Raft#NONE].
    private long former;

    /// To whom a leader is handing over, or [Raft#NONE].
    long transferee;

    /// A leader proposes no membership change until this index is applied.
    long pendingConfIndex;

    /// Payload bytes that a leader proposed and has not yet seen applied.
    long uncommittedBytes;

    /// Up to where this replica acknowledged entries, if its log ends before that; else zero.
    long forgottenIndex;

    /// The reads that a leader is confirming.
    ReadRounds rounds = new ReadRounds();

    /// The votes of the current campaign.
    Tally tally = new Tally();

    final Leases leases;

    RaftState(RaftConfig config, ReplicaLog log, HardState hardState) {
        this.config = config;
        this.id = config.id();
        this.log = log;
        this.tracker = new ProgressTracker(config.maxInflightMessages(), config.maxInflightBytes());
        this.term = hardState.term();
        this.vote = hardState.vote();
        this.hardState = hardState;
        this.leases = new Leases(this, config.support());
        randomizeElectionTicks();
    }

    long term() {
        return term;
    }

    long vote() {
        return vote;
    }

    long leader() {
        return leader;
    }

    RaftRole role() {
        return role;
    }

    boolean isLeader() {
        return role == RaftRole.LEADER;
    }

    /// The same object as long as nothing changes: this is asked for at every step.
    HardState hardState() {
        if (hardState.term() != term
                || hardState.vote() != vote
                || hardState.commit() != log.commit()
                || hardState.leaderTerm() != log.leaderTerm()) {
            hardState = new HardState(term, vote, log.commit(), log.leaderTerm());
        }
        return hardState;
    }

    /// The same object as long as nothing changes.
    SoftState softState() {
        if (softState.leader() != leader || softState.role() != role) {
            softState = new SoftState(leader, role);
        }
        return softState;
    }

    /// Follows `newLeader`, or nobody known, in `newTerm`.
    void becomeFollower(long newTerm, long newLeader) {
        if (isLeader()) {
            leases.releaseAll();
        }
        reset(newTerm);
        leader = newLeader;
        role = RaftRole.FOLLOWER;
    }

    /// Asks around without leaving the term: nothing is promised by this.
    void becomePreCandidate() {
        Check.that(role != RaftRole.LEADER, "a leader does not campaign");
        if (lost != Raft.NONE) {
            // An heir that asked in vain asks again as rarely as the others.
            randomizeElectionTicks();
        }
        tally = new Tally();
        leader = Raft.NONE;
        awaitsVotes = false;
        role = RaftRole.PRE_CANDIDATE;
    }

    void becomeCandidate() {
        Check.that(role != RaftRole.LEADER, "a leader does not campaign");
        reset(term + 1);
        vote = id;
        role = RaftRole.CANDIDATE;
    }

    void becomeLeader() {
        Check.that(role == RaftRole.CANDIDATE, "a leader was a candidate");
        reset(term);
        leader = id;
        lost = Raft.NONE;
        role = RaftRole.LEADER;
        awaitsVotes = false;
        outpacedElapsed = 0;
        leases.lead();
        Progress own = Check.present(tracker.of(id), "a leader is a member");
        own.acknowledged(log.lastIndex(), log.firstIndex());
        own.markActive();
        // There may be an unapplied membership change anywhere in the log that was taken over.
        // Waiting for all of it costs little and needs no search.
        pendingConfIndex = log.lastIndex();
    }

    /// Gives a vote in the current term.
    void castVote(long candidate) {
        Check.that(vote == Raft.NONE || vote == candidate, "one vote a term");
        vote = candidate;
        electionElapsed = 0;
    }

    /// The leader of the current term made itself heard.
    void hearFrom(long heard) {
        Check.that(
                leader == Raft.NONE || leader == heard, "one leader a term: %s, %s", leader, heard);
        electionElapsed = 0;
        leader = heard;
        former = heard;
        awaitsVotes = false;
        outpacedElapsed = 0;
        if (lost != Raft.NONE) {
            lost = Raft.NONE;
            randomizeElectionTicks();
        }
    }

    void forgetLeader() {
        leader = Raft.NONE;
    }

    /// The leader is known to be gone: the heir campaigns at once, the others soon if it does not.
    void loseLeader() {
        lost = leader;
        leader = Raft.NONE;
        electionElapsed = 0;
        randomElectionTicks =
                heir() == id
                        ? 1
                        : HEIR_TICKS + config.randomTicks().applyAsInt(config.electionTicks() / 2);
    }

    /// A candidate lacks entries that this replica has. If the leader is lost, this one campaigns at the next tick.
    void stopWaitingForHeir() {
        if (lost != Raft.NONE && role == RaftRole.FOLLOWER && !awaitsVotes) {
            randomElectionTicks = 1;
        }
    }

    /// Who leads next if the leader is lost, unless it is lost too or lacks entries: all replicas know, so that
    /// one campaign is enough, and that it can prepare. [Raft#NONE] while no leader was heard of.
    long heir() {
        long former = leader == Raft.NONE ? lost : leader;
        if (former == Raft.NONE) {
            return Raft.NONE;
        }
        long[] voters = tracker.members().quorum().voters();
        int heirs = tracker.isVoter(former) ? voters.length - 1 : voters.length;
        long place = heirs == 0 ? 0 : Long.remainderUnsigned(config.group(), heirs);
        for (long voter : voters) {
            if (voter != former && place-- == 0) {
                return voter;
            }
        }
        return Raft.NONE;
    }

    /// On a leader, who led before and was lost, once it has again all that is committed; else [Raft#NONE].
    long returned() {
        Progress progress = isLeader() && former != Raft.NONE ? tracker.of(former) : null;
        return progress != null && tracker.isVoter(former) && progress.match() >= log.commit()
                ? former
                : Raft.NONE;
    }

    /// Somebody wants this replica to lead.
    void stay() {
        former = Raft.NONE;
    }

    /// What took an election timeout has failed. Who did not take over is not asked again and again: meanwhile the
    /// group takes nothing new.
    void giveUpHandOver() {
        if (transferee != Raft.NONE) {
            former = Raft.NONE;
            transferee = Raft.NONE;
        }
    }

    boolean pastElectionTimeout() {
        return electionElapsed
                >= randomElectionTicks + (awaitsVotes ? (int) (slackFactor * slackTicks()) : 0);
    }

    boolean hasWaitedForOthers() {
        return outpacedElapsed >= (long) OUTPACED_TIMEOUTS * config.electionTicks();
    }

    /// How much longer than usual a durable answer may take.
    int slackTicks() {
        return (int) (config.support().slack() * config.electionTicks());
    }

    /// Sets the randomised timeout, until the next reset.
    void setRandomElectionTicks(int ticks) {
        randomElectionTicks = ticks;
    }

    private void reset(long newTerm) {
        Check.that(newTerm >= term, "terms never fall: %s after %s", newTerm, term);
        if (newTerm > term) {
            term = newTerm;
            awaitsVotes = true;
            outpacedElapsed = 0;
            vote = Raft.NONE;
        }
        leader = Raft.NONE;
        electionElapsed = 0;
        heartbeatElapsed = 0;
        randomizeElectionTicks();
        transferee = Raft.NONE;
        pendingConfIndex = 0;
        uncommittedBytes = 0;
        tally = new Tally();
        rounds = new ReadRounds();
        leases.reset();
        tracker.restart(id, log.lastIndex());
    }

    private void randomizeElectionTicks() {
        int random = config.randomTicks().applyAsInt(config.electionTicks());
        Check.that(
                random >= 0 && random < config.electionTicks(),
                "chance %s keeps to its bound %s",
                random,
                config.electionTicks());
        randomElectionTicks = lost == Raft.NONE ? config.electionTicks() + random : 2 + random / 2;
        slackFactor = 1 + (double) random / config.electionTicks();
    }
}
