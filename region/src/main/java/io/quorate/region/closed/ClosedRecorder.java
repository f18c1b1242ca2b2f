package io.quorate.region.closed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;
import io.quorate.raftstore.RaftStore;
import io.quorate.region.api.KeyRange;
import io.quorate.region.replica.RegionReplica;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the rounds of a [TimestampCloser] that followed a change. While all replicas are quiet the saved timestamp is
/// after all their versions, so a later one would recover nothing more.
public final class ClosedRecorder {
    /// The time between looks for a round to save.
    public static final long ROUND_NANOS = TimestampCloser.ROUND_NANOS / 4;

    private static final Logger log = LoggerFactory.getLogger(ClosedRecorder.class);
    private static final long LOG_NANOS = 5_000_000_000L;

    /// Followers get this long to apply the entries that a round waits for.
    private static final long APPLY_NANOS = 100_000_000L;

    /// A store that lacks some keys does not see their commits, and its timestamp would hold back a recovery from several
    /// stores. So it saves at least this often.
    private static final long PARTIAL_STORE_NANOS = 5_000_000_000L;

    private final Env env;
    private final RaftStore groups;
    private final AtomicReference<@Nullable Round> unsaved = new AtomicReference<>();
    private volatile boolean lacksKeys;
    private volatile long offeredNanos;

    /// Null until the files were read. Owned by the thread that calls [#round], as `isFailing`.
    private @Nullable ClosedRanges recorded;

    private boolean isFailing;

    /// @param quiet closed at the timestamp
    /// @param awake each has its own
    record Round(Timestamp timestamp, List<KeyRange> quiet, List<RegionReplica> awake) {}

    private record Closed(KeyRange range, Timestamp timestamp) {}

    public ClosedRecorder(Env env, RaftStore groups) {
        this.env = env;
        this.groups = groups;
    }

    /// Whether a round is to be saved although no replica has changed.
    boolean isDue() {
        return lacksKeys && env.clock().nanos() - offeredNanos >= PARTIAL_STORE_NANOS;
    }

    void offer(Round round) {
        offeredNanos = env.clock().nanos();
        unsaved.set(round);
    }

    /// A closed timestamp counts once its entries are applied, which may be before the log has them. So the timestamps are
    /// taken first, then the log is synced, and the file comes last.
    public void round() {
        Round round = unsaved.get();
        if (round == null || env.clock().nanos() - offeredNanos < APPLY_NANOS) {
            return;
        }
        try {
            ClosedRanges before = recorded == null ? ClosedRanges.read(env.disk()) : recorded;
            recorded = before;
            ClosedRanges now = after(before, partsOf(round));
            if (!now.byStart().equals(before.byStart())) {
                if (!groups.recordCommits(Slack.stretch(env, LOG_NANOS))) {
                    return;
                }
                now.write(env.disk());
                recorded = now;
            }
            isFailing = false;
            unsaved.compareAndSet(round, null);
        } catch (IOException e) {
            if (!isFailing) {
                log.warn("closed timestamps are not saved why=\"{}\"", e.toString());
            }
            isFailing = true;
        }
    }

    private static List<Closed> partsOf(Round round) {
        List<Closed> parts = new ArrayList<>();
        round.quiet().forEach(range -> parts.add(new Closed(range, round.timestamp())));
        for (RegionReplica replica : round.awake()) {
            KeyRange range = replica.descriptor().range();
            Timestamp closed = replica.closed().get();
            parts.add(new Closed(range.intersect(replica.descriptor().range()), closed));
        }
        parts.sort(Comparator.comparing(each -> each.range().start()));
        return parts;
    }

    /// What was recorded still holds: for a replica that has no closed timestamp after a restart, and for the keys of one
    /// that a split has yet to open.
    private ClosedRanges after(ClosedRanges before, List<Closed> parts) {
        ClosedRanges.Builder ranges = new ClosedRanges.Builder(before);
        boolean hasGap = false;
        ByteSlice next = ByteSlice.EMPTY;
        for (Closed part : parts) {
            if (next == null) {
                break;
            }
            KeyRange range = part.range().intersect(new KeyRange(next, null));
            if (!range.isEmpty()) {
                if (!range.start().equals(next)) {
                    hasGap = true;
                    ranges.add(new KeyRange(next, range.start()), Timestamp.ZERO);
                }
                ranges.add(range, part.timestamp());
                next = range.end();
            }
        }
        if (next != null) {
            ranges.add(new KeyRange(next, null), Timestamp.ZERO);
        }
        lacksKeys = hasGap || next != null;
        return ranges.build();
    }
}
