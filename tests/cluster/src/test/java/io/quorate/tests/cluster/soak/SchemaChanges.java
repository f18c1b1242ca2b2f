package io.quorate.tests.cluster.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Sql;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

/// Migrations that end with the schema that they began with. Each statement goes to a random node. What an interrupted
/// migration left is dropped before the next.
final class SchemaChanges {
    /// The column that comes and goes in the loaded tables.
    static final String EXTRA_COLUMN = "extra";

    private static final int ROWS = 2_000;
    private static final List<String> INDEXES =
            List.of(
                    "tpcc_customer (c_balance)",
                    "tpcc_stock (s_quantity)",
                    "tpcc_order (o_carrier_id, o_entry_d)",
                    "tpcc_new_order (no_o_id)",
                    "tpcc_history (h_amount)",
                    "tpcc_order_line (ol_delivery_d) WHERE ol_number = 1");
    private static final List<String> REWRITTEN =
            List.of("tpcc_district", "tpcc_new_order", "tpcc_customer");
    private static final List<String> SPLIT =
            List.of("tpcc_customer", "tpcc_order", "tpcc_new_order", "tpcc_order_line");

    private final List<String> urls;
    private final Journal journal;
    private final SplittableRandom random;
    private final Deque<String> cleanUp = new ArrayDeque<>();
    private int turn;

    SchemaChanges(List<String> urls, Journal journal, SplittableRandom random) {
        this.urls = urls;
        this.journal = journal;
        this.random = random;
    }

    void step() throws SQLException {
        cleanUp();
        switch (turn++ % 6) {
            case 0 -> addColumn(pick(Orders.TABLES).name(), "int NOT NULL DEFAULT 7");
            case 1 -> buildIndex();
            case 2 -> fillDocuments();
            case 3 -> fillPartitions();
            case 4 -> addColumn(pick(REWRITTEN), "int DEFAULT 7 + floor(random())");
            default ->
                    execute(
                            "ALTER TABLE %s SPLIT AT (%d, %d)"
                                    .formatted(
                                            pick(SPLIT),
                                            random.nextInt(1, 3),
                                            pick(List.of(1, 6))));
        }
        cleanUp();
        journal.count("migrations", 1);
    }

    private void addColumn(String table, String definition) throws SQLException {
        cleanUp.push("ALTER TABLE %s DROP COLUMN IF EXISTS %s".formatted(table, EXTRA_COLUMN));
        execute("ALTER TABLE %s ADD COLUMN %s %s".formatted(table, EXTRA_COLUMN, definition));
        assertCount(0, "%s WHERE %s IS DISTINCT FROM 7".formatted(table, EXTRA_COLUMN));
    }

    private void buildIndex() throws SQLException {
        String index = pick(INDEXES);
        cleanUp.push(
                "DROP INDEX %s IF EXISTS passing".formatted(pick(List.of("", "CONCURRENTLY"))));
        execute("CREATE INDEX CONCURRENTLY passing ON " + index);
        execute("ADMIN CHECK TABLE " + index.substring(0, index.indexOf(' ')));
    }

    private void fillDocuments() throws SQLException {
        cleanUp.push("DROP TABLE IF EXISTS document");
        execute("CREATE TABLE document (id int PRIMARY KEY, body jsonb)");
        execute("CREATE INDEX ON document USING gin (body)");
        execute("ALTER TABLE document SPLIT AT (%d)".formatted(random.nextInt(ROWS)));
        execute(
                "INSERT INTO document SELECT n, jsonb_build_object('tag', n % 10, 'text', md5(n::text))"
                        + " FROM generate_series(1, "
                        + ROWS
                        + ") n");
        execute("UPDATE document SET body = body || '{\"tag\": 3}' WHERE body @> '{\"tag\": 4}'");
        assertCount(ROWS / 5, "document WHERE body @> '{\"tag\": 3}'");
        execute("ADMIN CHECK TABLE document");
    }

    private void fillPartitions() throws SQLException {
        cleanUp.push("DROP TABLE IF EXISTS reading, reading_0");
        execute(
                """
                CREATE TABLE reading (part int, id serial, note text, PRIMARY KEY (part, id)) PARTITION BY LIST (part);
                CREATE TABLE reading_0 PARTITION OF reading FOR VALUES IN (0);
                CREATE TABLE reading_1 PARTITION OF reading FOR VALUES IN (1);
                CREATE TABLE reading_rest PARTITION OF reading DEFAULT\
                """);
        execute(
                "INSERT INTO reading (part, note) SELECT n % 4, md5(n::text) FROM generate_series(1, "
                        + ROWS
                        + ") n");
        execute("CREATE INDEX ON reading (note)");
        execute("UPDATE reading SET part = 0 WHERE part = 3");
        execute("ALTER TABLE reading DETACH PARTITION reading_0");
        execute("TRUNCATE reading_1");
        assertCount(ROWS / 4, "reading");
        assertCount(ROWS / 2, "reading_0");
        execute("ADMIN CHECK TABLE reading, reading_0");
    }

    private void cleanUp() throws SQLException {
        while (!cleanUp.isEmpty()) {
            execute(cleanUp.getFirst());
            cleanUp.removeFirst();
        }
    }

    private void execute(String sql) throws SQLException {
        int node = random.nextInt(urls.size());
        journal.note("node %d runs %s".formatted(node + 1, sql.lines().findFirst().orElseThrow()));
        Sql.execute(urls.get(node), sql);
        if (sql.matches("(?s)(CREATE|ALTER|DROP|TRUNCATE) .*")) {
            journal.count("migrations: DDL statements", 1);
        }
    }

    private void assertCount(long expected, String rows) throws SQLException {
        assertThat(Sql.longs(pick(urls), "SELECT count(*) FROM " + rows))
                .as(rows)
                .containsExactly(expected);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
