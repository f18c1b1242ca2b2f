package io.quorate.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.sim.SimWorld;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.model.ModelOracle;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The collector over three regions that only note how far they were told to forget.
class GarbageCollectionTest {
    private static final NodeId NODE = new NodeId(1);
    private static final List<ByteSlice> STARTS =
            Stream.of("", "g", "p").map(ByteSlice::utf8).toList();

    private final SimWorld world = new SimWorld(1);
    private final ModelOracle oracle = new ModelOracle(world);
    private final Timestamp[] fenced = {Timestamp.ZERO, Timestamp.ZERO, Timestamp.ZERO};
    private final Timestamp[] swept = fenced.clone();
    private int down = -1;

    @BeforeEach
    void startCollector() {
        world.machine(NODE).start();
        new Transactions(
                        world.machine(NODE).env(),
                        oracle,
                        new Regions(),
                        () -> NODE,
                        TxnFaults.NONE)
                .collectGarbage(
                        List.of(NODE), new GarbageConfig(0, 1_000_000_000L), Graveyard.NONE);
    }

    @AfterEach
    void closeWorld() {
        world.close();
    }

    @Test
    void collectionGoesOnThoughSomeRegionIsAlwaysDown() {
        Timestamp began = oracle.lastSeen();
        for (down = 0; down < 3; down++) {
            world.runFor(Duration.ofSeconds(5));
        }

        assertThat(swept).allMatch(mark -> mark.isAfter(began));
    }

    @Test
    void nothingIsForgottenThatALockInAnUnavailableRegionMayNeed() {
        world.runFor(Duration.ofSeconds(5));
        down = 1;
        world.runFor(Duration.ofSeconds(5));

        assertThat(fenced[2]).as("regions behind it are visited").isGreaterThan(fenced[1]);
        assertThat(swept).containsOnly(fenced[1]);
    }

    private final class Regions implements RegionClient {
        @Override
        public SendResult send(
                ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
            RegionDescriptor region = regionOf(key);
            int index = (int) region.id().value();
            if (index == down) {
                return new SendResult.Unavailable("no leader");
            }
            if (!(request.apply(new RegionHeader(region.id(), region.epoch()))
                    instanceof RegionRequest.Collect collect)) {
                return new SendResult.Answered(new RegionReply.Locks(null, List.of()));
            }
            fenced[index] = Timestamp.max(fenced[index], collect.safePoint());
            if (collect.sweep()) {
                swept[index] = collect.safePoint();
            }
            return new SendResult.Answered(
                    new RegionReply.Collected(null, 1, swept[index], region.range().end()));
        }

        @Override
        public RegionDescriptor regionOf(ByteSlice key) {
            return regionsOf(new KeyRange(key, key.successor())).getFirst();
        }

        @Override
        public List<RegionDescriptor> regionsOf(KeyRange range) {
            return IntStream.range(0, 3)
                    .mapToObj(i ->
                            new RegionDescriptor(
                                    new RegionId(i),
                                    new RegionEpoch(1, 1),
                                    new KeyRange(STARTS.get(i), i < 2 ? STARTS.get(i + 1) : null),
                                    List.of(NODE)))
                    .filter(region -> !region.range().intersect(range).isEmpty())
                    .toList();
        }
    }
}
