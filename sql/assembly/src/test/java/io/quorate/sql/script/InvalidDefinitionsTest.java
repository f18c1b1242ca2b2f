package io.quorate.sql.script;

import static io.quorate.sql.script.Statements.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Stored definitions that are now refused keep working, and the upgrading guide finds and corrects
/// them.
class InvalidDefinitionsTest {
    private static final Path GUIDE = Path.of("../../docs/guides/upgrading.md");

    @ParameterizedTest
    @ValueSource(strings = {QuorateSql.DATABASE, "copy"})
    void theyWorkUntilTheyAreCorrected(String database) throws IOException {
        LoneNode node = new LoneNode();
        OldData.load("invalid-definitions", node.store(), node);
        QuorateSql engine = node.engine();
        try (Session first = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(first, "CREATE DATABASE copy TEMPLATE " + QuorateSql.DATABASE);
        }
        try (Session session = engine.open(QuorateSql.SUPERUSER, database, Map.of())) {
            use(session);
            assertThat(findings(session))
                    .containsExactly(
                            "inherited check|bin|small",
                            "key type|box|on_shelf",
                            "name|digit|c",
                            "name|twice|c",
                            "name|twice|k",
                            "operator class|coupon|by_code",
                            "partition key|seat|seat_ticket_key");
            correct(session);
            assertThat(findings(session)).isEmpty();
            assertEnforced(session);
        }
    }

    private static void use(Session session) {
        Statements.run(
                session,
                """
                ALTER TABLE twice ALTER a TYPE bigint; ALTER TABLE coupon ALTER n TYPE bigint;
                ALTER TABLE box ALTER n TYPE bigint; ALTER TABLE shelf ALTER n TYPE bigint;
                CREATE TABLE seat_3 PARTITION OF seat DEFAULT; INSERT INTO seat VALUES (3, 7);
                CREATE TABLE bin_3 PARTITION OF bin FOR VALUES IN (30); INSERT INTO bin VALUES (30);
                REINDEX TABLE coupon;
                CREATE EXTENSION citext;
                CREATE TABLE sound (a citext UNIQUE, b char(3) UNIQUE CHECK (b <> ''), c int REFERENCES shelf NOT ENFORCED);
                CREATE TABLE heir () INHERITS (sound)
                """);
        assertEnforced(session);
    }

    private static void assertEnforced(Session session) {
        for (String change :
                List.of(
                        "INSERT INTO twice VALUES (0, 2)",
                        "INSERT INTO twice VALUES (9, 2)",
                        "INSERT INTO twice VALUES (2, 0)",
                        "INSERT INTO bin VALUES (6)",
                        "SELECT (-1)::digit",
                        "SELECT 10::digit")) {
            assertThat(answer(session, change).getFirst()).as(change).startsWith("ERROR 23514");
        }
        for (String change :
                List.of(
                        "INSERT INTO twice VALUES (2, 1)",
                        "INSERT INTO coupon VALUES ('x ', 3)",
                        "INSERT INTO seat VALUES (1, 7)")) {
            assertThat(answer(session, change))
                    .as(change)
                    .anyMatch(line -> line.startsWith("ERROR 23505"));
        }
        assertThat(answer(session, "INSERT INTO counted (n) VALUES (2) RETURNING id"))
                .containsExactly("id", "5");
    }

    private static void correct(Session session) {
        Statements.run(
                session,
                """
                ALTER TABLE bin DROP CONSTRAINT small;
                ALTER TABLE bin ADD CONSTRAINT modest CHECK (n < 9) NOT ENFORCED;
                ALTER TABLE box DROP CONSTRAINT on_shelf;
                ALTER TABLE twice RENAME CONSTRAINT c TO c2; ALTER TABLE twice RENAME CONSTRAINT k TO k2;
                ALTER DOMAIN digit DROP CONSTRAINT c; ALTER DOMAIN digit ADD CHECK (VALUE BETWEEN 0 AND 9);
                DROP INDEX by_code; CREATE UNIQUE INDEX by_code ON coupon (code);
                ALTER TABLE seat DROP CONSTRAINT seat_ticket_key;
                ALTER TABLE seat ADD UNIQUE (hall, ticket) DEFERRABLE;
                ALTER TABLE counted ALTER id DROP IDENTITY; ALTER TABLE counted ALTER id SET DEFAULT 5
                """);
    }

    /// Runs the query of the guide, and returns its rows.
    private static List<String> findings(Session session) throws IOException {
        String guide = Files.readString(GUIDE);
        int start =
                guide.indexOf("SELECT", guide.indexOf("### Definitions that a dump cannot load"));
        List<String> lines = answer(session, guide.substring(start, guide.indexOf("```", start)));
        assertThat(lines.getFirst()).isEqualTo("problem|object|name");
        return lines.subList(1, lines.size());
    }
}
