package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// FLASHBACK gives no role a right that has been taken away since.
class FlashbackRightsTest {
    private static final String DENIED = "ERROR 42501";
    private static final String UNDROP = "FLASHBACK TABLE t TO BEFORE DROP";
    private static final String RIGHTS =
            "SELECT relowner::regrole::text, relacl::text FROM pg_class WHERE relname = '%s'";

    private final SimulatedDatabase database = new SimulatedDatabase(1, true);
    private final Session admin = database.connect(0);
    private final Session other = database.connect(1);

    FlashbackRightsTest() {
        admin.run("ALTER SYSTEM SET history_retention = '1h'");
        admin.run("CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE eve");
        admin.run("GRANT CREATE ON SCHEMA public TO PUBLIC");
        other.run("SET ROLE ann; CREATE TABLE t (id serial); INSERT INTO t DEFAULT VALUES");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void whatDropOwnedHasRevokedDoesNotReturn() {
        admin.run(
                "CREATE SCHEMA s; ALTER TABLE t SET SCHEMA s; GRANT USAGE ON SCHEMA s TO bob, eve");
        admin.run("CREATE ROLE fay; GRANT SELECT ON s.t TO eve WITH GRANT OPTION");
        admin.run(
                "SET ROLE eve; GRANT SELECT ON s.t TO fay; RESET ROLE; GRANT SELECT ON s.t TO bob");
        admin.run("CREATE POLICY both_roles ON s.t TO bob, eve USING (true)");
        admin.run("CREATE POLICY one_role ON s.t TO eve USING (true)");
        admin.run("ALTER DEFAULT PRIVILEGES IN SCHEMA s GRANT SELECT ON TABLES TO bob, eve");
        admin.run(
                "ALTER DEFAULT PRIVILEGES FOR ROLE eve IN SCHEMA s GRANT SELECT ON TABLES TO bob");
        admin.run("DROP SCHEMA s CASCADE");
        admin.run("DROP OWNED BY eve");
        admin.run(
                "BEGIN; SAVEPOINT p; DROP OWNED BY bob; ROLLBACK TO p; CREATE TABLE u (); COMMIT");
        database.connect(Cluster.NODES.getFirst(), "postgres").run("DROP OWNED BY bob");

        admin.run("FLASHBACK SCHEMA s TO BEFORE DROP");
        assertThat(admin.ask(RIGHTS.formatted("t"))).isEqualTo("ann|{ann=arwdDxt/ann,bob=r/ann}");
        assertThat(admin.ask("SELECT has_schema_privilege('eve', 's', 'USAGE')")).isEqualTo("f");
        assertThat(admin.ask("SELECT policyname, roles::text FROM pg_policies"))
                .isEqualTo("both_roles|{bob}");
        assertThat(admin.ask("SELECT defaclacl::text FROM pg_default_acl"))
                .isEqualTo("{bob=r/quorate}");

        admin.run("DROP TABLE s.t");
        admin.run("BEGIN; DROP OWNED BY bob; FLASHBACK TABLE s.t TO BEFORE DROP; COMMIT");
        assertThat(admin.ask(RIGHTS.formatted("t"))).isEqualTo("ann|{ann=arwdDxt/ann}");
    }

    @Test
    void aDroppedTableFollowsReassignOwned() {
        admin.run("GRANT SELECT ON t TO eve; DROP TABLE t");
        admin.run("REASSIGN OWNED BY ann TO bob");
        assertThat(other.ask(UNDROP)).isEqualTo(DENIED);
        admin.run("DROP OWNED BY ann; DROP ROLE ann; DROP ROLE eve; CREATE ROLE eve");
        admin.run(UNDROP);
        assertThat(admin.ask(RIGHTS.formatted("t"))).isEqualTo("bob|{bob=arwdDxt/bob}");
        assertThat(admin.ask(RIGHTS.formatted("t_id_seq"))).startsWith("bob|");
    }

    @Test
    void aSuperuserNamesTheOwnerOfWhatDropOwnedHasTaken() {
        admin.run("DROP OWNED BY ann");
        other.run("REASSIGN OWNED BY ann TO ann");
        assertThat(other.ask(UNDROP)).isEqualTo(DENIED);
        assertThat(admin.ask(UNDROP)).isEqualTo("ERROR 55000");
        admin.run("REASSIGN OWNED BY ann TO ann");
        other.run(UNDROP + "; RESET ROLE; DROP TABLE t");

        admin.run("DROP ROLE ann");
        assertThat(admin.ask(UNDROP)).isEqualTo("ERROR 42704");
        admin.run("CREATE ROLE ann");
        assertThat(admin.ask(UNDROP)).isEqualTo("ERROR 42704");
        admin.run("REASSIGN OWNED BY ann TO bob; " + UNDROP);
        assertThat(admin.ask(RIGHTS.formatted("t"))).startsWith("bob|");
    }

    @Test
    void aDroppedDatabaseLosesWhatWasTakenInAnyOther() {
        admin.run("ALTER ROLE ann CREATEDB; CREATE DATABASE d OWNER ann");
        admin.run("GRANT CREATE ON DATABASE d TO eve");
        Session before = database.connect(Cluster.NODES.getFirst(), "d");
        before.run("SET ROLE ann; CREATE TABLE t (); GRANT SELECT ON t TO eve");
        before.run("SELECT lo_create(7); GRANT SELECT ON LARGE OBJECT 7 TO eve");
        before.close();
        admin.run("DROP DATABASE d");
        admin.run("REASSIGN OWNED BY ann TO bob; DROP OWNED BY eve");

        assertThat(other.ask("FLASHBACK DATABASE d TO BEFORE DROP")).isEqualTo(DENIED);
        admin.run("FLASHBACK DATABASE d TO BEFORE DROP");
        assertThat(admin.ask("SELECT datacl::text FROM pg_database WHERE datname = 'd'"))
                .isEqualTo("{=Tc/bob,bob=CTc/bob}");
        Session after = database.connect(Cluster.NODES.getFirst(), "d");
        assertThat(after.ask(RIGHTS.formatted("t"))).isEqualTo("bob|{bob=arwdDxt/bob}");
        assertThat(after.ask("SELECT lomacl::text FROM pg_largeobject_metadata"))
                .isEqualTo("{bob=rw/bob}");
    }

    @Test
    void aCopyBelongsToTheLastOwnerOfItsOriginal() {
        String copy = copy();
        admin.run("ALTER TABLE t OWNER TO bob; " + copy + "live");
        assertThat(admin.ask(RIGHTS.formatted("live"))).startsWith("bob|");
        assertThat(admin.ask(RIGHTS.formatted("live_id_seq"))).startsWith("bob|");

        other.run("RESET ROLE; DROP OWNED BY ann; DROP ROLE ann");
        admin.run("DROP TABLE t");
        admin.run(copy + "dropped");
        assertThat(admin.ask(RIGHTS.formatted("dropped"))).startsWith("bob|");
    }

    @Test
    void aCopyShowsNoRowsThatWereRevokedBeforeADropOrThatPoliciesGuard() {
        admin.run("GRANT SELECT ON t TO eve");
        String granted = copy();
        admin.run("ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON t USING (true)");
        admin.run(copy() + "guarded");
        assertThat(other.ask("SET ROLE eve; TABLE guarded")).isEqualTo(DENIED);

        admin.run("DROP POLICY p ON t; ALTER TABLE t DISABLE ROW LEVEL SECURITY");
        admin.run("DROP TABLE t");
        admin.run(granted + "same; " + UNDROP);
        assertThat(other.ask("TABLE same")).isEqualTo("1");
        admin.run("REVOKE ALL ON t FROM eve");
        admin.run("DROP TABLE t");
        admin.run(granted + "revoked");
        assertThat(other.ask("TABLE revoked")).isEqualTo(DENIED);
    }

    @Test
    void whatReturnsWithATableHasNoGrantThatWasRevokedAfterTheTablesDrop() {
        admin.run("CREATE SCHEMA s; GRANT USAGE ON SCHEMA s TO eve");
        admin.run(
                "CREATE FUNCTION f() RETURNS int SECURITY DEFINER RETURN 1; CREATE TABLE s.u (x int DEFAULT f())");
        String rights =
                "SELECT has_function_privilege('eve', 'f()', 'EXECUTE'), has_schema_privilege('eve', 's', 'USAGE')";
        admin.run("BEGIN; DROP TABLE s.u; DROP FUNCTION f; DROP SCHEMA s; COMMIT");
        assertThat(admin.ask("FLASHBACK TABLE s.u TO BEFORE DROP; " + rights)).isEqualTo("t|t");

        admin.run("DROP TABLE s.u");
        admin.run("REVOKE ALL ON FUNCTION f FROM PUBLIC; REVOKE ALL ON SCHEMA s FROM eve");
        admin.run("DROP FUNCTION f; DROP SCHEMA s");
        assertThat(admin.ask("FLASHBACK TABLE s.u TO BEFORE DROP; " + rights)).isEqualTo("f|f");
    }

    @Test
    void aRoleThatJoinedTheOwnerLaterGetsNoOldRows() {
        String asOf = "FLASHBACK TABLE t AS OF SYSTEM TIME " + admin.ask("SELECT txid_current()");
        admin.run("GRANT ann TO bob");
        assertThat(other.ask("SET ROLE bob; " + asOf)).isEqualTo(DENIED);
        assertThat(other.ask(asOf + " RENAME TO c")).isEqualTo(DENIED);
    }

    /// The statement that copies the table as it is now, without the new name.
    private String copy() {
        return "FLASHBACK TABLE t AS OF SYSTEM TIME "
                + admin.ask("SELECT txid_current()")
                + " RENAME TO ";
    }
}
