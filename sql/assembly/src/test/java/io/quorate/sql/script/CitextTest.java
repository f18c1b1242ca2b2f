package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What `citext.txt` cannot compare with PostgreSQL.
final class CitextTest {
    private final LoneNode node = new LoneNode();

    @Test
    void waitsForTheClusterVersionAndFoldsEachCharacterInKeysAsInComparisons() {
        node.setClusterVersion(2);
        try (Session session =
                node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            assertThat(Statements.answer(session, "CREATE EXTENSION citext").getFirst())
                    .isEqualTo("ERROR 0A000: extension \"citext\" needs cluster version 3");
            node.setClusterVersion(3);
            Statements.answer(
                    session,
                    "CREATE EXTENSION citext; CREATE TABLE t (k citext PRIMARY KEY); INSERT INTO t VALUES ('ΟΔΟΣ'), ('İ'), ('𐐀')");
            assertThat(
                            Statements.answer(
                                    session,
                                    "SELECT k FROM t WHERE k IN ('οδοσ', 'i', '𐐨') ORDER BY k"))
                    .containsExactly("k", "İ", "ΟΔΟΣ", "𐐀");
            assertThat(
                            Statements.answer(
                                    session,
                                    "SELECT count(*) FROM t WHERE (k || '')::citext IN ('οδοσ', 'i', '𐐨')"))
                    .containsExactly("count", "3");
            assertThat(Statements.answer(session, "ALTER TYPE citext RENAME TO other").getFirst())
                    .startsWith("ERROR 0A000");
        }
    }
}
