package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Promise;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// ADMIN UPGRADE PARTITIONS loses power later and later, until it ends. Each table is whole in between, in its old form or
/// its new one.
@Scaled
final class PartitionUpgradeTest {
    private static final List<String> TABLES = List.of("early", "late");
    private static final double GROWTH = Tier.isLong() ? 1.1 : 4;

    private final Scenario scenario = new Scenario();
    private int rows = 30;

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void goesOnAfterEachLossOfPower() {
        scenario.startWith("two-tables");
        // Version 3 converts nothing by itself.
        scenario.upgradeTo(new VersionRange(2, 3));
        // A writer holds it up between the tables.
        Promise<String> upgrade = startBehind(scenario.connect(1));
        scenario.losePowerAndRestart();
        assertThat(upgrade.isDone()).isFalse();
        assertThat(checkAndWrite()).isEqualTo(1);

        int losses = 0;
        for (double millis = 4; ; millis *= GROWTH) {
            Connection writer = scenario.connect(1);
            upgrade = startBehind(writer);
            writer.run("ROLLBACK");
            if (scenario.world.runUntil(upgrade::isDone, Duration.ofMillis((long) millis))) {
                break;
            }
            scenario.losePowerAndRestart();
            losses++;
            if (checkAndWrite() == TABLES.size()) {
                // Only the answer was lost.
                upgrade = scenario.connect(2).start("ADMIN UPGRADE PARTITIONS");
                break;
            }
        }

        assertThat(losses).isPositive();
        assertThat(scenario.promptly(upgrade)).isEmpty();
        assertThat(checkAndWrite()).isEqualTo(TABLES.size());
    }

    @Test
    void flashbackCopiesPartitionsThatShareTheirStorage() {
        scenario.startWith("default-partition");
        scenario.upgrade();
        Connection client = scenario.connect(2);
        client.run("TRUNCATE p");
        client.run("FLASHBACK TABLE p TO BEFORE TRUNCATE RENAME TO q");
        client.run("ADMIN UPGRADE PARTITIONS");
        assertThat(client.query("ADMIN CHECK TABLE q")).isEmpty();
        assertThat(client.query("SELECT a.v, b.v FROM q_0 a, rest_restored b")).isEqualTo("5|6");
        assertThat(
                        client.query(
                                "SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace GROUP BY 1 HAVING count(*) > 1"))
                .isEmpty();
    }

    /// Starts the upgrade, and returns when it waits for a new transaction that writes the last table.
    private Promise<String> startBehind(Connection writer) {
        writer.run("BEGIN; INSERT INTO late VALUES (0, 0)");
        Promise<String> upgrade = scenario.connect(2).start("ADMIN UPGRADE PARTITIONS");
        for (int looks = 0;
                writer.query(
                                "SELECT pid FROM pg_locks WHERE NOT granted AND relation = 'late'::regclass")
                        .isEmpty();
                looks++) {
            assertThat(looks).as("the upgrade reaches the last table").isLessThan(100);
            scenario.world.runFor(Duration.ofMillis(200));
        }
        return upgrade;
    }

    /// Returns how many tables have partitions with their own storage.
    private long checkAndWrite() {
        Connection client = scenario.connect(3);
        rows++;
        for (String table : TABLES) {
            client.run("INSERT INTO %s VALUES (%d, %d)".formatted(table, rows, rows % 2));
            assertThat(client.query("SELECT count(*), sum(id) FROM " + table))
                    .isEqualTo(rows + "|" + rows * (rows + 1) / 2);
            assertThat(client.query("SELECT count(*) FROM " + table + "_0"))
                    .isEqualTo("" + rows / 2);
            assertThat(client.query("ADMIN CHECK TABLE " + table)).isEmpty();
        }
        return TABLES.stream()
                .filter(table -> client.query("EXPLAIN TABLE " + table).contains(table + "_1"))
                .count();
    }
}
