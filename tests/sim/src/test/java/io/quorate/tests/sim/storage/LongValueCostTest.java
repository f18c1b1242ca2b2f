package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.tests.sim.Cluster;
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
import org.junit.jupiter.params.provider.ValueSource;

/// Counts what statements read and log beside texts of 200 kB, which compress to about half.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LongValueCostTest {
    private static final String LOG_BYTES = "quorate_raftstore_log_written_bytes_total";
    private static final String ENTRIES = "quorate_raftstore_proposals_total";
    private static final int ROWS = 100;
    private static final int TEXT_BYTES = 200_000;

    /// Less than one stored text.
    private static final int NO_TEXT_BYTES = 50_000;

    private CountedStores stores;

    @BeforeAll
    void start(@TempDir Path directory) {
        stores = new CountedStores(directory, VersionRange.SUPPORTED);
        Connection client = stores.connect(1);
        for (String statement :
                List.of(
                        "CREATE TABLE pattern AS SELECT string_agg(md5(g::text), '') AS text FROM generate_series(1, %d) g"
                                .formatted(TEXT_BYTES / 32),
                        "CREATE TABLE article (id int PRIMARY KEY, title text, views int, body text NOT NULL,"
                                + " words int GENERATED ALWAYS AS (length(body)) STORED)",
                        "CREATE INDEX ON article (md5(body))",
                        "INSERT INTO article SELECT g, 'title ' || g, 0, text || g FROM pattern, generate_series(1, %d) g"
                                .formatted(ROWS),
                        "CREATE TABLE touched (id int PRIMARY KEY, views int, changed int, body text)",
                        "INSERT INTO touched SELECT 1, 0, 0, text FROM pattern",
                        "CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS"
                                + " 'BEGIN NEW.changed := OLD.changed + 1;RETURN NEW;END'",
                        "CREATE TRIGGER before BEFORE UPDATE ON touched FOR EACH ROW EXECUTE FUNCTION touch()",
                        "CREATE TRIGGER after AFTER UPDATE ON touched FOR EACH ROW EXECUTE FUNCTION touch()",
                        "CREATE TABLE part (id int PRIMARY KEY, views int, body text) PARTITION BY RANGE (id)",
                        "CREATE TABLE part1 PARTITION OF part FOR VALUES FROM (0) TO (10)",
                        "CREATE TABLE part2 PARTITION OF part DEFAULT",
                        "INSERT INTO part SELECT g * 7, 0, text FROM pattern, generate_series(1, 2) g",
                        "CREATE TABLE inserted (id int PRIMARY KEY, body text)",
                        "ANALYZE")) {
            stores.run(client, statement);
        }
        stores.settle();
    }

    @AfterAll
    void stop() {
        stores.close();
    }

    /// Node 1 leads, so a statement of node 2 is forwarded or reads over the network.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE article SET views = views + 1 WHERE id = 7",
                "UPDATE article SET views = views + 1 WHERE title = 'title 8' RETURNING title",
                "BEGIN; UPDATE article SET views = views + 1 WHERE id = 9; COMMIT",
                "UPDATE article SET views = g FROM generate_series(10, 10) g WHERE id = g",
                "MERGE INTO article USING generate_series(11, 11) g ON id = g WHEN MATCHED THEN UPDATE SET views = g",
                "INSERT INTO touched VALUES (1) ON CONFLICT (id) DO UPDATE SET views = touched.views + 1",
                "UPDATE touched SET views = views + 1",
                "UPDATE touched SET views = views + 1, body = body",
                "UPDATE part SET body = CASE WHEN views < 0 THEN 'new' ELSE body END WHERE id < 8",
                "INSERT INTO touched VALUES (1) ON CONFLICT (id) DO UPDATE SET body = coalesce(excluded.body, touched.body)",
                "MERGE INTO touched USING (VALUES (1, NULL)) s (n, text) ON id = n WHEN MATCHED THEN UPDATE SET body = coalesce(text, body)",
                "UPDATE part SET views = views + 1 WHERE id < 8",
            })
    void anUpdateNeitherReadsNorLogsTheTextThatItKeeps(String script) {
        for (int gateway : List.of(1, 2)) {
            Connection client = stores.connect(gateway);
            assertThat(logBytesOf(client, script)).isBetween(1L, 1_000L);
            assertThat(stores.bytesRead()).isLessThan(NO_TEXT_BYTES);
        }
    }

    @Test
    void theSameTextIsNotWrittenAgain() {
        Connection client = stores.connect(1);
        String text =
                (String) stores.run(client, "SELECT body FROM article WHERE id = 20").getFirst()[0];
        String update = "UPDATE article SET views = views + 1, body = '%s' WHERE id = 20";
        assertThat(logBytesOf(client, update.formatted(text))).isLessThan(1_000);
        assertThat(stores.bytesRead()).isLessThan(NO_TEXT_BYTES);

        long before = stores.counted(LOG_BYTES);
        stores.count(client, update.formatted(text + "!"));
        assertThat((stores.counted(LOG_BYTES) - before) / Cluster.NODES.size())
                .as("a new text is logged once, compressed")
                .isBetween((long) NO_TEXT_BYTES, TEXT_BYTES * 6L / 10);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "0 | SELECT id, title FROM article",
                "0 | SELECT id, title FROM article ORDER BY id DESC LIMIT 100",
                "0 | SELECT count(*), sum(views) FROM article WHERE views >= 0",
                "0 | BEGIN; SELECT title FROM article FOR UPDATE; ROLLBACK",
                "0 | BEGIN; DELETE FROM article; ROLLBACK",
                "0 | BEGIN; SET LOCAL work_mem = '64kB'; UPDATE article SET views = g FROM generate_series(1, 3000) g WHERE id = g % 100; ROLLBACK",
                "1 | SELECT body FROM article WHERE id = 30",
                "1 | SELECT body FROM article WHERE title = 'title 31'",
                "3 | SELECT body FROM article ORDER BY id LIMIT 3 OFFSET 40",
                "0 | BEGIN; UPDATE article SET views = 1 WHERE id = 1; SELECT count(body), max(octet_length(body)) FROM article; ROLLBACK",
                "2 | BEGIN; SET LOCAL work_mem = '64kB'; SELECT * FROM article, generate_series(1, 50) g ORDER BY title, g OFFSET 4999; ROLLBACK",
                "2 | BEGIN; SELECT * FROM article ORDER BY title LIMIT 2 FOR UPDATE; ROLLBACK",
                "1 | BEGIN; DECLARE c CURSOR FOR SELECT * FROM article ORDER BY title; FETCH 1 c; ROLLBACK",
                "2 | SELECT DISTINCT ON (id % 2) * FROM article ORDER BY id % 2, title",
                "2 | WITH a AS (SELECT * FROM article) SELECT *, (SELECT count(*) FROM a) FROM a ORDER BY title LIMIT 2",
                "1 | SELECT length(body), g FROM article, generate_series(1, 500) g WHERE id = 30",
                "100 | SELECT md5(body) FROM article",
            })
    void aStatementReadsOnlyTheTextsThatItUses(int texts, String script) {
        stores.count(stores.connect(2), script);

        assertThat(stores.bytesRead())
                .isBetween((long) texts * NO_TEXT_BYTES, 100_000 + 6L * texts * TEXT_BYTES / 10);
    }

    @Test
    void aWideRowCommitsInAsManyEntriesAsANarrowOne() {
        Connection client = stores.connect(1);

        long[] entries = {Long.MAX_VALUE, Long.MAX_VALUE};
        // The least of several tries leaves out the entries of periodic work.
        for (int id = 0; id < 6; id++) {
            long before = stores.counted(ENTRIES);
            stores.run(
                    client,
                    "INSERT INTO inserted SELECT %d, left(text, %d) FROM pattern"
                            .formatted(id, id % 2 == 0 ? 10 : TEXT_BYTES));
            entries[id % 2] = Math.min(entries[id % 2], stores.counted(ENTRIES) - before);
        }
        assertThat(entries).containsExactly(1, 1);
    }

    /// Returns the bytes that a script adds to the log of one replica. The least of several tries
    /// leaves out periodic work.
    private long logBytesOf(Connection client, String script) {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            long before = stores.counted(LOG_BYTES);
            stores.count(client, script);
            least = Math.min(least, stores.counted(LOG_BYTES) - before);
        }
        return least / Cluster.NODES.size();
    }
}
