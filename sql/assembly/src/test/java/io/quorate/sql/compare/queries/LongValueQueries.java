package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import java.util.List;

/// Generates statements that pass long values through joins, sorts, windows and subqueries, and then
/// use all, a part or nothing of them. Some change the rows before their values are read.
///
/// A *source* has the columns of the table `page`. Its `id` is unique in the table, and decides the
/// other columns.
final class LongValueQueries {
    /// The values are NULL, short, of one piece or of several, and many are equal. The texts have
    /// characters of each length, so the ends of their pieces fall within characters.
    static final List<String> DEFINITIONS =
            List.of(
                    "DROP TABLE IF EXISTS page, team",
                    "CREATE TABLE page (id int PRIMARY KEY, team int, rank int, body text, data bytea)",
                    "CREATE INDEX ON page (team)",
                    """
                    INSERT INTO page SELECT g, g % 5, g * 7 % 24, body, convert_to(reverse(body), 'UTF8')
                    FROM generate_series(1, 24) g, LATERAL (SELECT chr(97 + g % 11) || repeat(g % 11 || 'aé€😀',
                        CASE g % 11 WHEN 0 THEN NULL WHEN 1 THEN 2 WHEN 2 THEN 50000 ELSE 1600 END) AS body) b\
                    """,
                    "CREATE TABLE team (id int, name text)",
                    "INSERT INTO team SELECT g, 'team ' || g % 3 FROM generate_series(1, 6) g",
                    """
                    CREATE OR REPLACE FUNCTION erase(n int) RETURNS int LANGUAGE sql
                    AS 'UPDATE page SET body = ''erased'', data = NULL WHERE id = n; SELECT n'\
                    """,
                    "ANALYZE");

    private static final List<String> SOURCES =
            List.of(
                    "SELECT p.* FROM %1$s p JOIN team t ON t.id = p.team WHERE t.name = 'team %3$d'",
                    "SELECT p.* FROM team t LEFT JOIN %1$s p ON t.id = p.rank + %3$d",
                    "SELECT p.* FROM %1$s p FULL JOIN team t ON t.id = p.id",
                    "SELECT p.* FROM %1$s p JOIN team t ON t.id < p.team + %3$d AND t.id > 3",
                    "SELECT q.* FROM %1$s p JOIN page q ON q.id = p.rank AND p.team >= %3$d",
                    "SELECT q.* FROM %1$s p JOIN %2$s q ON q.id = p.rank AND q.body <> p.body",
                    "SELECT q.* FROM %1$s p JOIN %2$s q ON q.body = p.body AND q.id > p.id + %3$d",
                    "SELECT * FROM %1$s p WHERE EXISTS (SELECT FROM %2$s q WHERE q.rank = p.id)",
                    "SELECT * FROM %1$s p WHERE id > 20 OR data IN (SELECT data FROM page WHERE team = p.id)",
                    "SELECT p.* FROM team t, LATERAL (SELECT * FROM %1$s p WHERE team = t.id ORDER BY id LIMIT 2) p",
                    "SELECT * FROM %1$s p ORDER BY rank LIMIT 7 OFFSET %3$d",
                    "SELECT * FROM %1$s p ORDER BY body DESC, id LIMIT 9",
                    "SELECT * FROM %1$s p ORDER BY team, data, id OFFSET 3",
                    "SELECT * FROM %1$s p ORDER BY id LIMIT 10 OFFSET %3$d",
                    "SELECT DISTINCT * FROM %1$s p",
                    "SELECT DISTINCT ON (team) * FROM %1$s p ORDER BY team, id",
                    "SELECT DISTINCT ON (body) * FROM %1$s p ORDER BY body, id",
                    "SELECT id, team, rank, body, data FROM (SELECT *, rank() OVER (PARTITION BY %4$s ORDER BY id) n"
                            + " FROM %1$s p) w WHERE n <= 2",
                    "SELECT id, team, rank, first_value(body) OVER (PARTITION BY id) body, data FROM %1$s p",
                    "SELECT * FROM %1$s p UNION ALL SELECT * FROM %2$s q WHERE team = %3$d",
                    "SELECT * FROM %1$s p EXCEPT SELECT * FROM %2$s q WHERE team = %3$d",
                    "WITH w AS MATERIALIZED (SELECT * FROM %1$s p) SELECT * FROM w WHERE rank IN (SELECT id FROM w)",
                    "SELECT id, team, rank, (SELECT body FROM page WHERE rank = p.rank) body, data FROM %1$s p",
                    "SELECT * FROM %1$s p WHERE %5$s IS NOT NULL",
                    "SELECT * FROM %1$s p WHERE octet_length(body) > 100 AND left(body, 1) > 'c'");

    /// Around the start and the end of a value, and the end of a first piece in characters and in bytes.
    private static final List<Integer> POSITIONS =
            List.of(
                    -3,
                    0,
                    1,
                    2,
                    7_999,
                    119_155,
                    119_157,
                    250_000,
                    262_143,
                    262_145,
                    550_000,
                    Integer.MAX_VALUE);

    private static final List<Integer> LENGTHS =
            List.of(0, 1, 5, 5, 140_000, 300_000, 2_000_000_000);

    private final Chance random;

    private LongValueQueries(Chance random) {
        this.random = random;
    }

    /// Returns statements for one session. They leave the tables as they were.
    static List<String> statements(long seed, long number) {
        return new LongValueQueries(new Chance(seed, number)).statements();
    }

    private List<String> statements() {
        String cursor = " CURSOR FOR SELECT id, %s FROM %s s ORDER BY id";
        return switch (random.below(14)) {
            case 0 -> List.of("BEGIN", change(), query(), "ROLLBACK");
            case 1 ->
                    List.of(
                            "BEGIN",
                            change() + " RETURNING page.id, " + use(),
                            query(),
                            "ROLLBACK");
            case 2 ->
                    List.of(
                            "BEGIN",
                            change(),
                            "DECLARE c" + cursor.formatted(use(), source(1)),
                            "FETCH 2 c",
                            change(),
                            "FETCH ALL c",
                            "ROLLBACK");
            case 3 ->
                    List.of(
                            "DECLARE c"
                                    + cursor.replace("CURSOR", "CURSOR WITH HOLD")
                                            .formatted(use(), source(1)),
                            "BEGIN",
                            change(),
                            "FETCH ALL c",
                            "ROLLBACK",
                            "CLOSE c");
            case 4 ->
                    List.of("BEGIN", "WITH c AS (%s) %s".formatted(change(), query()), "ROLLBACK");
            case 5 ->
                    List.of(
                            "BEGIN",
                            "SELECT id, %s FROM (SELECT *, erase(id) FROM %s p ORDER BY erase OFFSET 0) s"
                                    .formatted(use(), source(1)),
                            "ROLLBACK");
            case 6 ->
                    List.of(
                            "SELECT id, %s FROM (SELECT * FROM page ORDER BY rank LIMIT 4 FOR UPDATE) s"
                                    .formatted(use()));
            default -> List.of(query());
        };
    }

    private String query() {
        String from = source(random.below(3));
        return switch (random.below(6)) {
            case 0 -> "SELECT * FROM %s s ORDER BY id LIMIT 3".formatted(from);
            case 1 ->
                    "SELECT team, count(%s), count(DISTINCT data), sum(octet_length(%s)) FROM %s s GROUP BY team"
                            .formatted(value(), value(), from);
            default -> "SELECT id, %s, %s FROM %s s".formatted(use(), use(), from);
        };
    }

    private String source(int depth) {
        if (depth == 0) {
            return "page";
        }
        String query =
                random.oneOf(SOURCES)
                        .formatted(
                                source(depth - 1),
                                source(random.below(depth)),
                                random.below(3),
                                random.oneOf("team", "body"),
                                value());
        return "(" + query + ")";
    }

    private String use() {
        return switch (random.below(8)) {
            case 0 -> value() + " IS NULL";
            case 1 -> "octet_length(%s)".formatted(value());
            case 2 -> "md5(left(%s, %d))".formatted(text(), random.oneOf(POSITIONS));
            case 3 -> "md5(substr(%s, %d))".formatted(value(), random.oneOf(POSITIONS));
            case 4, 5 ->
                    "md5(substring(%s FROM %d FOR %d))"
                            .formatted(value(), random.oneOf(POSITIONS), random.oneOf(LENGTHS));
            default -> "md5(%s)".formatted(value());
        };
    }

    private String value() {
        return random.in100(40) ? "data" : text();
    }

    private String text() {
        return random.oneOf(
                "body",
                "body",
                "body::varchar",
                "coalesce(body, 'none')",
                "CASE WHEN rank % 2 = 0 THEN body ELSE 'odd' END");
    }

    private String change() {
        String rows = "team = " + random.below(5);
        return switch (random.below(5)) {
            case 0 -> "DELETE FROM page WHERE " + rows;
            case 1 -> "UPDATE page SET body = body || 'x', data = data WHERE " + rows;
            case 2 -> "UPDATE page SET id = id + 100, body = %s WHERE %s".formatted(text(), rows);
            case 3 ->
                    "UPDATE page SET body = coalesce(s.other, body) FROM (SELECT DISTINCT id n, body other FROM %s p) s WHERE rank = n"
                            .formatted(source(1));
            default -> "UPDATE page SET body = %s, data = coalesce(NULL, data)".formatted(text());
        };
    }
}
