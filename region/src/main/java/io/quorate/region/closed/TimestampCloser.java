package io.quorate.region.closed;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Parallel;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.api.GroupId;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.region.codec.CloseRequest;
import io.quorate.region.codec.CloseRequest.Answer;
import io.quorate.region.codec.CloseRequest.Cursor;
import io.quorate.region.codec.CloseRequest.Reply;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.route.RegionServices;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a timestamp at which all replicas of a store can be read without another node.
///
/// Each round draws a timestamp and closes it in one call per leading store, all in parallel; nothing is written to a log. The
/// timestamp is offered a round later, when the transactions that held locks then have usually ended.
public final class TimestampCloser {
    public static final long ROUND_NANOS = 1_000_000_000L;

    static final long CALL_NANOS = 1_000_000_000L;

    private static final Logger log = LoggerFactory.getLogger(TimestampCloser.class);
    private static final int REGIONS_PER_CALL = 4_096;

    private final Env env;
    private final TimestampOracle oracle;
    private final Map<RegionId, RegionReplica> replicas;
    private final GroupFeed.Reader changes;
    private final ClosedRecorder recorder;
    private final QuietKeys quietKeys = new QuietKeys();

    /// Whether a replica was closed by a read index, as one is after each change, since the recorder's last round.
    private volatile boolean hasNews;

    /// The replicas that are not quiet.
    private final Map<RegionId, RegionReplica> awake = new ConcurrentSkipListMap<>();

    /// Owned by the thread that calls [#round], as `previous`.
    private final Map<NodeId, Leader> leaders = new TreeMap<>();

    private @Nullable Drawn previous;
    private boolean isPreviousRecorded;

    private volatile @Nullable Drawn offered;

    /// @param askedNanos before it was drawn, by the clock that goes on while the machine is suspended
    private record Drawn(Timestamp timestamp, long askedNanos) {}

    /// A store that leads replicas of this one. Supplies the closed timestamp of those that it called quiet.
    private static final class Leader implements Supplier<Timestamp> {
        private final Map<RegionId, RegionReplica> quiet = new HashMap<>();

        /// To be asked for in this round.
        private final ArrayDeque<RegionReplica> unasked = new ArrayDeque<>();

        private Cursor cursor = Cursor.NONE;
        private volatile Timestamp closed = Timestamp.ZERO;

        @Override
        public Timestamp get() {
            return closed;
        }
    }

    /// @param replicas a live view
    public TimestampCloser(
            Env env,
            TimestampOracle oracle,
            GroupFeed.Reader changes,
            Map<RegionId, RegionReplica> replicas,
            ClosedRecorder recorder) {
        this.recorder = recorder;
        this.env = env;
        this.oracle = oracle;
        this.changes = changes;
        env.metrics().gauge("quorate_region_awake_replicas_count", awake::size);
        this.replicas = replicas;
        env.metrics()
                .gauge(
                        "quorate_region_stale_lag_millis",
                        () -> {
                            StaleSnapshot snapshot = snapshot();
                            return snapshot == null ? -1 : snapshot.lagNanos() / 1_000_000;
                        });
    }

    public @Nullable StaleSnapshot snapshot() {
        Drawn drawn = offered;
        return drawn == null
                ? null
                : new StaleSnapshot(
                        drawn.timestamp(), env.clock().bootNanos() - drawn.askedNanos());
    }

    /// A live view of the replicas that are not quiet, as of the last round.
    public Map<RegionId, RegionReplica> awake() {
        return Collections.unmodifiableMap(awake);
    }

    public void round() {
        for (GroupId group : changes.take()) {
            RegionId id = new RegionId(group.value());
            leaders.values().forEach(leader -> wake(leader, id));
            awake.compute(id, (_, _) -> replicas.get(id));
        }
        Drawn now;
        try {
            long askedNanos = env.clock().bootNanos();
            now = new Drawn(oracle.next(), askedNanos);
        } catch (QuorateException unreachable) {
            log.debug("no timestamp to close why={}", unreachable.message());
            // If this is the loss of a majority, the plan of a recovery can name the last contact.
            if (previous != null && !isPreviousRecorded) {
                offerToRecorder(previous.timestamp());
            }
            return;
        }
        leaders.values().removeIf(leader -> leader.quiet.isEmpty());
        leaders.values().forEach(leader -> leader.unasked.clear());
        for (RegionReplica replica : awake.values()) {
            NodeId node = replica.leader();
            if (node != null && isFilled(replica)) {
                leaders.computeIfAbsent(node, _ -> new Leader()).unasked.add(replica);
            }
        }
        // A replica is in the lists of one leader at most, so the calls share only `awake` and
        // `quietKeys`.
        Parallel.map(
                env,
                "region-close",
                leaders.entrySet(),
                each -> close(each.getKey(), each.getValue(), now.timestamp()));
        Drawn candidate = previous;
        if (candidate != null
                && awake.values().stream()
                        .filter(TimestampCloser::isFilled)
                        .noneMatch(each -> each.closed().get().isBefore(candidate.timestamp()))) {
            offered = candidate;
        }
        previous = now;
        isPreviousRecorded = false;
        if (hasNews || recorder.isDue()) {
            offerToRecorder(now.timestamp());
        }
    }

    private void offerToRecorder(Timestamp closed) {
        hasNews = false;
        isPreviousRecorded = true;
        recorder.offer(
                new ClosedRecorder.Round(closed, quietKeys.ranges(), List.copyOf(awake.values())));
    }

    private static boolean isFilled(RegionReplica replica) {
        return !replica.descriptor().range().isEmpty();
    }

    /// Afterwards each of the store's regions is either awake, or quiet and closed at the timestamp. False if the store did not
    /// answer.
    private boolean close(NodeId node, Leader leader, Timestamp timestamp) {
        do {
            List<RegionReplica> page = new ArrayList<>();
            while (page.size() < REGIONS_PER_CALL && !leader.unasked.isEmpty()) {
                page.add(leader.unasked.removeFirst());
            }
            List<RegionDescriptor> asked = page.stream().map(RegionReplica::descriptor).toList();
            List<RegionHeader> headers =
                    asked.stream()
                            .map(region -> new RegionHeader(region.id(), region.epoch()))
                            .toList();
            CloseRequest request = new CloseRequest(timestamp, leader.cursor, headers);
            if (!(env.network().call(node, RegionServices.CLOSE, request, CALL_NANOS)
                    instanceof CallResult.Answered<Reply>(Reply reply))) {
                List.copyOf(leader.quiet.keySet()).forEach(id -> wake(leader, id));
                return false;
            }
            advance(leader, reply, timestamp);
            for (int i = 0; i < page.size(); i++) {
                take(leader, page.get(i), asked.get(i), reply.answers().get(i));
            }
        } while (!leader.unasked.isEmpty());
        return true;
    }

    /// Regions that woke before they were closed at the timestamp are asked for in the next call.
    private void advance(Leader leader, Reply reply, Timestamp timestamp) {
        for (RegionId id :
                reply.isContinuous() ? reply.woken() : List.copyOf(leader.quiet.keySet())) {
            RegionReplica woken = wake(leader, id);
            if (woken != null && leader.closed.isBefore(timestamp)) {
                leader.unasked.add(woken);
            }
        }
        leader.cursor = reply.cursor();
        leader.closed = timestamp;
    }

    private void take(Leader leader, RegionReplica replica, RegionDescriptor asked, Answer answer) {
        if (answer.index() > 0) {
            hasNews = true;
            replica.closed().closeAt(leader.closed, answer.index());
        }
        if (answer.isQuiet() && replica.closed().follow(leader, answer.index())) {
            RegionId id = replica.descriptor().id();
            leader.quiet.put(id, replica);
            quietKeys.add(id, asked.range());
            awake.remove(id);
        }
    }

    /// Null if the region was not quiet under that leader.
    private @Nullable RegionReplica wake(Leader leader, RegionId id) {
        RegionReplica replica = leader.quiet.remove(id);
        if (replica != null) {
            replica.closed().unfollow();
            quietKeys.remove(id);
            awake.put(id, replica);
        }
        return replica;
    }
}
