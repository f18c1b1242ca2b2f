package io.quorate.server.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Keeps `--break` away from real data: faults are injected only in a data directory that was created for it.
public final class FaultInjectionMarker {
    private FaultInjectionMarker() {}

    /// Marks a node's data directory if no node has used it. Throws if one has, and it is not marked.
    public static void require(Path directory) {
        Path log = directory.resolve("raft");
        Path marker = log.resolve("fault-injection");
        if (Files.exists(marker)) {
            return;
        }
        if (Files.exists(log)) {
            throw new IllegalStateException(
                    "--break corrupts data, and "
                            + directory
                            + " was not created with it; use a new directory");
        }
        try {
            Files.createDirectories(log);
            Files.createFile(marker);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
