package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.Turns;
import io.quorate.server.migrate.Consent;
import io.quorate.server.migrate.Migration;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.Target;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The steps, repeated after a finished migration, succeed only for what still holds.
@Scaled
final class RepeatedMigrationTest {
    private final StringBuilder printed = new StringBuilder();

    @Test
    void aTrialMoveDoesNotPassForTheRealOne(@TempDir Path postgres, @TempDir Path data)
            throws IOException, SQLException, InterruptedException {
        try (SourceServer source = new SourceServer(postgres, 15);
                LocalCluster cluster =
                        LocalCluster.start(
                                1,
                                data,
                                1,
                                NodeFaults.NONE,
                                (_, reason, cause) -> Assertions.fail(reason, cause))) {
            String url =
                    "jdbc:postgresql://127.0.0.1:%d/quorate?user=quorate"
                            .formatted(cluster.listen("127.0.0.1", 0, false).getFirst());
            String from = source.url("shop");
            String to = url.replace("/quorate?", "/shop?");
            for (String database : List.of("shop", "twin")) {
                Sql.execute(source.url("postgres"), "CREATE DATABASE " + database);
                write(
                        source.url(database),
                        "CREATE TABLE t (n int PRIMARY KEY); INSERT INTO t VALUES (1); CREATE SEQUENCE s; SELECT lo_from_bytea(77, 'old')");
            }
            Migration shop = migration(source.database("shop"), url);
            Migration twin = migration(source.database("twin"), url);
            shop.start();
            shop.finishTrial(false, Set.of());

            Sql.execute(to, "INSERT INTO t VALUES (-1)");
            shop.finishTrial(false, Set.of());
            assertThatThrownBy(() -> twin.finish(false, Set.of(), null))
                    .hasMessageContaining("another server or database");

            List<String> writes =
                    List.of(
                            "INSERT INTO t SELECT generate_series(2, 500)",
                            "DELETE FROM t WHERE n > 1; SELECT lo_put(77, 0, 'new')",
                            "SELECT lo_put(77, 0, 'old'), nextval('s')");
            for (String write : Tier.isLong() ? writes : writes.subList(0, 1)) {
                write(from, write);
                assertThatThrownBy(() -> shop.finish(false, Set.of(), null), write)
                        .hasMessageContaining("the source has been written since");
            }
            assertThat(shop.check(null)).isFalse();
            assertThat(printed).contains("the database exists in the target");
            assertThatThrownBy(shop::start).hasMessageContaining("remove the blockers");

            // Release 0.4.0 stored no fingerprint.
            Sql.execute(to, "ALTER DATABASE shop RESET quorate_migrate.source");
            assertThatThrownBy(() -> shop.finish(false, Set.of(), null))
                    .hasMessageContaining("left no record");
            assertThat(Sql.longs(to, "TABLE t ORDER BY 1")).containsExactly(-1L, 1L);
        }
    }

    /// Writes without statistics, which could arrive late and look like a running application.
    private static void write(String url, String sql) throws SQLException {
        Sql.execute(url, "SET track_counts = off; " + sql);
    }

    private Migration migration(Source source, String url) {
        return new Migration(
                new MachineTasks(Turns.ofThisProcess(), Assertions::fail),
                source,
                new Target(List.of(url), "shop"),
                new Consent(false, false, Set.of(), Set.of()),
                printed::append);
    }
}
