package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.DumpTest.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Dumps of PostgreSQL 16 to 18 with every kind of object restore without an error, and the programs of those versions
/// work against Quorate.
@LongTier
@Timeout(900)
class NewerDumpsTest {
    private static final String NEWER = "src/test/resources/dump/newer.sql";
    private static final String CONTENTS = "src/test/resources/dump/contents.sql";
    private static final String SHOP = "shop";
    private static final String MEMBERSHIPS =
            "SELECT roleid::regrole::text, admin_option, inherit_option, set_option, grantor::regrole, shobj_description(member, 'pg_authid') FROM pg_auth_members WHERE member = 'dump_admin'::regrole ORDER BY 1, 2";

    private static final String CONSTRAINTS =
            "SELECT conrelid::regclass::text, conname, conislocal, convalidated, conenforced, condeferred, obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE (contype = 'n' OR NOT conenforced OR condeferrable) AND conrelid >= 16384 ORDER BY 1, 2";
    private static final String CATALOGS =
            "SELECT relname, string_agg(attname, ' ' ORDER BY attnum) FROM pg_class c JOIN pg_attribute ON attrelid = c.oid WHERE c.oid < 16384 AND attnum > 0 AND relname <> 'pg_stat_statements' GROUP BY 1";

    @Test
    void aDatabaseThatPresentsItselfAs18GoesThereAndBack(@TempDir Path folder)
            throws IOException, InterruptedException {
        try (PostgresServer first = PostgresServer.start(18);
                PostgresServer second = PostgresServer.start(18);
                TestCluster cluster = new TestCluster()) {
            Server source = new Server("source", first.host(), 5432, 18, "quorate");
            Server back = new Server("back", second.host(), 5432, 18, "quorate");
            Server quorate =
                    new Server("quorate", "127.0.0.1", cluster.ports().getLast(), 18, "quorate");
            source.psql(
                    "postgres",
                    "-c",
                    "CREATE ROLE dump_owner; CREATE ROLE dump_reader; CREATE ROLE dump_auditor BYPASSRLS");
            source.psql("postgres", "-v", "target_is_18=1", "-f", DumpTest.OBJECTS, "-f", NEWER);
            quorate.psql("quorate", "-c", "ALTER DATABASE postgres POSTGRES_VERSION 18");
            assertThat(quorate.psql("postgres", "-c", "\\echo :SERVER_VERSION_NUM"))
                    .isEqualTo("180000\n");
            assertThat(quorate.psql("postgres", "-tc", CATALOGS).lines())
                    .isSubsetOf(source.psql("postgres", "-tc", CATALOGS).lines().toList());

            String[] compared = {
                "-f",
                CONTENTS,
                "-c",
                MEMBERSHIPS,
                "-c",
                CONSTRAINTS,
                "-c",
                "\\dp public.*",
                "-c",
                "\\dp sales.*",
                "-c",
                "\\dp newer.*",
                "-c",
                "\\ddp",
                "-c",
                "\\drg",
                "-c",
                "\\dRp+",
                "-c",
                "\\d+ newer.kept"
            };
            String original = source.psql("postgres", compared);
            copy(source, quorate, folder.resolve("there"));
            assertThat(quorate.psql("postgres", compared).lines())
                    .containsExactlyElementsOf(original.lines().toList());
            copy(quorate, back, folder.resolve("back"));
            assertThat(back.psql("postgres", compared).lines())
                    .containsExactlyElementsOf(original.lines().toList());

            assertThat(quorate.describe("postgres")).contains("Not-null constraints:");
            for (String command :
                    "l+ du+ dconfig+ dx df+ dT+ di+ dP+ dRs+ dX dOS+ dAo+".split(" ", -1)) {
                assertThat(quorate.psql("postgres", "-c", "\\" + command))
                        .as(command)
                        .contains("|");
            }
        }
    }

    private static void copy(Server from, Server to, Path file)
            throws IOException, InterruptedException {
        assertThat(from.run("pg_dumpall", "--statistics", "--file=" + file)).isEmpty();
        Files.writeString(file, Files.readString(file).replace("CREATE ROLE quorate;", ""));
        to.psql("postgres", "-f", file.toString());
    }

    @Test
    void postgres18SubscribesToSuchADatabase() throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start(18);
                TestCluster cluster = new TestCluster()) {
            Server subscriber = new Server("subscriber", server.host(), 5432, 18, "quorate");
            Server quorate =
                    new Server("quorate", "127.0.0.1", cluster.ports().getLast(), 18, "quorate");
            String table =
                    "CREATE TABLE t (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED)";
            quorate.psql(
                    "postgres",
                    "-c",
                    "ALTER DATABASE postgres POSTGRES_VERSION 18",
                    "-c",
                    table,
                    "-c",
                    "INSERT INTO t VALUES (1); CREATE PUBLICATION p FOR TABLE t");
            subscriber.psql(
                    "postgres",
                    "-c",
                    table,
                    "-c",
                    "CREATE SUBSCRIPTION s CONNECTION 'host=127.0.0.1 port=%d user=quorate dbname=postgres' PUBLICATION p WITH (disable_on_error)"
                            .formatted(quorate.port()));
            await(subscriber, "SELECT 1 FROM pg_subscription_rel WHERE srsubstate IN ('s', 'r')");
            quorate.psql("postgres", "-c", "INSERT INTO t VALUES (2)");
            await(subscriber, "SELECT 1 FROM t HAVING sum(twice) = 6");
        }
    }

    private static void await(Server subscriber, String query)
            throws IOException, InterruptedException {
        while (subscriber.psql("postgres", "-tc", query).isEmpty()) {
            assertThat(subscriber.psql("postgres", "-tc", "SELECT subenabled FROM pg_subscription"))
                    .isEqualTo("t\n");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 17, 18})
    void dumpsRestoreAndProgramsWork(int major, @TempDir Path folder)
            throws IOException, InterruptedException {
        PostgresServer server = PostgresServer.start(major, "postgres");
        try (server;
                TestCluster cluster = new TestCluster()) {
            Server postgres = new Server("postgres", server.host(), 5432, major, "postgres");
            Server quorate =
                    new Server("quorate", "127.0.0.1", cluster.ports().getLast(), major, "quorate");
            postgres.psql(
                    "postgres",
                    "-c",
                    "CREATE ROLE dump_owner; CREATE ROLE dump_reader; CREATE ROLE dump_auditor BYPASSRLS");
            String locale =
                    major == 17 ? " TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en-US'" : "";
            postgres.psql("postgres", "-c", "CREATE DATABASE " + SHOP + locale);
            postgres.psql(SHOP, "-f", DumpTest.OBJECTS, "-f", NEWER);
            String original = postgres.psql(SHOP, "-f", CONTENTS);
            assertThat(original).contains("u30@example.com", "text_pattern_ops");
            String file = folder.resolve("dump").toString();
            String statistics = major >= 18 ? "--statistics" : "--no-sync";

            // For template1, --clean would write an UPDATE of pg_database.
            postgres.run(
                    "pg_dumpall",
                    "--clean",
                    "--if-exists",
                    "--exclude-database=template1",
                    statistics,
                    "--file=" + file);
            quorate.psql("quorate", "-f", file);
            assertThat(quorate.psql(SHOP, "-f", CONTENTS)).isEqualTo(original);
            assertThat(quorate.psql(SHOP, "-c", MEMBERSHIPS))
                    .isEqualTo(postgres.psql(SHOP, "-c", MEMBERSHIPS));

            postgres.run("pg_dump", "-Fc", statistics, "--file=" + file, SHOP);
            quorate.run(
                    "pg_restore",
                    "--exit-on-error",
                    "--create",
                    "--clean",
                    "--dbname=postgres",
                    file);
            assertThat(quorate.psql(SHOP, "-f", CONTENTS)).isEqualTo(original);

            postgres.run(
                    "pg_dump", "--clean", "--if-exists", "--schema=newer", "--file=" + file, SHOP);
            quorate.psql(SHOP, "-f", file);
            assertThat(quorate.psql(SHOP, "-f", CONTENTS)).isEqualTo(original);

            assertThatThrownBy(() -> quorate.run("pg_dumpall", "--globals-only"))
                    .hasMessageContainingAll("would lose", "GRANT dump_made TO dump_admin WITH");
            assertThat(quorate.run("pg_dump", statistics, "--file=" + file, SHOP)).isEmpty();
            postgres.psql("postgres", "-c", "CREATE DATABASE back" + locale);
            postgres.psql("back", "-f", file);
            assertThat(postgres.psql("back", "-f", CONTENTS)).isEqualTo(original);

            assertThat(quorate.describe(SHOP)).contains("Partition of: sales.event_2024");
            for (String command :
                    List.of(
                            "l+", "du+", "drg", "drds", "ddp", "dRp+", "dconfig", "dx", "df+",
                            "dT+", "di+", "dP+")) {
                assertThat(quorate.psql(SHOP, "-c", "\\" + command)).as(command).contains("|");
            }
        }
    }
}
