package io.quorate.tests.cluster.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The scripts of a checkout fetch a JDK from a local mirror. The JDK is a stand-in, whose checksum replaces the pinned ones.
final class JdkDownloadTest {
    private static final String TOOLS =
            "bash curl cut gzip mkdir mv readlink rm sed sha256sum tar uname";

    enum Reply {
        WHOLE,
        STALLED,
        MISSING,
        CUT_OFF,
        ALTERED
    }

    private final Map<String, String> environment = new HashMap<>();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile Reply reply = Reply.WHOLE;
    private Path checkout;
    private Path bin;
    private Path cache;
    private Path home;
    private HttpServer mirror;

    @BeforeEach
    void createMachineWithoutJdk(@TempDir Path directory) throws Exception {
        checkout = directory.resolve("my checkout");
        Files.createDirectories(checkout.resolve("server/src"));
        for (String path : List.of(".mvn", "server/src/dist")) {
            Subprocess.run("cp", "-R", "../../" + path, checkout.resolve(path).toString());
        }
        replace("server/src/dist/libexec/jvm.sh", " /(usr|opt|Library)/", " /nonexistent/");
        bin = Files.createDirectory(directory.resolve("bin"));
        for (String tool : TOOLS.split(" ")) {
            String path = Subprocess.run("sh", "-c", "command -v " + tool).strip();
            script(bin.resolve(tool), "exec '" + path + "' \"$@\"");
        }
        // A Java that runs programs, but does not tell where it is.
        script(
                bin.resolve("java"),
                "[ \"$2\" = -version ] || exec '%s/bin/java' \"$@\""
                        .formatted(System.getProperty("java.home")));
        cache = directory.resolve("my cache/quorate-build");
        environment.putAll(
                Map.of(
                        "PATH",
                        bin.toString(),
                        "checkout",
                        checkout.toString(),
                        "XDG_CACHE_HOME",
                        cache.getParent().toString()));

        String name = "jdk-" + Subprocess.run(0, shell("echo $jdk_release")).strip();
        home = cache.resolve(name);
        script(Files.createDirectories(directory.resolve(name + "/bin")).resolve("javac"), "");
        Files.writeString(directory.resolve(name + "/release"), "JAVA_VERSION=\"25.0.3\"\n");
        Subprocess.run("tar", "-czf", directory + "/jdk.tgz", "-C", directory.toString(), name);
        byte[] archive = Files.readAllBytes(directory.resolve("jdk.tgz"));
        replace(
                ".mvn/jdk.sha256",
                "\\p{XDigit}{64}",
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(archive)));

        mirror = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        mirror.createContext("/jdks/", exchange -> serve(exchange, archive));
        mirror.start();
        environment.put(
                "QUORATE_JDK_MIRROR",
                "http://127.0.0.1:" + mirror.getAddress().getPort() + "/jdks/");
    }

    @AfterEach
    void stopMirror() {
        mirror.stop(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theJdkIsDownloadedOnce(boolean hasCurl) throws IOException {
        if (!hasCurl) {
            Files.delete(bin.resolve("curl"));
        }
        assertThat(Subprocess.run(0, provide()))
                .contains("Downloading Temurin")
                .endsWith(home + "\n");
        environment.put("QUORATE_DOWNLOADS", "off");
        assertThat(Subprocess.run(0, provide())).isEqualTo(home + "\n");
        assertThat(requests).hasValue(1);
        assertThat(cache.toFile().listFiles()).containsExactly(home.toFile());
    }

    @ParameterizedTest
    @EnumSource(names = {"MISSING", "CUT_OFF", "ALTERED"})
    void aBrokenDownloadLeavesNothing(Reply broken) throws IOException {
        reply = broken;
        assertThat(Subprocess.run(1, provide()))
                .contains(
                        broken == Reply.ALTERED ? "SHA-256" : "failed",
                        "QUORATE_JDK_MIRROR",
                        "JAVA_HOME");
        assertThat(cache).isEmptyDirectory();
    }

    @Test
    void anInterruptedDownloadLeavesNothing() throws IOException {
        reply = Reply.STALLED;
        try (Subprocess launcher = new Subprocess(provide())) {
            Await.until("the download has begun", () -> requests.get() == 1);
            launcher.terminate();
            assertThat(launcher.awaitExit(1)).contains("interrupted", "Try again");
        }
        assertThat(cache).isEmptyDirectory();
    }

    @Test
    void theFilesOfAKilledDownloadAreRemoved() throws IOException {
        Files.createDirectories(
                cache.resolve("partial-jdk." + Subprocess.run("sh", "-c", "echo $$").strip()));
        Subprocess.run(0, provide());
        assertThat(cache.toFile().listFiles()).containsExactly(home.toFile());
    }

    @Test
    void concurrentStartsEndWithOneJdk() throws IOException {
        try (Subprocess first = new Subprocess(provide());
                Subprocess second = new Subprocess(provide())) {
            assertThat(List.of(first.awaitExit(0), second.awaitExit(0)))
                    .allMatch(output -> output.endsWith(home + "\n"));
        }
        assertThat(cache.toFile().listFiles()).containsExactly(home.toFile());
        assertThat(home.toFile().list()).containsExactlyInAnyOrder("bin", "release");
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "never"})
    void nothingIsRequestedUnlessDownloadsAreOn(String value) throws IOException {
        environment.put("QUORATE_DOWNLOADS", value);
        assertThat(Subprocess.run(1, provide())).contains("QUORATE_DOWNLOADS is");
        assertThat(requests).hasValue(0);
        assertThat(cache).doesNotExist();
    }

    private void serve(HttpExchange exchange, byte[] archive) throws IOException {
        requests.incrementAndGet();
        if (reply == Reply.STALLED) {
            return;
        }
        try (exchange) {
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(reply == Reply.MISSING ? 404 : 200, archive.length);
            if (reply == Reply.CUT_OFF) {
                exchange.getResponseBody().write(archive, 0, archive.length / 2);
                exchange.getResponseBody().flush();
                throw new IOException("the server closes the connection");
            }
            exchange.getResponseBody()
                    .write(reply == Reply.ALTERED ? new byte[archive.length] : archive);
        }
    }

    private ProcessBuilder provide() {
        return shell("provide_jdk; echo \"$JAVA_HOME\"");
    }

    private ProcessBuilder shell(String commands) {
        ProcessBuilder builder =
                new ProcessBuilder(
                        "bash",
                        "-euo",
                        "pipefail",
                        "-c",
                        "source \"$checkout/.mvn/jdk.sh\"; " + commands);
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }

    private void replace(String path, String pattern, String text) throws IOException {
        Path file = checkout.resolve(path);
        Files.writeString(file, Files.readString(file).replaceAll(pattern, text));
    }

    private static void script(Path file, String text) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
