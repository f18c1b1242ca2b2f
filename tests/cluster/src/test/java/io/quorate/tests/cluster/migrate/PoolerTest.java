package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.Target;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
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
            int port = freePort();
            try (Subprocess pooler = startPooler(home, server.port(), port)) {
                pooler.awaitOutput("process up");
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

    private static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return free.getLocalPort();
        }
    }

    private static Subprocess startPooler(Path home, int serverPort, int port) throws IOException {
        Files.writeString(
                home.resolve("users"), "\"postgres\" \"" + SourceServer.PASSWORD + "\"\n");
        Files.writeString(
                home.resolve("pooler.ini"),
                """
                [databases]
                transaction = %1$s pool_mode=transaction
                statement = %1$s pool_mode=statement
                session = %1$s pool_mode=session
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %2$d
                unix_socket_dir =
                auth_type = scram-sha-256
                auth_file = users
                """
                        .formatted("host=127.0.0.1 dbname=postgres port=" + serverPort, port));
        ProcessBuilder builder =
                new ProcessBuilder(Prerequisite.PGBOUNCER.require().toString(), "pooler.ini");
        if (System.getProperty("user.name").equals("root")) {
            builder.command().add(1, "--user=nobody");
        }
        return new Subprocess(builder.directory(home.toFile()));
    }
}
