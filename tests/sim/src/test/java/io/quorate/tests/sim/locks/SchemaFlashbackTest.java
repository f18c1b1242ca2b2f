package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.ShopSchema;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// FLASHBACK SCHEMA and FLASHBACK DATABASE, seen from several gateways.
class SchemaFlashbackTest {
    private static final String SHOP =
            String.join(
                    "; ",
                    "BEGIN",
                    ShopSchema.ROLES,
                    ShopSchema.CREATE,
                    ShopSchema.OTHERS,
                    "COMMIT");
    private static final String OIDS =
            "SELECT oid, relnamespace FROM pg_class WHERE oid >= 16384 AND relnamespace = 'shop'::regnamespace ORDER BY 1";

    private final SimulatedDatabase database = new SimulatedDatabase(1, true);
    private final Session admin = database.connect(0);
    private final Session other = database.connect(1);

    SchemaFlashbackTest() {
        admin.run("ALTER SYSTEM SET history_retention = '1h'");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void aDroppedSchemaReturnsWhole() {
        admin.run(SHOP + "; ALTER TABLE shop.orders SPLIT AT (30)");
        admin.run("CREATE VIEW v AS TABLE shop.paid; CREATE VIEW w AS TABLE v");
        admin.run("CREATE TABLE outside (c int REFERENCES shop.customer, s shop.state)");
        List<String> before = description(other);
        String oids = other.ask(OIDS);
        admin.run("BEGIN; DELETE FROM shop.visit; DROP SCHEMA shop CASCADE; COMMIT");

        String undo = "FLASHBACK SCHEMA shop TO BEFORE DROP";
        assertThat(other.ask("SET ROLE keeper; " + undo)).isEqualTo("ERROR 42501");
        admin.run("GRANT CREATE ON DATABASE quorate TO clerk, keeper");
        assertThat(other.ask("SET ROLE clerk; " + undo)).isEqualTo("ERROR 42501");
        other.run("SET ROLE keeper; BEGIN ISOLATION LEVEL SERIALIZABLE; " + undo);
        assertThat(description(other)).isEqualTo(before);
        other.run("ROLLBACK; RESET ROLE");
        assertThat(other.ask(undo + " RENAME TO public")).isEqualTo("ERROR 42P06");
        assertThat(other.ask(undo + " RENAME TO pg_temp")).isEqualTo("ERROR 42939");
        assertThat(other.ask(undo + " RENAME TO a.b")).isEqualTo("ERROR 42601");

        admin.notices();
        admin.run("BEGIN; " + undo);
        other.send(undo + " RENAME TO twice");
        assertThat(other.isDone()).isFalse();
        admin.run("COMMIT");
        assertThat(other.answer()).isEqualTo("ERROR 3F000");
        assertThat(admin.notices())
                .containsExactlyInAnyOrder(
                        "view v is not restored",
                        "view w is not restored",
                        "column s of table outside is not restored",
                        "constraint outside_c_fkey on table outside is not restored");
        assertThat(description(other)).isEqualTo(before);
        assertThat(other.ask(OIDS)).isEqualTo(oids);
        assertThat(other.ask(ShopSchema.INSERT)).isEqualTo("t");
    }

    @Test
    void theFunctionsOfAnExtensionReturnWithTheirAttributesAndPrivileges() {
        admin.run("CREATE SCHEMA s; CREATE EXTENSION hstore SCHEMA s");
        admin.run("ALTER FUNCTION s.akeys STABLE; REVOKE ALL ON FUNCTION s.akeys FROM PUBLIC");
        admin.run("DROP SCHEMA s CASCADE");
        admin.run("FLASHBACK SCHEMA s TO BEFORE DROP");
        assertThat(
                        other.ask(
                                "SELECT concat(provolatile, proacl) FROM pg_proc WHERE proname = 'akeys'"))
                .isEqualTo("s{quorate=X/quorate}");
    }

    @Test
    void theMembersOfAnExtensionReturnOnlyWithIt() {
        admin.run(
                "CREATE SCHEMA s; CREATE EXTENSION lo SCHEMA s; CREATE TABLE s.t AS SELECT 7::s.lo AS c");
        admin.run("DROP SCHEMA s CASCADE");
        admin.run("FLASHBACK SCHEMA s TO BEFORE DROP");
        assertThat(other.ask("DROP FUNCTION s.lo_manage")).isEqualTo("ERROR 2BP01");

        admin.run("FLASHBACK SCHEMA s AS OF SYSTEM TIME '-1ms' RENAME TO copy");
        assertThat(other.ask("SELECT pg_typeof(c)::text FROM copy.t")).isEqualTo("s.lo");

        admin.run("DROP TABLE s.t, copy.t");
        admin.run("DROP EXTENSION lo");
        assertThat(other.ask("FLASHBACK TABLE s.t TO BEFORE DROP")).isEqualTo("ERROR 42704");
        admin.run("CREATE EXTENSION lo SCHEMA s");
        admin.run("FLASHBACK TABLE s.t TO BEFORE DROP");
        assertThat(other.ask("SELECT s.lo_oid(c) FROM s.t")).isEqualTo("7");
    }

    @Test
    void theObjectsJoinThoseThatAreBackAlready() {
        admin.run(
                "CREATE EXTENSION unaccent; CREATE EXTENSION hstore; CREATE TEXT SEARCH CONFIGURATION own (COPY = simple)");
        admin.run(
                "CREATE TABLE t AS SELECT 'a' AS s; CREATE INDEX ON t USING gin (to_tsvector('own', s))");
        admin.run(
                "CREATE FUNCTION f() RETURNS text RETURN unaccent('é'); CREATE VIEW v AS SELECT hstore(s, f()) -> 'a' FROM t");
        String undo = "FLASHBACK SCHEMA public TO BEFORE DROP";
        String schema =
                "SELECT oid, nspowner, nspacl, obj_description(oid, 'pg_namespace') FROM pg_namespace WHERE nspname = 'public'";
        String before = other.ask(schema);
        admin.run("DROP SCHEMA public CASCADE; " + undo);
        assertThat(other.ask(schema)).isEqualTo(before);

        admin.run(
                "DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE FUNCTION f() RETURNS int RETURN 1");
        assertThat(other.ask(undo)).isEqualTo("ERROR 42723");
        admin.run(
                "DROP FUNCTION f; BEGIN; FLASHBACK TABLE t TO BEFORE DROP; INSERT INTO t VALUES ('a')");
        other.send(undo);
        admin.run("COMMIT");
        assertThat(other.answer()).isEmpty();
        assertThat(admin.ask("ADMIN CHECK TABLE t; TABLE v")).isEqualTo("e, e");
    }

    @Test
    void aCopyIsIndependentAndShowsNoRevokedRows() {
        admin.run(SHOP);
        String others = admin.ask(ShopSchema.describeOthers("shop"));
        String guarded = admin.ask("SELECT txid_current()");
        admin.run("FLASHBACK SCHEMA shop AS OF SYSTEM TIME " + guarded + " RENAME TO guarded");
        admin.run("ALTER TABLE shop.orders DISABLE ROW LEVEL SECURITY");
        String rows = admin.ask("SELECT count(*) FROM shop.orders");
        String asOf = " AS OF SYSTEM TIME " + admin.ask("SELECT txid_current()");
        String copy = "FLASHBACK SCHEMA shop" + asOf;
        assertThat(admin.ask("DELETE FROM shop.orders; " + copy)).isEqualTo("ERROR 42P06");
        assertThat(admin.ask("FLASHBACK SCHEMA nothing" + asOf)).isEqualTo("ERROR 3F000");
        assertThat(other.ask("SET ROLE keeper; " + copy + " RENAME TO mine"))
                .isEqualTo("ERROR 42501");
        admin.run(
                copy
                        + " RENAME TO same; REVOKE ALL ON shop.orders FROM clerk; "
                        + copy
                        + " RENAME TO closed");
        admin.run(
                "FLASHBACK DATABASE quorate"
                        + asOf
                        + " RENAME TO closed; DROP SCHEMA shop CASCADE");

        assertThat(other.ask("SET ROLE clerk; SELECT count(*) FROM same.orders")).isEqualTo(rows);
        assertThat(other.ask("TABLE guarded.orders")).isEqualTo("ERROR 42501");
        assertThat(other.ask("TABLE closed.orders")).isEqualTo("ERROR 42501");
        assertThat(other.ask("SELECT has_database_privilege('closed', 'CONNECT')")).isEqualTo("f");
        assertThat(admin.ask(ShopSchema.describeOthers("closed"))).isEqualTo(others);
        assertThat(admin.ask("SELECT DISTINCT tgenabled FROM pg_trigger WHERE tgname = 'stamp'"))
                .isEqualTo("D");
        assertThat(connect("closed").ask(ShopSchema.describeOthers("shop"))).isEqualTo(others);
    }

    @Test
    void aDroppedDatabaseReturnsWhole() {
        admin.run(
                "CREATE ROLE boss; CREATE ROLE guest CREATEDB; CREATE DATABASE d OWNER boss; ALTER DATABASE d SET work_mem = '5MB'");
        Session first = connect("d");
        first.run(SHOP + "; CREATE TABLE earlier AS SELECT 1 AS x; DROP TABLE earlier");
        List<String> before = description(first);
        String oids = first.ask(OIDS);
        first.close();
        admin.run("DROP DATABASE d; CREATE DATABASE d");

        String undo = "FLASHBACK DATABASE d TO BEFORE DROP";
        assertThat(admin.ask(undo)).isEqualTo("ERROR 42P04");
        assertThat(admin.ask("BEGIN; " + undo)).isEqualTo("ERROR 25001");
        assertThat(other.ask("SET ROLE guest; " + undo)).isEqualTo("ERROR 42501");
        assertThat(other.ask("SET ROLE boss; " + undo)).isEqualTo("ERROR 42501");
        admin.run("ROLLBACK; ALTER ROLE boss CREATEDB");
        other.run(undo + " RENAME TO e");
        assertThat(admin.ask(undo + " RENAME TO twice")).isEqualTo("ERROR 3D000");

        Session second = connect("e");
        assertThat(second.ask("FLASHBACK TABLE earlier TO BEFORE DROP; TABLE earlier"))
                .isEqualTo("1");
        admin.run("ALTER SYSTEM RESET history_retention");
        database.world.runFor(Duration.ofSeconds(6));
        assertThat(description(second)).isEqualTo(before);
        assertThat(second.ask(OIDS)).isEqualTo(oids);
        assertThat(second.ask("SHOW work_mem")).isEqualTo("5MB");
        assertThat(second.ask(ShopSchema.INSERT)).isEqualTo("t");
    }

    @Test
    void aDroppedDatabaseKeepsItsGrantsAndSlots() {
        admin.run("CREATE ROLE app; CREATE DATABASE d OWNER app");
        Session first = connect("d");
        first.run(
                "GRANT CREATE ON SCHEMA public TO app; CREATE TABLE t (v int); CREATE PUBLICATION p FOR TABLE t");
        first.run(
                "SELECT pg_create_logical_replication_slot('s', 'pgoutput'); INSERT INTO t VALUES (1)");
        first.close();
        String rights = "SELECT datdba::regrole::text, datacl FROM pg_database WHERE datname = 'd'";
        String before = other.ask(rights);
        admin.run("DROP DATABASE d; FLASHBACK DATABASE d TO BEFORE DROP");
        assertThat(other.ask(rights)).isEqualTo(before);

        String inserts =
                """
                INSERT INTO t VALUES (2); \
                SELECT count(*) FROM pg_logical_slot_peek_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', 'p')
                WHERE get_byte(data, 0) = ascii('I')
                """;
        Session second = connect("d");
        assertThat(second.ask(inserts)).isEqualTo("2");
        second.close();

        admin.run("DROP DATABASE d");
        database.world.runFor(Duration.ofSeconds(3));
        admin.run("FLASHBACK DATABASE d TO BEFORE DROP");
        Session third = connect("d");
        assertThat(third.ask(inserts)).isEqualTo("ERROR 42704");
        third.run("SELECT pg_create_logical_replication_slot('s', 'pgoutput')");
        assertThat(third.ask(inserts)).isEqualTo("1");
    }

    @Test
    void aCopyShowsNoRowsOfAPartitionInAClosedSchema() {
        admin.run(
                "CREATE ROLE ann; CREATE SCHEMA s; CREATE SCHEMA hidden; GRANT USAGE ON SCHEMA s, hidden TO ann");
        admin.run(
                "CREATE TABLE s.t (k int) PARTITION BY LIST (k); CREATE TABLE hidden.p PARTITION OF s.t DEFAULT; GRANT SELECT ON hidden.p TO ann");
        String time = admin.ask("SELECT txid_current()");
        admin.run(
                "REVOKE ALL ON SCHEMA hidden FROM ann; FLASHBACK SCHEMA s AS OF SYSTEM TIME "
                        + time
                        + " RENAME TO c");
        assertThat(other.ask("SET ROLE ann; TABLE c.p")).isEqualTo("ERROR 42501");
    }

    @Test
    void anEarlierDropOfTheSameNameCanBeUndone() {
        String undo = "FLASHBACK SCHEMA public TO BEFORE DROP";
        admin.run(
                "CREATE TABLE t AS SELECT 1"
                        + "; DROP SCHEMA public CASCADE; CREATE SCHEMA public".repeat(2));
        assertThat(other.ask(undo + " RENAME TO later; " + undo + "; TABLE t")).isEqualTo("1");
    }

    private Session connect(String name) {
        return database.connect(Cluster.NODES.getLast(), name);
    }

    private static List<String> description(Session session) {
        List<String> answers =
                Stream.concat(
                                ShopSchema.DESCRIPTION.stream(),
                                Stream.of(ShopSchema.describeOthers("shop")))
                        .map(session::ask)
                        .toList();
        assertThat(answers).noneMatch(answer -> answer.startsWith("ERROR"));
        assertThat(answers.getLast()).endsWith("stems the shop {clerk=r/keeper}");
        return answers;
    }
}
