package io.quorate.raftstore.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.common.env.MachineDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the bytes that Linux charges a thread for its writes to a real log.
final class SyncedBytesTest {
    private static final Path THREAD_IO = Path.of("/proc/thread-self/io");
    private static final int SYNCS = 20;

    @Test
    void aSmallWriteDirtiesAFewPages(@TempDir Path directory) throws IOException {
        assumeTrue(Files.isReadable(THREAD_IO), "the kernel counts the writes of a thread");
        LogConfig config = new LogConfig(7, 8 << 20, 1 << 20, false);
        RaftLog log = new LogWorld().open(new MachineDisk(directory), config);
        GroupLog group = LogWorld.group(log, LogWorld.G2);

        long inSpare = bytesPerSync(log, group);
        append(log, group, 3 * config.extentBytes() / 2);
        long inExtent = bytesPerSync(log, group);
        log.close();

        // The bound allows for kernels with pages of 64 KiB.
        assertThat(inSpare).isLessThan(96 << 10);
        assertThat(inExtent).isLessThan(96 << 10);
    }

    private static long bytesPerSync(RaftLog log, GroupLog group) throws IOException {
        long before = writtenBytes();
        for (int i = 0; i < SYNCS; i++) {
            append(log, group, 100);
        }
        return (writtenBytes() - before) / SYNCS;
    }

    private static void append(RaftLog log, GroupLog group, int bytes) {
        LogWorld.append(log, group, LogWorld.entry(group.lastIndex() + 1, 1, "x".repeat(bytes)));
    }

    private static long writtenBytes() throws IOException {
        String label = "write_bytes: ";
        return Files.readAllLines(THREAD_IO).stream()
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.substring(label.length())))
                .findFirst()
                .orElseThrow();
    }
}
