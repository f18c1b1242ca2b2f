package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// COPY and forwarded statements lock only the partitions that take their rows. Other statements are in the
/// interleavings of `partitions.txt`.
final class PartitionWritersTest {
    private static final String PLACES =
            "SELECT tableoid::regclass::text, count(*) FROM event GROUP BY 1 ORDER BY 1";

    /// Unlike PARTITION OF, this runs beside the writers of the parent.
    private static final String ATTACH =
            "CREATE TABLE event_3 (LIKE event); ALTER TABLE event ATTACH PARTITION event_3 FOR VALUES IN (3)";

    private final Scenario scenario = new Scenario();
    private final Connection writer = scenario.connect(2);
    private final Connection admin = scenario.connect(1);

    PartitionWritersTest() {
        admin.run(
                "CREATE TABLE event (id int, month int, PRIMARY KEY (id, month)) PARTITION BY LIST (month); "
                        + "CREATE TABLE event_1 PARTITION OF event FOR VALUES IN (1); "
                        + "CREATE TABLE event_2 PARTITION OF event FOR VALUES IN (2); "
                        + "CREATE TABLE event_rest PARTITION OF event DEFAULT; INSERT INTO event VALUES (0, 2)");
    }

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void copyLocksPartitionsAsItReachesThemAndGoesOnAfterTheyChange() {
        writer.run("BEGIN");
        writer.copy("COPY event FROM STDIN", "1\t1\n");
        assertThat(scenario.promptly(admin.start("BEGIN; TRUNCATE event_2; " + ATTACH))).isEmpty();
        Promise<String> copy =
                writer.startCopy("COPY event FROM STDIN", "2\t1\n2\t3\n2\t2\n3\t1\n2\t4\n");
        scenario.world.runFor(Duration.ofMillis(500));
        assertThat(copy.peek()).isNull();
        admin.run("COMMIT");
        assertThat(scenario.promptly(copy)).isEmpty();
        writer.run("COMMIT");
        assertThat(admin.query(PLACES)).isEqualTo("event_1|3 event_2|1 event_3|1 event_rest|1");

        admin.run("BEGIN; TRUNCATE event_2");
        copy = writer.startCopy("COPY event FROM STDIN", "4\t1\n4\t2\n4\t1\n");
        scenario.world.runFor(Duration.ofMillis(500));
        admin.run("COMMIT");
        assertThat(scenario.promptly(copy)).isEqualTo("ERROR 23505");
        assertThat(admin.query(PLACES)).isEqualTo("event_1|3 event_3|1 event_rest|1");
    }

    @Test
    void aRefusedAttachFailsNoWriterOfTheNamedTable() {
        admin.run("CREATE TABLE plain (id int); CREATE TABLE other (id int)");
        writer.run("BEGIN; INSERT INTO plain VALUES (1); INSERT INTO event VALUES (1, 1)");
        admin.run("BEGIN; SAVEPOINT attempt");
        assertThat(admin.query("ALTER TABLE event ATTACH PARTITION other FOR VALUES IN (3)"))
                .isEqualTo("ERROR 42804");
        admin.run("ROLLBACK TO attempt");
        assertThat(admin.query("ALTER TABLE plain ATTACH PARTITION other DEFAULT"))
                .isEqualTo("ERROR 42P17");
        scenario.world.runFor(Duration.ofSeconds(1));
        assertThat(writer.query("COMMIT")).isEmpty();
    }

    @Test
    void copyFiresEachTriggerOnceWhenAPartitionChangesUnderIt() {
        admin.run(
                "CREATE SEQUENCE firing; CREATE TABLE fired (n int, what text); "
                        + "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
                        + "INSERT INTO fired VALUES (nextval('firing'), concat_ws(':', tg_name, tg_table_name, new.id));\nRETURN new;\nEND $$; "
                        + "CREATE TRIGGER start BEFORE INSERT ON event EXECUTE FUNCTION note(); "
                        + "CREATE TRIGGER pre BEFORE INSERT ON event FOR EACH ROW EXECUTE FUNCTION note(); "
                        + "CREATE TRIGGER post AFTER INSERT ON event FOR EACH ROW EXECUTE FUNCTION note()");
        admin.run("BEGIN; " + ATTACH);
        Promise<String> copy = writer.startCopy("COPY event FROM STDIN", "1\t1\n2\t3\n");
        scenario.world.runFor(Duration.ofMillis(500));
        assertThat(copy.peek()).isNull();
        admin.run("COMMIT");
        assertThat(scenario.promptly(copy)).isEmpty();
        assertThat(admin.query("SELECT what FROM fired ORDER BY n"))
                .isEqualTo("start:event pre:event_1:1 pre:event_3:2 post:event_1:1 post:event_3:2");
    }

    @Test
    void forwardedStatementsLockThePartitionsThatTheyWriteAndNoOthers() {
        scenario.moveLeaderTo(1);
        for (int round = 1; round <= 4; round++) {
            writer.run("BEGIN");
            int first = 10 * round;
            List<String> inserts =
                    IntStream.range(first, first + 5)
                            .mapToObj(id -> "INSERT INTO event VALUES (" + id + ", 1)")
                            .toList();
            writer.pipeline(inserts);
            writer.run("INSERT INTO event SELECT " + first + ", g FROM generate_series(4, 5) g");
            assertThat(
                            admin.query(
                                    "SELECT relation::regclass::text FROM pg_locks WHERE mode = 'RowExclusiveLock' ORDER BY 1"))
                    .isEqualTo("event event_1 event_rest");
            writer.run("COMMIT");
            scenario.world.runFor(Duration.ofSeconds(1));
        }
        assertThat(scenario.metric(2, "quorate_sql_forwarded_total")).isPositive();
        assertThat(admin.query(PLACES)).isEqualTo("event_1|20 event_2|1 event_rest|8");
    }
}
