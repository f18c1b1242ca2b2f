package io.quorate.server.cli;

import io.quorate.common.memory.HeapBudget;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options of the commands that serve clients.
final class ConnectionOptions {
    @Option(
            names = "--max-connections",
            paramLabel = "N",
            description =
                    "client connections per node (default: one per MiB of heap); lowered to fit the limit on open files")
    private @Nullable Integer connectionsMax;

    int connectionsMax() {
        if (connectionsMax == null) {
            return HeapBudget.ofThisProcess().connectionsMax();
        }
        if (connectionsMax < 1) {
            throw new IllegalStateException(
                    "--max-connections is 1 or more, not " + connectionsMax);
        }
        return connectionsMax;
    }
}
