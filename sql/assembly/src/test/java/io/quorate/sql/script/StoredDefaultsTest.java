package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A default that an older node does not know would make it refuse logins.
final class StoredDefaultsTest {
    private final LoneNode node = new LoneNode();

    @Test
    void defaultsOfNewSettingsWaitForTheClusterVersion() {
        List<String> changes =
                List.of(
                        "ALTER ROLE app SET temp_file_limit = '1GB'",
                        "ALTER ROLE app IN DATABASE quorate SET statement_forwarding = off",
                        "ALTER DATABASE quorate SET default_text_search_config = simple");
        node.setClusterVersion(2);
        try (Session session =
                node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.answer(session, "CREATE ROLE app");
            assertThat(Statements.answer(session, "ALTER ROLE app SET work_mem = '1MB'"))
                    .containsExactly("ALTER ROLE");
            for (String sql : changes) {
                assertThat(Statements.answer(session, sql).getFirst())
                        .matches("ERROR 0A000: a default for .* needs cluster version 3");
            }
            node.setClusterVersion(3);
            for (String sql : changes) {
                assertThat(Statements.answer(session, sql).getFirst()).startsWith("ALTER");
            }
        }
    }
}
