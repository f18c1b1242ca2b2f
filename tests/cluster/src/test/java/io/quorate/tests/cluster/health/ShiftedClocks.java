package io.quorate.tests.cluster.health;

import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// Steps the wall clocks of node processes with a preloaded library. Needs Linux and `cc`.
final class ShiftedClocks {
    private final Path directory;
    private final Path library;

    /// @param directory for the library and its control files
    ShiftedClocks(Path directory, int nodes) throws IOException {
        this.directory = directory.toAbsolutePath();
        library = this.directory.resolve("shifted-clock.so");
        Subprocess.run(
                Prerequisite.CC.require().toString(),
                "-shared",
                "-fPIC",
                "-o",
                library.toString(),
                "src/test/resources/shifted-clock.c");
        for (int node = 1; node <= nodes; node++) {
            shift(0, node);
        }
    }

    /// Puts the library into the command line of a `quorate node` that has `--id`.
    List<String> wrap(List<String> command) {
        int node = Integer.parseInt(command.get(command.indexOf("--id") + 1));
        List<String> wrapped =
                new ArrayList<>(
                        List.of(
                                "env",
                                "LD_PRELOAD=" + library,
                                "CLOCK_SHIFT_FILE=" + controlFile(node)));
        wrapped.addAll(command);
        return wrapped;
    }

    /// Sets how far the clocks of these nodes are ahead of the machine's.
    void shift(int hours, int... nodes) throws IOException {
        for (int node : nodes) {
            // A mapped file must not be truncated.
            Files.write(controlFile(node), new byte[] {(byte) hours}, StandardOpenOption.CREATE);
        }
    }

    private Path controlFile(int node) {
        return directory.resolve("clock-shift-" + node);
    }
}
