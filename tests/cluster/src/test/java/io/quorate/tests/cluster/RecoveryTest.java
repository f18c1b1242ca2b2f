package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What docs/cluster.md promises an operator, on real processes.
@LongTier
final class RecoveryTest {
    private static final String MAIN = QuorateCommand.class.getName();
    @TempDir private Path directory;

    @Test
    void aNodeWaitsForAMajorityForMoreThanAMinute() {
        try (NodeProcesses nodes = new NodeProcesses(MAIN, 2, directory, null)) {
            nodes.kill(0);
            nodes.kill(1);
            int before = nodes.said(0).length();
            nodes.restart(0);
            for (int notices : List.of(4, 8)) {
                Await.until(
                        "the node says that it waits",
                        () ->
                                nodes.said(0)
                                                .substring(before)
                                                .split("waiting for a majority")
                                                .length
                                        > notices);
            }
            nodes.restart(1);
            nodes.awaitReady(0);
            assertThat(nodes.halts()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStepsThatACorruptNodePrintsRebuildIt(boolean replacesDisk)
            throws IOException, SQLException {
        try (NodeProcesses nodes = new NodeProcesses(MAIN, 3, directory, null)) {
            String url = nodes.urls().getFirst();
            Sql.execute(url, "CREATE TABLE t AS SELECT generate_series(1, 300) AS id");
            Sql.execute(url, "ALTER TABLE t SPLIT AT RANDOM 3 SEED 1");
            int victim = 0;
            Await.until("the node votes in all groups", () -> Sql.votes(url) >= 5);
            long votes = Sql.votes(url);
            Path data = nodes.directoryOf(victim);
            nodes.kill(victim);
            try (Stream<Path> files = Files.list(data.resolve("kv"))) {
                for (Path sst : files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                    byte[] bytes = Files.readAllBytes(sst);
                    bytes[10] ^= 1;
                    Files.write(sst, bytes);
                }
            }
            nodes.restart(victim);
            Await.until("the node stops", () -> !nodes.isRunning(victim));
            assertThat(nodes.said(victim)).contains("is corrupt", data + ", aside");

            if (replacesDisk) {
                Files.move(data, directory.resolve("corrupt"));
            }
            nodes.restart(victim);
            Await.until("the node votes again", () -> Sql.votes(url) == votes);
            assertThat(Files.isDirectory(data.resolve("kv.corrupt-1"))).isEqualTo(!replacesDisk);
            nodes.kill(1);
            Await.until(
                    "it serves with one other node",
                    () -> Sql.longs(url, "SELECT count(*) FROM t").equals(List.of(300L)));
        }
    }
}
