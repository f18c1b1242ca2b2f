package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.internal.DiskWriteLimiter.EngineWrites;
import io.quorate.sim.DiskSpeed;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which slow syncs of the log limit a store's background writes.
class LogSyncTimesTest {
    private static final long COMPACTED_BYTES_PER_ROUND = 32 << 20;

    /// All groups write at once, so their entries share a sync.
    @ParameterizedTest
    @CsvSource({"16, 100, true", "64, 6000, true", "16, 64000, false"})
    void smallAppendsCountHoweverManyShareASync(int count, int bytes, boolean isLimited) {
        List<GroupId> groups = ObservedStores.groups(count, 1);
        RaftStoreConfig config = RaftStoreConfig.standard(7).withLoops(1, 1);
        try (ObservedStores stores = ObservedStores.withOwnSegments(config, 1, groups)) {
            stores.store(1).writeLimiter().endRound(new EngineWrites(0, 0, 0));
            stores.machine(1).diskSpeed(DiskSpeed.syncing(Duration.ofMillis(100)));

            for (int round = 1; round <= 16; round++) {
                groups.forEach(group -> stores.propose(group, bytes));
                stores.world.runFor(Duration.ofMillis(250));
                stores.store(1)
                        .writeLimiter()
                        .endRound(new EngineWrites(0, round * COMPACTED_BYTES_PER_ROUND, 0));
            }

            assertThat(stores.metric(1, "disk_write_limit_bytes") > 0).isEqualTo(isLimited);
        }
    }
}
