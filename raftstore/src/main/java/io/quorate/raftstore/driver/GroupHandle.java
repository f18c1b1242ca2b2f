package io.quorate.raftstore.driver;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.LeaderLease;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.ReadResult;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.internal.Unpinned;
import io.quorate.raftstore.liveness.Lease;
import io.quorate.raftstore.log.RecentSyncs;
import io.quorate.raftstore.placement.LocalGroup;
import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.wire.SnapshotOrder;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// What everybody but the loop sees of a replica. Its methods run on the caller's thread: they post to
/// the loop, or look at what the loop left here.
public final class GroupHandle implements LocalGroup {
    private static final long COMMIT_POLL_NANOS = 20_000_000;
    private static final int COMMIT_POLLS_MAX = 25;
    private static final long SNAPSHOT_NANOS_MAX = 5_000_000_000L;

    private final Replica replica;
    private final RaftLoop loop;
    private final Env env;
    private final GroupFeed changes;
    private final GroupFeed requests;
    private volatile GroupStatus status;

    /// Ahead of the status during a round of the loop.
    private volatile long applyingIndex;

    private volatile @Nullable Lease lease;
    private volatile @Nullable TransferRequest transferRequest;
    private final LongAdder reads = new LongAdder();
    private final RecentSyncs syncs = new RecentSyncs();

    GroupHandle(Replica replica, RaftLoop loop, Replica.Surroundings around, GroupStatus status) {
        this.replica = replica;
        this.loop = loop;
        this.env = around.env();
        this.changes = around.changes();
        this.requests = around.requests();
        this.status = status;
    }

    Replica replica() {
        return replica;
    }

    RecentSyncs syncs() {
        return syncs;
    }

    @Override
    public long diskWaitNanos(long index, long sinceNanos) {
        return syncs.waitNanos(index, sinceNanos);
    }

    /// The loop owns it, so only a simulation may read it from another thread.
    public Raft core() {
        return replica.core();
    }

    @Override
    public GroupId id() {
        return replica.id();
    }

    @Override
    public Promise<ProposeResult> propose(long expectedTerm, ByteSlice data) {
        Check.that(!data.isEmpty(), "an empty entry is the leader's own");
        Promise<ProposeResult> promise = new Promise<>();
        loop.post(new LoopEvent.Proposed(replica, expectedTerm, data, promise, () -> {}));
        if (loop.isStopped()) {
            promise.complete(new ProposeResult.NotLeader(null));
        }
        return promise;
    }

    @Override
    public Promise<ReadResult> readIndex() {
        return read(false);
    }

    @Override
    public Promise<ReadResult> readIndexAnywhere() {
        return read(true);
    }

    private Promise<ReadResult> read(boolean anywhere) {
        Promise<ReadResult> promise = new Promise<>();
        Trace.current().addRoundTrips(status.voters().size() > 1 ? 1 : 0);
        loop.post(new LoopEvent.ReadAsked(replica, anywhere, promise));
        if (loop.isStopped()) {
            promise.complete(new ReadResult.NotLeader(null));
        }
        return promise;
    }

    /// The clock is read after the question came up, so that it does not matter how long this thread
    /// stands still afterwards: what is read then holds everything that was committed at that moment.
    /// Followers may have been told of a commit that is not applied here yet, and the applier may be in the middle
    /// of an entry, hence the second half.
    @Override
    public boolean isReadable() {
        countRead();
        return isReadableInBackground();
    }

    @Override
    public boolean hasLease() {
        countRead();
        return holdsLease();
    }

    private void countRead() {
        reads.increment();
        requests.mark(id());
    }

    @Override
    public boolean isReadableInBackground() {
        return holdsLease()
                && replica.appliedIndex() >= Math.max(status.commitIndex(), applyingIndex);
    }

    @Override
    public @Nullable LeaderLease lease() {
        return lease;
    }

    /// A snapshot that meets the order; null if there is none soon. A follower hears of a commit within a few ticks.
    public @Nullable SnapshotSource takeSnapshot(SnapshotOrder order) {
        for (int polls = 0;
                polls < COMMIT_POLLS_MAX
                        && Math.max(applyingIndex, replica.appliedIndex()) < order.indexMin();
                polls++) {
            env.tasks().sleepNanos(COMMIT_POLL_NANOS);
        }
        Promise<Optional<SnapshotSource>> result = new Promise<>();
        loop.post(new LoopEvent.SnapshotAsked(replica, order, result));
        if (loop.isStopped() || result.await(env, SNAPSHOT_NANOS_MAX) == null) {
            result.complete(Optional.empty());
        }
        return result.await().orElse(null);
    }

    /// Whether nobody else led a moment ago.
    boolean holdsLease() {
        Lease current = lease;
        return current != null && current.holds(env.clock().bootNanos());
    }

    @Override
    public Promise<ProposeResult> changeMembers(long expectedTerm, MemberChange change) {
        Promise<ProposeResult> promise = new Promise<>();
        loop.post(new LoopEvent.MembersAsked(replica, expectedTerm, change, promise));
        if (loop.isStopped()) {
            promise.complete(new ProposeResult.NotLeader(null));
        }
        return promise;
    }

    @Override
    public void wantLeader() {
        loop.post(new LoopEvent.LeaderWanted(replica));
    }

    @Override
    public void transferLeadership(NodeId target) {
        transferRequest = new TransferRequest(target, env.clock().nanos(), keys());
        changes.mark(id());
        if (!target.equals(Unpinned.ANYWHERE)) {
            handOver(target);
        }
    }

    @Override
    public @Nullable TransferRequest lastTransferRequest() {
        return transferRequest;
    }

    @Override
    public void evict(NodeId node) {
        loop.post(new LoopEvent.EvictionAsked(replica, node));
    }

    @Override
    public long reads() {
        return reads.sum();
    }

    @Override
    public @Nullable KeySpan keys() {
        return replica.stateMachine().keys();
    }

    @Override
    public long bytes() {
        return replica.stateMachine().bytes();
    }

    @Override
    public @Nullable GroupId mergePartner() {
        return replica.stateMachine().mergePartner();
    }

    @Override
    public void handOver(NodeId target) {
        transfer(new LoopEvent.TransferAsked(replica, target));
    }

    @Override
    public void offerTo(NodeId target, String reason) {
        transfer(new LoopEvent.TransferOffered(replica, target, reason));
    }

    /// A new term loses the state machine's volatile state as a transfer does, so it is prepared in the same way.
    void reelect() {
        transfer(new LoopEvent.ReelectionAsked(replica));
    }

    private void transfer(LoopEvent event) {
        env.tasks()
                .start(
                        "hand-over",
                        () -> {
                            if (status.leading()) {
                                replica.stateMachine().beforeHandOver();
                            }
                            loop.post(event);
                        });
    }

    @Override
    public GroupStatus status() {
        return status;
    }

    /// For the loop, before the applier gets entries up to this index.
    void applying(long index) {
        applyingIndex = index;
    }

    /// For the loop, before anything of its round leaves the store.
    void show(GroupStatus newStatus) {
        if (!newStatus.equals(status)) {
            status = newStatus;
            changes.mark(id());
        }
    }

    /// For the loop, likewise: whoever votes for somebody else has ended its own lease before.
    void lease(@Nullable Lease newLease) {
        lease = newLease;
        changes.mark(id());
    }
}
