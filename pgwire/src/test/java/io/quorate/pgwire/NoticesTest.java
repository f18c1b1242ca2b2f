package io.quorate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NoticesTest {
    @Test
    void noticesArriveWhileTheStatementWaits() throws IOException {
        try (PgServer server = TestServer.start();
                WireClient holder = TestServer.connect(server.port(), TestServer.LOGIN);
                WireClient client = TestServer.connect(server.port(), TestServer.LOGIN)) {
            run(holder, "CREATE TABLE t (n int)");
            run(
                    holder,
                    "CREATE FUNCTION told() RETURNS int LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE 'begun'; RETURN 1; END$$");
            for (String statement :
                    List.of(
                            "SELECT told(), pg_advisory_xact_lock(1)",
                            "DO $$BEGIN RAISE NOTICE 'begun'; PERFORM pg_advisory_xact_lock(1); END$$",
                            "DO $$BEGIN INSERT INTO t VALUES (told()); PERFORM pg_advisory_xact_lock(1); END$$")) {
                run(holder, "SELECT pg_advisory_lock(1)");
                client.send(Messages.encode("Query " + statement));
                assertThat(client.readUntil("NOTICE")).endsWith("NOTICE 00000");
                run(holder, "SELECT pg_advisory_unlock(1)");
                assertThat(client.readUntil("Ready"))
                        .noneMatch(reply -> reply.matches("(NOTICE|ERROR).*"));
            }
        }
    }

    private static void run(WireClient client, String sql) throws IOException {
        client.send(Messages.encode("Query " + sql));
        assertThat(client.readUntil("Ready")).noneMatch(reply -> reply.startsWith("ERROR"));
    }
}
