package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.locality.Shop.Placement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Random pipelines give the same rows, tags, errors and sequence values whether or not statements are forwarded.
@Scaled
class ForwardedAnswersTest {
    private static final int REQUESTS = 150;

    private static final List<String> TABLES = List.of("parent", "child", "heap", "late", "audit");

    private static final String SCHEMA =
            """
            CREATE TABLE parent (id int PRIMARY KEY, code numeric UNIQUE, note text CHECK (note <> 'bad'), tags int[])
            CREATE TABLE child (id serial PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE, n int)
            CREATE INDEX ON child (parent)
            CREATE TABLE heap (n int, id int GENERATED ALWAYS AS IDENTITY (CACHE 7), at timestamptz)
            CREATE TABLE late (id int PRIMARY KEY, parent int REFERENCES parent INITIALLY DEFERRED, rank int UNIQUE INITIALLY DEFERRED)
            INSERT INTO parent SELECT i, i, 'first' FROM generate_series(0, 39, 2) i
            INSERT INTO child (parent, n) SELECT i % 20 * 2, i FROM generate_series(1, 40) i
            INSERT INTO heap (n) VALUES (0), (1)
            INSERT INTO late VALUES (0, NULL), (1, NULL)
            CREATE TABLE audit (id serial PRIMARY KEY, what text)
            CREATE FUNCTION audited() RETURNS trigger LANGUAGE plpgsql AS \
            $$BEGIN INSERT INTO audit (what) VALUES (OLD.n || '>' || NEW.n); RETURN NULL; END$$
            CREATE TRIGGER audited AFTER UPDATE OF n ON heap FOR EACH ROW EXECUTE FUNCTION audited()
            CREATE FUNCTION total() RETURNS bigint STABLE LANGUAGE sql AS 'SELECT sum(n) FROM child'
            CREATE FUNCTION transfer(a int, b int, amount int) RETURNS text LANGUAGE plpgsql AS $$DECLARE entry int; BEGIN \
            UPDATE child SET n = n - amount WHERE id = a; UPDATE child SET n = n + 2 * amount WHERE id = b; \
            INSERT INTO audit (what) VALUES (a || '>' || b) RETURNING id INTO entry; \
            IF amount = 0 THEN RAISE NOTICE 'entry %', entry; END IF; ASSERT amount < 40, 'too much'; \
            RETURN entry || ':' || total(); END$$
            CREATE FUNCTION claim(wanted int) RETURNS SETOF text LANGUAGE plpgsql AS $$BEGIN \
            EXECUTE 'INSERT INTO parent VALUES ($1, -$1)' USING wanted; RETURN QUERY SELECT count(*)::text FROM parent; \
            EXCEPTION WHEN unique_violation THEN RETURN NEXT 'taken'; END$$
            CREATE FUNCTION refer(id int, parent int) RETURNS int LANGUAGE sql AS 'INSERT INTO late VALUES (id, parent) RETURNING id'
            """;

    /// Each `#` becomes a number below 40, and `@` one that is new.
    private static final List<String> STATEMENTS =
            """
            INSERT INTO parent VALUES (@, @.0, 'new', ARRAY[#, NULL])
            INSERT INTO parent VALUES (#, #.50, 'new') ON CONFLICT DO NOTHING RETURNING *
            INSERT INTO parent VALUES (#, @) ON CONFLICT (id) DO UPDATE SET note = parent.note || '+' RETURNING note
            INSERT INTO parent SELECT n, n, repeat('wide', 200) FROM generate_series(@00, @00 + 40) n
            UPDATE parent SET note = 'n#' WHERE id = # RETURNING code, tags
            UPDATE parent SET code = @ WHERE code = #
            UPDATE parent SET note = left(note, 9) || '.' WHERE id > 40 AND id % 40 = #
            DELETE FROM parent WHERE id = # AND code > 30
            DELETE FROM parent WHERE id > 10000 AND id % 4 = # % 4
            INSERT INTO child (parent, n) VALUES (NULL, #) RETURNING id
            INSERT INTO child (parent, n) SELECT id, # FROM parent WHERE id BETWEEN # AND # ORDER BY id RETURNING id, parent
            UPDATE child SET n = n + 1 WHERE id = # RETURNING n
            UPDATE child SET n = n + 1 WHERE parent = #
            DELETE FROM child WHERE n = #
            INSERT INTO heap (n, at) VALUES (#, '2020-01-01 10:00') RETURNING id, at::text
            SELECT n, id FROM heap WHERE n = #
            SELECT count(*), sum(n), max(id) FROM child WHERE parent <= #
            SELECT * FROM parent WHERE id = #
            SELECT id FROM parent WHERE id BETWEEN # AND # ORDER BY id FOR UPDATE
            SELECT id, lastval() FROM parent WHERE id = #
            SELECT currval('child_id_seq'), current_setting('app.tenant', true), current_user FROM parent WHERE id = #
            SELECT ROW(id, note), pg_backend_pid() > 0, set_config('app.tenant', 't#', false) FROM parent WHERE id = #
            SELECT set_config('app.tenant', 't#', true) FROM parent WHERE id = #
            INSERT INTO late VALUES (@, NULL)
            INSERT INTO late SELECT @, min(id), -@ FROM parent WHERE id >= #
            UPDATE late SET id = -id, rank = -rank WHERE id % 7 = # % 7
            UPDATE heap SET n = n + 1 WHERE id % 4 = # % 4 RETURNING n
            SELECT transfer(#, #, #)
            SELECT transfer(#, #, #), currval('audit_id_seq')
            SELECT total(), transfer(id, #, 1), n FROM child WHERE id <= 3 ORDER BY id
            SELECT total()
            SELECT * FROM claim(@)
            SELECT claim(#)
            SELECT refer(@, NULL)
            """
                    .lines()
                    .toList();

    /// These fail often.
    private static final List<String> RISKY =
            """
            INSERT INTO parent VALUES (#, @)
            INSERT INTO parent VALUES (@, #.00)
            INSERT INTO child (parent, n) VALUES (#, 0) RETURNING id
            UPDATE parent SET id = # WHERE id = #
            UPDATE parent SET note = 'bad' WHERE id = #
            SELECT 1 / (id % 4) FROM parent WHERE id = #
            INSERT INTO late VALUES (@, #, # % 2)
            DELETE FROM late WHERE parent = #
            SELECT missing FROM parent
            SELECT transfer(#, #, 4#)
            SELECT refer(@, #)
            """
                    .lines()
                    .toList();

    private static final List<String> CONTROL =
            """
            BEGIN
            BEGIN
            BEGIN ISOLATION LEVEL REPEATABLE READ
            BEGIN ISOLATION LEVEL SERIALIZABLE
            BEGIN READ ONLY
            COMMIT
            COMMIT
            COMMIT
            ROLLBACK
            SAVEPOINT s
            SAVEPOINT s
            SET transaction_mode = optimistic
            SET transaction_mode = pessimistic
            SET TimeZone = 'Asia/Tokyo'
            SET LOCAL TimeZone = 'America/Lima'
            """
                    .lines()
                    .toList();

    /// The delegate gives up waiting for the row, and returns the statement with the value that it drew.
    @Test
    void aReturnedStatementDrawsAboveEarlierLockHolders() {
        try (Shop far = Shop.empty(Shop.Placement.FAR)) {
            String update = "UPDATE versions SET v = nextval('s') WHERE id = 1 RETURNING v";
            far.ask("CREATE SEQUENCE s");
            far.ask("CREATE TABLE versions (id int PRIMARY KEY, v int)");
            far.ask("INSERT INTO versions VALUES (1, 0)");
            far.ask(update);
            far.ask(update);
            far.runElsewhere("BEGIN");
            far.runElsewhere("SELECT FROM versions FOR UPDATE");
            assertThat(far.askDuring(update, update, "COMMIT")).containsExactly("5");
        }
    }

    @Test
    void onAnotherNode() {
        new SeedRunner(1, 100).run(seed -> compare(seed, Placement.FAR));
    }

    @Test
    void onScatteredTables() {
        new SeedRunner(1, 100).run(seed -> compare(seed, Placement.SCATTERED));
    }

    private static void compare(long seed, Placement placement) {
        List<List<String>> requests = requests(new Random(seed));
        try (Shop shop = Shop.empty(placement)) {
            List<String> expected = run(shop, "off", requests, placement);
            assertThat(shop.counter("quorate_sql_forwarded_total")).isZero();
            List<String> actual = run(shop, "on", requests, placement);
            for (int i = 0; i < expected.size(); i++) {
                assertThat(actual.get(i))
                        .as("after %s", expected.subList(Math.max(0, i - 12), i))
                        .isEqualTo(expected.get(i));
            }
            assertThat(shop.counter("quorate_sql_forwarded_total")).isGreaterThan(REQUESTS / 10);
        }
    }

    private static List<List<String>> requests(Random random) {
        List<List<String>> requests = new ArrayList<>();
        int fresh = 100;
        for (int i = 0; i < REQUESTS; i++) {
            List<String> request = new ArrayList<>();
            if (random.nextInt(3) == 0) {
                request.add(oneOf(CONTROL, random));
            }
            String template = oneOf(STATEMENTS, random);
            for (int left = random.nextBoolean() ? 1 : 1 + random.nextInt(12); left > 0; left--) {
                template = random.nextInt(4) == 0 ? oneOf(STATEMENTS, random) : template;
                String chosen = random.nextInt(30) == 0 ? oneOf(RISKY, random) : template;
                request.add(
                        Pattern.compile("#")
                                .matcher(chosen.replace("@", "" + ++fresh))
                                .replaceAll(_ -> "" + random.nextInt(40)));
            }
            requests.add(request);
        }
        requests.add(List.of("COMMIT"));
        TABLES.forEach(table ->
                requests.add(List.of("SELECT * FROM " + table, "ADMIN CHECK TABLE " + table)));
        return requests;
    }

    private static String oneOf(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<String> run(
            Shop shop, String forwarding, List<List<String>> requests, Placement placement) {
        String schema = "forwarding_" + forwarding;
        shop.runElsewhere("CREATE SCHEMA " + schema);
        shop.runElsewhere("SET search_path = " + schema);
        SCHEMA.lines().forEach(shop::runElsewhere);
        shop.place(TABLES.subList(0, 2), placement);
        return shop.converse(sql -> {
            sql.execute("SET search_path = " + schema);
            sql.execute("SET statement_forwarding = " + forwarding);
            List<String> transcript = new ArrayList<>();
            for (List<String> request : requests) {
                send(sql, request, placement, transcript);
                transcript.addAll(sql.takeNotices());
            }
            return transcript;
        });
    }

    private static void send(
            SqlConversation sql,
            List<String> request,
            Placement placement,
            List<String> transcript) {
        int before = transcript.size();
        // A leaf that is discarded may have seen rows that its transaction has deleted, and drawn
        // values for them.
        boolean mayLoseValues =
                request.stream()
                        .anyMatch(each ->
                                each.startsWith("INSERT INTO child (parent, n) SELECT")
                                        || each.startsWith("SELECT total(), transfer(id"));
        try {
            sql.pipeline(
                    request,
                    (rows, tag) ->
                            transcript.add(
                                    request.get(transcript.size() - before)
                                            + " => "
                                            + tag
                                            + rows.stream().map(Arrays::toString).toList()));
        } catch (QuorateException error) {
            transcript.add(
                    request
                            + " => "
                            + error.code()
                            + error.message()
                            + error.detail()
                            + error.position());
            recover(sql);
            // Values that were drawn for the statements after the error are lost.
            mayLoseValues |= placement == Placement.SCATTERED;
        }
        if (mayLoseValues) {
            int next = 10_000 * transcript.size();
            sql.execute("DISCARD SEQUENCES");
            sql.execute(
                    "SELECT setval('child_id_seq', %d), setval('heap_id_seq', %d), setval('audit_id_seq', %d)"
                            .formatted(next, next, next));
        }
    }

    private static void recover(SqlConversation sql) {
        try {
            sql.pipeline(
                    List.of(
                            "ROLLBACK TO s",
                            "SELECT 1 / (current_setting('transaction_read_only') = 'off')::int"));
        } catch (QuorateException noSavepoint) {
            sql.rollback();
        }
    }
}
