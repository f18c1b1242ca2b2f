package io.quorate.tests.cluster.disk;

import io.quorate.testing.Prerequisite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A small disk of its own in memory, which a test can fill.
final class TemporaryDisk implements AutoCloseable {
    private static final int BLOCK_BYTES = 64 << 10;

    private final Path directory;

    TemporaryDisk(Path directory, int mebibytes) throws IOException {
        this.directory = directory;
        Files.createDirectories(directory);
        String refusal =
                run(
                        Prerequisite.MOUNT.require().toString(),
                        "-t",
                        "tmpfs",
                        "-o",
                        "size=" + mebibytes + "m",
                        "tmpfs",
                        directory.toString());
        if (!refusal.isEmpty()) {
            throw new IOException(refusal);
        }
    }

    Path directory() {
        return directory;
    }

    /// Takes the space that is free now, but not what a node then frees of its reserve.
    void fill() throws IOException {
        long left = Files.getFileStore(directory).getUsableSpace();
        try (FileChannel ballast =
                FileChannel.open(ballast(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (left > 0) {
                left -= ballast.write(ByteBuffer.allocate(BLOCK_BYTES));
            }
        } catch (IOException failure) {
            // A node may have taken the last blocks first.
            if (!String.valueOf(failure.getMessage()).contains("No space left")
                    && Files.getFileStore(directory).getUsableSpace() >= BLOCK_BYTES) {
                throw failure;
            }
        }
    }

    /// Gives back what [#fill()] took.
    void relieve() throws IOException {
        Files.delete(ballast());
    }

    private Path ballast() {
        return directory.resolve("ballast");
    }

    @Override
    public void close() throws IOException {
        String refusal = run("umount", directory.toString());
        if (!refusal.isEmpty()) {
            throw new IOException(refusal);
        }
    }

    /// What the command complained of; nothing if it succeeded.
    private static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        int status = process.onExit().join().exitValue();
        return status == 0 ? "" : command[0] + " ended with " + status + ": " + output;
    }
}
