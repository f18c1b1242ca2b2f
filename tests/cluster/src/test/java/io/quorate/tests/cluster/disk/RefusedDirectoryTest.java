package io.quorate.tests.cluster.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A directory that is not fit for a node: the node does not start, and says in a sentence or two what
/// is wrong and what to do.
final class RefusedDirectoryTest {
    private static final String MAIN = QuorateCommand.class.getName();
    private static final long REFUSED_WITHIN_SECONDS = 90;
    private static final String OF_ITS_OWN = "a data directory of its own";
    private static final String FOR_GOOD = "Give every node its own data directory";
    private static final String NEWER_RELEASE = "Start the release that wrote it, or a newer one.";
    private static final byte NEWER = 99;
    private static final int PORTS = 16;

    private final List<Attempt> attempts = new ArrayList<>();

    /// Taken at once: a port looks free until its process has come to listen, and could be drawn twice.
    private final List<Integer> ports = new ArrayList<>();

    @TempDir private Path top = Path.of("");

    /// A command that runs, and what it must say.
    private record Attempt(Process process, Path output, List<String> words) {}

    @Test
    void unfitDirectoriesAreRefusedInWords() throws IOException, InterruptedException {
        Path sound;
        try (NodeProcesses running = new NodeProcesses(MAIN, 1, top, null)) {
            sound = running.directoryOf(0);
            ports.addAll(FreePorts.take(PORTS));
            node(sound, "1", "quorate", "another process uses " + sound, OF_ITS_OWN);
            awaitRefusals();
        }
        node(copy(sound, "whole"), "2", "quorate", "belongs to node n1", "not to n2", FOR_GOOD);
        node(copy(sound, "other"), "1", "elsewhere", "belongs to node n1 of cluster", FOR_GOOD);
        copy(sound, "three/n1");
        start(top.resolve("three"), "belongs to node n1 of cluster", FOR_GOOD);

        node(withNewerLog(sound), "1", "quorate", "has format version 99", NEWER_RELEASE);
        node(withNewerEngine(sound), "1", "quorate", "has format 99", NEWER_RELEASE);
        node(withNewerOracle(sound), "1", "quorate", "has format version 99", NEWER_RELEASE);

        Path file = Files.createFile(top.resolve("file"));
        node(file, "1", "quorate", file + ": Not a directory", OF_ITS_OWN);
        start(file, file + "/n1: Not a directory", OF_ITS_OWN);
        // Not even root can write there.
        Path readOnly = Path.of("/proc/quorate");
        node(readOnly, "1", "quorate", "cannot write to " + readOnly, OF_ITS_OWN);
        awaitRefusals();
    }

    private void node(Path data, String id, String cluster, String... words) throws IOException {
        String address = "127.0.0.1:" + ports.removeFirst();
        List<String> arguments = new ArrayList<>(List.of("node", "--id", id, "--cluster", cluster));
        arguments.addAll(List.of("--data", data.toString(), "--listen", address));
        arguments.addAll(List.of("--peers", id + "=" + address));
        arguments.addAll(List.of("--pg-port", ports.removeFirst().toString()));
        launch(arguments, words);
    }

    private void start(Path data, String... words) throws IOException {
        launch(List.of("start", "--data", data.toString(), "--nodes", "1"), words);
    }

    private void launch(List<String> arguments, String... words) throws IOException {
        Path output = top.resolve("output-" + attempts.size());
        Process process =
                new ProcessBuilder(NodeProcesses.commandLine(MAIN, arguments))
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        attempts.add(new Attempt(process, output, List.of(words)));
    }

    private void awaitRefusals() throws IOException, InterruptedException {
        try {
            for (Attempt attempt : attempts) {
                boolean ended = attempt.process.waitFor(REFUSED_WITHIN_SECONDS, TimeUnit.SECONDS);
                assertThat(Files.readString(attempt.output))
                        .startsWith("quorate: ")
                        .contains(attempt.words)
                        .doesNotContain("\tat ");
                assertThat(ended).as("it ends: %s", attempt.words).isTrue();
                assertThat(attempt.process.exitValue()).isEqualTo(1);
            }
        } finally {
            attempts.forEach(attempt -> attempt.process.destroyForcibly());
        }
    }

    private Path withNewerLog(Path sound) throws IOException {
        Path directory = copy(sound, "newer-log");
        Path segment = directory.resolve("raft/0000000000000001.log");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[8] = NEWER;
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, 49);
        ByteBuffer.wrap(bytes).putInt(49, (int) checksum.getValue());
        Files.write(segment, bytes);
        return directory;
    }

    private Path withNewerEngine(Path sound) throws IOException {
        Path directory = copy(sound, "newer-engine");
        Files.writeString(directory.resolve("kv/QUORATE-FORMAT"), NEWER + "\n");
        return directory;
    }

    private Path withNewerOracle(Path sound) throws IOException {
        Path directory = copy(sound, "newer-oracle");
        ByteBuffer file = ByteBuffer.allocate(25);
        file.put("QTSO".getBytes(StandardCharsets.US_ASCII)).put(NEWER);
        file.putInt(21, checksum(file.array(), 21));
        Files.createDirectories(directory.resolve("tso"));
        Files.write(directory.resolve("tso/state"), file.array());
        return directory;
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    private Path copy(Path from, String name) throws IOException {
        Path to = top.resolve(name);
        Files.createDirectories(to);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
        return to;
    }
}
