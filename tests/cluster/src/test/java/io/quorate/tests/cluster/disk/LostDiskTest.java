package io.quorate.tests.cluster.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A `quorate node` process whose data directory is gone is started again with the same command line.
/// It is whole when it votes in every group; from then on any other node may fail.
@Scaled
final class LostDiskTest {
    private static final int LOST = Tier.size(1, 3);

    @TempDir private Path directory = Path.of("");

    @Test
    @LongTier
    void aNodeThatLostItsDataIsMadeWholeByTheOthers() throws SQLException, IOException {
        try (NodeProcesses nodes =
                new NodeProcesses(QuorateCommand.class.getName(), 3, directory, null)) {
            List<String> urls = nodes.urls();
            Sql.execute(urls.getFirst(), "CREATE TABLE t (id BIGINT PRIMARY KEY)");
            Sql.execute(urls.getFirst(), "ALTER TABLE t SPLIT AT (100), (200)");
            Sql.execute(urls.getFirst(), "INSERT INTO t SELECT generate_series(1, 300)");
            long whole = Sql.votes(urls.getFirst());
            for (int lost = 0; lost < LOST; lost++) {
                int number = lost;
                nodes.kill(lost);
                delete(directory.resolve("node-" + (lost + 1)));
                nodes.restart(lost);
                Await.until(
                        "node " + (lost + 1) + " votes in all groups",
                        () -> Sql.votes(urls.get(number)) == whole);
                int other = (lost + 1) % 3;
                nodes.kill(other);
                Await.until(
                        "the node that was filled serves with one other",
                        () ->
                                Sql.longs(urls.get(number), "SELECT count(*) FROM t")
                                        .equals(List.of(300L)));
                nodes.restart(other);
                nodes.awaitReady(other);
            }
            assertThat(Sql.longs(urls.getLast(), "SELECT id FROM t ORDER BY id")).hasSize(300);
        }
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> paths = Files.walk(tree)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
