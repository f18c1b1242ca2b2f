package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.locality.Shop.Placement;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Tables with hash-sharded keys and indexes answer random statements as their unsharded twins do, while they are split and
/// rebuilt.
@Scaled
class ShardedTwinsTest {
    private static final int STEPS = Tier.size(60, 400);

    /// `$` is the twin's schema, `{with}` perhaps the option, and `{9}` a number below 9.
    private static final String SCHEMA =
            """
            CREATE TABLE $.parent (id numeric PRIMARY KEY {with}, name citext UNIQUE {with})
            CREATE TABLE $.item (a int, b bigint, u numeric, v text COLLATE "de-x-icu", n int, tags int[], parent numeric, d int, \
            PRIMARY KEY (a, b) {with}, UNIQUE (u) {with}, UNIQUE (d) {with} DEFERRABLE)
            CREATE INDEX item_n ON $.item (n DESC, v) {with}
            CREATE INDEX item_parent ON $.item (parent, n) INCLUDE (v) {with}
            CREATE TABLE $.heap (n int, v text) {with}
            INSERT INTO $.parent SELECT i * 1.0, 'Name' || i FROM generate_series(0, 39) i
            INSERT INTO $.item SELECT i % 30, i, nullif(i, i / 7 * 7) * 1.00, (ARRAY['a', 'B', 'ö', NULL])[1 + i % 4] || i % 9, \
            nullif(i * 37 % 101, 5), ARRAY[i % 5, 5 + i % 7], i % 40, i FROM generate_series(0, 1399) i
            INSERT INTO $.heap SELECT i % 101, 'h' || i FROM generate_series(0, 99) i
            CREATE INDEX item_sum ON $.item ((a + n)) {with} WHERE n > 20
            CREATE INDEX item_b ON $.item (b) {with}
            CREATE INDEX item_tags ON $.item USING gin (tags)
            CREATE INDEX heap_n ON $.heap (n) {with}
            ALTER TABLE $.item ADD FOREIGN KEY (parent) REFERENCES $.parent ON UPDATE CASCADE ON DELETE SET NULL
            ANALYZE $.parent, $.item, $.heap
            """;

    private static final List<String> CONDITIONS =
            """
            true
            a = {30}
            a = {30} AND b = {1400}
            a IN ({30}, {30}, {30}) AND b IN ({60}, {60}, {60}, {60})
            a IN ({30}, {30}) AND b > {1400}
            a >= {9}
            a > {30} OR a < {30}
            (a, b) > ({30}, {1400})
            (a, b) <= ({30}, {1400}) AND n <> {101}
            b >= {300}
            b IN ({1400}, {1400}, {1400}) OR b BETWEEN {700} AND {1400}
            u = {1400}.0
            u IN ({1400}, {1400}.000, {1400})
            u < {1400}
            u IS NULL
            n = {101}
            n IS NULL
            n IN ({101}, {101}) AND v IN ('a{9}', 'B{9}', 'ö{9}')
            n = {101} AND v IS NULL
            n IN ({101}, {101}) AND v > 'b'
            n BETWEEN {50} AND {101}
            n > 20 AND a + n >= {130}
            parent = {40}
            parent IN ({40}, {40}) AND n < {101}
            tags @> ARRAY[{12}]
            tags @> '{}'
            tags && ARRAY[{12}] OR u = {1400}
            n = {101} OR a = {30} OR u > 13{99}
            """
                    .lines()
                    .toList();

    private static final List<String> ORDERS =
            List.of(
                    "a, b",
                    "a DESC, b DESC",
                    "b, a",
                    "b DESC, a DESC",
                    "u, a, b",
                    "u DESC, a DESC, b DESC",
                    "n DESC, v, a, b",
                    "n, v DESC, a DESC, b DESC",
                    "parent, n, a, b");

    private static final List<String> QUERIES =
            """
            SELECT * FROM $.item WHERE {where} ORDER BY {order}
            SELECT * FROM $.item WHERE {where} ORDER BY {order} LIMIT {40}
            SELECT * FROM $.item WHERE {where} ORDER BY {order} LIMIT {9} OFFSET {300}
            SELECT a, b, n FROM $.item WHERE {where} ORDER BY {order} LIMIT {9}
            SELECT a, b FROM $.item WHERE {where} ORDER BY {order} LIMIT {9} FOR UPDATE SKIP LOCKED
            SELECT count(*), sum(a), max(b) FROM $.item WHERE {where}
            SELECT min(a), max(a), min(u), max(u), min(b), max(n) FROM $.item WHERE {where}
            SELECT a, count(*), sum(b) FROM $.item WHERE {where} GROUP BY a ORDER BY a LIMIT {30}
            SELECT DISTINCT ON (n) n, v FROM $.item WHERE {where} ORDER BY n DESC, v LIMIT {30}
            SELECT a, b, rank() OVER (ORDER BY a) FROM $.item WHERE {where} ORDER BY a, b LIMIT {99}
            SELECT name, a, b FROM $.parent p JOIN $.item ON parent = p.id WHERE {where} ORDER BY a, b
            SELECT x.b, y.b FROM $.item x JOIN $.item y ON x.b = y.b ORDER BY x.b, x.a, y.a LIMIT {300}
            SELECT id, count(b) FROM $.parent p LEFT JOIN $.item ON parent = p.id WHERE id < {9} GROUP BY id ORDER BY id
            SELECT id FROM $.parent p WHERE id < {9} AND NOT EXISTS (SELECT FROM $.item WHERE parent = p.id AND n > {101}) ORDER BY id
            SELECT id, (SELECT b FROM $.item WHERE parent = p.id ORDER BY n DESC, a DESC, b DESC LIMIT 1) FROM $.parent p ORDER BY id
            SELECT a, b FROM $.item WHERE ctid = ANY (ARRAY(SELECT ctid FROM $.item WHERE {where})) ORDER BY a, b LIMIT {40}
            SELECT * FROM $.parent WHERE name IN ('NAME{40}', 'name{40}') ORDER BY name
            SELECT * FROM $.heap WHERE n > {101} ORDER BY n DESC, v LIMIT {40}
            """
                    .lines()
                    .toList();

    private static final List<String> WRITES =
            """
            INSERT INTO $.item VALUES ({30}, {1500}, {3000}.0, 'a{9}', {101}, ARRAY[{12}], {45}, {9000})
            INSERT INTO $.item (a, b, u, n) SELECT {30}, i + 2{999}, i + 2{999}, i FROM generate_series(1, {40}) i ON CONFLICT (a, b) DO NOTHING
            INSERT INTO $.item AS i (a, b, u) VALUES ({30}, 9{999}, {1400}.000) ON CONFLICT (u) DO UPDATE SET n = i.n + 1
            INSERT INTO $.item AS i (a, b) VALUES ({3}, {3}) ON CONFLICT (a, b) DO UPDATE SET v = 'B{9}'
            UPDATE $.item SET n = (n + {9}) % 101, v = 'ö{9}' WHERE ({where}) AND b % 9 = {9}
            UPDATE $.item SET a = {30}, tags = tags || {12} WHERE ({where}) AND b % 20 = {20}
            UPDATE $.item SET u = {1400} WHERE b = {1400}
            UPDATE $.item SET d = 1399 - d WHERE b < {20} OR b > 1380
            DELETE FROM $.item WHERE ({where}) AND b % 40 = {40}
            DELETE FROM $.item WHERE (a, b) IN (SELECT a, b FROM $.item ORDER BY {order} LIMIT {9})
            UPDATE $.parent SET id = {60}.00 WHERE id = {40}
            DELETE FROM $.parent WHERE id = {99}
            INSERT INTO $.parent VALUES ({60}, 'NAME{99}')
            INSERT INTO $.heap VALUES ({101}, 'x'), ({101}, 'y')
            UPDATE $.heap SET n = {101} WHERE n = {101}
            DELETE FROM $.heap WHERE ctid IN (SELECT ctid FROM $.heap WHERE n = {101})
            """
                    .lines()
                    .toList();

    /// For the sharded twin alone.
    private static final List<String> CHANGES =
            """
            ALTER TABLE sharded.item SPLIT AT RANDOM 1 SEED {99}
            ALTER TABLE sharded.item SCATTER
            ALTER TABLE sharded.heap SPLIT AT RANDOM 2 SEED {99}
            ALTER TABLE sharded.parent SPLIT AT RANDOM 1 SEED {99}
            ALTER INDEX sharded.item_pkey SET (hash_buckets = {buckets})
            ALTER INDEX sharded.item_n SET (hash_buckets = {buckets})
            ALTER INDEX sharded.parent_pkey SET (hash_buckets = {buckets})
            ALTER INDEX sharded.item_u_key RESET (hash_buckets)
            ALTER TABLE sharded.heap SET (hash_buckets = {buckets})
            REINDEX INDEX CONCURRENTLY sharded.item_parent
            """
                    .lines()
                    .toList();

    private static final Pattern SYMBOL = Pattern.compile("\\{(\\w+)}");

    @Test
    void answersAreEqual() {
        new SeedRunner(1, 20)
                .run(seed -> {
                    try (Shop shop = Shop.empty(Placement.FAR)) {
                        new Twins(shop, new SplittableRandom(seed)).run();
                    }
                });
    }

    private record Twins(Shop shop, SplittableRandom random) {
        void run() {
            shop.ask("CREATE EXTENSION citext");
            shop.ask("CREATE SCHEMA plain");
            shop.ask("CREATE SCHEMA sharded");
            for (String line : SCHEMA.lines().toList()) {
                shop.ask(line.replace("$", "plain").replace("{with}", ""));
                shop.ask(expand(line).replace("$", "sharded"));
            }
            for (int step = 0; step < STEPS; step += 10) {
                shop.ask("SET enable_seqscan = " + random.nextBoolean());
                shop.ask("SET statement_forwarding = " + (random.nextBoolean() ? "on" : "off"));
                if (random.nextBoolean()) {
                    shop.ask(expand(oneOf(CHANGES)));
                }
                runStatements(random.nextBoolean());
            }
            shop.ask("ADMIN CHECK TABLE sharded.parent, sharded.item, sharded.heap");
            compare("SELECT * FROM $.item ORDER BY a + 0, b");
            compare("SELECT * FROM $.heap ORDER BY n + 0, v");
        }

        private void runStatements(boolean inBlock) {
            if (inBlock) {
                shop.ask(
                        "BEGIN ISOLATION LEVEL "
                                + oneOf(
                                        List.of(
                                                "READ COMMITTED",
                                                "REPEATABLE READ",
                                                "SERIALIZABLE")));
            }
            for (int i = 0; i < 10; i++) {
                if (random.nextInt(3) > 0) {
                    compare(expand(oneOf(QUERIES)));
                    continue;
                }
                String write = expand(oneOf(WRITES));
                assertThat(failureOf(write.replace("$", "sharded"), inBlock))
                        .as(write)
                        .isEqualTo(failureOf(write.replace("$", "plain"), inBlock))
                        .isIn("", "23505", "23503");
            }
            if (inBlock) {
                shop.ask(
                        "DECLARE c CURSOR FOR SELECT a, b FROM sharded.item ORDER BY a DESC, b DESC");
                List<String> expected =
                        shop.ask("SELECT a, b FROM plain.item ORDER BY a DESC, b DESC OFFSET 1");
                shop.ask("FETCH c");
                shop.ask("SAVEPOINT s");
                shop.ask("DELETE FROM sharded.item WHERE a = 0");
                assertThat(shop.ask("FETCH ALL c")).isEqualTo(expected);
                shop.ask("ROLLBACK TO s");
                shop.ask("COMMIT");
            }
        }

        private String failureOf(String write, boolean inBlock) {
            if (inBlock) {
                shop.ask("SAVEPOINT s");
            }
            String failure = shop.failureOf(write);
            if (inBlock) {
                shop.ask(failure.isEmpty() ? "RELEASE s" : "ROLLBACK TO s");
            }
            return failure;
        }

        private void compare(String query) {
            assertThat(shop.ask(query.replace("$", "sharded")))
                    .as(query)
                    .isEqualTo(shop.ask(query.replace("$", "plain")));
        }

        private String expand(String template) {
            return SYMBOL.matcher(template)
                    .replaceAll(match -> Matcher.quoteReplacement(expand(choose(match.group(1)))));
        }

        private String choose(String symbol) {
            return switch (symbol) {
                case "with" -> random.nextInt(6) == 0 ? "" : "WITH (hash_buckets = {buckets})";
                case "buckets" -> oneOf(List.of("2", "3", "3", "8", "8", "17", "256"));
                case "where" -> oneOf(CONDITIONS);
                case "order" -> oneOf(ORDERS);
                default -> Integer.toString(random.nextInt(Integer.parseInt(symbol)));
            };
        }

        private String oneOf(List<String> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
