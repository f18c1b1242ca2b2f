package io.quorate.server.cli;

import io.quorate.common.internal.Components;
import io.quorate.server.node.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.commons.io.file.PathUtils;

/// What a command has started. It stops in reverse when the command or the process ends, also if a
/// signal comes in the middle of the start.
final class Lifetime implements AutoCloseable {
    private final Components components = new Components();

    /// Guarded by `this`.
    private boolean isClosed;

    Lifetime() {
        Running.onShutdown(this);
    }

    <T> T add(T component, Consumer<T> stop) {
        return components.add(component, stop);
    }

    /// Starts a cluster in a new directory. A signal waits for that start, which is short, so that
    /// the directory is not deleted under the nodes.
    synchronized LocalCluster startNew(Supplier<LocalCluster> starter) {
        if (isClosed) {
            throw new IllegalStateException("the process is ending");
        }
        return add(starter.get(), LocalCluster::close);
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /// Creates a private directory that is deleted at the end.
    Path temporaryDirectory() throws IOException {
        return add(
                Files.createTempDirectory("quorate-"),
                directory -> {
                    try {
                        PathUtils.deleteDirectory(directory);
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                });
    }

    /// Returns when all has stopped, also if another thread has begun the stop.
    @Override
    public synchronized void close() {
        isClosed = true;
        components.stop();
    }
}
