package io.quorate.sql.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Text that older releases stored in views means what it meant there.
class OlderViewsTest {
    private final TestDatabase database = new TestDatabase();

    @Test
    void starInRowStaysOneNestedRow() {
        String sql = "SELECT (ROW(v.*)).* FROM (VALUES (1, 2)) v";
        assertThat(database.bind(sql).columns()).hasSize(2);
        assertThat(database.bindStored(sql).columns()).hasSize(1);
    }

    @Test
    void lockingClauseMayCoverWhatCannotBeLocked() {
        database.define("table t a int ; primary a");
        for (String sql :
                new String[] {
                    "SELECT * FROM (SELECT count(*) FROM public.t) q FOR UPDATE",
                    "SELECT * FROM generate_series(1, 2) g FOR UPDATE OF g"
                }) {
            assertThat(database.run(sql)).startsWith("ERROR 0A000");
            assertThat(database.bindStored(sql).columns()).hasSize(1);
        }
    }
}
