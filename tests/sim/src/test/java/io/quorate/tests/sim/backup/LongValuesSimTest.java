package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimRandom;
import io.quorate.sql.QuorateSql;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Random changes, schema changes and copies of a table with long values, beside a twin that has a
/// short token in the place of each. Both must always agree, and no piece may be missing or left over.
///
/// The seeds choose between the real threshold and a tiny one. The cluster splits its regions early,
/// and collects its history after a second.
@Scaled
class LongValuesSimTest {
    private static final int STEPS = 40;

    /// The length of a token's text follows from the token: none, short, around the threshold, one
    /// piece exactly, and several. Some texts hardly compress.
    private static final String FUNCTIONS =
            """
            CREATE FUNCTION wide(token int) RETURNS text LANGUAGE sql IMMUTABLE RETURN left(
                CASE WHEN token % 3 = 0 AND token % 8 < 5
                     THEN (SELECT string_agg(encode(sha256((token || '.' || g)::bytea), 'base64'), '') FROM generate_series(1, 500) g)
                     ELSE repeat(md5(token::text), 20000) END,
                (ARRAY[0, 5, 16383, 16384, 20000, 40000, 262144, 600000])[token % 8 + 1]);
            CREATE FUNCTION twin(token int) RETURNS text LANGUAGE sql IMMUTABLE RETURN token::text;
            CREATE FUNCTION shift() RETURNS trigger LANGUAGE plpgsql AS
                'BEGIN IF NEW.n % 5 = 0 THEN NEW.b := OLD.a;ELSIF NEW.n % 7 = 0 THEN RETURN OLD;END IF;RETURN NEW;END'
            """;

    /// In these, `@` stands for the table and its function, `#` for a key, and `?` for a token.
    private static final List<String> WRITES =
            List.of(
                    "INSERT INTO @ (id, n, a, b) VALUES (#, 0, @(?), @(?)) ON CONFLICT DO NOTHING",
                    "INSERT INTO @ (id, n, a) VALUES (#, 0, @(?)) ON CONFLICT (id) DO UPDATE SET b = @.a, a = excluded.a",
                    "INSERT INTO @ (id, n) VALUES (#, 0) ON CONFLICT (id) DO UPDATE SET n = @.n + 1",
                    "UPDATE @ SET n = n + 1 WHERE id % 3 = # % 3",
                    "UPDATE @ SET n = n + 1, a = @(?) WHERE id = #",
                    "UPDATE @ SET n = n + 1, a = b, b = a WHERE id <= #",
                    "UPDATE @ SET b = a || '' WHERE id >= #",
                    "UPDATE @ SET a = NULL WHERE id = #",
                    "UPDATE @ t SET id = (id + 6) % 12 WHERE id = # AND NOT EXISTS (SELECT FROM @ WHERE id = (t.id + 6) % 12)",
                    "UPDATE @ t SET a = o.b FROM @ o WHERE o.id = t.id + 1 AND t.id % 2 = # % 2",
                    "UPDATE @ t SET n = t.n + 1 FROM (SELECT id FROM @ ORDER BY id LIMIT 2 FOR UPDATE) o WHERE o.id = t.id",
                    "MERGE INTO @ t USING (SELECT # AS k) s ON id = k WHEN MATCHED AND n > 2 THEN DELETE"
                            + " WHEN MATCHED THEN UPDATE SET b = @(?) WHEN NOT MATCHED THEN INSERT (id, n, b) VALUES (k, 0, @(?))",
                    "WITH gone AS (DELETE FROM @ WHERE id = # RETURNING id, a) UPDATE @ t SET b = gone.a FROM gone WHERE t.id = gone.id + 1",
                    "DELETE FROM @ WHERE id = #");

    private static final List<String> CHANGES =
            List.of(
                    "ALTER TABLE @ DROP b; ALTER TABLE @ ADD b text",
                    "DROP TRIGGER IF EXISTS shift ON @; ALTER TABLE @ ALTER n TYPE int USING n + 1",
                    "ALTER TABLE @ ALTER a TYPE text USING b",
                    "DROP INDEX IF EXISTS @_a; CREATE INDEX @_a ON @ (md5(a))",
                    "DROP INDEX IF EXISTS @_b; CREATE INDEX @_b ON @ (n) INCLUDE (b) WHERE length(b) < 10",
                    "CREATE OR REPLACE TRIGGER shift BEFORE UPDATE OF n ON @ FOR EACH ROW EXECUTE FUNCTION shift()",
                    "DROP TRIGGER IF EXISTS shift ON @",
                    "ANALYZE @");

    private static final String TOKENS =
            "SELECT id, n, md5(wide(a::int)), md5(wide(b::int)) FROM twin ORDER BY id";
    private static final String TEXTS = "SELECT id, n, md5(a), md5(b) FROM %s ORDER BY id";

    @TempDir private Path directory = Path.of("");

    @Test
    void aTableWithLongValuesEqualsItsTwin() {
        new SeedRunner(2, 200)
                .run(seed -> {
                    Path backups = directory.resolve("seed-" + seed);
                    List<String> last = new ArrayList<>();
                    try (BackupCluster source = new BackupCluster(seed, 0)) {
                        source.client(() -> last.addAll(change(source, backups)));
                    }
                    try (BackupCluster target = new BackupCluster(seed, 1)) {
                        target.client(() -> {
                            target.restore(backups, null);
                            assertThat(compare(target)).isEqualTo(last);
                            return true;
                        });
                    }
                });
    }

    /// Returns the final rows, which the backups hold.
    private static List<String> change(BackupCluster cluster, Path backups) {
        SimRandom random = cluster.world.random("long values");
        cluster.sql(FUNCTIONS);
        String create = "CREATE TABLE @ (id int PRIMARY KEY, n int, a text, b text)";
        onBoth(
                cluster,
                random.chance(0.5)
                        ? create
                        : create
                                + " PARTITION BY RANGE (id); CREATE TABLE @_low PARTITION OF @ FOR VALUES FROM (0) TO (6);"
                                + " CREATE TABLE @_high PARTITION OF @ DEFAULT");
        onBoth(
                cluster,
                draw(
                        "INSERT INTO @ SELECT g, 0, @(? + g), @(? + g) FROM generate_series(0, 7) g",
                        random));
        cluster.backup(backups, false, Duration.ofHours(1));
        for (int step = 0; step < STEPS; step++) {
            Timestamp before = cluster.now();
            List<String> past = compare(cluster);
            String script =
                    draw(random.chance(0.15) ? pick(CHANGES, random) : transaction(random), random);
            onBoth(cluster, script);
            if (random.chance(0.1)) {
                comparePast(cluster, before, past);
            }
        }
        cluster.backup(backups, true, Duration.ZERO);
        cluster.sql("CREATE DATABASE copy TEMPLATE " + QuorateSql.DATABASE);
        List<String> rows = compare(cluster);
        assertThat(cluster.sql(0, "copy", "ADMIN CHECK TABLE wide; " + TEXTS.formatted("wide")))
                .isEqualTo(rows);
        return rows;
    }

    private static String transaction(SimRandom random) {
        return switch (random.nextInt(4)) {
            case 0 ->
                    "BEGIN ISOLATION LEVEL %s; %s; %s; COMMIT"
                            .formatted(
                                    pick(
                                            List.of(
                                                    "READ COMMITTED",
                                                    "REPEATABLE READ",
                                                    "SERIALIZABLE"),
                                            random),
                                    pick(WRITES, random),
                                    pick(WRITES, random));
            case 1 ->
                    "BEGIN; %s; SAVEPOINT s; %s; ROLLBACK TO s; %s; COMMIT"
                            .formatted(
                                    pick(WRITES, random),
                                    pick(WRITES, random),
                                    pick(WRITES, random));
            default -> pick(WRITES, random);
        };
    }

    /// The first backup keeps the history.
    private static void comparePast(BackupCluster cluster, Timestamp at, List<String> rows) {
        String past = "wide AS OF SYSTEM TIME '%d'".formatted(at.value());
        assertThat(cluster.sql(TEXTS.formatted(past))).isEqualTo(rows);

        assertThat(
                        cluster.sql(
                                "CREATE TABLE copied AS SELECT * FROM %s; ADMIN CHECK TABLE copied; %s; DROP TABLE copied"
                                        .formatted(past, TEXTS.formatted("copied"))))
                .isEqualTo(rows);
    }

    /// Reads the table by a scan, by key and in its regions, and returns its rows.
    private static List<String> compare(BackupCluster cluster) {
        List<String> rows = cluster.sql(TOKENS);
        assertThat(cluster.sql("ADMIN CHECK TABLE wide; " + TEXTS.formatted("wide")))
                .isEqualTo(rows);
        assertThat(
                        cluster.sql(
                                        TEXTS.formatted(
                                                        "wide WHERE id IN (0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11)")
                                                + " DESC")
                                .reversed())
                .isEqualTo(rows);
        assertThat(cluster.sql("SELECT count(*), sum(length(a)) FROM wide WHERE length(b) % 2 = 0"))
                .isEqualTo(
                        cluster.sql(
                                "SELECT count(*), sum(length(wide(a::int))) FROM twin WHERE length(wide(b::int)) % 2 = 0"));
        return rows;
    }

    private static void onBoth(BackupCluster cluster, String script) {
        cluster.sql(script.replace("@", "wide"));
        cluster.sql(script.replace("@", "twin"));
    }

    private static String draw(String script, SimRandom random) {
        return Pattern.compile("[#?]")
                .matcher(script)
                .replaceAll(match -> "" + random.nextInt(match.group().equals("#") ? 12 : 24));
    }

    private static String pick(List<String> choices, SimRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
