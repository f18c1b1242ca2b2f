package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.layout.VersionEngine;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When the stores of a cluster drop their generations.
class HistoryExpiryTest extends ReshapedStores {
    /// A transaction that is still running holds the safe point at its start.
    @Test
    void aRollbackAtTheSafePointOutlivesALoad() {
        Timestamp start = collectUpToARollback();
        loadAsFile();
        run(70);

        Mutation put = put("a", "late");
        assertThat(send(key("a"), header -> prewrite(header, put, start)).error()).isNotNull();
        assertThat(read("a")).isNull();
    }

    @Test
    void aRegionIsCollectedAgainWhileItKeepsAGeneration() {
        collectUpToARollback();
        run(1);
        assertThat(historyBytes()).isPositive();
        assertThat(garbage()).isPositive();

        collect(cluster.oracle().next());

        await(() -> historyBytes() == 0);
        assertThat(garbage()).isZero();
    }

    @Test
    void collectionTrimsTheIndexOfChanges() {
        start();
        commit("a", "listed");
        run(1);
        assertThat(changeIndexBytes()).isPositive();

        collect(cluster.oracle().next());

        await(() -> changeIndexBytes() == 0);
    }

    private Timestamp collectUpToARollback() {
        start();
        run(2);
        Timestamp start = cluster.oracle().next();
        send(
                key("a"),
                header -> new RegionRequest.Rollback(header, List.of(key("a")), start, true));
        collect(start);
        return start;
    }

    private void collect(Timestamp safePoint) {
        send(key("a"), header -> new RegionRequest.Collect(header, safePoint, true));
    }

    private void loadAsFile() {
        LoadPage.Builder rows = new LoadPage.Builder();
        for (int i = 0; i < 100; i++) {
            rows.add(key("n" + (100 + i)), key("a loaded row"));
        }
        LoadPage page = rows.take();
        Timestamp start = cluster.oracle().next();
        send(page.first(), header -> new RegionRequest.Load(header, page, start, false));
        assertThat(cluster.counted("quorate_region_ingested_pages_total")).isPositive();
    }

    private long changeIndexBytes() {
        ByteSlice prefix = ByteSlice.of('c');
        try (EngineSnapshot now = cluster.node(TWO).engine().snapshot()) {
            return now.countBytes(Family.STATE, prefix, prefix.prefixEnd(), Long.MAX_VALUE);
        }
    }

    private long historyBytes() {
        return new VersionEngine(cluster.node(ONE).engine()).historyBytes();
    }
}
