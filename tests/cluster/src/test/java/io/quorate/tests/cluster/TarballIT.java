package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.JdbcUrls;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.util.Environment;

/// The tarball works under the conditions of an [Installation].
final class TarballIT {
    private static Installation installation;

    @BeforeAll
    static void unpack(@TempDir Path directory) throws IOException {
        installation = new Installation(directory);
    }

    @AfterAll
    static void uninstall() throws IOException {
        installation.uninstall();
    }

    @Test
    void shipsItsLicenceAndManual() {
        for (String file :
                List.of("LICENSE", "NOTICE", "README.md", "docs/reference/operations/install.md")) {
            assertThat(installation.home.resolve(file)).isNotEmptyFile();
        }
    }

    @Test
    void shipsTheExamplesThatTheManualLinks() {
        for (String file :
                List.of(
                        "junit/pom.xml",
                        "prometheus/alerts.yml",
                        "spring-boot/README.md",
                        "systemd/quorate.service",
                        "systemd/quorate.env",
                        "kubernetes/quorate.yaml",
                        "grafana/quorate.json")) {
            assertThat(installation.home.resolve("examples").resolve(file)).isNotEmptyFile();
        }
    }

    @Test
    @DisabledIfSystemProperty(named = "platform", matches = "all")
    void takesAtMost100Megabytes() throws IOException {
        assertThat(Files.size(Installation.TARBALL)).isLessThanOrEqualTo(100_000_000);
    }

    @Test
    void aTarballForAnotherPlatformSaysSo(@TempDir Path directory) throws IOException {
        Installation other = new Installation(directory);
        try {
            removeNativeLibrary(other.home.resolve("lib"));
            String port = "--pg-port=" + FreePorts.take(1).getFirst();
            assertThat(Subprocess.run(1, other.quorate(Map.of(), "start", "--nodes=1", port)))
                    .contains(
                            "built for another platform",
                            System.getProperty("os.arch"),
                            "-Dplatform")
                    .doesNotContain("Exception");
        } finally {
            other.uninstall();
        }
    }

    @Test
    void startServesSqlUntilSigterm() throws IOException, SQLException {
        int port = FreePorts.take(1).getFirst();
        String url = JdbcUrls.ofLoopbackPort(port);
        try (Subprocess server =
                new Subprocess(
                        installation.quorate(
                                Map.of(), "start", "--nodes=1", "--pg-port=" + port))) {
            assertThat(server.awaitOutput("psql -h")).doesNotContainIgnoringCase("warning");
            Sql.execute(url, "CREATE TABLE t (id BIGINT PRIMARY KEY)");
            Sql.execute(url, "INSERT INTO t VALUES (42)");
            assertThat(Sql.longs(url, "SELECT id FROM t")).containsExactly(42L);
            server.terminate();
            server.awaitExit(0);
            assertThatThrownBy(() -> Sql.longs(url, "SELECT 1")).isInstanceOf(SQLException.class);
        }
        Path data = installation.workingDirectory.resolve("quorate-data");
        assertThat(Files.getAttribute(data, "unix:uid")).isNotEqualTo(0);
    }

    @Test
    void bankDemoBalances() throws IOException {
        assertThat(Subprocess.run(0, installation.quorate(Map.of(), "demo", "bank", "--seconds=4")))
                .contains("The books balance.")
                .doesNotContainIgnoringCase("warning");
    }

    @Test
    void heapIsASizeOrAShareOfMemoryAndJavaOptionsOverrideIt() throws IOException {
        assertThat(flags("64m", "")).contains("-XX:MaxHeapSize=" + (64 << 20));
        assertThat(flags("50%", "-XX:MaxRAM=1g")).contains("-XX:MaxHeapSize=" + (512 << 20));
        assertThat(flags("", "-Xmx384m")).contains("-XX:MaxHeapSize=" + (384 << 20));
    }

    @Test
    void onlyServersAllocateTheirHeapAtStart() throws IOException {
        String[] allocated = {"-XX:+AlwaysPreTouch", "-XX:InitialHeapSize=" + (64 << 20)};
        assertThat(flags("node", "64m", "-XX:MaxRAM=1g")).contains(allocated);
        assertThat(flags("drain", "64m", "-XX:MaxRAM=1g"))
                .contains("-XX:MaxHeapSize=" + (64 << 20))
                .doesNotContain(allocated);
    }

    @Test
    void theCollectorIsG1UnlessTheOptionsNameShenandoah() throws IOException {
        assertThat(flags("", "-Xmx384m"))
                .contains("-XX:+UseG1GC", "-XX:InitialHeapSize=" + (384 << 20));
        assumeFalse(System.getProperty("java.vendor").startsWith("Oracle"));
        assertThat(flags("", "-Xms256m -XX:+ShenandoahUncommit")).contains("-XX:+UseShenandoahGC");
    }

    /// The earlier defaults: Shenandoah, which unlocked experimental options, and the parallel collector on Oracle's JDK.
    @Test
    void optionsForTheEarlierDefaultCollectorsStillWork() throws IOException {
        assertThat(flags("", "-XX:+TrustFinalNonStaticFields")).contains("-XX:+UseG1GC");
        assertThat(flags("", "-XX:+UseParallelGC")).contains("-XX:+UseParallelGC");
        assertThat(flags("", "-XX:-UseParallelGC -XX:+UseSerialGC")).contains("-XX:+UseSerialGC");
    }

    @Test
    void invalidSettingsAreNamed() throws IOException {
        for (String name : List.of("QUORATE_HEAP", "QUORATE_GC")) {
            assertThat(Subprocess.run(1, installation.quorate(Map.of(name, "150%"), "--version")))
                    .startsWith("quorate: " + name + " is '150%'");
        }
    }

    private static void removeNativeLibrary(Path lib) throws IOException {
        Subprocess.run("chmod", "-R", "u+w", lib.toString());
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "rocksdbjni-*.jar");
                FileSystem jar = FileSystems.newFileSystem(jars.iterator().next())) {
            Files.delete(jar.getPath(Environment.getJniLibraryFileName("rocksdb")));
        }
    }

    private static String flags(String heap, String options) throws IOException {
        return flags("start", heap, options);
    }

    private static String flags(String command, String heap, String options) throws IOException {
        Map<String, String> environment =
                Map.of(
                        "QUORATE_HEAP",
                        heap,
                        "QUORATE_JAVA_OPTS",
                        options + " -XX:+PrintCommandLineFlags --version");
        return Subprocess.run(0, installation.quorate(environment, command));
    }
}
