package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.api.GroupId;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.KeyRange;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.txn.api.GarbageConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the work of garbage collection when one of many regions is written. The budgets do not
/// depend on the number of regions.
final class CollectionBudgetTest {
    private static final int WINDOW_SECONDS = 8;

    private final SimWorld world = new SimWorld(1);
    private final Engines engines =
            new Engines(new GarbageConfig(WINDOW_SECONDS * 1_000L, 4_000_000_000L));
    private final Cluster cluster = new Cluster(world, SplitConfig.STANDARD, engines::start);

    @AfterEach
    void close() {
        world.close();
    }

    /// The counts cover all rounds until the old version is gone.
    @ParameterizedTest
    @ValueSource(ints = {20, 200})
    void onlyAWrittenRegionGetsEntriesAndRequests(int regions) {
        cluster.collectNoGarbage();
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        run("CREATE TABLE t (id int PRIMARY KEY, n int)");
        run("INSERT INTO t SELECT generate_series(0, %s), 0".formatted(regions));
        run(
                IntStream.range(1, regions)
                        .mapToObj(id -> "(" + id + ")")
                        .collect(Collectors.joining(", ", "ALTER TABLE t SPLIT AT ", "")));
        world.runFor(Duration.ofSeconds(4 * WINDOW_SECONDS));
        Map<GroupId, Long> before = lastIndexes();
        long readsBefore = cluster.everCounted("quorate_region_reads_total");
        long sweptBefore = cluster.swept();
        List<GroupFeed.Reader> changes =
                cluster.running().stream().map(node -> node.raft().changes().reader()).toList();
        changes.forEach(GroupFeed.Reader::take);
        List<GroupFeed.Reader> requests =
                cluster.running().stream().map(node -> node.raft().requests().reader()).toList();
        requests.forEach(GroupFeed.Reader::take);

        run("UPDATE t SET n = 1 WHERE id = 7");
        world.runFor(Duration.ofSeconds(3 * WINDOW_SECONDS));

        List<Long> entries =
                lastIndexes().entrySet().stream()
                        .map(group -> group.getValue() - before.get(group.getKey()))
                        .filter(count -> count > 0)
                        .toList();
        long reads = cluster.everCounted("quorate_region_reads_total") - readsBefore;
        assertThat(before).hasSizeGreaterThanOrEqualTo(regions);
        assertThat(cluster.swept()).isGreaterThan(sweptBefore);
        assertThat(entries).as("the row's region and the system's").hasSizeLessThanOrEqualTo(3);
        assertThat(entries.stream().mapToLong(Long::longValue).sum()).isLessThanOrEqualTo(20);
        assertThat(changes)
                .as("the changed groups, with the oracle's")
                .allSatisfy(ofNode -> assertThat(ofNode.take()).hasSizeLessThanOrEqualTo(4));
        assertThat(requests)
                .as("the groups that placement sees load on")
                .allSatisfy(ofNode -> assertThat(ofNode.take()).hasSizeLessThanOrEqualTo(6));
        assertThat(reads).isLessThanOrEqualTo(200);
    }

    private Map<GroupId, Long> lastIndexes() {
        Cluster.Node node = cluster.node(Cluster.NODES.getFirst());
        return cluster.regionsOf(node.id()).locate(KeyRange.ALL).stream()
                .map(location -> location.region().id().group())
                .collect(
                        Collectors.toMap(
                                id -> id, id -> node.raft().group(id).status().lastIndex()));
    }

    private void run(String statement) {
        Cluster.Node node = cluster.node(Cluster.NODES.getFirst());
        world.run(
                node.env(),
                () -> {
                    try (SqlConversation sql = engines.converse(node)) {
                        sql.execute(statement);
                    }
                });
    }
}
