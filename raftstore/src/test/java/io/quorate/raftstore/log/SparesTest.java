package io.quorate.raftstore.log;

import static io.quorate.raftstore.log.RaftLogTest.compact;
import static io.quorate.raftstore.log.RaftLogTest.fill;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Purged segments are written again, or released in small steps.
final class SparesTest {
    private static final int SPARE_BYTES =
            LogFormat.SEGMENT_HEADER_BYTES + LogWorld.SMALL.extentBytes();

    private final LogWorld world = new LogWorld();
    private final FakeDisk disk = new FakeDisk();
    private final RaftLog log = world.open(disk);
    private final GroupLog group = LogWorld.group(log, LogWorld.G2);

    SparesTest() {
        fill(log, group, 1, 100);
        log.tidyUp();
    }

    @Test
    void aPurgeFreesNothingAndLaterRecordsReuseItsFiles() throws IOException {
        long before = disk.usedBytes();
        compact(log, group, 100);
        assertThat(disk.usedBytes()).isGreaterThanOrEqualTo(before);

        fill(log, group, 101, 160);
        assertThat(disk.usedBytes()).isLessThan(before + LogWorld.SMALL.segmentBytes());

        log.close();
        RaftLog again = world.open(disk);
        assertThat(again.hasDamage()).isFalse();
        assertThat(LogWorld.contents(LogWorld.group(again, LogWorld.G2))).hasSize(60);
    }

    @Test
    void unusedSpaceIsReleasedInStepsAlsoAfterARestart() throws IOException {
        compact(log, group, 100);
        log.close();
        RaftLog again = world.open(disk);
        for (int step = 0; step < 100; step++) {
            long before = disk.usedBytes();
            again.releaseSpace();
            assertThat(before - disk.usedBytes())
                    .isLessThan(SPARE_BYTES + LogWorld.SMALL.extentBytes());
        }
        assertThat(disk.usedBytes() - again.bytes()).isEqualTo(2L * SPARE_BYTES);
    }

    @Test
    void aStoreThatIsShortOfSpaceKeepsOnlyTheReserve() {
        log.saveSpace(true);
        compact(log, group, 100);
        assertThat(disk.usedBytes() - log.bytes()).isEqualTo(2L * SPARE_BYTES);
    }
}
