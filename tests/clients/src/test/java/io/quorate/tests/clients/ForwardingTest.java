package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.io.StringReader;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// A client of a node that does not lead its tables gets the same answers whether or not its statements are forwarded.
@ExtendWith(ClusterExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ForwardingTest {
    /// A gateway learns the leaders in the background, and a busy machine makes it take statements back.
    private static final int TRIES_MAX = 5_000;

    /// Each is a type and a value of it.
    private static final List<String[]> VALUES =
            """
            bool | t
            int2 | -32768
            int4 | 2147483647
            int8 | -9223372036854775808
            float4 | NaN
            float8 | -0
            numeric | 1.500e-20
            numeric(6,2) | 12.345
            numeric | -Infinity
            money | 12.34
            text | grüße 𝄞
            varchar(5) | ab
            char(4) | ab
            "char" | x
            name | some name
            bytea | \\x00ff
            bit(3) | 101
            varbit | 1010101011
            date | 0044-03-15 BC
            time(2) | 23:59:59.999
            timetz | 10:00+05:30
            timestamp | infinity
            timestamptz | 2020-03-29 02:30:00.123456
            interval | -1 year 2 days -03:00:00.5
            uuid | a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11
            json | {"b": 1,  "a": [null], "b": 2}
            jsonb | {"b": 1.10, "a": [null]}
            jsonpath | strict $.a[*] ? (@ > 1)
            hstore | a=>1, "b c"=>NULL
            hstore[] | {a=>1,NULL}
            inet | 2001:db8::1/64
            cidr | 10.0.0.0/8
            macaddr | 08:00:2b:01:02:03
            oid | 4294967295
            regclass | items
            regtype | mood
            int4range | (1,5]
            tstzrange | [2020-01-01,)
            nummultirange | {[1.0,2.50),[7,)}
            int4[] | [2:3][0:0]={{1},{NULL}}
            varchar(3)[] | {a,"",NULL}
            text[] | {}
            mood | sad
            mood[] | {ok,sad}
            positive | 7
            pair | (,"a b")
            pair[] | {"(1,x)",NULL}
            """
                    .lines()
                    .map(line -> line.split(" \\| ", -1))
                    .toList();

    private final TestCluster cluster;

    private interface Work {
        List<String> on(Connection connection) throws SQLException, IOException;
    }

    ForwardingTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    void createTables() throws SQLException {
        String columns =
                IntStream.range(0, VALUES.size())
                        .mapToObj(i -> "c" + i + " " + VALUES.get(i)[0])
                        .collect(Collectors.joining(", "));
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection,
                    """
                    CREATE SCHEMA forwarding;
                    SET search_path = forwarding;
                    CREATE EXTENSION hstore;
                    CREATE EXTENSION pg_trgm;
                    CREATE TYPE mood AS ENUM ('sad', 'ok');
                    CREATE TYPE pair AS (n int, t text);
                    CREATE DOMAIN positive AS int CHECK (VALUE > 0);
                    CREATE TABLE items (id int PRIMARY KEY, n bigint CHECK (n >= 0), mood mood, at timestamptz);
                    CREATE VIEW few AS SELECT id, n FROM items WHERE id < 3;
                    CREATE TABLE parts (id int, n int) PARTITION BY RANGE (id);
                    CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10);
                    CREATE TABLE high PARTITION OF parts DEFAULT;
                    CREATE TABLE everything (%s);
                    CREATE ROLE forwarding_reader;
                    GRANT USAGE ON SCHEMA forwarding TO forwarding_reader;
                    GRANT SELECT ON few TO forwarding_reader
                    """
                            .formatted(columns),
                    "INSERT INTO items SELECT i, i, 'ok', '2020-01-01 10:00Z' FROM generate_series(1, 5) i");
        }
    }

    @AfterAll
    void dropTables() throws SQLException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection, "DROP SCHEMA forwarding CASCADE", "DROP ROLE forwarding_reader");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"extended", "simple"})
    void aBatchStopsAtItsError(String mode) throws Exception {
        List<String> answers =
                same(
                        Map.of("preferQueryMode", mode),
                        20,
                        connection -> {
                            connection.setAutoCommit(false);
                            List<String> seen = new ArrayList<>();
                            seen.add(Arrays.toString(insertBatch(connection, 100, -1)));
                            seen.addAll(Rows.query(connection, "SELECT count(*) FROM items"));
                            Rows.execute(connection, "SAVEPOINT s");
                            BatchUpdateException error =
                                    catchThrowableOfType(
                                            BatchUpdateException.class,
                                            () -> insertBatch(connection, 200, 4));
                            seen.add(error.getSQLState());
                            seen.add(error.getMessage());
                            Rows.execute(connection, "ROLLBACK TO s");
                            seen.addAll(Rows.query(connection, "SELECT count(*) FROM items"));
                            connection.rollback();
                            connection.setAutoCommit(true);
                            return seen;
                        });
        assertThat(answers.get(3)).contains("Batch entry 4 ", "Failing row contains (204, -1,");
        assertThat(answers).containsSubsequence("21", "23514", "21");
    }

    private static int[] insertBatch(Connection connection, int first, int bad)
            throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO items (id, n) VALUES (?, ?)")) {
            for (int i = 0; i < 16; i++) {
                insert.setInt(1, first + i);
                insert.setLong(2, i == bad ? -1 : i);
                insert.addBatch();
            }
            return insert.executeBatch();
        }
    }

    @Test
    void aBatchMayChangeItsIntegerTypes() throws Exception {
        int[] types = {Types.SMALLINT, Types.INTEGER, Types.BIGINT, Types.NUMERIC};
        List<String> rows =
                same(
                        Map.of(),
                        types.length + 1,
                        connection -> {
                            Rows.execute(connection, "BEGIN");
                            try (PreparedStatement update =
                                    connection.prepareStatement(
                                            "UPDATE items SET n = n + ? WHERE id = ? AND n >= 0")) {
                                for (int i = 0; i < types.length; i++) {
                                    update.setObject(1, 32_767, types[i]);
                                    update.setObject(2, i + 1, types[i]);
                                    update.addBatch();
                                }
                                assertThat(update.executeBatch()).containsOnly(1);
                            }
                            return rolledBack(connection, "SELECT n FROM items ORDER BY id");
                        });
        assertThat(rows).containsExactly("32768", "32769", "32770", "32771", "5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1"})
    void valuesOfEveryTypeComeBack(String prepareThreshold) throws Exception {
        // A plain INSERT of one row would stay on the gateway.
        String sql =
                "INSERT INTO everything VALUES (%s) ON CONFLICT DO NOTHING RETURNING *"
                        .formatted(String.join(", ", Collections.nCopies(VALUES.size(), "?")));
        List<String> rows =
                same(
                        Map.of(
                                "stringtype",
                                "unspecified",
                                "prepareThreshold",
                                prepareThreshold,
                                "binaryTransferDisable",
                                "BYTEA"),
                        3,
                        connection -> {
                            Rows.execute(connection, "BEGIN");
                            List<String> seen = new ArrayList<>();
                            try (PreparedStatement insert = connection.prepareStatement(sql)) {
                                for (boolean isNull : new boolean[] {false, true}) {
                                    for (int i = 0; i < VALUES.size(); i++) {
                                        insert.setString(i + 1, isNull ? null : VALUES.get(i)[1]);
                                    }
                                    seen.addAll(Rows.all(insert.executeQuery()));
                                }
                            }
                            seen.addAll(rolledBack(connection, "SELECT *, e FROM everything e"));
                            return seen;
                        });
        assertThat(rows).hasSize(4);
        assertThat(rows.getFirst()).contains("|12.35|", "|grüße 𝄞|", "|items|mood|", "|sad|");
    }

    @ParameterizedTest
    @CsvSource({"0.1, 5", "0.9, 0"})
    void theSimilarityThresholdIsTheGateways(String threshold, String count) throws Exception {
        List<String> rows =
                same(
                        Map.of(),
                        1,
                        connection -> {
                            Rows.execute(
                                    connection, "SET pg_trgm.similarity_threshold = " + threshold);
                            return Rows.query(
                                    connection,
                                    "SELECT count(*) FROM items WHERE ('item ' || id) % 'its'");
                        });
        assertThat(rows).containsExactly(count);
    }

    @ParameterizedTest
    @ValueSource(strings = {"extended", "simple"})
    void listsOfSeveralLengthsAreForwarded(String mode) throws Exception {
        List<String> sums =
                same(
                        Map.of("preferQueryMode", mode),
                        4,
                        connection -> {
                            List<String> seen = new ArrayList<>();
                            for (int length = 2; length <= 5; length++) {
                                try (PreparedStatement query =
                                        connection.prepareStatement(
                                                "SELECT sum(id) * "
                                                        + length
                                                        + " FROM items WHERE id IN (?"
                                                        + ", ?".repeat(length - 1)
                                                        + ") AND id > ?")) {
                                    for (int i = 1; i <= length; i++) {
                                        query.setInt(i, i);
                                    }
                                    query.setInt(length + 1, 1);
                                    seen.addAll(Rows.all(query.executeQuery()));
                                }
                            }
                            return seen;
                        });
        assertThat(sums).containsExactly("4", "15", "36", "70");
    }

    @Test
    void computedValuesComeBack() throws Exception {
        same(
                Map.of(),
                1,
                connection ->
                        Rows.query(
                                connection,
                                """
                                SELECT 'unknown', NULL, round(n * 1234.5, -2), 1e30 * n, pg_typeof(mood), tableoid::regclass,
                                       ARRAY[id]::int8[], ARRAY[mood]::text[]::varchar[], i, ARRAY[i], ROW(id, 'x')::pair,
                                       int4range(id, NULL), at::text, current_user
                                FROM items i ORDER BY id
                                """));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "json_each_text(json_build_object('a', id))",
                "information_schema._pg_expandarray(ARRAY[7::int2])",
                "ROW(id, mood)",
                "(SELECT s FROM (SELECT id, n + 1) s)"
            })
    void anonymousRecordsKeepTheirFields(String record) throws Exception {
        String sql = "SELECT " + record + " FROM items ORDER BY id";
        try (Connection far = connectFar(Map.of())) {
            List<String> expected = locally(far, connection -> Rows.query(connection, sql));
            forwarded(far, 1, connection -> Rows.query(connection, "SELECT n FROM items"));
            assertThat(Rows.query(far, sql)).isEqualTo(expected);
        }
    }

    @Test
    void aRoleHasOnlyItsPrivileges() throws Exception {
        try (Connection far = connectFar(Map.of())) {
            String users = "SELECT current_user FROM few LIMIT 1";
            Work user = connection -> Rows.query(connection, users);
            for (String command : List.of("ROLE", "SESSION AUTHORIZATION")) {
                assertThat(forwarded(far, 1, user)).containsExactly("quorate");
                Rows.execute(far, "SET " + command + " forwarding_reader");
                assertThat(forwarded(far, 1, user)).containsExactly("forwarding_reader");
                for (String refused :
                        List.of(
                                "SELECT n FROM items",
                                "UPDATE few SET n = 0",
                                users + "; DELETE FROM items")) {
                    assertThat(
                                    catchThrowableOfType(
                                                    SQLException.class,
                                                    () -> Rows.execute(far, refused))
                                            .getSQLState())
                            .isEqualTo("42501");
                }
                Rows.execute(far, "RESET " + command);
            }
            assertThat(Rows.query(far, "SELECT sum(n) FROM items")).containsExactly("15");
        }
    }

    @Test
    void settingsGoWithTheStatement() throws Exception {
        Work read =
                connection ->
                        Rows.query(
                                connection,
                                "SELECT current_setting('app.tenant', true), at::text FROM items LIMIT 1");
        try (Connection far = connectFar(Map.of())) {
            for (String change :
                    List.of(
                            "SET TIME ZONE -7",
                            "RESET app.tenant",
                            "SET app.tenant = 'a'",
                            "SET TIME ZONE INTERVAL '+05:30' HOUR TO MINUTE",
                            "SET TimeZone = '+03:00'")) {
                forwarded(far, 1, read);
                Rows.execute(far, change);
                assertThat(forwarded(far, 1, read)).as(change).isEqualTo(locally(far, read));
            }
        }
    }

    @Test
    void preparedStatementsWithTypedLiteralsAreForwardedInLaterTransactions() throws Exception {
        String sql =
                "SELECT count(*) FROM items WHERE mood = 'ok' AND at < now() - interval '1 day'"
                        + " AND id <> ALL ('{1,2}') AND at > '2019-01-01' AND id > ?";
        try (Connection far = connectFar(Map.of("prepareThreshold", "1"));
                PreparedStatement select = far.prepareStatement(sql)) {
            select.setInt(1, 0);
            select.executeQuery().close();
            Rows.execute(far, "SELECT pg_sleep(0.002)");
            assertThat(forwarded(far, 1, _ -> Rows.all(select.executeQuery())))
                    .containsExactly("3");
        }
    }

    @Test
    void aLiteralKeepsTheMeaningThatItWasPreparedWith() throws Exception {
        String sql = "SELECT count(*) FROM items WHERE at < '2020-01-01 12:0%d'";
        try (Connection far = connectFar(Map.of("prepareThreshold", "1"));
                PreparedStatement open = far.prepareStatement(sql.formatted(9));
                PreparedStatement closed = far.prepareStatement(sql.formatted(9) + " AND id > ?")) {
            Rows.execute(far, "SET TimeZone = UTC");
            // The plan cache learns the text without its literal.
            for (int i = 0; i < 3; i++) {
                Rows.query(far, sql.formatted(i));
            }
            closed.setInt(1, 0);
            List<PreparedStatement> both = List.of(open, closed);
            for (PreparedStatement select : both) {
                assertThat(forwarded(far, 1, _ -> Rows.all(select.executeQuery())))
                        .containsExactly("5");
            }
            Rows.execute(far, "SET TimeZone = 'Asia/Tokyo'");
            for (PreparedStatement select : both) {
                assertThat(Rows.all(select.executeQuery())).containsExactly("5");
            }
        }
    }

    @Test
    void nowIsReadAnewForEachStatement() throws Exception {
        try (Connection far = connectFar(Map.of("prepareThreshold", "0"));
                PreparedStatement select =
                        far.prepareStatement(
                                "SELECT DISTINCT 'now'::timestamptz = now() FROM items WHERE id > ?")) {
            select.setInt(1, 0);
            for (int i = 0; i < 3; i++) {
                Rows.execute(far, "SELECT pg_sleep(0.002)");
                assertThat(forwarded(far, 1, _ -> Rows.all(select.executeQuery())))
                        .containsExactly("t");
            }
        }
    }

    @Test
    void aSessionWithAnAdvisoryLockForwardsToo() throws Exception {
        List<String> rows =
                same(
                        Map.of(),
                        2,
                        connection -> {
                            Rows.execute(
                                    connection,
                                    "BEGIN",
                                    "SELECT pg_advisory_xact_lock(7041)",
                                    "UPDATE items SET n = n + 1 WHERE id < 3");
                            return rolledBack(connection, "SELECT sum(n) FROM items");
                        });
        assertThat(rows).containsExactly("17");
    }

    @Test
    void aSessionWithTemporaryTablesForwardsWhatDoesNotDependOnThem() throws Exception {
        try (Connection far = connectFar(Map.of())) {
            Rows.execute(
                    far,
                    "CREATE TEMP TABLE low (id serial); CREATE TEMP VIEW few AS SELECT 9 AS id",
                    "INSERT INTO low DEFAULT VALUES");
            Work shared =
                    connection -> {
                        Rows.execute(
                                connection,
                                "BEGIN",
                                "INSERT INTO low VALUES (2)",
                                "UPDATE items SET n = n + 1 WHERE mood = 'ok'");
                        return rolledBack(connection, "SELECT sum(n), max(mood::text) FROM items");
                    };
            assertThat(forwarded(far, 2, shared)).containsExactly("20|ok");
            for (String hidden :
                    List.of(
                            "(SELECT count(*) FROM low)",
                            "(SELECT max(id) FROM few)",
                            "'low'::regclass::oid",
                            "to_regclass(left('low', 2 + id))::oid",
                            "current_schemas(true)",
                            "lastval()")) {
                Work query =
                        connection ->
                                Rows.query(
                                        connection, "SELECT " + hidden + " FROM items ORDER BY id");
                assertThat(query.on(far)).as(hidden).isEqualTo(locally(far, query));
            }
            Rows.execute(far, "CREATE TEMP SEQUENCE cached CACHE 10", "SELECT nextval('cached')");
            shared.on(far);
            assertThat(Rows.query(far, "SELECT nextval('cached')")).containsExactly("2");
        }
    }

    @Test
    void rowLimitsCursorsAndCopyMixWithForwardedStatements() throws Exception {
        same(
                Map.of(),
                3,
                connection -> {
                    connection.setAutoCommit(false);
                    List<String> seen = new ArrayList<>();
                    Rows.execute(
                            connection,
                            "INSERT INTO parts VALUES (1, 1); INSERT INTO parts VALUES (11, 2)");
                    connection
                            .unwrap(PGConnection.class)
                            .getCopyAPI()
                            .copyIn("COPY parts FROM STDIN", new StringReader("2\t3\n"));
                    try (Statement limited = connection.createStatement()) {
                        for (String sql :
                                List.of(
                                        "SELECT tableoid::regclass, * FROM parts",
                                        "UPDATE parts SET id = id + 9 RETURNING *")) {
                            for (int fetchSize : new int[] {2, 3, 4}) {
                                limited.setFetchSize(fetchSize);
                                ResultSet rows = limited.executeQuery(sql);
                                Rows.execute(connection, "UPDATE parts SET n = n + 1");
                                seen.addAll(Rows.all(rows));
                            }
                        }
                    }
                    connection.rollback();
                    connection.setAutoCommit(true);
                    return seen;
                });
    }

    @Test
    void aLiteralMayNameATemporaryTable() throws SQLException {
        try (Connection far = connectFar(Map.of())) {
            Rows.execute(far, "CREATE TEMPORARY TABLE items (a int)");
            List<String> oid = Rows.query(far, "SELECT 'items'::regclass::int8");
            for (int i = 0; i < 8; i++) {
                assertThat(
                                Rows.query(
                                        far,
                                        "SELECT max('items'::regclass::int8) FROM forwarding.items WHERE id > -"
                                                + i))
                        .isEqualTo(oid);
            }
        }
    }

    @Test
    void preparedStatementsCountTheirForwardedRuns() throws Exception {
        List<String> counts =
                same(
                        Map.of(),
                        3,
                        connection -> {
                            Rows.execute(
                                    connection,
                                    "PREPARE counted AS SELECT count(*) FROM items WHERE id > $1",
                                    "SET plan_cache_mode = force_custom_plan",
                                    "EXECUTE counted(1)",
                                    "EXECUTE counted(2)",
                                    "SET plan_cache_mode = force_generic_plan",
                                    "EXECUTE counted(3)");
                            List<String> seen =
                                    Rows.query(
                                            connection,
                                            "SELECT custom_plans || ' and ' || generic_plans"
                                                    + " FROM pg_prepared_statements WHERE name = 'counted'");
                            Rows.execute(connection, "DEALLOCATE counted");
                            return seen;
                        });
        assertThat(counts).containsExactly("2 and 1");
    }

    private static List<String> rolledBack(Connection connection, String sql) throws SQLException {
        List<String> rows = Rows.query(connection, sql);
        Rows.execute(connection, "ROLLBACK");
        return rows;
    }

    /// The answer of work that leaves nothing behind, which must not depend on forwarding.
    private List<String> same(Map<String, String> properties, int statements, Work work)
            throws SQLException, IOException {
        try (Connection far = connectFar(properties)) {
            List<String> expected = locally(far, work);
            assertThat(forwarded(far, statements, work)).isEqualTo(expected);
            return expected;
        }
    }

    private static List<String> locally(Connection far, Work work)
            throws SQLException, IOException {
        Rows.execute(far, "SET statement_forwarding = off");
        List<String> result = work.on(far);
        Rows.execute(far, "RESET statement_forwarding");
        return result;
    }

    /// Repeats the work until at least so many of its statements were forwarded.
    private static List<String> forwarded(Connection far, int statements, Work work)
            throws SQLException, IOException {
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            long before = forwardedSoFar(far);
            List<String> result = work.on(far);
            if (forwardedSoFar(far) - before >= statements) {
                return result;
            }
        }
        throw new AssertionError("fewer than " + statements + " statements were forwarded");
    }

    private static long forwardedSoFar(Connection connection) throws SQLException {
        return Long.parseLong(
                Rows.query(
                                connection,
                                "SELECT value::bigint FROM quorate_internal.metrics"
                                        + " WHERE name = 'quorate_sql_forwarded_total'")
                        .getFirst());
    }

    private Connection connectFar(Map<String, String> properties) throws SQLException {
        int leader;
        try (Connection any = cluster.connect();
                Statement show = any.createStatement();
                ResultSet regions = show.executeQuery("SHOW REGIONS FROM TABLE forwarding.items")) {
            regions.next();
            leader = regions.getInt("leader");
            // Or the leader would follow its client.
            Rows.execute(any, "ALTER TABLE forwarding.items TRANSFER LEADER TO " + leader);
        }
        List<Integer> ports = cluster.ports();
        Connection far =
                cluster.connect(cluster.url(List.of(ports.get(leader % ports.size()))), properties);
        Rows.execute(far, "SET search_path = forwarding");
        return far;
    }
}
