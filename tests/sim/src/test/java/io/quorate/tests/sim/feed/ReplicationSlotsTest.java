package io.quorate.tests.sim.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.QuorateException;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.KeyRange;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.feed.slot.Slot;
import io.quorate.sql.feed.slot.SlotStore;
import io.quorate.sql.internal.replication.ChangeStream;
import io.quorate.sql.internal.replication.ReplicationSession;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Gateways;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Slots beside open transactions, and on a cluster that keeps old versions for a second.
@Scaled
class ReplicationSlotsTest {
    private static final String CREATE =
            "SELECT pg_create_logical_replication_slot('s', 'pgoutput')";
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final String STATUS = "SELECT wal_status FROM pg_replication_slots";

    private static final String KINDS =
            """
            SELECT coalesce(string_agg(chr(get_byte(data, 0)), ''), '')
            FROM pg_logical_slot_peek_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', 'p')\
            """;
    private static final String TAKE_MESSAGES =
            KINDS.replace("peek", "get").replace("'p')", "'p', 'messages', 'on')");

    private final SimWorld world = new SimWorld(1);
    private final SimRandom random = world.random("test");
    private final Gateways gateways = Gateways.withHolds(world, SplitConfig.STANDARD);

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void noUnloggedChangeCommitsAfterATableIsCaptured() {
        world.run(
                world.env(),
                () -> {
                    run(
                            "CREATE TABLE t (id int)",
                            "CREATE TABLE later (id int)",
                            "CREATE PUBLICATION p FOR TABLE t");
                    requireWaitForWriterOf("t", CREATE);
                    requireWaitForWriterOf("later", "ALTER PUBLICATION p ADD TABLE later");
                    assertThat(run(KINDS)).isEqualTo("");
                    run("INSERT INTO t VALUES (2)", "INSERT INTO later VALUES (2)");
                    assertThat(run(KINDS)).isEqualTo("BRICBRIC");
                });
    }

    @Test
    void anArrayTypeHasItsNameInTheCatalog() {
        world.run(
                world.env(),
                () -> {
                    run(
                            "CREATE TYPE mood AS ENUM ()",
                            "CREATE TYPE _mood AS ENUM ()",
                            "CREATE TABLE t (moods mood[])",
                            "CREATE PUBLICATION p FOR TABLE t",
                            CREATE,
                            "INSERT INTO t VALUES ('{}')");
                    assertThat(
                                    run(
                                            KINDS.replace(
                                                    "chr(get_byte(data, 0))",
                                                    "encode(data, 'escape')")))
                            .asString()
                            .contains("public\\000__mood\\000");
                });
    }

    @Test
    void aTransactionWithAnOlderSchemaLogsOrFails() {
        world.run(
                world.env(),
                () -> {
                    run(
                            "ALTER SYSTEM SET history_retention = '10min'",
                            "CREATE TABLE t (id int)",
                            "CREATE TABLE later (id int)",
                            "CREATE PUBLICATION p FOR TABLE t");
                    String drop = "SELECT pg_drop_replication_slot('s')";
                    assertThat(after("INSERT INTO t VALUES (1)", CREATE)).isEqualTo("40001");
                    assertThat(
                                    after(
                                            "INSERT INTO later VALUES (1)",
                                            "ALTER PUBLICATION p ADD TABLE later"))
                            .isEqualTo("40001");
                    run(drop, "DROP PUBLICATION p", "CREATE PUBLICATION p FOR ALL TABLES");
                    assertThat(
                                    after(
                                            "INSERT INTO t VALUES (1)",
                                            "DROP TABLE t",
                                            CREATE,
                                            "FLASHBACK TABLE t TO BEFORE DROP"))
                            .isEqualTo("40001");
                    run(drop);
                    assertThat(after("CREATE TABLE made AS SELECT 1 AS id", CREATE))
                            .isIn("40001", "BRIC");
                    run(drop);
                    assertThat(
                                    after(
                                            "CREATE TABLE new (id int); INSERT INTO new VALUES (1)",
                                            CREATE))
                            .isIn("40001", "BRIC");
                });
    }

    /// The SQLSTATE or the messages of a transaction that takes its snapshot before another session's statements.
    private Object after(String writes, String... others) {
        return gateways.call(
                random,
                (_, sql) -> {
                    sql.execute("BEGIN ISOLATION LEVEL REPEATABLE READ");
                    sql.execute("SELECT count(*) FROM pg_class");
                    run(others);
                    try {
                        List.of(writes.split("; ")).forEach(sql::execute);
                        sql.execute("COMMIT");
                    } catch (QuorateException error) {
                        return error.sqlState();
                    }
                    return run(KINDS);
                });
    }

    @Test
    void rowsOfThePastAreLoggedOrRefused() {
        world.run(
                world.env(),
                () -> {
                    run(
                            "ALTER SYSTEM SET history_retention = '10min'",
                            "CREATE TABLE t (id int)",
                            "INSERT INTO t VALUES (1), (2)",
                            "CREATE PUBLICATION p FOR ALL TABLES",
                            CREATE);
                    sleep(1);
                    run("CREATE TABLE old AS SELECT * FROM t AS OF SYSTEM TIME '-500ms'");
                    run("TRUNCATE t");
                    gateways.call(
                            random,
                            (_, sql) -> {
                                String back = "FLASHBACK TABLE t TO BEFORE TRUNCATE";
                                assertThatThrownBy(() -> sql.execute(back))
                                        .hasMessageContaining("a replication slot follows it");
                                return sql.execute(back + " RENAME TO copy");
                            });
                    run("INSERT INTO copy VALUES (3)");
                    run("DROP TABLE copy", "FLASHBACK TABLE copy TO BEFORE DROP");
                    assertThat(((String) run(KINDS)).replace("R", ""))
                            .isEqualTo("BIIC" + "BTC" + "BIIC" + "BIC" + "BTIIIC");
                });
    }

    @Test
    void aNameMeansThePublicationThatHadItAtTheTimeOfTheChange() {
        world.run(
                world.env(),
                () -> {
                    String[] changes = {"INSERT INTO t VALUES (1)", "TRUNCATE u"};
                    run(
                            "CREATE TABLE t (id int)",
                            "CREATE TABLE u (id int)",
                            "CREATE PUBLICATION first FOR TABLE t",
                            "CREATE PUBLICATION q FOR TABLE u",
                            CREATE);
                    run(changes);
                    run("ALTER PUBLICATION first RENAME TO p", "CREATE PUBLICATION first");
                    assertThat(run(KINDS)).as("nothing had the name").isEqualTo("BRIC");
                    run("SELECT pg_replication_slot_advance('s', pg_current_wal_lsn())");
                    run(changes);
                    run(
                            "ALTER PUBLICATION p RENAME TO spare",
                            "ALTER PUBLICATION q RENAME TO p",
                            "ALTER PUBLICATION spare RENAME TO q");
                    run(changes);
                    assertThat(run(KINDS)).isEqualTo("BRIC" + "BRTC");
                });
    }

    @Test
    void aRetriedStatementCreatesAndDropsASlotOnce() {
        // The function's write makes the statement run again, in the session's transaction.
        String retried = "INSERT INTO t SELECT noted(count(*)) FROM (%s) AS called";
        String drop = "SELECT pg_drop_replication_slot('s')";
        world.run(
                world.env(),
                () -> {
                    run(
                            "CREATE TABLE t (n bigint)",
                            "CREATE FUNCTION noted(n bigint) RETURNS bigint LANGUAGE plpgsql AS 'BEGIN INSERT INTO t VALUES (0); RETURN n; END'");
                    gateways.call(
                            random,
                            (_, sql) -> {
                                sql.execute(retried.formatted(CREATE));
                                assertThat(run(STATUS)).isEqualTo("reserved");
                                assertThatThrownBy(() -> sql.execute(retried.formatted(CREATE)))
                                        .hasMessageContaining("already exists");
                                sql.execute(retried.formatted(drop));
                                assertThat(run(STATUS)).isEqualTo("no row");
                                return assertThatThrownBy(() -> sql.execute(drop))
                                        .hasMessageContaining("does not exist");
                            });
                    assertThat(run("SELECT count(*) FROM t WHERE n = 1")).isEqualTo(2L);
                });
    }

    private void requireWaitForWriterOf(String table, String statement) {
        Promise<Boolean> hasWritten = new Promise<>();
        Tasks.Task writer =
                world.env()
                        .tasks()
                        .start(
                                "writer",
                                () ->
                                        gateways.call(
                                                random,
                                                (_, sql) -> {
                                                    sql.execute("BEGIN");
                                                    sql.execute(
                                                            "INSERT INTO " + table + " VALUES (1)");
                                                    hasWritten.complete(true);
                                                    sql.execute("SELECT pg_sleep(2)");
                                                    return sql.execute("COMMIT");
                                                }));
        hasWritten.await();
        run(statement);
        assertThat(run("SELECT count(*) FROM " + table)).isEqualTo(1L);
        writer.join();
    }

    @Test
    void aSlotHoldsItsChangesUntilItsLimitAndIsThenLost() {
        world.run(
                world.env(),
                () -> {
                    run(
                            "CREATE TABLE t (v text)",
                            "CREATE PUBLICATION p FOR TABLE t",
                            "SET max_slot_keep_time = '8s'",
                            CREATE);
                    sleep(10);
                    assertThat(run(STATUS))
                            .as("time without changes does not count")
                            .isEqualTo("reserved");
                    assertThat(gauge("slot_lag_seconds")).isZero();

                    run("INSERT INTO t VALUES (repeat('x', 100000))", "DROP TABLE t");
                    sleep(5);
                    assertThat(run(KINDS)).isEqualTo("BRIC");
                    assertThat(hasKeys("rc")).isTrue();
                    assertThat(gauge("slot_lag_seconds")).isBetween(3L, 6L);
                    assertThat(gauge("slot_keep_time_used_percent")).isBetween(37L, 87L);
                    assertThat(gauge("slots_lost")).isZero();

                    sleep(8);
                    assertThat(run(STATUS)).isEqualTo("lost");
                    assertThat(gauge("slots_lost")).isOne();
                    gateways.call(
                            random,
                            (_, sql) ->
                                    assertThatThrownBy(() -> sql.execute(KINDS))
                                            .hasMessageContaining("can no longer get changes"));
                    assertThat(hasKeys("rc")).as("chunks are collected").isFalse();
                    if (Tier.isLong()) {
                        sleep(540);
                        assertThat(hasKeys("rh")).as("heads are collected").isFalse();
                    }
                });
    }

    @Test
    void onlyARowWhoseKeyIsTakenBeforeItsTurnIsDeletedAndInserted() {
        world.run(
                world.env(),
                () -> {
                    run(
                            "CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, pad text)",
                            "ALTER TABLE t REPLICA IDENTITY FULL",
                            "INSERT INTO t SELECT i, i, repeat('x', 600) FROM generate_series(1, 300) i",
                            "CREATE PUBLICATION p FOR TABLE t",
                            CREATE);
                    String take = KINDS.replace("peek", "get");
                    // The old rows exceed work_mem.
                    run("SET work_mem = '64kB'", "UPDATE t SET code = code + 10000");
                    assertThat(run(take)).isEqualTo("BR" + "U".repeat(300) + "C");
                    run(
                            "SET work_mem = '64kB'",
                            "UPDATE t SET code = CASE id WHEN 1 THEN 10300 WHEN 300 THEN 10001 ELSE -code END");
                    assertThat(run(take)).isEqualTo("BRD" + "U".repeat(299) + "IC");
                    run(
                            "MERGE INTO t USING (VALUES (0, 10300), (1, 1)) s (id, code) ON t.id = s.id"
                                    + " WHEN MATCHED THEN UPDATE SET code = s.code WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.code)");
                    assertThat(run(take)).isEqualTo("BRUIC");
                });
    }

    @Test
    void aSlotWithoutALimitIsLostOnlyWhenADiskRunsShort() {
        world.run(
                world.env(),
                () -> {
                    run("CREATE TABLE t (v int)", "CREATE PUBLICATION p FOR TABLE t", CREATE);
                    run("INSERT INTO t VALUES (1)", CREATE.replace("'s'", "'current'"));
                    assertThat(run("SHOW max_slot_keep_time")).isEqualTo("0");
                    sleep(10);
                    assertThat(run(KINDS)).isEqualTo("BRIC");

                    run("ALTER SYSTEM SET history_retention = '1h'");
                    SimDisk disk = world.machine(Cluster.NODES.getLast()).disk();
                    disk.limitBytes(disk.usedBytes() * 5 / 4);
                    sleep(5);
                    assertThat(run(STATUS + " WHERE slot_name = 's'"))
                            .as("its loss would free nothing")
                            .isEqualTo("reserved");

                    disk.limitBytes(disk.usedBytes() * 100);
                    run("ALTER SYSTEM RESET history_retention");
                    disk.limitBytes(disk.usedBytes() * 5 / 4);
                    sleep(5);
                    assertThat(run(STATUS + " WHERE slot_name = 'current'")).isEqualTo("reserved");
                    assertThat(run(STATUS + " WHERE slot_name = 's'")).isEqualTo("lost");
                });
    }

    @Test
    void anOlderSlotKeepsALimitOfOneDayOnlyIfThatIsStored() {
        world.run(
                world.env(),
                () -> {
                    run("SET max_slot_keep_time = '1d'", CREATE, "RESET max_slot_keep_time");
                    sleep(3);
                    assertThat(slots().all().getFirst().keepMillis())
                            .as("chosen")
                            .isEqualTo(DAY_MILLIS);
                    assertThat(limitAfterUpgrade(2 * DAY_MILLIS)).isEqualTo(2 * DAY_MILLIS);
                    assertThat(limitAfterUpgrade(DAY_MILLIS)).isEqualTo(Slot.NO_LIMIT);
                    run("CREATE ROLE feeder", "ALTER ROLE feeder SET max_slot_keep_time = '24h'");
                    assertThat(limitAfterUpgrade(DAY_MILLIS)).isEqualTo(DAY_MILLIS);
                });
    }

    /// Stores the slot as cluster version 7 does, and returns its limit after some collections.
    private long limitAfterUpgrade(long keepMillis) {
        slots().update(
                        slots().all().getFirst(),
                        slot ->
                                RecordCopy.of(slot)
                                        .set(Slot::keepMillis)
                                        .to(keepMillis)
                                        .set(Slot::isLimitChosen)
                                        .to(false)
                                        .build());
        sleep(3);
        return slots().all().getFirst().keepMillis();
    }

    private SlotStore slots() {
        return gateways.call(random, (node, _) -> new SlotStore(node.transactions()));
    }

    @Test
    void aStreamThatItsSlotHasOvertakenGoesOn() {
        world.run(
                world.env(),
                () -> {
                    run("CREATE TABLE t (v int)", "CREATE PUBLICATION p FOR TABLE t", CREATE);
                    Runnable changes =
                            () -> {
                                sleep(10);
                                run("INSERT INTO t VALUES (1)");
                            };
                    String kinds = stream(changes, "C");
                    assertThat(kinds).isEqualTo("BRIC");
                });
    }

    @Test
    void aStreamFollowsThePublicationThatHasTakenOverItsName() {
        String kinds =
                streamOfRenames(
                        "ALTER PUBLICATION q RENAME TO p",
                        "INSERT INTO u VALUES (1)",
                        "INSERT INTO t VALUES (1)",
                        "ALTER PUBLICATION p RENAME TO second",
                        "DELETE FROM u",
                        "INSERT INTO t VALUES (1)");
        assertThat(kinds).isEqualTo("BRIC" + "BDC" + "BMC");
    }

    @Test
    void aStreamEndsIfAPublicationMayHaveHadItsNameUnseen() {
        String kinds =
                streamOfRenames(
                        "ALTER PUBLICATION q RENAME TO p",
                        "ALTER PUBLICATION p RENAME TO second",
                        "INSERT INTO u VALUES (1)");
        assertThat(kinds).isEqualTo("42704");
        world.run(
                world.env(),
                () -> {
                    run("ALTER PUBLICATION second RENAME TO p");
                    assertThat(run(KINDS)).isEqualTo("BRIC");
                });
    }

    @Test
    void otherPublicationsDoNotDisturbAStream() {
        String kinds =
                streamOfRenames(
                        "INSERT INTO u VALUES (1)",
                        "INSERT INTO t VALUES (1)",
                        "ALTER PUBLICATION first RENAME TO p",
                        "ALTER PUBLICATION q RENAME TO second",
                        "CREATE PUBLICATION third FOR TABLE u",
                        "DELETE FROM u");
        assertThat(kinds).isEqualTo("BRIC" + "BMC");
    }

    /// Starts a stream of the publication `p` of table `t`, renames that to `first`, and runs the statements. Returns the kinds
    /// of the stream's messages, or the SQLSTATE of its error.
    private String streamOfRenames(String... statements) {
        StringBuilder result = new StringBuilder();
        world.run(
                world.env(),
                () -> {
                    run(
                            "CREATE TABLE t (id int)",
                            "CREATE TABLE u (id int PRIMARY KEY)",
                            "CREATE PUBLICATION p FOR TABLE t",
                            "CREATE PUBLICATION q FOR TABLE u",
                            CREATE);
                    Runnable changes =
                            () -> {
                                run("ALTER PUBLICATION p RENAME TO first");
                                run(statements);
                                run("SELECT pg_logical_emit_message(true, 'end', '')");
                            };
                    result.append(stream(changes, "MC"));
                });
        return result.toString();
    }

    /// Starts a stream, makes changes, and returns the kinds of messages until they end as given.
    private String stream(Runnable changes, String end) {
        return gateways.call(
                random,
                (node, _) -> {
                    try (ReplicationSession session = gateways.replicate(node)) {
                        return session.attend(() -> stream(session, changes, end));
                    }
                });
    }

    private String stream(ReplicationSession session, Runnable changes, String end) {
        String command =
                "START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1', publication_names 'p', messages 'on')";
        try (ChangeStream stream = session.runCommand(command).stream()) {
            changes.run();
            StringBuilder kinds = new StringBuilder();
            while (kinds.indexOf(end) < 0) {
                ByteSlice data = SimPublisher.nextOf(stream);
                if (data == null) {
                    world.env().tasks().sleepNanos(stream.pauseNanos());
                } else if (data.get(0) == 'w') {
                    kinds.append((char) data.get(25));
                }
            }
            return kinds.toString();
        } catch (QuorateException error) {
            return error.sqlState();
        }
    }

    @Test
    void theCurrentPositionFollowsTheClock() {
        world.run(
                world.env(),
                () -> {
                    String current = "SELECT pg_current_wal_lsn()";
                    run(CREATE, CREATE.replace("'s'", "'later'"));
                    long before = (Long) run(current);
                    assertThat((Long) run("SELECT pg_drop_replication_slot('later')", current))
                            .isGreaterThan(before);
                    sleep(2);
                    assertThat(
                                    run(
                                            "SELECT floor((pg_current_wal_lsn() - confirmed_flush_lsn) / 2097152000)::bigint FROM pg_replication_slots"))
                            .isEqualTo(2L);
                });
    }

    @Test
    void messagesArriveOnceWithOrBesideTheirTransaction() {
        world.run(world.env(), this::emitMessages);
    }

    private void emitMessages() {
        String inside = "pg_logical_emit_message(true, 'p', 'text')";
        String beside = "pg_logical_emit_message(false, 'p', repeat('x', 100000)::bytea)";
        run("CREATE TABLE t (v pg_lsn)", "CREATE PUBLICATION p FOR TABLE t", "CREATE ROLE ann");
        run("BEGIN", "SELECT " + inside, CREATE, "COMMIT");
        assertThat(run(KINDS)).as("not asked for").isEqualTo("");
        assertThat(run(TAKE_MESSAGES)).isEqualTo("BMC");
        for (String level : List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")) {
            run(
                    "SET ROLE ann",
                    "BEGIN ISOLATION LEVEL " + level,
                    "SELECT " + inside,
                    "SAVEPOINT s",
                    "SELECT " + inside + ", " + beside,
                    "ROLLBACK TO s",
                    "COMMIT");
            assertThat(run(TAKE_MESSAGES)).as(level).isEqualTo("M" + "BMC");
        }
        // The second call makes the statement run again, in the session's transaction.
        run("INSERT INTO t SELECT greatest(%s, %s)".formatted(beside, inside));
        run("PREPARE q(pg_lsn) AS SELECT $1", "EXECUTE q(" + inside + ")", "SELECT " + inside);
        assertThat(run(TAKE_MESSAGES)).isEqualTo("M" + "BMRIC" + "BMC" + "BMC");

        Object first = run("BEGIN READ ONLY", "SELECT " + beside + "::text");
        assertThat((Long) run("SELECT " + beside))
                .isLessThan((Long) run("SELECT pg_current_wal_lsn()"));
        assertThat(run(TAKE_MESSAGES.replace("'s', NULL", "'s', '" + first + "'"))).isEqualTo("M");
        assertThat(run(TAKE_MESSAGES)).isEqualTo("M");
        assertThat(after("SET TRANSACTION READ ONLY; SELECT " + inside)).isEqualTo("25006");
        assertThat(
                        run(
                                "SELECT total_txns || ' ' || total_bytes / 100000 FROM pg_stat_replication_slots"))
                .isEqualTo("7 6");
        assertThat(run("SHOW max_slot_wal_keep_size")).isEqualTo("-1");
    }

    @Test
    void theViewsShowHowFarAConsumerIsBehind() {
        world.run(
                world.env(),
                () -> {
                    run("CREATE TABLE t (v int)", "CREATE PUBLICATION p FOR TABLE t", CREATE);
                    gateways.call(
                            random,
                            (node, _) -> {
                                try (ReplicationSession session = gateways.replicate(node)) {
                                    return session.attend(() -> fallBehindAndCatchUp(session));
                                }
                            });
                });
    }

    private boolean fallBehindAndCatchUp(ReplicationSession session) {
        String view =
                """
                SELECT concat_ws(' ', backend_type, write_lag > '1s', flush_lag > '1s', replay_lag > '1s', reply_time > now() - interval '5s',
                    replay_lsn - '0/0' = %d, total_txns)
                FROM pg_stat_replication JOIN pg_stat_activity USING (pid), pg_stat_replication_slots
                """;
        try (ChangeStream stream =
                session
                        .runCommand(
                                "START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1', publication_names 'p')")
                        .stream()) {
            long end = (Long) run("INSERT INTO t VALUES (1)", "SELECT pg_current_wal_lsn()");
            readForTwoSeconds(stream);
            assertThat(run(view.formatted(end))).isEqualTo("walsender t t t f 1");
            reply(stream, end, 0);
            assertThat(run(view.formatted(end))).isEqualTo("walsender f t t t f 1");
            reply(stream, end, end);
            assertThat(run(view.formatted(end))).isEqualTo("walsender f f f t t 1");
        }
        return true;
    }

    private void reply(ChangeStream stream, long written, long flushed) {
        ByteWriter status = new ByteWriter();
        status.putByte('r');
        List.of(written, flushed, 0L, 0L).forEach(status::putLong);
        status.putBoolean(false);
        stream.receive(status.toSlice());
        readForTwoSeconds(stream);
    }

    private void readForTwoSeconds(ChangeStream stream) {
        long untilNanos = world.env().clock().nanos() + Duration.ofSeconds(2).toNanos();
        while (world.env().clock().nanos() < untilNanos) {
            if (stream.next() == null) {
                world.env().tasks().sleepNanos(stream.pauseNanos());
            }
        }
    }

    private long gauge(String name) {
        return gateways.highest("quorate_sql_replication_" + name);
    }

    private boolean hasKeys(String prefix) {
        return gateways.call(
                random,
                (node, _) -> {
                    Transaction reader = node.transactions().readAt(node.tso().oracle().next());
                    try (Transaction.RowCursor rows =
                            reader.statement()
                                    .scan(KeyRange.prefix(ByteSlice.utf8(prefix)), false, 1)) {
                        return rows.next() != null;
                    } finally {
                        reader.rollback();
                    }
                });
    }

    private void sleep(int seconds) {
        world.env().tasks().sleepNanos(Duration.ofSeconds(seconds).toNanos());
    }

    /// Returns the first value of the last statement.
    private Object run(String... statements) {
        return gateways.call(
                random,
                (_, sql) -> {
                    List<Object[]> rows = List.of();
                    for (String statement : statements) {
                        rows = sql.execute(statement);
                    }
                    return rows.isEmpty() ? "no row" : rows.getFirst()[0];
                });
    }
}
