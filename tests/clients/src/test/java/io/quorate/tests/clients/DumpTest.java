package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// PostgreSQL's own programs move a database with every kind of object between Quorate and PostgreSQL.
/// Each copy must look as the original does on PostgreSQL. By default each direction runs in one format;
/// The long tier runs all of them.
@ExtendWith(ClusterExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
@Scaled
class DumpTest {
    static final String OBJECTS = "src/test/resources/dump/objects.sql";
    private static final String DESCRIBE = "src/test/resources/dump/describe.sql";
    private static final String SOURCE = "dump_source";

    private PostgresServer server;
    private Server postgres;
    private Server quorate;
    private Server otherNode;
    private String original;

    private enum Format {
        PLAIN,
        CUSTOM,
        PARALLEL
    }

    /// @param major the version of the programs that connect to it
    record Server(String name, String host, int port, int major, String user) {
        Server(String name, String host, int port) {
            this(name, host, port, PostgresServer.REFERENCE, "quorate");
        }

        /// What the program prints; it must succeed.
        String run(String program, String... arguments) throws IOException, InterruptedException {
            List<String> command =
                    new ArrayList<>(
                            List.of(
                                    PostgresServer.program(major, program).toString(),
                                    "--host=" + host,
                                    "--port=" + port,
                                    "--username=" + user));
            command.addAll(List.of(arguments));
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment()
                    .putAll(
                            Map.of(
                                    "PGCLIENTENCODING",
                                    "UTF8",
                                    "PGTZ",
                                    "UTC",
                                    "PGOPTIONS",
                                    "-c client_min_messages=warning"));
            Process process = builder.start();
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as("%s on %s:%n%s", program, name, output).isZero();
            return output;
        }

        /// Without the constraints of partitions, which say the same as PostgreSQL's in other words, and without
        /// the types in which PostgreSQL's GiST stores integers and paths.
        String describe(String database) throws IOException, InterruptedException {
            return psql(database, "-f", DESCRIBE)
                    .replaceAll("Partition constraint: .*", "")
                    .replace("ltree_gist|yes|path|plain|", "ltree|yes|path|extended|")
                    .replace("ltree_gist|yes|others|plain|", "ltree[]|yes|others|extended|")
                    .replace("|gbtreekey8|", "|integer|");
        }

        String psql(String database, String... arguments) throws IOException, InterruptedException {
            return run(
                    "psql",
                    Stream.concat(
                                    Stream.of(
                                            "-XqA",
                                            "--set=ON_ERROR_STOP=1",
                                            "--dbname=" + database),
                                    Stream.of(arguments))
                            .toArray(String[]::new));
        }
    }

    @BeforeAll
    void createSources(TestCluster cluster) throws IOException, InterruptedException {
        server = PostgresServer.start();
        postgres = new Server("postgres", server.host(), 5432);
        quorate = new Server("quorate", "127.0.0.1", cluster.ports().getFirst());
        otherNode = new Server("quorate", "127.0.0.1", cluster.ports().getLast());
        for (Server each : List.of(postgres, quorate)) {
            each.psql(
                    "postgres",
                    "-c",
                    "CREATE ROLE dump_owner; CREATE ROLE dump_reader; CREATE ROLE dump_auditor BYPASSRLS");
            each.run("createdb", SOURCE);
            each.psql(SOURCE, "-f", OBJECTS);
        }
        original = postgres.describe(SOURCE);
        assertThat(original).contains("Partition of: sales.event_2024", "u30@example.com");
    }

    @AfterAll
    void dropSources() throws IOException, InterruptedException {
        if (server != null) {
            server.close();
            quorate.run("dropdb", "--if-exists", SOURCE);
        }
    }

    @Test
    void theSourcesAreEqual() throws IOException, InterruptedException {
        assertThat(otherNode.describe(SOURCE)).isEqualTo(original);
        assertThat(quorate.psql("postgres", "--list"))
                .contains(SOURCE + "|quorate|UTF8|", "template1|");
    }

    @Test
    void rolesAreDumpedWithTheirAttributes() throws IOException, InterruptedException {
        List<List<String>> dumps = new ArrayList<>();
        for (Server each : List.of(postgres, quorate)) {
            dumps.add(
                    each.run("pg_dumpall", "--roles-only")
                            .lines()
                            .filter(line -> line.contains("ROLE dump_"))
                            .toList());
        }
        assertThat(dumps.getLast())
                .isEqualTo(dumps.getFirst())
                .anyMatch(line -> line.endsWith(" BYPASSRLS;"));
    }

    @Test
    void aTemplateIsCopiedWhole() throws IOException, InterruptedException {
        quorate.run("createdb", "--template=" + SOURCE, "dump_first");
        quorate.run("createdb", "--template=dump_first", "dump_second");
        quorate.run("dropdb", "dump_first");
        expectOriginal(otherNode, "dump_second");
    }

    @Test
    void aDumpInLatin1Loads(@TempDir Path folder) throws IOException, InterruptedException {
        String file = folder.resolve("latin1.sql").toString();
        postgres.run(
                "createdb",
                "--template=template0",
                "--encoding=LATIN1",
                "--locale=C",
                "dump_latin1");
        postgres.psql(
                "dump_latin1",
                "-c",
                "CREATE TABLE city AS SELECT 'Bogot' || chr(225) AS U&\"a\\00f1o\"");
        postgres.run("pg_dump", "--encoding=LATIN1", "--file=" + file, "dump_latin1");
        quorate.run("createdb", "dump_latin1");
        otherNode.psql("dump_latin1", "-f", file);
        assertThat(quorate.psql("dump_latin1", "-c", "TABLE city")).startsWith("año\nBogotá\n");
        quorate.run("dropdb", "dump_latin1");
    }

    @Test
    @LongTier
    void cronJobsMoveInBothDirections(@TempDir Path folder)
            throws IOException, InterruptedException {
        String file = folder.resolve("cron.sql").toString();
        String state =
                """
                TABLE cron.job; TABLE cron.job_run_details; SELECT last_value FROM cron.jobid_seq;
                SELECT nspacl FROM pg_namespace WHERE nspname = 'cron'
                """;
        try (PostgresServer withCron = PostgresServer.startWithCron()) {
            Server source = new Server("postgres", withCron.host(), 5432);
            source.psql(
                    "postgres",
                    "-c",
                    """
                    CREATE EXTENSION pg_cron; GRANT USAGE ON SCHEMA cron TO PUBLIC;
                    SELECT cron.schedule('never', '0 0 31 2 *', 'VACUUM');
                    INSERT INTO cron.job_run_details (jobid, status) VALUES (1, 'failed')
                    """);
            String expected = source.psql("postgres", "-c", state);
            assertThat(expected).contains("VACUUM", "failed");
            source.run("pg_dump", "--file=" + file, "postgres");
            quorate.run("createdb", "dump_cron");
            quorate.psql("dump_cron", "-f", file);
            assertThat(otherNode.psql("dump_cron", "-c", state)).isEqualTo(expected);

            assertThat(quorate.run("pg_dump", "--file=" + file, "dump_cron")).isEmpty();
            source.psql("postgres", "-c", "DROP EXTENSION pg_cron");
            source.psql("postgres", "-f", file);
            assertThat(source.psql("postgres", "-c", state)).isEqualTo(expected);
        } finally {
            quorate.run("dropdb", "--if-exists", "dump_cron");
        }
    }

    /// PostgreSQL does not know the parameter, so only Quorate takes such a dump.
    @Test
    void theExtensionLoIsDumpedWithoutItsMembers(@TempDir Path folder)
            throws IOException, InterruptedException {
        String file = folder.resolve("dump.sql").toString();
        postgres.run("createdb", "dump_lo");
        postgres.psql(
                "dump_lo",
                "-c",
                """
                CREATE EXTENSION lo; CREATE TABLE scan (content lo); INSERT INTO scan VALUES (lo_from_bytea(7, 'x'));
                CREATE TRIGGER unlink BEFORE DELETE ON scan FOR EACH ROW EXECUTE FUNCTION lo_manage(content)
                """);
        postgres.run("pg_dump", "-f", file, "dump_lo");
        quorate.run("createdb", "dump_lo");
        quorate.psql("dump_lo", "-f", file);
        quorate.run("createdb", "--template=dump_lo", "dump_lo_copy");
        otherNode.run("pg_dump", "-f", file, "dump_lo_copy");
        postgres.run("createdb", "dump_lo_copy");
        postgres.psql("dump_lo_copy", "-f", file);
        for (Server each : List.of(postgres, quorate)) {
            assertThat(
                            each.psql(
                                    "dump_lo_copy",
                                    "-tc",
                                    "SELECT lo_get(content) FROM scan; DELETE FROM scan; SELECT count(*) FROM pg_largeobject_metadata"))
                    .isEqualTo("\\x78\n0\n");
            each.run("dropdb", "dump_lo");
            each.run("dropdb", "dump_lo_copy");
        }
    }

    @Test
    void thePrivilegesOfExtensionsFunctionsAreDumped(@TempDir Path folder)
            throws IOException, InterruptedException {
        String file = folder.resolve("dump.sql").toString();
        String state =
                """
                SELECT oid::regprocedure, has_function_privilege('public', oid, 'EXECUTE'), has_function_privilege('pg_monitor', oid, 'EXECUTE')
                FROM pg_proc WHERE proname IN ('akeys', 'each', 'bt_index_check', 'verify_heapam', 'unaccent', 'max', 'strpos')
                AND pronamespace <> 'pg_catalog'::regnamespace ORDER BY oid::regprocedure::text
                """;
        for (Server each : List.of(postgres, quorate)) {
            each.run("createdb", "dump_grants");
            each.run("createdb", "dump_grants_copy");
        }
        postgres.psql(
                "dump_grants",
                "-c",
                """
                CREATE SCHEMA apart; CREATE EXTENSION hstore SCHEMA apart;
                CREATE EXTENSION unaccent; CREATE EXTENSION citext; CREATE EXTENSION amcheck;
                REVOKE ALL ON FUNCTION apart.akeys, apart.each, unaccent(text), max(citext), strpos(citext, citext) FROM PUBLIC;
                GRANT EXECUTE ON FUNCTION apart.each, max(citext), bt_index_check(regclass) TO pg_monitor;
                GRANT EXECUTE ON FUNCTION verify_heapam TO PUBLIC;
                CREATE OPERATOR @@@ (FUNCTION = strpos, LEFTARG = citext, RIGHTARG = citext)
                """);
        String expected = postgres.psql("dump_grants", "-Atc", state);
        postgres.run("pg_dump", "-f", file, "dump_grants");
        quorate.psql("dump_grants", "-f", file);
        assertThat(otherNode.psql("dump_grants", "-Atc", state)).isEqualTo(expected);

        assertThat(otherNode.run("pg_dump", "-f", file, "dump_grants")).isEmpty();
        for (Server each : List.of(postgres, quorate)) {
            each.psql("dump_grants_copy", "-f", file);
            assertThat(each.psql("dump_grants_copy", "-Atc", state)).isEqualTo(expected);
            each.run("dropdb", "dump_grants");
            each.run("dropdb", "dump_grants_copy");
        }
    }

    @Test
    void hashBucketsAreRestored(@TempDir Path folder) throws IOException, InterruptedException {
        quorate.run("createdb", "dump_sharded");
        quorate.run("createdb", "dump_sharded_copy");
        quorate.psql(
                "dump_sharded",
                "-c",
                """
                CREATE TABLE event (id int PRIMARY KEY WITH (hash_buckets = 4), at int UNIQUE WITH (hash_buckets = 5) DEFERRABLE);
                CREATE INDEX ON event (at DESC) WITH (hash_buckets = 6) WHERE id > 1;
                CREATE TABLE note (event int REFERENCES event) WITH (hash_buckets = 7);
                CREATE TABLE parted (id int, PRIMARY KEY (id) WITH (hash_buckets = 8)) PARTITION BY HASH (id);
                CREATE TABLE part PARTITION OF parted FOR VALUES WITH (MODULUS 1, REMAINDER 0);
                ALTER INDEX part_pkey SET (hash_buckets = 9);
                INSERT INTO event SELECT i, -i FROM generate_series(1, 20) i;
                INSERT INTO note SELECT id FROM event;
                INSERT INTO parted SELECT id FROM event
                """);
        String file = folder.resolve("sharded.sql").toString();
        quorate.run("pg_dump", "--file=" + file, "dump_sharded");
        otherNode.psql("dump_sharded_copy", "-f", file);
        String[] describe = {
            "-c",
            "SELECT relname, reloptions FROM pg_class WHERE reloptions IS NOT NULL ORDER BY 2",
            "-c",
            "\\d event",
            "-c",
            "SELECT * FROM event JOIN note ON event = id JOIN parted USING (id) ORDER BY id",
            "-c",
            "ADMIN CHECK TABLE event, note, parted"
        };
        assertThat(otherNode.psql("dump_sharded_copy", describe))
                .isEqualTo(quorate.psql("dump_sharded", describe))
                .contains(
                        "\"event_pkey\" PRIMARY KEY, btree (id) WITH (hash_buckets='4')",
                        "event_at_key|{hash_buckets=5}",
                        "event_at_idx|{hash_buckets=6}",
                        "note|{hash_buckets=7}",
                        "parted_pkey|{hash_buckets=8}",
                        "part_pkey|{hash_buckets=9}",
                        "(20 rows)");
        quorate.run("dropdb", "dump_sharded");
        quorate.run("dropdb", "dump_sharded_copy");
    }

    /// The table that joins by its label comes first in the dump, and gets its primary key last.
    @Test
    void groupsAndZonesAreRestored(@TempDir Path folder) throws IOException, InterruptedException {
        try (NodeProcesses nodes =
                new NodeProcesses(DumpTest::inZone, 3, folder.resolve("nodes"), null, false)) {
            int port = URI.create(nodes.urls().getFirst().substring("jdbc:".length())).getPort();
            restoreGroupsAndZones(new Server("zoned", "127.0.0.1", port), folder);
        }
    }

    private static List<String> inZone(List<String> arguments) {
        return NodeProcesses.commandLine(
                QuorateCommand.class.getName(),
                Stream.concat(arguments.stream(), Stream.of("--zone=eu-1/a")).toList());
    }

    private static void restoreGroupsAndZones(Server zoned, Path folder)
            throws IOException, InterruptedException {
        zoned.run("createdb", "dump_placed");
        zoned.psql(
                "dump_placed",
                "-c",
                """
                ALTER DATABASE dump_placed SET leader_zone = 'eu-1';
                ALTER DATABASE dump_placed SET replicas = 3;
                ALTER DATABASE dump_placed SET replica_zones = 'eu-1, US 1';
                CREATE TABLE tenant (id int PRIMARY KEY) WITH (colocation_group = 'it''s, a=b');
                CREATE TABLE audit (tenant int PRIMARY KEY) WITH (colocation_group = 'it''s, a=b');
                CREATE TABLE apart (tenant int PRIMARY KEY REFERENCES tenant) WITH (colocate = off, replica_zones = 'eu-1/a, eu-1/b');
                CREATE TABLE event (tenant int PRIMARY KEY REFERENCES tenant) PARTITION BY HASH (tenant) WITH (leader_zone = 'US 1');
                CREATE TABLE event0 PARTITION OF event FOR VALUES WITH (MODULUS 1, REMAINDER 0);
                CREATE MATERIALIZED VIEW total WITH (leader_zone = 'asia', reference) AS SELECT 1
                """);
        String[] describe = {
            "-tc",
            "SELECT colocation_group, table_name, leader_zone FROM quorate_internal.colocation_groups ORDER BY 2",
            "-c",
            "SELECT relname, reloptions FROM pg_class WHERE reloptions IS NOT NULL AND relnamespace = 'public'::regnamespace ORDER BY 1",
            "-c",
            "SHOW leader_zone",
            "-c",
            "SHOW replica_zones"
        };
        String before = zoned.psql("dump_placed", describe);
        assertThat(before)
                .contains(
                        "it's, a=b|audit|US 1",
                        "|event0|US 1",
                        "total|{leader_zone=asia,reference=true}",
                        "replica_zones=eu-1/a,eu-1/b",
                        "eu-1,US 1")
                .doesNotContain("|apart|");

        String dump = folder.resolve("dump.sql").toString();
        zoned.run("pg_dump", "--create", "--clean", "--file=" + dump, "dump_placed");
        zoned.psql("postgres", "-f", dump);
        assertThat(zoned.psql("dump_placed", describe)).isEqualTo(before);
    }

    @Test
    void smallExtensionsAndDeclaredMethodsMoveInBothDirections(@TempDir Path folder)
            throws IOException, InterruptedException {
        String file = folder.resolve("dump.sql").toString();
        String query =
                """
                SELECT indexdef FROM pg_indexes WHERE tablename = 'shift' ORDER BY indexname;
                SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'x';
                UPDATE shift SET id = 2 RETURNING changed = now(); TABLE shift_pivot
                """;
        postgres.run("createdb", "dump_small");
        postgres.psql("dump_small", "-f", "src/test/resources/dump/small-extensions.sql");
        postgres.run("pg_dump", "-f", file, "dump_small");
        quorate.run("createdb", "dump_small");
        quorate.psql("dump_small", "-f", file);
        otherNode.run("pg_dump", "-f", file, "dump_small");
        postgres.run("createdb", "dump_small_copy");
        postgres.psql("dump_small_copy", "-f", file);

        String expected = postgres.psql("dump_small", "-tc", query);
        assertThat(expected).contains("USING bloom", "-|-", "Meier|2");
        assertThat(quorate.psql("dump_small", "-tc", query)).isEqualTo(expected);
        assertThat(postgres.psql("dump_small_copy", "-tc", query)).isEqualTo(expected);
        quorate.run("dropdb", "dump_small");
    }

    @TestFactory
    Stream<DynamicTest> aRestoredDumpIsEqual(@TempDir Path folder) {
        List<List<Server>> directions =
                List.of(
                        List.of(postgres, otherNode),
                        List.of(quorate, postgres),
                        List.of(quorate, otherNode));
        List<DynamicTest> tests = new ArrayList<>();
        for (List<Server> direction : directions) {
            for (Format format : Format.values()) {
                if (Tier.isLong() || format.ordinal() == directions.indexOf(direction)) {
                    Server from = direction.getFirst();
                    Server to = direction.getLast();
                    String name =
                            from.name()
                                    + "_to_"
                                    + to.name()
                                    + "_"
                                    + format.name().toLowerCase(Locale.ROOT);
                    tests.add(
                            DynamicTest.dynamicTest(
                                    name,
                                    () ->
                                            move(
                                                    from,
                                                    to,
                                                    format,
                                                    name,
                                                    folder.resolve(name).toString())));
                }
            }
        }
        return tests.stream();
    }

    private void move(Server from, Server to, Format format, String database, String file)
            throws IOException, InterruptedException {
        to.run("createdb", database);
        String said =
                switch (format) {
                    case PLAIN -> {
                        String warnings = from.run("pg_dump", "--file=" + file, SOURCE);
                        to.psql(database, "-f", file);
                        yield warnings;
                    }
                    case CUSTOM ->
                            from.run("pg_dump", "-Fc", "--file=" + file, SOURCE)
                                    + to.run(
                                            "pg_restore",
                                            "--single-transaction",
                                            "--dbname=" + database,
                                            file);
                    case PARALLEL ->
                            from.run("pg_dump", "-Fd", "--jobs=3", "--file=" + file, SOURCE)
                                    + to.run(
                                            "pg_restore", "--jobs=3", "--dbname=" + database, file);
                };
        assertThat(said).doesNotContain("warning", "WARNING");
        expectOriginal(to, database);
    }

    /// The copy also takes a row through its defaults, sequences, constraints and indexes; then it is dropped.
    private void expectOriginal(Server copy, String database)
            throws IOException, InterruptedException {
        assertThat(copy.describe(database)).isEqualTo(original);
        assertThat(
                        copy.psql(
                                database,
                                "-t",
                                "-c",
                                "INSERT INTO customer (email) VALUES ('new') RETURNING id, feeling",
                                "-c",
                                "INSERT INTO event (day, customer, weight) VALUES ('2024-03-01', 130, 99) RETURNING id, heavy"))
                .isEqualTo("130|ok\n91|t\n");
        if (!copy.equals(postgres)) {
            copy.psql(database, "-c", "ADMIN CHECK TABLE customer, event, totals");
        }
        copy.run("dropdb", database);
    }
}
