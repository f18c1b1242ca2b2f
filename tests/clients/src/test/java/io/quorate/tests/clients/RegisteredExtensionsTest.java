package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.QuorateCluster;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Registers extensions with the command, and takes them through other nodes, dumps and backups.
/// The script `registered-extensions` compares their statements with PostgreSQL's.
@Timeout(600)
class RegisteredExtensionsTest {
    private static final String SOURCE = QuorateCluster.DATABASE;

    private static final String SCRIPT =
            """
            \\echo Use CREATE EXTENSION. \\quit
            CREATE TABLE unit (id serial PRIMARY KEY, name text, is_standard bool DEFAULT false);
            INSERT INTO unit (name, is_standard) VALUES ('métre \\ {d ''?''}', true);
            SELECT pg_extension_config_dump('unit', 'WHERE NOT is_standard');
            SELECT pg_extension_config_dump('unit_id_seq', '');
            GRANT SELECT ON unit TO PUBLIC;
            SELECT pg_advisory_xact_lock(1);
            CREATE FUNCTION units() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM @extschema@.unit';
            """;

    /// A restored sequence may skip values, but is never behind its rows.
    private static final String STATE =
            """
            SELECT extversion, extconfig::regclass[], extcondition, lib.units(),
                (SELECT string_agg(id || name, ',' ORDER BY id) FROM lib.unit),
                (SELECT last_value >= 2 FROM lib.unit_id_seq),
                has_table_privilege('public', 'lib.unit', 'SELECT'),
                (SELECT initprivs FROM pg_init_privs WHERE objoid = 'lib.unit'::regclass),
                (SELECT count(*) FROM pg_depend WHERE refobjid = e.oid AND deptype = 'e')
            FROM pg_extension e WHERE extname = 'units'
            """;

    @TempDir Path folder;

    @Test
    void anExtensionSurvivesRestartsDumpsAndBackups() throws Exception {
        String backup = folder.resolve("backup").toString();
        List<String> state;
        try (QuorateCluster cluster = QuorateCluster.start()) {
            assertThat(register(writeUnits(), cluster))
                    .isEqualTo("registered units with 3 files\n");
            execute(
                    cluster,
                    SOURCE,
                    "CREATE SCHEMA lib; CREATE EXTENSION units SCHEMA lib",
                    "INSERT INTO lib.unit (name) VALUES ('own'); REVOKE SELECT ON lib.unit FROM PUBLIC");
            state = query(cluster, SOURCE, STATE);
            assertThat(state).singleElement().asString().contains("1métre \\ {d '?'},2own");

            cluster.restart(2);
            assertThat(query(cluster, SOURCE, STATE)).isEqualTo(state);
            dumpInto("dumped", cluster);
            assertThat(query(cluster, "dumped", STATE)).isEqualTo(state);
            quorate("backup", backup, "--url", cluster.jdbcUrl());

            execute(
                    cluster,
                    SOURCE,
                    "DROP SCHEMA lib CASCADE",
                    "FLASHBACK SCHEMA lib TO BEFORE DROP");
            assertThat(query(cluster, SOURCE, STATE)).isEqualTo(state);
        }

        try (QuorateCluster cluster = QuorateCluster.start()) {
            String url = "--url=" + cluster.jdbcUrl();
            quorate("restore", backup, url);
            assertThat(query(cluster, SOURCE, STATE)).isEqualTo(state);
            execute(cluster, SOURCE, "ALTER EXTENSION units UPDATE TO '2'", "SELECT lib.added()");

            quorate("extension", "unregister", "units", url);
            quorate("restore", backup, url, "--database=" + SOURCE, "--as=restored");
            assertThat(query(cluster, "restored", STATE)).isEqualTo(state);
            execute(cluster, "restored", "DROP EXTENSION units", "DROP SCHEMA lib");
        }
    }

    @Test
    void otherSessionsWaitForAScriptAndAddNoMembers() throws Exception {
        try (QuorateCluster cluster = QuorateCluster.start();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                Connection holder = connect(cluster, 1, SOURCE)) {
            register(writeUnits(), cluster);
            Rows.execute(holder, "SELECT pg_advisory_lock(1)");
            List<Future<?>> installs = new ArrayList<>();
            for (int node = 2; node <= 3; node++) {
                int gateway = node;
                installs.add(
                        threads.submit(() -> {
                            try (Connection connection = connect(cluster, gateway, SOURCE)) {
                                Rows.execute(connection, "CREATE EXTENSION IF NOT EXISTS units");
                            }
                            return gateway;
                        }));
            }
            // One waits inside the script, and the other for the database's row.
            while (installs.stream().noneMatch(Future::isDone)
                    && !Rows.query(
                                    holder,
                                    "SELECT count(DISTINCT pid) FROM pg_locks WHERE NOT granted")
                            .equals(List.of("2"))) {
                Thread.yield();
            }

            Rows.execute(holder, "CREATE TABLE bystander (a int)", "SELECT pg_advisory_unlock(1)");
            for (Future<?> install : installs) {
                install.get();
            }
            assertThat(query(cluster, SOURCE, "SELECT units()")).containsExactly("1");
            execute(cluster, SOURCE, "DROP EXTENSION units", "TABLE bystander");
        }
    }

    @Test
    void theCommandRefusesFilesThatItCannotRead() throws IOException {
        Path control = writeUnits();
        Files.write(folder.resolve("units--3.sql"), new byte[] {(byte) 0xe9});

        assertThat(failureOf(control)).contains("units--3.sql is not in UTF-8");
        assertThat(failureOf(folder.resolve("absent.control")))
                .contains("absent.control is not an extension's file");
    }

    @Test
    @LongTier
    void pgPartmanMaintainsPartitionsAlsoAfterADump() throws Exception {
        String partitions =
                "SELECT partition_tablename FROM partman.show_partitions('public.event')";
        try (QuorateCluster cluster = QuorateCluster.start()) {
            register(Prerequisite.PG_PARTMAN.require(), cluster);
            execute(
                    cluster,
                    SOURCE,
                    "CREATE SCHEMA partman; CREATE EXTENSION pg_partman SCHEMA partman",
                    "CREATE TABLE event (id bigint NOT NULL, note text) PARTITION BY RANGE (id)",
                    "SELECT partman.create_parent('public.event', 'id', 'native', '10', p_premake := 1)",
                    "INSERT INTO event SELECT generate_series(1, 25)",
                    "CALL partman.partition_data_proc('public.event', p_wait := 0)",
                    "UPDATE partman.part_config SET retention = '15', retention_keep_table = false");
            assertThat(query(cluster, SOURCE, partitions))
                    .containsExactly("event_p0", "event_p10", "event_p20");
            assertThat(query(cluster, SOURCE, "SELECT count(*) FROM event_p20"))
                    .containsExactly("6");

            dumpInto("dumped", cluster);
            for (String database : List.of(SOURCE, "dumped")) {
                execute(
                        cluster,
                        database,
                        "INSERT INTO event VALUES (29)",
                        "SELECT partman.run_maintenance()");
                assertThat(query(cluster, database, partitions))
                        .containsExactly("event_p10", "event_p20", "event_p30");
            }
            assertThatThrownBy(() -> execute(cluster, "dumped", "DROP TABLE partman.part_config"))
                    .hasMessageContaining("extension pg_partman requires it");
            execute(cluster, "dumped", "DROP EXTENSION pg_partman");
        }
    }

    @Test
    @LongTier
    void pgTapRunsTestsAlsoAfterADump() throws Exception {
        try (QuorateCluster cluster = QuorateCluster.start()) {
            register(Prerequisite.PGTAP.require().resolveSibling("pgtap.control"), cluster);
            execute(
                    cluster,
                    SOURCE,
                    "CREATE EXTENSION pgtap; CREATE SCHEMA tap; ALTER EXTENSION pgtap SET SCHEMA tap",
                    "CREATE TABLE account (id int PRIMARY KEY)");
            dumpInto("dumped", cluster);

            for (String database : List.of(SOURCE, "dumped")) {
                try (Connection connection = connect(cluster, 3, database)) {
                    Rows.execute(
                            connection, "SET search_path = public, tap", "BEGIN", "SELECT plan(3)");
                    assertThat(
                                    Rows.query(
                                            connection,
                                            "SELECT has_pk('account', 'key') UNION ALL SELECT has_extension('pgtap', 'installed')"
                                                    + " UNION ALL SELECT is(1, 2, 'differs')"))
                            .map(line -> line.lines().findFirst().orElseThrow())
                            .containsExactly(
                                    "ok 1 - key", "ok 2 - installed", "not ok 3 - differs");
                    Rows.execute(connection, "ROLLBACK", "DROP EXTENSION pgtap", "DROP SCHEMA tap");
                }
            }
        }
    }

    @Test
    @LongTier
    void theMembersOfAnExtensionAreLimited() throws Exception {
        String register =
                """
                ADMIN REGISTER EXTENSION many ('many.control' = 'default_version = 1',
                    'many--1.sql' = 'DO $$ BEGIN FOR i IN 1..5000 LOOP
                        EXECUTE format(''CREATE DOMAIN d%s AS int'', i); END LOOP; END $$',
                    'many--1--2.sql' = 'CREATE DOMAIN excess AS int')
                """;
        try (QuorateCluster cluster = QuorateCluster.start()) {
            execute(cluster, SOURCE, register, "CREATE EXTENSION many");

            assertThatThrownBy(() -> execute(cluster, SOURCE, "ALTER EXTENSION many UPDATE TO '2'"))
                    .hasMessageContaining("an extension has at most 5000 members");
            execute(cluster, SOURCE, "DROP EXTENSION many");
        }
    }

    private Path writeUnits() throws IOException {
        Files.writeString(folder.resolve("units--1.sql"), SCRIPT);
        Files.writeString(
                folder.resolve("units--1--2.sql"), "CREATE FUNCTION added() RETURNS int RETURN 2");
        return Files.writeString(folder.resolve("units.control"), "default_version = '1'\n");
    }

    private static String register(Path control, QuorateCluster cluster) {
        return quorate("extension", "register", control.toString(), "--url", cluster.jdbcUrl());
    }

    private static String failureOf(Path control) {
        StringWriter errors = new StringWriter();
        PrintWriter out = new PrintWriter(errors);
        assertThat(
                        QuorateCommand.run(
                                out,
                                out,
                                "extension",
                                "register",
                                control.toString(),
                                "--url=jdbc:none"))
                .isNotZero();
        return errors.toString();
    }

    private void dumpInto(String database, QuorateCluster cluster) throws Exception {
        String dump = "--file=" + folder.resolve("dump.sql");
        execute(cluster, SOURCE, "CREATE DATABASE " + database);
        DumpTest.Server server = new DumpTest.Server("quorate", "127.0.0.1", cluster.port(3));
        server.run("pg_dump", dump, SOURCE);
        server.run("psql", "-X", "--set=ON_ERROR_STOP=1", dump, database);
    }

    private static void execute(QuorateCluster cluster, String database, String... statements)
            throws SQLException {
        try (Connection connection = connect(cluster, 2, database)) {
            Rows.execute(connection, statements);
        }
    }

    private static List<String> query(QuorateCluster cluster, String database, String sql)
            throws SQLException {
        try (Connection connection = connect(cluster, 2, database)) {
            return Rows.query(connection, sql);
        }
    }

    private static Connection connect(QuorateCluster cluster, int node, String database)
            throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/%s?user=quorate"
                        .formatted(cluster.port(node), database));
    }

    private static String quorate(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        assertThat(QuorateCommand.run(out, out, arguments)).as("%s", output).isZero();
        return output.toString();
    }
}
