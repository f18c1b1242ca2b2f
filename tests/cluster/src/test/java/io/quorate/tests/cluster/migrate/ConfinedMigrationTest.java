package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.Turns;
import io.quorate.server.migrate.Consent;
import io.quorate.server.migrate.Migration;
import io.quorate.server.migrate.side.Target;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.GrowingCluster;
import io.quorate.tests.cluster.Sql;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A move from PostgreSQL during which a table of the target gets `replica_zones`.
@LongTier
final class ConfinedMigrationTest {
    @Test
    void aConfinedTableIsComparedWithoutTheChangeLog(@TempDir Path postgres, @TempDir Path data)
            throws Exception {
        try (SourceServer source = new SourceServer(postgres, 15);
                GrowingCluster cluster = new GrowingCluster(data, 1)) {
            cluster.start(1, "--id", "1", "--peers", "1=" + cluster.address(1), "--zone", "eu/a");
            Sql.execute(source.url("postgres"), "CREATE DATABASE shop");
            Sql.execute(
                    source.url("shop"),
                    """
                    SET track_counts = off;
                    CREATE TABLE "Client" (id int PRIMARY KEY); INSERT INTO "Client" VALUES (1);
                    CREATE TABLE price (id int PRIMARY KEY)
                    """);
            cluster.awaitServing(1, 1);
            Supplier<Migration> step =
                    () ->
                            new Migration(
                                    new MachineTasks(Turns.ofThisProcess(), Assertions::fail),
                                    source.database("shop"),
                                    new Target(List.of(cluster.url(1)), "shop"),
                                    new Consent(false, true, Set.of(), Set.of()),
                                    _ -> {});
            String target =
                    "jdbc:postgresql://127.0.0.1:%d/shop?user=quorate".formatted(cluster.pgPort(1));
            step.get().start();
            Sql.execute(target, "ALTER TABLE \"Client\" SET (replica_zones = eu)");

            step.get().verify(Set.of(), false, null);

            assertThat(
                            Sql.longs(
                                    target,
                                    "SELECT (tablename = 'price')::int FROM pg_publication_tables"))
                    .containsExactly(1L);
            Sql.execute(target, "INSERT INTO \"Client\" VALUES (2)");
            assertThatThrownBy(() -> step.get().finish(false, Set.of(), null))
                    .hasMessageContaining("public.\"Client\"");
            Sql.execute(target, "DELETE FROM \"Client\" WHERE id = 2");
            String back =
                    "host=127.0.0.1 port=%d dbname=shop user=quorate".formatted(cluster.pgPort(1));
            assertThatThrownBy(() -> step.get().finish(false, Set.of(), back))
                    .hasMessageContaining("outside its replica_zones")
                    .hasMessageNotContaining("connection string");
            step.get().finish(false, Set.of(), null);
        }
    }
}
