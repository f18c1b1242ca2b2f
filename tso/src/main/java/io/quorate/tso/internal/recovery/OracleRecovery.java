package io.quorate.tso.internal.recovery;

import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Env;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.internal.recovery.StoredLog;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.meta.MetaSummary;
import io.quorate.tso.oracle.TimestampAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects what the surviving nodes know of the oracle, and writes a state that lies beyond what the lost ones may have
/// handed out.
public final class OracleRecovery {
    private static final Logger log = LoggerFactory.getLogger(OracleRecovery.class);

    /// The lost nodes may have allocated ids of which no survivor has heard.
    private static final long SKIPPED_IDS = 1_000_000;

    /// The oids from here on are those of array types.
    private static final long IDS_END = 1L << 29;

    private final List<MetaSummary> replicas = new ArrayList<>();

    /// A damaged state file counts as a lost replica.
    public void add(Env survivor, StoredLog entries) throws IOException {
        try {
            MetaSummary summary =
                    MetaSummary.replay(
                            survivor.disk(),
                            (index, term) -> entries.after(GroupId.ORACLE, index, term, true));
            if (summary != null) {
                replicas.add(summary);
            }
        } catch (CorruptBytes damaged) {
            log.warn(
                    "the oracle's state is damaged and not used node={} why=\"{}\"",
                    survivor.node(),
                    damaged.getMessage());
        }
    }

    public List<ClusterMap> maps() {
        return replicas.stream().map(MetaSummary::map).toList();
    }

    /// The first id that nothing has. Without a replica of the oracle, half of the remaining ids are skipped.
    ///
    /// @param highestSeen the highest id that is known to be in use
    public long firstFreeId(long highestSeen) {
        long known =
                replicas.stream().mapToLong(MetaSummary::nextId).reduce(highestSeen, Math::max);
        long half = Math.max(1, (IDS_END - known) / 2);
        return known + (replicas.isEmpty() ? half : Math.min(half, SKIPPED_IDS));
    }

    /// Writes the state of the new cluster's only node. Its timestamps begin after every limit that a survivor knows, after
    /// the data, and after the wall time, which the lost oracle followed.
    ///
    /// @param newest the newest timestamp in the survivors' data
    public void write(Env node, ClusterMap map, long nextId, Timestamp newest) throws IOException {
        MetaSummary last =
                replicas.stream()
                        .max(Comparator.comparingLong(MetaSummary::limitMillis))
                        .orElse(null);
        long knownMillis = Math.max(newest.millis(), last == null ? 0 : last.limitMillis());
        long nowMillis = node.clock().wallMillis();
        ClockHistory history = last == null ? ClockHistory.EMPTY : last.clockHistory();
        if (nowMillis > knownMillis) {
            // Notes the outage, so that garbage collection keeps the versions from before it.
            history =
                    history.with(new ClockHistory.Sample(nowMillis, nowMillis, false), knownMillis);
        }
        long limitMillis = Math.max(knownMillis, nowMillis) + TimestampAllocator.WINDOW_MILLIS;
        new MetaSummary(limitMillis, nextId, map, history).save(node.disk(), node.node());
    }
}
