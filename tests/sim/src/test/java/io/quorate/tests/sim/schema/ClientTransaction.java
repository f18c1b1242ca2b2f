package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.SqlConversation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// One random transaction of a client, checked statement by statement against a model of its rows.
///
/// A client owns a range of keys in the shared tables and a whole table of its own, so the model is
/// exact however clients interleave. They meet in schema changes, all of which keep the rows of
/// shared tables, and in the unique indexes and foreign keys that come and go on column `v`.
public final class ClientTransaction {
    static final List<String> SHARED = List.of("a", "b");
    static final int KEYS = 5;
    static final int CLIENTS = 4;

    private static final Set<String> ABORTS = Set.of("40001", "40P01", "57P03", "72000");
    private static final Set<String> VIOLATIONS = Set.of("23503", "23505");
    private static final Set<String> NAME_CONFLICTS = Set.of("42710", "42P07", "55000");

    private final int client;
    private final Env env;
    private final SqlConversation sql;
    private final SimRandom random;
    private final Consumer<String> log;
    private Map<Key, Integer> rows;
    private Map<Key, Integer> submitted;
    private boolean inBlock;
    private boolean changedSchema;

    enum Outcome {
        COMMITTED,
        ABORTED,
        UNKNOWN
    }

    record Key(String table, int id) {}

    ClientTransaction(
            int client,
            Map<Key, Integer> rows,
            Env env,
            SqlConversation sql,
            SimRandom random,
            Consumer<String> log) {
        this.client = client;
        this.rows = new HashMap<>(rows);
        this.submitted = rows;
        this.env = env;
        this.sql = sql;
        this.random = random;
        this.log = log;
    }

    static String ownTable(int client) {
        return "own" + client;
    }

    static String create(String table) {
        return "CREATE TABLE " + table + " (id int PRIMARY KEY, v int)";
    }

    /// The client's rows if the commit that was sent took effect.
    Map<Key, Integer> submitted() {
        return submitted;
    }

    boolean changedSchema() {
        return changedSchema;
    }

    Outcome run() {
        try {
            if (random.chance(0.5)) {
                verify(anyTable());
            }
            if (random.chance(0.3)) {
                step();
            } else {
                block();
            }
            return Outcome.COMMITTED;
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                return Outcome.UNKNOWN;
            }
            String state = error.code().sqlState();
            if (!VIOLATIONS.contains(state) && !NAME_CONFLICTS.contains(state)) {
                requireAbort(error);
            }
            return Outcome.ABORTED;
        }
    }

    public static void requireAbort(QuorateException error) {
        if (!ABORTS.contains(error.code().sqlState())) {
            throw new AssertionError("a client gets " + error.code(), error);
        }
    }

    private void block() {
        execute(random.chance(0.2) ? "BEGIN ISOLATION LEVEL REPEATABLE READ" : "BEGIN");
        inBlock = true;
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            if (random.chance(0.15)) {
                undoneStep();
            } else {
                step();
            }
            env.tasks().sleepNanos(random.between(1, 150_000_000));
        }
        submitted = rows;
        execute("COMMIT");
    }

    private void undoneStep() {
        Map<Key, Integer> before = new HashMap<>(rows);
        execute("SAVEPOINT s");
        try {
            step();
        } catch (QuorateException error) {
            if (!VIOLATIONS.contains(error.code().sqlState())
                    && error.code() != ErrorCode.SERIALIZATION_FAILURE) {
                throw error;
            }
        }
        execute("ROLLBACK TO s");
        rows = before;
    }

    private void step() {
        switch (random.nextInt(12)) {
            case 0, 1 -> {
                execute(schemaChange(anyTable()));
                changedSchema = true;
            }
            case 2 -> emptyOwnTable();
            case 3, 4 -> verify(anyTable());
            default -> write(new Key(anyTable(), client * KEYS + random.nextInt(KEYS)));
        }
    }

    private void write(Key key) {
        int value = random.chance(0.7) ? key.id() : random.nextInt(CLIENTS * KEYS);
        String statement;
        if (rows.put(key, value) == null) {
            statement =
                    "INSERT INTO %s (id, v) VALUES (%d, %d)"
                            .formatted(key.table(), key.id(), value);
        } else if (random.chance(0.6)) {
            statement =
                    "UPDATE %s SET v = %d WHERE id = %d".formatted(key.table(), value, key.id());
        } else {
            rows.remove(key);
            statement = "DELETE FROM %s WHERE id = %d".formatted(key.table(), key.id());
        }
        assertThat(execute(statement + " RETURNING id")).as(statement).hasSize(1);
    }

    private void emptyOwnTable() {
        String table = ownTable(client);
        rows.keySet().removeIf(key -> key.table().equals(table));
        if (inBlock && random.chance(0.4)) {
            execute("DROP TABLE " + table);
            execute(create(table));
        } else {
            execute("TRUNCATE " + table);
        }
        changedSchema = true;
    }

    private String schemaChange(String table) {
        List<String> forms =
                List.of(
                        "ALTER TABLE @ ALTER v TYPE bigint USING v + 0",
                        "ALTER TABLE @ ALTER v TYPE int USING v + 0",
                        "ALTER TABLE @ ALTER v TYPE smallint USING v + 0",
                        "CREATE INDEX IF NOT EXISTS @_v ON @ (v)",
                        "CREATE UNIQUE INDEX @_unique ON @ (v)",
                        "DROP INDEX IF EXISTS @_v",
                        "DROP INDEX IF EXISTS @_unique",
                        "ALTER TABLE @ ADD COLUMN IF NOT EXISTS x int NOT NULL DEFAULT 7",
                        "ALTER TABLE @ DROP COLUMN IF EXISTS x",
                        "ALTER TABLE @ ADD CONSTRAINT @_fk FOREIGN KEY (v) REFERENCES a",
                        "ALTER TABLE @ DROP CONSTRAINT IF EXISTS @_fk",
                        "CREATE INDEX CONCURRENTLY IF NOT EXISTS @_v ON @ (v)",
                        "DROP INDEX CONCURRENTLY IF EXISTS @_v",
                        "ALTER TABLE @ ADD CONSTRAINT @_ok CHECK (v >= 0) NOT VALID, VALIDATE CONSTRAINT @_ok",
                        "ALTER TABLE @ DROP CONSTRAINT IF EXISTS @_ok",
                        "ALTER TABLE @ DROP CONSTRAINT @_pkey CASCADE, ADD PRIMARY KEY (id)",
                        "REINDEX TABLE @",
                        "ANALYZE @",
                        "ALTER TABLE @ SPLIT AT (" + random.nextInt(CLIENTS * KEYS) + ")");
        return forms.get(random.nextInt(forms.size())).replace("@", table);
    }

    private void verify(String table) {
        Map<Key, Integer> expected = new HashMap<>(rows);
        expected.keySet().removeIf(key -> !key.table().equals(table));
        assertThat(read(table)).as("rows of client %d in %s", client, table).isEqualTo(expected);
    }

    /// All rows of the client, as the database has them.
    Map<Key, Integer> readAll() {
        Map<Key, Integer> found = read(ownTable(client));
        SHARED.forEach(table -> found.putAll(read(table)));
        return found;
    }

    private Map<Key, Integer> read(String table) {
        Map<Key, Integer> found = new HashMap<>();
        for (Object[] row :
                execute(
                        "SELECT id, v::int FROM %s WHERE id / %d = %d AND v BETWEEN 0 AND 99"
                                .formatted(table, KEYS, client))) {
            assertThat(
                            found.put(
                                    new Key(table, ((Number) row[0]).intValue()),
                                    ((Number) row[1]).intValue()))
                    .isNull();
        }
        return found;
    }

    private String anyTable() {
        return random.chance(0.25) ? ownTable(client) : SHARED.get(random.nextInt(SHARED.size()));
    }

    private List<Object[]> execute(String statement) {
        if (!inBlock) {
            submitted = Map.copyOf(rows);
        }
        log.accept(statement);
        try {
            return sql.execute(statement);
        } catch (QuorateException error) {
            log.accept("  " + error.code().sqlState() + " " + error.message());
            throw error;
        }
    }
}
