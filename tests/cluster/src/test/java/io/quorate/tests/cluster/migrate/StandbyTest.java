package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `quorate standby` between two clusters of one node.
@LongTier
final class StandbyTest {
    private static final String SHOP =
            """
            CREATE ROLE staff; CREATE USER clerk PASSWORD 'hush-hush'; GRANT staff TO clerk WITH INHERIT false;
            CREATE TABLE sale (id serial, day int, PRIMARY KEY (day, id)) PARTITION BY LIST (day); CREATE TABLE sale_1 PARTITION OF sale FOR VALUES IN (1);
            CREATE TABLE keyless AS VALUES (1), (2); ALTER TABLE keyless ADD CHECK (column1 > 2) NOT VALID; CREATE SEQUENCE ticket;
            CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM sale; SELECT lo_from_bytea(7, 'old');
            CREATE FUNCTION one() RETURNS int RETURN 1
            """;

    private static final String PARTITION =
            "CREATE TABLE sale_2 PARTITION OF sale FOR VALUES IN (2)";

    private static final String JOBS =
            """
            CREATE SEQUENCE down INCREMENT -3; CREATE SEQUENCE cached CACHE 500; CREATE SEQUENCE ticket;
            CREATE TABLE job (id serial PRIMARY KEY, a bigint GENERATED ALWAYS AS IDENTITY, b bigint DEFAULT nextval('down'), c bigint DEFAULT nextval('cached'), d text);
            CREATE TABLE archive (value text PRIMARY KEY)
            """;

    /// Leaves the values of five sequences only in a column that none of them belongs to.
    private static final String BURST =
            """
            INSERT INTO job (d) SELECT 'no. ' || nextval('ticket') FROM generate_series(1, 3000);
            INSERT INTO archive SELECT unnest(ARRAY['id' || id, 'a' || a, 'b' || b, 'c' || c, d]) FROM job; DELETE FROM job
            """;

    private String from;
    private String to;
    private String cluster;

    @Test
    void showsWhatItMissesAndIsPromotedWithoutItsPrimary(@TempDir Path first, @TempDir Path second)
            throws IOException, SQLException {
        try (LocalNode standby = new LocalNode(second)) {
            try (LocalNode primary = new LocalNode(first)) {
                create(primary, standby);
                assertThatThrownBy(() -> Sql.execute(to, "DELETE FROM sale"))
                        .hasMessageContaining("read-only");
                Sql.execute(
                        from,
                        "DELETE FROM keyless WHERE column1 = 1;"
                                + PARTITION
                                + "; INSERT INTO sale (day) SELECT 2 FROM generate_series(1, 100)");
                awaitUnfollowed("public.sale_2 is new");
                await(
                        "quorate_internal.metrics WHERE name = 'quorate_sql_subscriptions_incomplete' AND value = 1");
                assertThat(run(1, "standby", "create"))
                        .contains("only the source has CREATE TABLE public.sale_2");

                Sql.execute(to, maintaining(PARTITION));
                run(0, "standby", "create");
                await("quorate_internal.subscriptions WHERE state = 'streaming'");
                assertThat(run(0, "migrate", "verify"))
                        .contains(
                                "public.sale_2 is equal, 100 rows",
                                "public.keyless is equal, 1 rows");
                Sql.execute(
                        from,
                        "INSERT INTO sale (day) VALUES (1); CREATE OR REPLACE FUNCTION one() RETURNS int RETURN 2");
                awaitUnfollowed("public.one has changed");
                await("sale_1");
            }
            assertThat(run(0, "standby", "promote", "--primary-lost"))
                    .contains(
                            "NOT BROUGHT: transactions",
                            "public.one has changed",
                            "Sequence public.ticket continues after 1000")
                    .doesNotContain("rows of");
            assertThat(Sql.longs(to, "INSERT INTO sale (day) VALUES (1) RETURNING id").getFirst())
                    .isGreaterThan(1_101L);
            assertThat(
                            Sql.longs(
                                    to,
                                    "SELECT unnest(ARRAY[count, column1, length(lo_get(7))]) FROM total, keyless"))
                    .containsExactly(101L, 2L, 3L);
            assertThatThrownBy(() -> Sql.execute(to, "INSERT INTO keyless VALUES (0)"))
                    .hasMessageContaining("check constraint");
            assertThat(
                            Sql.longs(
                                    to.replace("user=quorate", "user=clerk&password=hush-hush"),
                                    "SELECT pg_has_role('staff', 'USAGE')::int"))
                    .containsExactly(0L);
            await("pg_shadow WHERE usename = 'clerk' AND passwd IS NOT NULL");
        }
    }

    @Test
    void aPlannedPromotionBringsEverything(@TempDir Path first, @TempDir Path second)
            throws IOException, SQLException {
        try (LocalNode primary = new LocalNode(first);
                LocalNode standby = new LocalNode(second)) {
            create(primary, standby);
            Sql.execute(
                    from,
                    "INSERT INTO sale (day) VALUES (1); SELECT setval('ticket', 41), lo_put(7, 0, 'newer')");
            Sql.execute(
                    from,
                    "DO $$ BEGIN EXECUTE (SELECT format('ALTER PUBLICATION %s DROP TABLE keyless', min(pubname::text)) FROM pg_publication); END $$");
            awaitUnfollowed("public.keyless has changed");
            String unstreamed =
                    "CREATE TABLE derived (n int, m int GENERATED ALWAYS AS (n) STORED)";
            Sql.execute(from, unstreamed);
            Sql.execute(to, maintaining(unstreamed));
            run(0, "standby", "create");
            await(
                    "quorate_internal.subscriptions WHERE state = 'incomplete' AND unfollowed = 'public.derived is not streamed completely'");
            assertThat(run(0, "standby", "promote"))
                    .contains("Quorate cannot lock pg_largeobject")
                    .doesNotContain("bytes of WAL");
            assertThat(
                            Sql.longs(
                                    to,
                                    "SELECT unnest(ARRAY[count, nextval('ticket'), length(lo_get(7))]) FROM total"))
                    .containsExactly(1L, 42L, 5L);
            assertThat(Sql.longs(from, "SELECT 1 FROM pg_replication_slots")).isEmpty();
        }
    }

    @Test
    void anUnloggedTableIsReportedAndArrivesWithThePromotion(
            @TempDir Path first, @TempDir Path second) throws IOException, SQLException {
        try (LocalNode primary = new LocalNode(first);
                LocalNode standby = new LocalNode(second)) {
            create(
                    primary,
                    standby,
                    "",
                    "CREATE TABLE person (id int PRIMARY KEY); CREATE UNLOGGED TABLE login (id serial PRIMARY KEY, person int REFERENCES person)");
            await(
                    "quorate_internal.subscriptions WHERE state = 'incomplete' AND unfollowed = 'public.login is not streamed completely'");
            Sql.execute(
                    from,
                    "TRUNCATE person CASCADE; INSERT INTO person VALUES (7); INSERT INTO login (person) VALUES (7)");
            await("person");
            assertThat(Sql.longs(to, "SELECT person FROM login")).isEmpty();

            run(0, "standby", "promote");

            assertThat(Sql.longs(to, "SELECT person FROM login")).containsExactly(7L);
            assertThat(Sql.longs(to, "SELECT count(*) FROM pg_class WHERE relpersistence = 'u'"))
                    .containsExactly(3L);
        }
    }

    @Test
    void aPromotionRightAfterABurstRepeatsNoValue(@TempDir Path first, @TempDir Path second)
            throws IOException, SQLException {
        try (LocalNode standby = new LocalNode(second)) {
            try (LocalNode primary = new LocalNode(first)) {
                create(primary, standby, "", JOBS);
                Sql.execute(from, BURST);
                await("archive");
            }
            run(0, "standby", "promote", "--primary-lost");
            Sql.execute(to, BURST);
            assertThat(Sql.longs(to, "SELECT count(DISTINCT value) FROM archive"))
                    .containsExactly(2 * 5 * 3_000L);
        }
    }

    @Test
    void followsPostgresToo(@TempDir Path first, @TempDir Path second)
            throws IOException, SQLException {
        try (SourceServer primary = new SourceServer(first, 15);
                LocalNode standby = new LocalNode(second)) {
            Sql.execute(primary.url("postgres"), "CREATE DATABASE shop");
            from = primary.url("shop");
            to = standby.url("shop");
            cluster = standby.url("quorate");
            Sql.execute(from, JOBS);
            run(0, "standby", "create");
            Sql.execute(from, BURST);
            await("archive");
            assertThat(Sql.longs(to, "SELECT last_value FROM ticket")).containsExactly(3_000L);
            Sql.execute(from, "SELECT setval('ticket', 7)");
            await("ticket WHERE last_value = 7");
            run(0, "standby", "promote");
            assertThat(Sql.longs(to, "SELECT nextval('ticket')")).containsExactly(8L);
        }
    }

    /// The version gives the primary the rules that it would have from release 0.4.0.
    @Test
    void sortsAsAPrimaryFromAnOlderRelease(@TempDir Path first, @TempDir Path second)
            throws IOException, SQLException {
        try (LocalNode primary = new LocalNode(first);
                LocalNode standby = new LocalNode(second)) {
            create(
                    primary,
                    standby,
                    "TEMPLATE template0 LOCALE 'en_US.UTF-8' COLLATION_VERSION 'quorate 4'",
                    """
                    CREATE COLLATION "Older" (locale = 'en_US.UTF-8', version = 'quorate 4'); CREATE COLLATION newer (locale = 'en_US.UTF-8');
                    CREATE TABLE city (name text PRIMARY KEY) PARTITION BY RANGE (name);
                    CREATE TABLE new_cities PARTITION OF city FOR VALUES FROM ('New York') TO ('Newark'); INSERT INTO city VALUES ('New Zion')
                    """);
            String orders =
                    """
                    SELECT unnest(ARRAY[a < b, a < b COLLATE "en_US", a < b COLLATE "Older", a < b COLLATE newer, '"¿"' @? '$ ? (@ like_regex "[[:punct:]]")'])::int
                    FROM (VALUES ('New York', 'Newark')) names (a, b)
                    """;
            assertThat(Sql.longs(to, orders))
                    .isEqualTo(Sql.longs(from, orders))
                    .containsExactly(1L, 1L, 1L, 0L, 0L);
            assertThat(run(0, "migrate", "verify")).doesNotContain("sorts");

            // A standby that release 0.5.0 created has the newer rules.
            Sql.execute(
                    to,
                    maintaining(
                            "DROP COLLATION \"Older\"; CREATE COLLATION \"Older\" (locale = 'en_US.UTF-8')"));
            assertThat(run(0, "standby", "create"))
                    .contains("WARNING: collation public.\"Older\" sorts differently");
        }
    }

    /// The version gives the primary the rules that it would have from release 0.5.0.
    @Test
    void keepsTheOlderRulesOfCUtf8(@TempDir Path first, @TempDir Path second)
            throws IOException, SQLException {
        try (LocalNode primary = new LocalNode(first);
                LocalNode standby = new LocalNode(second)) {
            create(
                    primary,
                    standby,
                    "TEMPLATE template0 LOCALE 'C.UTF-8' COLLATION_VERSION 'quorate 4'",
                    """
                    CREATE COLLATION older (locale = 'C.UTF-8', version = 'quorate 4'); CREATE COLLATION newer (locale = 'C.UTF-8');
                    CREATE TABLE street (name text PRIMARY KEY CHECK (upper(name) = 'SS')); INSERT INTO street VALUES ('ß')
                    """);
            assertThat(
                            Sql.longs(
                                    to,
                                    "SELECT length(unnest(ARRAY[upper(name), upper(name COLLATE older) COLLATE \"C\", upper(name COLLATE newer) COLLATE \"C\"])) FROM street"))
                    .containsExactly(2L, 2L, 1L);
        }
    }

    @Test
    void keepsTheRulesOfAnUpgradedDefaultDatabase(@TempDir Path first, @TempDir Path second)
            throws IOException, SQLException {
        try (LocalNode primary = new LocalNode(first);
                LocalNode standby = new LocalNode(second)) {
            create(
                    primary,
                    standby,
                    "TEMPLATE template0 LOCALE 'C' COLLATION_VERSION 'quorate 7'",
                    "CREATE TABLE street (name text PRIMARY KEY CHECK (upper(name) = 'SS')); INSERT INTO street VALUES ('ß')");
            assertThat(Sql.longs(to, "SELECT length(upper(name)) FROM street")).containsExactly(2L);
        }
    }

    private static String maintaining(String statements) {
        return "BEGIN READ WRITE; SET LOCAL quorate_migrate.maintenance = on;"
                + statements
                + "; COMMIT";
    }

    private void create(LocalNode primary, LocalNode standby) throws SQLException {
        create(primary, standby, "", SHOP);
    }

    private void create(LocalNode primary, LocalNode standby, String options, String schema)
            throws SQLException {
        from = primary.url("shop");
        to = standby.url("shop");
        cluster = standby.url("quorate");
        Sql.execute(primary.url("quorate"), "CREATE DATABASE shop " + options);
        Sql.execute(from, schema);
        run(0, "standby", "create");
    }

    /// Restarts the subscription, which then checks the primary at once.
    private void awaitUnfollowed(String expected) throws SQLException {
        Sql.execute(
                to,
                maintaining(
                        "DO $$ BEGIN EXECUTE (SELECT format('ALTER SUBSCRIPTION %s SET (binary = %s)', subname, (NOT subbinary)::text) FROM pg_subscription); END $$"));
        await("quorate_internal.subscriptions WHERE state = 'incomplete'");
        assertThat(
                        Sql.longs(
                                to,
                                "SELECT (CASE unfollowed WHEN '"
                                        + expected
                                        + "' THEN '1' ELSE unfollowed END)::int FROM quorate_internal.subscriptions"))
                .containsExactly(1L);
    }

    private void await(String rows) {
        Await.until(rows, () -> !Sql.longs(to, "SELECT 1 FROM " + rows).isEmpty());
    }

    private String run(int status, String... command) {
        StringWriter output = new StringWriter();
        String[] arguments =
                Stream.concat(
                                Stream.of(command),
                                Stream.of(
                                        "--source=" + from,
                                        "--url=" + cluster,
                                        "--pg-bin=" + Prerequisite.postgres(15).require()))
                        .toArray(String[]::new);
        assertThat(QuorateCommand.run(new PrintWriter(output, true), arguments))
                .as("%s", output)
                .isEqualTo(status);
        return output.toString();
    }
}
