package io.quorate.tests.cluster.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.cluster.Await;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes in a process with few file descriptors, on a data directory that was open to other users.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Scaled
final class DescriptorLimitTest {
    private static final int DESCRIPTORS = 600;
    private static final int SILENT_SOCKETS = 150;
    private static final int CURSORS = 200;

    private final List<AutoCloseable> sockets = new ArrayList<>();
    private Path data;
    private Path log;
    private Process process;
    private List<Integer> ports;
    private List<Integer> httpPorts;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        data = directory.resolve("data");
        log = directory.resolve("log");
        for (String old : List.of("", "n1", "n1/raft")) {
            Files.setPosixFilePermissions(
                    Files.createDirectory(data.resolve(old)),
                    PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        String shell = "umask 022; ulimit -n " + DESCRIPTORS + "; exec \"$@\"";
        List<String> command = new ArrayList<>(List.of("sh", "-c", shell, "sh"));
        int java = command.size();
        command.addAll(
                NodeProcesses.commandLine(
                        QuorateCommand.class.getName(),
                        List.of("start", "--pg-port=0", "--http-port=0", "--data=" + data)));
        // The selectors of a large machine take a good part of the limit.
        command.add(java + 1, "-XX:ActiveProcessorCount=32");
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Await.until("it runs", () -> said().contains("Ctrl-C") || !process.isAlive());
        ports = portsAfter("(?:postgresql://|,)").stream().distinct().toList();
        httpPorts = portsAfter("http://");
        assertThat(ports).as(this::said).hasSize(3);
    }

    @AfterAll
    void stop() throws Exception {
        process.destroyForcibly().onExit().join();
        for (AutoCloseable socket : sockets) {
            socket.close();
        }
    }

    @Test
    void directoriesArePrivate() throws IOException {
        for (String name : List.of("", "n1", "n1/raft", "n1/kv", "n2", "n2/raft", "n2/kv")) {
            assertThat(mode(data.resolve(name))).as(name).isEqualTo("rwx------");
        }
        assertThat(mode(data.resolve("n2/raft/LOCK"))).isEqualTo("rw-------");
    }

    @Test
    void clientsCannotTakeTheDescriptorsOfTheStorage() throws Exception {
        RawClient owner = socket(ports.getFirst());
        assertThat(owner.start()).isEqualTo("ok");
        assertThat(owner.query("CREATE ROLE low LOGIN PASSWORD 'p'; CREATE TABLE t (v text)"))
                .isEqualTo("ok");
        int most = Integer.parseInt(owner.query("SHOW max_connections"));
        assertThat(most).isBetween(20, DESCRIPTORS / 6);
        assertThat(said()).contains("max_connections is lowered");
        assertThat(owner.query("SHOW superuser_reserved_connections")).isEqualTo("3");
        for (int node = 0; node < ports.size(); node++) {
            fillSlots(node, most - (node == 0 ? 1 : 0));
            for (int i = 0; i < SILENT_SOCKETS; i++) {
                socket(ports.get(node));
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), httpPorts.get(node)));
            }
        }
        holdTemporaryFiles(owner);
        // The log and the engine need new files for this.
        String insert = "INSERT INTO t SELECT repeat('x', 1 << 20) FROM generate_series(1, 12)";
        int inserts = Tier.size(1, 12);
        for (int i = 0; i < inserts; i++) {
            assertThat(owner.query(insert)).isEqualTo("ok");
        }
        assertThat(owner.query("SELECT count(*) FROM t")).isEqualTo(String.valueOf(12 * inserts));
        assertThat(said()).doesNotContain("Too many open files", "halts");
    }

    /// Takes all of a node's free slots: first as a role without privileges, then as a superuser.
    private void fillSlots(int node, int free) throws Exception {
        int port = ports.get(node);
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/quorate?sslmode=disable";
        for (int open = 0; open < free - 3; open++) {
            sockets.add(DriverManager.getConnection(url, "low", "p"));
        }
        assertThatThrownBy(() -> DriverManager.getConnection(url, "low", "p"))
                .hasMessageContaining("remaining connection slots are reserved")
                .isInstanceOfSatisfying(
                        SQLException.class,
                        error -> assertThat(error.getSQLState()).isEqualTo("53300"));
        try (HttpClient browser = HttpClient.newHttpClient()) {
            URI page = URI.create("http://127.0.0.1:" + httpPorts.get(node) + "/api/transactions");
            HttpResponse<String> response =
                    browser.send(
                            HttpRequest.newBuilder(page).build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
        for (int reserved = 0; reserved < 3; reserved++) {
            assertThat(socket(port).start()).isEqualTo("ok");
        }
        assertThat(socket(port).start()).startsWith("53300 sorry, too many clients");
    }

    private void holdTemporaryFiles(RawClient client) throws IOException {
        assertThat(client.query("SET work_mem = '64kB'")).isEqualTo("ok");
        String rows = "SELECT g, repeat('x', 2000) FROM generate_series(1, 60) g";
        for (int i = 0; i < CURSORS; i++) {
            assertThat(client.query("DECLARE c" + i + " SCROLL CURSOR WITH HOLD FOR " + rows))
                    .isEqualTo("ok");
            assertThat(client.query("FETCH ABSOLUTE 50 FROM c" + i)).isEqualTo("50");
        }
        try (Stream<Path> files = Files.list(data.resolve("n1/temporary"))) {
            assertThat(files)
                    .hasSizeGreaterThanOrEqualTo(CURSORS)
                    .allSatisfy(file -> assertThat(mode(file)).isEqualTo("rw-------"));
        }
    }

    private RawClient socket(int port) throws IOException {
        RawClient client = new RawClient(port);
        sockets.add(client);
        return client;
    }

    private List<Integer> portsAfter(String prefix) {
        return Pattern.compile(prefix + "127\\.0\\.0\\.1:(\\d+)")
                .matcher(said())
                .results()
                .map(match -> Integer.parseInt(match.group(1)))
                .toList();
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private String said() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
