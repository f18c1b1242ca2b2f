package io.quorate.region.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.region.RegionRouter;
import io.quorate.region.RegionStore;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.testing.RegionCluster;
import io.quorate.region.testing.SlowSyncs;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commits go at the pace of a majority, and bulk writes at that of the slowest live replica. All times are simulated.
class WriteAdmissionTest {
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final int MIB = 1 << 20;
    private static final ByteSlice PAGE_VALUE = ByteSlice.wrap(new byte[MIB]);

    private final RegionCluster cluster =
            new RegionCluster(7).beforeEngineCalls(this::beforeEngineCall);
    private final Env env = cluster.world().env();
    private final RegionClient client = new RegionRouter(env, null, () -> RegionCluster.NODES);
    private final Map<NodeId, Long> fileNanos = new HashMap<>();
    private final NodeId leader;
    private final List<NodeId> followers;
    private int keys;
    private int loadedPages;
    private boolean isCommitting;

    WriteAdmissionTest() {
        RegionCluster.NODES.forEach(cluster::awaitRunning);
        leader = cluster.awaitLeader(ByteSlice.utf8("a"));
        followers = RegionCluster.NODES.stream().filter(node -> !node.equals(leader)).toList();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void commitsWaitForTheCompactionsOfAMajorityOnly() {
        Runnable commits = () -> IntStream.range(0, 6).forEach(_ -> commit(400_000));
        setBacklog(followers.getFirst(), 1);
        assertThat(millisOf(commits)).isLessThan(450);
        assertThat(millisOf(() -> Priority.BULK.run(commits)))
                .as("2 MB at the lowest rate")
                .isGreaterThan(900);

        setBacklog(followers.getLast(), 1);
        assertThat(millisOf(commits)).isGreaterThan(900);

        followers.forEach(node -> setBacklog(node, 0));
        assertThat(millisOf(() -> Priority.BULK.run(commits))).isLessThan(450);
    }

    @Test
    void throttledPagesNeitherDelayACommitNorTimeOut() {
        setBacklog(leader, 1);
        startLoaders(30, 1, PAGE_VALUE);
        cluster.world().runFor(Duration.ofSeconds(2));

        assertThat(millisOf(() -> commit(100))).isLessThan(100);
        assertThat(loadedPages).isLessThan(10);
        awaitPages(30, 30);
    }

    @Test
    void aSlowFollowerStaysWithinItsWindow() {
        NodeId slow = followers.getFirst();
        fileNanos.put(slow, SECOND_NANOS / 16);
        startLoaders(2, 20, PAGE_VALUE);
        awaitPages(40, 30);

        assertThat(appliedIndex(leader) - appliedIndex(slow))
                .as("entries of 1 MiB")
                .isBetween(1L, 18L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLoadKeepsToTheWriteLimitOfEachReplicaAndCommitsDoNotWait(boolean isLeaderLimited) {
        NodeId limited = isLeaderLimited ? leader : followers.getFirst();
        SlowSyncs.throttle(cluster.world(), cluster.node(limited).rafts().writeLimiter());
        startLoaders(2, 32, PAGE_VALUE);

        long paidPages = 3 * SlowSyncs.BYTES_PER_SECOND / MIB;
        int pagesAhead = 4 + (isLeaderLimited ? 0 : 16);
        assertThat((long) pagesIn(3))
                .as("the rate, with the running pages and a follower's window")
                .isBetween(paidPages, paidPages + pagesAhead);
        assertThat(millisOf(() -> commit(100))).isLessThan(100);
        assertThat(appliedIndex(leader) - appliedIndex(limited)).isLessThan(4);
        awaitPages(64, 10);
    }

    @Test
    void aLostFollowerDoesNotStopALoad() {
        cluster.losePower(followers.getFirst());
        startLoaders(2, 12, PAGE_VALUE);
        awaitPages(24, 6);
    }

    @Test
    void aFollowerThatAppliesNothingStopsALoadOnlyOnce() {
        fileNanos.put(followers.getFirst(), 3_600 * SECOND_NANOS);
        startLoaders(2, 20, PAGE_VALUE);
        awaitPages(40, 17);
    }

    @Test
    void commitsDoNotSlowALoadAndWaitOnlyForItsRunningPages() {
        fileNanos.put(leader, SECOND_NANOS / 40);
        isCommitting = true;
        for (int each = 0; each < 3; each++) {
            env.tasks()
                    .start(
                            "commits",
                            () -> {
                                while (isCommitting) {
                                    commit(100);
                                    env.tasks().sleepNanos(SECOND_NANOS / 20);
                                }
                            });
        }
        cluster.world().runFor(Duration.ofSeconds(2));
        startLoaders(2, 1_000, PAGE_VALUE.slice(0, MIB / 16));
        pagesIn(2);
        int beside = pagesIn(2);
        assertThat(millisOf(() -> commit(100)))
                .as("behind the two pages that a load has under way")
                .isLessThan(100);
        isCommitting = false;
        pagesIn(2);
        int alone = pagesIn(2);
        assertThat(beside).isGreaterThanOrEqualTo(alone * 9 / 10);
    }

    private void beforeEngineCall(NodeId node, String method) {
        Long nanos = fileNanos.get(node);
        if (nanos != null && method.equals("sstFormat")) {
            cluster.node(node).env().tasks().sleepNanos(nanos);
        }
    }

    private void setBacklog(NodeId node, double backlog) {
        cluster.setBacklog(node, backlog);
        cluster.world().runFor(Duration.ofSeconds(3));
    }

    private long appliedIndex(NodeId node) {
        return Objects.requireNonNull(
                        cluster.node(node).rafts().group(RegionStore.FIRST_REGION.group()))
                .status()
                .appliedIndex();
    }

    private long millisOf(Runnable work) {
        long began = cluster.world().nowNanos();
        cluster.world().run(env, work);
        return (cluster.world().nowNanos() - began) / 1_000_000;
    }

    private int pagesIn(int seconds) {
        int before = loadedPages;
        cluster.world().runFor(Duration.ofSeconds(seconds));
        return loadedPages - before;
    }

    private void awaitPages(int count, int seconds) {
        cluster.world().runUntil(() -> loadedPages == count, Duration.ofSeconds(seconds));
        assertThat(loadedPages).isEqualTo(count);
    }

    private void startLoaders(int loaders, int pagesEach, ByteSlice value) {
        for (int each = 0; each < loaders; each++) {
            env.tasks()
                    .start("loader", () -> IntStream.range(0, pagesEach).forEach(_ -> load(value)));
        }
    }

    private void load(ByteSlice value) {
        LoadPage.Builder rows = new LoadPage.Builder();
        rows.add(ByteSlice.utf8("page" + keys++), value);
        LoadPage page = Objects.requireNonNull(rows.take());
        Timestamp start = cluster.oracle().next();
        send(page.first(), header -> new RegionRequest.Load(header, page, start, false));
        loadedPages++;
    }

    private void commit(int bytes) {
        ByteSlice key = ByteSlice.utf8("commit" + keys++);
        Timestamp start = cluster.oracle().next();
        List<Mutation> puts =
                List.of(
                        new Mutation(
                                LockKind.PUT,
                                key,
                                PAGE_VALUE.slice(0, bytes),
                                false,
                                false,
                                start));
        send(
                key,
                header ->
                        new RegionRequest.Prewrite(
                                header,
                                puts,
                                key,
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
        assertThat(client.send(key, 5 * SECOND_NANOS, request))
                .isInstanceOf(SendResult.Answered.class);
    }
}
