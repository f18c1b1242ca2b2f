package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.internal.recovery.StoredLog;
import io.quorate.server.net.LocalHub;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Ordinary errors on the command line end in one line and status 1, before any data is created.
@Timeout(60)
final class CommandErrorsTest {
    private static final String NODE = "node --data DIR --id 1 ";
    private static final String ALONE = NODE + "--peers 1=127.0.0.1:0 ";
    @TempDir private Path directory;

    @Test
    void takenPortsAreNamed() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertThat(error(ALONE + "--pg-port 0 --listen 127.0.0.1:" + port))
                    .contains(":" + port, "--listen");
            assertThat(error(ALONE + "--listen 127.0.0.1:0 --pg-port " + port))
                    .contains(":" + port, "--pg-port");
            assertThat(error("demo bank --console --http-port " + port))
                    .contains(":" + port, "--http-port");
            assertThat(error("start --data DIR --pg-port " + port))
                    .contains(":" + port, "--pg-port");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void invalidValuesAreNamed() {
        String node = NODE + "--listen 127.0.0.1:0 --pg-port 0 --peers ";
        assertThat(error(node.replace("--id 1", "--id 0") + "1=127.0.0.1:0")).contains("--id");
        assertThat(error(node + "1=127.0.0.1:0,1=localhost:0")).contains("node 1 twice");
        assertThat(error(node + "1=127.0.0.1:0,2=127.0.0.1:0")).contains("two nodes");
        assertThat(error(node + "1=127.0.0.1")).contains("host:port");
        assertThat(error(node + "1=127.0.0.1:70000")).contains("0 to 65535");
        assertThat(error("start --data DIR --pg-port 70000")).contains("--pg-port is 0 to 65535");
        assertThat(error("start --data DIR --temporary --pg-port 0")).contains("not both");
        assertThat(error("init --join 127.0.0.1:1 --postgres-version 16")).contains("15 or 18");
        assertThat(error("demo bank --http-port 0")).contains("needs --console");
        assertThat(error("demo bank --console --pg-port 70000"))
                .contains("--pg-port is 0 to 65535");
        assertThat(error("slt --url nonsense DIR")).contains("no address like postgresql://");
        assertThat(error("slt --url postgresql://127.0.0.1:1/none DIR/none.test"))
                .contains("none.test: no such file");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void startRefusesDataThatItCannotServe() throws IOException {
        Files.createDirectories(directory.resolve("n3/raft"));
        assertThat(error("start --data DIR --pg-port 0 --nodes 1")).contains("--nodes 3");
        assertThat(error("start --data DIR/n3 --pg-port 0")).contains("quorate node");
    }

    @Test
    void recoverRefusesDirectoriesThatDoNotFit() throws IOException {
        createLog("n1", 1, 7);
        createLog("copy", 1, 7);
        createLog("other", 2, 8);
        assertThat(errors("recover DIR/none --into DIR/new"))
                .contains("none is not the data directory");
        assertThat(error("recover DIR/n1 --into DIR/n1/new")).contains("must lie outside");
        assertThat(error("recover DIR/n1 --into DIR/copy")).contains("copy is not empty");
        assertThat(error("recover DIR/n1 --into DIR/new --plan --yes")).contains("not both");
        assertThat(directory.resolve("new")).doesNotExist();
        assertThat(errors("recover DIR/n1 DIR/copy --into DIR/new"))
                .contains("both belong to node 1");
        assertThat(errors("recover DIR/n1 DIR/other --into DIR/new"))
                .contains("different clusters");
        assertThat(error("start --data DIR/new --check-replicas-every 5"))
                .contains("--check-replicas-every is off or");
        assertThat(error("start --data DIR/new --disk-stall-timeout 0s"))
                .contains("--disk-stall-timeout is off or");
    }

    private void createLog(String name, int number, long clusterId) throws IOException {
        NodeId node = new NodeId(number);
        new StoredLog(
                        MachineEnv.of(
                                node,
                                directory.resolve(name),
                                new LocalHub().join(node),
                                new Running()),
                        clusterId)
                .close();
    }

    @Test
    void breakNeedsADirectoryCreatedWithIt() throws IOException {
        Files.createDirectories(directory.resolve("raft"));
        Files.createDirectories(directory.resolve("n1/raft"));
        assertThat(error(ALONE + "--listen 127.0.0.1:0 --pg-port 0 --break read-latest"))
                .contains("was not created with it");
        assertThat(error("demo bank --data DIR --break read-latest"))
                .contains("was not created with it");
    }

    private String error(String command) {
        String line = errors(command);
        assertThat(line).hasLineCount(1);
        return line;
    }

    /// A hint may follow on a second line.
    private String errors(String command) {
        StringWriter err = new StringWriter();
        String[] arguments =
                Arrays.stream(command.split(" "))
                        .map(word -> word.replace("DIR", directory.toString()))
                        .toArray(String[]::new);
        assertThat(QuorateCommand.commandLine().setErr(new PrintWriter(err)).execute(arguments))
                .isEqualTo(1);
        assertThat(err.toString()).startsWith("quorate: ");
        return err.toString();
    }
}
