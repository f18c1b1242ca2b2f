package io.quorate.tso;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import io.quorate.tso.api.LockAuthority;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.clock.PeerClocks;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.internal.ClockOffsets;
import io.quorate.tso.internal.RunningTime;
import io.quorate.tso.rpc.TsoReply;
import io.quorate.tso.rpc.TsoRequest;
import java.util.List;
import java.util.Map;

/// The cluster's metadata as one node sees it.
final class MetaClient implements ClusterMeta {
    private final NodeId node;
    private final NodeDirectory directory;
    private final ClusterNodes membership;
    private final OracleChannel channel;
    private final LockAuthority lockAuthority;
    private final PeerClocks clocks;

    MetaClient(
            Env env,
            NodeDirectory directory,
            ClusterNodes membership,
            OracleChannel channel,
            LockAuthority lockAuthority,
            PeerClocks clocks) {
        this.clocks = clocks;
        this.node = env.node();
        this.directory = directory;
        this.membership = membership;
        this.channel = channel;
        this.lockAuthority = lockAuthority;
    }

    @Override
    public long allocateIds(int count) {
        Check.that(count > 0, "at least one id is asked for");
        TsoReply reply = channel.ask(new TsoRequest.AllocateIds(count));
        if (reply instanceof TsoReply.Ids(long first)) {
            return first;
        }
        throw unexpected(reply);
    }

    @Override
    public SchemaLease renewSchemaLease(long version) {
        TsoReply reply = channel.ask(new TsoRequest.RenewSchemaLease(node, version));
        if (reply instanceof TsoReply.LeaseGranted(long granted, Timestamp until)) {
            return new SchemaLease.Granted(granted, until);
        }
        if (reply instanceof TsoReply.LeaseRefused(long minimum)) {
            return new SchemaLease.Refused(minimum);
        }
        throw unexpected(reply);
    }

    @Override
    public List<OldLease> raiseMinimumSchemaVersion(long version) {
        TsoReply reply = channel.ask(new TsoRequest.RaiseMinimumSchemaVersion(version));
        if (reply instanceof TsoReply.OldLeases(List<OldLease> leases)) {
            return leases;
        }
        throw unexpected(reply);
    }

    @Override
    public void releaseSchemaLeasesBelow(long version) {
        TsoReply reply = channel.ask(new TsoRequest.ReleaseSchemaLeases(node, version));
        if (!(reply instanceof TsoReply.Released)) {
            throw unexpected(reply);
        }
    }

    @Override
    public boolean transferSchemaLeases(long version) {
        return transferSchemaLeases(List.of(node), version);
    }

    @Override
    public boolean transferSchemaLeases(List<NodeId> nodes, long version) {
        TsoReply reply = channel.ask(new TsoRequest.TransferSchemaLeases(nodes, version));
        if (reply instanceof TsoReply.OldLeases(List<OldLease> leases)) {
            return leases.isEmpty();
        }
        throw unexpected(reply);
    }

    @Override
    public List<NodeId> nodes() {
        return directory.members();
    }

    @Override
    public ClusterNodes membership() {
        return membership;
    }

    @Override
    public LockAuthority lockAuthority() {
        return lockAuthority;
    }

    @Override
    public Map<NodeId, ClockOffsets> clockOffsets() {
        return clocks.offsets();
    }

    @Override
    public ClockHistory clockHistory() {
        TsoReply reply = channel.ask(new TsoRequest.ReadClockHistory());
        if (reply instanceof TsoReply.History(ClockHistory history)) {
            return history;
        }
        throw unexpected(reply);
    }

    @Override
    public RunningTime runningTime() {
        TsoReply reply = channel.ask(new TsoRequest.ReadRunningTime());
        if (reply instanceof TsoReply.Running(RunningTime time)) {
            return time;
        }
        throw unexpected(reply);
    }

    @Override
    public void advancePast(Timestamp time) {
        TsoReply reply = channel.ask(new TsoRequest.AdvancePast(time.millis()));
        if (!(reply instanceof TsoReply.Timestamps)) {
            throw unexpected(reply);
        }
    }

    private static Error unexpected(TsoReply reply) {
        return Check.unreachable("the oracle's leader answered another question: " + reply);
    }
}
