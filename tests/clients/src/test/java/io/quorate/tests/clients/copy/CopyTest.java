package io.quorate.tests.clients.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// COPY through the driver's CopyManager.
@ExtendWith(ClusterExtension.class)
class CopyTest {
    private final TestCluster cluster;

    CopyTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    private static CopyManager copies(Connection connection) throws SQLException {
        return connection.unwrap(PGConnection.class).getCopyAPI();
    }

    private static void createTable(Connection connection, String name) throws SQLException {
        Rows.execute(connection, "CREATE TABLE " + name + " (id int PRIMARY KEY, v text)");
    }

    @Test
    void textGoesInAndOut() throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            createTable(connection, "copy_text");
            String data = "1\tone\n2\t\\N\n3\ta\\tb\\\\c\n";
            assertThat(
                            copies(connection)
                                    .copyIn("COPY copy_text FROM STDIN", new StringReader(data)))
                    .isEqualTo(3);
            assertThat(Rows.query(connection, "SELECT * FROM copy_text ORDER BY id"))
                    .containsExactly("1|one", "2|null", "3|a\tb\\c");
            assertThat(copiedOut(connection, "COPY copy_text TO STDOUT")).isEqualTo(data);
        }
    }

    @Test
    void aRowWithoutColumnsIsAnEmptyLine() throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(connection, "CREATE TABLE copy_bare ()");
            copies(connection).copyIn("COPY copy_bare FROM STDIN", new StringReader("\n\n"));
            assertThat(copiedOut(connection, "COPY copy_bare TO STDOUT")).isEqualTo("\n\n");
        }
    }

    /// The keys are looked at when all rows are there.
    @Test
    void aDuplicateIsToldInsteadOfTheNumberOfRows() throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            createTable(connection, "copy_twice");
            Rows.execute(connection, "INSERT INTO copy_twice VALUES (3, 'three')");
            CopyIn in = copies(connection).copyIn("COPY copy_twice FROM STDIN");
            byte[] data = "1\tone\n3\tthree\n".getBytes(StandardCharsets.UTF_8);
            in.writeToCopy(data, 0, data.length);
            PSQLException refused = catchThrowableOfType(PSQLException.class, in::endCopy);
            assertThat(refused.getSQLState()).isEqualTo("23505");
            assertThat(in.getHandledRowCount()).isEqualTo(-1);
            assertThat(Rows.query(connection, "SELECT * FROM copy_twice"))
                    .containsExactly("3|three");
        }
    }

    @Test
    void rowsForAViewAllCountAndErrorsOfItsTriggerNameTheirLine() throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection,
                    """
                    CREATE DOMAIN copy_positive AS int CHECK (VALUE > 0);
                    CREATE TABLE copy_behind (n copy_positive);
                    CREATE VIEW copy_view AS SELECT * FROM copy_behind;
                    CREATE FUNCTION copy_instead() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN \
                    IF NEW.n = 9 THEN RAISE 'nine'; END IF; \
                    IF NEW.n > 1 THEN INSERT INTO copy_behind VALUES (NEW.n); END IF; RETURN NULL; END$$
                    """);
            String copy = "COPY copy_view FROM STDIN";
            assertThat(refusalOf(connection, copy, "1\n").getMessage())
                    .isEqualTo("cannot copy to view \"copy_view\"");
            Rows.execute(
                    connection,
                    "CREATE TRIGGER instead INSTEAD OF INSERT ON copy_view FOR EACH ROW EXECUTE FUNCTION copy_instead()");

            assertThat(copies(connection).copyIn(copy, new StringReader("1\n2\n"))).isEqualTo(2);
            assertThat(refusalOf(connection, copy, "3\n9\n").getWhere())
                    .isEqualTo(
                            "PL/pgSQL function copy_instead() line 1 at RAISE\nCOPY copy_view, line 2: \"9\"");
            assertThat(refusalOf(connection, copy, "3\n-1\n").getSQLState()).isEqualTo("23514");
            assertThat(Rows.query(connection, "SELECT * FROM copy_behind")).containsExactly("2");
        }
    }

    private static ServerErrorMessage refusalOf(Connection connection, String copy, String data) {
        return catchThrowableOfType(
                        PSQLException.class,
                        () -> copies(connection).copyIn(copy, new StringReader(data)))
                .getServerErrorMessage();
    }

    @Test
    void csvGoesInAndOut() throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            createTable(connection, "copy_csv");
            String data = "id,v\n1,\"a \"\"b\"\", c\"\n2,\n3,\"\"\n";
            assertThat(
                            copies(connection)
                                    .copyIn(
                                            "COPY copy_csv (id, v) FROM STDIN (FORMAT csv, HEADER)",
                                            new StringReader(data)))
                    .isEqualTo(3);
            assertThat(copiedOut(connection, "COPY copy_csv TO STDOUT (FORMAT csv, HEADER)"))
                    .isEqualTo(data);
            assertThat(
                            copiedOut(
                                    connection,
                                    "COPY (SELECT id FROM copy_csv WHERE v IS NULL) TO STDOUT"))
                    .isEqualTo("2\n");
        }
    }

    @Test
    void aChangeThatIsCopiedOutRunsAgainAfterAConflict() throws Exception {
        try (Connection client = cluster.connect();
                Connection holder = cluster.connect()) {
            createTable(client, "copy_changed");
            Rows.execute(client, "INSERT INTO copy_changed VALUES (1, 'a'), (2, 'b')");
            Rows.execute(holder, "BEGIN", "UPDATE copy_changed SET v = 'c' WHERE id = 2");
            String copy = "COPY (UPDATE copy_changed SET v = v || '!' RETURNING *) TO STDOUT";
            String waits =
                    "SELECT unnest(pg_blocking_pids(%d))"
                            .formatted(client.unwrap(PGConnection.class).getBackendPID());
            FutureTask<String> result = new FutureTask<>(() -> copiedOut(client, copy));
            Thread.ofVirtual().start(result);
            while (!result.isDone() && Rows.query(holder, waits).isEmpty()) {
                Thread.yield();
            }
            Rows.execute(holder, "COMMIT");
            assertThat(result.get()).isEqualTo("1\ta!\n2\tc!\n");
            assertThat(Rows.query(holder, "SELECT v FROM copy_changed ORDER BY id"))
                    .containsExactly("a!", "c!");
        }
    }

    @Test
    void anInsertThatIsCopiedOutReportsItsDuplicate() throws SQLException {
        try (Connection client = cluster.connect()) {
            createTable(client, "copy_inserted");
            Rows.execute(client, "INSERT INTO copy_inserted VALUES (1)", "BEGIN");
            String copy = "COPY (INSERT INTO copy_inserted VALUES (1) RETURNING id) TO STDOUT";
            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> copiedOut(client, copy))
                    .extracting(SQLException::getSQLState)
                    .isEqualTo("23505");
        }
    }

    @Test
    void aQueryDoesNotSeeWhatItsFunctionsWrite() throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            createTable(connection, "copy_log");
            Rows.execute(
                    connection,
                    "CREATE FUNCTION copy_logged(int) RETURNS int LANGUAGE sql"
                            + " AS 'INSERT INTO copy_log VALUES ($1) RETURNING id'");
            String copy =
                    "COPY (SELECT copy_logged(g), (SELECT count(*) FROM copy_log WHERE id <= g)"
                            + " FROM generate_series(1, 2) g) TO STDOUT";
            for (String level :
                    new String[] {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"}) {
                Rows.execute(connection, "BEGIN ISOLATION LEVEL " + level, "SELECT copy_logged(0)");
                assertThat(copiedOut(connection, copy)).as(level).isEqualTo("1\t1\n2\t1\n");
                assertThat(Rows.query(connection, "SELECT count(*) FROM copy_log"))
                        .containsExactly("3");
                Rows.execute(connection, "ROLLBACK");
            }
        }
    }

    private static String copiedOut(Connection connection, String sql)
            throws SQLException, IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        copies(connection).copyOut(sql, out);
        return out.toString(StandardCharsets.UTF_8);
    }

    /// The bytes are those that PostgreSQL 15 writes for the same rows.
    @Test
    void binaryGoesInAndOut() throws SQLException, IOException {
        String expected =
                "5047434f50590aff0d0a00"
                        + "0000000000000000"
                        + "0006000000040000000100000002c3a90000000c00020000000000020001"
                        + "13880000000200ff000000080002b582c478100000000020000000010000000100000017"
                        + "00000002000000010000000400000001ffffffff"
                        + "00060000000400000002ffffffffffffffffffffffffffffffffffffffff"
                        + "ffff";
        try (Connection connection = cluster.connect()) {
            String columns =
                    "(id int PRIMARY KEY, v text, n numeric(5,2), b bytea, t timestamp, a int[])";
            Rows.execute(
                    connection,
                    "CREATE TABLE copy_binary " + columns,
                    "CREATE TABLE copy_binary_2 " + columns,
                    "INSERT INTO copy_binary VALUES (1, 'é', 1.5, '\\x00ff', '2024-02-29 12:00',"
                            + " '{1,NULL}'), (2, NULL, NULL, NULL, NULL, NULL)");
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            copies(connection)
                    .copyOut(
                            "COPY (SELECT * FROM copy_binary ORDER BY id) TO STDOUT (FORMAT binary)",
                            out);
            assertThat(HexFormat.of().formatHex(out.toByteArray())).isEqualTo(expected);
            CopyIn in = copies(connection).copyIn("COPY copy_binary_2 FROM STDIN WITH BINARY");
            for (byte each : out.toByteArray()) {
                in.writeToCopy(new byte[] {each}, 0, 1);
            }
            assertThat(in.endCopy()).isEqualTo(2);
            assertThat(Rows.query(connection, "SELECT * FROM copy_binary_2 ORDER BY id"))
                    .isEqualTo(Rows.query(connection, "SELECT * FROM copy_binary ORDER BY id"));
            PSQLException refused =
                    catchThrowableOfType(
                            PSQLException.class,
                            () ->
                                    copies(connection)
                                            .copyIn(
                                                    "COPY copy_binary FROM STDIN (FORMAT binary)",
                                                    new StringReader("3\tthree")));
            assertThat(refused.getSQLState()).isEqualTo("22P04");
        }
    }

    @Test
    void manyRowsGoIn() throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            createTable(connection, "copy_many");
            StringBuilder data = new StringBuilder();
            for (int i = 0; i < 5_000; i++) {
                data.append(i).append("\tvalue ").append(i).append('\n');
            }
            copies(connection)
                    .copyIn("COPY copy_many FROM STDIN", new StringReader(data.toString()));
            assertThat(Rows.query(connection, "SELECT count(*), sum(id) FROM copy_many"))
                    .containsExactly("5000|12497500");
        }
    }

    @Test
    void aBadLineUndoesTheWholeCopy() throws SQLException {
        try (Connection connection = cluster.connect()) {
            createTable(connection, "copy_bad");
            CopyManager copies = copies(connection);
            PSQLException failed =
                    catchThrowableOfType(
                            PSQLException.class,
                            () ->
                                    copies.copyIn(
                                            "COPY copy_bad FROM STDIN",
                                            new StringReader("1\ta\nx\tb\n")));
            assertThat(failed.getSQLState()).isEqualTo("22P02");
            assertThat(failed.getServerErrorMessage().getWhere())
                    .isEqualTo("COPY copy_bad, line 2, column id: \"x\"");
            assertThat(Rows.query(connection, "SELECT count(*) FROM copy_bad"))
                    .containsExactly("0");
        }
    }

    @Test
    void aCopyCanBeGivenUp() throws SQLException {
        try (Connection connection = cluster.connect()) {
            createTable(connection, "copy_cancel");
            CopyIn in = copies(connection).copyIn("COPY copy_cancel FROM STDIN");
            byte[] line = "1\ta\n".getBytes(StandardCharsets.UTF_8);
            in.writeToCopy(line, 0, line.length);
            in.cancelCopy();
            assertThat(Rows.query(connection, "SELECT count(*) FROM copy_cancel"))
                    .containsExactly("0");
        }
    }
}
