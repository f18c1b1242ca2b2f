package io.quorate.tso;

import io.quorate.common.broadcast.SharedRounds;
import io.quorate.common.check.Check;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.ReadResult;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.clock.PeerClocks;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.meta.MetaCommand;
import io.quorate.tso.meta.MetaResult;
import io.quorate.tso.nodes.DirectoryClaims;
import io.quorate.tso.nodes.NodeChange;
import io.quorate.tso.nodes.NodeOutcome;
import io.quorate.tso.oracle.AgedTimestamp;
import io.quorate.tso.oracle.LeaderTerm;
import io.quorate.tso.oracle.LeaseGrace;
import io.quorate.tso.oracle.ReservedIds;
import io.quorate.tso.oracle.TimestampAllocator.Allocation;
import io.quorate.tso.rpc.TsoReply;
import io.quorate.tso.rpc.TsoRequest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Answers requests to the oracle where this node leads its group.
///
/// Before every batch of timestamps this node makes sure that it still leads: by its lease, or else by a
/// majority's confirmation, one for all requests that came before it began. That makes an answer *fresh*: greater than all handed
/// out before the request. That it is *unique* rests on the replicated limit alone.
final class OracleLeader {

    private static final long NANOS_PER_MILLI = 1_000_000;

    /// How long one request may take here before the client is told to ask again.
    private static final long PATIENCE_NANOS = 1_000 * NANOS_PER_MILLI;

    /// A node renews a lease on its schema version well within this time, and a schema change waits
    /// for at most this long for a node that vanished.
    private static final long LEASE_MILLIS = 4_000;

    /// So many ids are logged ahead; a new leader skips those that are left.
    private static final int SPARE_IDS = 64;

    private static final int CALLERS_MAX = 100_000;

    private final Env env;
    private final OracleReplica replica;
    private final NodeDirectory directory;
    private final WallTimeWait wallTime;
    private final SharedRounds<Boolean> confirmations;
    private final LongAdder timestampsCounter;
    private final AgedTimestamp graceEnd = new AgedTimestamp(LeaseGrace.NANOS);
    private final ReservedIds reservedIds = new ReservedIds();
    private final LimitRaiser limit;
    private final AtomicBoolean isRaisingVersion = new AtomicBoolean();

    OracleLeader(Env env, OracleReplica replica, NodeDirectory directory, PeerClocks clocks) {
        this.directory = directory;
        this.env = env;
        this.replica = replica;
        this.limit = new LimitRaiser(env, replica);
        this.wallTime = new WallTimeWait(env, replica.term(), clocks);
        this.confirmations = new SharedRounds<>(env, CALLERS_MAX, _ -> confirmNow());
        this.timestampsCounter = env.metrics().counter("quorate_tso_timestamps_total");
        env.metrics()
                .gauge(
                        "quorate_tso_oracle_offset_millis",
                        () -> Objects.requireNonNullElse(offsetMillis(), 0L));
    }

    /// By how much the oracle's time is ahead of the wall time; null unless this node leads.
    @Nullable Long offsetMillis() {
        ClockHistory.Sample sample = replica.term().sample();
        return sample == null ? null : sample.offsetMillis();
    }

    TsoReply handle(TsoRequest request) {
        return switch (request) {
            case TsoRequest.GetTimestamps(int count) -> timestamps(count);
            case TsoRequest.AllocateIds(int count) -> ids(count);
            case TsoRequest.RenewSchemaLease(NodeId node, long version) -> {
                TsoReply now = timestamps(1);
                if (now instanceof TsoReply.Timestamps(Timestamp first, _, _)) {
                    aged(first);
                }
                yield now instanceof TsoReply.Timestamps(Timestamp first, _, _)
                        ? agree(
                                new MetaCommand.GrantLease(
                                        node,
                                        version,
                                        Timestamp.of(
                                                first.millis()
                                                        + Slack.stretchMillis(env, LEASE_MILLIS),
                                                0)))
                        : now;
            }
            case TsoRequest.RaiseMinimumSchemaVersion(long version) -> {
                TsoReply now = timestamps(1);
                yield now instanceof TsoReply.Timestamps(Timestamp first, _, _)
                        ? agree(new MetaCommand.RaiseMinimumVersion(version, aged(first)))
                        : now;
            }
            case TsoRequest.ReleaseSchemaLeases(NodeId node, long belowVersion) ->
                    agree(new MetaCommand.ReleaseLeases(node, belowVersion));
            case TsoRequest.TransferSchemaLeases(List<NodeId> nodes, long version) ->
                    agree(new MetaCommand.TransferLeases(nodes, version));
            case TsoRequest.ChangeNodes(NodeChange change) -> changeNodes(change);
            case TsoRequest.ClaimDirectory(NodeId node, DirectoryClaims.Claim claim) ->
                    agree(new MetaCommand.ClaimDirectory(node, claim));
            case TsoRequest.ReadMap() ->
                    surelyLeads() ? new TsoReply.CurrentMap(directory.map()) : notLeader();
            case TsoRequest.ReadClockHistory() -> clockHistory();
            case TsoRequest.ReadRunningTime() ->
                    surelyLeads() ? new TsoReply.Running(replica.runningTime()) : notLeader();
            case TsoRequest.RaiseMarks(TimestampOracle.Marks marks) ->
                    agree(new MetaCommand.RaiseMarks(marks));
            case TsoRequest.AdvancePast(long millis) -> advancePast(millis);
        };
    }

    private TsoReply changeNodes(NodeChange change) {
        long term = replica.term().term();
        if (term != LeaderTerm.NOT_LEADING
                && change instanceof NodeChange.Register(NodeRecord node, _)
                && !leaveRetiredVersion(term, node.versions().oldest())) {
            return new TsoReply.TryAgain("the cluster version is being raised");
        }
        return agree(term, new MetaCommand.ChangeNodes(change));
    }

    /// Raises a retired version to the oldest that a registering node supports. False if the node is to ask again.
    ///
    /// It registers each member as supporting that version, so the log needs no entry that release 0.7.0 could not replay. Such a
    /// record must not overwrite the member's own. All registrations therefore pass here one at a time, and are proposed only
    /// afterwards.
    private boolean leaveRetiredVersion(long term, int target) {
        if (!isRaisingVersion.compareAndSet(false, true)) {
            return false;
        }
        try {
            ClusterMap map = replica.map();
            if (!map.isRetired()) {
                return true;
            }
            for (NodeRecord node : map.nodes().values()) {
                if (node.isMember() && node.versions().newest() < target) {
                    NodeChange raise =
                            new NodeChange.Register(
                                    node.withNewestVersion(target), ClusterMap.EMPTY);
                    if (applyIn(term, new MetaCommand.ChangeNodes(raise)) == null) {
                        return false;
                    }
                }
            }
            return true;
        } finally {
            isRaisingVersion.set(false);
        }
    }

    /// As with timestamps, only a sure leader answers from memory, so an id is greater than all that were given out before.
    private TsoReply ids(int count) {
        long term = replica.term().term();
        if (!surelyLeads()) {
            return notLeader();
        }
        Long first = reservedIds.take(term, count);
        if (first != null) {
            return new TsoReply.Ids(first);
        }
        int logged = (int) Math.min((long) count + SPARE_IDS, Integer.MAX_VALUE);
        TsoReply reply = agree(term, new MetaCommand.AllocateIds(logged));
        return reply instanceof TsoReply.Ids(long block)
                ? new TsoReply.Ids(reservedIds.addAndTake(term, block, logged, count))
                : reply;
    }

    /// The history is sampled once a second, so a skew that has just begun is added here.
    private TsoReply clockHistory() {
        TsoReply now = timestamps(1);
        if (!(now instanceof TsoReply.Timestamps)) {
            return now;
        }
        ClockHistory history = replica.clockHistory();
        ClockHistory.Sample sample = replica.term().sample();
        return sample == null
                ? notLeader()
                : new TsoReply.History(history.with(sample, sample.oracleMillis()));
    }

    /// The timestamp in the answer proves that a limit beyond the time is replicated.
    private TsoReply advancePast(long millis) {
        replica.term().skipTo(millis + 1);
        TsoReply reply = timestamps(1);
        return reply instanceof TsoReply.Timestamps(Timestamp first, _, _)
                        && first.millis() <= millis
                ? new TsoReply.TryAgain("leadership was lost")
                : reply;
    }

    /// Leases that ended before the result are past their grace.
    private Timestamp aged(Timestamp fresh) {
        return graceEnd.after(fresh, env.clock().nanos());
    }

    private TsoReply timestamps(int count) {
        if (!surelyLeads()) {
            return notLeader();
        }
        if (!wallTime.await()) {
            return new TsoReply.TryAgain("the other nodes' clocks are not known yet");
        }
        long deadline = env.clock().nanos() + Slack.stretch(env, PATIENCE_NANOS);
        while (true) {
            switch (replica.term().allocate(count, limit.slackMillis())) {
                case Allocation.NotLeading() -> {
                    return notLeader();
                }
                case Allocation.Granted(long granted, Timestamp first, long wantedLimitMillis) -> {
                    if (wantedLimitMillis > 0) {
                        limit.raise(granted, wantedLimitMillis);
                    }
                    timestampsCounter.add(count);
                    return new TsoReply.Timestamps(first, count, replica.safePoint());
                }
                case Allocation.NeedsLimit(long needing, long wantedLimitMillis) -> {
                    Boolean raised =
                            limit.raise(needing, wantedLimitMillis)
                                    .await(env, deadline - env.clock().nanos());
                    if (raised == null || !raised) {
                        return new TsoReply.TryAgain("the timestamp limit could not be raised");
                    }
                }
            }
        }
    }

    private boolean surelyLeads() {
        return replica.term().term() != LeaderTerm.NOT_LEADING
                && (replica.group().isReadable() || isConfirmed());
    }

    private boolean isConfirmed() {
        SharedRounds.Share<Boolean> share = confirmations.join();
        return share != null && share.result();
    }

    private boolean confirmNow() {
        ReadResult confirmed =
                replica.group().readIndex().await(env, Slack.stretch(env, PATIENCE_NANOS));
        return confirmed instanceof ReadResult.Ready;
    }

    /// Replicates a command and gives its result.
    private TsoReply agree(MetaCommand command) {
        return agree(replica.term().term(), command);
    }

    private TsoReply agree(long leading, MetaCommand command) {
        if (leading == LeaderTerm.NOT_LEADING) {
            return notLeader();
        }
        ProposeResult proposed =
                replica.group()
                        .propose(leading, Codecs.encode(MetaCommand.CODEC, command))
                        .await(env, Slack.stretch(env, PATIENCE_NANOS));
        return switch (proposed) {
            case null -> new TsoReply.TryAgain("no majority answered in time");
            case ProposeResult.NotLeader(NodeId leader) -> new TsoReply.NotLeader(leader);
            case ProposeResult.Busy() -> new TsoReply.TryAgain("too much is in flight");
            case ProposeResult.DiskFull() -> new TsoReply.TryAgain("the leader's disk is full");
            case ProposeResult.Undetermined() -> new TsoReply.TryAgain("leadership was lost");
            case ProposeResult.Applied(_, _, Object result) -> replyOf((MetaResult) result);
        };
    }

    /// Replicates a command in one term only. Null unless it is known to be applied.
    @Nullable MetaResult applyIn(long term, MetaCommand command) {
        ProposeResult proposed =
                replica.group()
                        .propose(term, Codecs.encode(MetaCommand.CODEC, command))
                        .await(env, Slack.stretch(env, PATIENCE_NANOS));
        return proposed instanceof ProposeResult.Applied(_, _, MetaResult result) ? result : null;
    }

    private static TsoReply replyOf(MetaResult result) {
        return switch (result) {
            case MetaResult.Ids(long first) -> new TsoReply.Ids(first);
            case MetaResult.LeaseGranted(long version, Timestamp until) ->
                    new TsoReply.LeaseGranted(version, until);
            case MetaResult.LeaseRefused(long minimum) -> new TsoReply.LeaseRefused(minimum);
            case MetaResult.OldLeases old -> new TsoReply.OldLeases(old.leases());
            case MetaResult.Claims(DirectoryClaims claims) -> new TsoReply.Claims(claims);
            case MetaResult.MarksRaised(TimestampOracle.Marks marks) ->
                    new TsoReply.MarksRaised(marks);
            case MetaResult.Released() -> new TsoReply.Released();
            case MetaResult.NodesChanged(NodeOutcome outcome) -> new TsoReply.NodesChanged(outcome);
            case MetaResult.LimitRaised _ -> throw Check.unreachable("no node asks for the limit");
            case MetaResult.LockLeases _ -> throw Check.unreachable("lock leases are local");
            case MetaResult.Nothing() -> throw Check.unreachable("a command is never empty");
        };
    }

    private TsoReply notLeader() {
        @Nullable NodeId leader = replica.leader();
        return leader != null && leader.equals(env.node())
                ? new TsoReply.TryAgain("the leader is not ready yet")
                : new TsoReply.NotLeader(leader);
    }
}
