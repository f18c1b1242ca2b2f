package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Changes few rows in many ways while their indexes are rebuilt and their regions move. The
/// simulator halts a node whose commit is wrong about the version that it replaces.
class NewKeysSimTest {
    private static final int TRANSACTIONS = 120;

    private static final List<String> SCHEMA =
            List.of(
                    "CREATE TABLE r (id int PRIMARY KEY, v int, u int, terms int[]) PARTITION BY RANGE (id)",
                    "CREATE TABLE low PARTITION OF r FOR VALUES FROM (MINVALUE) TO (5)",
                    "CREATE TABLE high PARTITION OF r FOR VALUES FROM (5) TO (MAXVALUE)",
                    "CREATE INDEX plain ON low (v)",
                    "CREATE INDEX partial ON low (u) WHERE v > 0",
                    "CREATE INDEX computed ON low ((v + u)) WHERE u < 3",
                    "CREATE INDEX ON r USING gin (terms)",
                    "CREATE UNIQUE INDEX ON high (u, v) INCLUDE (terms)",
                    "ALTER TABLE low ADD UNIQUE (v, u) DEFERRABLE INITIALLY DEFERRED",
                    """
                    CREATE FUNCTION rewrite() RETURNS trigger LANGUAGE plpgsql AS $$
                    BEGIN
                        IF TG_WHEN = 'BEFORE' THEN
                            NEW.terms := NEW.terms[1:2] || NEW.v;
                        ELSIF pg_trigger_depth() = 1 THEN
                            UPDATE low SET v = OLD.v WHERE id = NEW.id;
                        END IF;
                        RETURN NEW;
                    END $$\
                    """,
                    "CREATE TRIGGER early BEFORE UPDATE ON low FOR EACH ROW WHEN (NEW.u = 1) EXECUTE FUNCTION rewrite()",
                    "CREATE TRIGGER late AFTER UPDATE ON low FOR EACH ROW WHEN (NEW.u = 2) EXECUTE FUNCTION rewrite()");

    /// A `#` stands for a row's key, and a `?` for a small value.
    private static final List<String> CHANGES =
            List.of(
                    "INSERT INTO r SELECT i, ?, ?, '{?,?}' FROM generate_series(#, 8) i WHERE i NOT IN (SELECT id FROM r) LIMIT 1",
                    "INSERT INTO r VALUES (#, ?, NULL, '{?,?}'), (#, ?, ?, '{?}') ON CONFLICT (id) DO NOTHING",
                    "INSERT INTO low VALUES (?, ?, ?, '{?,?}') ON CONFLICT (id) DO UPDATE SET v = excluded.v, terms = excluded.terms",
                    "INSERT INTO r VALUES (#, ?, NULL, '{?}') ON CONFLICT (id) DO UPDATE SET u = ?",
                    "UPDATE low SET v = ? WHERE id = ?",
                    "UPDATE low SET u = ?, terms = '{?,?,?}' WHERE id = ?",
                    "UPDATE r SET v = (v + 1) % 4, terms = ARRAY[v, ?] WHERE id >= #",
                    "UPDATE r SET u = NULL WHERE v = ?",
                    "UPDATE r SET id = (SELECT min(i) FROM generate_series(#, 30) i WHERE i NOT IN (SELECT id FROM r)) WHERE id = #",
                    "UPDATE low SET id = 4 - id",
                    "DELETE FROM r WHERE id > 8 OR u = ?",
                    "DELETE FROM r WHERE id = #",
                    "WITH gone AS (DELETE FROM r WHERE v = ? RETURNING *) INSERT INTO r SELECT * FROM gone",
                    "WITH first AS (UPDATE low SET v = ? WHERE id = ?) UPDATE low SET u = ? WHERE id >= ?",
                    "MERGE INTO low USING (VALUES (?)) s (id) ON low.id = s.id WHEN MATCHED AND v = ? THEN DELETE"
                            + " WHEN MATCHED THEN UPDATE SET v = ? WHEN NOT MATCHED THEN INSERT VALUES (s.id, ?, ?, '{?}')",
                    "SELECT * FROM r WHERE id >= # FOR UPDATE",
                    "SELECT * FROM r WHERE id >= # FOR KEY SHARE",
                    "SELECT count(*), pg_sleep(0.02) FROM r");

    private static final List<String> MAINTENANCE =
            List.of(
                    "REINDEX INDEX CONCURRENTLY plain",
                    "REINDEX INDEX CONCURRENTLY partial",
                    "REINDEX INDEX CONCURRENTLY computed",
                    "REINDEX TABLE CONCURRENTLY low",
                    "REINDEX TABLE high",
                    "ALTER TABLE low SPLIT AT (?)",
                    "ALTER TABLE high SPLIT AT (#)",
                    "ALTER TABLE low TRANSFER LEADER TO 2",
                    "ALTER TABLE low TRANSFER LEADER TO 1");

    private static final List<String> LEVELS =
            List.of("READ COMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");

    private final Engines engines = new Engines();
    private final Set<String> errors = new TreeSet<>();
    private int writers;
    private int succeeded;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void everyCommitKnowsTheVersionsThatItReplaces(int seed) {
        try (SimWorld world = new SimWorld(seed)) {
            Cluster.Layout layout =
                    new Cluster.Layout(PlacementConfig.STANDARD, 1, SplitConfig.STANDARD);
            Cluster cluster = new Cluster(world, Cluster.Switches.NONE, layout, engines::start);
            assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
            Cluster.Node first = cluster.node(new NodeId(1));
            world.run(first.env(), () -> SCHEMA.forEach(engines.converse(first)::execute));
            Random random = new Random(seed);
            for (NodeId node : Cluster.NODES) {
                startWriter(cluster.node(node), random);
            }
            first.env().tasks().start("maintenance", () -> maintain(first, random));

            boolean hasEnded =
                    world.runUntil(
                            () -> writers == 0 || !world.halts().isEmpty(), Duration.ofMinutes(10));

            assertThat(world.halts()).isEmpty();
            assertThat(hasEnded).isTrue();
            assertThat(errors).allMatch(error -> error.matches("(23505|40001|40P01|21000).*"));
            assertThat(succeeded).isGreaterThan(3 * TRANSACTIONS / 2);
        }
    }

    private void startWriter(Cluster.Node node, Random random) {
        writers++;
        Runnable writer =
                () -> {
                    try (SqlConversation session = engines.converse(node)) {
                        for (int i = 0; i < TRANSACTIONS; i++) {
                            if (run(session, transaction(random))) {
                                succeeded++;
                            }
                        }
                    }
                    writers--;
                };
        node.env().tasks().start("writer", writer);
    }

    private void maintain(Cluster.Node node, Random random) {
        try (SqlConversation session = engines.converse(node)) {
            while (writers > 0) {
                run(session, List.of(choose(MAINTENANCE, random)));
                node.env().tasks().sleepNanos(400_000_000L);
            }
        }
    }

    private static List<String> transaction(Random random) {
        Supplier<String> change = () -> choose(CHANGES, random);
        List<String> statements = new ArrayList<>();
        statements.add(
                "SET transaction_mode = "
                        + (random.nextInt(4) == 0 ? "optimistic" : "pessimistic"));
        if (random.nextInt(3) == 0) {
            statements.add(change.get());
            return statements;
        }
        statements.add("BEGIN ISOLATION LEVEL " + choose(LEVELS, random));
        for (int i = random.nextInt(4); i >= 0; i--) {
            statements.addAll(
                    random.nextInt(5) == 0
                            ? List.of("SAVEPOINT s", change.get(), "ROLLBACK TO s")
                            : List.of(change.get()));
        }
        statements.add(random.nextInt(8) == 0 ? "ROLLBACK" : "COMMIT");
        return statements;
    }

    private static String choose(List<String> patterns, Random random) {
        StringBuilder text = new StringBuilder();
        for (char each : patterns.get(random.nextInt(patterns.size())).toCharArray()) {
            switch (each) {
                case '#' -> text.append(random.nextInt(9));
                case '?' -> text.append(random.nextInt(4));
                default -> text.append(each);
            }
        }
        return text.toString();
    }

    /// Returns false, and rolls back, if a statement fails.
    private boolean run(SqlConversation session, List<String> statements) {
        try {
            statements.forEach(session::execute);
            return true;
        } catch (QuorateException error) {
            errors.add(error.code().sqlState() + " " + error.message());
            session.execute("ROLLBACK");
            return false;
        }
    }
}
