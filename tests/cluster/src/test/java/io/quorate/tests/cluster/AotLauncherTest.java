package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How the launcher finds and trains AOT caches. The scripts are the real ones. The JVM is a script that counts its
/// training runs and prints its arguments. `sleep` is shortened, and `nice` keeps the priority.
final class AotLauncherTest {
    private static final String JAVA =
            """
            for word; do case $word in -XX:AOTCache=*) cache=${word#*=} ;; esac; done
            case $* in
              *AOTMode=record*)
                echo $$ >>"$JAVA_HOME/trainers"
                if [ "${TRAINING:-}" = hangs ]; then exec tail -f /dev/null; fi
                [ "${TRAINING:-}" != fails ] ;;
              *AOTMode=create*) echo whole >"$cache" ;;
              *AOTMode=on*) grep -q whole "$cache" ;;
              *' node') echo "serving $*"; exec tail -f /dev/null ;;
              *) echo "$CLASSPATH $*" ;;
            esac
            """;

    private final Map<String, String> environment = new HashMap<>();
    private Path root;
    private Path home;
    private Path jdk;
    private Path userCaches;

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        root = directory.toRealPath();
        home = root.resolve("my quorate");
        Subprocess.run(
                "cp",
                "-R",
                Installation.CHECKOUT.resolve("server/src/dist").toString(),
                home.toString());
        write(home.resolve("lib/quorate-server.jar"), "a");
        // These tests do not depend on what the machine has free.
        Path functions = home.resolve("libexec/aot.sh");
        write(functions, Files.readString(functions) + "free_memory_mib() { echo \"$FREE\"; }\n");
        jdk = root.resolve("jdk");
        write(jdk.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        write(jdk.resolve("trainers"), "");
        script("java", JAVA);
        script("sleep", "PATH=${PATH#*:} exec sleep 0.01");
        script("nice", "shift 2; exec \"$@\"");
        script("df", "printf 'head\\n/dev/a 9 9 9000000 1%% /\\n'");
        for (String name : List.of("user", "tmp")) {
            chmod(Files.createDirectory(root.resolve(name)), "rwx------");
        }
        userCaches = root.resolve("user/.cache/quorate");
        environment.put("FREE", "8000");
        environment.put("HOME", root.resolve("user").toString());
        environment.put("TMPDIR", root.resolve("tmp").toString());
        environment.put("JAVA_HOME", jdk.toString());
        environment.put("PATH", jdk.resolve("bin") + ":" + System.getenv("PATH"));
    }

    @Test
    void nodesThatStartTogetherTrainOnceForLaterStarts() throws IOException {
        try (Subprocess first = new Subprocess(launcher("node"));
                Subprocess second = new Subprocess(launcher("node"))) {
            assertThat(first.awaitOutput("serving") + second.awaitOutput("serving"))
                    .doesNotContain("AOTCache");
            Await.until("a cache", () -> names(userCaches).contains(".aot training.log;"));
        }
        assertThat(trainers()).hasSize(1);
        assertThat(cacheOf("status")).startsWith(userCaches.toString());
    }

    @Test
    void startDoesNotWaitForTrainingWhichEndsWithTheServer() throws IOException {
        environment.put("TRAINING", "hangs");
        try (Subprocess server = new Subprocess(launcher("node"))) {
            server.awaitOutput("serving");
            Await.until("training", () -> !trainers().isEmpty());
        }
        Await.until("it cleans up", () -> names(userCaches).equals("training.log;"));
        assertThat(ProcessHandle.of(Long.parseLong(trainers().getFirst()))).isEmpty();
    }

    @Test
    void noTrainingWithoutFreeMemory() throws IOException {
        environment.put("FREE", "2000");
        try (Subprocess _ = new Subprocess(launcher("node"))) {
            Await.until(
                    "a reason", () -> read(userCaches.resolve("training.log")).contains("memory"));
        }
        assertThat(trainers()).isEmpty();
    }

    @Test
    void cacheBelongsToOneRuntimeAndOneBuild() throws IOException {
        Subprocess.run(0, command(home.resolve("libexec/train-aot").toString()));
        assertThat(cacheOf("status")).startsWith(home.toString());
        write(home.resolve("lib/quorate-server.jar"), "b");
        assertThat(cacheOf("status")).isEmpty();
        write(home.resolve("lib/quorate-server.jar"), "a");
        assertThat(cacheOf("status")).isNotEmpty();
        write(jdk.resolve("release"), "JAVA_VERSION=\"25.0.4\"\n");
        assertThat(cacheOf("status")).isEmpty();
    }

    @Test
    void rejectedCacheIsReplacedAndFailedTrainingLeavesNone() throws IOException {
        environment.put("QUORATE_AOT", "wait");
        environment.put("TRAINING", "fails");
        assertThat(Subprocess.run(1, launcher("status"))).contains("training run failed");
        assertThat(names(userCaches)).isEqualTo("training.log;");
        environment.remove("TRAINING");
        Path cache = Path.of(cacheOf("status"));
        assertThat(cacheOf("status")).isEqualTo(cache.toString());
        assertThat(trainers()).hasSize(2);
        write(cache, "who");
        assertThat(Path.of(cacheOf("status"))).hasContent("whole");
    }

    @Test
    void directoriesThatOthersCanWriteAreNotUsed() throws IOException {
        environment.put("QUORATE_AOT", "wait");
        assertThat(cacheOf("status")).startsWith(userCaches.toString());
        environment.remove("QUORATE_AOT");
        for (Path directory : List.of(userCaches, userCaches.getParent())) {
            for (String mode : List.of("rwxrwx---", "rwx---rwx")) {
                chmod(directory, mode);
                assertThat(cacheOf("status")).isEmpty();
            }
            chmod(directory, "rwx------");
        }
        Files.createSymbolicLink(userCaches, Files.move(userCaches, root.resolve("elsewhere")));
        assertThat(cacheOf("status")).isEmpty();
        Files.delete(userCaches);
    }

    @Test
    void withoutAHomeTheCacheIsInTheTemporaryDirectory() throws IOException {
        environment.put("QUORATE_AOT", "wait");
        environment.put("HOME", root.resolve("missing").toString());
        assertThat(cacheOf("status")).startsWith(root.resolve("tmp/quorate-").toString());
        chmod(root.resolve("tmp"), "rwxrwxrwx");
        assertThat(Subprocess.run(1, launcher("status"))).contains("no private directory");
        environment.remove("QUORATE_AOT");
        assertThat(cacheOf("status")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "auto, start, true", "auto, lab, true", "wait, status, true", "auto, node, true",
        "profiles, node, true", "'wait,profiles', node, true", "classes, node, false",
                "'wait,classes', demo, false"
    })
    void everyCommandReplaysTheProfilesByDefault(String mode, String subcommand, boolean replays)
            throws IOException {
        Subprocess.run(0, command(home.resolve("libexec/train-aot").toString()));
        environment.put("QUORATE_AOT", mode);
        environment.put("FREE", "0");
        String line =
                Subprocess.run(
                        0, command(home.resolve("bin/quorate").toString(), subcommand, "--help"));
        assertThat(line).contains("-XX:AOTCache=");
        assertThat(line.contains("-XX:-AOTReplayTraining")).isEqualTo(!replays);
    }

    @Test
    void usersOptionsWin() throws IOException {
        Subprocess.run(0, command(home.resolve("libexec/train-aot").toString()));
        environment.put("QUORATE_JAVA_OPTS", "-Xlog:aot");
        assertThat(Subprocess.run(0, launcher("status"))).containsPattern("aot=off .*-Xlog:aot ");
        environment.put("QUORATE_JAVA_OPTS", "-Xshare:off");
        assertThat(cacheOf("status")).isEmpty();
        environment.remove("QUORATE_JAVA_OPTS");
        environment.put("QUORATE_AOT", "off");
        assertThat(cacheOf("status")).isEmpty();
        environment.put("QUORATE_AOT", "no");
        assertThat(Subprocess.run(1, launcher("status"))).contains("QUORATE_AOT is 'no'");
    }

    @Test
    void freeMemoryIsTheLeastOfTheMachineAndItsControlGroups() throws IOException {
        assertThat(freeMemoryMib()).isEmpty();
        write(root.resolve("proc/meminfo"), "MemAvailable:    8388608 kB\n");
        write(root.resolve("proc/self/cgroup"), "4:memory:/old\n0::/pod/node\n");
        write(root.resolve("sys/fs/cgroup/pod/node/memory.max"), "max\n");
        assertThat(freeMemoryMib()).isEqualTo("8192");
        write(root.resolve("sys/fs/cgroup/pod/memory.max"), (3L << 30) + "\n");
        write(root.resolve("sys/fs/cgroup/pod/memory.stat"), "anon " + (1 << 30) + "\nfile 9\n");
        assertThat(freeMemoryMib()).isEqualTo("2048");
        write(root.resolve("sys/fs/cgroup/memory/memory.limit_in_bytes"), (1 << 30) + "\n");
        write(root.resolve("sys/fs/cgroup/memory/memory.stat"), "total_rss " + (1 << 29) + "\n");
        assertThat(freeMemoryMib()).isEqualTo("512");
    }

    private String freeMemoryMib() throws IOException {
        String functions =
                Installation.CHECKOUT.resolve("server/src/dist/libexec/memory.sh").toString();
        String script = "source \"$0\"; free_memory_mib \"$1\"";
        return Subprocess.run("bash", "-euc", script, functions, root.toString()).strip();
    }

    /// The cache that the command is started with, or nothing.
    private String cacheOf(String subcommand) throws IOException {
        Matcher flag =
                Pattern.compile("-XX:AOTCache=(.*?\\.aot) ")
                        .matcher(Subprocess.run(0, launcher(subcommand)));
        return flag.find() ? flag.group(1) : "";
    }

    private ProcessBuilder launcher(String subcommand) {
        return command(home.resolve("bin/quorate").toString(), subcommand);
    }

    private ProcessBuilder command(String... words) {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(List.of(words)));
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }

    /// The process ids of the training runs so far.
    private List<String> trainers() {
        return read(jdk.resolve("trainers")).lines().toList();
    }

    private void script(String name, String text) throws IOException {
        Path file = jdk.resolve("bin").resolve(name);
        write(file, "#!/bin/sh\n" + text);
        chmod(file, "rwx------");
    }

    /// Sorted, separated by spaces, and ended by a semicolon.
    private static String names(Path directory) {
        String[] names = directory.toFile().list();
        return names == null ? "" : String.join(" ", Stream.of(names).sorted().toList()) + ";";
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static void chmod(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }
}
