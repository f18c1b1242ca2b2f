package io.quorate.tests.sqllogic;

import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Generates statements under a collation that ignores case and accents. A group may show any of its spellings, so
/// results show those only [#folded].
record EqualityStatements(SplittableRandom random) {
    String tables() {
        String rows =
                IntStream.range(0, 120)
                        .mapToObj(id ->
                                "(%d, %s, %s, %s)"
                                        .formatted(id, word(), wordOrNull(), wordOrNull()))
                        .collect(Collectors.joining(", "));
        return
"""
CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
CREATE TABLE names (name text COLLATE loose PRIMARY KEY);
CREATE TABLE heap (id int, a text COLLATE loose, b varchar(5) COLLATE loose, plain text);
CREATE TABLE indexed (LIKE heap, PRIMARY KEY (a, id));
CREATE INDEX ON indexed (b DESC) INCLUDE (plain);
CREATE INDEX ON indexed (plain COLLATE loose, a COLLATE "C");
CREATE INDEX ON indexed (plain);
CREATE TABLE parted (LIKE heap) PARTITION BY LIST (a);
CREATE TABLE listed PARTITION OF parted FOR VALUES IN ('a', 'Ab', 'é') PARTITION BY RANGE (b);
CREATE TABLE low PARTITION OF listed FOR VALUES FROM ('A') TO ('B');
CREATE TABLE high PARTITION OF listed DEFAULT;
CREATE TABLE rest PARTITION OF parted DEFAULT PARTITION BY HASH (b);
CREATE TABLE even PARTITION OF rest FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE odd PARTITION OF rest FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO heap VALUES %s;
INSERT INTO indexed SELECT * FROM heap;
INSERT INTO parted SELECT * FROM heap
"""
                .formatted(rows);
    }

    String statement(String table) {
        String value = value();
        String from = " FROM %s t WHERE %s".formatted(table, condition());
        return switch (random.nextInt(13)) {
            case 0, 1 ->
                    "SELECT *%s ORDER BY %s %s, id LIMIT 9"
                            .formatted(from, value, pick("", "DESC"));
            case 2 ->
                    folded(
                            "SELECT %s, count(DISTINCT %s), sum(id)%s GROUP BY %s"
                                    .formatted(
                                            value,
                                            value(),
                                            from,
                                            pick("1", "ROLLUP (1)", "1, " + value())));
            case 3 -> folded("SELECT DISTINCT %s, id %% 2%s".formatted(value, from));
            case 4 ->
                    folded(
                            "SELECT %s%s %s %s SELECT plain FROM heap WHERE id < 15"
                                    .formatted(
                                            value,
                                            from,
                                            pick("UNION", "INTERSECT", "EXCEPT"),
                                            pick("", "ALL")));
            case 5 ->
                    "SELECT id, count(*) OVER (PARTITION BY %s ORDER BY %s)%s ORDER BY id"
                            .formatted(value, value(), from);
            case 6 -> "SELECT DISTINCT ON (%s) id%s ORDER BY %s, id".formatted(value, from, value);
            case 7 ->
                    "SELECT count(*), sum(t.id) FROM (SELECT %s AS v FROM heap WHERE id < 9) u %s JOIN %s t ON %s = v WHERE %s"
                            .formatted(
                                    pick("b", "plain"),
                                    pick("", "LEFT", "FULL"),
                                    table,
                                    value,
                                    condition());
            case 8 ->
                    folded(
                            "SELECT min(%s), max(%s), array_agg(DISTINCT %s)%s"
                                    .formatted(value, value, value(), from));
            case 9 ->
                    "SELECT t.id, u.id, u.a FROM indexed u JOIN %s t USING (%s) WHERE t.id < 9 ORDER BY 1, 2"
                            .formatted(table, pick("a", "a, b"));
            case 10 ->
                    "INSERT INTO names VALUES (%s) ON CONFLICT (name) DO %s RETURNING *, (SELECT array_agg(name ORDER BY name) FROM names)"
                            .formatted(word(), pick("NOTHING", "UPDATE SET name = excluded.name"));
            case 11 -> folded("SELECT %s(%s)%s".formatted(pick("min", "max"), value, from));
            default ->
                    "WITH changed AS (UPDATE %s t SET a = %s, b = %s WHERE id %% 7 = %d AND %s RETURNING *) SELECT * FROM changed ORDER BY id"
                            .formatted(
                                    table,
                                    pick("upper(a)", "lower(a)", word()),
                                    wordOrNull(),
                                    random.nextInt(7),
                                    condition());
        };
    }

    private static String folded(String query) {
        return "SELECT translate(q::text, 'AäÄBEéÉ', 'aaabeee') COLLATE \"C\" FROM (%s) q ORDER BY 1"
                .formatted(query);
    }

    private String condition() {
        String value = value();
        return switch (random.nextInt(12)) {
            case 0, 1, 2 ->
                    "%s %s %s"
                            .formatted(
                                    value,
                                    pick("=", "=", "<>", "<", ">=", "IS DISTINCT FROM"),
                                    word());
            case 3 ->
                    "%s %s IN (%s, %s, %s)"
                            .formatted(
                                    value,
                                    pick("", "NOT"),
                                    word(),
                                    word(),
                                    pick(word(), "t.plain"));
            case 4 -> "%s = ANY (ARRAY[%s, %s])".formatted(value, word(), wordOrNull());
            case 5 ->
                    "%s %s IN (SELECT plain FROM heap WHERE id < 4)"
                            .formatted(value, pick("", "NOT"));
            case 6 -> "(%s, t.id %% 2) %s (%s, 1)".formatted(value, pick("=", "<>", ">="), word());
            case 7, 8 -> "(%s %s %s)".formatted(condition(), pick("AND", "OR"), condition());
            case 9 -> "EXISTS (SELECT FROM indexed i WHERE i.a = %s AND i.id < 9)".formatted(value);
            case 10 ->
                    pick("CASE %s WHEN %s THEN true END", "nullif(%s, %s) IS NULL")
                            .formatted(value, word());
            default -> pick("true", value + " IS NULL", "t.a = t.plain");
        };
    }

    private String value() {
        return pick(
                "t.a",
                "t.a",
                "t.b",
                "t.b",
                "t.plain",
                "(t.plain COLLATE loose)",
                "(t.a COLLATE \"C\")",
                "(t.b || '')");
    }

    private String wordOrNull() {
        return random.nextInt(10) == 0 ? "NULL" : word();
    }

    private String word() {
        return "'" + pick("a", "A", "ä", "b", "B", "e", "é") + pick("", "", "a", "b", "B") + "'";
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
