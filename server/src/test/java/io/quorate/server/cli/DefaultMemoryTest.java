package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The default heap and storage memory of a node, by the launcher's functions on a made-up `/proc` and `/sys`. Sizes are in MiB.
class DefaultMemoryTest {
    @TempDir Path root;

    @ParameterizedTest
    @CsvSource({
        "1024, 512, 64",
        "2048, 1024, 512",
        "3072, 2048, 512",
        "4096, 2048, 768",
        "16384, 4096, 4096",
        "131072, 30720, 32768"
    })
    void heapAndStorageFollowTheShare(long share, long heap, long storage) throws Exception {
        assertThat(jvmFlags("", share))
                .contains(" -Xmx" + heap + "m ", " -Dquorate.memory.mib=" + share + " ");
        assertThat(StorageOptions.defaultMemoryBytes(share << 20, heap << 20))
                .isEqualTo(storage << 20);
    }

    @Test
    void explicitSettingsWin() throws Exception {
        assertThat(jvmFlags("", 65_536)).contains("-Xms2g").endsWith("arenas=16");
        assertThat(jvmFlags("QUORATE_HEAP=1g MALLOC_ARENA_MAX=3", 65_536))
                .contains("-Xmx1g")
                .doesNotContain("-Xms2g")
                .endsWith("arenas=3");
        assertThat(jvmFlags("QUORATE_JAVA_OPTS=-Xmx1g", 65_536))
                .doesNotContain("-Xms")
                .endsWith("-Xmx1g arenas=16");
        assertThat(StorageOptions.defaultMemoryBytes(3_072L << 20, 1_536L << 20))
                .as("the image in Compose")
                .isEqualTo(512L << 20);
    }

    @Test
    void nodesOnOneHostDivideItsMemory() throws Exception {
        write("proc/meminfo", "MemTotal:  " + (60_000 << 10) + " kB");
        assertThat(
                        share(
                                "--listen 0.0.0.0:7433 --peers 1=a:7433,2=b:7433,3=c:7433 --pg-host 127.0.0.1"))
                .isEqualTo("60000");
        assertThat(share("--listen a:1 --peers=1=a:1,2=a:2,3=a:3")).isEqualTo("20000");
        assertThat(share("--listen [fd00::1]:2 --join [fd00::1]:1")).isEqualTo("30000");
        assertThat(share("--listen 127.0.0.1:7431")).isEmpty();
        assertThat(bash("QUORATE_JOIN=localhost:1 node_memory_mib . node")).isEmpty();
        write(
                "node.yaml",
                "# listen: localhost:1\nurl: http://localhost:9000\npeers:\n  1: \"a:1\"\n  2: a:2");
        assertThat(share("--config node.yaml")).isEqualTo("30000");
    }

    @ParameterizedTest
    @CsvSource({
        "0::/a/b, a/memory.max",
        "0::/a/b, a/b/memory.high",
        "4:memory:/a/b, memory/memory.limit_in_bytes"
    })
    void aContainersLimitCounts(String group, String limitFile) throws Exception {
        assertThat(share("--listen a:1")).isEmpty();
        write("proc/meminfo", "MemTotal:  " + (60_000 << 10) + " kB");
        write("proc/self/cgroup", group);
        write("sys/fs/cgroup/a/b/memory.max", "max");
        write("sys/fs/cgroup/" + limitFile, String.valueOf(2L << 30));
        assertThat(share("--listen a:1")).isEqualTo("2048");
        assertThat(share("--listen localhost:1")).isEqualTo("2048");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "touch .dockerenv",
                "mkdir -p run; touch run/.containerenv",
                "KUBERNETES_SERVICE_HOST=a"
            })
    void aContainerWithoutALimitKeepsTheStandardSizes(String container) throws Exception {
        write("proc/meminfo", "MemTotal:  " + (16_000 << 10) + " kB");
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", "max");
        String script =
                container + "; node_memory_mib . node --peers 1=n1:7433,2=n2:7433,3=n3:7433";
        assertThat(bash(script)).isEmpty();
        write("sys/fs/cgroup/memory.max", String.valueOf(8L << 30));
        assertThat(bash(script)).isEqualTo("8192");
    }

    @Test
    void theHeapDoesNotGrowBesideAGivenStorageMemory() throws Exception {
        write("proc/meminfo", "MemTotal:  " + (32_000 << 10) + " kB");
        assertThat(share("--listen a:1 --storage-memory 24GB")).isEmpty();
        assertThat(bash("QUORATE_STORAGE_MEMORY=24GB node_memory_mib . node")).isEmpty();
        write("node.yaml", "storage-memory: 24GB");
        assertThat(share("--config=node.yaml")).isEmpty();
        write("options", "--storage-memory 24GB");
        assertThat(share("@options")).isEmpty();
    }

    @Test
    void storageDoesNotGrowBesideAHeapThatFillsTheMachine() {
        assertThat(StorageOptions.defaultMemoryBytes(32L << 30, 28L << 30)).isEqualTo(512L << 20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"@options", "-XX:VMOptionsFile=options"})
    void aFileOfJvmOptionsMaySetASmallHeap(String option) throws Exception {
        assertThat(jvmFlags("QUORATE_JAVA_OPTS=" + option, 65_536)).doesNotContain("-Xms");
    }

    private String share(String arguments) throws Exception {
        return bash("node_memory_mib . node " + arguments);
    }

    private String jvmFlags(String variables, long share) throws Exception {
        return bash(
                variables
                        + "\nconfigure_jvm "
                        + share
                        + "; echo \"${jvm[*]} arenas=$MALLOC_ARENA_MAX\"");
    }

    private String bash(String script) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(
                        "bash",
                        "-euc",
                        "source \"$0\"; " + script,
                        Path.of("src/dist/libexec/jvm.sh").toAbsolutePath().toString());
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.directory(root.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }
}
