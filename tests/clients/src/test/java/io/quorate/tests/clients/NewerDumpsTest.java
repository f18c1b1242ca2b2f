package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.DumpTest.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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

            assertThat(quorate.run("pg_dumpall", "--globals-only"))
                    .contains(
                            "GRANT dump_made TO dump_admin",
                            "the dump omits options of a membership");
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
