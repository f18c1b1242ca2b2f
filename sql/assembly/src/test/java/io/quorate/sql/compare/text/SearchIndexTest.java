package io.quorate.sql.compare.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

/// An index on `tsvector` changes no answer.
@Scaled
class SearchIndexTest {
    private static final int DEPTH = Tier.size(50, 2_000);
    private static final int ROUNDS = Integer.getInteger("quorate.queries", Tier.size(60, 10_000));

    @Test
    void indexFindsTheRowsOfAScan() {
        SearchValues values = new SearchValues(seed(), 0);
        StringJoiner rows = new StringJoiner(", ", "VALUES (0, NULL), ", "");
        for (int id = 1; id <= 100; id++) {
            rows.add("(" + id + ", " + values.vector() + ")");
        }
        try (Answer.Source quorate = QuorateSource.overNothing()) {
            rowsOf(quorate, "CREATE TABLE plain (id int PRIMARY KEY, v tsvector)");
            rowsOf(quorate, "CREATE TABLE indexed (id int PRIMARY KEY, v tsvector)");
            rowsOf(quorate, "CREATE INDEX words ON indexed USING gin (v)");
            rowsOf(quorate, "INSERT INTO plain " + rows + "; INSERT INTO indexed TABLE plain");
            rowsOf(quorate, "SET enable_seqscan = off");
            assertThat(rowsOf(quorate, "EXPLAIN SELECT id FROM indexed WHERE v @@ 'a'").rows())
                    .anyMatch(line -> line.contains("using words"));
            for (int i = 0; i < ROUNDS; i++) {
                String condition =
                        values.chance()
                                .oneOf("v @@ ?", "? @@ v", "v @@@ ?", "v @@ (SELECT ?)")
                                .replace("?", values.query(1 + i % 6));
                compare(quorate, condition);
            }
            compare(
                    quorate,
                    "v @@ '" + "a | (b & (".repeat(DEPTH) + "c" + "))".repeat(DEPTH) + "'");
            compare(quorate, "v @@ '" + "d | ".repeat(10 * DEPTH) + "c'");
        }
    }

    private static void compare(Answer.Source quorate, String condition) {
        assertThat(rowsOf(quorate, "SELECT id FROM indexed WHERE " + condition).sorted())
                .as("-Dquorate.seed=%d: %s", seed(), condition)
                .isEqualTo(rowsOf(quorate, "SELECT id FROM plain WHERE " + condition).sorted());
    }

    private static Answer.Rows rowsOf(Answer.Source source, String sql) {
        Answer answer = source.ask(sql);
        assertThat(answer).as(sql).isInstanceOf(Answer.Rows.class);
        return (Answer.Rows) answer;
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
