package io.quorate.tests.clients;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.status.ClusterStatus;
import io.quorate.testing.Scaled;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens data directories and backups that earlier releases wrote. `upgrade/record.sh` records the fixtures.
class UpgradeTest {
    private static final Path FIRST = Path.of("src/test/resources/upgrade/0ce4d19f");
    private static final Path SECOND = Path.of("src/test/resources/upgrade/f66b74d9");
    private static final Path THIRD = Path.of("src/test/resources/upgrade/0.3.0");
    private static final Path FOURTH = Path.of("src/test/resources/upgrade/0.4.0");
    private static final Path FIFTH = Path.of("src/test/resources/upgrade/0.5.0");
    private static final Path SIXTH = Path.of("src/test/resources/upgrade/0.6.0");
    private static final Path SEVENTH = Path.of("src/test/resources/upgrade/0.7.0");
    private static final Path FLOATS = Path.of("src/test/resources/upgrade/0.4.0-floats");
    private static final String INCLUDE = "\\ir ";
    private static final String CONNECT = "\\connect ";

    /// The id that `quorate start` gives its cluster.
    private static final long CLUSTER_ID = 0xacdad6d1L;

    @Test
    void releasedDataIsReadWrittenAlteredAndReopened(@TempDir Path data) throws Exception {
        unpack(FIRST.resolve("data.zip"), data);
        List<String> beforeRestart;
        try (LocalCluster cluster = start(data);
                Connection first = connect(cluster, 0);
                Connection second = connect(cluster, 1)) {
            readsAsRecorded(FIRST, cluster, 0);
            readsAsRecorded(FIRST, cluster, 0);
            enforcesConstraints(second);
            writes(second);
            oldIndexStaysAscending(first);
            alters(first);
            definitionsAreBound(second);
            repairsIndexWithDuplicates(first);
            repairsBrokenDefinitions(first);
            createsNewKindsOfIndexes(first);
            usesNewKindsOfIndexes(second);
            beforeRestart = reads(FIRST, cluster, 0);
        }
        try (LocalCluster cluster = start(data);
                Connection third = connect(cluster, 2)) {
            assertThat(reads(FIRST, cluster, 2)).containsExactlyElementsOf(beforeRestart);
            enforcesConstraints(third);
            usesNewKindsOfIndexes(third);
            checksDatabases(cluster);
        }
    }

    @Test
    void releasedDataTakesOnlineChangesLocksAndPrivileges(@TempDir Path data) throws Exception {
        unpack(FIRST.resolve("data.zip"), data);
        try (LocalCluster cluster = start(data);
                Connection first = connect(cluster, 0);
                Connection second = connect(cluster, 1)) {
            execute(
                    first,
                    "ALTER TABLE customer SPLIT AT (2), (1000)",
                    "CREATE INDEX CONCURRENTLY by_level ON customer (level)",
                    "REINDEX INDEX CONCURRENTLY customer_order",
                    "ALTER TABLE shop.orders ADD CONSTRAINT counted CHECK (quantity >= 0) NOT VALID",
                    "ALTER TABLE shop.orders VALIDATE CONSTRAINT counted",
                    "ALTER TABLE note ADD id serial PRIMARY KEY");

            for (Connection each : List.of(first, second)) {
                execute(
                        each,
                        "BEGIN ISOLATION LEVEL SERIALIZABLE",
                        "SELECT sum(level) FROM customer",
                        "SELECT FROM customer WHERE id = 1 FOR KEY SHARE");
            }
            execute(first, "UPDATE customer SET level = 4 WHERE id = 1");
            execute(second, "UPDATE customer SET level = 5 WHERE id = 2");
            execute(first, "COMMIT");
            fails(second, "40001", "COMMIT");

            execute(first, "CREATE ROLE visitor", "GRANT SELECT (name) ON customer TO visitor");
            execute(second, "SET ROLE visitor");
            assertThat(query(second, "SELECT count(name) FROM customer")).containsExactly("3");
            fails(second, "42501", "SELECT email FROM customer");
            execute(first, "ADMIN CHECK TABLE customer", "ADMIN CHECK TABLE note");
        }
    }

    @Test
    void releasedDataIsBackedUpAndRestored(
            @TempDir Path data, @TempDir Path restored, @TempDir Path backups) throws Exception {
        unpack(FIRST.resolve("data.zip"), data);
        try (LocalCluster cluster = start(data)) {
            command("backup", backups, cluster);
        }
        try (LocalCluster cluster = start(restored)) {
            command("restore", backups, cluster);
            try (Connection connection = connect(cluster, 1)) {
                readsAsRecorded(FIRST, cluster, 1);
                enforcesConstraints(connection);
                writes(connection);
                repairsIndexWithDuplicates(connection);
            }
            checksDatabases(cluster);
        }
    }

    @Test
    void dataOfF66b74d9IsReadWrittenAndAltered(@TempDir Path data) throws Exception {
        unpack(SECOND.resolve("data.zip"), data);
        try (LocalCluster cluster = start(data);
                Connection connection = connect(cluster, 0)) {
            readsAsRecorded(SECOND, cluster, 1);
            servesObjectsOfSecondFixture(cluster);
            assertThat(query(connection, "SHOW REGIONS FROM TABLE shop.orders"))
                    .anyMatch(region -> region.contains("|orders/10|orders/30|"));
            alters(connection);
            createsNewKindsOfIndexes(connection);
            usesNewKindsOfIndexes(connection);
            checksDatabases(cluster);
        }
    }

    @Test
    void backupOfF66b74d9IsRestored(@TempDir Path data, @TempDir Path backups) throws Exception {
        unpack(SECOND.resolve("backup.zip"), backups);
        try (LocalCluster cluster = start(data)) {
            command("restore", backups, cluster);
            readsAsRecorded(SECOND, cluster, 0);
            readsAsRecorded(SECOND, cluster, 1);
            servesObjectsOfSecondFixture(cluster);
            checksDatabases(cluster);
        }
    }

    @Test
    void textOfFloatsInOldDataIsReindexedOrNamed(@TempDir Path data) throws Exception {
        unpack(FLOATS.resolve("data.zip"), data);
        try (LocalCluster cluster = start(data)) {
            mendsTextOfFloats(cluster);
        }
    }

    @Test
    void textOfFloatsInAnOldBackupIsReindexedOrNamed(@TempDir Path data, @TempDir Path backups)
            throws Exception {
        unpack(FLOATS.resolve("backup.zip"), backups);
        try (LocalCluster cluster = start(data)) {
            command("restore", backups, cluster);
            mendsTextOfFloats(cluster);
        }
    }

    private static void mendsTextOfFloats(LocalCluster cluster) throws IOException, SQLException {
        String search =
                "SELECT count(*) FROM indexed WHERE v::text = ANY (ARRAY(SELECT v::text FROM hashed))";
        try (Connection connection = connect(cluster, 1)) {
            execute(connection, "SET enable_seqscan = off");
            assertThat(query(connection, search)).containsExactly("200");

            List<String> problems = awaitProblems(connection, 2);
            readsAsRecorded(FLOATS, cluster, 2);
            assertThat(query(connection, "EXPLAIN " + search))
                    .anyMatch(line -> line.contains("indexed_v_idx"));
            assertThat(query(connection, search)).containsExactly("200");
            assertThat(
                            query(
                                    connection,
                                    "INSERT INTO indexed TABLE indexed ON CONFLICT DO NOTHING RETURNING v"))
                    .isEmpty();

            assertThat(problems.get(0)).contains("stored column h of table public.hashed");
            assertThat(problems.get(1)).contains("violate its check checked_check");
            assertThat(query(connection, problems.get(1).split("`", -1)[1])).hasSize(40);
            execute(
                    connection,
                    problems.get(0).split("`", -1)[1],
                    "UPDATE checked SET s = v::text",
                    "REINDEX TABLE hashed",
                    "ALTER TABLE checked ADD note text");
            awaitProblems(connection, 0);
            checksDatabases(cluster);
        }
    }

    private static List<String> awaitProblems(Connection connection, int count)
            throws SQLException {
        for (int looks = 0; ; looks++) {
            List<String> problems =
                    ClusterStatus.read(connection).problems().stream()
                            .filter(problem -> problem.startsWith("in database"))
                            .toList();
            if (problems.size() == count) {
                return problems;
            }
            assertThat(looks).as("looks at %s", problems).isLessThan(600);
            execute(connection, "SELECT pg_sleep(0.2)");
        }
    }

    /// The fixtures from 0.3.0 on, each with the objects of its predecessor.
    static List<Path> laterFixtures() {
        return List.of(THIRD, FOURTH, FIFTH, SIXTH, SEVENTH);
    }

    @Scaled
    @ParameterizedTest
    @MethodSource("laterFixtures")
    void dataIsReadWrittenAndAltered(Path fixture, @TempDir Path data) throws Exception {
        unpack(fixture.resolve("data.zip"), data);
        try (LocalCluster cluster = start(data);
                Connection connection = connect(cluster, 0)) {
            readsAsRecorded(fixture, cluster, 1);
            servesLaterFixture(fixture, cluster);
            String token = query(connection, "SELECT xmin FROM customer WHERE id = 1").getFirst();
            String update =
                    "UPDATE customer SET level = level WHERE id = 1 AND xmin = '%s' RETURNING id"
                            .formatted(token);
            assertThat(query(connection, update)).containsExactly("1");
            assertThat(query(connection, update)).isEmpty();
            viewsHaveRowTypes(connection);
            alters(connection);
            checksDatabases(cluster);
        }
    }

    @Scaled
    @ParameterizedTest
    @MethodSource("laterFixtures")
    void encryptedBackupIsRestored(Path fixture, @TempDir Path data, @TempDir Path backups)
            throws Exception {
        unpack(fixture.resolve("backup.zip"), backups);
        // Git keeps no private modes, and a temporary file has one.
        Path key = Files.createTempFile(data, "backup", ".key");
        Files.write(key, Files.readAllBytes(fixture.resolve("backup.key")));
        try (LocalCluster cluster = start(data)) {
            command(
                    "restore",
                    backups,
                    cluster,
                    "--backup-key-file=" + key,
                    "--lift-placement-rules");
            // No node of this cluster is in the zone of the partition `parcel_near`.
            assertThat(reads(fixture, cluster, 1))
                    .containsExactlyElementsOf(
                            Files.readAllLines(fixture.resolve("reads.out"), UTF_8).stream()
                                    .map(line -> line.replace("{replica_zones=eu/de}", "null"))
                                    .toList());
            servesLaterFixture(fixture, cluster);
            checksDatabases(cluster);
        }
    }

    /// `slots.sql` omits the 32-bit transaction id of Begin messages, which is not stored.
    @Scaled
    @ParameterizedTest
    @MethodSource("laterFixtures")
    void slotDeliversItsUnconsumedChanges(Path fixture, @TempDir Path data) throws Exception {
        unpack(fixture.resolve("data.zip"), data);
        Instant recorded = Instant.parse(Files.readString(fixture.resolve("recorded-at")).strip());
        try (BackdatedCluster cluster =
                        new BackdatedCluster(data, CLUSTER_ID, recorded.plusSeconds(60));
                Connection connection = connect(cluster.port(), "routines?user=quorate")) {
            assertThat(reads(fixture.resolve("slots.sql"), cluster.port()))
                    .containsExactlyElementsOf(Files.readAllLines(fixture.resolve("slots.out")));
            execute(connection, "TRUNCATE stock");
            String consume =
                    """
                    SELECT string_agg(nullif(chr(get_byte(data, 0)), 'R'), '')
                    FROM pg_logical_slot_get_binary_changes(
                        'warehouse', NULL, NULL, 'proto_version', '1', 'publication_names', 'stocks')
                    """;
            assertThat(query(connection, consume)).containsExactly("BIIC" + "BUC" + "BDC" + "BTC");
            assertThat(query(connection, consume)).containsExactly("null");
        }
    }

    private static void servesLaterFixture(Path fixture, LocalCluster cluster)
            throws IOException, SQLException {
        servesObjectsOfSecondFixture(cluster);
        try (Connection sales = connect(cluster, 1, "sales?user=quorate");
                Connection routines = connect(cluster, 2, "routines?user=quorate")) {
            execute(sales, "UPDATE note SET body = 'edited' WHERE id = 2");
            assertThat(query(sales, "SELECT split_part(what, ' ', 1) FROM fired"))
                    .containsExactlyInAnyOrder("edited", "counted", "checked", "always");
            fails(sales, "23P01", "INSERT INTO reservation VALUES (1, '2030-01-02', NULL, 'c')");
            fails(sales, "23505", "INSERT INTO note (id, body) VALUES (3, 'second null tag')");
            fails(sales, "23503", "DELETE FROM shard WHERE id = 7");
            execute(sales, "SET ROLE dump_reader");
            assertThat(query(sales, "SELECT body FROM note")).containsExactly("mine");
            runsStandardBodies(routines);
        }
        if (!fixture.equals(THIRD)) {
            changesObjectsOfFourthFixture(cluster);
        }
        if (List.of(FIFTH, SIXTH, SEVENTH).contains(fixture)) {
            changesObjectsOfFifthFixture(cluster);
        }
        if (List.of(SIXTH, SEVENTH).contains(fixture)) {
            changesObjectsOfSixthFixture(cluster);
        }
        if (fixture.equals(SEVENTH)) {
            changesObjectsOfSeventhFixture(cluster);
        }
    }

    private static void changesObjectsOfSeventhFixture(LocalCluster cluster) throws SQLException {
        try (Connection library = connect(cluster, 0, "library?user=quorate")) {
            execute(
                    library,
                    "UPDATE article SET draft = NULL, id = 40 WHERE id = 4",
                    "UPDATE article SET views = 9, body = body || '?' WHERE id = 30",
                    "DELETE FROM article WHERE id = 20");
            assertThat(
                            query(
                                    library,
                                    "SELECT id, length(body), right(body, 1) = '?' FROM article WHERE id > 1 ORDER BY id"))
                    .containsExactly("30|288001|t", "40|384000|f");
            fails(library, "23505", "INSERT INTO press.edition VALUES ('2021-01-01')");
        }
    }

    private static void changesObjectsOfSixthFixture(LocalCluster cluster) throws SQLException {
        try (Connection latest = connect(cluster, 0, "latest?user=quorate")) {
            fails(latest, "23505", "INSERT INTO term VALUES (4, 'CAFE')");
            fails(latest, "23502", "INSERT INTO seat VALUES (4)");
            fails(latest, "23505", "INSERT INTO seat VALUES (1, 'Cy')");
            execute(
                    latest,
                    "INSERT INTO seat VALUES (4, 'Di')",
                    "UPDATE seat SET no = 3 - no WHERE no < 3",
                    "UPDATE echo SET word = 'b'");

            // The new function rebuilds an index that an earlier release has written.
            execute(
                    latest,
                    "CREATE OR REPLACE FUNCTION plain(word text) RETURNS text IMMUTABLE RETURN word",
                    "DELETE FROM term",
                    "INSERT INTO term VALUES (5, 'cafe')");
            assertThat(query(latest, "SELECT cron.schedule('yearly', '0 0 1 1 *', 'SELECT') > 1"))
                    .containsExactly("t");
        }
    }

    private static void changesObjectsOfFifthFixture(LocalCluster cluster) throws SQLException {
        try (Connection writer = connect(cluster, 0, "modern?user=quorate");
                Connection reader = connect(cluster, 1, "modern?user=quorate")) {
            fails(writer, "23505", "INSERT INTO city VALUES ('New York', 1)");
            fails(writer, "23502", "INSERT INTO city VALUES ('Nowhere')");
            fails(writer, "42P16", "ALTER TABLE bird DROP CONSTRAINT has_legs");
            fails(writer, "2BP01", "DROP FUNCTION lo_oid");
            assertThat(query(writer, "SELECT reset_others(1)")).containsExactly("21");

            execute(
                    writer,
                    "UPDATE city SET people = 320 WHERE name = 'Newark'",
                    "UPDATE document SET scan = NULL",
                    "INSERT INTO passage VALUES (601, '[21,21,21]')",
                    "VACUUM passage");
            assertThat(query(reader, "SELECT people FROM city WHERE name = 'Newark'"))
                    .containsExactly("320");
            fails(reader, "42704", "SELECT lo_get(7003)");
            String nearest = "SELECT id FROM passage ORDER BY embedding <-> '[22,22,22]' LIMIT 2";
            execute(reader, "SET enable_seqscan = off");
            assertThat(query(reader, "EXPLAIN " + nearest))
                    .anyMatch(line -> line.contains("passage_near"));
            assertThat(query(reader, nearest)).containsExactly("601", "500");
        }
    }

    private static void changesObjectsOfFourthFixture(LocalCluster cluster) throws SQLException {
        try (Connection sales = connect(cluster, 1, "sales?user=quorate");
                Connection english = connect(cluster, 2, "english?user=quorate")) {
            fails(sales, "23514", "INSERT INTO swatches VALUES (500, 'dark'::varchar)");
            fails(sales, "23505", "INSERT INTO venue VALUES ('eu.fr')");
            execute(sales, "SELECT lo_put(7002, 5006, 'ly')");
            assertThat(query(sales, "SELECT encode(lo_get(7002, 5000, 99), 'escape')"))
                    .containsExactly("sparsely");

            fails(english, "23505", "INSERT INTO login VALUES ('BOB')");
            fails(english, "23505", "INSERT INTO word VALUES ('Éclair')");
            fails(english, "23505", "INSERT INTO reading VALUES (7)");
            fails(english, "23503", "INSERT INTO invoice VALUES (9, 1)");
            assertThat(query(english, "INSERT INTO visit VALUES (9) RETURNING tenant"))
                    .as("its foreign key is disabled")
                    .containsExactly("9");
            execute(english, "DELETE FROM visit");
            assertThat(query(english, "UPDATE wide SET body = body || '!' RETURNING length(body)"))
                    .containsExactlyInAnyOrder("11", "21", "601", "4001", "20001");
        }
    }

    /// Also those that an index, a default, a check and a view call.
    private static void runsStandardBodies(Connection connection) throws SQLException {
        execute(connection, "CALL lib.put_part(5, 'Cam')", "CALL lib.put_part(2, 'Washer')");
        assertThat(query(connection, "SELECT no > 4, doubled FROM part WHERE id = 5"))
                .containsExactly("t|10");
        assertThat(query(connection, "SELECT lib.remove_part(3)")).containsExactly("4");
        assertThat(query(connection, "SELECT * FROM sized ORDER BY id"))
                .containsExactly("2|washer|small|4", "4|axle|large|4", "5|cam|large|4");
        fails(connection, "23505", "CALL lib.put_part(6, 'BOLT')");
        fails(connection, "23514", "CALL lib.put_part(50, 'Shaft')");
        fails(connection, "2BP01", "DROP FUNCTION lib.folded");
        fails(connection, "2BP01", "ALTER TABLE stock DROP amount");
    }

    private static void servesObjectsOfSecondFixture(LocalCluster cluster)
            throws IOException, SQLException {
        keepsLogins(cluster);
        try (Connection connection = connect(cluster, 2);
                Connection sales = connect(cluster, 0, "sales?user=quorate")) {
            enforcesConstraints(connection);
            writes(connection);
            execute(
                    sales,
                    "INSERT INTO customer (email) VALUES ('new@example.com')",
                    "INSERT INTO event (day, weight) VALUES ('2024-03-03', 999)",
                    "REFRESH MATERIALIZED VIEW not_yet");
            assertThat(query(sales, "SELECT count(*) FROM not_yet")).containsExactly("31");
            fails(sales, "23505", "INSERT INTO event (day, weight) VALUES ('2024-04-04', 999)");
            fails(sales, "23505", "INSERT INTO loaded VALUES (3, 'two')");
        }
    }

    private static void keepsLogins(LocalCluster cluster) throws SQLException {
        try (Connection clerk = connect(cluster, 0, "quorate?user=clerk&password=clerk-password")) {
            assertThat(query(clerk, "SHOW work_mem")).containsExactly("7MB");
            assertThat(query(clerk, "SELECT count(*) FROM guarded")).containsExactly("2");
            fails(clerk, "42501", "SELECT * FROM invoked");
        }
        connect(cluster, 1, "sales?user=dump_reader&password=reader-password").close();
        Map<String, String> refused =
                Map.of(
                        "quorate?user=clerk&password=wrong", "28P01",
                        "quorate?user=retired&password=retired-password", "28P01",
                        "sales?user=clerk&password=clerk-password", "42501");
        refused.forEach((login, sqlState) ->
                assertThatExceptionOfType(SQLException.class)
                        .as(login)
                        .isThrownBy(() -> connect(cluster, 2, login))
                        .extracting(SQLException::getSQLState)
                        .isEqualTo(sqlState));
    }

    private static void viewsHaveRowTypes(Connection connection) throws SQLException {
        List<String> views =
                query(
                        connection,
                        "SELECT reltype::regtype FROM pg_class WHERE relkind = 'v' AND oid >= 16384");
        assertThat(views).isNotEmpty();
        for (String view : views) {
            assertThat(
                            query(
                                    connection,
                                    "SELECT (whole::text::%s).* FROM %s whole"
                                            .formatted(view, view)))
                    .containsExactlyInAnyOrderElementsOf(query(connection, "TABLE " + view));
        }
    }

    /// Runs ADMIN CHECK TABLE on each table of each database.
    private static void checksDatabases(LocalCluster cluster) throws SQLException {
        List<String> databases;
        try (Connection connection = connect(cluster, 0)) {
            databases = query(connection, "SELECT datname FROM pg_database WHERE datallowconn");
        }
        assertThat(databases).contains("quorate");
        String tables =
                "SELECT oid::regclass FROM pg_class WHERE relkind IN ('r', 'p', 'm') AND oid >= 16384";
        for (String database : databases) {
            try (Connection connection = connect(cluster, 2, database + "?user=quorate")) {
                if (database.equals("library")) {
                    // A generated column there depends on the zone of the application that wrote
                    // it.
                    execute(connection, "SET TimeZone = 'Asia/Tokyo'");
                }
                for (String table : query(connection, tables)) {
                    execute(connection, "ADMIN CHECK TABLE " + table);
                }
            }
        }
    }

    private static void command(
            String name, Path backups, LocalCluster cluster, String... options) {
        StringWriter output = new StringWriter();
        String url = "postgresql://127.0.0.1:" + cluster.nodes().getFirst().port();
        List<String> arguments = new ArrayList<>(List.of(name, backups.toString(), "--url", url));
        arguments.addAll(List.of(options));
        int status = QuorateCommand.run(new PrintWriter(output), arguments.toArray(String[]::new));
        assertThat(status).as("%s", output).isZero();
    }

    private static void enforcesConstraints(Connection connection) {
        fails(connection, "23505", "INSERT INTO customer (name) VALUES ('ANN')");
        fails(
                connection,
                "23505",
                "INSERT INTO customer (name, email) VALUES ('X', 'a@example.com')");
        fails(connection, "23505", "INSERT INTO shop.orders (invoice) VALUES (1010)");
        fails(connection, "23514", "INSERT INTO customer (name) VALUES ('')");
        fails(connection, "23514", "INSERT INTO every_type (id, po) VALUES (9, 0)");
        fails(connection, "23514", "INSERT INTO event VALUES ('2030-01-01')");
        fails(connection, "23503", "INSERT INTO shop.orders (customer, invoice) VALUES (-1, 1)");
        fails(connection, "428C9", "INSERT INTO shop.orders (id) VALUES (99)");
        fails(connection, "44000", "INSERT INTO happy (name, mood) VALUES ('X', 'sad')");
        fails(connection, "55000", "SELECT * FROM unfilled");
    }

    private static void writes(Connection connection) throws SQLException {
        assertThat(
                        query(
                                connection,
                                "INSERT INTO customer (name) VALUES ('Di') RETURNING id > 3, mood, since, due, shout, level"))
                .containsExactly("t|calm|2024-01-01 00:00:00+00|2024-01-02|DI|3");

        assertThat(
                        query(
                                connection,
                                "INSERT INTO shop.orders (customer) VALUES (1) RETURNING id > 40, invoice > 1390, quantity"))
                .containsExactly("t|t|1");
        execute(
                connection,
                "UPDATE every_type SET id = id + 10",
                "DELETE FROM customer WHERE name = 'Bob'",
                "INSERT INTO event VALUES ('2024-07-07', 'CLICK', 4)",
                "INSERT INTO note VALUES ('new')",
                "REFRESH MATERIALIZED VIEW moods");
        assertThat(query(connection, "SELECT count(*) FROM shop.orders")).containsExactly("20");
        assertThat(query(connection, "SELECT n FROM event_click ORDER BY n"))
                .containsExactly("2", "4");
        assertThat(query(connection, "SELECT count(*) FROM note")).containsExactly("2");
        assertThat(query(connection, "SELECT * FROM moods ORDER BY 1"))
                .containsExactly("calm|2", "happy|1");
    }

    /// The release accepted DESC and NULLS FIRST, and stored the entries ascending.
    private static void oldIndexStaysAscending(Connection connection) throws SQLException {
        assertThat(
                        query(
                                connection,
                                "SELECT indoption FROM pg_index WHERE indexrelid = 'customer_order'::regclass"))
                .containsExactly("0 0");
        for (String order :
                List.of("%s, email", "%s DESC, email DESC", "%s DESC, email NULLS FIRST")) {
            String sql =
                    "SELECT level, email FROM customer WHERE %1$s BETWEEN 0 AND 9 ORDER BY "
                            + order
                            + " LIMIT 2";
            assertThat(query(connection, sql.formatted("level")))
                    .hasSize(2)
                    .isEqualTo(query(connection, sql.formatted("level + 0")));
        }
        execute(connection, "ADMIN CHECK TABLE customer");
    }

    private static void alters(Connection connection) throws SQLException {
        execute(
                connection,
                "ALTER TABLE customer ADD score int DEFAULT 7",
                "ALTER TABLE every_type ALTER i2 TYPE bigint",
                "CREATE INDEX ON shop.orders (price)",
                "ALTER TABLE shop.orders SPLIT AT (20)",
                "DROP INDEX customer_order");
        assertThat(query(connection, "SELECT sum(score) FROM customer")).containsExactly("21");
        assertThat(query(connection, "SELECT id FROM shop.orders WHERE price = 0"))
                .containsExactly("20");
    }

    private static void createsNewKindsOfIndexes(Connection connection) throws SQLException {
        execute(
                connection,
                "CREATE EXTENSION pg_trgm",
                "CREATE INDEX by_document ON every_type USING gin (jb)",
                "CREATE INDEX CONCURRENTLY by_trigram ON customer USING gin (name gin_trgm_ops)",
                "CREATE INDEX by_german ON customer (name COLLATE \"de-x-icu\")",
                "ALTER TABLE every_type ADD EXCLUDE USING gist (r4 WITH &&)");
    }

    /// Each finds a row that the release wrote.
    private static void usesNewKindsOfIndexes(Connection connection) throws SQLException {
        execute(connection, "BEGIN", "SET LOCAL enable_seqscan = off");
        for (List<String> search :
                List.of(
                        List.of(
                                "by_document",
                                "SELECT te FROM every_type WHERE jb @> '{\"a\": [1]}'",
                                "grüße"),
                        List.of(
                                "by_trigram",
                                "SELECT name FROM customer WHERE name ILIKE '%ANN%'",
                                "Ann"),
                        List.of(
                                "by_german",
                                "SELECT name FROM customer WHERE name COLLATE \"de-x-icu\" < 'b'",
                                "Ann"))) {
            assertThat(query(connection, "EXPLAIN " + search.get(1)))
                    .anyMatch(line -> line.contains(search.get(0)));
            assertThat(query(connection, search.get(1))).containsExactly(search.get(2));
        }
        execute(connection, "INSERT INTO every_type (id, r4) VALUES (98, '[5,6)')");
        fails(connection, "23P01", "INSERT INTO every_type (id, r4) VALUES (99, '[4,5)')");
        execute(connection, "ROLLBACK");
    }

    private static void definitionsAreBound(Connection connection) throws SQLException {
        assertThat(
                        query(
                                connection,
                                "SELECT id FROM booking WHERE at = '2024-01-01 02:00' AND at >= '2024-01-01'"))
                .as("the row that the old index lacked")
                .containsExactly("2");
        execute(
                connection,
                "INSERT INTO diary VALUES ('sad', 'rain')",
                "BEGIN",
                "SET LOCAL TimeZone = 'Asia/Tokyo'",
                "SET LOCAL DateStyle = 'ISO, DMY'",
                "ALTER TYPE mood RENAME VALUE 'calm' TO 'quiet'",
                "ALTER TYPE mood RENAME VALUE 'happy' TO 'glad'",
                "ALTER TABLE customer RENAME name TO title",
                "ALTER TABLE customer RENAME TO client",
                "ALTER SCHEMA shop RENAME TO store",
                "REFRESH MATERIALIZED VIEW moods");
        assertThat(
                        query(
                                connection,
                                "INSERT INTO client (title) VALUES ('Ed') RETURNING mood, since, due"))
                .containsExactly("quiet|2024-01-01 09:00:00+09|2024-01-02");
        assertThat(query(connection, "SELECT who, mood FROM best, happy"))
                .containsExactly("Ann|glad");
        fails(connection, "2BP01", "DROP SEQUENCE store.invoice_no");
        execute(connection, "ROLLBACK");
    }

    private static void repairsIndexWithDuplicates(Connection connection) throws SQLException {
        assertThat(
                        query(
                                connection,
                                "SELECT id FROM slot WHERE at = '2024-01-01 02:00' AND at >= '2024-01-01' ORDER BY 1"))
                .containsExactly("1", "2");
        assertThat(query(connection, "INSERT INTO slot VALUES (3) RETURNING made = now()"))
                .as("DEFAULT 'now' stays relative")
                .containsExactly("t");
        execute(connection, "DELETE FROM slot WHERE id = 2", "ADMIN UPGRADE CATALOG");
        fails(connection, "23505", "INSERT INTO slot VALUES (2, '2024-01-01 02:00')");
    }

    /// The view and the default name an enum label that was renamed before the upgrade.
    private static void repairsBrokenDefinitions(Connection connection) throws SQLException {
        fails(connection, "22P02", "SELECT * FROM lit");
        fails(connection, "22P02", "INSERT INTO lamp VALUES (2)");
        assertThat(
                        query(connection, "SELECT definition FROM pg_views WHERE viewname = 'lit'")
                                .getFirst())
                .contains("state = 'on'");
        assertThat(
                        query(
                                connection,
                                "SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'lamp'::regclass"))
                .containsExactly("'on'");
        execute(
                connection,
                "ALTER TABLE lamp ADD watts int",
                "ALTER TYPE light RENAME VALUE 'bright' TO 'on'",
                "ADMIN UPGRADE CATALOG",
                "ALTER TYPE light RENAME VALUE 'on' TO 'shining'",
                "INSERT INTO lamp VALUES (2)");
        assertThat(query(connection, "SELECT * FROM lit ORDER BY 1")).containsExactly("1", "2");
    }

    private static void readsAsRecorded(Path fixture, LocalCluster cluster, int node)
            throws IOException, SQLException {
        assertThat(reads(fixture, cluster, node))
                .containsExactlyElementsOf(Files.readAllLines(fixture.resolve("reads.out"), UTF_8));
    }

    private static List<String> reads(Path fixture, LocalCluster cluster, int node)
            throws IOException, SQLException {
        return reads(fixture.resolve("reads.sql"), cluster.nodes().get(node).port());
    }

    /// Each query of the script, followed by its rows. An included script has its own connection.
    private static List<String> reads(Path script, int port) throws IOException, SQLException {
        List<String> lines = new ArrayList<>();
        Connection connection = connect(port, "quorate?user=quorate");
        try {
            for (String sql : Files.readAllLines(script, UTF_8)) {
                if (sql.startsWith(INCLUDE)) {
                    lines.addAll(
                            reads(script.resolveSibling(sql.substring(INCLUDE.length())), port));
                } else if (sql.startsWith(CONNECT)) {
                    connection.close();
                    connection = connect(port, sql.substring(CONNECT.length()) + "?user=quorate");
                } else {
                    lines.add(sql);
                    query(connection, sql)
                            .forEach(row -> lines.addAll(List.of(row.split("\n", -1))));
                }
            }
        } finally {
            connection.close();
        }
        return lines;
    }

    private static void fails(Connection connection, String sqlState, String sql) {
        assertThatExceptionOfType(SQLException.class)
                .as(sql)
                .isThrownBy(() -> execute(connection, sql))
                .satisfies(error ->
                        assertThat(error.getSQLState()).as("%s", error).isEqualTo(sqlState));
    }

    private static LocalCluster start(Path data) {
        LocalCluster cluster =
                LocalCluster.start(
                        3,
                        data,
                        CLUSTER_ID,
                        NodeFaults.NONE,
                        (node, reason, cause) -> {
                            throw new AssertionError(node + " halts: " + reason, cause);
                        });
        cluster.listen("127.0.0.1", 0, true);
        return cluster;
    }

    private static Connection connect(LocalCluster cluster, int node) throws SQLException {
        return connect(cluster, node, "quorate?user=quorate");
    }

    /// @param login the database and the parameters of the URL
    private static Connection connect(LocalCluster cluster, int node, String login)
            throws SQLException {
        return connect(cluster.nodes().get(node).port(), login);
    }

    private static Connection connect(int port, String login) throws SQLException {
        Connection connection = openUpgraded("jdbc:postgresql://127.0.0.1:" + port + "/" + login);
        execute(connection, "SET TimeZone = 'UTC'");
        return connection;
    }

    /// On a busy machine, the upgrade outlasts the wait of one login.
    private static Connection openUpgraded(String url) throws SQLException {
        while (true) {
            try {
                return DriverManager.getConnection(url);
            } catch (SQLException refused) {
                if (!String.valueOf(refused.getMessage()).contains("is being upgraded")) {
                    throw refused;
                }
            }
        }
    }

    private static void unpack(Path zip, Path data) throws IOException {
        try (ZipInputStream archive = new ZipInputStream(Files.newInputStream(zip))) {
            for (ZipEntry entry = archive.getNextEntry();
                    entry != null;
                    entry = archive.getNextEntry()) {
                Path target = data.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(archive, target);
                }
            }
        }
    }
}
