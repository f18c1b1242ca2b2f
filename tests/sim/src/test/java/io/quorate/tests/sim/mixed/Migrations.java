package io.quorate.tests.sim.mixed;

import io.quorate.common.error.QuorateException;
import java.util.List;

/// Schema changes of every kind that leave a table's rows as they are. The table has three integer columns, of which
/// the first is its primary key `id`.
///
/// @param indexed its second column, which has an index most of the time
/// @param other its third column
record Migrations(String table, String indexed, String other) {
    String create() {
        return expand(
                "CREATE TABLE $table (id int PRIMARY KEY, $indexed int, $other int); CREATE INDEX $index ON $table ($indexed)");
    }

    void runOne(Connection sql) {
        try {
            sql.run(
                    expand(
                            "CREATE INDEX "
                                    + sql.oneOf("", "CONCURRENTLY")
                                    + " IF NOT EXISTS $index ON $table ($indexed)"));
            sql.pause(1_000);
            if (sql.random.chance(0.15)) {
                reload(sql);
            } else {
                sql.run(expand(change(sql)));
            }
            sql.pause(1_000);
        } catch (QuorateException error) {
            // An index build that a fault interrupted goes on in the background.
            if (!error.code().sqlState().matches("55000|55006")) {
                throw error;
            }
        }
    }

    private static String change(Connection sql) {
        return sql.oneOf(
                "DROP INDEX $index",
                "DROP INDEX $index",
                "DROP INDEX CONCURRENTLY $index",
                "REINDEX INDEX CONCURRENTLY $index",
                "REINDEX TABLE $table",
                "ALTER TABLE $table ALTER $other TYPE "
                        + sql.oneOf("int", "bigint")
                        + " USING $other + 0",
                "BEGIN; ALTER TABLE $table ADD extra float DEFAULT random(); ALTER TABLE $table DROP extra; COMMIT",
                "BEGIN; ALTER TABLE $table DROP CONSTRAINT $table_pkey; ALTER TABLE $table ADD PRIMARY KEY (id); COMMIT",
                "BEGIN; ALTER TABLE $table ADD CONSTRAINT valid CHECK (id >= 0); ALTER TABLE $table DROP CONSTRAINT valid; COMMIT",
                "ALTER TABLE $table ALTER $other " + sql.oneOf("SET", "DROP") + " NOT NULL",
                "ALTER TABLE $table SPLIT AT (" + sql.random.nextInt(100) + ")",
                "BEGIN; TRUNCATE $table; ROLLBACK",
                "BEGIN; LOCK $table; CREATE TABLE $table_new AS SELECT * FROM $table; DROP TABLE $table"
                        + "; ALTER TABLE $table_new RENAME TO $table; ALTER TABLE $table ADD PRIMARY KEY (id); COMMIT");
    }

    private void reload(Connection sql) {
        List<String> rows = sql.run(expand("BEGIN; LOCK $table; SELECT * FROM $table"));
        sql.run("TRUNCATE " + table);
        sql.copy(table, rows);
        sql.run("COMMIT");
    }

    private String expand(String text) {
        return text.replace("$indexed", indexed)
                .replace("$index", "$table_index")
                .replace("$table", table)
                .replace("$other", other);
    }
}
