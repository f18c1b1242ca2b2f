package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.Target;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Sql;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The connections of a move, through a PgBouncer in front of PostgreSQL.
@LongTier
final class PoolerTest {
    @Test
    void sharedSessionsAreRefusedBeforeAnythingIsSet(@TempDir Path home) throws Exception {
        try (SourceServer server = new SourceServer(home, 15)) {
            Sql.execute(server.url("postgres"), "CREATE TABLE sale AS SELECT 1");
            String databases =
                    """
                    transaction = %1$s pool_mode=transaction
                    statement = %1$s pool_mode=statement
                    session = %1$s pool_mode=session
                    """
                            .formatted("host=127.0.0.1 dbname=postgres port=" + server.port());
            try (Pooler pooler = new Pooler(home, "postgres", SourceServer.PASSWORD, databases)) {
                int port = pooler.port();
                Map<String, String> pooled = Map.of("port", Integer.toString(port));
                for (String mode : List.of("transaction", "statement")) {
                    String url = server.url(mode).replace(":" + server.port(), ":" + port);
                    assertThatThrownBy(server.database(mode, pooled)::connect)
                            .hasMessageContaining("direct address");
                    assertThatThrownBy(new Target(List.of(url), "shop")::connect)
                            .hasMessageContaining("direct address");
                    assertThat(Sql.longs(url, "TABLE sale"))
                            .as("the application's search path")
                            .containsExactly(1L);
                }
                try (SqlClient own = server.database("session", pooled).connect()) {
                    assertThat(own.value("TABLE public.sale")).isEqualTo("1");
                }
            }
        }
    }
}
