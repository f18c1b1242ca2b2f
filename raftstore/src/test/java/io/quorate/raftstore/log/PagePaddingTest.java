package io.quorate.raftstore.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The kernel reads a page that is not cached before it takes a write to a part of it.
final class PagePaddingTest {
    private static final int PAGE_BYTES = 4 << 10;

    @Test
    void theFirstWriteIntoAPageCoversExactlyThatPage() throws IOException {
        FakeDisk disk = new FakeDisk();
        String path = LogFormat.path(1);
        try (RaftLog log = new LogWorld().open(disk, new LogConfig(7, 1 << 20, 64 << 10, false))) {
            GroupLog group = LogWorld.group(log, LogWorld.G2);
            int nextPageEnd = LogFormat.SEGMENT_HEADER_BYTES + 2 * PAGE_BYTES;
            disk.damage(path, nextPageEnd - 1);
            disk.damage(path, nextPageEnd);

            LogWorld.append(log, group, LogWorld.entry(1, 1, "x".repeat(PAGE_BYTES)));

            assertThat(disk.content(path)[nextPageEnd - 1]).isZero();
            assertThat(disk.content(path)[nextPageEnd]).isOne();
        }
    }
}
