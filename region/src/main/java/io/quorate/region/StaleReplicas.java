package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.region.replica.state.MergedReplicas;
import io.quorate.region.route.RegionServices;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds what a store holds in vain and no leader will tell it to remove: replicas of regions that were merged away
/// while it was absent, empty replicas that nobody fills, and logs without a replica. For one thread.
final class StaleReplicas {
    static final long ROUND_NANOS = 1_000_000_000L;

    private static final Logger log = LoggerFactory.getLogger(StaleReplicas.class);
    private static final long CALL_NANOS = 1_000_000_000L;

    /// A replica is looked up when its closed timestamp has not moved for so many rounds. That it knows a leader says
    /// nothing: an idle group sends no heartbeats.
    private static final int SILENT_ROUNDS = 3;

    private static final int LOOKUPS_PER_ROUND = 64;

    /// Logs without a replica are kept so long after the last replay, which may have made their regions again.
    private static final int UNOPENED_ROUNDS = 60;

    private final Env env;
    private final RaftStore groups;
    private final Map<RegionId, RegionReplica> replicas;
    private final MergedReplicas merged;
    private final Supplier<@Nullable NodeId> directoryHost;
    private final ReplicaOpener opener;
    private final Map<RegionId, Progress> progress = new HashMap<>();
    private long rounds;
    private int roundsSinceReplay;

    private record Progress(Timestamp closed, long sinceRound) {}

    private record Suspect(RegionDescriptor region, Progress progress) {}

    /// @param replicas a live view of those that are not quiet: the others have a leader
    StaleReplicas(
            ReplicaContext context,
            ReplicaOpener opener,
            Map<RegionId, RegionReplica> replicas,
            Supplier<@Nullable NodeId> directoryHost) {
        env = context.env();
        groups = context.groups();
        this.replicas = replicas;
        merged = context.data().merged();
        this.directoryHost = directoryHost;
        this.opener = opener;
    }

    void round() {
        rounds++;
        if (roundsSinceReplay < UNOPENED_ROUNDS) {
            roundsSinceReplay = groups.isReplaying() ? 0 : roundsSinceReplay + 1;
            if (roundsSinceReplay == UNOPENED_ROUNDS) {
                opener.discardUnopened();
            }
        }
        progress.keySet().retainAll(replicas.keySet());
        List<Suspect> suspects = new ArrayList<>();
        replicas.forEach((id, replica) -> {
            RegionDescriptor region = replica.descriptor();
            Timestamp closed = replica.closed().get();
            Progress last = progress.get(id);
            if (region.range().isEmpty()) {
                groups.dropIfUnwanted(id.group());
            } else if (last == null || !last.closed().equals(closed)) {
                progress.put(id, new Progress(closed, rounds));
            } else if (rounds - last.sinceRound() >= SILENT_ROUNDS) {
                suspects.add(new Suspect(region, last));
            }
        });
        suspects.sort(Comparator.comparingLong(suspect -> suspect.progress().sinceRound()));
        for (Suspect suspect : suspects.subList(0, Math.min(suspects.size(), LOOKUPS_PER_ROUND))) {
            progress.put(suspect.region().id(), new Progress(suspect.progress().closed(), rounds));
            if (!lookUp(suspect.region())) {
                return;
            }
        }
    }

    /// False if the directory does not answer.
    private boolean lookUp(RegionDescriptor region) {
        NodeId host = directoryHost.get();
        ByteSlice start = region.range().start();
        KeyRange asked = new KeyRange(start, start.successor());
        if (host == null
                || !(env.network().call(host, RegionServices.LOOKUP, asked, CALL_NANOS)
                        instanceof
                        CallResult.Answered<List<RegionLocation>>(List<RegionLocation> owners))) {
            return false;
        }
        for (RegionLocation owner : owners) {
            if (!owner.region().id().equals(region.id())
                    && merged.removeIfSuperseded(region.id(), owner.region())) {
                log.info(
                        "stale replica removed region={} now={}", region.id(), owner.region().id());
            }
        }
        return true;
    }
}
