package io.quorate.sql.script;

import static io.quorate.sql.script.Statements.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.DatabaseDescriptor;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The `BEGIN ATOMIC` bodies of cluster version 3 are bound before their database opens.
class TextBodiesTest {
    private final LoneNode node = new LoneNode();
    private QuorateSql engine;
    private Session session;

    @BeforeEach
    void createTables() {
        OldData.load("text-bodies", node.store(), node);
        engine = node.engine();
        session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    @AfterEach
    void close() {
        session.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    deleted | TABLE t ADD wanted int DEFAULT 1
                    called | TABLE t ADD wanted int DEFAULT 1
                    correlated | TABLE u ADD id int DEFAULT 2
                    joined | TABLE u ADD id int DEFAULT 1
                    aliased | TABLE t ADD extra int
                    starred | TABLE u ADD extra int
                    labelled | TYPE phase RENAME VALUE 'live' TO 'out'
                    updated | TABLE u RENAME n TO m
                    upserted | TABLE t RENAME TO v
                    """)
    void aBodyKeepsItsMeaning(String function, String change) {
        assertThat(isBound(function)).isTrue();
        run("ALTER " + change);
        assertThat(run("BEGIN; SELECT " + function + "(2) AS f; ROLLBACK"))
                .containsExactly("BEGIN", "f", "2", "ROLLBACK");

        run("CREATE DATABASE copy TEMPLATE " + QuorateSql.DATABASE);
        try (Session copy = engine.open(QuorateSql.SUPERUSER, "copy", Map.of())) {
            assertThat(answer(copy, "SELECT " + function + "(2) AS f")).containsExactly("f", "2");
        }
    }

    @Test
    void aStarFollowsTheReturnedRowType() {
        run("ALTER TABLE t ADD a int DEFAULT 5");
        run("ALTER TABLE t RENAME TO v; ALTER TABLE v ADD b int DEFAULT 6");
        assertThat(run("SELECT * FROM all_of() WHERE id = 1")).endsWith("1|draft|5|6");
    }

    @Test
    void datesGoOnFollowingTheSettingsOfTheCaller() {
        assertThat(run("SELECT dated()")).endsWith("2021-03-04");
        assertThat(run("SET DateStyle = DMY; SELECT dated()")).endsWith("2021-04-03");
    }

    private boolean isBound(String name) {
        return node.follower()
                .follow()
                .schema(DatabaseDescriptor.FIRST_OID)
                .findRoutines("public", name, List.of())
                .getFirst()
                .hasBoundBody();
    }

    private List<String> run(String sql) {
        List<String> lines = answer(session, sql);
        assertThat(lines).noneMatch(line -> line.startsWith("ERROR"));
        return lines;
    }
}
