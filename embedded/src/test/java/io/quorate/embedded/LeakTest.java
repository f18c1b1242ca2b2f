package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs before [FaultsTest], whose cluster lives until the JVM ends.
@org.junit.jupiter.api.Order(1)
@EnabledOnOs(OS.LINUX)
class LeakTest {
    @Test
    void aClusterClosedUnderFaultsLeavesNoThreadPortOrOpenFile(@TempDir Path work)
            throws Exception {
        QuorateCluster.Options options =
                QuorateCluster.Options.DEFAULT.withDirectory(work.resolve("data"));
        int port;
        try (QuorateCluster cluster = QuorateCluster.start(options)) {
            port = cluster.port(1);
            Connection abandoned = cluster.dataSource(1).getConnection();
            Sql.run(abandoned, "CREATE TABLE kept (id int); INSERT INTO kept VALUES (7)");
            Sql.run(abandoned, "LISTEN anything");
            Sql.run(abandoned, "BEGIN; UPDATE kept SET id = 8");
            cluster.restart(2);
            cluster.pause(3);
            assertThat(threads(work.resolve("during"))).contains("io.quorate.raftstore");
        }
        assertThat(
                        threads(work.resolve("after"))
                                .lines()
                                .filter(line ->
                                        line.contains("io.quorate.")
                                                || line.contains("io.netty.channel")))
                .allMatch(line -> line.matches(".*(LeakTest|worker.Execution|LongWaits).*"));
        assertThatThrownBy(() -> new Socket(InetAddress.ofLiteral("127.0.0.1"), port).close())
                .isInstanceOf(ConnectException.class);
        assertThat(openFiles()).noneMatch(file -> file.startsWith(work));

        try (QuorateCluster again = QuorateCluster.start(options)) {
            assertThat(Sql.run(again.dataSource(), "TABLE kept")).isEqualTo("7");
        }
    }

    /// The stacks of all threads, virtual ones included.
    private static String threads(Path file) throws IOException {
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .dumpThreads(file.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
        return Files.readString(file);
    }

    private static List<Path> openFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            for (Path descriptor : (Iterable<Path>) descriptors::iterator) {
                files.add(Files.readSymbolicLink(descriptor));
            }
        }
        return files;
    }
}
