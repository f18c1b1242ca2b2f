package io.quorate.tests.clients;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A split table with random indexes answers as a copy without any.
@ExtendWith(ClusterExtension.class)
@Scaled
class RandomIndexesTest {
    private static final int ROWS = 120;
    private static final int QUERIES = 40;

    /// Splitting takes seconds, so only some seeds do it.
    private static final int SPLIT_EVERY = 5;

    private static final String INTEGERS = "0;1;2;-1;255;256;32767;-32768";
    private static final String WIDE_INTEGERS = "32768;-32769;3000000000;-3000000000;1.5";
    private static final String FLOATS = "'0';'0.1';'-1.5';'NaN';'Infinity';'-Infinity'";
    private static final String OTHER_FLOATS =
            "0.1::float8;0.1::float4;'-0'::float8;1e300::float8;1";
    private static final String TEXTS =
            "'';'a';'ab';'a%';'abcdefgh';'abcdefghi';'b';'é';chr(55295);chr(65535);chr(1114111)";

    /// In Berlin, 02:00 to 03:00 is skipped on the first day and comes twice on the second.
    private static final String TIMES =
            "'2024-03-31';'2024-03-31 02:30';'2024-03-31 03:10';'2024-10-27 02:30';'2024-10-28';'infinity';'-infinity'";

    private static final String OTHER_TIMES =
            "date '2024-03-31';date '400000-01-01';date 'infinity';timestamp '2024-03-31 02:30';timestamp '2024-10-28';timestamptz '2024-03-31 03:20';timestamptz '2024-03-31 03:30';timestamptz '2024-10-27 02:40+02';timestamptz '2024-10-28';timestamptz '-infinity';now()";

    /// @param values what rows hold, separated by semicolons
    /// @param operands what else they are compared with
    private record Type(String name, String values, String operands) {}

    private static final List<Type> TYPES =
            List.of(
                    new Type("int2", INTEGERS, WIDE_INTEGERS),
                    new Type("text", TEXTS, "'aa';'ab'::name"),
                    new Type("timestamp", TIMES, OTHER_TIMES),
                    new Type("float4", FLOATS, OTHER_FLOATS),
                    new Type("date", TIMES, OTHER_TIMES),
                    new Type("bool", "true;false", "true"),
                    new Type("varchar(9)", TEXTS, "'abcdefghij';'a '::char(2)"),
                    new Type("numeric", FLOATS, "0.10;1"),
                    new Type("timestamptz", TIMES, OTHER_TIMES),
                    new Type("int8", INTEGERS, WIDE_INTEGERS),
                    new Type("char(3)", "'';'a';'ab';'b'", "'a  ';'a '::text"),
                    new Type("float8", FLOATS, OTHER_FLOATS),
                    new Type("int[]", "'{}';'{1}';'{1,2}';'{NULL}'", "'{0}'::int[]"),
                    new Type("interval", "'0';'1 day';'-1 hour';'1 month'", "interval '30 days'"),
                    new Type("int4", INTEGERS, WIDE_INTEGERS));

    private final List<Type> types = new ArrayList<>();
    private final List<List<Integer>> indexes = new ArrayList<>();
    private Random random;

    @Test
    void indexesDoNotChangeAnswers(TestCluster cluster) throws SQLException {
        int byIndex = 0;
        Seeds seeds = Seeds.of(2, 200);
        for (int seed : seeds) {
            try (Connection connection = cluster.connect()) {
                random = new Random(new SplittableRandom(seed).nextLong());
                String[] setup = setup(seed);
                execute(connection, setup);
                for (int i = 0; i < 2 * QUERIES; i++) {
                    if (i == QUERIES) {
                        execute(connection, "BEGIN");
                    }
                    if (i >= QUERIES && i % 10 == 0) {
                        compare(connection, change(), setup);
                    }
                    String sql = select();
                    compare(connection, sql, setup);
                    byIndex +=
                            query(connection, "EXPLAIN " + sql.replace("@", "ri_indexed"))
                                            .toString()
                                            .contains("Index")
                                    ? 1
                                    : 0;
                }
                execute(
                        connection,
                        "COMMIT",
                        "ADMIN CHECK TABLE ri_indexed",
                        "DROP TABLE ri_indexed, ri_plain");
            }
        }
        assertThat(byIndex)
                .as("queries that used an index")
                .isGreaterThan(seeds.drawn() * QUERIES / 2);
    }

    private static void compare(Connection connection, String sql, String[] setup)
            throws SQLException {
        assertThat(query(connection, sql.replace("@", "ri_indexed")))
                .as("%s;\n%s", String.join(";\n", setup), sql)
                .isEqualTo(query(connection, sql.replace("@", "ri_plain")));
    }

    private String[] setup(int seed) {
        types.clear();
        indexes.clear();
        for (int i = 0; i < 3; i++) {
            types.add(TYPES.get(Math.floorMod(3L * seed + i * (1L + seed / 5), TYPES.size())));
        }
        String columns = "id int, " + repeat(3, ", ", i -> "c" + i + " " + types.get(i).name());
        String key = oneOf("", ", PRIMARY KEY (id)", ", PRIMARY KEY (c0, id)");
        List<String> sql =
                new ArrayList<>(
                        List.of(
                                "SET TimeZone = 'Europe/Berlin'",
                                "CREATE TABLE ri_plain (" + columns + ")",
                                "CREATE TABLE ri_indexed (" + columns + key + ")"));
        for (int i = 0; i < 3; i++) {
            List<Integer> index = List.of(i, (i + 1 + random.nextInt(2)) % 3);
            indexes.add(index);
            sql.add(
                    oneOf(
                                    "CREATE INDEX ON ri_indexed (%s)",
                                    "CREATE INDEX ON ri_indexed (%s) INCLUDE (id, c0, c1, c2)",
                                    "CREATE UNIQUE INDEX ON ri_indexed (%s, id DESC)")
                            .formatted(repeat(2, ", ", at -> "c" + index.get(at) + direction())));
        }
        sql.add("CREATE INDEX ON ri_indexed (c1 DESC) WHERE c2 IS NOT NULL");
        sql.add(
                "INSERT INTO ri_plain VALUES "
                        + repeat(
                                ROWS,
                                ", ",
                                id ->
                                        "("
                                                + id
                                                + ", "
                                                + repeat(
                                                        3,
                                                        ", ",
                                                        i ->
                                                                random.nextInt(6) == 0
                                                                                && !key.contains(
                                                                                        "c" + i)
                                                                        ? "NULL"
                                                                        : value(i))
                                                + ")"));
        sql.add("INSERT INTO ri_indexed SELECT * FROM ri_plain");
        if (seed % SPLIT_EVERY == 0) {
            sql.add("ALTER TABLE ri_indexed SPLIT AT RANDOM 1 SEED " + seed);
        }
        return sql.toArray(String[]::new);
    }

    private String change() {
        int column = random.nextInt(3);
        return "WITH changed AS (%s WHERE id %% 4 = %d AND %s RETURNING id) SELECT id FROM changed ORDER BY id"
                .formatted(
                        oneOf("DELETE FROM @", "UPDATE @ SET c" + column + " = " + value(column)),
                        random.nextInt(4),
                        predicate(indexes.get(column), 1));
    }

    private String select() {
        List<Integer> index = indexes.get(random.nextInt(3));
        String where = predicate(index, random.nextInt(3));
        String limit = oneOf("", " LIMIT 1", " LIMIT 7", " LIMIT 20 OFFSET 3");
        String first = "c" + index.getFirst();
        String second = "c" + index.getLast();
        return switch (random.nextInt(7)) {
            case 0 -> "SELECT * FROM @ WHERE " + where + " ORDER BY id" + direction() + limit;
            case 1 ->
                    "SELECT %1$s FROM @ WHERE %2$s ORDER BY %1$s".formatted(first, where)
                            + direction()
                            + limit;
            case 2 ->
                    "SELECT %1$s FROM @ WHERE %2$s = %3$s AND %4$s ORDER BY %1$s"
                                    .formatted(second, first, operand(index.getFirst()), where)
                            + direction()
                            + limit;
            case 3 ->
                    "SELECT n, id FROM (VALUES %s) v (n, x, y) %s JOIN @ ON %s ORDER BY n, id"
                                    .formatted(
                                            repeat(
                                                    3,
                                                    ", ",
                                                    n ->
                                                            "(%d, %s, %s)"
                                                                    .formatted(
                                                                            n,
                                                                            value(index.getFirst()),
                                                                            value(
                                                                                    index
                                                                                            .getLast()))),
                                            oneOf("", "LEFT"),
                                            oneOf(
                                                            "%s = x",
                                                            "%s = x AND %s < y",
                                                            "%s = x OR %s = y",
                                                            "%s = x AND %s IS NULL")
                                                    .formatted(first, second))
                            + limit;
            case 4 ->
                    "SELECT %s, %s FROM @ WHERE %s ORDER BY 1%s, 2%s"
                                    .formatted(first, second, where, direction(), direction())
                            + limit;
            default ->
                    "SELECT * FROM @ WHERE %s ORDER BY %s, %s, %s"
                                    .formatted(
                                            where,
                                            first + direction(),
                                            second + direction(),
                                            "id" + direction())
                            + limit;
        };
    }

    private String predicate(List<Integer> index, int depth) {
        if (depth > 0) {
            return "("
                    + repeat(2, oneOf(" AND ", " AND ", " OR "), _ -> predicate(index, depth - 1))
                    + ")";
        }
        int column = index.get(random.nextInt(3) / 2);
        String name = "c" + column;
        String type = types.get(column).name();
        String row = "(c" + index.getFirst() + ", c" + index.getLast() + ")";
        IntFunction<String> pair =
                _ -> "(" + operand(index.getFirst()) + ", " + operand(index.getLast()) + ")";
        String operator = oneOf(" = ", " < ", " <= ", " > ", " >= ");
        return switch (random.nextInt(10)) {
            case 0 -> name + oneOf(" IS NULL", " IS NULL", " IS NOT NULL");
            case 1 -> name + " IN (" + repeat(3, ", ", _ -> value(column)) + oneOf(")", ", NULL)");
            case 2 -> row + operator + pair.apply(0);
            case 3 -> row + " IN (" + repeat(3, ", ", pair) + ")";
            case 4 -> name + " BETWEEN " + operand(column) + " AND " + operand(column);
            case 5 -> operand(column) + operator + name;
            case 6 ->
                    switch (type) {
                        case "text", "varchar(9)", "char(3)" ->
                                name
                                        + " LIKE "
                                        + oneOf(
                                                "'a\\%'",
                                                "'a_'", "'a %'", value(column) + " || '%'");
                        case "bool" ->
                                oneOf(
                                        name,
                                        "NOT " + name,
                                        name + " IS FALSE",
                                        name + " IS NOT TRUE");
                        case "int[]" -> name + " <> " + value(column);
                        default -> name + " = ANY (ARRAY[" + operand(column) + ", NULL])";
                    };
            case 7 -> "id" + operator + random.nextInt(ROWS);
            default -> name + operator + operand(column);
        };
    }

    private String value(int column) {
        Type type = types.get(column);
        return "(" + oneOf(type.values().split(";")) + ")::" + type.name();
    }

    private String operand(int column) {
        Type type = types.get(column);
        return switch (random.nextInt(12)) {
            case 0 -> "(SELECT NULL::" + type.name() + ")";
            case 1, 2, 3, 4, 5 -> oneOf(type.operands().split(";"));
            default -> value(column);
        };
    }

    private String direction() {
        return oneOf("", " DESC") + oneOf("", "", " NULLS FIRST", " NULLS LAST");
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static String repeat(int count, String separator, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(joining(separator));
    }
}
