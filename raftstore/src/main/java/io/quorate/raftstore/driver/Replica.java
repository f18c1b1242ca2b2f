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
import io.quorate.raftstore.compaction.LogRoom;
import io.quorate.raftstore.driver.ReplicaState.Installing;
import io.quorate.raftstore.driver.ReplicaState.Leaving;
import io.quorate.raftstore.driver.ReplicaState.Leaving.Step;
import io.quorate.raftstore.driver.ReplicaState.Running;
import io.quorate.raftstore.internal.DiskReserve;
import io.quorate.raftstore.liveness.StoreLiveness;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.log.LogRead;
import io.quorate.raftstore.member.Joining;
import io.quorate.raftstore.member.MemberChanges;
import io.quorate.raftstore.member.ReplicaMembers;
import io.quorate.raftstore.placement.ReplicaProgress;
import io.quorate.raftstore.raft.LeaseGrounds;
import io.quorate.raftstore.raft.PeerStatus;
import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.message.Snapshot;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One replica of a group. It drives the Raft core, and passes the core's output to the network, the log writer and the applier.
///
/// In each round the [RaftLoop] first delivers the events that have arrived, which step the core. It then calls [#work] once, which
/// takes the core's output. The log writer and the applier run on other threads, and answer in later rounds through [#written]
/// and [#applied].
///
/// [ReplicaState] shows the lifecycle. Once the replica [is leaving][#isLeaving], the loop withholds messages, ticks and those
/// answers. Requests still arrive, so that their callers get a refusal.
///
/// The loop's thread owns everything that is not marked otherwise.
public final class Replica implements Comparable<Replica> {
    private static final Logger logger = LoggerFactory.getLogger(Replica.class);

    private final GroupId id;
    private final TickNeeds needs;
    private final StateMachine stateMachine;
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
    private final LogRoom.Share logShare;
    private final ReplicaCatchUp catchUp;
    private final BulkTraffic bulk = new BulkTraffic();
    private final ReplicaWrites writes;
    private final Joining joining;
    private final OutgoingSnapshots outgoingSnapshots;

    private ReplicaState state = new Running();

    /// The snapshot that was offered to the core in this round. [#work] installs or deletes it.
    private @Nullable Key offered;

    /// The term in which this replica leads; 0 if it does not.
    private long leadingTerm;

    /// Whether the state machine has yet to learn that it leads. It is told after the first entry of the term, because only then
    /// has it applied all that earlier leaders committed.
    private boolean leadershipUntold;

    private Role roleTold = new Role.Follower(0, null);

    /// The grounds of the lease that the handle has.
    private @Nullable LeaseGrounds leaseGrounds;

    /// How many of its loop's changes of support the core has been told of.
    private long supportChangesSeen;

    private boolean dirty;
    private boolean awake;
    private volatile long appliedIndex;

    /// The last entry that the applier was given, or that the state held from the beginning.
    private long givenIndex;

    /// Entries wait only for the local log before they are committed or applied. Set before the loop next looks into its mailbox.
    private volatile boolean awaitsWrites;

    /// What a replica uses of its store.
    public record Surroundings(
            Env env,
            StoreMetrics metrics,
            StoreLiveness liveness,
            SnapshotConfig config,
            SnapshotDispatcher snapshots,
            LogRoom logRoom,
            CatchUp catchUp,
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

        this.stateMachine = stateMachine;
        this.loop = loop;
        this.applier = applier;
        this.around = around;
        this.log = opening.log();
        this.foundIndex = log.lastIndex();
        this.raft = opening.raft();
        this.needs = new TickNeeds(raft, eager);
        this.proposer = new Proposer(raft, around.metrics());
        this.membership = new ReplicaMembers(id, raft, around.env().network());
        this.compaction =
                new LogCompaction(
                        id,
                        log,
                        around.config(),
                        around.lookMillis(),
                        this::hasLogRoom,
                        stateMachine::lastMeasuredBytes,
                        around.catchUp()::advancesOf);
        this.moving = new LogMoving(this, log, around.logRoom());
        this.logShare = around.logRoom().newShare();
        this.catchUp = new ReplicaCatchUp(this, raft, log, around.env(), around.catchUp());
        this.writes = new ReplicaWrites(this, moving, opening);
        this.joining = new Joining(raft, membership, isFresh, this::reportLoss);
        this.outgoingSnapshots = new OutgoingSnapshots(this, raft, log, around);
        this.appliedIndex = opening.appliedIndex();
        this.transfers = new TransferTimer(around.env());
        this.givenIndex = opening.appliedIndex();
        if (opening.logRestarted()) {
            compaction.restarted(opening.appliedIndex());
        }
        this.handle = new GroupHandle(this, loop, around, currentStatus());
        log.fetchWith(read -> loop.fetch(this, read));
        log.fetchOnlyIf(catchUp::mayRead);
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

    Raft core() {
        return raft;
    }

    Applier applier() {
        return applier;
    }

    ReplicaCatchUp catchUp() {
        return catchUp;
    }

    BulkTraffic bulk() {
        return bulk;
    }

    /// For any thread. See [Joining].
    public boolean isFresh() {
        return joining.isFresh();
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

    /// A replica that is joining and hears from no leader is not behind, because its group may not want it any more.
    ReplicaProgress progress() {
        boolean isBehind =
                membership.isNewcomer()
                        ? joining.isExpected()
                        : leader() == null
                                || isInstalling()
                                || raft.commitIndex() - appliedIndex > ReplicaProgress.LAG_MAX;
        return new ReplicaProgress(
                isBehind,
                leadingTerm != 0,
                stateMachine.keys(),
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
    ///
    /// @param awaitsSlot whether the core gets no ticks anyway
    boolean fallAsleep(boolean awaitsSlot) {
        boolean isIdle =
                switch (state) {
                    case Running _ -> (awaitsSlot || raft.isQuiet()) && ticksOnlyCore();
                    case Installing _ -> false;
                    case Leaving _ -> true;
                };
        if (isIdle) {
            awake = false;
            needs.fellAsleep();
        }
        return isIdle;
    }

    private boolean ticksOnlyCore() {
        return !reads.isAsking() && membership.isSettled() && !catchUp.hasTurn();
    }

    TickNeeds needs() {
        return needs;
    }

    /// Whether [TickSlots] may withhold this replica's ticks. All else waits for the oracle's group.
    boolean mayAwaitSlot() {
        return !isOracle() && state instanceof Running && ticksOnlyCore();
    }

    /// Whether a [#look] may yet shorten the log.
    boolean hasLogToCompact() {
        return !isLeaving() && !compaction.isDone();
    }

    /// Tells the core that the support between stores has changed, unless it knows of that many changes.
    void supportChanged(long changes) {
        if (supportChangesSeen != changes) {
            supportChangesSeen = changes;
            raft.supportChanged();
        }
    }

    void tick(int eagerTicks) {
        raft.tick();
        if (transfers.isReelectionDue(raft.hasLostLeaseToTransfer(), hasNoWriteInFlight())) {
            handle.reelect();
        }
        if (leadingTerm == 0 && reads.isAsking()) {
            // The question to the leader, or its answer, may be lost.
            raft.readIndex(reads.lastAsked());
        }
        joining.tick();
        needs.tick(eagerTicks);
    }

    void receive(GroupMessages batch) {
        joining.heard();
        compaction.heard(batch.unneededIndex());
        for (Message message : batch.messages()) {
            // An earlier message of the batch may have made the replica leave.
            if (message.to() == raft.id() && !isLeaving()) {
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
        return bytes == 0
                || isOracle()
                || (catchUp.admits(append) && around.reserve().admit(bytes));
    }

    private void receive(Message message) {
        if (message instanceof Message.Append append && !hasRoomFor(append)) {
            // As if it had been lost: the leader sends it again.
            return;
        }
        bulk.received(message);
        if (membership.isNewcomer()) {
            joining.receive(message);
            return;
        }
        if (message instanceof Message.TransferLeader transfer && transfer.term() == leadingTerm) {
            // The state machine must prepare for a forwarded request as for a local one.
            handle.handOver(ReplicaMembers.nodeOf(transfer.transferee()));
            return;
        }
        if (message instanceof Message.VoteRequest) {
            evict(ReplicaMembers.nodeOf(message.from()));
        } else if (message instanceof Message.AppendReply reply
                && !reply.rejected()
                && reply.index() > raft.commitIndex()) {
            loop.pacer().usefulAck(reply.from(), membership.members());
        } else if (message instanceof Message.Append append) {
            catchUp.received(append);
        }
        raft.step(message);
        if (raft.forgottenIndex() > 0) {
            forgot(raft.forgottenIndex());
        }
    }

    void fetched(LogRead read) {
        log.fetched(read);
        raft.entriesFetched();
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

    void propose(LoopEvent.Proposed proposal) {
        bulk.proposed(proposal.data().length());
        proposer.add(proposal);
    }

    void read(boolean anywhere, Promise<ReadResult> promise) {
        if (leadingTerm == 0 && (!anywhere || leader() == null || isLeaving())) {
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
        if (hasNoWriteInFlight()) {
            raft.regainLease();
        }
    }

    private boolean hasNoWriteInFlight() {
        return givenIndex == raft.lastIndex();
    }

    void changeMembers(LoopEvent.MembersAsked asked) {
        if (leadingTerm == 0 || asked.expectedTerm() != leadingTerm) {
            asked.promise().complete(new ProposeResult.NotLeader(leader()));
            return;
        }
        if (asked.change().adds() && log.firstIndex() == 1) {
            // A new member needs a snapshot, because the log does not name the first members.
            // So the first entry is compacted, even if a member that is down still needs it.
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

    /// Continues after a write has become durable: updates the log's index, and releases the messages that waited for it.
    void written(WriteTask.Release release, Mail outgoing) {
        if (release.begun() != null || release.entries() != null) {
            moving.written();
        }
        if (release.begun() != null) {
            log.beganSnapshot(release.begun().index(), release.begun().term());
            installation().hasWorker = true;
            loop.apply(new Applier.Work.Install(this, release.begun()));
        }
        if (release.ended() != null) {
            log.endedSnapshot(release.ended().index());
            loop.drop(release.ended());
        }
        if (release.entries() != null) {
            log.appended(release.entries());
        }
        if (state instanceof Installing installing) {
            installing.held.addAll(release.gated());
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

    /// Takes the applier's report. Entries that are durably applied, and that no member needs, leave the log. A report that arrives
    /// during an installation describes the state that is being replaced, and is ignored.
    void applied(long index, long durable) {
        if (isInstalling()) {
            return;
        }
        catchUp.applied(index);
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
    void look() {
        membership.look(appliedIndex);
        List<PeerStatus> peers = raft.peers();
        outgoingSnapshots.look(peers);
        long unneededBefore = compaction.unneededIndex();
        switch (compaction.look(peers, isInstalling(), appliedIndex)) {
            case NOTHING -> {}
            case NEWS -> {
                // After a failover every group has an entry that waits for the next flush.
                if (stateMachine.mayBeDurable(log.firstIndex())) {
                    loop.apply(new Applier.Work.AskDurable(this));
                }
            }
            case FLUSH -> loop.apply(new Applier.Work.MakeDurable(this));
        }
        if (compaction.unneededIndex() > unneededBefore && raft.isQuiet()) {
            // The others hear of it with a message, and there would be none.
            raft.announce();
        }
    }

    /// Frees old segments that few other groups need: moves this group's entries, or has them flushed if they are too many.
    void holdsUpLog() {
        if (!moving.want()) {
            loop.apply(new Applier.Work.MakeDurable(this));
        }
    }

    OutgoingSnapshots outgoing() {
        return outgoingSnapshots;
    }

    long givenIndex() {
        return givenIndex;
    }

    /// Whether the store can afford a long log of this group. A small log holds up no segments, since it can be moved.
    private boolean hasLogRoom() {
        LogRoom room = around.logRoom();
        return !around.reserve().isLow()
                && room.fitsHeap()
                && (moving.isSmall() || room.fitsDisk());
    }

    /// Ends a round: gives the core the new requests, hands on its output, and publishes the replica's status.
    /// Returns whether the core had output.
    boolean work(WriteTask task) {
        dirty = false;
        if (state instanceof Leaving leaving) {
            continueLeaving(leaving, task);
            return false;
        }
        writes.destroyPredecessor(raft, task);
        if (!isInstalling()) {
            moving.write(task);
        }
        submitRequests();
        boolean hasOutput = false;
        while (raft.hasReady()) {
            hasOutput = true;
            handOn(raft.ready(), task);
        }
        log.dropFetched();
        logShare.update(log);
        catchUp.endTurnIfDone();
        awaitsWrites = !hasHandedOnCommitted() || raft.awaitsOwnWrite();
        if (offered != null) {
            // The core did not accept it.
            loop.drop(offered);
            offered = null;
        }
        writes.addSnapshotEnd(task);
        reads.applied(appliedIndex);
        compaction.write(task.batch());
        showLease();
        if (reads.mustAsk(givenIndex)) {
            loop.apply(new Applier.Work.AskDurable(this));
        }
        handle.show(currentStatus());
        return hasOutput;
    }

    /// Gives the core the proposals and reads of this round.
    private void submitRequests() {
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
    }

    /// The oracle's group is left out: it is never idle, and nothing relies on its recorded commit index.
    boolean hasUnrecordedCommit() {
        return writes.hasHardState() && !isOracle();
    }

    /// Writes the commit index now instead of with the next entries. After [#work]. False for a replica that is leaving:
    /// it writes nothing more, but a crash may still keep its data.
    boolean recordCommit(WriteTask task) {
        if (!isLeaving()) {
            writes.addHardState(task);
        }
        return !writes.hasHardState();
    }

    private void showLease() {
        LeaseGrounds grounds = raft.leaseGrounds();
        if (grounds != leaseGrounds) {
            leaseGrounds = grounds;
            handle.lease(grounds == null ? null : around.liveness().lease(grounds));
        }
    }

    /// Answers all proposals and reads that wait, because the store stops or the replica leaves.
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

    /// Whether a gated message may go before the log is synced. A granted pre-vote promises nothing, and behind a slow sync it would
    /// arrive after others have begun to campaign.
    private boolean skipsLog(Message message) {
        return message instanceof Message.VoteReply reply
                && reply.preVote()
                && !reply.rejected()
                && !isInstalling();
    }

    private void handToWriter(Ready ready, WriteTask task) {
        compaction.write(task.batch());
        Key begun = ready.snapshot() == null ? null : beginInstall(ready.snapshot());
        writes.add(ready, begun, passPromises(ready.gated(), task), task);
    }

    /// Gives the log writer the acknowledgements and votes for other stores, which it sends right after its sync. Returns those
    /// that must come back to the loop instead: the replica's messages to itself, and all of them during an installation.
    private List<Message> passPromises(List<Message> gated, WriteTask task) {
        if (isInstalling()) {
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
        catchUp.given(entries);
        loop.apply(ownTerm || work.awaited() ? work : new Applier.Work.Unhurried(work));
        givenIndex = committed.getLast().index();
        if (leadershipUntold && ownTerm) {
            leadershipUntold = false;
            tell(new Role.Leader(leadingTerm));
        }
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
            // The former leader will not answer the reads that this replica sent it.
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
        if (isInstalling()) {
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

    // The lifecycle: only the methods from here on change `state`.

    boolean isLeaving() {
        return state instanceof Leaving;
    }

    private boolean isInstalling() {
        return state instanceof Installing;
    }

    private Installing installation() {
        if (state instanceof Installing installing) {
            return installing;
        }
        throw Check.unreachable("an installation continues only after it has begun");
    }

    /// Whether the state machine is neither being replaced nor destroyed.
    boolean hasState() {
        return state instanceof Running && !membership.isNewcomer();
    }

    /// Offers the core a snapshot whose file is complete, or deletes the file if the replica cannot take it now. A sender that
    /// retries may announce the same file twice, and the second announcement must not delete what the first one installs.
    void snapshotArrived(Message.InstallSnapshot install) {
        Key key = new Key(id, install.snapshot().index(), install.snapshot().term());
        boolean isInUse =
                switch (state) {
                    case Running _ -> key.equals(offered);
                    case Installing installing -> key.equals(installing.snapshot);
                    case Leaving leaving -> leaving.step() == Step.AWAITING_INSTALL;
                };
        // A restart needs the file until the end of its installation is durable.
        if (isInUse || key.index() == log.installingIndex() || install.to() != raft.id()) {
            return;
        }
        if (state instanceof Running && offered == null && hasHandedOnCommitted()) {
            offered = key;
            raft.step(install);
        } else {
            loop.drop(key);
        }
    }

    /// The core has accepted the snapshot that was offered.
    private Key beginInstall(Snapshot snapshot) {
        Key key = Check.present(offered, "a snapshot is installed that arrived before");
        Check.that(
                key.index() == snapshot.index() && key.term() == snapshot.term(),
                "the snapshot at %d is installed as index %d",
                key.index(),
                snapshot.index());
        offered = null;
        state = new Installing(key);
        return key;
    }

    /// The state machine was replaced by a snapshot, durably.
    void installed(Key key, Mail outgoing) {
        if (state instanceof Leaving leaving) {
            destroyMachine(leaving.index());
            return;
        }
        Installing ended = installation();
        state = new Running();
        pass(ended.held, outgoing);
        appliedIndex = key.index();
        givenIndex = key.index();
        compaction.installed(key.index());
        catchUp.installed();
        membership.installed();
        raft.snapshotDurable(key.index());
        writes.installed(key);
        follow();
        if (ended.isDropWanted) {
            drop();
        }
    }

    /// Leaves on another member's notice that this node was removed as of an entry, unless the notice may be stale:
    ///
    /// 1. The node is removed, and the notice is delayed.
    /// 2. The node is added again. It joins, installs a snapshot or acknowledges later entries, and the leader counts on those.
    /// 3. The notice arrives. Leaving now would lose what the replica has acknowledged.
    void removed(long index) {
        if (!membership.isNewcomer()
                && raft.lastIndex() <= index
                && !isInstalling()
                && hasHandedOnCommitted()) {
            leave(index);
        }
    }

    /// Whether the applier has been given all committed entries. Until then the log is neither replaced nor deleted, because one of
    /// them may be a split whose new groups count on this node.
    private boolean hasHandedOnCommitted() {
        return givenIndex >= raft.commitIndex();
    }

    /// See [io.quorate.raftstore.RaftStore#drop].
    void drop() {
        if (state instanceof Installing installing) {
            installing.isDropWanted = true;
        } else {
            leave(Math.max(1, raft.commitIndex()));
        }
    }

    /// See [io.quorate.raftstore.RaftStore#dropIfUnwanted].
    void dropIfUnwanted() {
        if (state instanceof Running && joining.isUnwanted()) {
            drop();
        }
    }

    /// Leaves because the log ends before an entry that this replica has acknowledged. The leader has all of its data, and the node
    /// later joins the group as a new member.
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

    private void leave(long index) {
        Check.that(!isLeaving(), "a replica leaves once");
        close();
        logShare.release();
        catchUp.endTurn();
        follow();
        handle.lease(null);
        handle.show(currentStatus());
        if (state instanceof Installing installing && installing.hasWorker) {
            state = new Leaving(index, Step.AWAITING_INSTALL);
        } else {
            destroyMachine(index);
        }
    }

    private void destroyMachine(long index) {
        state = new Leaving(index, Step.DESTROYING_MACHINE);
        loop.apply(new Applier.Work.Destroy(this));
    }

    /// The state machine's data is gone, durably.
    void machineDestroyed() {
        if (!(state instanceof Leaving leaving)) {
            throw Check.unreachable("only a replica that leaves is destroyed");
        }
        state = new Leaving(leaving.index(), Step.MACHINE_DESTROYED);
    }

    /// Refuses the requests of this round, and writes the tombstone when that is due.
    private void continueLeaving(Leaving leaving, WriteTask task) {
        close();
        if (leaving.step() == Step.MACHINE_DESTROYED) {
            task.batch().destroy(id, leaving.index());
            task.releases().add(WriteTask.Release.ofDestruction(this));
            state = new Leaving(leaving.index(), Step.WRITING_TOMBSTONE);
        }
    }
}
