package io.quorate.tests.sim.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimWorld;
import io.quorate.sql.ddl.subscription.SubscriptionRows;
import io.quorate.sql.feed.PgOutputReader;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.schema.Gateways;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Conflicts, privileges and copies of a subscription, in a simulated cluster without faults.
class SubscriptionRulesTest {
    private static final String SUBSCRIBE =
            "CREATE SUBSCRIPTION s CONNECTION 'user=u password=hunter2' PUBLICATION p";
    private static final String STATUS = " FROM quorate_internal.subscriptions";

    private Gateways gateways;
    private Cluster.Node node;
    private SqlConversation source;
    private SqlConversation target;

    /// Whether the publisher never answers the next query for its sequences.
    private boolean freezes;

    /// A script that runs on the publisher after the next copy has listed its tables.
    private String beforeCopy = "";

    @Test
    void aConflictStopsAtItsTransactionAndCanBeSkipped() {
        run(() -> {
            source.execute("INSERT INTO t VALUES (0, 'copied')");
            FeedWorkload.script(
                    target, "INSERT INTO t VALUES (20, 'own'), (30, 'own'); " + SUBSCRIBE);
            awaitApplied(source, target);
            target.execute("ALTER SUBSCRIPTION s DISABLE");
            for (int k = 1; k <= 35; k++) {
                source.execute("INSERT INTO t VALUES (-%d, 'sent'), (%1$d, 'sent')".formatted(k));
            }
            target.execute("ALTER SUBSCRIPTION s ENABLE");
            await(target, "SELECT state = 'failing'" + STATUS);
            assertThat(text(target, "SELECT error_code || error_detail" + STATUS))
                    .isEqualTo("23505Key (k)=(20) already exists.");
            assertThat(text(target, "SELECT min(k) FROM t")).isEqualTo("-19");

            target.execute(
                    "ALTER SUBSCRIPTION s SKIP (lsn = '"
                            + text(target, "SELECT error_lsn::text" + STATUS)
                            + "')");
            target.execute("ALTER SUBSCRIPTION s SET (disable_on_error)");
            await(target, "SELECT state = 'disabled' AND error_detail ~ '30'" + STATUS);
            await(
                    target,
                    "SELECT value = 1 FROM quorate_internal.metrics WHERE name = 'quorate_sql_subscriptions_failing'");
            FeedWorkload.script(target, "DELETE FROM t WHERE k = 30; ALTER SUBSCRIPTION s ENABLE");
            awaitApplied(source, target);
            assertThat(
                            text(
                                    target,
                                    "SELECT (count(*), sum(k), max(k) FILTER (WHERE v = 'own'))::text FROM t"))
                    .isEqualTo("(70,20,20)");
            assertThat(text(target, "SELECT state || subskiplsn" + STATUS + ", pg_subscription"))
                    .isEqualTo("streaming0/0");
        });
    }

    @Test
    void aTruncateThatWouldLeaveOrphansStops() {
        run(() -> {
            source.execute("INSERT INTO t VALUES (1)");
            target.execute(SUBSCRIBE);
            awaitApplied(source, target);
            FeedWorkload.script(
                    target,
                    "CREATE TABLE own (k int REFERENCES t); INSERT INTO own VALUES (1), (NULL)");
            source.execute("TRUNCATE t");
            await(target, "SELECT state = 'failing' AND error_code = '0A000'" + STATUS);
            assertThat(text(target, "SELECT count(*) FROM t")).isEqualTo("1");

            target.execute("DELETE FROM own WHERE k = 1");
            awaitApplied(source, target);
            assertThat(text(target, "SELECT count(*) FROM t")).isEqualTo("0");
        });
    }

    @Test
    void aKeptLongValueIsSentOnlyWhereTheSubscriberNeedsIt() {
        run(() -> {
            String tables =
                    """
                    CREATE TABLE plain (k int PRIMARY KEY, n int, v text); \
                    CREATE TABLE filtered (k int PRIMARY KEY, n int, v text); \
                    CREATE TABLE whole (k int, n int, v text); \
                    ALTER TABLE whole REPLICA IDENTITY FULL; \
                    CREATE TABLE named (k int PRIMARY KEY, n int, v text NOT NULL UNIQUE); \
                    ALTER TABLE named REPLICA IDENTITY USING INDEX named_v_key; \
                    CREATE TABLE parted (k int PRIMARY KEY, n int, v text) PARTITION BY RANGE (k); \
                    CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (3); \
                    CREATE TABLE high PARTITION OF parted DEFAULT\
                    """;
            FeedWorkload.script(source, tables);
            FeedWorkload.script(target, tables);
            FeedWorkload.script(
                    source,
                    "ALTER PUBLICATION p SET TABLE plain, filtered WHERE (k > 2), whole WHERE (n > 0), named, parted"
                            + "; SELECT pg_create_logical_replication_slot('watch', 'pgoutput')");
            target.execute(SUBSCRIBE);
            awaitApplied(source, target);
            List<String> names = List.of("plain", "filtered", "whole", "named", "parted");
            for (String table : names) {
                source.execute(
                        "INSERT INTO %s SELECT k, 0, repeat(md5(k::text), 600) FROM generate_series(1, 2) k"
                                .formatted(table));
            }
            assertThat(sentChanges()).hasSize(6);

            names.forEach(table -> source.execute("UPDATE " + table + " SET n = 1 WHERE k = 1"));
            source.execute("UPDATE whole SET n = 2, v = v || '' WHERE k = 1");
            assertThat(sentChanges())
                    .containsExactly(
                            "U plain N[1, 1, UNCHANGED]",
                            "I whole N[1, 1, long]",
                            "U named N[1, 1, long]",
                            "U low N[1, 1, UNCHANGED]",
                            "U whole O[1, 1, long] N[1, 2, UNCHANGED]");

            // Rows exchange their keys, enter a filter and change their partition.
            for (String table : names) {
                FeedWorkload.script(
                        source,
                        "UPDATE %s SET k = 3 - k; UPDATE %1$s SET k = k + 2; UPDATE %1$s SET n = n + 1"
                                .formatted(table));
            }
            awaitApplied(source, target);
            for (String table : names) {
                String rows =
                        "SELECT string_agg((k, n, md5(v))::text, '' ORDER BY k) FROM " + table;
                assertThat(text(target, rows))
                        .as(table)
                        .contains("(4,")
                        .isEqualTo(text(source, rows));
                target.execute("ADMIN CHECK TABLE " + table);
            }
        });
    }

    @Test
    void aKeptLongValueReachesTheSubscribersTriggersAndExpressions() {
        run(() -> {
            FeedWorkload.script(
                    source,
                    "CREATE TABLE doc (k int PRIMARY KEY, n int, v text); ALTER PUBLICATION p SET TABLE doc");
            FeedWorkload.script(
                    target,
                    """
                    CREATE TABLE doc (k int PRIMARY KEY, n int, v text CHECK (v <> ''), seen text, \
                    total int GENERATED ALWAYS AS (n + length(v)) STORED); \
                    CREATE INDEX ON doc ((md5(v) || n::text))\
                    """);
            target.execute(
                    "CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS"
                            + " $$BEGIN NEW.seen := md5(NEW.v || NEW.n); RETURN NEW; END$$");
            FeedWorkload.script(
                    target,
                    "CREATE TRIGGER see BEFORE UPDATE ON doc FOR EACH ROW WHEN (NEW.k = 1) EXECUTE FUNCTION see()"
                            + "; ALTER TABLE doc ENABLE ALWAYS TRIGGER see");
            target.execute(SUBSCRIBE);
            awaitApplied(source, target);
            source.execute(
                    "INSERT INTO doc SELECT k, 0, repeat(md5(k::text), 600) FROM generate_series(1, 2) k");
            String rows = "SELECT string_agg((k, n, md5(v), %s, %s)::text, '' ORDER BY k) FROM doc";
            String expected = rows.formatted("CASE k WHEN 1 THEN md5(v || n) END", "n + length(v)");
            for (int update = 0; update < 2; update++) {
                source.execute("UPDATE doc SET n = n + 1");
                awaitApplied(source, target);
                assertThat(text(target, rows.formatted("seen", "total")))
                        .isEqualTo(text(source, expected));
            }
            target.execute("ADMIN CHECK TABLE doc");
        });
    }

    /// Returns the changes of rows since the last call, without the texts of long values.
    private List<String> sentChanges() {
        PgOutputReader reader = new PgOutputReader();
        return source
                .execute(
                        "SELECT data FROM pg_logical_slot_get_binary_changes('watch', NULL, NULL, 'proto_version', '1', 'publication_names', 'p')")
                .stream()
                .map(row -> reader.read(((ByteSlice) row[0]).asByteBuffer()))
                .filter(message -> "IUD".indexOf(message.kind()) >= 0)
                .map(message -> message.text().replaceAll("[0-9a-f]{19200}", "long"))
                .toList();
    }

    @Test
    void replicaTriggersRunAsTheOwnerOfTheirTable() {
        run(() -> {
            source.execute("INSERT INTO t VALUES (0, 'copied')");
            FeedWorkload.script(
                    target,
                    """
                    CREATE ROLE ann; CREATE TABLE seen (n serial, what text); ALTER TABLE t OWNER TO ann; ALTER TABLE seen OWNER TO ann; \
                    ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; \
                    CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS \
                    'BEGIN RESET ROLE;INSERT INTO public.seen (what) VALUES (concat(tg_name, left(tg_op, 1), current_user));RETURN new;END'; \
                    CREATE TRIGGER o BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION note(); \
                    CREATE TRIGGER b BEFORE INSERT OR UPDATE ON t FOR EACH ROW EXECUTE FUNCTION note(); \
                    CREATE TRIGGER a AFTER DELETE ON t FOR EACH ROW EXECUTE FUNCTION note(); \
                    CREATE TRIGGER s AFTER TRUNCATE OR UPDATE ON t EXECUTE FUNCTION note(); \
                    CREATE CONSTRAINT TRIGGER d AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note(); \
                    ALTER TABLE t ENABLE REPLICA TRIGGER b, ENABLE ALWAYS TRIGGER d, ENABLE REPLICA TRIGGER s, ENABLE REPLICA TRIGGER a\
                    """);
            FeedWorkload.script(
                    target,
                    """
                    CREATE FUNCTION who() RETURNS name IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN current_user;END'; \
                    CREATE DOMAIN brief AS text CHECK (length(VALUE) < 9); ALTER TABLE t ALTER v TYPE brief, ADD CHECK (who() = 'ann')\
                    """);
            target.execute(SUBSCRIBE);
            awaitApplied(source, target);
            FeedWorkload.script(
                    source,
                    "BEGIN; INSERT INTO t VALUES (1); UPDATE t SET k = 2 WHERE k = 1; COMMIT; DELETE FROM t WHERE k = 2; TRUNCATE t");
            awaitApplied(source, target);
            assertThat(text(target, "SELECT string_agg(what, ' ' ORDER BY n) FROM seen"))
                    .isEqualTo("bIann dIann bIann bUann dIann aDann sTann");

            FeedWorkload.script(
                    source, "INSERT INTO t VALUES (1); UPDATE t SET v = 'far too long'");
            await(target, "SELECT error_message ~ 'domain.*brief'" + STATUS);
        });
    }

    @Test
    void theTriggerOfAPartitionDoesNotRunAsTheOwnerOfItsParent() {
        run(() -> {
            source.execute("INSERT INTO t VALUES (0, 'copied')");
            FeedWorkload.script(
                    target,
                    """
                    CREATE ROLE ann; DROP TABLE t; CREATE TABLE t (k int PRIMARY KEY, v text) PARTITION BY LIST (k); \
                    CREATE TABLE part PARTITION OF t DEFAULT; ALTER TABLE part OWNER TO ann; \
                    CREATE FUNCTION sign() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN new.v := current_user;RETURN new;END'; \
                    CREATE TRIGGER b BEFORE INSERT ON part FOR EACH ROW EXECUTE FUNCTION sign(); \
                    ALTER TABLE part ENABLE ALWAYS TRIGGER b\
                    """);
            target.execute(SUBSCRIBE);
            awaitApplied(source, target);
            source.execute("INSERT INTO t VALUES (1, 'sent')");
            awaitApplied(source, target);
            assertThat(text(target, "SELECT string_agg(v, ' ') FROM t")).isEqualTo("ann ann");
        });
    }

    @Test
    void aCopyRefusesAViewInThePlaceOfItsTable() {
        run(() -> {
            source.execute("ALTER PUBLICATION p SET TABLE t WHERE (k > 0)");
            beforeCopy =
                    "ALTER TABLE t RENAME TO old; CREATE VIEW t AS SELECT 1 AS k, current_user::text AS v";
            target.execute(SUBSCRIBE + " WITH (disable_on_error)");
            await(target, "SELECT state = 'disabled' OR tables_ready = 1" + STATUS);
            assertThat(text(target, "SELECT count(*) FROM t")).isEqualTo("0");
            // The next attempt finds that the table is no longer published under its name.
            assertThat(text(target, "SELECT error_code" + STATUS)).isEqualTo("42P01");
        });
    }

    @Test
    void onlyOneWorkerAndNoCopyUsesTheSlot() {
        run(() -> {
            target.execute(SUBSCRIBE);
            awaitApplied(source, target);
            String end = text(source, "SELECT pg_current_wal_lsn()::text");
            await(source, "SELECT confirmed_flush_lsn > '" + end + "' FROM pg_replication_slots");

            // The worker cannot commit after another's claim, and starts again with a new session.
            String worker = text(target, "SELECT pid FROM pg_stat_subscription");
            long oid = Long.parseLong(text(target, "SELECT oid FROM pg_subscription"));
            SubscriptionRows.call(
                    node.transactions(), oid, rows -> rows.claim(Integer.parseInt(worker)));
            source.execute("INSERT INTO t VALUES (1)");
            awaitApplied(source, target);
            assertThat(text(target, "SELECT pid FROM pg_stat_subscription")).isNotEqualTo(worker);
            assertThatThrownBy(() -> source.execute("DROP DATABASE standby"))
                    .hasMessageContaining("subscription");

            FeedWorkload.script(
                    target,
                    "ALTER SUBSCRIPTION s DISABLE; CREATE DATABASE copied TEMPLATE standby");
            try (SqlConversation copy = gateways.converse(node, "copied")) {
                assertThatThrownBy(() -> copy.execute("ALTER SUBSCRIPTION s ENABLE"))
                        .hasMessageContaining("does not have a slot");
                copy.execute("DROP SUBSCRIPTION s");
            }
            source.execute("SELECT pg_replication_slot_advance('s', pg_current_wal_lsn())");
            target.execute("ALTER SUBSCRIPTION s ENABLE");
            await(target, "SELECT error_message ~ 'cannot continue'" + STATUS);
            for (String view :
                    List.of(
                            "pg_subscription",
                            "pg_stat_statements",
                            "quorate_internal.jobs",
                            "quorate_internal.subscriptions")) {
                assertThat(text(target, "SELECT string_agg(v::text, '') FROM " + view + " v"))
                        .doesNotContain("hunter2");
            }
            target.execute("ALTER SUBSCRIPTION s CONNECTION 'postgres://u:hunter2@/d'");
            assertThat(text(source, "SELECT string_agg(query, '') FROM pg_stat_activity"))
                    .contains("s CONNECTION")
                    .doesNotContain("hunter2");
            target.execute("DROP SUBSCRIPTION s");
            assertThat(source.execute("TABLE pg_replication_slots")).isEmpty();
        });
    }

    /// The transaction is larger than the subscriber's queue, and each attempt stalls in it again.
    @Test
    void aStalledSubscriberLeavesItsSlotAndStillGetsThrough() {
        run(() -> {
            FeedWorkload.script(
                    target,
                    """
                    CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(20);RETURN new;END'; \
                    CREATE TRIGGER s BEFORE INSERT ON t FOR EACH ROW WHEN (new.k = 1) EXECUTE FUNCTION stall(); \
                    ALTER TABLE t ENABLE REPLICA TRIGGER s\
                    """);
            target.execute(SUBSCRIBE);
            awaitApplied(source, target);
            source.execute(
                    "INSERT INTO t SELECT k, repeat('x', 1 << 20) FROM generate_series(1, 12) k");
            await(source, "SELECT NOT active FROM pg_replication_slots");
            assertThat(text(target, "SELECT count(*) FROM t")).isEqualTo("0");
            await(target, "SELECT count(*) = 12 FROM t");
        });
    }

    @Test
    void aSlowSubscriberKeepsItsConnection() {
        run(() -> {
            FeedWorkload.script(
                    target,
                    """
                    CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.5);RETURN new;END'; \
                    CREATE TRIGGER s BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION slow(); \
                    ALTER TABLE t ENABLE REPLICA TRIGGER s\
                    """);
            target.execute(SUBSCRIBE);
            awaitApplied(source, target);
            String sender = "SELECT active_pid FROM pg_replication_slots";
            String before = text(source, sender);
            source.execute("INSERT INTO t SELECT generate_series(1, 20)");
            await(target, "SELECT count(*) = 20 FROM t");
            assertThat(text(source, sender)).isEqualTo(before);
        });
    }

    @Test
    void aStandbysRowsAreNotAheadOfARestartedSequence() {
        run(() -> {
            becomeStandby("CREATE SEQUENCE n OWNED BY t.k");
            target.execute("ALTER SUBSCRIPTION s DISABLE");
            FeedWorkload.script(
                    source,
                    "TRUNCATE t; TRUNCATE t RESTART IDENTITY; INSERT INTO t SELECT nextval('n') FROM generate_series(1, 50)");
            target.execute("ALTER SUBSCRIPTION s ENABLE");
            await(target, "SELECT count(*) = 50 FROM t");
            assertThat(Long.valueOf(text(target, "SELECT last_value FROM n")))
                    .isGreaterThanOrEqualTo(50);
        });
    }

    @Test
    void aStandbyFollowsASequenceThatWasSetButNotUsed() {
        run(() -> {
            becomeStandby("CREATE SEQUENCE n; CREATE SEQUENCE r; CREATE SEQUENCE unused");
            FeedWorkload.script(
                    source,
                    "SELECT setval('n', 5000, false); ALTER SEQUENCE r RESTART 7000; INSERT INTO t VALUES (1)");
            await(target, "SELECT count(*) = 1 FROM t");
            assertThat(
                            text(
                                    target,
                                    "SELECT array_agg(last_value ORDER BY sequencename)::text FROM pg_sequences"))
                    .isEqualTo("{5000,7000,NULL}");
        });
    }

    @Test
    void manySequencesAreReadInAFewRoundTrips() {
        run(() -> {
            becomeStandby(
                    "DO 'BEGIN FOR i IN 1..400 LOOP EXECUTE ''CREATE SEQUENCE n'' || i;END LOOP;END'");
            source.execute("SELECT setval(seqrelid::regclass, 5) FROM pg_sequence");
            await(target, "SELECT last_value = 5 FROM n400");
            source.execute("SET quorate_migrate.logged_sequences = on");
            long startNanos = node.env().clock().nanos();
            assertThat(text(source, "SELECT sum(last_value) FROM pg_sequences")).isEqualTo("2000");
            assertThat(node.env().clock().nanos() - startNanos).isLessThan(20_000_000L);
        });
    }

    @Test
    void aStandbyLeavesANodeThatDoesNotSendItsSequences() {
        run(() -> {
            becomeStandby("CREATE SEQUENCE n");
            freezes = true;
            source.execute("INSERT INTO t VALUES (1)");
            target.execute("SELECT pg_sleep(30)");
            assertThat(text(target, "SELECT count(*) FROM t")).isEqualTo("0");
            await(target, "SELECT count(*) = 1 FROM t");
        });
    }

    private void beforeQuery(String query) {
        if (!beforeCopy.isEmpty() && query.contains("quorate_copy_")) {
            String script = beforeCopy;
            beforeCopy = "";
            FeedWorkload.script(source, script);
        }
        if (freezes && query.contains("last_value")) {
            freezes = false;
            Cancellation.sleep(node.env(), 3_600_000_000_000L);
        }
    }

    /// Runs the script on both sides, and subscribes as a standby.
    private void becomeStandby(String script) {
        FeedWorkload.script(source, script);
        FeedWorkload.script(target, script);
        target.execute("SET quorate_migrate.maintenance = on");
        target.execute(SUBSCRIBE);
        target.execute("ALTER DATABASE standby SET quorate_migrate.standby = 's '");
        awaitApplied(source, target);
    }

    @Test
    void anUnsubscribedTableMakesTheSubscriptionIncomplete() {
        run(() -> assertThat(stateAfterPublishingATable()).isEqualTo("incomplete"));
    }

    private String stateAfterPublishingATable() {
        target.execute(SUBSCRIBE + " WITH (enabled = false)");
        FeedWorkload.script(
                source, "CREATE TABLE late (k int); ALTER PUBLICATION p ADD TABLE late");
        target.execute("ALTER SUBSCRIPTION s ENABLE");
        awaitApplied(source, target);
        target.execute("SELECT pg_sleep(3)");
        return text(target, "SELECT state" + STATUS);
    }

    private void run(Runnable scenario) {
        try (SimWorld world = new SimWorld(1)) {
            gateways = Gateways.withHolds(world, SplitConfig.STANDARD);
            SimPublisher.serve(gateways, () -> false, this::beforeQuery);
            world.run(
                    world.env(),
                    () ->
                            gateways.call(
                                    world.random("gateway"),
                                    (gateway, sql) -> {
                                        node = gateway;
                                        source = sql;
                                        FeedWorkload.script(
                                                sql,
                                                "CREATE TABLE t (k int PRIMARY KEY, v text); CREATE DATABASE standby TEMPLATE quorate; CREATE PUBLICATION p FOR TABLE t");
                                        target = gateways.converse(node, "standby");
                                        scenario.run();
                                        return true;
                                    }));
        }
    }

    static void awaitApplied(SqlConversation source, SqlConversation target) {
        await(
                target,
                "SELECT tables = tables_ready AND applied_lsn >= '"
                        + text(source, "SELECT pg_current_wal_lsn()::text")
                        + "'"
                        + STATUS);
    }

    /// Waits in simulated time.
    private static void await(SqlConversation sql, String condition) {
        for (int tries = 0; !text(sql, condition).equals("true"); tries++) {
            assertThat(tries)
                    .withFailMessage(
                            () -> condition + ": " + text(sql, "SELECT s::text" + STATUS + " s"))
                    .isLessThan(200);
            sql.execute("SELECT pg_sleep(0.25)");
        }
    }

    private static String text(SqlConversation sql, String query) {
        return String.valueOf(sql.execute(query).getFirst()[0]);
    }
}
