package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A lock that is granted during a leader transfer reaches the next leader.
class LocksInTransferTest extends ReshapedStores {
    @Test
    void locksAreKeptIfTheirRouteNamesOutdatedMembers() {
        twoRegions();
        for (int round = 0; round < 12; round++) {
            String prefix = "x" + round + "-";
            List<String> keys = IntStream.range(0, 5).mapToObj(i -> prefix + i).toList();
            NodeId leader = cluster.awaitLeader(key("x"));
            cluster.node(leader)
                    .rafts()
                    .group(SOURCE.group())
                    .transferLeadership(leader.equals(ONE) ? TWO : ONE);
            keys.forEach(key -> assertThat(tryLock(key)).as(key).isTrue());
            run(1);

            assertThat(cluster.leaderOf(key("x"))).isNotEqualTo(leader);
            assertThat(keys).as("locks that can be taken again").noneMatch(this::tryLock);
        }
    }

    private boolean tryLock(String key) {
        Timestamp start = cluster.oracle().next();
        RegionReply reply = send(key(key), header -> lock(withOutdatedMembers(header), key, start));
        return ((RegionReply.Locked) reply).error() == null;
    }

    private static RegionHeader withOutdatedMembers(RegionHeader header) {
        RegionEpoch epoch = header.epoch();
        return new RegionHeader(
                header.region(), new RegionEpoch(epoch.version(), epoch.confVersion() - 1));
    }
}
