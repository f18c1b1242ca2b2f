package io.quorate.tests.clients.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.ForwardingClusters;
import io.quorate.embedded.QuorateCluster;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.Rows;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// Users' operators, casts and range types on a cluster, through two gateways.
@LongTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class UserTypesTest {
    private QuorateCluster cluster;
    private Connection one;
    private Connection other;

    @BeforeAll
    void start() throws SQLException {
        cluster = ForwardingClusters.start(QuorateCluster.Options.DEFAULT);
        one = connect(1, QuorateCluster.DATABASE);
        other = connect(2, QuorateCluster.DATABASE);
    }

    @AfterAll
    void stop() throws SQLException {
        one.close();
        other.close();
        cluster.close();
    }

    @Test
    void aPreparedStatementFollowsTheCastsOfAnotherGateway() throws SQLException {
        Rows.execute(
                one,
                "CREATE TYPE colour AS ENUM ('red', 'blue')",
                "CREATE TABLE car (id int PRIMARY KEY, paint colour)",
                "CREATE CAST (varchar AS colour) WITH INOUT AS IMPLICIT");
        try (PreparedStatement insert = other.prepareStatement("INSERT INTO car VALUES (?, ?)")) {
            insert.setString(2, "blue");
            for (int id = 0; id < 10; id++) {
                insert.setInt(1, id);
                insert.executeUpdate();
            }
            assertThat(Rows.query(one, "SELECT paint, count(*) FROM car GROUP BY 1"))
                    .containsExactly("blue|10");
            Rows.execute(one, "DROP CAST (varchar AS colour)");
            insert.setInt(1, 10);
            assertThatThrownBy(insert::executeUpdate).hasMessageContaining("is of type colour");
        }
    }

    @Test
    void rangesArePushedDownAndIndexed() throws SQLException {
        Rows.execute(
                one,
                "CREATE TYPE span AS RANGE (subtype = int)",
                "CREATE TYPE floats AS RANGE (subtype = float8)",
                "CREATE TYPE words AS RANGE (subtype = text)",
                "CREATE TABLE spans (id int PRIMARY KEY, s span, f floats, w words, many span[])",
                "ALTER TABLE spans SPLIT AT (500), (1000)",
                "INSERT INTO spans SELECT g, span(g, g + 1, '()'), floats(g, g + 0.5), words(g::text, g || '!'), ARRAY[span(1, g)] FROM generate_series(1, 2000) g",
                "ANALYZE spans");
        String count = "SELECT count(*) FROM spans WHERE ";
        assertThat(String.join("\n", Rows.query(other, "EXPLAIN " + count + "s && span(id, 5000)")))
                .containsSubsequence("Gather", "Partial Aggregate", "Filter");
        assertThat(Rows.query(other, count + "s && span(id, 5000)")).containsExactly("2000");
        assertThat(Rows.query(other, count + "span_multirange(VARIADIC many) @> 1999"))
                .containsExactly("1");
        assertThat(Rows.query(other, "SELECT range_agg(f) FROM spans WHERE f << '[3,4)'"))
                .containsExactly("{[1,1.5),[2,2.5)}");
        Rows.execute(
                one,
                "CREATE INDEX ON spans (s)",
                "CREATE INDEX ON spans USING gist (s)",
                "CREATE INDEX ON spans USING gist (f)",
                "CREATE INDEX ON spans USING gist (w)",
                "ANALYZE spans");
        for (String condition :
                new String[] {
                    "s && '(700,701)'", "s = '(700,701)'", "f @> 700.25::float8", "w @> '700'::text"
                }) {
            assertThat(Rows.query(other, "SELECT id FROM spans WHERE " + condition))
                    .as(condition)
                    .containsExactly("700");
        }
    }

    @Test
    void rangesOfEnumsHaveBinaryForms() throws Exception {
        Rows.execute(
                one,
                "CREATE TYPE size AS ENUM ('s', 'm')",
                "CREATE TYPE sizes AS RANGE (subtype = size)",
                "CREATE TABLE stock (a sizes, b sizes_multirange[])",
                "INSERT INTO stock VALUES ('[s,m)', ARRAY[multirange(sizes('m', NULL))])");
        CopyManager copy = other.unwrap(PGConnection.class).getCopyAPI();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        copy.copyOut("COPY stock TO STDOUT (FORMAT binary)", bytes);
        copy.copyIn(
                "COPY stock FROM STDIN (FORMAT binary)",
                new ByteArrayInputStream(bytes.toByteArray()));
        assertThat(Rows.query(one, "SELECT a, b[1], count(*) FROM stock GROUP BY 1, 2"))
                .containsExactly("[s,m)|{[m,)}|2");
    }

    @Test
    void aTableReturnsWithItsRangeTypeAndOperator() throws SQLException {
        Rows.execute(
                one,
                "CREATE TYPE hours AS RANGE (subtype = time)",
                "CREATE OPERATOR === (leftarg = int, rightarg = int, function = int4eq)",
                "CREATE OPERATOR === (leftarg = text, rightarg = text, function = texteq)",
                "CREATE TABLE shift (n int CHECK (n === 1), h hours)",
                "INSERT INTO shift VALUES (1, '[08:00,)')",
                "DROP TABLE shift",
                "DROP TYPE hours",
                "DROP OPERATOR === (int, int)",
                "FLASHBACK TABLE shift TO BEFORE DROP");
        assertThat(
                        Rows.query(
                                other,
                                "SELECT hours_multirange(h, hours('07:00', '09:00')) FROM shift WHERE n === 1"))
                .containsExactly("{[07:00:00,)}");
    }

    @Test
    void operatorsFollowTheDefaultCollation() throws SQLException {
        Rows.execute(one, "CREATE DATABASE english TEMPLATE template0 LOCALE 'en_US.UTF-8'");
        try (Connection english = connect(2, "english")) {
            Rows.execute(
                    english,
                    "CREATE FUNCTION precedes(text, text) RETURNS bool IMMUTABLE LANGUAGE sql AS 'SELECT $1 < $2'",
                    "CREATE OPERATOR <<< (leftarg = text, rightarg = text, function = precedes)",
                    "CREATE OPERATOR <<<< (leftarg = text, rightarg = text, function = text_lt)");
            assertThat(
                            Rows.query(
                                    english,
                                    "SELECT concat('a' <<< 'B', 'a' <<<< 'B', 'a' <<< 'B' COLLATE \"C\", 'a' <<< ANY ('{B}'))"))
                    .containsExactly("ttft");
            assertThatThrownBy(() ->
                            Rows.execute(english, "CREATE TYPE words AS RANGE (subtype = text)"))
                    .hasMessageContaining("ICU collation");
        }
    }

    private Connection connect(int node, String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/%s?user=quorate"
                        .formatted(cluster.port(node), database));
    }
}
