package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.codec.VersionRange;
import io.quorate.sql.internal.PartialRestore.Selection;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A restored database has the order of its original, also where a new one with that locale has another.
class LocaleBackupTest {
    private static final VersionRange PREVIOUS = new VersionRange(4, 5);
    private static final String TOWNS =
            """
            CREATE TABLE town (name text PRIMARY KEY) PARTITION BY RANGE (name);
            CREATE TABLE early PARTITION OF town FOR VALUES FROM (MINVALUE) TO ('Newark');
            CREATE TABLE late PARTITION OF town DEFAULT;
            CREATE INDEX ON town ((name < 'Newark' COLLATE "en_US"));
            CREATE TABLE plain (id serial PRIMARY KEY CHECK (id > 0), name text CHECK (name <> ''));
            INSERT INTO plain (name) VALUES ('New York'), ('Newark');
            CREATE TABLE keyed (name text UNIQUE);
            INSERT INTO keyed SELECT name FROM plain;
            CREATE DOMAIN label AS text CHECK (VALUE <> '');
            CREATE TABLE street (name label PRIMARY KEY, crosses text REFERENCES street, sign text COLLATE "en_US" UNIQUE,
                is_early bool GENERATED ALWAYS AS (name < 'Newark') STORED);
            INSERT INTO street SELECT name, name, name FROM plain;
            CREATE DOMAIN early_name AS text CHECK (VALUE < 'Newark');
            CREATE TABLE typed (name early_name);
            INSERT INTO typed SELECT name FROM plain WHERE name < 'Newark';
            CREATE TABLE reversed (name text) PARTITION BY RANGE (name);
            CREATE TABLE below PARTITION OF reversed FOR VALUES FROM (MINVALUE) TO (least('New York', 'Newark'));
            CREATE TABLE above PARTITION OF reversed FOR VALUES FROM ('Newark') TO (MAXVALUE);
            CREATE TABLE checked (name text CHECK (name < 'Newark'));
            INSERT INTO checked TABLE typed;
            CREATE TABLE parted (name text PRIMARY KEY) PARTITION BY RANGE (name);
            CREATE TABLE middle PARTITION OF parted FOR VALUES FROM ('M') TO ('P');
            INSERT INTO parted TABLE keyed;
            CREATE TABLE matched (j jsonb, p jsonpath, b bool GENERATED ALWAYS AS (j @@ p) STORED);
            INSERT INTO town VALUES ('New York'), ('Newark')\
            """;
    private static final String READ =
            "ADMIN CHECK TABLE town; SELECT name FROM town WHERE name ~ '\\w' ORDER BY name";

    @Test
    void eachDatabaseKeepsItsOrder(@TempDir Path older, @TempDir Path newer) {
        try (BackupCluster source = new BackupCluster(1, 0, PREVIOUS)) {
            source.load("old-locales", PREVIOUS);
            source.client(() -> {
                source.sql("ALTER DATABASE older RENAME TO english");
                return fillAndBackUp(source, older);
            });
        }
        try (BackupCluster target = new BackupCluster(2, 1)) {
            target.client(() -> {
                target.sql("CREATE DATABASE english LOCALE 'en_US.UTF-8'");
                fillAndBackUp(target, newer);
                target.restorePart(older, null, new Selection("english", null, "older", null));
                target.restorePart(newer, null, new Selection("english", null, "newer", null));
                assertThat(target.sql(0, "older", READ)).containsExactly("New York", "Newark");
                assertThat(target.sql(1, "newer", READ)).containsExactly("Newark", "New York");
                for (String table : List.of("plain", "keyed", "street", "parted", "matched")) {
                    target.sql(0, "english", "DROP TABLE " + table);
                    target.restorePart(older, null, new Selection("english", table, null, null));
                    target.sql(1, "english", "ADMIN CHECK TABLE " + table);
                }
                for (String table : List.of("plain", "keyed", "street", "parted")) {
                    assertThat(target.sql(0, "english", READ.replace("town", table)))
                            .as(table)
                            .containsExactly("Newark", "New York");
                }
                assertThat(
                                target.sql(
                                        1,
                                        "english",
                                        "SELECT sign FROM street WHERE NOT is_early ORDER BY sign"))
                        .containsExactly("Newark", "New York");
                assertThatThrownBy(() ->
                                target.sql(1, "english", "INSERT INTO keyed VALUES ('New York')"))
                        .hasMessageContaining("duplicate key");
                for (String table : List.of("town", "checked", "typed", "reversed")) {
                    target.sql(0, "english", "DROP TABLE " + table);
                    assertThatThrownBy(() ->
                                    target.restorePart(
                                            older,
                                            null,
                                            new Selection("english", table, null, null)))
                            .as(table)
                            .hasMessageContaining("of another release");
                    target.sql(0, "english", "CREATE TABLE " + table + " ()");
                }
                return true;
            });
        }
    }

    @Test
    void aTableGetsTheRulesOfCUtf8FromItsNewDatabase(@TempDir Path directory) {
        try (BackupCluster cluster = new BackupCluster(3, 1)) {
            cluster.client(() -> {
                cluster.sql(
                        "CREATE DATABASE english LOCALE 'C.UTF-8' COLLATION_VERSION 'quorate 4'");
                cluster.sql(
                        0,
                        "english",
                        """
                        CREATE TABLE street (name text, loud text GENERATED ALWAYS AS (upper(name)) STORED);
                        CREATE DOMAIN label AS text; CREATE TABLE lane (name label); CREATE INDEX ON lane (upper(name));
                        INSERT INTO street VALUES ('ß'); INSERT INTO lane VALUES ('ß')
                        """);
                cluster.backup(directory, false, Duration.ZERO);
                cluster.sql("ALTER DATABASE english RENAME TO older");
                cluster.sql("CREATE DATABASE english LOCALE 'C.UTF-8'");
                for (String table : List.of("street", "lane")) {
                    cluster.restorePart(
                            directory, null, new Selection("english", table, null, null));
                    cluster.sql(0, "english", "ADMIN CHECK TABLE " + table);
                }
                assertThat(
                                cluster.sql(
                                        0,
                                        "english",
                                        "SET enable_seqscan = off; SELECT loud FROM street, lane WHERE upper(lane.name) = 'ß'"))
                        .containsExactly("ß");
                return true;
            });
        }
    }

    private static Timestamp fillAndBackUp(BackupCluster cluster, Path directory) {
        cluster.sql(0, "english", TOWNS);
        return cluster.backup(directory, false, Duration.ZERO);
    }
}
