package io.quorate.tso.meta;

import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.tso.api.ClusterMeta.OldLease;
import io.quorate.tso.api.LockAuthority.Lease;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.internal.RunningTime;
import io.quorate.tso.nodes.DirectoryClaims;
import io.quorate.tso.nodes.NodeChange;
import io.quorate.tso.nodes.NodeOutcome;
import io.quorate.tso.nodes.NodeRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the oracle's group agrees on. Owned by the thread that applies entries; the same entries leave
/// the same state on every replica.
final class MetaState {
    /// The first id that PostgreSQL leaves to users.
    static final long FIRST_ID = 16_384;

    // The layouts of the encoded state. Each appends a part to the one before.
    private static final int WITH_MAP = 2;
    private static final int WITH_CLOCK_HISTORY = 3;
    private static final int WITH_CLAIMS = 4;
    private static final int WITH_COLLECTION = 5;
    static final int NEWEST_LAYOUT = WITH_COLLECTION;

    private long limitMillis;
    private long nextId = FIRST_ID;
    private long minimumVersion;

    /// End of the lease by node and schema version.
    private final SortedMap<NodeId, SortedMap<Long, Timestamp>> leases = new TreeMap<>();

    private final SortedMap<Long, Lease> lockLeases = new TreeMap<>();

    private ClusterMap map = ClusterMap.EMPTY;
    private DirectoryClaims claims = DirectoryClaims.EMPTY;

    private ClockHistory clockHistory = ClockHistory.EMPTY;
    private TimestampOracle.Marks marks = TimestampOracle.Marks.NONE;

    /// Null until the marks are first raised.
    private @Nullable RunningTime runningTime;

    /// A state without leases.
    static MetaState of(long limitMillis, long nextId, ClusterMap map, ClockHistory clockHistory) {
        MetaState state = new MetaState();
        state.limitMillis = limitMillis;
        state.nextId = nextId;
        state.map = map;
        state.clockHistory = clockHistory;
        return state;
    }

    long nextId() {
        return nextId;
    }

    ClockHistory clockHistory() {
        return clockHistory;
    }

    TimestampOracle.Marks marks() {
        return marks;
    }

    RunningTime runningTime() {
        return runningTime == null ? RunningTime.of(clockHistory) : runningTime;
    }

    /// Returns the oldest layout that holds this state. A part stays empty until its cluster version
    /// is active, so older releases can read the state until then.
    int layout() {
        if (runningTime != null) {
            return WITH_COLLECTION;
        }
        if (!claims.isEmpty()) {
            return WITH_CLAIMS;
        }
        return clockHistory.equals(ClockHistory.EMPTY) ? WITH_MAP : WITH_CLOCK_HISTORY;
    }

    DirectoryClaims claims() {
        return claims;
    }

    ClusterMap map() {
        return map;
    }

    long limitMillis() {
        return limitMillis;
    }

    MetaResult apply(MetaCommand command) {
        return switch (command) {
            case MetaCommand.RaiseLimit(long wanted) -> {
                limitMillis = Math.max(limitMillis, wanted);
                yield new MetaResult.LimitRaised(limitMillis);
            }
            case MetaCommand.RaiseLimitAt(long wanted, ClockHistory.Sample sample) -> {
                addSample(sample);
                yield apply(new MetaCommand.RaiseLimit(wanted));
            }
            case MetaCommand.AllocateIds(int count) -> {
                Check.that(count > 0, "at least one id is asked for");
                nextId += count;
                yield new MetaResult.Ids(nextId - count);
            }
            case MetaCommand.GrantLease grant -> grant(grant);
            case MetaCommand.RaiseMinimumVersion(long version, Timestamp now) -> {
                minimumVersion = Math.max(minimumVersion, version);
                dropEnded(now);
                yield new MetaResult.OldLeases(leasesBelow(version));
            }
            case MetaCommand.ReleaseLeases(NodeId node, long belowVersion) -> {
                release(node, belowVersion);
                yield new MetaResult.Released();
            }
            case MetaCommand.TransferLeases(List<NodeId> nodes, long version) -> {
                minimumVersion = Math.max(minimumVersion, version);
                nodes.forEach(node -> transfer(node, version));
                yield new MetaResult.OldLeases(leasesBelow(version));
            }
            case MetaCommand.ChangeNodes(NodeChange change) -> {
                NodeOutcome outcome = NodeRules.apply(map, change);
                if (outcome instanceof NodeOutcome.Done done) {
                    map = done.map();
                }
                yield new MetaResult.NodesChanged(outcome);
            }
            case MetaCommand.ClaimDirectory(NodeId node, DirectoryClaims.Claim claim) -> {
                claims = claims.with(node, claim);
                yield new MetaResult.Claims(claims);
            }
            case MetaCommand.RaiseMarks(TimestampOracle.Marks wanted) -> {
                runningTime = runningTime();
                marks = marks.max(wanted);
                yield new MetaResult.MarksRaised(marks);
            }
            case MetaCommand.ChangeLockLeases(List<Lease> added, List<Long> removed) -> {
                added.forEach(lease -> lockLeases.put(lease.id(), lease));
                removed.forEach(lockLeases::remove);
                yield new MetaResult.LockLeases(List.copyOf(lockLeases.values()));
            }
        };
    }

    private void addSample(ClockHistory.Sample sample) {
        ClockHistory.Period lastOutage = clockHistory.lastOutage();
        clockHistory = clockHistory.with(sample, limitMillis);
        if (runningTime != null && !clockHistory.lastOutage().equals(lastOutage)) {
            runningTime = runningTime.with(clockHistory.lastOutage());
        }
    }

    private MetaResult grant(MetaCommand.GrantLease grant) {
        if (grant.version() < minimumVersion) {
            return new MetaResult.LeaseRefused(minimumVersion);
        }
        Timestamp until =
                leases.computeIfAbsent(grant.node(), _ -> new TreeMap<>())
                        .merge(grant.version(), grant.until(), Timestamp::max);
        return new MetaResult.LeaseGranted(grant.version(), until);
    }

    private void transfer(NodeId node, long version) {
        SortedMap<Long, Timestamp> held = leases.get(node);
        while (held != null && held.firstKey() < version) {
            held.merge(version, held.pollFirstEntry().getValue(), Timestamp::max);
        }
    }

    private void release(NodeId node, long belowVersion) {
        SortedMap<Long, Timestamp> held = leases.get(node);
        if (held != null) {
            held.headMap(belowVersion).clear();
            if (held.isEmpty()) {
                leases.remove(node);
            }
        }
    }

    private void dropEnded(Timestamp now) {
        leases.values().forEach(held -> held.values().removeIf(until -> until.isBefore(now)));
        leases.values().removeIf(Map::isEmpty);
    }

    private List<OldLease> leasesBelow(long version) {
        List<OldLease> old = new ArrayList<>();
        leases.forEach((node, held) ->
                held.headMap(version).forEach((v, until) -> old.add(new OldLease(node, v, until))));
        return List.copyOf(old);
    }

    void write(ByteWriter out) {
        out.putVarLong(limitMillis);
        out.putVarLong(nextId);
        out.putVarLong(minimumVersion);
        out.putVarInt(leases.size());
        leases.forEach((node, held) -> {
            out.putVarInt(node.value());
            out.putVarInt(held.size());
            held.forEach((version, until) -> {
                out.putVarLong(version);
                out.putLong(until.value());
            });
        });
        map.write(out);
        Codecs.list(Lease.class).write(List.copyOf(lockLeases.values()), out);
        if (layout() >= WITH_CLOCK_HISTORY) {
            clockHistory.write(out);
        }
        if (layout() >= WITH_CLAIMS) {
            Codecs.of(DirectoryClaims.class).write(claims, out);
        }
        if (layout() >= WITH_COLLECTION) {
            Codecs.of(TimestampOracle.Marks.class).write(marks, out);
            Codecs.of(RunningTime.class).write(runningTime(), out);
        }
    }

    static MetaState read(ByteReader in, int layout) {
        MetaState state = new MetaState();
        state.limitMillis = in.getVarLong();
        state.nextId = in.getVarLong();
        state.minimumVersion = in.getVarLong();
        int nodes = in.getCount();
        for (int i = 0; i < nodes; i++) {
            SortedMap<Long, Timestamp> held = new TreeMap<>();
            state.leases.put(new NodeId(in.getVarInt()), held);
            int count = in.getCount();
            for (int j = 0; j < count; j++) {
                held.put(in.getVarLong(), new Timestamp(in.getLong()));
            }
        }
        if (layout >= WITH_MAP) {
            state.map = ClusterMap.read(in);
            Codecs.list(Lease.class)
                    .read(in)
                    .forEach(lease -> state.lockLeases.put(lease.id(), lease));
        }
        if (layout >= WITH_CLOCK_HISTORY) {
            state.clockHistory = ClockHistory.read(in);
        }
        if (layout >= WITH_CLAIMS) {
            state.claims = Codecs.of(DirectoryClaims.class).read(in);
        }
        if (layout >= WITH_COLLECTION) {
            state.marks = Codecs.of(TimestampOracle.Marks.class).read(in);
            state.runningTime = Codecs.of(RunningTime.class).read(in);
        }
        return state;
    }
}
