package io.quorate.tests.cluster.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Triggers that hold locks wait for memory on nodes with 512 MiB heaps, beside large queries and
/// changes of their tables. Each statement fits alone, so all succeed.
@LongTier
final class QueuedTriggersTest {
    private static final int WRITERS = 36;
    private static final int READERS = 24;
    private static final int ANSWER_MILLIS_MAX = 600_000;
    private static final String LARGE = "length(repeat('x', 12000000 + (random() * 0)::int))";
    private static final String WAITING_WRITERS =
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'MemoryQueue' AND query ~ 'UPDATE job'";

    private static final String SCHEMA =
            """
            CREATE TABLE job (id int PRIMARY KEY, n int);
            INSERT INTO job SELECT i, 0 FROM generate_series(0, %d) i;
            CREATE TABLE counter (id int PRIMARY KEY, n int);
            INSERT INTO counter SELECT i, 0 FROM generate_series(0, 4) i;
            CREATE TABLE audit (job int, stage text, id int, body text, PRIMARY KEY (job, stage, id));
            CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
            BEGIN
                UPDATE counter SET n = n + 1 WHERE id = NEW.id %% 5;
                INSERT INTO audit (job, stage, id, body)
                SELECT NEW.id, TG_NAME, i, repeat(md5(i::text), 60) FROM generate_series(1, 40) i;
                IF TG_NAME = (ARRAY['early', 'late', 'deferred'])[NEW.id %% 3 + 1] THEN
                    PERFORM %s;
                END IF;
                RETURN NEW;
            END $$;
            CREATE TRIGGER early BEFORE UPDATE ON job FOR EACH ROW EXECUTE FUNCTION note();
            CREATE TRIGGER late AFTER UPDATE ON job FOR EACH ROW EXECUTE FUNCTION note();
            CREATE CONSTRAINT TRIGGER deferred AFTER UPDATE ON job DEFERRABLE INITIALLY DEFERRED
            FOR EACH ROW EXECUTE FUNCTION note()
            """
                    .formatted(WRITERS - 1, LARGE);

    private static final List<String> CHANGES =
            List.of(
                    "ALTER TABLE audit ADD extra int DEFAULT 1",
                    "ALTER TABLE counter ALTER n TYPE bigint",
                    "CREATE INDEX CONCURRENTLY ON audit (id)",
                    "ALTER TABLE audit ALTER extra TYPE bigint",
                    "ALTER TABLE job ADD CHECK (n >= 0)");

    private final List<RawClient> clients = new ArrayList<>();

    @Test
    void largeTriggersFinishBesideQueriesAndSchemaChanges(@TempDir Path data) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), 3, data, null)) {
            RawClient operator = connect(nodes, 0);
            assertThat(operator.query(SCHEMA)).isEqualTo("ok");
            for (int i = 0; i < READERS + WRITERS; i++) {
                connect(nodes, i % 4 == 0 ? 1 : 0);
            }
            List<Future<String>> answers = new ArrayList<>();
            for (int i = 0; i < READERS + WRITERS; i++) {
                RawClient client = clients.get(i + 1);
                String update = "UPDATE job SET n = n + 1 WHERE id = " + (i - READERS);
                String sql =
                        i < READERS
                                ? "SELECT 'ok' WHERE " + LARGE + " > 0 AND pg_sleep(0.2)::text = ''"
                                : i % 2 == 0 ? update : "BEGIN; " + update + "; COMMIT";
                answers.add(threads.submit(() -> client.query(sql)));
            }
            boolean hasSeenWaits = false;
            while (!hasSeenWaits && !answers.stream().allMatch(Future::isDone)) {
                hasSeenWaits = !operator.query(WAITING_WRITERS).equals("0");
            }
            for (String change : CHANGES) {
                assertThat(operator.query(change)).as(change).isEqualTo("ok");
            }
            for (Future<String> answer : answers) {
                assertThat(answer.get()).isEqualTo("ok");
            }

            assertThat(hasSeenWaits).as("a writer waited for memory").isTrue();
            assertThat(
                            operator.query(
                                    "SELECT sum(n) || ' ' || (SELECT count(*) FROM audit) FROM counter"))
                    .isEqualTo(3 * WRITERS + " " + 3 * 40 * WRITERS);
            assertThat(nodes.halts()).isEmpty();
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    private RawClient connect(NodeProcesses nodes, int node) throws IOException {
        String url = nodes.urls().get(node);
        clients.add(new RawClient(URI.create(url.substring("jdbc:".length())).getPort()));
        clients.getLast().setTimeout(ANSWER_MILLIS_MAX);
        assertThat(clients.getLast().start()).isEqualTo("ok");
        return clients.getLast();
    }
}
