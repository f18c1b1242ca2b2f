package io.quorate.region.closed;

import io.quorate.common.env.Env;
import io.quorate.raftstore.RaftStore;
import io.quorate.region.api.KeyRange;
import io.quorate.region.replica.RegionReplica;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a store's [ClosedRanges] on its disk. For one thread.
public final class ClosedRecorder {
    /// Half of the closer's, so that the file is at most that much behind it.
    public static final long ROUND_NANOS = TimestampCloser.ROUND_NANOS / 2;

    private static final Logger log = LoggerFactory.getLogger(ClosedRecorder.class);
    private static final int CLUSTER_VERSION = 3;
    private static final long LOG_NANOS = 5_000_000_000L;

    private final Env env;
    private final RaftStore groups;
    private final Collection<RegionReplica> replicas;

    /// Null until the file was read.
    private @Nullable ClosedRanges recorded;

    private boolean isFailing;

    private record Closed(KeyRange range, Timestamp timestamp) {}

    /// @param replicas a live view
    public ClosedRecorder(Env env, RaftStore groups, Collection<RegionReplica> replicas) {
        this.env = env;
        this.groups = groups;
        this.replicas = replicas;
    }

    /// A closed timestamp counts once its entries are applied, which may be before the log has them. So the timestamps are
    /// taken first, then the log is synced, and the file comes last.
    public void round() {
        if (env.clusterVersion() < CLUSTER_VERSION) {
            return;
        }
        try {
            ClosedRanges before = recorded == null ? ClosedRanges.read(env.disk()) : recorded;
            recorded = before;
            ClosedRanges now = current(before);
            if (!now.equals(before) && groups.recordCommits(LOG_NANOS)) {
                now.write(env.disk());
                recorded = now;
                isFailing = false;
            }
        } catch (IOException e) {
            if (!isFailing) {
                log.warn("closed timestamps are not saved why=\"{}\"", e.toString());
            }
            isFailing = true;
        }
    }

    /// A replica has no closed timestamp after a restart, until its leader gives it one: what was recorded still holds.
    private ClosedRanges current(ClosedRanges before) {
        List<Closed> all = new ArrayList<>();
        for (RegionReplica replica : replicas) {
            KeyRange range = replica.descriptor().range();
            Timestamp closed = replica.closed().get();
            range = range.intersect(replica.descriptor().range());
            if (!range.isEmpty()) {
                all.add(new Closed(range, Timestamp.max(closed, before.lowestIn(range))));
            }
        }
        all.sort(Comparator.comparing(each -> each.range().start()));
        ClosedRanges.Builder ranges = new ClosedRanges.Builder();
        all.forEach(each -> ranges.add(each.range(), each.timestamp()));
        return ranges.build();
    }
}
