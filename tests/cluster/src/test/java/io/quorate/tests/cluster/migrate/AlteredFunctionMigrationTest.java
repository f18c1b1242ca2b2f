package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.Turns;
import io.quorate.server.migrate.Consent;
import io.quorate.server.migrate.Migration;
import io.quorate.server.migrate.side.Target;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A database moves with an index that needs an ALTER FUNCTION, which no dump has.
@LongTier
final class AlteredFunctionMigrationTest {
    /// Statistics that arrive late would look like a running application.
    private static final String SHOP =
            """
            SET track_counts = off;
            CREATE SCHEMA "Ext"; CREATE EXTENSION unaccent; CREATE EXTENSION hstore SCHEMA "Ext";
            CREATE EXTENSION pg_trgm; CREATE EXTENSION citext; CREATE EXTENSION pgcrypto; CREATE EXTENSION ltree;
            CREATE EXTENSION "uuid-ossp"; CREATE EXTENSION amcheck SCHEMA pg_catalog;
            ALTER FUNCTION unaccent(text) IMMUTABLE; ALTER FUNCTION "Ext".slice STABLE;
            CREATE TABLE dish (name text PRIMARY KEY); INSERT INTO dish VALUES ('pâté');
            CREATE UNIQUE INDEX ON dish (unaccent(name))
            """;

    private static final String LATER =
            "CREATE VIEW plain AS SELECT name FROM dish WHERE name IN ('a', 'b') ORDER BY 1";

    @Test
    void theVolatilityOfAnExtensionsFunctionMoves(@TempDir Path postgres, @TempDir Path data)
            throws IOException, SQLException, InterruptedException {
        try (SourceServer source = new SourceServer(postgres, 15);
                LocalNode node = new LocalNode(data)) {
            StringBuilder printed = new StringBuilder();
            Migration migration =
                    new Migration(
                            new MachineTasks(Turns.ofThisProcess(), Assertions::fail),
                            source.database("shop"),
                            new Target(List.of(node.url("quorate")), "shop"),
                            new Consent(false, false, Set.of(), Set.of()),
                            line -> printed.append(line).append('\n'));
            Sql.execute(source.url("postgres"), "CREATE DATABASE shop");
            Sql.execute(source.url("shop"), SHOP);

            migration.start();
            assertThat(printed.toString().lines().filter(line -> line.contains("ALTER FUNCTION")))
                    .allMatch(line -> line.matches(".*(unaccent.text. IMMUTABLE|slice.* STABLE)"))
                    .isNotEmpty();

            // After a change, the schemas are compared in a staging database.
            Sql.execute(source.url("shop"), LATER);
            Sql.execute(node.url("shop"), LATER);
            migration.finish(true, Set.of(), null);
            assertThat(printed).contains("staging database");
            assertThat(
                            Sql.longs(
                                    node.url("shop"),
                                    """
                                    SELECT count(*) FROM pg_indexes WHERE tablename = 'dish'
                                    UNION ALL SELECT count(*) FROM pg_proc
                                    WHERE (proname, provolatile) IN (('unaccent', 'i'), ('slice', 's'))
                                    """))
                    .containsExactly(2L, 2L);
        }
    }
}
