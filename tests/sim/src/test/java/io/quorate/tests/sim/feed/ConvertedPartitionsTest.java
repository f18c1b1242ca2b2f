package io.quorate.tests.sim.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Client;
import io.quorate.sql.feed.PgOutputReader;
import io.quorate.sql.upgrade.CatalogUpgrade;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A published table is streamed as one table before and after its partitions get their own storage. The slot is never advanced,
/// so it lags behind each conversion.
final class ConvertedPartitionsTest {
    private static final String PUBLISHED = "TABLE pg_publication_tables ORDER BY 1, 3";

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void changesKeepTheNameFilterAndColumnsOfTheTable() {
        Connection client = start();
        client.run("CREATE TABLE q (k int) PARTITION BY LIST (k)");
        client.run("CREATE TABLE q_1 PARTITION OF q DEFAULT");
        String published = client.query(PUBLISHED);
        Connection writer = scenario.connect(3);
        writer.run("BEGIN; INSERT INTO p VALUES (2, 0, 'c')");
        Promise<String> creation =
                client.startBlocked(
                        "BEGIN; INSERT INTO low VALUES (3, 0, 'd'); CREATE TABLE rest PARTITION OF p DEFAULT; INSERT INTO rest VALUES (21, 0, 'e'); COMMIT");
        writer.run("COMMIT");
        assertThat(scenario.promptly(creation)).isEmpty();
        assertThat(writer.query(PUBLISHED)).isEqualTo(published);

        writer.run("ALTER PUBLICATION filtered SET (publish = 'insert, update, delete')");
        writer.run("UPDATE leaf SET v = 1; DELETE FROM p WHERE k = 1");
        writer.run("INSERT INTO q VALUES (5); TRUNCATE p");
        assertThat(changes("everything"))
                .containsExactly(
                        "I p N[2, 0, c]",
                        "I p N[3, 0, d]",
                        "I p N[21, 0, e]",
                        "U p N[11, 1, b]",
                        "D p K[1, NULL, NULL]",
                        "I q_1 N[5]",
                        "TRUNCATE [p] 0");
        assertThat(changes("filtered"))
                .containsExactly("I p N[2, 0]", "I p N[3, 0]", "I p N[21, 0]", "U p N[11, 1]");
    }

    @Test
    void theRowsOfATruncatedOrDroppedPartitionAreDeleted() {
        Connection client = start();
        client.run("BEGIN; DROP TABLE high; ROLLBACK");
        client.run("CREATE ROLE clerk; GRANT TRUNCATE ON low TO clerk");
        client.run("SET ROLE clerk; TRUNCATE low; RESET ROLE");
        client.run("CREATE PUBLICATION later FOR TABLE p");
        Connection writer = scenario.connect(3);
        writer.run("BEGIN; INSERT INTO p VALUES (12, 0, 'c')");
        Promise<String> drop = client.startBlocked("DROP TABLE high");
        writer.run("COMMIT");
        assertThat(scenario.promptly(drop)).isEmpty();

        client.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM pg_class");
        writer.run("INSERT INTO p VALUES (2, 0, 'd')");
        assertThat(client.query("TRUNCATE low")).as("it misses a row").isEqualTo("ERROR 40001");
        client.run("ROLLBACK; DROP TABLE p; CREATE TABLE other (k int)");
        assertThat(changes("everything"))
                .isEqualTo(changes("via_root"))
                .containsExactly(
                        "D p K[1, NULL, NULL]",
                        "I p N[12, 0, c]",
                        "D p K[11, NULL, NULL]",
                        "D p K[12, NULL, NULL]",
                        "I p N[2, 0, d]");
        assertThat(changes("later")).containsExactly("I leaf N[12, 0, c]", "I low N[2, 0, d]");
    }

    @Test
    void partitionsFollowTheReplicaIdentityOfTheTable() {
        Connection client = start();
        client.run("DROP PUBLICATION filtered; CREATE UNIQUE INDEX pair ON p (k, v)");
        client.run("ALTER TABLE p REPLICA IDENTITY USING INDEX pair");
        client.run("CREATE TABLE rest PARTITION OF p DEFAULT; INSERT INTO p VALUES (21, 0, 'c')");
        client.run("UPDATE leaf SET v = 1; UPDATE rest SET v = 1");
        client.run("ALTER TABLE p REPLICA IDENTITY FULL; DELETE FROM leaf");
        client.run(
                "ALTER TABLE p DETACH PARTITION rest; ALTER TABLE rest REPLICA IDENTITY NOTHING");
        client.run("ALTER TABLE p ATTACH PARTITION rest DEFAULT; TRUNCATE rest");
        assertThat(changes("everything"))
                .containsExactly(
                        "I p N[21, 0, c]",
                        "U p K[11, 0, NULL] N[11, 1, b]",
                        "U p K[21, 0, NULL] N[21, 1, c]",
                        "D p O[11, 1, b]",
                        "D p O[21, 1, c]");
    }

    @Test
    void changesFromBeforeTheConversionAreStreamedAndItsCopyIsNot() {
        start("DELETE FROM p WHERE k = 11").run("DELETE FROM low");

        assertThat(changes("everything"))
                .containsExactly("D p K[11, NULL, NULL]", "D p K[1, NULL, NULL]");
    }

    private Connection start() {
        return start("SELECT");
    }

    private Connection start(String beforeConversion) {
        // The simulator's own collector ignores slots.
        scenario.cluster().collectNoGarbage();
        scenario.startWith("published-tree");
        scenario.upgrade();
        scenario.logIn(
                        2,
                        QuorateSql.SUPERUSER,
                        Map.of(CatalogUpgrade.SKIP_SETTING, "on"),
                        Client.LOCAL)
                .run(
                        "SELECT pg_create_logical_replication_slot('s', 'pgoutput'); "
                                + beforeConversion);
        return scenario.connect(2);
    }

    private List<String> changes(String publication) {
        String peek =
                "SELECT encode(data, 'hex') FROM pg_logical_slot_peek_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', '%s')"
                        .formatted(publication);
        Connection consumer = scenario.connect(1);
        String messages = consumer.query(peek);
        assertThat(consumer.lastError()).isNull();
        PgOutputReader reader = new PgOutputReader();
        return Stream.of(messages.split(" ", -1))
                .map(hex -> reader.read(ByteBuffer.wrap(HexFormat.of().parseHex(hex))))
                .filter(message -> !message.tables().isEmpty())
                .map(PgOutputReader.Message::text)
                .toList();
    }
}
