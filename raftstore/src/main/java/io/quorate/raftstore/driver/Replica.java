package io.quorate.raftstore.driver;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.ReadResult;
import io.quorate.raftstore.api.Role;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.api.StateMachine;
import io.quorate.raftstore.compaction.LogCompaction;
import io.quorate.raftstore.internal.DiskReserve;
import io.quorate.raftstore.liveness.StoreLiveness;
import io.quorate.raftstore.log.EntriesItem;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.log.LogRead;
import io.quorate.raftstore.member.MemberChanges;
import io.quorate.raftstore.member.ReplicaMembers;
import io.quorate.raftstore.placement.ReplicaProgress;
import io.quorate.raftstore.raft.LeaseGrounds;
import io.quorate.raftstore.raft.PeerStatus;
import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.ready.HardState;
import io.quorate.raftstore.raft.ready.LogMark;
import io.quorate.raftstore.raft.ready.RaftRole;
import io.quorate.raftstore.raft.ready.ReadState;
import io.quorate.raftstore.raft.ready.Ready;
import io.quorate.raftstore.raft.ready.SoftState;
import io.quorate.raftstore.snapshot.SnapshotDispatcher;
import io.quorate.raftstore.snapshot.SnapshotFiles;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One replica of a group: drives the core, and hands on what it says to the network, the log writer
/// and the state machine. Owned by the loop, where not said otherwise.
public final class Replica implements Comparable<Replica> {
    private static final Logger logger = LoggerFactory.getLogger(Replica.class);

    /// How often a replica says that it waits for a snapshot.
    private static final int TICKS_PER_CLAIM = 5;

    /// A leader sends something every few ticks to a member that waits for a snapshot.
    private static final int UNWANTED_TICKS = 600;

    private final GroupId id;
    private final @Nullable NodeId eager;
    private final StateMachine stateMachine;

    /// Whether this node is known never to have had a replica of the group. While it waits for its first snapshot it is then
    /// like any member that lags. A leader can prove it wrong: an older copy of a disk has no trace of later groups.
    private volatile boolean isFresh;

    private final RaftLoop loop;
    private final Applier applier;
    private final Surroundings around;
    private final GroupLog log;

    /// Where the log ended when it was opened.
    private final long foundIndex;

    private final Raft raft;
    private final GroupHandle handle;
    private final TransferTimer transfers;
    private final Proposer proposer;
    private final PendingReads reads = new PendingReads();
    private final ReplicaMembers membership;
    private final LogCompaction compaction;
    private final LogMoving moving;
    private final BulkTraffic bulk = new BulkTraffic();
    private final ReplicaSnapshots snapshots = new ReplicaSnapshots();
    private final OutgoingSnapshots outgoingSnapshots;

    /// The newest hard state that is not with the log writer. One that only tells of a higher commit
    /// index waits for the next write: nobody was promised anything of it. Not so where members changed:
    /// replicas that had forgotten after a crash that they vote would never elect a leader. Nor where
    /// an entry [makes groups][StateMachine#makesGroups].
    private @Nullable HardState hardStateToWrite;

    private boolean mustWriteHardState;

    /// What the core was promised to be told when it is durable.
    private @Nullable LogMark markAwaited;

    /// The term in which this replica leads; 0 if it does not.
    private long leadingTerm;

    /// Leading, but the first entry of the term is not yet with the state machine.
    private boolean leadershipUntold;

    private Role roleTold = new Role.Follower(0, null);

    /// What is left in the log of an earlier replica here is noted to be gone, before anything else is
    /// written; 0 if there is nothing.
    private long destroyFirst;

    /// The snapshot whose end is to be noted in the log.
    private @Nullable Key endedToWrite;

    /// As of which entry this node is no member any more; 0 while it is. From then on the replica does
    /// nothing but go.
    private long leftIndex;

    /// The state machine's data is gone; the log's is to be.
    private boolean destroyed;

    /// What the lease shown rests on.
    private @Nullable LeaseGrounds leaseGrounds;

    private int ticksSinceOpened;
    private int ticks;

    private int heardAtTick;

    /// It leaves as soon as the snapshot is installed.
    private boolean dropWanted;

    /// When, as a newcomer, it last answered that it cannot take entries.
    private int refusedAtTick = -1;

    private boolean dirty;
    private boolean awake;
    private volatile long appliedIndex;

    /// The last entry that the applier was given, or that the state held from the beginning.
    private long givenIndex;

    /// Committed entries wait to be durable here. Set before the loop next looks into its mailbox.
    private volatile boolean awaitsWrites;

    /// What a replica uses of its store.
    public record Surroundings(
            Env env,
            StoreMetrics metrics,
            StoreLiveness liveness,
            SnapshotConfig config,
            SnapshotDispatcher snapshots,
            BooleanSupplier hasLogRoom,
            SnapshotFiles files,
            DiskReserve reserve,
            long lookMillis,
            GroupFeed changes,
            GroupFeed requests) {}

    /// @param eager who should lead first; null if nobody in particular
    public Replica(
            GroupId id,
            @Nullable NodeId eager,
            boolean isFresh,
            StateMachine stateMachine,
            RaftLoop loop,
            Applier applier,
            Surroundings around,
            Opening opening) {
        this.id = id;
        this.eager = eager;
        this.isFresh = isFresh;
        this.stateMachine = stateMachine;
        this.loop = loop;
        this.applier = applier;
        this.around = around;
        this.log = opening.log();
        this.foundIndex = log.lastIndex();
        this.raft = opening.raft();
        this.proposer = new Proposer(raft, around.metrics());
        this.membership = new ReplicaMembers(id, raft, around.env().network());
        this.compaction =
                new LogCompaction(
                        id, log, around.config(), around.lookMillis(), this::isLogWorthKeeping);
        this.moving = new LogMoving(this, log);
        this.outgoingSnapshots = new OutgoingSnapshots(this, raft, log, around);
        this.appliedIndex = opening.appliedIndex();
        this.transfers = new TransferTimer(around.env());
        this.givenIndex = opening.appliedIndex();
        this.endedToWrite = opening.reinstalled();
        this.destroyFirst = opening.destroyFirst();
        if (opening.logRestarted()) {
            compaction.restarted(opening.appliedIndex());
            this.hardStateToWrite = raft.hardState();
            this.mustWriteHardState = true;
        }
        this.handle = new GroupHandle(this, loop, around, currentStatus());
        log.fetchWith(read -> loop.fetch(this, read));
    }

    /// For any thread.
    public GroupId id() {
        return id;
    }

    /// For any thread.
    public GroupHandle handle() {
        return handle;
    }

    @Override
    public int compareTo(Replica other) {
        return id.compareTo(other.id);
    }

    /// For any thread.
    public RaftLoop loop() {
        return loop;
    }

    Applier applier() {
        return applier;
    }

    BulkTraffic bulk() {
        return bulk;
    }

    /// For any thread.
    public boolean isFresh() {
        return isFresh;
    }

    /// For the applier, which is the only one to call it.
    public StateMachine stateMachine() {
        return stateMachine;
    }

    /// For any thread.
    public long appliedIndex() {
        return appliedIndex;
    }

    /// For any thread.
    boolean awaitsWrites() {
        return awaitsWrites;
    }

    /// For the applier: before anybody is told of a result.
    void appliedTo(long index) {
        Check.that(index > appliedIndex, "applies %d after %d", index, appliedIndex);
        appliedIndex = index;
    }

    /// For any thread: whether there are entries left to apply of those that the log had at opening.
    public boolean isReplaying() {
        return appliedIndex < Math.min(foundIndex, handle.status().lastIndex());
    }

    /// A newcomer without a leader is not behind: nobody may want it any more.
    ReplicaProgress progress() {
        boolean isBehind =
                membership.isNewcomer()
                        ? leader() != null
                        : leader() == null
                                || snapshots.isInstalling()
                                || raft.commitIndex() - appliedIndex > ReplicaProgress.LAG_MAX;
        return new ReplicaProgress(
                isBehind,
                leadingTerm != 0,
                membership.members().voters(),
                membership.votersWithin(ReplicaProgress.LAG_MAX, around.liveness()::answers));
    }

    /// The log up to here is not needed by any member that is waited for.
    long unneededIndex() {
        return compaction.unneededIndex();
    }

    /// Notes that there may be work; true if that was not known.
    boolean markDirty() {
        boolean first = !dirty;
        dirty = true;
        return first;
    }

    /// Notes that ticks are wanted; true if that was not known.
    boolean wake() {
        boolean woken = !awake;
        awake = true;
        return woken;
    }

    /// Whether ticks can be left out until something happens; notes it if so.
    boolean fallAsleep() {
        if (leftIndex > 0
                || (raft.isQuiet()
                        && !snapshots.isInstalling()
                        && !reads.isAsking()
                        && membership.isSettled())) {
            awake = false;
        }
        return !awake;
    }

    /// Whether a [#look] may yet shorten the log.
    boolean hasLogToCompact() {
        return leftIndex == 0 && !compaction.isDone();
    }

    /// What stores promise each other changed.
    public void supportChanged() {
        if (leftIndex == 0) {
            raft.supportChanged();
        }
    }

    /// One tick. The first of the voters tries to lead as soon as the group is opened, so that a new
    /// group need not wait for an election timeout; pre-votes make that harmless where there is a
    /// leader.
    void tick(int eagerTicks) {
        if (leftIndex > 0) {
            return;
        }
        raft.tick();
        ticks++;
        if (transfers.isReelectionDue(raft.hasLostLeaseToTransfer(), hasNoWriteInFlight())) {
            handle.reelect();
        }
        if (leadingTerm == 0 && reads.isAsking()) {
            // The question to the leader, or its answer, may be lost.
            raft.readIndex(reads.lastAsked());
        }
        NodeId leader = leader();
        if (membership.isNewcomer() && !isFresh && ticks % TICKS_PER_CLAIM == 0 && leader != null) {
            membership.claim(leader);
        }
        if (ticksSinceOpened < eagerTicks) {
            ticksSinceOpened++;
            if (raft.leader() == Raft.NONE
                    && raft.role() != RaftRole.CANDIDATE
                    && eager != null
                    && eager.value() == raft.id()) {
                raft.campaign();
            }
        }
    }

    void receive(GroupMessages batch) {
        if (leftIndex > 0) {
            return;
        }
        heardAtTick = ticks;
        compaction.heard(batch.unneededIndex());
        for (Message message : batch.messages()) {
            if (message.to() == raft.id() && leftIndex == 0) {
                receive(message);
            }
        }
    }

    /// No read runs without timestamps and leases, so the oracle's few entries may use the log's spare files.
    boolean isOracle() {
        return id.equals(GroupId.ORACLE);
    }

    /// A new leader's empty entry always passes: the leader serves no read before that is committed.
    private boolean hasRoomFor(Message.Append append) {
        long bytes = BulkTraffic.bytesOf(append);
        return bytes == 0 || isOracle() || around.reserve().admit(bytes);
    }

    private void receive(Message message) {
        if (message instanceof Message.Append append && !hasRoomFor(append)) {
            // As if it had been lost: the leader sends it again.
            return;
        }
        bulk.received(message);
        if (membership.isNewcomer()) {
            receiveAsNewcomer(message);
            return;
        }
        if (message instanceof Message.VoteRequest) {
            evict(ReplicaMembers.nodeOf(message.from()));
        } else if (message instanceof Message.AppendReply reply
                && !reply.rejected()
                && reply.index() > raft.commitIndex()) {
            loop.pacer().usefulAck(reply.from(), membership.members());
        }
        raft.step(message);
        if (raft.forgottenIndex() > 0) {
            forgot(raft.forgottenIndex());
        }
    }

    /// The log ends before what this replica acknowledged. It goes, with all that it has, which the
    /// leader has too; as it finds nothing left, the node then joins the group as somebody new.
    private void forgot(long acknowledged) {
        reportLoss(acknowledged);
        leave(acknowledged);
    }

    private void reportLoss(long acknowledged) {
        logger.error(
                "replica joins anew, the disk lost what was synced group={} acknowledged={} has={}",
                id,
                acknowledged,
                raft.lastIndex());
        around.metrics().forgetfulReplicas().increment();
    }

    /// Whoever waits for its first snapshot may have been here before, and have promised what it does not
    /// know any more: it gives no vote, and takes nobody's word for what it has. Nor is it filled from
    /// the beginning of the log, which does not say who belonged to the group at first. Its answer to a
    /// heartbeat confirms no read: it may have voted for a newer leader.
    ///
    /// A fresh one votes: otherwise a region could never elect a leader if most of its members had skipped its split.
    private void receiveAsNewcomer(Message message) {
        if (isFresh && message instanceof Message.VoteRequest) {
            raft.step(message);
        } else if (message instanceof Message.Append append && append.index() > 0) {
            // Once a tick is enough to be found out: a leader that believes in what was
            // acknowledged
            // here answers each refusal with the same entries.
            if (refusedAtTick != ticks) {
                refusedAtTick = ticks;
                raft.step(message);
            }
        } else if (message instanceof Message.Heartbeat heartbeat) {
            // A heartbeat commits no more than its receiver has acknowledged.
            if (isFresh && heartbeat.commit() > raft.lastIndex()) {
                isFresh = false;
                reportLoss(heartbeat.commit());
            }
            raft.step(
                    new Message.Heartbeat(
                            heartbeat.from(),
                            heartbeat.to(),
                            heartbeat.term(),
                            Math.min(heartbeat.commit(), raft.lastIndex()),
                            0));
        }
    }

    void fetched(LogRead read) {
        if (leftIndex == 0) {
            log.fetched(read);
            raft.entriesFetched();
        }
    }

    /// A member says that it knows nothing of the group.
    void heardNewcomer(NodeId node) {
        if (leadingTerm != 0) {
            membership.heardNewcomer(node);
        }
    }

    /// Tells the node that it was removed, unless it is a member.
    void evict(NodeId node) {
        membership.evict(node, appliedIndex);
    }

    /// Somebody says that this node is no member as of an entry. Where the log here goes further, it may
    /// have become one again since, and what it acknowledged may count.
    void removed(long index) {
        if (!membership.isNewcomer()
                && raft.lastIndex() <= index
                && !snapshots.isInstalling()
                && hasHandedOnCommitted()) {
            leave(index);
        }
    }

    /// Until then the log is neither replaced nor given up: its entries may make groups that count on this node.
    private boolean hasHandedOnCommitted() {
        return givenIndex >= raft.commitIndex();
    }

    /// See [io.quorate.raftstore.RaftStore#drop].
    void drop() {
        dropWanted = true;
        if (!snapshots.isInstalling()) {
            leave(Math.max(1, raft.commitIndex()));
        }
    }

    /// See [io.quorate.raftstore.RaftStore#dropIfUnwanted].
    void dropIfUnwanted() {
        if (membership.isNewcomer()
                && !snapshots.isInstalling()
                && ticks - heardAtTick >= UNWANTED_TICKS) {
            drop();
        }
    }

    private void leave(long index) {
        if (leftIndex > 0) {
            return;
        }
        leftIndex = index;
        close();
        follow();
        handle.lease(null);
        handle.show(currentStatus());
        loop.apply(new Applier.Work.Destroy(this));
    }

    /// The state machine's data is gone, durably.
    void machineDestroyed() {
        destroyed = true;
    }

    void propose(LoopEvent.Proposed proposal) {
        bulk.proposed(proposal.data().length());
        proposer.add(proposal);
    }

    void read(boolean anywhere, Promise<ReadResult> promise) {
        if (leadingTerm == 0 && (!anywhere || leader() == null || leftIndex > 0)) {
            promise.complete(new ReadResult.NotLeader(leader()));
        } else {
            reads.add(promise);
        }
    }

    /// A store that is away is not asked to take over: while a leader waits for that, its group takes nothing new.
    void transfer(NodeId target) {
        boolean isAway =
                leadingTerm > 0
                        && target.value() != raft.id()
                        && !around.liveness().canLead(target.value());
        if (!isAway) {
            raft.transferLeadership(target.value());
        }
    }

    /// Transfers only to a voter that has caught up, and seldom again after an offer in this term failed.
    void offer(NodeId target, String reason) {
        if (leadingTerm == 0
                || !around.liveness().canLead(target.value())
                || !progress().upToDate().contains(target)
                || !transfers.tryOffer(leadingTerm)) {
            return;
        }
        logger.info("leadership transferred group={} to={} reason=\"{}\"", id(), target, reason);
        raft.transferLeadership(target.value());
    }

    /// A write in flight would end with an unknown outcome, so it postpones the re-election.
    void reelect() {
        if (leftIndex == 0 && hasNoWriteInFlight()) {
            raft.regainLease();
        }
    }

    private boolean hasNoWriteInFlight() {
        return givenIndex == raft.lastIndex();
    }

    void changeMembers(LoopEvent.MembersAsked asked) {
        if (leftIndex > 0 || leadingTerm == 0 || asked.expectedTerm() != leadingTerm) {
            asked.promise().complete(new ProposeResult.NotLeader(leader()));
            return;
        }
        if (asked.change().adds() && log.firstIndex() == 1) {
            // Who is new must not be filled from the log alone: it does not say who was there
            // first. The entry goes even if a member that is down may still need it.
            compaction.heard(1);
            loop.apply(new Applier.Work.MakeDurable(this));
            asked.promise().complete(new ProposeResult.Busy());
            return;
        }
        if (!membership.isReady(asked.change()) || !stateMachine.acceptsMemberChanges()) {
            asked.promise().complete(new ProposeResult.Busy());
            return;
        }
        proposer.answer(
                raft.proposeConfChange(MemberChanges.toCore(asked.change())),
                asked.promise(),
                leader());
    }

    /// What was handed to the log writer is durable: others may be told, unless it tells of a snapshot
    /// that is not installed yet.
    void written(WriteTask.Release release, Mail outgoing) {
        if (release.begun() != null || release.entries() != null) {
            moving.written();
        }
        if (leftIndex > 0) {
            return;
        }
        if (release.begun() != null) {
            log.beganSnapshot(release.begun().index(), release.begun().term());
            loop.apply(new Applier.Work.Install(this, release.begun()));
        }
        if (release.ended() != null) {
            log.endedSnapshot(release.ended().index());
            loop.drop(release.ended());
        }
        if (release.entries() != null) {
            log.appended(release.entries());
        }
        if (snapshots.isInstalling()) {
            snapshots.hold(release.gated());
        } else {
            pass(release.gated(), outgoing);
        }
        if (release.mark() != null) {
            raft.logDurable(release.mark().leaderTerm(), release.mark().index());
        }
    }

    private void pass(List<Message> gated, Mail outgoing) {
        for (Message message : gated) {
            if (message.to() == raft.id()) {
                raft.step(message);
            } else {
                outgoing.add(this, message);
            }
        }
    }

    /// The state machine went on. What it holds durably, and no member needs any more, leaves the log.
    void applied(long index, long durable) {
        if (snapshots.isInstalling() || leftIndex > 0) {
            return;
        }
        if (index > raft.appliedIndex()) {
            raft.applied(index);
        }
        reads.told(index);
        if (membership.isLeftOut() && index == raft.lastIndex()) {
            leave(index);
            return;
        }
        compaction.applied(index, durable);
    }

    /// Now and then: finds out how much of the log is still needed.
    public void look() {
        if (leftIndex > 0) {
            return;
        }
        membership.look(appliedIndex);
        List<PeerStatus> peers = raft.peers();
        outgoingSnapshots.look(peers);
        long unneededBefore = compaction.unneededIndex();
        switch (compaction.look(peers, snapshots.isInstalling(), appliedIndex)) {
            case NOTHING -> {}
            case NEWS -> loop.apply(new Applier.Work.AskDurable(this));
            case FLUSH -> loop.apply(new Applier.Work.MakeDurable(this));
        }
        if (compaction.unneededIndex() > unneededBefore && raft.isQuiet()) {
            // The others hear of it with a message, and there would be none.
            raft.announce();
        }
    }

    /// Old segments are there for few others than this group.
    void holdsUpLog() {
        if (leftIndex == 0 && !moving.want()) {
            loop.apply(new Applier.Work.MakeDurable(this));
        }
    }

    OutgoingSnapshots outgoing() {
        return outgoingSnapshots;
    }

    long givenIndex() {
        return givenIndex;
    }

    /// Whether the state machine is neither being replaced nor destroyed.
    boolean hasState() {
        return leftIndex == 0 && !snapshots.isInstalling() && !membership.isNewcomer();
    }

    /// Whether a member that returns is better served by the log than by a snapshot, and the store can afford to keep it.
    private boolean isLogWorthKeeping() {
        return LogCompaction.isCheaperThanSnapshot(log.bytes(), stateMachine.lastMeasuredBytes())
                && !around.reserve().isLow()
                && (moving.isSmall() || around.hasLogRoom().getAsBoolean());
    }

    /// A whole snapshot lies here for this replica.
    void snapshotArrived(Message.InstallSnapshot install) {
        Key key = new Key(id, install.snapshot().index(), install.snapshot().term());
        if (leftIndex > 0) {
            loop.drop(key);
            return;
        }
        if (snapshots.isInstalling(key) || install.to() != raft.id()) {
            return;
        }
        if (hasHandedOnCommitted() && snapshots.arrive(key)) {
            raft.step(install);
        } else {
            loop.drop(key);
        }
    }

    /// The state machine was replaced by a snapshot, durably.
    void installed(Key key, Mail outgoing) {
        pass(snapshots.end(), outgoing);
        appliedIndex = key.index();
        givenIndex = key.index();
        compaction.installed(key.index());
        membership.installed();
        raft.snapshotDurable(key.index());
        endedToWrite = key;
        follow();
        if (dropWanted) {
            drop();
        }
    }

    /// Hands on all that the core wants done.
    void work(WriteTask task) {
        dirty = false;
        if (leftIndex > 0) {
            close();
            if (destroyed) {
                task.batch().destroy(id, leftIndex);
                task.releases().add(WriteTask.Release.ofDestruction(this));
                destroyed = false;
            }
            return;
        }
        if (destroyFirst > 0) {
            task.batch().destroy(id, destroyFirst);
            task.batch().hardState(id, raft.hardState());
            destroyFirst = 0;
        }
        if (!snapshots.isInstalling()) {
            moving.write(task);
        }
        if (!isOracle() && around.reserve().isExhausted()) {
            proposer.refuse(new ProposeResult.DiskFull());
        }
        proposer.handOn(leadingTerm, leader());
        if (reads.hasArrived()) {
            long context = reads.ask();
            if (leadingTerm != 0 && handle.holdsLease()) {
                reads.confirm(context, raft.commitIndex());
            } else {
                raft.readIndex(context);
            }
        }
        while (raft.hasReady()) {
            handOn(raft.ready(), task);
        }
        log.dropFetched();
        awaitsWrites = !hasHandedOnCommitted();
        Key unwanted = snapshots.takeUnwanted();
        if (unwanted != null) {
            loop.drop(unwanted);
        }

        if (endedToWrite != null) {
            task.batch().endSnapshot(id, endedToWrite.index());
            task.releases().add(WriteTask.Release.ofEnd(this, endedToWrite));
            endedToWrite = null;
        }
        reads.applied(appliedIndex);
        compaction.write(task.batch());
        showLease();
        if (reads.mustAsk(givenIndex)) {
            loop.apply(new Applier.Work.AskDurable(this));
        }
        handle.show(currentStatus());
    }

    /// The oracle's group is left out: it is never idle, and nothing relies on its recorded commit index.
    boolean hasUnrecordedCommit() {
        return hardStateToWrite != null && !isOracle();
    }

    /// Writes the commit index now instead of with the next entries. After [#work]. False for a replica that is leaving:
    /// it writes nothing more, but a crash may still keep its data.
    boolean recordCommit(WriteTask task) {
        if (hardStateToWrite != null && leftIndex == 0) {
            task.batch().hardState(id, hardStateToWrite);
            hardStateToWrite = null;
        }
        return hardStateToWrite == null;
    }

    private void showLease() {
        LeaseGrounds grounds = raft.leaseGrounds();
        if (grounds != leaseGrounds) {
            leaseGrounds = grounds;
            handle.lease(grounds == null ? null : around.liveness().lease(grounds));
        }
    }

    /// The store stops.
    public void close() {
        proposer.close();
        reads.close();
    }

    private void handOn(Ready ready, WriteTask task) {
        for (Message message : ready.messages()) {
            if (message instanceof Message.InstallSnapshot install) {
                outgoingSnapshots.order(install);
            } else {
                loop.pacer().add(this, membership.members(), message, ready.messages());
            }
        }
        handToWriter(ready, task);
        SoftState soft = ready.softState();
        if (soft != null && soft.role() == RaftRole.LEADER) {
            lead();
        }
        for (ReadState read : ready.readStates()) {
            reads.confirm(read.context(), read.index());
        }
        if (!ready.committed().isEmpty()) {
            handToApplier(ready.committed());
        }
        if (soft != null && soft.role() != RaftRole.LEADER) {
            follow();
        }
        for (Message message : ready.gated()) {
            if (skipsLog(message) && message.to() == raft.id()) {
                raft.step(message);
            } else if (skipsLog(message)) {
                loop.pacer().add(this, membership.members(), message, List.of());
            }
        }
    }

    /// A granted pre-vote promises nothing. Behind a slow sync it would arrive after others have begun to campaign.
    private boolean skipsLog(Message message) {
        return message instanceof Message.VoteReply reply
                && reply.preVote()
                && !reply.rejected()
                && !snapshots.isInstalling();
    }

    private void handToWriter(Ready ready, WriteTask task) {
        if (ready.hardState() != null) {
            hardStateToWrite = ready.hardState();
        }
        if (mustRecordCommit(ready.committed())) {
            mustWriteHardState = true;
            task.makeBarrier();
        }
        compaction.write(task.batch());
        Key begun = null;
        if (ready.snapshot() != null) {
            begun = snapshots.begin(ready.snapshot());
            task.batch().beginSnapshot(id, begun.index(), begun.term());
        }
        EntriesItem entries = null;
        if (!ready.entries().isEmpty()) {
            entries = task.batch().append(id, ready.entries());
        }
        if (hardStateToWrite != null && (ready.mustSync() || mustWriteHardState)) {
            task.batch().hardState(id, hardStateToWrite);
            hardStateToWrite = null;
            mustWriteHardState = false;
        }
        if (begun != null || entries != null) {
            moving.writes();
        }
        List<Message> gated = passPromises(ready.gated(), task);
        LogMark mark = Objects.equals(ready.logMark(), markAwaited) ? null : ready.logMark();
        if (begun != null || entries != null || !gated.isEmpty() || mark != null) {
            task.releases()
                    .add(new WriteTask.Release(this, begun, entries, gated, mark, null, false));
            markAwaited = ready.logMark();
        }
    }

    /// Lets the log writer tell other stores what they are promised, as soon as it is durable. Returns
    /// what has to come back here first: promises to the replica itself, and those that speak of a
    /// snapshot which is still to be installed.
    private List<Message> passPromises(List<Message> gated, WriteTask task) {
        if (snapshots.isInstalling()) {
            return gated;
        }
        List<Message> own = new ArrayList<>(1);
        for (Message message : gated) {
            if (skipsLog(message)) {
                continue;
            }
            if (message.to() == raft.id()) {
                own.add(message);
            } else {
                task.promises().add(this, message);
            }
        }
        return own;
    }

    private void handToApplier(List<Entry> committed) {
        List<CommittedEntry> entries = new ArrayList<>(committed.size());
        List<@Nullable Promise<ProposeResult>> promises = new ArrayList<>(committed.size());
        boolean ownTerm = false;
        boolean changed = false;
        NodeId leader = leader();
        for (Entry entry : committed) {
            changed |= entry.kind() != EntryKind.NORMAL;
            entries.add(
                    entry.kind() == EntryKind.NORMAL
                            ? new CommittedEntry(entry.index(), entry.term(), entry.data())
                            : changeMembers(entry));
            promises.add(proposer.take(entry, leader));
            ownTerm |= entry.term() == leadingTerm;
        }
        // Entries that only wait for the local disk follow without the applier's report.
        boolean more = committed.getLast().index() < raft.commitIndex() && raft.isApplyPaused();
        Applier.Work.Apply work = new Applier.Work.Apply(this, entries, promises, more || changed);
        handle.applying(committed.getLast().index());
        loop.apply(ownTerm || work.awaited() ? work : new Applier.Work.Unhurried(work));
        givenIndex = committed.getLast().index();
        if (leadershipUntold && ownTerm) {
            leadershipUntold = false;
            tell(new Role.Leader(leadingTerm));
        }
    }

    private boolean mustRecordCommit(List<Entry> committed) {
        for (Entry entry : committed) {
            if (entry.kind() != EntryKind.NORMAL || stateMachine.makesGroups(entry.data())) {
                return true;
            }
        }
        return false;
    }

    private CommittedEntry changeMembers(Entry entry) {
        membership.apply(entry);
        return new CommittedEntry(
                entry.index(), entry.term(), ByteSlice.EMPTY, membership.members());
    }

    private void lead() {
        Check.that(leadingTerm == 0, "loses one leadership before it gains another");
        leadingTerm = raft.term();
        leadershipUntold = true;
        if (reads.isAsking()) {
            // Whoever was asked before does not lead any more.
            raft.readIndex(reads.lastAsked());
        }
        around.metrics().leaderChanges().increment();
    }

    private void follow() {
        if (leadingTerm != 0) {
            leadingTerm = 0;
            leadershipUntold = false;
            proposer.abandon();
            reads.abandon(leader());

            membership.follow();
        }
        if (snapshots.isInstalling()) {
            // The state machine is being replaced, and is told afterwards.
            return;
        }
        Role role = new Role.Follower(raft.term(), leader());
        if (!role.equals(roleTold)) {
            tell(role);
        }
    }

    private void tell(Role role) {
        roleTold = role;
        loop.apply(new Applier.Work.ChangeRole(this, role));
    }

    private @Nullable NodeId leader() {
        return nodeOrNull(raft.leader());
    }

    private static @Nullable NodeId nodeOrNull(long member) {
        return member == Raft.NONE ? null : ReplicaMembers.nodeOf(member);
    }

    private GroupStatus currentStatus() {
        return new GroupStatus(
                id,
                raft.term(),
                leader(),
                nodeOrNull(raft.heir()),
                nodeOrNull(raft.returned()),
                leadingTerm != 0,
                raft.commitIndex(),
                appliedIndex,
                raft.lastIndex(),
                membership.members());
    }
}
