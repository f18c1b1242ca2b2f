package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.error.QuorateException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes of the previous release cannot read the objects of cluster version 3. While version 2 is active, neither DDL
/// nor a restore may store one.
final class ClusterVersionTest {
    private static final String ROUTINES = "a function or procedure needs";
    private static final String ROW_SECURITY = "row-level security needs";
    private static final String NULLS = "NULLS NOT DISTINCT needs";
    private static final String DOMAINS = "a domain inside another type needs";

    private static final String QUERIES = "type tsquery needs";
    private static final String NUMNODE = "function numnode needs";
    private static final String COLLATIONS = "a collation needs";
    private static final String BASE =
            "CREATE SCHEMA s; CREATE TABLE s.t (k int); CREATE DOMAIN s.d AS int; ";

    private record Case(String refusal, String script) {}

    /// One for each stored form.
    private static final List<Case> BACKED_UP =
            List.of(
                    new Case(ROUTINES, "CREATE PROCEDURE s.p() LANGUAGE sql AS ''"),
                    new Case(ROUTINES, "CREATE AGGREGATE s.a(int) (SFUNC = int4mul, STYPE = int)"),
                    new Case(
                            ROUTINES,
                            "CREATE FUNCTION s.f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN END'"
                                    + "; CREATE TRIGGER g AFTER INSERT ON s.t EXECUTE FUNCTION s.f()"),
                    new Case("extension \"hstore\" needs", "CREATE EXTENSION hstore SCHEMA s"),
                    new Case(
                            "tsvector_update_trigger needs",
                            "CREATE TRIGGER g BEFORE INSERT ON s.t FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger()"),
                    new Case(
                            "type regconfig needs",
                            "CREATE VIEW s.v AS SELECT 'simple'::regconfig::text"),
                    new Case(COLLATIONS, "CREATE COLLATION s.c FROM \"C\""),
                    new Case(COLLATIONS, "ALTER TABLE s.t ADD v text COLLATE \"de-x-icu\""),
                    new Case(
                            COLLATIONS, "CREATE VIEW s.v AS SELECT 'a' < 'b' COLLATE \"de-x-icu\""),
                    new Case(ROW_SECURITY, "CREATE POLICY p ON s.t USING (true)"),
                    new Case(ROW_SECURITY, "ALTER TABLE s.t ENABLE ROW LEVEL SECURITY"),
                    new Case(ROW_SECURITY, "ALTER TABLE s.t FORCE ROW LEVEL SECURITY"),
                    new Case(NULLS, "CREATE UNIQUE INDEX ON s.t (k) NULLS NOT DISTINCT"),
                    new Case(
                            "this kind of index needs",
                            "CREATE INDEX ON s.t USING gin ((ARRAY[k]))"),
                    new Case("this kind of index needs", "ALTER TABLE s.t ADD EXCLUDE (k WITH =)"),
                    new Case(DOMAINS, "CREATE TYPE s.c AS (a s.d)"),
                    new Case(DOMAINS, "CREATE TABLE s.u (a s.d[])"),
                    new Case(DOMAINS, "CREATE DOMAIN s.e AS s.d"));

    private static final List<Case> OTHER_WAYS =
            List.of(
                    new Case(ROUTINES, "CREATE OR REPLACE FUNCTION s.f() RETURNS int RETURN 1"),
                    new Case(
                            "tsvector_update_trigger needs",
                            "CREATE VIEW s.v AS SELECT 1; CREATE TRIGGER g BEFORE INSERT ON s.v EXECUTE FUNCTION tsvector_update_trigger()"),
                    new Case("operator @@ needs", "ALTER TABLE s.t ADD CHECK (k::text @@ '1')"),
                    new Case("function hashtext needs", "CREATE INDEX ON s.t (hashtext(k::text))"),
                    new Case(
                            "function hashtext needs",
                            "CREATE INDEX ON s.t (k) WHERE hashtext(k::text) > 0"),
                    new Case(
                            "function hashtext needs",
                            "ALTER TABLE s.t ADD h int GENERATED ALWAYS AS (hashtext(k::text)) STORED"),
                    new Case(
                            "function pg_size_pretty needs",
                            "CREATE VIEW s.v AS SELECT pg_size_pretty(1.5)"),
                    new Case(
                            "WITH TIES needs",
                            "CREATE VIEW s.v AS SELECT k FROM s.t ORDER BY k FETCH FIRST ROW WITH TIES"),
                    new Case(
                            "CAST in FROM needs",
                            "CREATE VIEW s.v AS SELECT * FROM CAST(1 AS int)"),
                    new Case(QUERIES, "ALTER TABLE s.t ADD CHECK (k::text::tsquery IS NOT NULL)"),
                    new Case(NUMNODE, "ALTER TABLE s.t ALTER k SET DEFAULT numnode('a')"),
                    new Case(NUMNODE, "ALTER DOMAIN s.d ADD CHECK (VALUE > numnode('a'))"),
                    new Case(
                            QUERIES,
                            "CREATE MATERIALIZED VIEW s.v AS SELECT cardinality('{a}'::tsquery[])"),
                    new Case(
                            NUMNODE,
                            "CREATE TABLE s.p (k int) PARTITION BY LIST ((k + numnode('a')))"),
                    new Case("extension \"pg_trgm\" needs", "CREATE EXTENSION pg_trgm"),
                    new Case("extension \"unaccent\" needs", "CREATE EXTENSION unaccent"),
                    new Case(ROUTINES, "CREATE FUNCTION pg_temp.f() RETURNS int RETURN 1"),
                    new Case(ROUTINES, "DO 'BEGIN CREATE FUNCTION s.f() RETURNS int RETURN 1;END'"),
                    new Case(
                            ROW_SECURITY,
                            "CREATE TABLE s.p (k int) PARTITION BY LIST (k); CREATE TABLE s.q PARTITION OF s.p DEFAULT"
                                    + "; CREATE POLICY p ON s.q USING (true)"),
                    new Case(DOMAINS, "CREATE VIEW s.v AS SELECT '{}'::s.d[]"),
                    new Case(
                            DOMAINS,
                            "CREATE TYPE s.c AS (k int); ALTER TYPE s.c ADD ATTRIBUTE a s.d"),
                    new Case(NULLS, "CREATE TABLE s.u (k int UNIQUE NULLS NOT DISTINCT)"),
                    new Case(NULLS, "ALTER TABLE s.t ADD UNIQUE NULLS NOT DISTINCT (k)"),
                    new Case(NULLS, "ALTER TABLE s.t ADD v int UNIQUE NULLS NOT DISTINCT"));

    @Test
    void newObjectsAreRefusedBeforeVersionThree(@TempDir Path directory) {
        try (BackupCluster source = new BackupCluster(0, 0, new VersionRange(2, 3))) {
            source.client(() -> {
                for (Case each : BACKED_UP) {
                    source.sql("BEGIN; " + BASE + each.script() + "; COMMIT");
                    source.backup(backupOf(each, directory), false, Duration.ZERO);
                    source.sql("DROP SCHEMA s CASCADE");
                }
                return true;
            });
        }

        try (BackupCluster old = new BackupCluster(1, 1, new VersionRange(2, 2))) {
            old.client(() -> {
                for (Case each : BACKED_UP) {
                    assertRefused(each, () -> old.restore(backupOf(each, directory), null));
                    assertThat(old.isClosedForRestore(0)).isFalse();
                }
                for (List<Case> cases : List.of(BACKED_UP, OTHER_WAYS)) {
                    for (Case each : cases) {
                        assertRefused(each, () -> old.sql("BEGIN; " + BASE + each.script()));
                    }
                }
                return true;
            });
        }
    }

    @Test
    void backupAndParametersOfVersionFourAreRefusedOnlyAtVersionThree(@TempDir Path directory) {
        try (BackupCluster source = new BackupCluster(0, 0, new VersionRange(2, 4))) {
            source.client(() -> {
                source.sql("CREATE TABLE t (k int) WITH (colocate = off, leader_zone = a)");
                source.sql("ALTER DATABASE quorate SET leader_zone = b");
                source.sql("ALTER SYSTEM SET leader_zone = c");
                source.backup(directory, false, Duration.ZERO);
                return true;
            });
        }
        try (BackupCluster same = new BackupCluster(1, 1, new VersionRange(2, 4))) {
            same.client(() -> {
                same.restore(directory, null);
                assertThat(same.sql("SELECT unnest(reloptions) FROM pg_class WHERE relname = 't'"))
                        .containsExactly("colocate=off", "leader_zone=a");
                assertThat(same.sql("SHOW leader_zone")).containsExactly("b");
                assertThat(same.sql(0, "postgres", "SHOW leader_zone")).containsExactly("c");
                return true;
            });
        }
        try (BackupCluster old = new BackupCluster(1, 1, new VersionRange(2, 3))) {
            old.client(() -> {
                assertThatThrownBy(() -> old.restore(directory, null))
                        .hasMessage("this backup needs cluster version 4");
                assertThat(old.isClosedForRestore(0)).isFalse();
                old.sql("CREATE TABLE t (k int PRIMARY KEY, v int, UNIQUE (k, v))");
                old.sql("INSERT INTO t VALUES (1), (2)");
                assertThat(
                                old.sql(
                                        "DELETE FROM t WHERE ctid = (SELECT max(ctid) FROM t) RETURNING k"))
                        .containsExactly("2");
                old.sql(
                        "CREATE VIEW w AS TABLE t; CREATE FUNCTION f(w) RETURNS w LANGUAGE sql AS 'SELECT $1'");
                for (String statement :
                        List.of(
                                "ALTER TABLE t ADD x xml",
                                "CREATE TABLE u (a w)",
                                "CREATE TABLE u AS SELECT m FROM pg_am m",
                                "CREATE VIEW u AS SELECT NULL::w IS NULL",
                                "CREATE VIEW u AS SELECT 1::information_schema.cardinal_number",
                                "CREATE PROCEDURE p(w[]) LANGUAGE sql AS ''",
                                "CREATE PROCEDURE p(pg_class) LANGUAGE sql AS ''",
                                "ALTER TABLE t SET (colocate = off)",
                                "SELECT lo_create(0)",
                                "BEGIN; CREATE TABLE u (k int PRIMARY KEY REFERENCES u); ALTER TABLE u DISABLE TRIGGER ALL",
                                "UPDATE t SET v = 1 WHERE xmin <> '0'",
                                "CREATE TABLE u () WITH (colocation_group = a)",
                                "CREATE EXTENSION ltree",
                                "CREATE INDEX ON t USING gist (int4range(k, v))",
                                "ALTER TABLE t SET (leader_zone = a)",
                                "ALTER DATABASE quorate SET leader_zone = a",
                                "ALTER SYSTEM SET leader_zone = a")) {
                    assertThatThrownBy(() -> old.sql(statement), "%s", statement)
                            .hasMessageEndingWith("needs cluster version 4");
                }
                return true;
            });
        }
    }

    private static Path backupOf(Case each, Path directory) {
        return directory.resolve("backup-" + BACKED_UP.indexOf(each));
    }

    private static void assertRefused(Case each, Runnable attempt) {
        assertThatThrownBy(attempt::run, "%s", each.script())
                .hasMessage(each.refusal() + " cluster version 3")
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        error -> assertThat(error.sqlState()).isEqualTo("0A000"));
    }
}
