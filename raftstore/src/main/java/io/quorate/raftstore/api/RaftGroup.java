package io.quorate.raftstore.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import org.jspecify.annotations.Nullable;

/// One replica of a group on this store. All methods may be called from any thread and return at
/// once; promises are completed by the store's loops.
public interface RaftGroup {
    GroupId id();

    /// Proposes an entry if this replica leads in exactly `expectedTerm`: what the caller read of
    /// the state while leading in that term is then still true when the entry is applied, save for
    /// entries proposed in between. The data is not empty: an empty entry is the leader's own.
    Promise<ProposeResult> propose(long expectedTerm, ByteSlice data);

    /// Completes once it is safe to read from the state applied here: a majority confirmed the
    /// leader after this call, and everything committed by then is applied.
    Promise<ReadResult> readIndex();

    /// As [#readIndex()], on any replica: one that follows asks its leader what has to be applied first.
    /// The answer speaks of the log alone, not of what a leader may keep besides it. Never completed if no
    /// leader answers: wait with a time-out.
    Promise<ReadResult> readIndexAnywhere();

    /// Whether the state applied here may be read at once, as after [#readIndex()], because this replica
    /// has a lease: nobody else led when this was asked, and all that was committed by then is applied
    /// here. Where it is false, ask [#readIndex()].
    boolean isReadable();

    /// As [#isReadable], for background work, which does not count as load on the group.
    boolean isReadableInBackground();

    /// Whether nobody else led when this was asked. Unlike after [#isReadable], committed entries may
    /// not be applied yet, so the caller has to know what they do.
    boolean hasLease();

    /// The lease of this replica, which may have lapsed; null if it has none.
    @Nullable LeaderLease lease();

    /// How much of the time since `sinceNanos` an entry that has just been applied waited for this store's disk; 0 if that is unknown.
    long diskWaitNanos(long index, long sinceNanos);

    /// Proposes another membership, if this replica leads in exactly `expectedTerm`. Completes when the
    /// change took effect here; one of several members then still passes through a time in which the
    /// old and the new voters must agree, seen in [#status()]. Refused as
    /// [ProposeResult.Busy] while another change is under way.
    Promise<ProposeResult> changeMembers(long expectedTerm, MemberChange change);

    /// Notes that a request waits for this group. If it has no leader, it is elected ahead of the
    /// groups for which nobody waits.
    void wantLeader();

    /// Asks the leader to hand over to `target`. A wish, seen in [#status()] when it came true.
    /// Placement leaves the leader there for ten minutes, and gives `target` a replica if it has none. Asked of `target`
    /// itself, it holds until the next request.
    void transferLeadership(NodeId target);

    GroupStatus status();
}
