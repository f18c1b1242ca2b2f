package io.quorate.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionCall;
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
import io.quorate.txn.model.PlainRegionClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The collector over regions that only note how far they were told to forget, and check the order of the steps.
class GarbageCollectionTest {
    private static final NodeId NODE = new NodeId(1);
    private static final long REQUEST_NANOS = 1_000_000;

    private final SimWorld world = new SimWorld(1);
    private final ModelOracle oracle = new ModelOracle(world);
    private final List<KeyRange> dead = new ArrayList<>();
    private final List<KeyRange> destroyed = new ArrayList<>();
    private Timestamp[] fenced = {};
    private Timestamp[] lockFree = {};
    private Timestamp[] swept = {};
    private int down = -1;
    private long keptMillis;

    /// The regions that report garbage.
    private IntPredicate hasGarbage = _ -> true;

    private NodeId leader = NODE;

    private void start(int regions, int nodes, long intervalSeconds) {
        fenced = Stream.generate(() -> Timestamp.ZERO).limit(regions).toArray(Timestamp[]::new);
        lockFree = fenced.clone();
        swept = fenced.clone();
        List<NodeId> ids = IntStream.rangeClosed(1, nodes).mapToObj(NodeId::new).toList();
        ids.forEach(id -> world.machine(id).start());
        world.network().partition(List.of(NODE), ids.subList(1, nodes));
        new Transactions(
                        world.machine(NODE).env(),
                        oracle,
                        new Regions(),
                        () -> leader,
                        TxnFaults.NONE)
                .collectGarbage(
                        () -> ids,
                        new GarbageConfig(keptMillis, intervalSeconds * 1_000_000_000L),
                        new DeadRanges());
    }

    @AfterEach
    void closeWorld() {
        assertThat(world.halts()).isEmpty();
        world.close();
    }

    @Test
    void collectionGoesOnThoughSomeRegionIsAlwaysDown() {
        start(3, 1, 1);
        Timestamp began = oracle.lastSeen();
        for (down = 0; down < 3; down++) {
            world.runFor(Duration.ofSeconds(5));
        }

        assertThat(swept).allMatch(mark -> mark.isAfter(began));
    }

    @Test
    void nothingIsForgottenThatALockInAnUnavailableRegionMayNeed() {
        start(3, 1, 1);
        world.runFor(Duration.ofSeconds(5));
        down = 1;
        world.runFor(Duration.ofSeconds(5));

        assertThat(fenced[2]).as("regions behind it are visited").isGreaterThan(fenced[1]);
        assertThat(swept).containsOnly(fenced[1]);
    }

    /// Each round writes to the log of every region, however few have garbage.
    @Test
    void scatteredWritesCauseFourRoundsInAWindow() {
        keptMillis = 600_000;
        hasGarbage = _ -> false;
        start(20, 1, 60);
        world.runFor(Duration.ofMinutes(10));
        Set<Timestamp> rounds = new HashSet<>();
        for (int minute = 0; minute < 20; minute++) {
            int written = minute;
            hasGarbage = region -> region == written;
            world.runFor(Duration.ofMinutes(1));
            rounds.add(fenced[0]);
        }

        assertThat(rounds).hasSizeBetween(6, 8);
    }

    /// Five requests to each region and one for each dead range, sixteen at a time.
    @ParameterizedTest
    @ValueSource(ints = {32, 320})
    void regionsAreVisitedInParallel(int regions) {
        for (int i = 1; i < regions; i++) {
            dead.add(KeyRange.prefix(startOf(i).concat(ByteSlice.utf8("x"))));
        }
        List<KeyRange> all = List.copyOf(dead);
        start(regions, 1, 1);
        world.runFor(Duration.ofSeconds(1));
        long began = world.nowNanos();

        assertThat(world.runUntil(dead::isEmpty, Duration.ofSeconds(10))).isTrue();
        assertThat((world.nowNanos() - began) / REQUEST_NANOS)
                .isLessThanOrEqualTo(7L * regions / 16);
        assertThat(destroyed).containsExactlyInAnyOrderElementsOf(all);
    }

    @Test
    void aDeadRangeIsDestroyedInEachOfItsRegions() {
        dead.add(new KeyRange(startOf(1).successor(), startOf(3).successor()));
        start(5, 1, 1);
        world.runFor(Duration.ofSeconds(2));

        assertThat(destroyed)
                .containsExactlyInAnyOrder(
                        new KeyRange(startOf(1).successor(), startOf(2)),
                        new KeyRange(startOf(2), startOf(3)),
                        new KeyRange(startOf(3), startOf(3).successor()));
        assertThat(dead).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 30})
    void silentNodesHoldTheSafePointBackForTenMinutes(int nodes) {
        start(3, nodes, 60);
        Timestamp began = oracle.next();
        world.runFor(Duration.ofSeconds(655));
        assertThat(fenced).noneMatch(mark -> mark.isAfter(began));

        world.runFor(Duration.ofSeconds(20));
        assertThat(swept).allMatch(mark -> mark.millis() - began.millis() > 600_000);
    }

    @Test
    void changesOfTheLeaderDoNotProlongTheHoldOfADeadNode() {
        start(3, 3, 60);
        Timestamp began = oracle.next();
        for (int term = 0; term < 5; term++) {
            leader = new NodeId(1 + term % 2);
            world.runFor(Duration.ofMinutes(3));
        }

        assertThat(swept).allMatch(mark -> mark.isAfter(began));
    }

    private static ByteSlice startOf(int region) {
        return region == 0 ? ByteSlice.EMPTY : ByteSlice.utf8("%04d".formatted(region));
    }

    private final class DeadRanges implements Graveyard {
        @Override
        public List<KeyRange> deadSince(Timestamp safePoint) {
            return List.copyOf(dead);
        }

        @Override
        public void buried(List<KeyRange> ranges) {
            dead.removeAll(ranges);
        }
    }

    private final class Regions extends PlainRegionClient {
        private final TreeMap<ByteSlice, RegionDescriptor> byStart = new TreeMap<>();

        Regions() {
            for (int i = 0; i < fenced.length; i++) {
                KeyRange range =
                        new KeyRange(startOf(i), i + 1 < fenced.length ? startOf(i + 1) : null);
                byStart.put(
                        range.start(),
                        new RegionDescriptor(
                                new RegionId(i), new RegionEpoch(1, 1), range, List.of(NODE)));
            }
        }

        @Override
        public SendResult call(
                ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionCall> request) {
            world.machine(NODE).env().tasks().sleepNanos(REQUEST_NANOS);
            RegionDescriptor region = regionOf(key);
            int index = (int) region.id().value();
            if (index == down) {
                return new SendResult.Unavailable("no leader");
            }
            RegionRequest asked =
                    request.apply(new RegionHeader(region.id(), region.epoch())).request();
            if (asked instanceof RegionRequest.Collect collect) {
                fenced[index] = Timestamp.max(fenced[index], collect.safePoint());
                if (collect.sweep()) {
                    assertThat(Collections.min(Arrays.asList(lockFree)))
                            .isGreaterThanOrEqualTo(collect.safePoint());
                    swept[index] = collect.safePoint();
                }
            } else if (asked instanceof RegionRequest.Destroy destroy) {
                assertThat(swept[index]).isEqualTo(fenced[index]);
                destroyed.add(destroy.range().intersect(region.range()));
            } else {
                lockFree[index] = fenced[index];
                return new SendResult.Answered(new RegionReply.Locks(null, List.of()));
            }
            return new SendResult.Answered(
                    new RegionReply.Collected(
                            null,
                            hasGarbage.test(index) ? 1 : 0,
                            swept[index],
                            region.range().end()));
        }

        @Override
        public RegionDescriptor regionOf(ByteSlice key) {
            return byStart.floorEntry(key).getValue();
        }

        @Override
        public List<RegionDescriptor> regionsOf(KeyRange range) {
            return byStart.values().stream()
                    .filter(region -> !region.range().intersect(range).isEmpty())
                    .toList();
        }
    }
}
