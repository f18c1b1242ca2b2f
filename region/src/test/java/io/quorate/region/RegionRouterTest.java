package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.route.LocalRegions;
import io.quorate.sim.SimWorld;
import io.quorate.tso.api.Timestamp;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegionRouterTest {
    private static final NodeId NODE = new NodeId(1);
    private static final ByteSlice KEY = ByteSlice.utf8("a");
    private static final Timestamp START = new Timestamp(2);
    private static final LockInfo LOCK =
            new LockInfo(KEY, LockKind.PESSIMISTIC, START, KEY, 1, START, START);
    private static final RegionReply LOCKED =
            new RegionReply.Prewritten(new KeyError.Locked(LOCK), Timestamp.ZERO, null);

    @Test
    void aLockInTheWayDoesNotTellWhatBecomesOfAnUnansweredCommit() {
        assertThat(commitAtOnce(LOCKED)).isInstanceOf(SendResult.Answered.class);
        assertThat(commitAtOnce(new RegionError.Undetermined(), LOCKED))
                .isInstanceOf(SendResult.Unknown.class);
    }

    private static SendResult commitAtOnce(RegionReply... replies) {
        try (SimWorld world = new SimWorld(1)) {
            world.machine(NODE).start();
            Env env = world.machine(NODE).env();
            RegionRouter router =
                    new RegionRouter(
                            env, new Replying(List.of(replies).iterator()), () -> List.of(NODE));
            return world.call(
                    env,
                    () ->
                            router.send(
                                    KEY,
                                    1_000_000_000L,
                                    header ->
                                            new RegionRequest.Prewrite(
                                                    header,
                                                    List.of(),
                                                    KEY,
                                                    START,
                                                    START,
                                                    1,
                                                    true,
                                                    Timestamp.MAX)));
        }
    }

    /// One region, with a reply for each try.
    private record Replying(Iterator<RegionReply> replies) implements LocalRegions {
        @Override
        public RegionReply handle(RegionRequest request, long timeoutNanos) {
            return replies.next();
        }

        @Override
        public List<RegionLocation> locate(KeyRange range) {
            RegionDescriptor region =
                    new RegionDescriptor(
                            new RegionId(2), new RegionEpoch(1, 1), KeyRange.ALL, List.of(NODE));
            return List.of(new RegionLocation(region, NODE));
        }
    }
}
