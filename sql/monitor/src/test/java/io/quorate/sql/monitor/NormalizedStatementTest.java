package io.quorate.sql.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NormalizedStatementTest {
    @Test
    void everyFormOfLiteralIsReplaced() {
        assertThat(text("SELECT 1, -2.5e3, 'a''b', E'c\\'', $x$d$x$, U&'e', B'1', X'f', true;"))
                .isEqualTo("SELECT $1, $2, $3, $4, $5, $6, $7, $8, $9");
        assertThat(text("SELECT a - 1, (a) -1, \"it's\" FROM t WHERE b = $2 AND c IS NOT TRUE"))
                .isEqualTo(
                        "SELECT a - $3, (a) -$4, \"it's\" FROM t WHERE b = $2 AND c IS NOT TRUE");
    }

    @Test
    void noSecretSurvives() {
        for (String sql :
                List.of(
                        "CREATE ROLE r PASSWORD 'secret'",
                        "ALTER ROLE r PASSWORD 'a'\n'secret'",
                        "/* secret */ SELECT /* secret */ 1 -- secret\n, 2 -- secret",
                        "SET app.key = secret",
                        "SET LOCAL app.key TO a, \"secret\"",
                        "ALTER ROLE r SET app.key = secret",
                        "DO $$ secret $$",
                        "SELECT 'secret" + "x".repeat(100_000) + "'",
                        "SELECT 1 /* secret" + "x".repeat(100_000) + "*/")) {
            assertThat(text(sql)).doesNotContain("secret");
        }
    }

    @Test
    void theIdIgnoresLiteralsSpacingAndCase() {
        long id = id("SELECT a FROM t WHERE b = 1");
        assertThat(id("select A\nfrom t /* why */ where b=-77;")).isEqualTo(id);
        assertThat(id("SELECT a FROM t WHERE b = 'x'")).isEqualTo(id);
        assertThat(id("SELECT a FROM t WHERE b > 1")).isNotEqualTo(id);
        assertThat(id("SELECT \"A\" FROM t WHERE b = 1")).isNotEqualTo(id);
    }

    @Test
    void longStatementsAreCutAndCountedTogether() {
        String insert = "INSERT INTO t VALUES (1)" + ", (2)".repeat(5_000);
        assertThat(text(insert)).hasSizeLessThan(4_200).endsWith(" ...");
        assertThat(id(insert + ", (3)")).isEqualTo(id(insert));
    }

    private static String text(String sql) {
        return new NormalizedStatement(sql).text();
    }

    private static long id(String sql) {
        return new NormalizedStatement(sql).queryId();
    }
}
