package io.quorate.tests.cluster.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.guides.Guide.Step;
import io.quorate.tests.cluster.migrate.SourceServer;
import io.quorate.tests.cluster.upgrade.Release;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Types the commands of each [Guide] into a shell, and compares their output with the page. Only the ports and the path
/// of the earlier release are replaced. `-Dregenerate=true` writes the output that differs into the page.
@LongTier
class GuidesTest {
    private static final Path GUIDES = Path.of("../../docs/guides");
    private static final boolean REGENERATES = Boolean.getBoolean("regenerate");
    private static final long REPEAT_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /// Such a command would reach whatever listens on the default port of this machine.
    private static final Pattern WITHOUT_URL =
            Pattern.compile(
                    "quorate (status|drain|decommission|backup|restore(?!.*--check)|migrate)(?!.*--url)");

    @TempDir Path directory;

    private final Map<String, String> environment = new HashMap<>();
    private Ports ports;
    private Path python;

    @BeforeEach
    void install() throws IOException {
        ports = new Ports();
        python = Prerequisite.PYTHON.require();
        Path bin = Files.createDirectory(directory.resolve("bin"));
        writeLauncher(
                bin.resolve("quorate"),
                NodeProcesses.commandLine(QuorateCommand.class.getName(), List.of()));
        writeLauncher(bin.resolve("python3"), List.of(python.toString()));
        environment.put(
                "PATH",
                bin + ":" + Prerequisite.POSTGRES15.require() + ":" + System.getenv("PATH"));
        environment.put("HOME", directory.toString());
        environment.put("LANG", "C.UTF-8");
        environment.put("PAGER", "cat");
        environment.put("QUORATE_HTTP_PORT", ports.toActual("8433"));
    }

    @Test
    void firstCluster() throws IOException {
        follow("first-cluster.md", Map.of());
    }

    @Test
    void application() throws IOException {
        follow("application.md", Map.of());
    }

    @Test
    void movingIn(@TempDir Path sourceDirectory) throws IOException {
        try (SourceServer source = new SourceServer(sourceDirectory, 15)) {
            ports.assign(5432, source.port());
            environment.put("QUORATE_SOURCE_PASSWORD", SourceServer.PASSWORD);
            writePrivate(
                    directory.resolve(".pgpass"),
                    "*:*:*:postgres:" + SourceServer.PASSWORD.replace("\\", "\\\\"));
            follow("moving-in.md", Map.of());
        }
    }

    @Test
    void operating() throws IOException {
        follow("operating.md", Map.of());
    }

    @Test
    void upgrading() throws IOException, InterruptedException {
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("QUORATE_AOT", "off");
        environment.put("QUORATE_JAVA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1");
        follow("upgrading.md", Map.of("/opt/quorate-0.7.0", Release.V0_7_0.installation()));
    }

    private void follow(String page, Map<String, Path> paths) throws IOException {
        Guide guide = Guide.read(GUIDES.resolve(page));
        assertThat(guide.steps()).isNotEmpty();
        for (Map.Entry<String, String> file : guide.files().entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
        Map<Step, String> changed = new HashMap<>();
        try (Terminal terminal = new Terminal(python, directory, environment)) {
            for (Step step : guide.steps()) {
                String output = run(terminal, step, paths);
                System.out.print("$ " + step.command() + output);
                if (REGENERATES && !step.accepts(output)) {
                    changed.put(step, output);
                    guide.rewrite(changed);
                } else {
                    assertThat(step.comparable(output))
                            .as("%s: %s", page, step.command())
                            .isEqualTo(step.comparable(step.output()));
                }
            }
        }
    }

    private String run(Terminal terminal, Step step, Map<String, Path> paths) {
        assertThat(step.command()).doesNotContainPattern(WITHOUT_URL);
        String command = ports.toActual(step.command());
        for (Map.Entry<String, Path> path : paths.entrySet()) {
            command = command.replace(path.getKey(), quoted(path.getValue().toString()));
        }
        // A new command has no output yet to wait for.
        boolean repeats = step.isRepeated() && !step.output().isEmpty();
        long start = System.nanoTime();
        String output;
        do {
            output = ports.toNamed(terminal.run(command));
        } while (repeats && !step.accepts(output) && System.nanoTime() - start < REPEAT_NANOS_MAX);
        return output;
    }

    private static void writeLauncher(Path file, List<String> command) throws IOException {
        String words = command.stream().map(GuidesTest::quoted).collect(Collectors.joining(" "));
        writePrivate(file, "#!/bin/sh\nexec " + words + " \"$@\"\n");
    }

    private static void writePrivate(Path file, String text) throws IOException {
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
