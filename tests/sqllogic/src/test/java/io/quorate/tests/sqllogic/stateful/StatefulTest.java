package io.quorate.tests.sqllogic.stateful;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tests.sqllogic.cluster.Database;
import io.quorate.tests.sqllogic.cluster.MemoryDatabase;
import io.quorate.tests.sqllogic.cluster.RestlessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generated sessions give PostgreSQL's results statement by statement, and leave consistent tables.
///
/// A rare seed differs without a bug: if one foreign key cascades to a row that another protects, the order
/// of the deleted rows decides the outcome.
@Scaled
final class StatefulTest {
    private static final int STATEMENTS = 200;
    private static final int SHOWN_MAX = Integer.getInteger("quorate.shown", 3);

    @TempDir private Path data = Path.of("");

    @Test
    void inMemory() throws IOException, InterruptedException {
        try (PostgresServer postgres = startPostgres();
                Database memory = new MemoryDatabase()) {
            run(postgres, memory, Seeds.of(3, 60));
        }
    }

    @Test
    void onARestlessCluster() throws IOException, InterruptedException {
        try (PostgresServer postgres = startPostgres();
                RestlessCluster cluster =
                        RestlessCluster.withoutForwarding(data, Seeds.single(1))) {
            run(postgres, cluster, Seeds.of(1, 20));
            cluster.assertDisturbed();
        }
    }

    /// Forwarded statements bypass the disturbances, so a seed may meet none.
    @Test
    @LongTier
    void throughAForwardingGateway() throws IOException, InterruptedException {
        try (PostgresServer postgres = startPostgres();
                RestlessCluster cluster = new RestlessCluster(data, Seeds.single(1))) {
            run(postgres, cluster, Seeds.of(1, 20));
            assertThat(cluster.onGateway("quorate_sql_forwarded_total")).isPositive();
        }
    }

    private static PostgresServer startPostgres() throws IOException, InterruptedException {
        return PostgresServer.start();
    }

    private static void run(PostgresServer postgres, Database database, Seeds seeds)
            throws IOException {
        List<Long> failed = new ArrayList<>();
        int generated = 0;
        int accepted = 0;
        for (long seed : seeds) {
            if (failed.size() == SHOWN_MAX) {
                break;
            }
            List<String> history;
            Optional<Lockstep.Difference> difference;
            try (Lockstep both = new Lockstep(postgres, database)) {
                Workload workload = new Workload(seed, both);
                workload.run(STATEMENTS);
                generated += workload.generated();
                accepted += workload.accepted();
                history = both.history();
                difference = both.finish();
            }
            if (difference.isPresent()) {
                failed.add(seed);
                System.out.printf(
                        "-- -Dquorate.seed=%d%n%s%n%n",
                        seed, new Shrinker(postgres, database, history, difference.get()).report());
            }
        }
        System.out.printf("%d statements, of which PostgreSQL accepted %d%n", generated, accepted);
        failed.stream().findFirst().ifPresent(seeds::blame);
        assertThat(failed).as("seeds that differ; their statements are in the output").isEmpty();
        assertThat(accepted)
                .as("statements that had an effect to compare")
                .isGreaterThan(generated / 3);
    }
}
