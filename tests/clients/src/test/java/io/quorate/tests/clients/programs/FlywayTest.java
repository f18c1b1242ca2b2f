package io.quorate.tests.clients.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.flywaydb.database.postgresql.PostgreSQLConfigurationExtension;
import org.junit.jupiter.api.Test;

@QuorateTest
class FlywayTest {
    private static final String SPENDING = "SELECT * FROM spending ORDER BY name";

    @Test
    void migratesValidatesAndCleans(QuorateCluster cluster) throws SQLException {
        AppDatabase database = AppDatabase.create(cluster, "flyway_alone");
        assertThat(flyway(database, 0, "base").load().migrate().migrationsExecuted).isEqualTo(3);
        assertThat(database.query(SPENDING)).containsExactly("ada|15.00", "grace|7.00");

        assertThatThrownBy(() -> flyway(database, 1, "base", "broken").load().migrate())
                .isInstanceOf(FlywayException.class)
                .hasMessageContaining("23503");
        assertThat(database.query("SELECT to_regclass('half')")).containsExactly("null");

        // As on PostgreSQL, a concurrent index build must not wait for Flyway's own transaction.
        FluentConfiguration unlocked = flyway(database, 2, "base", "later").cleanDisabled(false);
        unlocked.getConfigurationExtension(PostgreSQLConfigurationExtension.class)
                .setTransactionalLock(false);
        Flyway later = unlocked.load();
        assertThat(later.migrate().migrationsExecuted).isEqualTo(1);
        later.validate();
        later.repair();
        assertThat(later.info().current().getVersion()).hasToString("3");

        later.clean();
        assertThat(
                        database.query(
                                """
                                SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace
                                UNION ALL SELECT typname FROM pg_type WHERE typnamespace = 'public'::regnamespace
                                """))
                .isEmpty();
    }

    @Test
    void twoAtOnceApplyEachMigrationOnce(QuorateCluster cluster) throws Exception {
        AppDatabase database = AppDatabase.create(cluster, "flyway_twice");
        List<Callable<Integer>> migrations = new ArrayList<>();
        for (int node = 0; node < 2; node++) {
            Flyway flyway = flyway(database, node, "base").load();
            migrations.add(() -> flyway.migrate().migrationsExecuted);
        }
        int executed = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            for (Future<Integer> each : threads.invokeAll(migrations)) {
                executed += each.get();
            }
        }
        assertThat(executed).isEqualTo(3);
        assertThat(database.query(SPENDING)).containsExactly("ada|15.00", "grace|7.00");
    }

    private static FluentConfiguration flyway(AppDatabase database, int node, String... folders) {
        return Flyway.configure()
                .dataSource(database.dataSource(node))
                .locations(
                        Stream.of(folders)
                                .map(folder ->
                                        "filesystem:src/test/resources/programs/flyway/" + folder)
                                .toArray(String[]::new));
    }
}
