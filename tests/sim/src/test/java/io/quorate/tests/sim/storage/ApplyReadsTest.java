package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.tests.sim.storage.CountedStores.Connection;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Counts what the three stores read from RocksDB while they apply the log.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApplyReadsTest {
    private CountedStores stores;
    private int tables;

    @BeforeAll
    void start(@TempDir Path directory) {
        stores = new CountedStores(directory, VersionRange.SUPPORTED);
    }

    @AfterAll
    void stop() {
        stores.close();
    }

    /// Rows 1 and 2 lie in one region with the indexes, unless the table is split. A statement outside
    /// a block is optimistic. The longest rows have their values apart from their records.
    @ParameterizedTest
    @CsvSource({
        "300, false",
        "1500, false",
        "1500, true",
        "8000, true",
        "20000, false",
        "20000, true"
    })
    void applyingAChangeReadsNothing(int rowBytes, boolean isSplit) {
        Connection client = stores.connect(1);
        String table = wideRows(stores, client, rowBytes, isSplit);
        String update = "UPDATE %s SET n = n + 1, u = u + 1000 WHERE id <= 2".formatted(table);
        long onePhaseBefore = stores.counted("quorate_region_one_phase_commits_total");

        for (String script :
                List.of(
                        update,
                        "BEGIN; %s; COMMIT".formatted(update),
                        "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM %s; %s; COMMIT"
                                .formatted(table, update),
                        "BEGIN; %s; ROLLBACK".formatted(update),
                        "BEGIN; SELECT id FROM %s WHERE id = 3 FOR UPDATE; %s; COMMIT"
                                .formatted(table, update),
                        "DELETE FROM %s WHERE id <= 2".formatted(table),
                        insertWide(table, rowBytes, 2),
                        "BEGIN; DELETE FROM %s WHERE id <= 2; %s; COMMIT"
                                .formatted(table, insertWide(table, rowBytes, 2)),
                        "UPDATE %s SET n = n + 1".formatted(table),
                        "BEGIN; DELETE FROM %s WHERE id > 1; COMMIT".formatted(table))) {
            assertThat(stores.readsAtApply(client, script)).as(script).isEmpty();
        }

        assertThat(stores.counted("quorate_region_one_phase_commits_total") > onePhaseBefore + 4)
                .as("most commits took one phase")
                .isEqualTo(!isSplit);
        assertThat(stores.run(client, "SELECT n, length(body) FROM " + table))
                .containsExactly(new Object[] {1L, (long) rowBytes});
    }

    /// The page of the primary key commits at foreground priority.
    @Test
    void aLargeTransactionLogsEachValueOnce() {
        Connection client = stores.connect(1);
        String table = wideRows(stores, client, 1_500, false);
        stores.run(client, "DELETE FROM " + table);
        stores.settle();
        String logBytes = "quorate_raftstore_log_written_bytes_total";
        long before = stores.counted(logBytes);

        stores.run(client, insertWide(table, 8_000, 1_500));
        stores.settle();

        assertThat((stores.counted(logBytes) - before) / (3.0 * 1_500 * 8_000)).isBetween(1.0, 1.2);
    }

    private String wideRows(CountedStores on, Connection client, int rowBytes, boolean isSplit) {
        String table = "wide" + ++tables;
        on.run(
                client,
                "CREATE TABLE %s (id int PRIMARY KEY, n int, u int UNIQUE, body text)"
                        .formatted(table));
        on.run(client, "CREATE INDEX ON %s (n)".formatted(table));
        if (isSplit) {
            on.run(client, "ALTER TABLE %s SPLIT AT (2)".formatted(table));
        }
        on.run(client, insertWide(table, rowBytes, 100));
        on.settle();
        return table;
    }

    private static String insertWide(String table, int rowBytes, int rows) {
        return "INSERT INTO %s SELECT i, 0, i, repeat('x', %d) FROM generate_series(1, %d) i"
                .formatted(table, rowBytes, rows);
    }
}
