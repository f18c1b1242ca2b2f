package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.tests.sim.storage.CountedStores.Connection;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Counts what all three stores read from RocksDB for statements that write many keys.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WriteReadsTest {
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

    /// Node 1 leads, so a statement of node 2 is forwarded. An INSERT in a transaction block also
    /// locks its row.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1 | 64 | 2 | %s",
                "1 | 40 | 2 | %s",
                "2 | 64 | 2 | %s",
                "2 | 64 | 4 | BEGIN; %s; COMMIT",
                "1 | 64 | 4 | BEGIN; SAVEPOINT s; %1$s; ROLLBACK TO s; %1$s; COMMIT",
                "1 | 64 | 4 | %s ON CONFLICT DO NOTHING",
            })
    void theEntriesOfANewDocumentAreNotLookedUp(
            int gateway, int terms, int lookupsMax, String script) {
        Connection client = stores.connect(gateway);
        String table = documents(stores, client);
        stores.run(client, script.formatted(insert(table, 1, terms)));

        stores.count(client, script.formatted(insert(table, 2, terms)));

        assertThat(stores.lookups()).hasSizeBetween(1, lookupsMax);
        assertThat(stores.run(client, "SELECT id FROM %s WHERE terms @> '{7}'".formatted(table)))
                .hasSize(2);
    }

    /// With 64 terms the commit is async, and with 400 it draws a timestamp.
    @ParameterizedTest
    @CsvSource({"64", "400"})
    void aCommitInTwoPhasesLooksUpNoEntryEither(int terms) {
        Connection client = stores.connect(1);
        String table = documents(stores, client);
        stores.run(client, "ALTER TABLE %s SPLIT AT (2), (3)".formatted(table));
        stores.settle();
        stores.run(client, insert(table, 1, terms));

        stores.count(client, insert(table, 2, terms));

        // The row's lock and version, and its long value on each store.
        assertThat(stores.lookups()).hasSizeBetween(1, 5);
        assertThat(stores.cursorMoves()).isLessThan(terms / 4);
    }

    /// The first size commits in one phase, and the second in two.
    @ParameterizedTest
    @CsvSource({"2000", "17000"})
    void aLockingUpdateReadsEachRowForItsScanLockAndCommit(int rows) {
        Connection client = stores.connect(1);
        String table = "updated" + ++tables;
        stores.run(
                client, "CREATE TABLE %s (id int PRIMARY KEY, n int, mark text)".formatted(table));
        stores.run(
                client,
                "INSERT INTO %s SELECT i, 0, '%s' FROM generate_series(1, %d) i"
                        .formatted(table, CountedStores.MARK, rows));
        stores.run(client, "ANALYZE " + table);
        stores.run(client, "ALTER TABLE %s TRANSFER LEADER TO 1".formatted(table));

        stores.count(client, "BEGIN; UPDATE %s SET n = n + 1; COMMIT".formatted(table));

        // The first pages of a scan are also read into the cache.
        assertThat(stores.rowsRead()).isBetween(rows, 3 * rows + 200);
    }

    @Test
    void aSnapshotKeepsTheEntriesOfARowThatIsReplacedTwice() {
        Connection writer = stores.connect(1);
        Connection reader = stores.connect(2);
        String table = documents(stores, writer);
        String search = "SELECT id FROM %s WHERE terms @> '{7}'".formatted(table);
        stores.run(writer, insert(table, 1, 64));
        stores.run(reader, "BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL enable_seqscan = off");
        assertThat(stores.run(reader, search)).hasSize(1);

        String replace = "DELETE FROM %s; %s".formatted(table, insert(table, 1, 64));
        stores.run(writer, "BEGIN; %s; COMMIT".formatted(replace));
        assertThat(stores.run(reader, search)).hasSize(1);
        stores.run(writer, replace);

        assertThat(stores.run(reader, search)).hasSize(1);
        stores.run(reader, "COMMIT");
    }

    private String documents(CountedStores on, Connection client) {
        String table = "document" + ++tables;
        on.run(client, "CREATE TABLE %s (id int PRIMARY KEY, terms int[])".formatted(table));
        on.run(client, "CREATE INDEX ON %s USING gin (terms)".formatted(table));
        on.run(client, "ALTER TABLE %s TRANSFER LEADER TO 1".formatted(table));
        on.settle();
        return table;
    }

    private static String insert(String table, int id, int terms) {
        StringBuilder array = new StringBuilder("1");
        for (int term = 2; term <= terms; term++) {
            array.append(',').append(term);
        }
        return "INSERT INTO %s VALUES (%d, '{%s}')".formatted(table, id, array);
    }
}
