package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.PartialRestore.Parts;
import io.quorate.sql.internal.PartialRestore.Selection;
import io.quorate.tests.sim.ShopSchema;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One database or table of a backup goes into a cluster that is in use: the same one, or another with other oids.
class PartialRestoreTest {
    private static final String FIRST = QuorateSql.DATABASE;

    private static final String NAMED =
            "CREATE ROLE ann; CREATE SCHEMA s; CREATE SEQUENCE s.q; CREATE TEXT SEARCH CONFIGURATION own (COPY = english)";
    private static final String NAMING =
            """
            CREATE TYPE about AS (t regtype, n regnamespace, r regrole)
            CREATE FUNCTION folded(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN lower($1);END'
            CREATE TABLE page (rel regclass PRIMARY KEY, language regconfig, body text, others regclass[], about about)
            CREATE INDEX ON page USING gin (to_tsvector(language, body))
            CREATE INDEX ON page (folded(body))
            INSERT INTO page VALUES ('page', 'own', 'cats', '{page_pkey,NULL,pg_class,s.q}', '(about[],s,ann)')
            ALTER TABLE page ADD added regproc DEFAULT 'folded'
            CREATE VIEW constants AS SELECT '{folded,now}'::regproc[]::text || '(about,s,)'::about::text AS names
            CREATE TABLE link (rel regclass REFERENCES page)
            INSERT INTO link VALUES ('page')
            CREATE TABLE step AS SELECT 1 AS n
            CREATE FUNCTION stepped(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 + n FROM step'
            CREATE INDEX ON link (stepped(num_nulls(rel)))
            """;

    @TempDir private Path directory = Path.of("");

    @Test
    void aDatabaseOrATableReturnsBesideWhatIsThere() {
        List<String> before;
        try (BackupCluster source = new BackupCluster(1, 0)) {
            before = source.client(() -> intoItsOwnCluster(source));
        }
        try (BackupCluster target = new BackupCluster(2, 1)) {
            target.client(() -> intoAnother(target, before));
        }
    }

    @Test
    void aNewDatabaseReturnsBesideAStandbyThatTakesNoTable() {
        try (BackupCluster cluster = new BackupCluster(1, 0)) {
            cluster.client(() -> {
                cluster.sql("CREATE DATABASE shop");
                cluster.sql(0, "shop", "CREATE TABLE t AS SELECT 1 AS n");
                cluster.backup(directory, false, Duration.ZERO);
                String oldest =
                        cluster.sql(
                                        "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY oid")
                                .getFirst();
                String alter = "ALTER DATABASE " + oldest + " SET ";
                cluster.sql(0, "shop", alter + "quorate_migrate.standby = 'stream outline'");
                cluster.sql(0, "shop", alter + "default_transaction_read_only = on");

                cluster.restorePart(directory, null, new Selection("shop", null, "copy", null));

                assertThat(cluster.sql(0, "copy", "TABLE t")).containsExactly("1");
                assertRefused(cluster, new Selection("shop", "t", null, oldest), "read-only");
                return true;
            });
        }
    }

    @Test
    void anExtensionsFunctionReturnsAsItWasAlteredAndGranted() {
        try (BackupCluster cluster = new BackupCluster(1, 0)) {
            cluster.client(() -> {
                cluster.sql(
                        """
                        CREATE EXTENSION unaccent; CREATE ROLE ann; ALTER FUNCTION unaccent(text) IMMUTABLE;
                        REVOKE ALL ON FUNCTION unaccent(text) FROM PUBLIC; GRANT ALL ON FUNCTION unaccent(text) TO ann;
                        CREATE TABLE dish AS SELECT 'crème' AS name; CREATE INDEX ON dish (unaccent(name))
                        """);
                cluster.backup(directory, false, Duration.ZERO);
                cluster.restorePart(directory, null, new Selection(FIRST, null, "copy", null));
                assertThat(
                                cluster.sql(
                                        0,
                                        "copy",
                                        """
                                        ADMIN CHECK TABLE dish;
                                        SELECT provolatile::text || proacl::text FROM pg_proc WHERE oid = 'unaccent(text)'::regprocedure
                                        """))
                        .containsExactly("i{quorate=X/quorate,ann=X/quorate}");
                return true;
            });
        }
    }

    @Test
    void storedOidsNameTheSameObjectsAfterwards() {
        try (BackupCluster source = new BackupCluster(1, 0)) {
            source.client(() -> {
                source.sql("BEGIN; " + NAMED + "; " + NAMING.replace("\n", "; ") + "COMMIT");
                source.backup(directory, false, Duration.ZERO);
                source.restorePart(directory, null, new Selection(FIRST, null, "copy", null));
                source.sql(
                        "CREATE TEMP TABLE step AS SELECT 9 AS n; CREATE DATABASE made TEMPLATE copy");
                assertNamesAreKept(source, "copy");
                assertNamesAreKept(source, "made");
                assertThat(source.sql(0, "made", "TABLE constants"))
                        .containsExactly("{folded,now}(about,s,)");
                assertThat(
                                source.sql(
                                        0,
                                        "made",
                                        "ADMIN CHECK TABLE link; SELECT count(*) FROM link"))
                        .containsExactly("1");
                assertThat(source.sql(0, "copy", "SELECT rel::text FROM link"))
                        .containsExactly("page");
                return true;
            });
        }
        try (BackupCluster target = new BackupCluster(2, 1)) {
            target.client(() -> {
                target.sql("CREATE TABLE takes_oids (id serial); " + NAMED);
                target.restorePart(directory, null, new Selection(FIRST, "page", null, null));
                assertNamesAreKept(target, FIRST);
                return true;
            });
        }
    }

    @Test
    void numbersThatCannotBeTranslatedAreRestoredAsFromADump() {
        String numbers =
                "SELECT relid::bigint FROM audit; SELECT count(*), sum(rel::oid::bigint) FROM gone";
        try (BackupCluster cluster = new BackupCluster(1, 0)) {
            cluster.client(() -> {
                // The copies get oids that values of `gone` have.
                cluster.sql(
                        """
                        CREATE TABLE audit (relid oid); INSERT INTO audit VALUES ('audit'::regclass); \
                        CREATE TABLE gone (rel regclass); \
                        INSERT INTO gone SELECT max(oid)::bigint + generate_series(1, 2000) FROM pg_class WHERE relname = 'gone'; \
                        DELETE FROM gone WHERE rel::text !~ '^[0-9]+$' OR rel::oid IN (SELECT oid FROM pg_type)\
                        """);
                List<String> before = cluster.sql(numbers);
                cluster.backup(directory, false, Duration.ZERO);

                cluster.restorePart(directory, null, new Selection(FIRST, null, "copy", null));
                assertThat(cluster.sql(0, "copy", numbers)).isEqualTo(before);
                cluster.sql("DROP TABLE audit, gone");
                for (String table : List.of("audit", "gone")) {
                    cluster.restorePart(directory, null, new Selection(FIRST, table, null, null));
                }
                assertThat(cluster.sql(numbers)).isEqualTo(before);
                return true;
            });
        }
    }

    @Test
    void aTableIsRefusedRatherThanRestoredWithWrongOidsOrWithoutItsKey() {
        try (BackupCluster cluster = new BackupCluster(1, 0)) {
            cluster.client(() -> {
                cluster.sql(
                        """
                        CREATE TABLE parted (rel regclass) PARTITION BY HASH (rel); \
                        CREATE TABLE part PARTITION OF parted FOR VALUES WITH (MODULUS 1, REMAINDER 0); \
                        INSERT INTO parted VALUES ('parted'); \
                        CREATE FUNCTION checked(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1'; \
                        CREATE TABLE indexed AS SELECT 0 AS n, 0::regclass AS rel; \
                        UPDATE indexed SET rel = 'indexed'; CREATE INDEX ON indexed (checked(n)); \
                        CREATE TABLE team (id int PRIMARY KEY); CREATE TABLE member (team int REFERENCES team)\
                        """);
                cluster.backup(directory, false, Duration.ZERO);
                assertRefused(
                        cluster, new Selection(FIRST, null, "copy", null), "cannot copy the OIDs");
                cluster.sql(
                        "DROP TABLE parted, indexed, team, member; CREATE OR REPLACE FUNCTION checked(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1 / $1'");
                for (String table : List.of("parted", "indexed")) {
                    assertRefused(
                            cluster,
                            new Selection(FIRST, table, null, null),
                            "cannot copy the OIDs");
                }
                Selection member = new Selection(FIRST, "member", null, null);
                assertRefused(cluster, member, "table \"team\" does not exist");
                cluster.sql("CREATE UNLOGGED TABLE team (id int PRIMARY KEY)");
                assertRefused(cluster, member, "is unlogged");
                cluster.sql("ALTER TABLE team SET LOGGED");
                cluster.restorePart(directory, null, member);
                assertThat(cluster.sql("SELECT conname FROM pg_constraint WHERE contype = 'f'"))
                        .containsExactly("member_team_fkey");
                return true;
            });
        }
    }

    @Test
    void schemasAndTablesThatNeedEachOtherReturnTogether() {
        try (BackupCluster cluster = new BackupCluster(1, 0)) {
            cluster.client(() -> restoreSets(cluster));
        }
    }

    private boolean restoreSets(BackupCluster cluster) {
        cluster.sql(
                String.join(
                        "; ",
                        "BEGIN",
                        ShopSchema.ROLES,
                        ShopSchema.CREATE,
                        ShopSchema.OTHERS,
                        "CREATE TABLE team AS SELECT 1 AS id; CREATE TABLE member AS SELECT 1 AS id",
                        "CREATE VIEW members AS TABLE member",
                        "CREATE POLICY p ON team USING (id IN (TABLE members))",
                        "CREATE POLICY p ON member USING (id IN (TABLE team))",
                        "COMMIT; CREATE DATABASE other"));
        List<String> before = description(cluster, FIRST);
        List<String> others = cluster.sql(ShopSchema.describeOthers("shop"));
        cluster.backup(directory, false, Duration.ZERO);

        cluster.sql("DROP TABLE team, member CASCADE");
        assertRefused(cluster, new Selection(FIRST, "team", null, null), "public.member");
        Selection inPlace = new Selection(FIRST, null, null, null);
        cluster.restorePart(
                directory,
                null,
                inPlace,
                new Parts(List.of("team", "member", "public.team"), List.of()));
        assertThat(cluster.sql("TABLE team; TABLE members")).containsExactly("1", "1");

        Parts shop = new Parts(List.of(), List.of("shop"));
        assertThatThrownBy(() -> cluster.restorePart(directory, null, inPlace, shop))
                .hasMessageContaining("already exists");
        assertThatThrownBy(() ->
                        cluster.restorePart(
                                directory, null, inPlace, new Parts(List.of(), List.of("none"))))
                .hasMessageContaining("has no schema none");
        cluster.restorePart(directory, null, new Selection(FIRST, null, "old", null), shop);
        cluster.sql("DROP SCHEMA shop CASCADE");
        assertThat(cluster.sql(ShopSchema.describeOthers("old"))).isEqualTo(others);

        cluster.restorePart(
                directory,
                null,
                new Selection(FIRST, null, null, "other"),
                new Parts(List.of("shop.orders"), List.of("shop", "public")));
        assertThat(description(cluster, "other")).isEqualTo(before);
        assertThat(cluster.sql(1, "other", ShopSchema.describeOthers("shop"))).isEqualTo(others);
        assertThat(cluster.sql(1, "other", "TABLE members; " + ShopSchema.INSERT))
                .containsExactly("1", "true");
        return true;
    }

    private static void assertNamesAreKept(BackupCluster cluster, String database) {
        assertThat(
                        cluster.sql(
                                1,
                                database,
                                "ADMIN CHECK TABLE page; UPDATE page SET body = 'dogs'; ADMIN CHECK TABLE page"
                                        + "; SELECT concat_ws(' ', rel, language, others, about, added) FROM page"
                                        + " WHERE to_tsvector(language, body) @@ 'dog' AND rel = 'page'::regclass"))
                .containsExactly("page own {page_pkey,NULL,pg_class,s.q} (about[],s,ann) folded");
    }

    private List<String> intoItsOwnCluster(BackupCluster cluster) {
        cluster.sql(ShopSchema.ROLES + "; " + ShopSchema.CREATE);
        cluster.sql(
                "ALTER DATABASE quorate SET work_mem = '5MB'; CREATE VIEW totals AS SELECT sum(amount) FROM shop.orders");
        cluster.sql(
                "CREATE PUBLICATION few FOR TABLE shop.customer (id) WHERE (id > 1); ALTER PUBLICATION few OWNER TO keeper");
        List<String> before = description(cluster, FIRST);
        cluster.backup(directory, false, Duration.ofHours(1));
        Timestamp intact = cluster.now();
        cluster.sql("CREATE TABLE later (x int); UPDATE shop.orders SET amount = 1");
        cluster.sql("UPDATE shop.orders SET amount = id");
        cluster.backup(directory, true, Duration.ZERO);

        assertRefused(cluster, new Selection(FIRST, null, null, null), "already exists");
        assertRefused(cluster, new Selection(FIRST, "shop.orders", null, null), "already exists");
        assertRefused(cluster, new Selection(FIRST, "orders", null, null), "has no table orders");
        assertRefused(cluster, new Selection("other", null, null, null), "has no database");

        // Garbage collection has rounds enough to take rows that no catalog names yet.
        AtomicInteger calls = new AtomicInteger();
        cluster.beforeCall =
                () -> {
                    if (calls.incrementAndGet() == 8) {
                        cluster.sleep(Duration.ofSeconds(5));
                    }
                };
        cluster.restorePart(directory, intact, new Selection(FIRST, null, "copy", null));
        assertThat(description(cluster, "copy")).isEqualTo(before);
        assertThat(
                        cluster.sql(
                                1,
                                "copy",
                                "TABLE totals; SHOW work_mem; SELECT to_regclass('later'); "
                                        + ShopSchema.INSERT))
                .containsExactly("1830", "5MB", "null", "true");

        cluster.restorePart(
                directory, null, new Selection(FIRST, "shop.orders", "public.\"Old\"", null));
        assertThat(
                        cluster.sql(
                                "ADMIN CHECK TABLE \"Old\"; SELECT count(*) FROM \"Old\" o JOIN shop.orders n USING (id, state, note)"))
                .containsExactly("60");
        return before;
    }

    private boolean intoAnother(BackupCluster cluster, List<String> before) {
        cluster.sql(
                "CREATE TYPE taken AS ENUM ('a'); CREATE TABLE own AS SELECT 1 AS x; CREATE DATABASE parts");
        Selection whole = new Selection(FIRST, null, "whole", null);
        assertRefused(cluster, whole, "role \"keeper\" does not exist");
        cluster.sql(ShopSchema.ROLES);
        cluster.restorePart(directory, null, whole);
        assertThat(description(cluster, "whole")).isEqualTo(before);
        assertThat(
                        cluster.sql(
                                0,
                                "whole",
                                "SELECT concat_ws(' ', pubowner::regrole, tablename, attnames, rowfilter)"
                                        + " FROM pg_publication JOIN pg_publication_tables USING (pubname)"))
                .containsExactly("keeper customer {id} (id > 1)");

        for (String table : List.of("shop.customer", "shop.orders", "shop.visit")) {
            cluster.restorePart(directory, null, new Selection(FIRST, table, null, "parts"));
        }
        assertThat(description(cluster, "parts")).isEqualTo(before);
        cluster.restorePart(directory, null, new Selection(FIRST, "shop.orders", "again", "parts"));
        assertThat(
                        cluster.sql(
                                2,
                                "parts",
                                ShopSchema.INSERT
                                        + "; SELECT count(*) FROM shop.again JOIN shop.orders USING (id, state)"))
                .containsExactly("true", "60");

        cluster.sql("CREATE SCHEMA shop; CREATE TYPE shop.state AS ENUM ('paid', 'new')");
        cluster.sql("CREATE TABLE shop.customer (id int PRIMARY KEY)");
        assertRefused(
                cluster,
                new Selection(FIRST, "shop.orders", null, null),
                "type \"state\" is not defined as");
        assertThat(cluster.sql("TABLE own")).containsExactly("1");
        return true;
    }

    private void assertRefused(BackupCluster cluster, Selection selection, String message) {
        assertThatThrownBy(() -> cluster.restorePart(directory, null, selection))
                .hasMessageContaining(message);
    }

    private static List<String> description(BackupCluster cluster, String database) {
        return cluster.sql(0, database, String.join("; ", ShopSchema.DESCRIPTION));
    }
}
