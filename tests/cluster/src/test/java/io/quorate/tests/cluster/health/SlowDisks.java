package io.quorate.tests.cluster.health;

import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Delays every sync of a node process, those of RocksDB included, with a preloaded library. Needs Linux and `cc`.
public final class SlowDisks {
    private final Path directory;
    private final Path library;

    /// @param directory for the library and its control files
    public SlowDisks(Path directory) throws IOException {
        this.directory = directory.toAbsolutePath();
        library = this.directory.resolve("slow-sync.so");
        Subprocess.run(
                Prerequisite.CC.require().toString(),
                "-shared",
                "-fPIC",
                "-o",
                library.toString(),
                "src/test/resources/slow-sync.c");
    }

    /// Puts the library into the command line of a `quorate node` that has `--id`.
    public List<String> wrap(List<String> command) {
        int node = Integer.parseInt(command.get(command.indexOf("--id") + 1));
        List<String> wrapped =
                new ArrayList<>(
                        List.of(
                                "env",
                                "LD_PRELOAD=" + library,
                                "SYNC_DELAY_FILE=" + controlFile(node)));
        wrapped.addAll(command);
        return wrapped;
    }

    /// Applies to the syncs that are under way too, and outlasts a restart.
    public void delay(int node, Duration perSync) throws IOException {
        Path next =
                Files.writeString(
                        directory.resolve("sync-delay.new"), String.valueOf(perSync.toMillis()));
        Files.move(next, controlFile(node), StandardCopyOption.ATOMIC_MOVE);
    }

    public void stall(int node) throws IOException {
        delay(node, Duration.ofDays(1));
    }

    private Path controlFile(int node) {
        return directory.resolve("sync-delay-" + node);
    }
}
