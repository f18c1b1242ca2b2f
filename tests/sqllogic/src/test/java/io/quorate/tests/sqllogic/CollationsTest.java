package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generated comparisons, sorts and changes under ICU collations answer as in PostgreSQL, on three nodes, over a plain
/// table, one with split indexes and a partitioned one. The characters are those whose order ICU's versions agree on.
/// The collations are those of columns, then the default of a database, then a nondeterministic one.
@Scaled
final class CollationsTest {
    private static final int QUERIES = Integer.getInteger("quorate.queries", Tier.size(50, 2_000));
    private static final int ROWS = 150;
    private static final String CHARACTERS = "aAäÄbBeéöZzåß19 _";
    private static final String COLUMNS =
            """
            (id int NOT NULL, de text COLLATE "de-x-icu", sv varchar(9) COLLATE "sv-x-icu",
             padded char(4) COLLATE "de-x-icu", plain text)\
            """;

    private final SplittableRandom random = new SplittableRandom(seed());

    @Test
    void answersAreThoseOfPostgres(@TempDir Path data) throws IOException, InterruptedException {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (PostgresServer server = PostgresServer.start();
                LocalCluster cluster =
                        LocalCluster.start(
                                3,
                                data,
                                1,
                                NodeFaults.NONE,
                                (node, reason, cause) -> {
                                    throw new AssertionError(node + " halts: " + reason, cause);
                                })) {
            InetSocketAddress gateway =
                    new InetSocketAddress(
                            host, cluster.listen(host.getHostAddress(), 0, true).getLast());
            try (PostgresConnection postgres = server.connect();
                    PostgresConnection quorate =
                            new PostgresConnection(gateway, QuorateSql.DATABASE)) {
                compare(postgres, quorate, tables("id"), this::statement);
                String create =
                        "CREATE DATABASE english TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en-US'";
                run(postgres, create);
                run(quorate, create);
            }
            try (PostgresConnection postgres = server.connect("english");
                    PostgresConnection quorate = new PostgresConnection(gateway, "english")) {
                compare(
                        postgres,
                        quorate,
                        tables("plain, id").replace(" COLLATE \"de-x-icu\"", ""),
                        this::statement);
                EqualityStatements equalities = new EqualityStatements(random);
                compare(
                        postgres,
                        quorate,
                        "DROP TABLE heap, indexed, parted;" + equalities.tables(),
                        equalities::statement);
            }
        }
    }

    /// @param statements gives one for the name of a table
    private void compare(
            PostgresConnection postgres,
            PostgresConnection quorate,
            String tables,
            UnaryOperator<String> statements) {
        run(postgres, tables);
        // PostgreSQL 15 can prune the default partition wrongly, as for min() with an IN list.
        run(postgres, "SET enable_partition_pruning = off");
        run(quorate, tables);
        run(quorate, "ALTER TABLE heap SPLIT AT RANDOM 2 SEED " + seed());
        run(quorate, "ALTER TABLE indexed SPLIT AT RANDOM 2 SEED " + seed());
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < QUERIES && differences.size() < 10; i++) {
            if (i == QUERIES / 2) {
                run(quorate, "ANALYZE");
            }
            run(quorate, setting());
            String sql = statements.apply(pick("heap", "indexed", "indexed", "parted"));
            Answer expected = postgres.ask(withUnicodeCase(withoutSemiJoin(sql)));
            Answer actual = quorate.ask(sql);
            assertThat(expected).as(sql).isInstanceOf(Answer.Rows.class);
            if (!actual.equals(expected)) {
                differences.add("%s\nPostgreSQL: %s\nQuorate: %s".formatted(sql, expected, actual));
            }
        }
        assertThat(differences).as("-Dquorate.seed=" + seed()).isEmpty();
        run(quorate, "ADMIN CHECK TABLE heap, indexed, parted");
    }

    /// PostgreSQL 15 can deduplicate the inner side of a semi-join by the column's collation instead of the comparison's,
    /// and then misses rows. OFFSET makes it run the subquery for each row.
    private static String withoutSemiJoin(String sql) {
        return sql.replace("AND i.id < 9)", "AND i.id < 9 OFFSET 0)");
    }

    /// Quorate's `C` maps the case of all letters, as the manual says. PostgreSQL's maps only ASCII.
    private static String withUnicodeCase(String sql) {
        return sql.replace("COLLATE \"C\") ILIKE", "COLLATE \"und-x-icu\") ILIKE");
    }

    private static void run(PostgresConnection connection, String sql) {
        assertThat(connection.ask(sql)).as(sql).isInstanceOf(Answer.Rows.class);
    }

    private String tables(String primaryKey) {
        String rows =
                IntStream.range(0, ROWS)
                        .mapToObj(id -> "(%d, %s)".formatted(id, joined(4, this::wordOrNull)))
                        .collect(Collectors.joining(", "));
        return """
        CREATE COLLATION numbers (provider = icu, locale = 'und-u-kn-true-kf-upper');
        CREATE TABLE heap %1$s;
        CREATE TABLE indexed %1$s;
        ALTER TABLE indexed ADD PRIMARY KEY (%3$s);
        CREATE INDEX ON indexed (de);
        CREATE UNIQUE INDEX ON indexed (sv DESC NULLS LAST, id) INCLUDE (de);
        CREATE INDEX ON indexed (padded NULLS FIRST, de DESC);
        CREATE INDEX ON indexed (plain COLLATE numbers);
        CREATE INDEX ON indexed (de COLLATE "C");
        CREATE INDEX ON indexed (lower(de)) WHERE sv < 'z';
        CREATE TABLE parted %1$s PARTITION BY RANGE (de);
        CREATE TABLE low PARTITION OF parted FOR VALUES FROM ('1') TO ('B');
        CREATE TABLE high PARTITION OF parted FOR VALUES FROM ('B') TO ('z');
        CREATE TABLE rest PARTITION OF parted DEFAULT;
        CREATE INDEX ON parted (de);
        INSERT INTO heap VALUES %2$s;
        INSERT INTO indexed SELECT * FROM heap WHERE (%3$s) IS NOT NULL;
        INSERT INTO parted SELECT * FROM heap
        """
                .formatted(COLUMNS, rows, primaryKey);
    }

    private String setting() {
        return "SET "
                + pick(
                        "enable_seqscan = off",
                        "enable_seqscan = on",
                        "enable_hashjoin = off",
                        "enable_hashjoin = on",
                        "distributed_queries = on",
                        "distributed_queries = auto");
    }

    private String statement(String table) {
        String value = value();
        String from = " FROM %s t WHERE %s".formatted(table, condition());
        String order = value + pick("", " DESC", " NULLS FIRST", " DESC NULLS LAST");
        return switch (random.nextInt(10)) {
            case 0, 1 -> "SELECT id, %s%s ORDER BY %s, id LIMIT 7".formatted(value, from, order);
            case 2 -> "SELECT id%s ORDER BY %s, %s, id".formatted(from, order, value());
            case 3 -> "SELECT %s(%s)%s".formatted(pick("min", "max"), value, from);
            case 4 ->
                    "SELECT %s, max(%s), array_agg(id ORDER BY %s, id)%s GROUP BY 1 ORDER BY 1"
                            .formatted(value, value(), value(), from);
            case 5 ->
                    "SELECT id, rank() OVER (ORDER BY %s), greatest(%s, %s)%s ORDER BY id"
                            .formatted(order, value, word(), from);
            case 6 -> "SELECT DISTINCT ON (%s) id%s ORDER BY %s, id".formatted(value, from, order);
            case 7 ->
                    "SELECT u.id, count(*) FROM heap u JOIN %s t ON %s %s u.plain WHERE u.id < 9 GROUP BY 1 ORDER BY 1"
                            .formatted(table, value, pick("=", "<", ">="));
            case 8 ->
                    "SELECT de%s UNION %s SELECT plain FROM indexed WHERE id < 20 ORDER BY 1 LIMIT 15"
                            .formatted(from, pick("", "ALL"));
            default ->
                    "WITH changed AS (UPDATE %s t SET de = %s, sv = %s WHERE id %% 7 = %d AND %s RETURNING id) SELECT id FROM changed ORDER BY 1"
                            .formatted(table, wordOrNull(), word(), random.nextInt(7), condition());
        };
    }

    private String condition() {
        String value = value();
        return switch (random.nextInt(10)) {
            case 0, 1 -> "%s %s %s".formatted(value, pick("<", "<=", ">", ">=", "="), word());
            case 2 -> "%s %s %s".formatted(word(), pick("<", ">="), value);
            case 3 -> "%s BETWEEN SYMMETRIC %s AND %s".formatted(value, word(), word());
            case 4 -> "(%s, id) %s (%s, 70)".formatted(value, pick("<", ">="), word());
            case 5 -> "%s %s '%s%%'".formatted(value, pick("LIKE", "ILIKE"), character());
            case 6 -> "%s IN (%s)".formatted(value, joined(5, this::word));
            case 7 -> "(%s %s %s)".formatted(condition(), pick("AND", "OR"), condition());
            case 8 ->
                    "%s > (SELECT plain FROM heap WHERE id = %d)"
                            .formatted(value, random.nextInt(ROWS));
            default -> pick("true", "sv < 'z'", value + " IS NOT NULL");
        };
    }

    private String value() {
        String column = "t." + pick("de", "de", "sv", "padded", "plain");
        return switch (random.nextInt(8)) {
            case 0 -> "(%s COLLATE %s)".formatted(column, pick("\"C\"", "numbers", "\"sv-x-icu\""));
            // Padded like char(4): of equal values that look different, a group may show either.
            case 1 -> pick("lower(%s)", "(%s || 'a')", "coalesce(%s, 'B   ')").formatted(column);
            default -> column;
        };
    }

    private String wordOrNull() {
        return random.nextInt(12) == 0 ? "NULL" : word();
    }

    private String word() {
        return IntStream.range(0, random.nextInt(4))
                .mapToObj(_ -> character())
                .collect(Collectors.joining("", "'", "'"));
    }

    private String character() {
        return String.valueOf(CHARACTERS.charAt(random.nextInt(CHARACTERS.length())));
    }

    private static String joined(int count, Supplier<String> each) {
        return IntStream.range(0, count)
                .mapToObj(_ -> each.get())
                .collect(Collectors.joining(", "));
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
