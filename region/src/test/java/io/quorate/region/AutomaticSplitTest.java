package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionStatus;
import io.quorate.region.testing.RegionCluster;
import io.quorate.testing.DefaultTier;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@DefaultTier
class AutomaticSplitTest {
    private static final NodeId ONE = new NodeId(1);
    private static final long TIMEOUT_NANOS = 20_000_000_000L;
    private static final int REGION_BYTES = 8_000;
    private static final SplitConfig BY_SIZE = new SplitConfig(REGION_BYTES, 0, 100_000_000L);
    private static final SplitConfig BY_LOAD = new SplitConfig(1 << 30, 100, 100_000_000L);

    private final RegionCluster cluster = new RegionCluster(1);

    @AfterEach
    void closeCluster() {
        assertThat(cluster.world().halts()).isEmpty();
        cluster.close();
    }

    @Test
    void aLargeRegionFoundAtStartSplitsIntoPartsOfHalfTheLimit() {
        start(SplitConfig.STANDARD);
        // Short values stand in their write records, long ones apart.
        on(() ->
                IntStream.range(0, 400)
                        .forEach(i -> commit(List.of(put(i, i % 2 == 0 ? 20 : 600)))));
        assertThat(regions()).hasSize(1);

        cluster.splitting(BY_SIZE);
        RegionCluster.NODES.forEach(cluster::losePower);
        RegionCluster.NODES.forEach(cluster::restart);
        cluster.world().runFor(Duration.ofSeconds(15));

        assertThat(regions())
                .hasSizeGreaterThan(20)
                .allSatisfy(region -> {
                    assertThat(region.bytes()).isBetween(REGION_BYTES / 4L, (long) REGION_BYTES);
                    assertThat(region.leader()).isNotNull();
                });
        assertThat(cluster.isSame(RegionCluster.NODES)).isTrue();
    }

    @Test
    void splitsPreferTheBoundariesOfGroups() {
        start(BY_SIZE);
        // Groups of ten keys and a sixth of the limit, and then one of several regions.
        List<ByteSlice> starts = IntStream.rangeClosed(0, 20).mapToObj(i -> key(10 * i)).toList();
        KeyGroups groups =
                key ->
                        starts.reversed().stream()
                                .filter(start -> start.compareTo(key) <= 0)
                                .findFirst()
                                .orElse(key);
        RegionCluster.NODES.forEach(node -> cluster.node(node).store().keepTogether(groups));
        on(() -> IntStream.range(0, 400).forEach(i -> commit(List.of(put(i, 100)))));
        cluster.world().runFor(Duration.ofSeconds(5));

        List<ByteSlice> cuts =
                regions().stream().skip(1).map(region -> region.region().range().start()).toList();
        assertThat(cuts.stream().filter(cut -> cut.compareTo(key(200)) <= 0))
                .hasSizeGreaterThan(2)
                .isSubsetOf(starts);
        assertThat(regions()).allMatch(region -> region.bytes() <= REGION_BYTES);
    }

    @Test
    void theVersionsOfOneKeyStayTogether() {
        start(BY_SIZE);
        on(() -> IntStream.range(0, 50).forEach(_ -> commit(List.of(put(7, 600)))));
        cluster.world().runFor(Duration.ofSeconds(1));

        assertThat(regions()).hasSize(1);
    }

    @Test
    void aBulkWriteIsSplitAhead() {
        start(BY_SIZE);
        List<Mutation> load = IntStream.range(0, 1_000).mapToObj(i -> put(i, 360)).toList();

        on(() -> router().prepareCommit(load, 400_000));
        cluster.world().runFor(Duration.ofSeconds(2));

        assertThat(regions()).hasSizeBetween(90, 100).allMatch(region -> region.bytes() == 0);
        assertThat(
                        cluster.world()
                                .call(
                                        cluster.node(ONE).env(),
                                        () -> router().lastRegionOf(KeyRange.ALL)))
                .isEqualTo(regions().getLast().region());
    }

    @Test
    void evenlySpreadReadsSplitARegionNearTheMiddle() {
        start(BY_LOAD);
        Random random = new Random(1);
        work(_ -> get(random.nextInt(1_000)));

        assertThat(regions()).hasSize(2);
        assertThat(regions().getLast().region().range().start()).isBetween(key(400), key(600));
    }

    /// As the inserts into a hash-sharded key.
    @Test
    void ascendingKeysInSeveralBucketsSplitARegionBetweenTheirEnds() {
        start(BY_LOAD);
        Random random = new Random(1);
        work(step -> commit(List.of(put(2_000 * random.nextInt(4) + step, 1))));

        assertThat(regions()).hasSize(2);
        assertThat(regions().getLast().region().range().start()).isBetween(key(2_000), key(6_000));
    }

    @Test
    void loadThatASplitWouldNotDivideLeavesTheRegionWhole() {
        start(BY_LOAD);
        Random random = new Random(1);
        work(_ -> get(7));
        pause();
        work(this::get);
        pause();
        work(_ -> {
            get(random.nextInt(1_000));
            get(random.nextInt(1_000));
            get(random.nextInt(1_000));
            commit(List.of(put(0, 1), put(1_000, 1)));
        });

        assertThat(regions()).hasSize(1);
    }

    @Test
    void aRegionWithoutALeaderIsStillDescribed() {
        start(BY_SIZE);
        on(() -> commit(List.of(put(1, 100))));
        cluster.world().runFor(Duration.ofSeconds(1));
        cluster.losePower(new NodeId(2));
        cluster.losePower(new NodeId(3));
        cluster.world().runFor(Duration.ofSeconds(5));

        assertThat(regions())
                .singleElement()
                .satisfies(region -> {
                    assertThat(region.leader()).isNull();
                    assertThat(region.bytes()).isGreaterThan(100);
                });
    }

    private void start(SplitConfig config) {
        cluster.splitting(config);
        RegionCluster.NODES.forEach(cluster::awaitRunning);
        cluster.awaitLeader(ByteSlice.EMPTY);
    }

    private void pause() {
        cluster.world().runFor(Duration.ofSeconds(1));
    }

    /// Up to 1,000 steps a second, for long enough to split once.
    private void work(IntConsumer step) {
        Env env = cluster.node(ONE).env();
        on(() -> {
            long end = env.clock().nanos() + 1_800_000_000L;
            for (int i = 0; env.clock().nanos() < end; i++) {
                step.accept(i);
                env.tasks().sleepNanos(1_000_000);
            }
        });
    }

    private List<RegionStatus> regions() {
        return cluster.world().call(cluster.node(ONE).env(), () -> router().describe(KeyRange.ALL));
    }

    private void get(int number) {
        Timestamp read = cluster.oracle().next();
        send(
                key(number),
                header ->
                        new RegionRequest.Get(
                                header, List.of(key(number)), 1_000, read, List.of(), List.of()));
    }

    private void commit(List<Mutation> mutations) {
        Timestamp start = cluster.oracle().next();
        ByteSlice primary = mutations.getFirst().key();
        send(
                primary,
                header ->
                        new RegionRequest.Prewrite(
                                header,
                                mutations,
                                primary,
                                start,
                                Timestamp.ZERO,
                                3_000,
                                true,
                                Timestamp.MAX,
                                CommitProtocol.TWO_PHASE,
                                List.of(),
                                0));
    }

    private void send(ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        assertThat(router().send(key, TIMEOUT_NANOS, request))
                .isInstanceOfSatisfying(
                        SendResult.Answered.class,
                        sent -> assertThat(sent.answer().error()).isNull());
    }

    private Mutation put(int number, int bytes) {
        return new Mutation(
                LockKind.PUT,
                key(number),
                ByteSlice.wrap(new byte[bytes]),
                false,
                false,
                cluster.oracle().next());
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("k%05d".formatted(number));
    }

    private RegionClient router() {
        return cluster.node(ONE).router();
    }

    private void on(Runnable body) {
        cluster.world().run(cluster.node(ONE).env(), body);
    }
}
