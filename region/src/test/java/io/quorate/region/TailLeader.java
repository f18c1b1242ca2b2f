package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.testing.RegionCluster;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.Set;

/// The leader of one region whose followers are far away, so that requests meet in its log's tail.
final class TailLeader implements AutoCloseable {
    static final Duration ROUND = Duration.ofMillis(40);

    /// Long enough for a request to be evaluated and appended.
    private static final Duration STEP = Duration.ofMillis(1).dividedBy(5);

    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    final RegionCluster cluster;
    final RegionCluster.Node node;
    final RegionHeader header;

    /// Far ahead of the oracle, so that the store's own reads move no commit timestamp.
    private long time = Timestamp.of(1_000_000, 0).value();

    TailLeader(long seed, RegionFaults.Rule... disabled) {
        RegionStoreOptions options =
                new RegionStoreOptions(
                        TIMEOUT_NANOS, 60_000_000_000L, 64L << 20, 1 << 20, 1, 2 << 20);
        cluster = new RegionCluster(seed, options, new RegionFaults(false, Set.of(disabled)));
        cluster.world().runFor(Duration.ofSeconds(3));
        NodeId leader = cluster.awaitLeader(ByteSlice.EMPTY);
        node = cluster.node(leader);
        for (NodeId other : RegionCluster.NODES) {
            if (!other.equals(leader)) {
                cluster.world().network().delay(leader, other, ROUND.dividedBy(2));
            }
        }
        RegionDescriptor region = node.store().locate(KeyRange.ALL).getFirst().region();
        header = new RegionHeader(region.id(), region.epoch());
    }

    Timestamp next() {
        time += 2;
        return now();
    }

    Timestamp now() {
        return new Timestamp(time);
    }

    /// Starts a request, and returns long before an entry that it proposes is applied.
    Promise<RegionReply> begin(RegionRequest request) {
        return begin(RegionCall.of(request));
    }

    Promise<RegionReply> begin(RegionCall call) {
        Promise<RegionReply> reply = new Promise<>();
        node.env()
                .tasks()
                .start("request", () -> reply.complete(node.store().execute(call, TIMEOUT_NANOS)));
        cluster.world().runFor(STEP);
        return reply;
    }

    RegionReply await(Promise<RegionReply> reply) {
        assertThat(cluster.world().runUntil(reply::isDone, Duration.ofSeconds(10))).isTrue();
        return reply.await();
    }

    RegionReply.Answer answer(RegionRequest request) {
        return (RegionReply.Answer) await(begin(request));
    }

    long commandsOnTail() {
        return cluster.counted("quorate_region_commands_on_tail_total");
    }

    @Override
    public void close() {
        assertThat(cluster.world().halts()).isEmpty();
        cluster.close();
    }
}
