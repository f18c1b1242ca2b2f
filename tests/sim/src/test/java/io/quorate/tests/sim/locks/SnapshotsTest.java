package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Exported snapshots and AS OF SYSTEM TIME across gateways. This cluster keeps old versions for a second only, unless a
/// transaction needs them.
class SnapshotsTest {
    private static final String IMPORT = "BEGIN ISOLATION LEVEL %s; SET TRANSACTION SNAPSHOT '%s'";

    private final SimulatedDatabase database = new SimulatedDatabase(1);
    private final Session keeper = database.connect(0);
    private final Session writer = database.connect(1);
    private final Session reader = database.connect(2);
    private final String snapshot;
    private final String timestamp;

    SnapshotsTest() {
        writer.run("CREATE TABLE t (id int PRIMARY KEY, v int); ALTER TABLE t SPLIT AT (2)");
        writer.run("INSERT INTO t VALUES (1, 10), (2, 20)");
        snapshot = keeper.ask("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_export_snapshot()");
        timestamp = keeper.ask("SELECT txid_current()");
        writer.run("UPDATE t SET v = 11 WHERE id = 1");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void anImporterSeesTheExportersRowsAndSchemaAndMayWrite() {
        keeper.run("INSERT INTO t VALUES (3, 30)");
        writer.run("CREATE TABLE later (id int)");
        database.world.runFor(Duration.ofSeconds(4));
        reader.run(IMPORT.formatted("SERIALIZABLE", snapshot));
        keeper.run("COMMIT");
        database.world.runFor(Duration.ofSeconds(4));
        assertThat(reader.ask("SELECT v FROM t ORDER BY id")).isEqualTo("10, 20");
        assertThat(reader.ask("SAVEPOINT s; SELECT * FROM later")).isEqualTo("ERROR 42P01");
        assertThat(reader.ask("ROLLBACK TO s; UPDATE t SET v = 0 WHERE id = 1"))
                .isEqualTo("ERROR 40001");
        String fresh = keeper.ask("BEGIN; SELECT pg_export_snapshot()");
        reader.run("ROLLBACK; " + IMPORT.formatted("SERIALIZABLE", fresh));
        writer.run("CREATE TABLE unrelated (id int)");
        reader.run("UPDATE t SET v = v + 1 WHERE id = 2; COMMIT");
        assertThat(writer.ask("SELECT v FROM t ORDER BY id")).isEqualTo("11, 21, 30");
    }

    @Test
    void anImportIsRefusedAsInPostgres() {
        String set = "SET TRANSACTION SNAPSHOT '" + snapshot + "'";
        assertThat(reader.ask("BEGIN; " + set)).isEqualTo("ERROR 0A000");
        String begin = "ROLLBACK; BEGIN ISOLATION LEVEL REPEATABLE READ; ";
        assertThat(reader.ask(begin + "SELECT 1; " + set)).isEqualTo("ERROR 25001");
        assertThat(reader.ask(begin + "SAVEPOINT s; SELECT pg_export_snapshot()"))
                .isEqualTo("ERROR 25001");
        assertThat(reader.ask(begin + "SET TRANSACTION SNAPSHOT 'x'")).isEqualTo("ERROR 22023");
        String future = snapshot.substring(0, 9) + "7FFFFFFFFFFFFFF0";
        assertThat(reader.ask(begin + set.replace(snapshot, future))).isEqualTo("ERROR 22023");
        assertThat(database.connect(Cluster.NODES.getFirst(), "postgres").ask(begin + set))
                .isEqualTo("ERROR 0A000");
    }

    @Test
    void thePastIsReadWithItsSchemaAndWithoutLocks() {
        String asOf = " AS OF SYSTEM TIME " + timestamp;
        writer.run("ALTER TABLE t RENAME v TO w; ALTER TABLE t ADD x int; BEGIN; LOCK t");
        assertThat(reader.ask("SELECT * FROM t" + asOf + " WHERE v = 10")).isEqualTo("1|10");
        writer.run("DROP TABLE t; COMMIT");
        database.world.runFor(Duration.ofSeconds(4));
        assertThat(reader.ask("SELECT sum(b.v) FROM t a JOIN t b USING (id)" + asOf))
                .isEqualTo("30");
        assertThat(reader.ask("SELECT * FROM t")).isEqualTo("ERROR 42P01");
        assertThat(reader.ask("BEGIN" + asOf + "; SELECT sum(v) FROM t")).isEqualTo("30");
        assertThat(reader.ask("DELETE FROM t")).isEqualTo("ERROR 25006");
        assertThat(reader.ask("ROLLBACK; BEGIN; SET TRANSACTION" + asOf + "; TABLE t"))
                .isEqualTo("1|10, 2|20");
        assertThat(reader.ask("COMMIT; SHOW transaction_read_only")).isEqualTo("off");
    }

    @Test
    void aTimeIsGivenAsItIsOrAsAnInterval() {
        database.world.runFor(Duration.ofSeconds(3));
        // By the oracle: the clocks of simulated nodes are minutes apart.
        String between = writer.ask("SELECT to_timestamp((txid_current() >> 18) / 1000.0)::text");
        database.world.runFor(Duration.ofSeconds(3));
        writer.run("UPDATE t SET v = 12 WHERE id = 1");
        String query = "SELECT v FROM t AS OF SYSTEM TIME '%s' WHERE id = 1";
        assertThat(reader.ask(query.formatted(between))).isEqualTo("11");
        assertThat(reader.ask(query.formatted("-2s"))).isEqualTo("11");
        assertThat(reader.ask(query.formatted("2 seconds ago"))).isEqualTo("11");
        for (String refused : new String[] {"10s", "2999-01-01", "infinity", "-infinity", "soon"}) {
            assertThat(reader.ask(query.formatted(refused))).as(refused).isEqualTo("ERROR 22023");
        }
        assertThat(reader.ask("BEGIN READ WRITE, AS OF SYSTEM TIME '-1s'"))
                .isEqualTo("ERROR 25006");
        assertThat(reader.ask("BEGIN; " + query.formatted("-1s"))).isEqualTo("ERROR 25001");
        assertThat(reader.ask("ROLLBACK; INSERT INTO t " + query.formatted("-1s")))
                .isEqualTo("ERROR 0A000");
        assertThat(reader.ask("SELECT (" + query.formatted("-1s") + ")")).isEqualTo("ERROR 0A000");
        assertThat(reader.ask("SELECT of.v FROM t AS of WHERE id = 1")).isEqualTo("12");
    }

    /// A region would compute its next commits after such a read, where no snapshot sees them yet.
    @Test
    void noReadLiesInTheFuture() {
        long future = Long.parseLong(timestamp) + Timestamp.of(60_000, 0).value();
        String identifier = snapshot.substring(0, 9) + "%016X".formatted(future);
        for (String read :
                List.of(
                        "SELECT * FROM t AS OF SYSTEM TIME " + future,
                        "BEGIN AS OF SYSTEM TIME '1 minute'; TABLE t",
                        IMPORT.formatted("REPEATABLE READ", identifier) + "; TABLE t")) {
            String answer = reader.ask(read);
            reader.run("ROLLBACK");
            assertThat(seesItsOwnCommit()).as(read).isTrue();
            assertThat(answer).as(read).isEqualTo("ERROR 22023");
        }

        Cluster.Node node = database.cluster.node(Cluster.NODES.getFirst());
        long soon =
                Long.parseLong(writer.ask("SELECT txid_current()")) + Timestamp.of(500, 0).value();
        ByteSlice behindAllTables = ByteSlice.utf8("~");
        database.world.run(
                node.env(),
                () ->
                        node.transactions()
                                .readAt(new Timestamp(soon))
                                .statement()
                                .get(behindAllTables));
        assertThat(seesItsOwnCommit()).as("after a read that bypassed the check").isFalse();
    }

    private boolean seesItsOwnCommit() {
        String written = writer.ask("UPDATE t SET v = v + 1 WHERE id = 2 RETURNING v");
        assertThat(written).containsOnlyDigits();
        // A read by key would take the newest version, not a snapshot.
        return writer.ask("SELECT v FROM t WHERE id > 1 AND id < 3").equals(written);
    }

    @Test
    void aSnapshotWhoseVersionsAreGoneIsRefused() {
        keeper.run("COMMIT");
        writer.run("TRUNCATE t");
        database.world.runFor(Duration.ofSeconds(10));
        assertThat(reader.ask("SELECT * FROM t AS OF SYSTEM TIME " + timestamp))
                .isEqualTo("ERROR 72000");
        assertThat(reader.ask(IMPORT.formatted("REPEATABLE READ", snapshot) + "; TABLE t"))
                .isEqualTo("ERROR 72000");
    }

    @Test
    void thePastIsReadWithTodaysPrivileges() {
        writer.run("CREATE ROLE ann; GRANT SELECT ON t TO ann");
        String query =
                "SELECT count(*) FROM t AS OF SYSTEM TIME " + writer.ask("SELECT txid_current()");
        assertThat(reader.ask("SET ROLE ann; " + query)).isEqualTo("2");
        writer.run("REVOKE SELECT ON t FROM ann");
        assertThat(reader.ask(query)).isEqualTo("ERROR 42501");
        writer.run("DROP TABLE t");
        assertThat(reader.ask(query)).isEqualTo("ERROR 42501");
    }
}
