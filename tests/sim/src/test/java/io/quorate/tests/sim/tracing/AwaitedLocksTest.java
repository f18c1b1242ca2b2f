package io.quorate.tests.sim.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// `quorate_internal.awaited_locks`, read through another node and database than the waiters'.
final class AwaitedLocksTest {
    private static final String LOCKS =
            "SELECT kind, mode, database, schema_name, relation, key FROM quorate_internal.awaited_locks";
    private static final String UPDATE = "UPDATE t SET n = n + 1 WHERE k = 7";

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void eachKindOfLockIsNamed() {
        Connection reader = createTable();
        for (String forwarding : new String[] {"on", "off"}) {
            assertWait(
                    UPDATE,
                    "SET statement_forwarding = " + forwarding + "; " + UPDATE,
                    () -> assertThat(reader.query(LOCKS)).isEqualTo("row|null|shop|public|t|t/7"));
        }
        assertWait(
                "LOCK t",
                UPDATE,
                () ->
                        assertThat(reader.query(LOCKS))
                                .isEqualTo("table|RowExclusiveLock|shop|public|t|null"));
        String advisory = "SELECT pg_advisory_xact_lock(5)";
        assertWait(
                advisory,
                advisory,
                () ->
                        assertThat(reader.query(LOCKS))
                                .isEqualTo("advisory|ExclusiveLock|shop|null|null|null"));
        assertThat(reader.query(LOCKS)).isEmpty();
    }

    @Test
    void namesAndKeysNeedPrivileges() {
        Connection admin = createTable();
        Connection ann = scenario.connect(1);
        admin.run("CREATE ROLE ann; REVOKE CONNECT ON DATABASE shop FROM PUBLIC");
        ann.run("SET ROLE ann");
        Connection owner = scenario.connect(1, "shop");
        assertWait(
                UPDATE,
                UPDATE,
                () -> {
                    assertThat(ann.query(LOCKS)).isEqualTo("row|null|shop|null|null|null");
                    admin.run("GRANT pg_read_all_stats TO ann");
                    assertThat(ann.query(LOCKS)).isEqualTo("row|null|shop|public|t|null");
                    owner.run("GRANT CONNECT ON DATABASE shop TO ann; GRANT SELECT ON t TO ann");
                    assertThat(ann.query(LOCKS)).isEqualTo("row|null|shop|public|t|t/7");
                    admin.run("REVOKE pg_read_all_stats FROM ann");
                    assertThat(ann.query(LOCKS)).isEqualTo("row|null|shop|public|t|null");
                });
    }

    @Test
    void policiesAndColumnPrivilegesHideKeys() {
        createTable().run("CREATE ROLE ann IN ROLE pg_read_all_stats");
        Connection owner = scenario.connect(1, "shop");
        Connection ann = scenario.connect(1, "shop");
        ann.run("SET ROLE ann");
        BiConsumer<String, String> assertKeyAfter =
                (change, key) -> {
                    owner.run(change);
                    assertWait(
                            UPDATE,
                            UPDATE,
                            () ->
                                    assertThat(ann.query(LOCKS))
                                            .as(change)
                                            .isEqualTo("row|null|shop|public|t|" + key));
                };
        assertKeyAfter.accept("GRANT SELECT (n) ON t TO ann", "null");
        assertKeyAfter.accept("GRANT SELECT (k) ON t TO ann", "t/7");
        assertKeyAfter.accept("ALTER TABLE t ENABLE ROW LEVEL SECURITY", "null");
    }

    @Test
    void nodesSendNoKeysBeforeTheUpgrade() {
        scenario.startAs(new VersionRange(7, 7));
        Connection reader = createTable();
        assertWait(
                UPDATE,
                UPDATE,
                () -> assertThat(reader.query(LOCKS)).isEqualTo("row|null|shop|null|null|null"));
    }

    /// Returns a session in another database than the table's.
    private Connection createTable() {
        Connection reader = scenario.connect(1);
        reader.run("CREATE DATABASE shop");
        scenario.connect(1, "shop")
                .run("CREATE TABLE t (k int PRIMARY KEY, n int); INSERT INTO t VALUES (7, 0)");
        scenario.moveLeaderTo(1);
        return reader;
    }

    private void assertWait(String held, String waiting, Runnable assertions) {
        Connection holder = scenario.connect(2, "shop");
        Connection waiter = scenario.connect(3, "shop");
        String pid = waiter.query("SELECT pg_backend_pid()");
        holder.run("BEGIN; " + held + "; SELECT 1");
        Promise<String> result = waiter.startBlocked(waiting);
        assertThat(holder.query("SELECT pid FROM quorate_internal.awaited_locks")).isEqualTo(pid);
        assertions.run();
        holder.run("COMMIT");
        assertThat(scenario.promptly(result)).doesNotContain("ERROR");
    }
}
