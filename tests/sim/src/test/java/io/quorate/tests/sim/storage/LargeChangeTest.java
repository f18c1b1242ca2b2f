package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.schema.Scenario;
import org.junit.jupiter.api.Test;

/// UPDATE and DELETE of more rows than one batch.
class LargeChangeTest {
    @Test
    void aPlainChangeKeepsNoCopyOfItsRows() {
        try (Scenario scenario = new Scenario()) {
            Scenario.Connection sql = scenario.connect(1);
            sql.run(
                    "CREATE TABLE t (id int PRIMARY KEY, n int, note text); ALTER TABLE t SPLIT AT (1500)");
            sql.run("INSERT INTO t SELECT g, 0, repeat('x', 400) FROM generate_series(1, 3000) g");
            sql.run("SET work_mem = '1MB'; SET temp_file_limit = 0");

            sql.run("UPDATE t SET n = n + 1");
            sql.run("UPDATE t SET n = n + 1 WHERE n < 5 AND id % 10 > 0");
            sql.run("DELETE FROM t WHERE id > 100 AND n = 2");

            assertThat(sql.query("SELECT count(*), sum(n), sum(length(note)) FROM t"))
                    .isEqualTo("390|480|156000");
        }
    }

    @Test
    void laterBatchesDoNotSeeEarlierOnes() {
        try (Scenario scenario = new Scenario()) {
            Scenario.Connection sql = scenario.connect(1);
            sql.run(
                    "CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE, n int); CREATE INDEX ON t (n)");
            sql.run("INSERT INTO t SELECT g, g, 1 FROM generate_series(1, 600) g");
            sql.run(
                    "CREATE FUNCTION first_n(int) RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT n FROM t WHERE id = 1);END'");

            for (String form : new String[] {"%s", "BEGIN; %s; COMMIT"}) {
                sql.run(form.formatted("UPDATE t SET n = n + first_n(id) WHERE n = first_n(id)"));
                sql.run(form.formatted("UPDATE t SET n = n + 1 WHERE n > 0"));
                sql.run(form.formatted("UPDATE t SET u = 601 - u"));
                sql.run(form.formatted("UPDATE t SET id = 601 - id"));
            }
            assertThat(sql.query("UPDATE t SET n = 1 / (600 - id)")).isEqualTo("ERROR 22012");

            assertThat(
                            sql.query(
                                    "ADMIN CHECK TABLE t; SELECT count(*), min(n), max(n) FROM t WHERE u = id"))
                    .isEqualTo("600|7|7");
            assertThat(sql.query("DELETE FROM t WHERE n = first_n(id); SELECT count(*) FROM t"))
                    .isEqualTo("0");
        }
    }
}
